package io.mangonel.cli.demo;

import io.mangonel.cli.client.AdminReports;
import io.mangonel.cli.client.SchedulerConnection;
import io.mangonel.cli.options.ClientOptions.HostAndPort;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.client.ClientException;
import io.mangonel.client.ClientLogin;
import io.mangonel.client.MangonelClient;
import io.mangonel.client.QueryResult;
import io.mangonel.flightsql.AdminActions;
import io.mangonel.planner.text.Confidential;
import io.mangonel.tls.CertificateMaker;
import io.mangonel.tls.TlsFiles;
import io.mangonel.tpch.TpchGenerator;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Shows TLS, logins, grants and the audit log on the demo's cluster. */
final class SecureStory {
  private static final Duration LIFETIME = Duration.ofDays(90);
  private static final String COUNT = "SELECT count(*) FROM lineitem";
  private static final String ADMIN = "admin";
  private static final String ANALYST = "ada";

  private final Path root;
  private final TlsFiles files;
  private final PrintStream out;
  private final ClientLogin tls;

  /** Makes the certificates and passwords, before any server starts. */
  SecureStory(Path root, PrintStream out) throws IOException {
    this.root = root;
    this.out = out;
    Path certificates = root.resolve("certs");
    this.files = TlsFiles.in(certificates);
    this.tls = ClientLogin.trusting(files.authorities());
    var maker = new CertificateMaker(certificates, certificates.resolve("ca.key"));
    maker.createAuthority(LIFETIME);
    maker.createNode(List.of("localhost", "127.0.0.1"), LIFETIME);
    maker.createClient(ANALYST, LIFETIME);
    for (String user : List.of(ADMIN, ANALYST)) {
      Files.createFile(
          passwordFile(user),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.writeString(passwordFile(user), UUID.randomUUID() + "\n");
    }
    out.println(
        "tls        an authority, and certificates for the nodes and for ada in " + certificates);
  }

  /** Returns the setup with TLS on every server. */
  LocalCluster.Setup securing(LocalCluster.Setup setup) {
    List<String> flags =
        List.of(
            "--tls-cert=" + files.certificate(),
            "--tls-key=" + files.key(),
            "--tls-ca=" + files.authorities());
    List<String> ofScheduler = new ArrayList<>(setup.schedulerOptions());
    ofScheduler.addAll(flags);
    ofScheduler.add("--audit-log=" + auditFile());
    return new LocalCluster.Setup(
        setup.directory(),
        setup.data(),
        setup.schedulers(),
        setup.executors(),
        setup.slots(),
        setup.mode(),
        ofScheduler,
        flags,
        setup.compilation());
  }

  /** Returns the options with which a command logs in as the admin. */
  String adminOptions() {
    return " --tls-ca "
        + files.authorities()
        + " --user admin --password-file "
        + passwordFile(ADMIN);
  }

  void tell(HostAndPort address, Path data) throws IOException {
    var node =
        new Visitor("node", address, tls.withCertificate(files.certificate(), files.key()), out);
    var admin = new Visitor(ADMIN, address, tls.withPassword(ADMIN, password(ADMIN)), out);
    var ada = new Visitor(ANALYST, address, tls.withPassword(ANALYST, password(ANALYST)), out);
    out.println("\n-- A node's certificate makes the first admin, who makes a user");
    node.runs("CREATE USER admin SUPERUSER PASSWORD '" + password(ADMIN) + "'");
    admin.runs("CREATE USER ada PASSWORD '" + password(ANALYST) + "'");
    TpchGenerator.createViews(data).forEach(admin::rows);

    out.println("\n-- Nobody gets in without TLS and a login");
    new Visitor("plain text", address, ClientLogin.NONE, out).isRefused(COUNT);
    new Visitor("nobody", address, tls, out).isRefused(COUNT);
    new Visitor("wrong password", address, tls.withPassword(ANALYST, "guess"), out)
        .isRefused(COUNT);

    out.println("\n-- A user reads only what was granted, and sees only her own jobs");
    ada.isRefused(COUNT);
    admin.runs("GRANT SELECT ON lineitem TO ada");
    ada.runs(COUNT);
    admin.runs("SELECT count(*) FROM orders");
    new Visitor(
            "ada's certificate",
            address,
            tls.withCertificate(
                files.key().resolveSibling("client.ada.crt"),
                files.key().resolveSibling("client.ada.key")),
            out)
        .runs("SELECT max(l_shipmode) FROM lineitem");
    out.println("ada> jobs list");
    out.println(
        AdminReports.jobs(
            SchedulerConnection.ask(List.of(address), ada.login, 0, AdminActions.JOBS_LIST, "")));

    out.println("\n-- Her lines in the audit log, " + auditFile());
    Files.readAllLines(auditFile()).stream()
        .filter(line -> line.contains("\"user\":\"ada\""))
        .forEach(out::println);
    out.println(
        "\nThe passwords for the page are in " + passwordFile(ADMIN) + " and ada.password.");
  }

  private record Visitor(String name, HostAndPort address, ClientLogin login, PrintStream out) {
    List<List<@Nullable Object>> rows(String sql) {
      try (var client =
              MangonelClient.connect(address.toString(), MangonelClient.Options.DEFAULTS, login);
          QueryResult result = client.execute(sql)) {
        return result.readAll();
      } catch (ClientException e) {
        throw CommandFailure.failed(String.valueOf(e.getMessage()));
      }
    }

    void runs(String sql) {
      out.println(name + "> " + Confidential.redacted(sql));
      rows(sql).forEach(row -> out.println("  " + row.getFirst()));
    }

    void isRefused(String sql) {
      try {
        runs(sql);
      } catch (CommandFailure e) {
        out.println("  refused: " + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        return;
      }
      throw CommandFailure.failed("that statement should have been refused");
    }
  }

  private Path auditFile() {
    return root.resolve("audit.jsonl");
  }

  private Path passwordFile(String user) {
    return root.resolve(user + ".password");
  }

  private String password(String user) throws IOException {
    return Files.readString(passwordFile(user)).strip();
  }
}
