package io.mangonel.cli.options;

import io.mangonel.client.ClientLogin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How a command logs in to a scheduler. Each of these options turns TLS on. */
public final class LoginOptions {
  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description =
          "Authority that signed the scheduler's certificate (PEM). Default: Java's trust store.")
  private @Nullable Path authority;

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "Certificate to log in with (PEM), with --tls-key.")
  private @Nullable Path certificate;

  @Option(names = "--tls-key", paramLabel = "FILE", description = "Key of --tls-cert (PEM).")
  private @Nullable Path key;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description =
          "User to log in as. The password comes from --password-file,"
              + " MANGONEL_PASSWORD or a prompt.")
  private @Nullable String user;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "File whose first line is the password of --user.")
  private @Nullable Path passwordFile;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "File with a token to log in with; it is read again for each call.")
  private @Nullable Path tokenFile;

  /** Returns the login for the schedulers at these addresses. It may ask for a password. */
  public ClientLogin checked(List<String> urls) {
    if (user != null && tokenFile != null) {
      throw CommandFailure.usage("log in with --user or with --token-file, not both");
    }
    if (user == null && passwordFile != null) {
      throw CommandFailure.usage("--password-file needs --user");
    }
    if ((certificate == null) != (key == null)) {
      throw CommandFailure.usage("--tls-cert and --tls-key are given together or not at all");
    }
    ClientLogin tls =
        authority == null ? ClientLogin.TLS : ClientLogin.trusting(readable("--tls-ca", authority));
    if (user != null) {
      return tls.withPassword(user, password(user));
    }
    if (tokenFile != null) {
      Path file = readable("--token-file", tokenFile);
      String first = Passwords.read("--token-file", file);
      // A pipe can be read only once.
      return tls.withToken(
          () -> Files.isRegularFile(file) ? Passwords.read("--token-file", file) : first);
    }
    if (certificate != null && key != null) {
      return tls.withCertificate(readable("--tls-cert", certificate), readable("--tls-key", key));
    }
    return authority != null || urls.stream().anyMatch(url -> url.strip().startsWith("grpc+tls://"))
        ? tls
        : ClientLogin.NONE;
  }

  private String password(String name) {
    if (passwordFile != null) {
      return Passwords.read("--password-file", passwordFile);
    }
    String given = System.getenv("MANGONEL_PASSWORD");
    return given != null && !given.isEmpty()
        ? given
        : Passwords.ask(
            "Password of " + name + ": ", "give --password-file, or set MANGONEL_PASSWORD");
  }

  private static Path readable(String option, Path file) {
    if (!Files.isReadable(file)) {
      throw CommandFailure.usage(option + " " + file + " cannot be read");
    }
    return file;
  }

  public @Nullable Path authority() {
    return authority;
  }

  public @Nullable Path certificate() {
    return certificate;
  }

  public @Nullable Path key() {
    return key;
  }
}
