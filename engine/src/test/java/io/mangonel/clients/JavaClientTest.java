package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.catalog.Sessions;
import io.mangonel.client.ClientException;
import io.mangonel.client.ClientException.Kind;
import io.mangonel.client.MangonelClient;
import io.mangonel.client.QueryResult;
import io.mangonel.scheduler.query.JobState;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The client for Java, and what the documentation says of it. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class JavaClientTest {
  private static final Path DOCUMENT = Path.of("../docs/clients.md");
  private static final String ENDLESS =
      "SELECT count(*) FROM range(10000000) a, range(10000000) b WHERE a.range < b.range";

  @TempDir static Path directory;
  private ClientCluster cluster;

  @BeforeAll
  void start() throws IOException {
    cluster = new ClientCluster(directory);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private String address() {
    return "127.0.0.1:" + cluster.port();
  }

  private MangonelClient connect(MangonelClient.Options options) {
    return MangonelClient.connect(address(), options);
  }

  @Test
  void theExampleOfTheDocumentationRuns() throws Exception {
    List<String> lines =
        Files.readAllLines(DOCUMENT).stream()
            .dropWhile(line -> !line.equals("## Java"))
            .dropWhile(line -> !line.startsWith("    "))
            .takeWhile(line -> line.isBlank() || line.startsWith("    "))
            .toList();
    assertThat(lines).as("the example in " + DOCUMENT).hasSizeBetween(10, 20);
    Path source = Files.createDirectory(directory.resolve("example")).resolve("Example.java");
    Files.writeString(source, String.join("\n", lines).replace("127.0.0.1:32010", address()));
    String path =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    int compiled =
        ToolProvider.getSystemJavaCompiler().run(null, null, null, "-cp", path, source.toString());
    assertThat(compiled).isZero();

    Process example =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "-cp",
                source.getParent() + File.pathSeparator + path,
                "Example")
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("example.txt").toFile())
            .start();
    assertThat(example.waitFor(60, TimeUnit.SECONDS)).isTrue();
    String output = Files.readString(directory.resolve("example.txt"), StandardCharsets.UTF_8);
    assertThat(output).contains("[3, 9]", "[4, 16]");
    assertThat(example.exitValue()).as(output).isZero();
  }

  @Test
  void aStatementIsCancelledFromAnotherThread() throws Exception {
    try (MangonelClient client = MangonelClient.connect(address());
        QueryResult result = client.execute(ENDLESS)) {
      Thread canceller = Thread.ofVirtual().start(result::cancel);
      assertThatThrownBy(result::next)
          .isInstanceOfSatisfying(
              ClientException.class,
              e -> {
                assertThat(e.kind()).isEqualTo(Kind.FAILED);
                assertThat(e.jobId()).isEqualTo(result.jobId()).isNotEmpty();
                assertThat(e).hasMessageContaining("cancelled").hasMessageContaining(e.jobId());
              });
      canceller.join();
    }
  }

  @Test
  void aStatementThatTakesTooLongFails() {
    var options = MangonelClient.Options.DEFAULTS.withTimeout(Duration.ofMillis(300));
    try (MangonelClient client = connect(options);
        QueryResult result = client.execute(ENDLESS)) {
      assertThatThrownBy(result::next)
          .isInstanceOf(ClientException.class)
          .hasMessageContaining("timeout of 300 ms");
    }
  }

  @Test
  void aResultThatIsClosedUnreadEndsItsJob() {
    try (MangonelClient client = MangonelClient.connect(address())) {
      QueryResult unread = client.execute(ENDLESS);
      unread.close();
      assertThat(client.execute("SELECT 42 AS answer").readAll().toString()).isEqualTo("[[42]]");
      assertThatThrownBy(unread::next)
          .isInstanceOf(ClientException.class)
          .hasMessageContaining("cancelled");
    }
  }

  @Test
  void anErrorIsDuckDbs() {
    try (MangonelClient client = MangonelClient.connect(address())) {
      assertThatThrownBy(() -> client.execute("SELECT nonsense"))
          .isInstanceOfSatisfying(
              ClientException.class, e -> assertThat(e.kind()).isEqualTo(Kind.FAILED))
          .hasMessageContaining("nonsense");
    }
  }

  @Test
  void oneOfItsAddressesIsEnough() throws IOException {
    // A port that is bound without listening refuses connections, and nobody else can take it.
    try (var bound = new Socket()) {
      bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String nobody = "127.0.0.1:" + bound.getLocalPort();
      try (MangonelClient client = MangonelClient.connect(nobody + "," + address())) {
        assertThat(client.execute("SELECT 42 AS answer").readAll().toString()).isEqualTo("[[42]]");
      }
      try (MangonelClient client =
          MangonelClient.connect(
              nobody, MangonelClient.Options.DEFAULTS.withRetry(Duration.ZERO))) {
        assertThatThrownBy(() -> client.execute("SELECT 42"))
            .isInstanceOfSatisfying(
                ClientException.class, e -> assertThat(e.kind()).isEqualTo(Kind.UNREACHABLE));
      }
    }
  }

  @Test
  void settingsAndTheDirectoryAreOfAllStatements() {
    var options =
        MangonelClient.Options.DEFAULTS
            .with("TimeZone", "Asia/Tokyo")
            .withDirectory(directory)
            .withRetry(Duration.ofSeconds(5));
    try (MangonelClient client = connect(options)) {
      assertThat(client.execute("SELECT current_setting('TimeZone') AS z").readAll().toString())
          .contains("Asia/Tokyo");
    }
  }

  @Test
  void variantsAndGeometriesWithACoordinateSystemArrive() {
    try (MangonelClient client = MangonelClient.connect(address());
        QueryResult result =
            client.execute("SELECT {'a': [1]}::VARIANT, 'POINT(0 0)'::GEOMETRY('OGC:CRS84')")) {
      assertThat(result.next()).isTrue();
      assertThat(result.batch().getVector(0).getObject(0)).hasToString("{'a': [1]}");
      assertThat((byte[]) result.batch().getVector(1).getObject(0))
          .hasSize(21)
          .startsWith(1, 1, 0, 0, 0);
    }
  }

  @Test
  void anOldResultLeavesTheNextStatementAlone() {
    try (MangonelClient client = MangonelClient.connect(address())) {
      QueryResult unread = client.execute("FROM range(9)");
      try (QueryResult endless = client.execute(ENDLESS)) {
        unread.cancel();
        unread.close();
        assertThat(stateOf(endless)).isIn(JobState.QUEUED, JobState.RUNNING);
        endless.cancel();
        assertThatThrownBy(endless::next).hasMessageContaining("cancelled");
      }
    }
  }

  private JobState stateOf(QueryResult result) {
    return cluster.jobs().stream()
        .filter(job -> job.id().value().equals(result.jobId()))
        .findFirst()
        .orElseThrow()
        .state();
  }

  /** Deletes all sessions, as their expiry does. */
  private void forgetSessions() {
    new Sessions(cluster.store(), "").removeUnused(Long.MAX_VALUE, 0);
  }

  private static void run(MangonelClient client, String statements) {
    statements.lines().forEach(statement -> client.execute(statement).close());
  }

  @Test
  void aLostSessionIsSetUpAsItWas() {
    try (MangonelClient client = MangonelClient.connect(address())) {
      run(
          client,
          """
          CREATE SCHEMA sales
          CREATE VIEW sales.hidden AS SELECT 'shared' AS whose
          USE sales
          CREATE TEMP VIEW hidden AS SELECT 'own' AS whose
          CREATE TEMP MACRO kept() AS (SELECT 7 FROM hidden)
          DROP VIEW hidden
          SET VARIABLE a = 1
          SET VARIABLE b = getvariable('a')
          SET VARIABLE a = 2
          SET VARIABLE a = getvariable('a') * 10
          """);
      for (int losses = 0; losses < 2; losses++) {
        forgetSessions();
        String query = "SELECT whose, kept(), getvariable('a'), getvariable('b') FROM hidden";
        assertThat(client.execute(query).readAll()).hasToString("[[shared, 7, 20, 1]]");
      }
    }
  }

  @Test
  void aLostSessionGetsItsLastValuesAndDefinitionsWithoutTheirFiles() throws IOException {
    Path file = Files.writeString(directory.resolve("old.csv"), "n\n1\n");
    try (MangonelClient client = MangonelClient.connect(address())) {
      run(
          client,
          """
          SET VARIABLE "A b" = (SELECT {'n': n, 'r': random(), 't': now(), 's': 'it''s'} FROM '$f')
          CREATE TEMP VIEW v AS FROM '$f'
          CREATE TEMP VIEW w AS SELECT 0
          DROP VIEW v
          CREATE TEMP VIEW v AS SELECT 2
          """
              .replace("$f", file.toString()));
      String query = "SELECT getvariable('A b')::VARCHAR, typeof(getvariable('A b')), * FROM v";
      String answer = client.execute(query).readAll().toString();
      Files.delete(file);
      forgetSessions();
      assertThat(client.execute(query).readAll()).hasToString(answer);
    }
  }

  @Test
  void aChangeThatCannotBeRepeatedFailsOneStatementAndTheOthersFollow() throws IOException {
    Path file = Files.writeString(directory.resolve("gone.csv"), "n\n1\n");
    try (MangonelClient client = MangonelClient.connect(address())) {
      run(client, "CREATE TEMP VIEW gone AS FROM '" + file + "'\nSET VARIABLE b = 2");
      Files.delete(file);
      forgetSessions();
      assertThatThrownBy(() -> client.execute("SELECT 1"))
          .hasMessageContaining("temporary view gone cannot be set again");
      assertThat(client.execute("SELECT getvariable('b')").readAll()).hasToString("[[2]]");
    }
  }
}
