package io.mangonel.postgres;

import static io.mangonel.postgres.PgCluster.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mangonel.audit.AuditLog;
import io.mangonel.catalog.StoredColumns;
import io.mangonel.planner.postgres.ViewColumns;
import io.mangonel.postgres.frame.PgLimits;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.StatementRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The columns of views are found once for all users and schedulers, and stay right. */
@SuppressWarnings("NullAway.Init") // Fields are set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PgColumnsTest {
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final int VIEWS = 60;

  @TempDir static Path directory;
  private PgCluster cluster;

  @BeforeAll
  void start() throws Exception {
    cluster = new PgCluster(directory, AuditLog.open(directory.resolve("audit.log")));
    as(
        "analyst",
        "CREATE USER ann PASSWORD 'secret'; CREATE USER bob PASSWORD 'secret';"
            + " GRANT CREATE ON SCHEMA main TO ann");
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void questionsAboutTheCatalogueAreAudited() throws Exception {
    as("bob", "SELECT 'https://h/a?sig=hush' AS audited FROM pg_namespace");
    assertThatThrownBy(() -> as("bob", "SELECT nspname::int AS audited FROM pg_namespace"))
        .isInstanceOf(SQLException.class);

    assertThat(Files.readAllLines(directory.resolve("audit.log")))
        .filteredOn(line -> line.contains("AS audited"))
        .satisfiesExactly(
            done -> assertThat(done).contains("\"result\":\"done\"").doesNotContain("hush"),
            failed -> assertThat(failed).contains("\"result\":\"failed\""));
  }

  @Test
  void aNewPortFindsOnlyTheColumnsThatHaveChanged() throws Exception {
    Path file = Files.writeString(cluster.data.resolve("f.csv"), "before\n1\n");
    as(
        "analyst",
        "CREATE SCHEMA big; GRANT SELECT ON SCHEMA big TO bob;"
            + " CREATE VIEW big.of_file AS FROM 'f.csv'");
    for (int i = 0; i < VIEWS; i++) {
      atAnotherPort("CREATE VIEW big.many" + i + " AS SELECT [1.25] AS n");
    }
    atAnotherPort("CREATE VIEW big.of_view AS FROM big.many0");
    await()
        .atMost(BOUND)
        .until(() ->
            stored().keySet().stream().filter(name -> name.contains("big")).count() == VIEWS + 2);
    cluster.ports.forEach(PgServer::close);
    cluster.ports.clear();
    Files.writeString(file, "afterwards\n1\n");
    atAnotherPort("CREATE OR REPLACE VIEW big.many0 AS SELECT true AS other");
    atAnotherPort("DROP VIEW big.many1");

    double plannedBefore = planned();
    cluster.ports.add(cluster.open(1, PgLimits.DEFAULTS));
    for (String user : List.of("bob", "analyst")) {
      assertThat(
              as(
                  user,
                  "SELECT relname, attname, format_type(atttypid, atttypmod)"
                      + " FROM pg_attribute JOIN pg_class ON attrelid = oid"
                      + " WHERE relnamespace = to_regnamespace('big')"))
          .hasSize(VIEWS + 1)
          .contains("of_file,afterwards,bigint", "of_view,other,boolean", "many7,n,numeric(3,2)[]");
    }
    assertThat(planned() - plannedBefore).isBetween(3.0, VIEWS / 2.0);
    await()
        .atMost(BOUND)
        .untilAsserted(() ->
            assertThat(stored())
                .containsKey("\"big\".\"many2\"")
                .doesNotContainKey("\"big\".\"many1\""));
    assertThat(new StoredColumns(cluster.store, "another engine").load().values())
        .isNotEmpty()
        .allMatch(known -> known.fingerprint().isEmpty());
  }

  @Test
  void columnsFollowHiddenViewsAndTheRightsOfOwners() throws Exception {
    as("analyst", "CREATE VIEW base AS SELECT 1 AS a; GRANT SELECT ON base TO ann");
    as("ann", "CREATE VIEW above AS FROM base; GRANT SELECT ON above TO bob");
    assertThat(as("bob", columnsOf("above"))).containsExactly("a");
    as("analyst", "CREATE OR REPLACE VIEW base AS SELECT 1 AS a, 2 AS \"B\"");
    assertThat(as("bob", columnsOf("above"))).containsExactly("a", "B");
    assertThat(as("bob", columnsOf("base"))).isEmpty();
    as("analyst", "REVOKE SELECT ON base FROM ann; GRANT SELECT (b) ON base TO ann");
    assertThat(as("bob", columnsOf("above"))).containsExactly("B");
    assertThat(as("ann", columnsOf("base"))).containsExactly("B");
    assertThat(as("analyst", columnsOf("base"))).containsExactly("a", "B");
  }

  @Test
  void columnsComeBackWithTheGrantOfTheirPath() throws Exception {
    Path file = Files.writeString(cluster.data.resolve("lent.csv"), "a\n1\n");
    String right = " READ ON PATH '" + cluster.data + "' ";
    as("analyst", "GRANT" + right + "TO ann");
    as("ann", "CREATE VIEW lent AS FROM '" + file + "'; GRANT SELECT ON lent TO bob");
    as("analyst", "REVOKE" + right + "FROM ann");
    assertThat(as("bob", columnsOf("lent").replace("%", ""))).isEmpty();
    as("analyst", "GRANT" + right + "TO ann");
    await()
        .atMost(Duration.ofSeconds(45)) // After a minute, every entry is read again anyway.
        .untilAsserted(() -> assertThat(as("bob", columnsOf("lent"))).containsExactly("a"));
  }

  @Test
  void columnsThatDependOnTheUserAreNotShared() throws Exception {
    as(
        "analyst",
        "CREATE VIEW mine AS SELECT COLUMNS(lambda c: c = current_user())"
            + " FROM (SELECT 1 AS ann, 2 AS bob, 3 AS analyst); GRANT SELECT ON mine TO PUBLIC");
    for (String user : List.of("ann", "bob")) {
      assertThat(as(user, columnsOf("mine"))).containsExactly(user);
    }
  }

  @Test
  void pgjdbcListsColumnsWithoutAJob() throws Exception {
    try (Connection connection = cluster.connect("analyst", "currentSchema=sales")) {
      assertThat(connection.getCatalog() + "." + connection.getSchema())
          .isEqualTo("mangonel.sales");
      assertThat(connection.getMetaData().getColumns(null, null, "%", "%").next()).isTrue();
    }
    assertThat(cluster.jobs("current_")).isEmpty();
  }

  /** The pattern keeps the question from naming the view, which would have it read again. */
  private static String columnsOf(String view) {
    return "SELECT column_name FROM information_schema.columns WHERE table_name LIKE '"
        + view
        + "%' ORDER BY ordinal_position";
  }

  private List<String> as(String user, String sql) throws SQLException {
    try (Connection connection = cluster.connect(user, "")) {
      return run(connection, sql);
    }
  }

  private void atAnotherPort(String sql) {
    var request =
        new StatementRequest(sql, "analyst", null, null, cluster.data.toString(), new TreeMap<>());
    assertThat(cluster.schedulers.getFirst().queries().submit(request))
        .isInstanceOf(Answer.Ok.class);
  }

  private Map<String, ViewColumns.Known> stored() {
    return cluster.schedulers.getFirst().storedColumns().load();
  }

  private double planned() {
    return Double.parseDouble(
        cluster
            .schedulers
            .getLast()
            .queries()
            .metrics()
            .replaceAll("(?s).*mangonel_planning_duration_seconds_count (\\S+).*", "$1"));
  }
}
