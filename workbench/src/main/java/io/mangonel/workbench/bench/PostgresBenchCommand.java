package io.mangonel.workbench.bench;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mangonel.cli.demo.ChildProcess;
import io.mangonel.cli.demo.Server;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.files.ScratchDirectory;
import io.mangonel.planner.postgres.PgLiterals;
import io.mangonel.planner.postgres.PgType;
import io.mangonel.planner.text.Parameters;
import io.mangonel.workbench.chaos.load.ClientCalls;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code mangonel bench postgres}: the PostgreSQL port beside Flight SQL, each through its JDBC
 * driver.
 */
@Command(
    name = "postgres",
    mixinStandardHelpOptions = true,
    header =
        "Measure the PostgreSQL port: latency, idle connections, large answers, the catalogue.")
final class PostgresBenchCommand implements Callable<Integer> {
  private static final Path HOME = Path.of(System.getProperty("mangonel.home", "."));
  private static final int CONNECTIONS = 1_000;
  private static final int ROWS = 10_000_000;
  private static final int ROUNDS = 1_000;

  /** With the definitions that the captured questions name, this fills the catalogue. */
  private static final int VIEWS = 994;

  enum Part {
    LATENCY,
    IDLE,
    ROWS,
    CATALOG
  }

  @Option(
      names = "--parts",
      split = ",",
      paramLabel = "PART",
      description = "Some of: ${COMPLETION-CANDIDATES}. Default: all.")
  private List<Part> parts = List.of(Part.values());

  @Override
  public Integer call() throws IOException, SQLException {
    Path directory = ScratchDirectory.create("bench");
    Driver arrow =
        ClientCalls.driver(HOME.resolve("workbench/target/drivers"))
            .orElseThrow(() ->
                CommandFailure.failed("the JDBC driver of Flight SQL is missing: run mvn package"));
    try (var scheduler = startScheduler(directory)) {
      String address = URI.create(Server.part(scheduler.awaitReady(), "flight=")).getAuthority();
      String url = url(scheduler);
      try (var executor =
              start(
                  directory,
                  "executor",
                  "--schedulers=" + address,
                  "--work-dir=" + directory.resolve("work"));
          Connection postgres = DriverManager.getConnection(url);
          Connection flight =
              arrow.connect(
                  "jdbc:arrow-flight-sql://" + address + "/?useEncryption=false",
                  new Properties())) {
        executor.awaitReady();
        for (Part part : parts) {
          switch (part) {
            case LATENCY -> latency(postgres, flight);
            case IDLE -> idle(url, scheduler);
            case ROWS -> rows(postgres, flight, scheduler);
            case CATALOG -> catalog(postgres);
          }
        }
      }
    }
    if (parts.contains(Part.CATALOG)) {
      catalogAfterRestart(directory);
    }
    return 0;
  }

  private static ChildProcess startScheduler(Path directory) {
    return start(
        directory,
        "scheduler",
        "--http-port=0",
        "--pg-port=0",
        "--state=rocksdb:" + directory.resolve("state"));
  }

  private static String url(ChildProcess scheduler) {
    return "jdbc:" + Server.part(scheduler.awaitReady(), "postgres=") + "?user=bench";
  }

  private static void catalogAfterRestart(Path directory) throws SQLException {
    long startNs = System.nanoTime();
    try (var scheduler = startScheduler(directory);
        Connection postgres = DriverManager.getConnection(url(scheduler) + "&socketTimeout=20")) {
      print("a new scheduler is ready after %.0f ms", (System.nanoTime() - startNs) / 1e6);
      allColumns(postgres);
    }
  }

  private static void allColumns(Connection postgres) throws SQLException {
    print(
        "the first question, for all columns of %d views: %.0f ms",
        VIEWS,
        timeMs(
            postgres, "SELECT table_name, column_name, data_type FROM information_schema.columns"));
    long startNs = System.nanoTime();
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long cpuNs = threads.getCurrentThreadCpuTime();
    postgres.getMetaData().getColumns(null, null, "%", "%").close();
    print(
        "then pgjdbc's getColumns for all: %.0f ms, of which the driver computes for %.0f ms",
        (System.nanoTime() - startNs) / 1e6, (threads.getCurrentThreadCpuTime() - cpuNs) / 1e6);
  }

  private static ChildProcess start(Path directory, String... arguments) {
    return ChildProcess.start(
        arguments[0],
        directory.resolve(arguments[0] + ".err"),
        List.of(),
        Stream.concat(
                Stream.of(arguments),
                Stream.of(
                    "--port=0",
                    "--query-warm-up=off",
                    "--dir=" + directory,
                    "--data-dirs=" + directory))
            .toList());
  }

  private static void latency(Connection postgres, Connection flight) throws SQLException {
    double[][] times = alternating(postgres, flight, "SELECT 1", ROUNDS / 2, ROUNDS);
    print(
        "SELECT 1, median: PostgreSQL %.2f ms, Flight SQL %.2f ms",
        times[0][ROUNDS / 2], times[1][ROUNDS / 2]);
  }

  /**
   * Returns the sorted times of each connection. They take turns, so that both meet the same noise.
   */
  private static double[][] alternating(
      Connection one, Connection other, String sql, int warmUps, int rounds) throws SQLException {
    double[][] times = new double[2][rounds];
    for (int round = -warmUps; round < rounds; round++) {
      times[0][Math.max(0, round)] = timeMs(one, sql);
      times[1][Math.max(0, round)] = timeMs(other, sql);
    }
    Stream.of(times).forEach(Arrays::sort);
    return times;
  }

