package io.mangonel.cli;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.cli.options.Duration;
import io.mangonel.files.FileProblem;
import io.mangonel.tls.CertificateMaker;
import io.mangonel.tls.PemFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mangonel cert}: makes the certificates of a cluster. */
@Command(
    mixinStandardHelpOptions = true,
    name = "cert",
    header = "Make certificates for TLS.",
    description = {
      "",
      "  mangonel cert create-ca",
      "  mangonel cert create-node db1.example.com 10.0.0.1",
      "  mangonel cert create-client ada",
      ""
    },
    synopsisSubcommandLabel = "COMMAND")
final class CertCommand {
  private static final long LIFETIME_MAX_DAYS = 36_500;

  @Spec private CommandSpec spec = CommandSpec.create();

  /** Made by picocli. */
  CertCommand() {}

  /** The options that all three commands have. */
  static final class Target {
    @Option(
        names = "--certs-dir",
        paramLabel = "D",
        defaultValue = "certs",
        description = "Directory with ca.crt, and for the new files. Default: ${DEFAULT-VALUE}.")
    private Path directory = Path.of("certs");

    @Option(
        names = "--ca-key",
        paramLabel = "FILE",
        description = "The authority's key, which no server needs. Default: ca.key in --certs-dir.")
    private @Nullable Path authorityKey;

    @Option(
        names = "--lifetime",
        paramLabel = "TIME",
        description = "How long it is valid. Default: 3650d for the authority, otherwise 365d.")
    private @Nullable String lifetime;

    @Option(
        names = "--overwrite",
        description = "Replace existing files. A new authority is added to ca.crt.")
    private boolean overwrite;

    private Path key() {
      return authorityKey == null ? directory.resolve("ca.key") : authorityKey;
    }

    private java.time.Duration lifetime(String otherwise) {
      var chosen =
          java.time.Duration.ofMillis(
              Duration.parseMs("--lifetime", lifetime == null ? otherwise : lifetime));
      if (chosen.toDays() > LIFETIME_MAX_DAYS) {
        throw CommandFailure.usage("--lifetime must be at most " + LIFETIME_MAX_DAYS + "d");
      }
      return chosen;
    }
  }

  @FunctionalInterface
  private interface Creation {
    void run(CertificateMaker maker) throws IOException;
  }

  @Command(
      mixinStandardHelpOptions = true,
      name = "create-ca",
      header = "Make the authority that signs the others.")
  void createAuthority(@Mixin Target target) {
    create(
        target,
        target.directory.resolve("ca.crt"),
        target.key(),
        maker -> maker.createAuthority(target.lifetime("3650d")));
  }

  @Command(
      mixinStandardHelpOptions = true,
      name = "create-node",
      header = "Make the certificate of schedulers and executors.")
  void createNode(
      @Mixin Target target,
      @Parameters(
              arity = "0..*",
              paramLabel = "HOST",
              description =
                  "Names and IP addresses that clients connect to. Loopback is always included.")
          @Nullable List<String> hosts) {
    Set<String> all = new LinkedHashSet<>(hosts == null ? List.of() : hosts);
    all.addAll(List.of("localhost", "127.0.0.1", "::1"));
    sign(target, "node", maker -> maker.createNode(List.copyOf(all), target.lifetime("365d")));
  }

  @Command(
      mixinStandardHelpOptions = true,
      name = "create-client",
      header = "Make a certificate with which a user logs in.")
  void createClient(
      @Mixin Target target,
      @Parameters(paramLabel = "USER", description = "The user's name.") String user) {
    UsersCommand.checkName(user);
    sign(target, "client." + user, maker -> maker.createClient(user, target.lifetime("365d")));
  }

  private void sign(Target target, String name, Creation creation) {
    if (!Files.exists(target.key())) {
      throw CommandFailure.usage(
          "there is no " + target.key() + ": run `mangonel cert create-ca`, or give --ca-key");
    }
    create(
        target,
        target.directory.resolve(name + ".crt"),
        target.directory.resolve(name + ".key"),
        creation);
  }

  private void create(Target target, Path certificate, Path key, Creation creation) {
    for (Path file : List.of(certificate, key)) {
      if (Files.exists(file) && !target.overwrite) {
        throw CommandFailure.failed(file + " exists: add --overwrite to replace it");
      }
    }
    try {
      creation.run(new CertificateMaker(target.directory, target.key()));
      Instant end = PemFiles.certificates(certificate).getFirst().getNotAfter().toInstant();
      spec.commandLine()
          .getOut()
          .println("wrote " + certificate + " and " + key + ", valid until " + end);
    } catch (FileSystemException e) {
      throw CommandFailure.failed(
          "cannot write " + e.getFile() + ": " + FileProblem.reason(target.directory, e));
    } catch (IOException e) {
      throw CommandFailure.failed(String.valueOf(e.getMessage()));
    }
  }
}
