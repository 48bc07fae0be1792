package io.mangonel.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.mangonel.audit.AuditLog;
import io.mangonel.cli.MangonelProcess;
import io.mangonel.cli.demo.Server;
import io.mangonel.client.ClientLogin;
import io.mangonel.client.MangonelClient;
import io.mangonel.client.QueryResult;
import io.mangonel.identity.Identity;
import io.mangonel.identity.ScramVerifier;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.iceberg.IcebergWriter;
import io.mangonel.planner.iceberg.TestCatalog;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.tls.CertificateMaker;
import io.mangonel.tls.NodeGate;
import io.mangonel.tls.NodeTls;
import io.mangonel.tls.TlsFiles;
import io.mangonel.web.Browser;
import io.mangonel.web.JdkServers;
import io.mangonel.wire.GrpcServer;
import io.mangonel.wire.HostPort;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Passwords, tokens, OIDC and the audit log, on a running cluster. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LoginsTest {
  @TempDir static Path directory;
  private SecureCluster cluster;
  private HttpServer provider;
  private String issuer;
  private volatile RSAKey providerKey;

  @BeforeAll
  void start() throws Exception {
    providerKey = newKey("first");
    provider = HttpServer.create(JdkServers.freeAddress(), 0);
    issuer = "http://127.0.0.1:" + provider.getAddress().getPort();
    serve(
        "/.well-known/openid-configuration",
        () -> "{\"issuer\": \"%s\", \"jwks_uri\": \"%s/keys\"}".formatted(issuer, issuer));
    serve("/keys", () -> new JWKSet(providerKey).toString());
    provider.start();
    cluster = new SecureCluster(directory, LoginSettings.TOKEN_LIFETIME_MS, oidc(issuer));
  }

  private static LoginSettings.Oidc oidc(String issuer) {
    return new LoginSettings.Oidc(issuer, "mangonel", null, "email", "groups", "operators");
  }

  private void serve(String path, Supplier<String> body) {
    provider.createContext(
        path,
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body.get().getBytes(UTF_8));
          }
        });
  }

  @AfterAll
  void stop() {
    cluster.close();
    provider.stop(0);
  }

  private static RSAKey newKey(String id) throws JOSEException {
    return new RSAKeyGenerator(2048).keyID(id).generate();
  }

  private String signed(RSAKey key, String claim, @Nullable Object value) throws JOSEException {
    var claims =
        new JWTClaimsSet.Builder()
            .issuer(issuer)
            .audience("mangonel")
            .claim("email", "eve@example.com")
            .expirationTime(Date.from(Instant.now().plusSeconds(3_600)))
            .claim(claim, value);
    var token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(),
            claims.build());
    token.sign(new RSASSASigner(key));
    return token.serialize();
  }

  private String who(String token) throws Exception {
    var answer = cluster.send("Bearer " + token, "/api/user", "");
    return answer.statusCode() + " " + answer.body().replace("\"", "");
  }

  @Test
  void theOptionsOfAServerNameTheProvider(@TempDir Path own) throws Exception {
    var maker = new CertificateMaker(own, own.resolve("ca.key"));
    maker.createAuthority(Duration.ofDays(1));
    maker.createNode(List.of("127.0.0.1"), Duration.ofDays(1));
    Files.createDirectory(own.resolve("data"));
    RSAKey key = newKey("undiscovered");
    serve("/other-keys", () -> new JWKSet(key).toString());
    String command =
        "standalone --executors 1 --port 0 --http-port 0 --dir server --data-dirs data --tls-ca ca.crt"
            + " --tls-cert node.crt --tls-key node.key --oidc-issuer URL --oidc-jwks URL/other-keys"
            + " --oidc-audience mangonel --oidc-user-claim email --oidc-groups-claim realm.teams"
            + " --oidc-admin-group operators";
    try (var server =
        MangonelProcess.start(own, own, List.of(command.replace("URL", issuer).split(" ", -1)))) {
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> server.output().endsWith("\n") || !server.process().isAlive());
      assertThat(server.output()).as(server.errors()).startsWith("ready");
      String token = signed(key, "realm", Map.of("teams", List.of("operators")));
      try (var client =
              MangonelClient.connect(
                  URI.create(Server.part(server.output().strip(), "flight=")).getAuthority(),
                  MangonelClient.Options.DEFAULTS,
                  ClientLogin.trusting(own.resolve("ca.crt")).withToken(() -> token));
          QueryResult result = client.execute("CREATE ROLE made_by_an_admin")) {
        assertThat(result.readAll()).isEmpty();
      }
    }
  }

  @Test
  void aProvidersTokenNamesItsUserAndGroups() throws Exception {
    String token = signed(providerKey, "groups", List.of("sales"));
    assertThat(who(token)).isEqualTo("200 {name:eve@example.com,admin:false,groups:[sales]}");
    assertThat(who(signed(providerKey, "groups", "operators"))).contains("admin:true");
    assertThat(who(signed(providerKey, "groups", List.of(1042)))).contains("groups:[1042]");
    for (ClientLogin login :
        List.of(
            cluster.tls().withToken(() -> token),
            cluster.tls().withPassword("eve@example.com", token))) {
      try (var client = cluster.client(0, login);
          QueryResult result = client.execute("SELECT 1")) {
        assertThat(result.readAll()).hasSize(1);
      }
    }
    assertThat(cluster.send(SecureCluster.basic("root", token), "/api/user", "").statusCode())
        .isEqualTo(401);
  }

  @Test
  void aProvidersTokenIsRefusedForAnyFlaw() throws Exception {
    for (String token :
        List.of(
            signed(providerKey, "aud", "wiki"),
            signed(providerKey, "aud", null),
            signed(providerKey, "iss", issuer + "/other"),
            signed(providerKey, "exp", 1_000),
            signed(providerKey, "exp", null),
            signed(providerKey, "nbf", 9_000_000_000L),
            signed(providerKey, "email", null),
            signed(providerKey, "email", 7),
            signed(providerKey, "_claim_names", Map.of("groups", "src1")),
            signed(providerKey, "email", "root"),
            signed(providerKey, "email", "anonymous"),
            signed(providerKey, "email", "node"),
            signed(providerKey, "email_verified", false),
            signed(newKey(providerKey.getKeyID()), "groups", null),
            new PlainJWT(SignedJWT.parse(signed(providerKey, "groups", null)).getJWTClaimsSet())
                .serialize())) {
      assertThat(who(token)).as(token).startsWith("401");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPostgresConnectionEndsWithItsTokenOrCertificate(boolean token) throws Exception {
    // A slow machine may need several tries to log in within three seconds.
    try (var connection =
            await()
                .atMost(SecureCluster.WAIT)
                .ignoreExceptionsInstanceOf(SQLException.class)
                .until(() -> connectBriefly(token), Objects::nonNull);
        var statement = connection.createStatement()) {
      await()
          .atMost(SecureCluster.WAIT)
          .untilAsserted(() ->
              assertThatThrownBy(() -> statement.execute("SELECT 1"))
                  .hasMessageContaining("no longer valid"));
    }
  }

  @Test
  void aProvidersUserWhoGetsAPasswordLosesTheirOpenConnection() throws Exception {
    String token = signed(providerKey, "email", "kay@example.com");
    try (var connection = cluster.postgres("kay@example.com", token, "");
        var statement = connection.createStatement()) {
      statement.execute("SELECT 1");
      cluster.addUser("kay@example.com");
      assertThatThrownBy(() -> statement.execute("SELECT 1"))
          .hasMessageContaining("has a password");
    }
  }

  private Connection connectBriefly(boolean token) throws Exception {
    if (token) { // A minute is allowed for clocks that differ.
      return cluster.postgres(
          "eve@example.com", signed(providerKey, "exp", Instant.now().getEpochSecond() - 57), "");
    }
    cluster.maker.createClient("bob", Duration.ofSeconds(3));
    return cluster.postgres("bob", "none", "client.bob");
  }

  @Test
  void aProviderMayChangeItsKeyOrBeAway() throws Exception {
    assertThat(who(signed(providerKey, "groups", null))).startsWith("200");
    providerKey = newKey("second");
    String token = signed(providerKey, "groups", null);
    await().atMost(SecureCluster.WAIT).until(() -> who(token).startsWith("200"));
    assertThat(new OidcTokens(oidc(issuer + "/away")).verify(token, origin("a")))
        .isInstanceOf(LoginOutcome.Unavailable.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Bearer",
        "Bearer a.b.c",
        "Bearer ey.ey.",
        "Bearer bnVsbA.bnVsbA.YQ",
        "Bearer eyJhbGciOiJFUzI1NiJ9.bnVsbA.YQ",
        "Bearer eyJhbGciOm51bGx9.eyB9.YQ",
        "Basic",
        "Basic !",
        "Basic YWRh",
        "Basic Og==",
        "Basic YTrCrQ==",
        "Basic YjoA",
        "Digest x"
      })
  void malformedCredentialsAreRefused(String authorization) throws Exception {
    assertThat(cluster.send(authorization, "/api/user", "").statusCode()).isEqualTo(401);
  }

  @Test
  void aNewPasswordEndsTokensAndOpenConnections() throws Exception {
    cluster.addUser("cy");
    String token = cluster.token("cy", Duration.ZERO);
    assertThat(who(token)).contains("admin:false");
    cluster.commit(cluster.users.alter("cy", user -> user.withAdmin(true)));
    assertThat(who(token)).contains("admin:true");
    try (var client = cluster.client(1, cluster.as("cy"))) {
      client.execute("SELECT 1").readAll();
      cluster.commit(cluster.users.alter("cy", user -> user.withVerifier(ScramVerifier.of("new"))));
      assertThatThrownBy(() -> client.execute("SELECT 1"))
          .hasMessage("wrong user name or password");
    }
    assertThat(who(token)).startsWith("401");
    cluster.commit(cluster.users.drop("cy"));
    cluster.addUser("cy");
    assertThat(who(token)).startsWith("401");
  }

  @Test
  void rotationKeepsTokensAndRevocationEndsThem() throws Exception {
    String first = cluster.token("ada", Duration.ZERO);
    new TokenKeys(cluster.store).rotate(false);
    String second = cluster.token("ada", Duration.ZERO);
    assertThat(SignedJWT.parse(second).getHeader().getKeyID())
        .isNotEqualTo(SignedJWT.parse(first).getHeader().getKeyID());
    assertThat(List.of(who(first), who(second))).allMatch(answer -> answer.startsWith("200"));
    new TokenKeys(cluster.store).rotate(true);
    assertThat(List.of(who(first), who(second))).allMatch(answer -> answer.startsWith("401"));
    assertThat(who(cluster.token("ada", Duration.ZERO))).startsWith("200");
  }

  @Test
  void renewalEndsAWeekAfterTheLogin() {
    long nowMs = System.currentTimeMillis();
    LoginTokens tokens = cluster.logins().tokens();
    assertThat(
            tokens.renew(
                new LoginTokens.Claims("ada", "", "", nowMs - 3_600_000, nowMs + 1), nowMs))
        .isPresent();
    assertThat(
            tokens.renew(
                new LoginTokens.Claims(
                    "ada", "", "", nowMs - LoginSettings.LOGIN_MAX_MS, nowMs + 1),
                nowMs))
        .isEmpty();
  }

  private static ClientOrigin origin(String address) {
    return new ClientOrigin("test", address, "");
  }

  @Test
  void failedLoginsSlowDownAlsoInParallel() throws Exception {
    Logins logins = cluster.logins();
    List<Long> checkedNs = new CopyOnWriteArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 6; i++) {
        threads.execute(
            () -> logins.proof("bob", _ -> !checkedNs.add(System.nanoTime()), origin("guesser")));
      }
    }
    assertThat(Duration.ofNanos(checkedNs.getLast() - checkedNs.getFirst()))
        .isGreaterThan(Duration.ofMillis(1_750));
    assertThat(logins.password("bob", SecureCluster.password("bob"), origin("elsewhere")))
        .isInstanceOf(LoginOutcome.Accepted.class);
    assertThat(cluster.audited("login_failed", "guesser").path("user").asText()).isEqualTo("bob");
  }

  @Test
  void anUnknownUserLooksLikeAKnownOne() {
    Logins logins = cluster.logins();
    assertThat(logins.password("nobody", "x", origin("b")))
        .isEqualTo(logins.password("ada", "x", origin("b")));
    assertThat(logins.verifier("nobody").salt())
        .isEqualTo(cluster.users.decoy("nobody").salt())
        .isNotEqualTo(logins.verifier("another").salt());
  }

  /** The password, salt and count are those of the example in RFC 7677. */
  @Test
  void verifiersAreThoseOfScram() {
    String text =
        "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$"
            + "WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:"
            + "wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=";
    assertThat(ScramVerifier.of(text).text()).isEqualTo(text);
    assertThat(ScramVerifier.of(text).matches("pencil")).isTrue();
    assertThat(ScramVerifier.of(text).matches(text)).isFalse();
    assertThat(ScramVerifier.of("\u2168").matches("IX")).as("SASLprep").isTrue();
  }

  @Test
  void theAuditLogTellsWhoReadAndWroteWhat() throws Exception {
    Path source = cluster.data.resolve("in.parquet");
    cluster.run("root", "COPY (FROM range(1000)) TO 'in.parquet'");
    cluster.run("root", "CREATE VIEW base AS FROM 'in.parquet'");
    cluster.run("root", "CREATE VIEW top AS FROM base");
    String copy = cluster.run("root", "COPY top\nTO 'out.csv'");
    JsonNode asked = cluster.audited("statement", copy);
    assertThat(asked.toString())
        .contains(
            "\"user\":\"root\"",
            "\"address\":\"127.0.0.1\"",
            "\"program\":\"mangonel-client",
            "\"tables\":[\"main.base\",\"main.top\"]");
    assertThat(asked.path("sql").asText()).isEqualTo("COPY top\nTO 'out.csv'");
    assertThat(cluster.audited("job", copy).path("written_to").asText())
        .isEqualTo(cluster.data.resolve("out.csv").toString());
    assertThat(cluster.audited("job", copy).path("written_bytes").asLong())
        .isEqualTo(Files.size(cluster.data.resolve("out.csv")));
    String read = cluster.run("root", "SELECT sum(range) FROM top;");
    assertThat(cluster.audited("job", read).path("rows").asLong()).isOne();
    assertThat(cluster.audited("job", read).path("read_bytes").asLong()).isPositive();
    assertThat(cluster.audited("job", read).path("result_bytes").asLong()).isPositive();
    assertThat(cluster.audited("statement", read).path("tables")).hasSize(2);
    for (String job : List.of(copy, read)) {
      JsonNode ended = cluster.audited("job", job);
      assertThat(ended.path("result").asText()).isEqualTo("done");
      assertThat(ended.at("/files_read/0").asText()).isEqualTo(source.toString());
      assertThat(ended.path("file_bytes").asLong()).isEqualTo(Files.size(source));
      assertThat(ended.path("cpu_ms").asDouble()).as(ended.toString()).isPositive();
    }
    assertThatThrownBy(() -> cluster.run("bob", "FROM top -- denied"))
        .hasMessageContaining("permission denied");
    assertThat(cluster.audited("statement", "-- denied").path("result").asText())
        .isEqualTo("denied");
    assertThat(cluster.audited("login", "flight").has("method")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT 1 AS create, 2 AS token, content FROM read_text('@')",
        "FROM read_csv('@'::VARCHAR)",
        "FROM query('FROM read_blob(''@'')')",
        "SET VARIABLE v = (FROM '@')",
        "DESCRIBE FILES '@'",
        "EXPLAIN FROM '@'",
        "SELECT size_of_it()"
      })
  void everyWayToAFileIsAudited(String template) throws Exception {
    String file = Files.writeString(cluster.data.resolve("hr.csv"), "a\n1\n").toString();
    cluster.run(
        "root",
        "CREATE OR REPLACE MACRO size_of_it() AS (SELECT size FROM read_blob('" + file + "'))");
    String sql = template.replace("@", file);
    cluster.run("root", sql);
    assertThat(cluster.audited("statement", sql).at("/paths/0").asText()).isEqualTo(file);
  }

  @Test
  void parametersAreAudited() throws Exception {
    var grant =
        new StatementRequest(
            "GRANT READ ON PATH ? TO ada",
            "root",
            null,
            null,
            cluster.data.toString(),
            new TreeMap<>());
    cluster.schedulers.getFirst().queries().submit(grant.withValues(List.of("'granted'")));
    assertThat(cluster.audited("statement", "GRANT READ").path("sql").asText())
        .contains("'granted'");
  }

  @Test
  void ourClientSaysWhatIsWrongWithTls() throws Exception {
    SecureCluster.authorityIn(directory.resolve("foreign"));
    Map<ClientLogin, String> expected =
        Map.of(
            ClientLogin.NONE,
            "it requires TLS and a login",
            ClientLogin.trusting(cluster.file("foreign/ca.crt")),
            "its certificate is not trusted",
            ClientLogin.trusting(cluster.file("ca.key")),
            "cannot set up TLS",
            cluster.tls(),
            "log in with");
    expected.forEach((login, message) -> {
      try (var client = cluster.client(0, login)) {
        assertThatThrownBy(() -> client.execute("SELECT 1")).hasMessageContaining(message);
      }
    });
  }

  @Test
  void ourClientRefusesACertificateForAnotherHost() throws Exception {
    Path files = directory.resolve("elsewhere");
    SecureCluster.authorityIn(files).createNode(List.of("db1.example.com"), SecureCluster.DAY);
    var start =
        GrpcServer.start(
            new HostPort("127.0.0.1", 0),
            List.of(),
            NodeGate.guard(new NodeTls(TlsFiles.in(files))));
    try (GrpcServer server = ((GrpcServer.Start.Running) start).server();
        var client =
            MangonelClient.connect(
                "127.0.0.1:" + server.port(),
                MangonelClient.Options.DEFAULTS,
                ClientLogin.trusting(files.resolve("ca.crt")))) {
      assertThatThrownBy(() -> client.execute("SELECT 1"))
          .hasMessageContaining("is for another host");
    }
  }

  @Test
  void aBrowserLogsInAndOut() throws Exception {
    try (Browser browser = Browser.start(directory.resolve("profile"))) {
      browser.open(cluster.page() + "/#/sql");
      browser.click("#login-user");
      browser.type("ada");
      browser.click("#login-password");
      browser.type("wrong");
      browser.press("Enter", 0);
      browser.awaitText("#login-problem", "wrong user name or password");

      browser.type(SecureCluster.password("ada"));
      browser.press("Enter", 0);
      await()
          .atMost(SecureCluster.WAIT)
          .untilAsserted(() -> assertThat(browser.text("#logout")).isEqualTo("Log out ada"));
      browser.click("textarea");
      browser.type("SELECT 6 * 7 AS hers");
      browser.press("Enter", 2);
      browser.awaitText(".grid", "42");
      browser.type("; ALTER USER ada PASSWORD 'typed'");
      String stored = "document.cookie + JSON.stringify([localStorage, sessionStorage])";
      assertThat(browser.evaluate(stored).asText()).contains("hers").doesNotContain("typed", "eyJ");
      browser.evaluate("window.open(location.href, 'second') && true");
      String second = "window.open('', 'second').document";
      browser.awaitTrue("the second tab is hers", second + ".body?.innerText.includes('out ada')");
      browser.evaluate(second + ".body.append('her rows')");
      browser.evaluate("document.getElementById('logout').click()");
      await()
          .atMost(SecureCluster.WAIT)
          .untilAsserted(() -> assertThat(browser.count("#login[open]")).isOne());
      assertThat(browser.evaluate(stored).asText()).doesNotContain("hers");
      browser.awaitTrue("it forgets her", "!" + second + ".body?.innerText.includes('her rows')");
      assertThat(browser.requests())
          .noneMatch(url -> url.contains("eyJ") || url.contains("-of-ada"));
      assertThat(browser.complaints()).isEmpty();
    }
  }

  @Test
  void aNewUserInheritsNothingFromARemovedUserOfTheSameName() throws Exception {
    String kim = SecureCluster.basic("kim");
    String password = " USER kim PASSWORD '" + SecureCluster.password("kim") + "'";
    List<String> earlier = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      cluster.run("root", "CREATE" + password);
      assertThat(askAsKim("FROM hers", "before").toString()).contains("hers does not exist");
      assertThat(askAsKim("CREATE TEMP VIEW hers AS SELECT 1", "create").has("error")).isFalse();
      String job = askAsKim("FROM hers", "read").required("job").asText();
      assertThat(earlier).doesNotContain(job);

      cluster.run("root", "ALTER" + password);
      assertThat(askAsKim("FROM hers", "read").required("job").asText()).isEqualTo(job);
      assertThat(cluster.send(kim, "/api/jobs/" + job + "/result?wait_ms=30000", "").statusCode())
          .isEqualTo(200);
      String listed =
          await()
              .atMost(SecureCluster.WAIT)
              .until(() -> cluster.send(kim, "/api/jobs", "").body(), body -> body.contains(job));
      for (String old : earlier) {
        assertThat(listed).doesNotContain(old);
        for (String path : List.of("/api/jobs/" + old, "/api/jobs/" + old + "/result")) {
          assertThat(cluster.send(SecureCluster.basic("root"), path, "").statusCode())
              .isEqualTo(200);
          assertThat(cluster.send(kim, path, "").body()).contains("there is no job");
        }
      }
      assertThat(cluster.send(kim, "/api/jobs/" + job, "").statusCode()).isEqualTo(200);
      earlier.add(job);
      cluster.run("root", "DROP USER kim");
    }
  }

  @Test
  void theSecondUserOfANameLosesNoWriteInANamedSession() throws Exception {
    cluster.addUser("lee");
    cluster.run("root", "DROP USER lee");
    cluster.run("root", "CREATE USER lee SUPERUSER PASSWORD 'second'");
    var options = new Properties();
    options.setProperty("options", "-c mangonel_session=load");
    try (var connection = cluster.postgres("lee", "second", "", options);
        var statement = connection.createStatement()) {
      for (int i = 0; i < 2; i++) {
        statement.execute("COPY (SELECT 1 AS a) TO 'lee/' (FORMAT csv, APPEND)");
      }
      try (var rows = statement.executeQuery("SELECT count(*) FROM 'lee/*.csv'")) {
        assertThat(rows.next()).isTrue();
        assertThat(rows.getInt(1)).isEqualTo(2);
      }
    }
  }

  @Test
  void aLoginThatHasEndedRunsNoMoreStatementsOfItsMessage() throws Exception {
    cluster.run("root", "CREATE USER max SUPERUSER PASSWORD 'of max'");
    var options = new Properties();
    options.setProperty("preferQueryMode", "simple");
    try (var connection = cluster.postgres("max", "of max", "", options);
        var statement = connection.createStatement()) {
      assertThatThrownBy(
              () -> statement.execute("ALTER USER max PASSWORD 'another'; CREATE USER late"))
          .hasMessageContaining("FATAL");
      assertThat(cluster.users.find("late")).isEmpty();
    }
  }

  @Test
  void plainHttpIsToldToUseHttps() throws Exception {
    var answer =
        cluster.send(
            SecureCluster.basic("root"),
            cluster.page().replace("https:", "http:") + "/api/jobs",
            "");
    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body())
        .isEqualTo("This port requires TLS: use https:// in place of http://\n");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theAuditLogGoesOnWithWholeLinesAfterAFullDisk() throws Exception {
    Path file = Files.writeString(cluster.file("full.jsonl"), "{\"torn by a crash");
    AuditLog log = AuditLog.open(file);
    log.refusal(Identity.ANONYMOUS, "before");
    Path kept = Files.move(file, cluster.file("kept.jsonl"));
    Files.writeString(kept, "{\"torn by the disk", StandardOpenOption.APPEND);
    Files.createSymbolicLink(file, Path.of("/dev/full"));
    log.refusal(Identity.ANONYMOUS, "meanwhile");
    Files.move(kept, file, StandardCopyOption.REPLACE_EXISTING);
    log.refusal(Identity.ANONYMOUS, "after");
    List<String> lines = Files.readAllLines(file);
    assertThat(lines).hasSize(4);
    assertThat(SecureCluster.JSON.readTree(lines.get(1)).path("reason").asText())
        .isEqualTo("before");
    assertThat(SecureCluster.JSON.readTree(lines.get(3)).path("reason").asText())
        .isEqualTo("after");
  }

  private JsonNode askAsKim(String sql, String key) throws Exception {
    String body =
        SecureCluster.JSON.writeValueAsString(
            Map.of("sql", sql, "session", "nightly", "idempotency_key", key));
    return SecureCluster.JSON.readTree(
        cluster.send(SecureCluster.basic("kim"), "/api/statements", body).body());
  }

  @Test
  void attachedTablesAreAudited() throws Exception {
    try (var catalog = new TestCatalog();
        var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      Path path = cluster.data.resolve("orders");
      var orders =
          new IcebergWriter(path, path.toString(), IcebergWriter.schema("id int"), 2, duckDb);
      orders.append("SELECT 1 AS id");
      catalog.add(orders, "sales", "orders");
      // The catalogue reads a missing token as this text.
      catalog.tokens.add("null");
      cluster.run("root", catalog.attach("lake", ", AUTHORIZATION_TYPE 'none'"));
      cluster.run("root", "CREATE VIEW sold AS FROM lake.sales.orders");
      cluster.run("root", "GRANT SELECT ON sold TO ada");
      cluster.run("root", "GRANT SELECT ON lake.sales.orders TO ada");
      for (String sql :
          List.of("FROM lake.sales.orders", "FROM sold", "COPY lake.sales.orders TO 'sold.csv'")) {
        String job = cluster.run(sql.startsWith("COPY") ? "root" : "ada", sql);
        assertThat(cluster.audited("statement", job).path("tables"))
            .as(sql)
            .map(JsonNode::asText)
            .containsOnlyOnce("lake.sales.orders");
        assertThat(cluster.audited("job", job).at("/files_read/0").asText())
            .as(sql)
            .startsWith(path.toString());
      }
      cluster.run("root", "DROP VIEW sold");
      cluster.run("root", "DETACH lake");
    }
  }
}
