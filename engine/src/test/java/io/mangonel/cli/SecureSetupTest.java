package io.mangonel.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.mangonel.audit.AuditLog;
import io.mangonel.cli.demo.Server;
import io.mangonel.login.LoginSettings;
import io.mangonel.login.Logins;
import io.mangonel.state.Keyspace;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.RocksDbStateBackend;
import io.mangonel.state.StateBackend;
import io.mangonel.tls.NodeTls;
import io.mangonel.tls.TlsFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Secures a server with the commands of the manual. */
class SecureSetupTest {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final String NODE =
      " --tls-ca ~/certs/ca.crt --tls-cert ~/certs/node.crt --tls-key ~/certs/node.key";
  private static final String SERVER =
      "standalone --executors 1 --port 0 --http-port 0 --dir ~/server --data-dirs ~/data";
  private static final String PLANTED = "planted";

  @TempDir Path directory;

  @BeforeEach
  void makeCertificates() throws IOException {
    Files.createDirectories(directory.resolve("data"));
    for (String command :
        List.of("create-ca", "create-node db1.example.com", "create-client bob")) {
      run(0, "cert " + command + " --certs-dir ~/certs");
    }
    Files.writeString(directory.resolve("first"), PLANTED + "-first\n");
    Files.writeString(directory.resolve("second"), PLANTED + "-second\n");
  }

  /** Splits a command line, in which ~ is the test's directory. */
  private List<String> words(String line) {
    return Stream.of(line.split(" ", -1))
        .map(word -> word.replace("~", directory.toString()))
        .toList();
  }

  private String run(int exitCode, String line) {
    String[] arguments = words(line).toArray(String[]::new);
    var text = new StringWriter();
    int found =
        Main.execute(
            Main.commandLine(arguments).setOut(new PrintWriter(text)).setErr(new PrintWriter(text)),
            Map.of("MANGONEL_CONFIG", "none"),
            arguments);
    assertThat(found).as("%s: %s", line, text).isEqualTo(exitCode);
    return text.toString();
  }

  @Test
  void mistakesAreExplained() {
    assertThat(run(1, "cert create-ca --certs-dir ~/certs")).contains("--overwrite");
    assertThat(run(2, "cert create-node --certs-dir ~/empty")).contains("create-ca");
    assertThat(run(1, "cert create-node h:1 --overwrite --certs-dir ~/certs"))
        .contains("without a scheme or port");
    assertThat(run(2, "cert create-client node --certs-dir ~/certs")).contains("reserved");
    assertThat(run(2, "cert create-client ../x --certs-dir ~/certs")).contains("a user's name");
    assertThat(run(2, SERVER + " --bind 0.0.0.0"))
        .contains("cert create-ca", "users add", "--insecure");
    assertThat(run(2, SERVER + " --tls-cert ~/certs/node.crt")).contains("given together");
    assertThat(run(2, SERVER + NODE.replace("node.key", "ca.key"))).contains("is not the key of");
    assertThat(run(2, SERVER + NODE.replace("node.", "client.bob."))).contains("not a node's");
    assertThat(run(2, SERVER + NODE.replace("ca.crt", "none"))).contains("cannot read");
    assertThat(run(2, SERVER + NODE.replace("ca.crt", "client.bob.crt")))
        .contains("must be signed by");
    assertThat(run(2, SERVER + ",~/certs" + NODE)).contains("statements could reach it");
    assertThat(run(2, SERVER + NODE + " --oidc-audience a --oidc-issuer ftp://localhost"))
        .contains("https://");
    run(0, "cert create-node --lifetime 2d --overwrite --certs-dir ~/certs");
    assertThat(
            run(
                1,
                "doctor --port 0 --http-port 0 --dir ~/server"
                    + NODE.replace("node.key", "ca.key")))
        .contains("warn  certificate node: expires", "fail  key");
  }

  @Test
  void noFileOfTheServerMayBeAmongTheData() throws IOException {
    Files.writeString(directory.resolve("data/file"), "# a line");
    for (String option :
        List.of(
            NODE + " --config",
            NODE + " --etcd-user u --etcd-password-file",
            NODE + " --etcd-cert ~/first --etcd-key",
            NODE + " --audit-log",
            " --secret-key-file")) {
      assertThat(run(2, SERVER + option + " ~/data/file")).contains("statements could reach it");
    }
  }

  @Test
  void aNetworkAddressNeedsAUser() throws IOException {
    var settings =
        LoginSettings.of(new NodeTls(TlsFiles.in(directory.resolve("certs"))), AuditLog.OFF);
    try (StateBackend store = MemoryStateBackend.open()) {
      assertThatThrownBy(() -> Logins.open(store, settings, "0.0.0.0", "rocksdb:s"))
          .hasMessageContaining("mangonel users add NAME --admin --state rocksdb:s");
    }
  }