  private static void idle(String url, ChildProcess scheduler) throws IOException, SQLException {
    // Queries leave jobs in the history and code in the compilers, with or without their
    // connections.
    print("at first: %s", SchedulerMemory.of(scheduler.pid()));
    for (int i = 0; i < CONNECTIONS; i++) {
      try (Connection connection = DriverManager.getConnection(url)) {
        timeMs(connection, "SELECT 1");
      }
    }
    print(
        "after %d connections, one at a time: %s",
        CONNECTIONS, SchedulerMemory.of(scheduler.pid()));
    var connections = new ArrayList<Connection>();
    while (connections.size() < CONNECTIONS) {
      connections.add(DriverManager.getConnection(url));
      timeMs(connections.getLast(), "SELECT 1");
    }
    print("with %d idle connections: %s", CONNECTIONS, SchedulerMemory.of(scheduler.pid()));
    for (Connection connection : connections) {
      connection.close();
    }
    print("after they have closed: %s", SchedulerMemory.of(scheduler.pid()));
  }

  private static void rows(Connection postgres, Connection flight, ChildProcess scheduler)
      throws IOException, SQLException {
    timeMs(
        postgres,
        "COPY (SELECT i, (i % 1000)::INT AS n, i % 100000 / 100 AS x, 'name ' || i AS s FROM range("
            + ROWS
            + ") t(i)) TO 'rows.parquet'");
    postgres.setAutoCommit(false); // Otherwise pgjdbc holds the whole answer.
    double[][] times = alternating(postgres, flight, "FROM 'rows.parquet'", 0, 3);
    print(
        "%d rows of 4 columns, median: PostgreSQL %.0f ms, Flight SQL %.0f ms",
        ROWS, times[0][1], times[1][1]);
    timeMs(postgres, "DECLARE slow CURSOR FOR FROM 'rows.parquet'");
    for (int quarter = 1; quarter < 4; quarter++) {
      timeMs(postgres, "MOVE " + (ROWS / 4 - 100_000) + " IN slow");
      timeMs(postgres, "FETCH 100000 FROM slow");
      print("a cursor at row %d: %s", quarter * ROWS / 4, SchedulerMemory.of(scheduler.pid()));
    }
    postgres.setAutoCommit(true);
  }

  private static void catalog(Connection postgres) throws IOException, SQLException {
    Path resources = HOME.resolve("engine/src/test/resources/postgres");
    timeMs(postgres, Files.readString(resources.resolve("shop.sql")));
    timeMs(
        postgres,
        IntStream.range(0, 100)
            .mapToObj(i -> i + " AS c" + i)
            .collect(joining(", ", "COPY (SELECT ", ") TO 'wide.parquet'")));
    for (int i = 0; i < VIEWS; i++) {
      timeMs(postgres, "CREATE VIEW wide" + i + " AS FROM 'wide.parquet'");
    }
    allColumns(postgres);
    var times = new ArrayList<Map.Entry<Double, String>>();
    var json = new ObjectMapper();
    for (String line :
        withNumbers(Files.readString(resources.resolve("captured.jsonl")), postgres)
            .lines()
            .toList()) {
      JsonNode question = json.readTree(line);
      var values = new ArrayList<String>();
      for (JsonNode value : question.path("values")) {
        values.add(
            PgType.ofOid(question.path("types").path(values.size()).asInt())
                .map(type -> PgLiterals.of(value.asText(), type))
                .orElse(PgLiterals.quoted(value.asText())));
      }
      try {
        times.add(
            Map.entry(
                timeMs(postgres, Parameters.of(question.path("sql").asText()).bound(values)),
                question.path("id").asText()));
      } catch (SQLException e) {
        print("refused with %s: %s", e.getSQLState(), question.path("id").asText());
      }
    }
    times.sort(Map.Entry.comparingByKey());
    print(
        "%d questions: median %.0f ms, nine of ten within %.0f ms; the slowest:",
        times.size(),
        times.get(times.size() / 2).getKey(),
        times.get(times.size() * 9 / 10).getKey());
    times.reversed().stream()
        .limit(5)
        .forEach(time -> print("%8.0f ms  %s", time.getKey(), time.getValue()));
  }

  /** Puts the numbers of objects in the place of their names in angle brackets. */
  private static String withNumbers(String questions, Connection postgres) throws SQLException {
    String filled = questions;
    try (Statement statement = postgres.createStatement();
        ResultSet objects =
            statement.executeQuery(
                "SELECT oid::regclass, oid FROM pg_class UNION ALL SELECT 'mood', 'mood'::regtype::oid")) {
      while (objects.next()) {
        filled = filled.replace("<<" + objects.getString(1) + ">>", objects.getString(2));
      }
    }
    return filled;
  }

  /** Runs a statement and reads every value. */
  private static double timeMs(Connection connection, String sql) throws SQLException {
    long startNs = System.nanoTime();
    try (Statement statement = connection.createStatement()) {
      statement.setFetchSize(10_000);
      if (statement.execute(sql)) {
        ResultSet rows = statement.getResultSet();
        int columns = rows.getMetaData().getColumnCount();
        while (rows.next()) {
          for (int i = 1; i <= columns; i++) {
            rows.getObject(i);
          }
        }
      }
    }
    return (System.nanoTime() - startNs) / 1e6;
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
