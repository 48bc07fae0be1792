package io.mangonel.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.mangonel.cli.Programs;
import io.mangonel.login.SecureCluster;
import java.io.IOException;
import java.net.URLClassLoader;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Published clients log in with what the manual tells people to type. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StockLoginsTest {
  private static final Duration TOKEN_LIFETIME = Duration.ofSeconds(10);
  private static final String PASSWORD = SecureCluster.password("ada");

  @TempDir static Path directory;
  private SecureCluster cluster;

  @BeforeAll
  void start() throws IOException {
    cluster = new SecureCluster(directory, TOKEN_LIFETIME.toMillis(), null);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void jdbc() throws Exception {
    try (var loader =
        new URLClassLoader(JdbcDriverTest.driverJars(), ClassLoader.getPlatformClassLoader())) {
      Driver driver = JdbcDriverTest.newDriver(loader);
      String url =
          "jdbc:arrow-flight-sql://"
              + cluster.address(1)
              + "?tlsRootCerts="
              + cluster.file("ca.crt");
      assertThatThrownBy(() -> driver.connect(url + "&user=ada&password=wrong", new Properties()))
          .hasMessageContaining("wrong user name or password");
      keepsSession(
          driver,
          url
              + "&clientCertificate="
              + cluster.file("client.ada.crt")
              + "&clientKey="
              + cluster.file("client.ada.key"),
          Duration.ZERO);
      keepsSession(driver, url + "&token=" + token(), Duration.ZERO);
      keepsSession(
          driver,
          url + "&user=ada&password=" + URLEncoder.encode(PASSWORD, UTF_8),
          TOKEN_LIFETIME.plusSeconds(1));
    }
  }

  private static void keepsSession(Driver driver, String url, Duration time) throws SQLException {
    try (Connection connection = driver.connect(url, new Properties());
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE TEMP VIEW mine AS SELECT 42");
      await()
          .during(time)
          .pollInterval(Duration.ofMillis(500))
          .atMost(SecureCluster.WAIT)
          .until(() -> {
            try (ResultSet rows = statement.executeQuery("FROM mine")) {
              return rows.next() && rows.getInt(1) == 42;
            }
          });
    }
  }

  /** Python's driver is the Go driver, built as a library. */
  @Test
  void adbc() throws Exception {
    assertThat(
            Programs.run(
                directory,
                PythonEnvironment.program("python").toString(),
                Path.of("src/test/resources/clients/with_login.py").toAbsolutePath().toString(),
                "grpc+tls://" + cluster.address(1),
                cluster.page()))
        .endsWith("all right\n");
  }

  @Test
  void goAdbc() throws Exception {
    String program = Programs.run(Programs.CHECKOUT, "scripts/go-adbc").strip();
    String option = "adbc.flight.sql.client_option.";
    String uri = "uri=grpc+tls://" + cluster.address(1);
    String trust = option + "tls_root_certs=@ca.crt";
    Files.writeString(cluster.file("password"), PASSWORD);
    assertThat(
            List.of(
                Programs.run(directory, program, uri, trust, "username=ada", "password=@password"),
                Programs.run(
                    directory,
                    program,
                    uri,
                    trust,
                    "adbc.flight.sql.authorization_header=Bearer " + token()),
                Programs.run(
                    directory,
                    program,
                    uri,
                    trust,
                    option + "mtls_cert_chain=@client.ada.crt",
                    option + "mtls_private_key=@client.ada.key",
                    "adbc.flight.sql.rpc.with_cookie_middleware=true")))
        .containsOnly("ada 42\n");
    assertThat(
            Programs.attempt(directory, program, uri, trust, "username=ada", "password=wrong")
                .errors())
        .contains("wrong user name or password");
    assertThat(Programs.attempt(directory, program, uri, trust).errors()).contains("log in with");
  }

  @Test
  void curlLogsIn() throws Exception {
    Files.writeString(cluster.file("curlrc"), "user = \"ada:" + PASSWORD + "\"");
    assertThat(
            List.of(
                curl("user", "--config", "curlrc"),
                curl("user", "--oauth2-bearer", token()),
                curl("user", "--cert", "client.ada.crt", "--key", "client.ada.key")))
        .allMatch(answer -> answer.contains("\"name\":\"ada\""));
  }

  private String token() throws Exception {
    Files.writeString(
        cluster.file("login.json"), "{\"user\": \"ada\", \"password\": \"" + PASSWORD + "\"}");
    return new JsonMapper()
        .readTree(curl("login", "--json", "@login.json"))
        .required("token")
        .asText();
  }

  private String curl(String route, String... options) throws Exception {
    Programs.require("curl", "curl --version");
    List<String> command =
        new ArrayList<>(
            List.of(
                "curl",
                "-sS",
                "--noproxy",
                "*",
                "--cacert",
                "ca.crt",
                cluster.page() + "/api/" + route));
    command.addAll(List.of(options));
    return Programs.run(directory, command.toArray(String[]::new));
  }
}
