package io.mangonel.cli.options;

import io.mangonel.audit.AuditLog;
import io.mangonel.files.FileProblem;
import io.mangonel.login.LoginSettings;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.tls.NodeTls;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A scheduler's tokens, secrets and audit log. */
public final class SecurityOptions {
  @Option(
      names = "--audit-log",
      paramLabel = "FILE",
      description =
          "File for the audit log. Default: audit.jsonl in --log-dir with TLS, otherwise none.")
  private @Nullable Path auditFile;

  @Option(
      names = "--token-lifetime",
      paramLabel = "TIME",
      defaultValue = "1h",
      description = "How long a token lasts unless it is renewed. Default: 1h.")
  private String tokenLifetime = "1h";

  @Option(
      names = "--secret-key-file",
      paramLabel = "FILE",
      description = "File with the keys that encrypt secrets; the same on all schedulers.")
  private @Nullable Path secretKeyFile;

  @Option(
      names = "--oidc-issuer",
      paramLabel = "URL",
      description = "OpenID Connect provider whose tokens are accepted.")
  private @Nullable String issuer;

  @Option(
      names = "--oidc-audience",
      paramLabel = "TEXT",
      description = "Audience that those tokens must name.")
  private @Nullable String audience;

  @Option(
      names = "--oidc-jwks",
      paramLabel = "URL",
      description = "The provider's keys. Default: discovered from the issuer.")
  private @Nullable String keys;

  @Option(
      names = "--oidc-user-claim",
      defaultValue = "sub",
      paramLabel = "NAME",
      description = "Claim with the user's name. Default: sub.")
  private String userClaim = "sub";

  @Option(
      names = "--oidc-groups-claim",
      defaultValue = "groups",
      paramLabel = "NAME",
      description = "Claim with the user's groups. Default: groups.")
  private String groupsClaim = "groups";

  @Option(
      names = "--oidc-admin-group",
      paramLabel = "NAME",
      description = "Group whose members are admins. Default: none.")
  private @Nullable String adminGroup;

  /** Returns the configuration with these settings, and opens the audit log. */
  public SchedulerConfig addTo(SchedulerConfig config, ListenOptions listen, Path logDirectory) {
    List<Path> data = config.dataDirectories();
    NodeTls tls = listen.checkedTls(data);
    LoginSettings.Oidc oidc = oidc();
    if (oidc != null && tls == null) {
      throw CommandFailure.usage("--oidc-issuer needs --tls-cert, --tls-key and --tls-ca");
    }
    long lifetimeMs = Duration.parseMs("--token-lifetime", tokenLifetime);
    if (lifetimeMs < 10_000 || lifetimeMs > LoginSettings.LOGIN_MAX_MS) {
      throw CommandFailure.usage("--token-lifetime must be from 10s to 7d");
    }
    if (config.state().startsWith("rocksdb:")) {
      listen.requirePrivate("--state", Path.of(config.state().split(":", 2)[1]), data);
    }
    if (secretKeyFile != null) {
      ListenOptions.requireOutside("--secret-key-file", secretKeyFile, data);
    }
    AuditLog audit = AuditLog.OFF;
    if (auditFile != null || tls != null) {
      Path file = auditFile == null ? logDirectory.resolve("audit.jsonl") : auditFile;
      listen.requirePrivate("--audit-log", file, data);
      try {
        audit = AuditLog.open(file);
      } catch (IOException e) {
        throw CommandFailure.failed(
            "cannot write the --audit-log " + file + ": " + FileProblem.reason(file, e));
      }
    }
    return config.withLogin(new LoginSettings(tls, audit, lifetimeMs, oidc, secretKeyFile));
  }

  private LoginSettings.@Nullable Oidc oidc() {
    if (issuer == null && audience == null && keys == null && adminGroup == null) {
      return null;
    }
    if (issuer == null || audience == null) {
      throw CommandFailure.usage("OIDC needs both --oidc-issuer and --oidc-audience");
    }
    return new LoginSettings.Oidc(
        url("--oidc-issuer", issuer).toString(),
        audience,
        keys == null ? null : url("--oidc-jwks", keys),
        userClaim,
        groupsClaim,
        adminGroup);
  }

  private static URI url(String option, String text) {
    try {
      var url = new URI(text);
      if (!LoginSettings.Oidc.isProtected(url)) {
        throw CommandFailure.usage(option + " must begin with https://, it is '" + text + "'");
      }
      return url;
    } catch (URISyntaxException e) {
      throw CommandFailure.usage(option + " is not a URL: " + e.getMessage());
    }
  }
}
