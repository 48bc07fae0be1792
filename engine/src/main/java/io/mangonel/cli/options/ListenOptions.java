package io.mangonel.cli.options;

import io.mangonel.tls.NodeTls;
import io.mangonel.tls.TlsFiles;
import io.mangonel.wire.Channels;
import io.mangonel.wire.UnusableHostException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Where a server listens, and with which certificate. */
public final class ListenOptions {
  @Option(
      names = "--bind",
      paramLabel = "ADDRESS",
      defaultValue = "127.0.0.1",
      description = "Address to listen on. Default: ${DEFAULT-VALUE}.")
  private String bind = "127.0.0.1";

  @Option(
      names = "--insecure",
      description = "Allow --bind beyond loopback without TLS and a login.")
  private boolean insecure;

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "This node's certificate (PEM). It turns on TLS and the login on every port.")
  private @Nullable Path certificate;

  @Option(names = "--tls-key", paramLabel = "FILE", description = "Key of --tls-cert (PEM).")
  private @Nullable Path key;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description = "Authorities that sign the certificates of nodes and clients (PEM).")
  private @Nullable Path authorities;

  @Option(
      names = "--tls-node-names",
      split = ",",
      paramLabel = "NAME",
      defaultValue = TlsFiles.NODE_NAME,
      description = "Common names that mark a certificate as a node's. Default: ${DEFAULT-VALUE}.")
  private List<String> nodeNames = List.of(TlsFiles.NODE_NAME);

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  private @Nullable Path configuration;

  /** Names the configuration file, which statements must not reach either. */
  public void configuredBy(Path file) {
    configuration = file;
  }

  /**
   * Reads the TLS files, or returns null without a certificate. A lone --tls-ca may be meant for
   * clients.
   */
  public @Nullable NodeTls checkedTls(List<Path> dataDirectories) {
    if (certificate == null && key == null) {
      return null;
    }
    if (certificate == null || key == null || authorities == null) {
      throw CommandFailure.usage("--tls-cert, --tls-key and --tls-ca are given together");
    }
    try {
      var tls = new NodeTls(new TlsFiles(certificate, key, authorities, nodeNames));
      for (var option : command.options()) {
        if (option.longestName().matches("--(tls|etcd)-.*|--s3-ca|--log-dir")
            && option.<@Nullable Object>getValue() instanceof Path file) {
          requirePrivate(option.longestName(), file, dataDirectories);
        }
      }
      if (configuration != null) {
        requirePrivate("--config", configuration, dataDirectories);
      }
      return tls;
    } catch (IOException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    }
  }

  /** Behind a login, refuses a path of the server's own that statements could read or write. */
  public void requirePrivate(String option, Path path, List<Path> dataDirectories) {
    if (certificate != null) {
      requireOutside(option, path, dataDirectories);
    }
  }

  static void requireOutside(String option, Path path, List<Path> dataDirectories) {
    for (Path data : dataDirectories) {
      if (real(path).startsWith(real(data))) {
        throw CommandFailure.usage(
            ("%s %s is inside the data directory %s, where statements could reach it:"
                    + " move it, or name other --data-dirs")
                .formatted(option, path, data));
      }
    }
  }

  private static Path real(Path path) {
    try {
      return path.toFile().getCanonicalFile().toPath();
    } catch (IOException e) {
      throw CommandFailure.usage("cannot resolve " + path + ": " + e.getMessage());
    }
  }

  /** The address; refuses one that others can reach, unless that was asked for. */
  public String checkedBind() {
    InetAddress address;
    try {
      var _ = Channels.builder(bind, 0);
      address = InetAddress.getByName(bind);
    } catch (UnusableHostException e) {
      throw CommandFailure.usage("--bind " + e.getMessage());
    } catch (UnknownHostException e) {
      throw CommandFailure.usage("--bind " + bind + ": no such address");
    }
    if (!address.isLoopbackAddress() && !insecure && certificate == null) {
      throw CommandFailure.usage(
          "--bind "
              + bind
              + " lets anybody on the network run queries: there is no authentication."
              + " Use 127.0.0.1, add --insecure if that is what you want, or set up a login:"
              + " run `mangonel cert create-ca`, `mangonel cert create-node HOST` and"
              + " `mangonel users add NAME --admin` (with the scheduler's --state or --dir),"
              + " then add --tls-cert certs/node.crt --tls-key certs/node.key"
              + " --tls-ca certs/ca.crt");
    }
    return bind;
  }
}