  @Test
  void usersAreManagedAndNothingLeaks() throws Exception {
    run(0, "users add ada --admin --new-password-file ~/first --dir ~/server");
    assertThat(run(1, "users add ada --no-password --dir ~/server")).contains("already exists");
    Files.writeString(
        directory.resolve("secret.key"), Base64.getEncoder().encodeToString(new byte[32]));
    List<String> seen = new ArrayList<>();
    String token;
    try (var server =
        MangonelProcess.start(
            directory,
            directory.resolve("server"),
            words(SERVER + NODE + " --log-level trace --secret-key-file ~/secret.key"))) {
      await()
          .atMost(WAIT)
          .until(() -> server.output().endsWith("\n") || !server.process().isAlive());
      assertThat(server.output()).as(server.errors()).startsWith("ready flight=grpc+tls://");
      manageUsers(" --url " + Server.part(server.output().strip(), "flight="));
      token = plant(Server.part(server.output().strip(), "http="), seen);
      server.process().destroy();
      assertThat(server.process().waitFor(WAIT)).isTrue();
    }
    try (Stream<Path> files = Files.walk(directory.resolve("server"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        seen.add(file + Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    try (StateBackend store =
        RocksDbStateBackend.open(directory.resolve("server/state"), _ -> {})) {
      for (Keyspace keyspace : Keyspace.values()) {
        store
            .scan(keyspace, "", "", 10_000)
            .forEach(
                entry -> seen.add(entry.key() + new String(entry.value().toByteArray(), UTF_8)));
      }
    }
    assertThat(seen)
        .anyMatch(text -> text.contains("CREATE USER cy PASSWORD [redacted]"))
        .anyMatch(text -> text.startsWith("user/cy"));
    String basic =
        Base64.getEncoder().encodeToString(("ada:" + PLANTED + "-first").getBytes(UTF_8));
    String signature = token.substring(token.lastIndexOf('.') + 1);
    assertThat(
            seen.stream()
                .flatMap(String::lines)
                .filter(line -> Stream.of(PLANTED, basic, signature).anyMatch(line::contains)))
        .isEmpty();
  }

  private void manageUsers(String url) {
    String ada = url + " --tls-ca ~/certs/ca.crt --user ada --password-file ~/first";
    String bob = url + NODE.replace("node.", "client.bob.");
    run(0, "users add bob --no-password" + ada);
    assertThat(run(0, "users list" + ada))
        .containsPattern("ada +true")
        .containsPattern("bob +false");
    assertThat(run(1, "users add eve --admin --no-password" + bob)).contains("permission denied");
    run(0, "users remove bob" + ada);
    assertThat(run(1, "jobs list" + bob)).contains("not a user");
    run(0, "users rotate-keys --revoke" + ada);
    assertThat(run(1, "users rotate-keys --revoke --dir ~/nowhere")).contains("no store", "--url");

    // The admin has lost her password.
    assertThat(run(1, "users password ada --new-password-file ~/second --dir ~/server"))
        .contains("in use", "--url");
    run(0, "users password ada --new-password-file ~/second" + url + NODE);
    assertThat(run(1, "jobs list" + ada)).contains("wrong user name or password");
    assertThat(run(0, "doctor --port 0 --http-port 0 --dir ~/other" + url + NODE))
        .contains("host names: db1.example.com", "clock of", "ok    executor");
  }

  /**
   * Sends passwords, a token and a secret, collects what the server shows afterwards, and returns
   * the token.
   */
  private String plant(String page, List<String> seen) throws Exception {
    var json = new JsonMapper();
    String token =
        json.readTree(
                curl(
                    page + "/api/login",
                    "--json",
                    "{\"user\": \"ada\", \"password\": \"planted-second\"}"))
            .required("token")
            .asText();
    seen.add(curl(page + "/api/jobs", "-u", "planted-as-name:planted-wrong"));
    seen.add(curl(page + "/api/login", "--json", "{\"password\": planted}"));
    for (String sql :
        List.of(
            "CREATE USER cy PASSWORD 'planted-3'",
            "CREATE USER di PASWORD 'planted-4'",
            "CRATE USER di PASSWORD 'planted-5'",
            "EXPLAIN ALTER USER cy PASSWORD 'planted-6'",
            "CREATE SECRET lake (TYPE s3, KEY_ID 'k', SECRET 'planted-7', SCOPE 's3://b')",
            "SHOW SECRETS",
            "SHOW USERS",
            "EXPLAIN SELECT 1",
            "EXPLAIN ANALYZE SELECT 1")) {
      seen.add(
          curl(
              page + "/api/statements",
              "--oauth2-bearer",
              token,
              "--json",
              json.createObjectNode()
                  .put("sql", sql)
                  .put("idempotency_key", "key" + seen.size())
                  .toString()));
    }
    String job = "/api/jobs/" + json.readTree(seen.getLast()).required("job").asText();
    assertThat(seen).anyMatch(answer -> answer.contains("[\"lake\""));
    for (String path : List.of(job + "/result?wait_ms=30000", job, "/api/jobs", "/metrics")) {
      seen.add(curl(page + path, "--fail", "--oauth2-bearer", token));
    }
    return token;
  }

  private String curl(String... arguments) throws Exception {
    Programs.require("curl", "curl --version");
    return Programs.run(
        directory,
        Stream.concat(
                Stream.of("curl", "-sS", "--noproxy", "*", "--cacert", "certs/ca.crt"),
                Stream.of(arguments))
            .toArray(String[]::new));
  }
}
