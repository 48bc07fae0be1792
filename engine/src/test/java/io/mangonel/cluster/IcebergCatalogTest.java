package io.mangonel.cluster;

import static io.mangonel.cluster.GuardedCluster.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mangonel.core.task.JobId;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.objectstore.TestBucket;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.iceberg.IcebergWriter;
import io.mangonel.planner.iceberg.TestCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.expressions.Expressions;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables of a REST catalogue are read as their user, and with the credentials that it vends. */
class IcebergCatalogTest {
  @TempDir static Path directory;
  private static TestBucket bucket;
  private static TestCatalog catalog;
  private static PlanningConnection duckDb;
  private static GuardedCluster cluster;
  private static IcebergWriter orders;

  private final SoftAssertions softly = new SoftAssertions();

  @BeforeAll
  static void start() throws Exception {
    bucket = new TestBucket();
    catalog = new TestCatalog();
    duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"));
    catalog.tokens.addAll(List.of("of-root", "of-ann"));
    cluster = cluster("shared");
    Path path = cluster.data.resolve("orders");
    orders = new IcebergWriter(path, path.toString(), IcebergWriter.schema("id int"), 2, duckDb);
    orders.append("SELECT 1 AS id");
    orders
        .table()
        .manageSnapshots()
        .createTag("first", orders.current().currentSnapshot().snapshotId())
        .commit();
    orders.append("SELECT 2 AS id");
    catalog.add(orders, "sales", "orders");
    catalog.add(orders, "sales", "hidden");
    catalog.add(orders, "sales", "eu", "Old Orders");
  }

  /** The cluster's own credentials are worth nothing at the store. */
  private static GuardedCluster cluster(String name) throws IOException {
    var made =
        new GuardedCluster(
            Files.createDirectories(directory.resolve(name)),
            bucket.settings().withKeys(new StoreSettings.AccessKeys("cluster", "wrong")));
    made.admin(
        secret("nobody", "TOKEN 'of-nobody'"),
        secret("root", "TOKEN 'of-root'"),
        "GRANT USAGE ON SECRET of_root TO USER root",
        catalog.attach("lake", ""),
        "CREATE USER ann",
        "CREATE USER bob",
        "GRANT SELECT ON lake.sales.orders TO ann, bob",
        "GRANT SELECT ON SCHEMA lake.remote TO ann");
    assertThat(made.run("ann", secret("ann", "TOKEN 'of-ann'"))).isEmpty();
    return made;
  }

  private static String secret(String user, String options) {
    return "CREATE SECRET of_%s (TYPE iceberg, ENDPOINT '%s', %s)"
        .formatted(user, catalog.endpoint(), options);
  }

  @AfterEach
  void check() {
    catalog.onLoad = _ -> {};

    softly.assertAll();
  }

  @AfterAll
  static void stop() throws SQLException {
    cluster.close();
    catalog.close();
    bucket.close();
    duckDb.close();
  }

  private void answers(String user, String sql, String rows) {
    softly.assertThat(cluster.run(user, sql)).as(sql).isEqualTo(rows);
  }

  private void refuses(String user, String sql, String reason) {
    softly.assertThat(cluster.run(user, sql)).as(sql).startsWith("!").contains(reason);
  }

  @Test
  void aCatalogueIsNotTakenForOurOwnNames() {
    catalog.add(orders, "main", "mine");
    catalog.add(orders, "mangonel", "mine");
    cluster.admin("CREATE TEMP VIEW mine AS SELECT -id AS id FROM lake.main.mine");
    answers(ADMIN, "SELECT sum(a.id), sum(b.id) FROM lake.main.mine a, mine b", "6,-6");
    answers(ADMIN, "SELECT sum(id) FROM lake.mangonel.mine", "3");
    refuses(ADMIN, "FROM query_table('lake.main.mine')", "lake");
    refuses(ADMIN, "DROP SCHEMA IF EXISTS lake", "DETACH");
    cluster.admin("DROP VIEW mine");
  }

  @Test
  void noOptionIsIgnored() {
    refuses(ADMIN, "FROM " + orders.scan(", allow_moved_paths = 'maybe'"), "true or false");
    refuses(
        ADMIN,
        "FROM iceberg_scan('DATA/t/metadata/v2.metadata.json', version = '1')",
        "is one version");
    refuses(
        ADMIN,
        "CREATE SECRET s (TYPE s3, ENDPOINT 'http://localhost', USE_SSL true)",
        "without http://");
    refuses(ADMIN, "FROM iceberg_snapshots(lake.sales.orders, ref = 'main')", "by WHERE");
    refuses(ADMIN, "CREATE SECRET s (TYPE iceberg, TOKEN 'a', CLIENT_SECRET 'b')", "either TOKEN");
    refuses(ADMIN, catalog.attach("other", ", READ_ONLY"), "given twice");
    refuses(ADMIN, catalog.attach("other", ", SECRET"), "needs the name");
    cluster.admin(
        "CREATE SECRET s (TYPE s3, URL_STYLE 'PATH', SCOPE 's3://none')", "DROP SECRET s");
  }

  @Test
  void tablesAreNamedAsInDuckDb() {
    Snapshot first = orders.table().snapshot("first");
    for (String table :
        List.of(
            "lake.sales.orders",
            "LAKE.Sales.ORDERS o",
            "o: lake.sales.orders",
            "lake.sales.eu.\"old orders\"",
            "lake.\"sales.eu\".\"Old Orders\"",
            "(TABLE lake.sales.orders)",
            "query('FROM lake.sales.orders')")) {
      answers(ADMIN, "SELECT sum(id) FROM " + table, "3");
    }
    for (String at :
        List.of(
            "AT (VERSION => 'first')",
            "AS o(x) AT (VERSION => " + first.snapshotId() + ")",
            "o AT (TIMESTAMP => epoch_ms(" + first.timestampMillis() + "))")) {
      answers("ann", "FROM lake.sales.orders " + at, "1");
    }
    answers(
        "ann", "FROM lake.sales.orders EXCEPT FROM lake.sales.orders AT (VERSION => 'first')", "2");
    answers(
        "ann",
        "SELECT lake.sales.orders.id, sales.orders.id FROM lake.sales.orders WHERE orders.id = 2",
        "2,2");
    answers(
        "ann",
        "SELECT count(*) FROM iceberg_snapshots(lake.sales.orders),"
            + " iceberg_metadata('lake.sales.orders')",
        "4");
    answers("ann", "DESCRIBE lake.sales.orders", "id,INTEGER,YES,null,null,null");
    answers(ADMIN, "PIVOT lake.sales.orders ON id", "1,1");
    answers(ADMIN, "COPY lake.sales.orders TO 'copy.csv'", "2");
    cluster.admin(
        "CREATE SCHEMA sales", "CREATE VIEW sales.orders AS FROM lake.sales.orders WHERE id > 1");
    answers(ADMIN, "FROM sales.orders", "2");
    cluster.admin(
        "CREATE VIEW part AS FROM lake.sales.hidden",
        "GRANT SELECT ON part TO ann",
        "CREATE POLICY low ON part TO ann USING (id = 1)");
    answers("ann", "FROM part WHERE if(id = 2, error('seen'), true)", "1");
    refuses(
        ADMIN,
        "FROM lake.sales.orders WHERE EXISTS (FROM range(1) orders(id) WHERE sales.orders.id = 1)",
        "give this table an alias");
    refuses(ADMIN, "FROM lake.sales.missing", "has no table sales.missing");
    refuses(
        ADMIN, "FROM lake.sales.orders, information_schema.tables", "cannot read tables as well");
    refuses(ADMIN, "CREATE VIEW lake.v AS SELECT 1", "read-only catalogue");
  }

  @Test
  void rightsHoldForTablesAndTheirNames() throws IOException {
    String names =
        "SELECT table_schema, table_name FROM information_schema.tables WHERE table_catalog ="
            + " 'lake' AND table_schema LIKE 'sales%' ORDER BY ALL";
    answers(ADMIN, names, "sales,hidden;sales,orders;sales.eu,Old Orders");
    answers("ann", names, "sales,orders");
    answers("bob", names, "");
    answers("ann", "SHOW TABLES FROM lake.sales", "orders");
    answers(
        "ann",
        "SELECT column_name, data_type FROM information_schema.columns WHERE table_name = 'orders'",
        "id,INTEGER");
    for (String sql :
        List.of(
            "FROM lake.sales.hidden",
            "DESCRIBE lake.sales.hidden",
            "FROM iceberg_snapshots('lake.sales.hidden')",
            "FROM iceberg_scan(lake.sales.hidden)",
            "FROM " + orders.scan(""),
            "DETACH lake",
            "DROP SCHEMA lake",
            catalog.attach("mine", ""))) {
      refuses("ann", sql, "permission denied");
    }
    Path path = cluster.data.resolve("own");
    var own = new IcebergWriter(path, path.toString(), IcebergWriter.schema("id int"), 2, duckDb);
    cluster.admin("GRANT READ ON PATH 'DATA/own' TO ann");
    answers("ann", "SELECT count(*) FROM " + own.scan(""), "0");
    try (var files = orders.table().newScan().planFiles()) {
      own.table().newAppend().appendFile(files.iterator().next().file()).commit();
    }
    answers(ADMIN, "SELECT count(*) FROM " + own.scan(""), "1");
    refuses("ann", "SELECT count(*) FROM " + own.scan(""), "permission denied");
    own.slice();
    answers(ADMIN, "SELECT count(*) FROM " + own.scan(""), "1");
    refuses("ann", "SELECT count(*) FROM " + own.scan(""), "permission denied");
  }

  @Test
  void tasksGetTheSecretsForFilesThatThePlanDoesNotName() throws Exception {
    IcebergWriter table = remote("scoped", true);
    table.append("SELECT 100::BIGINT AS id");
    bucket.put("scoped", directory.resolve("scoped"));
    List<String> scopes = List.of("metadata", "data/1.parquet", "data/2.parquet", "data/3.parquet");
    for (int i = 0; i < scopes.size(); i++) {
      cluster.admin(
          "CREATE SECRET scoped%s (TYPE s3, KEY_ID '%s', SECRET '%s', SCOPE '%s')"
              .formatted(
                  i,
                  TestBucket.KEYS.id(),
                  TestBucket.KEYS.secret(),
                  bucket.url("scoped/" + scopes.get(i))));
    }
    answers(ADMIN, "SELECT sum(id) FROM " + table.scan(""), "136");
  }

  @Test
  void eachUserHasTheirOwnIdentityUnlessAttachSharesOne() {
    catalog.loads.clear();
    answers("ann", "SELECT id FROM lake.sales.orders WHERE id > 1 GROUP BY id", "2");
    softly.assertThat(catalog.loads).containsOnly("of-ann");
    cluster.admin(
        "CREATE SECRET elsewhere (TYPE iceberg, TOKEN 'of-ann', ENDPOINT 'http://127.0.0.1:1')",
        "GRANT USAGE ON SECRET elsewhere TO bob");
    refuses("bob", "FROM lake.sales.orders", "you have no secret for it");
    cluster.admin(
        "CREATE SECRET app (TYPE iceberg, CLIENT_ID 'app', CLIENT_SECRET 's&cret')",
        catalog.attach("common", ", SECRET app"),
        "GRANT SELECT ON DATABASE common TO bob",
        "CREATE SECRET aws (TYPE iceberg, KEY_ID 'id', SECRET 'signing', REGION 'eu-1', SERVICE"
            + " 'glue')",
        catalog.attach("glue", ", SECRET aws, AUTHORIZATION_TYPE sigv4"),
        "CREATE SECRET stale (TYPE iceberg, TOKEN 'planted')");
    catalog.tokens.removeIf(token -> token.startsWith("issued"));
    answers("bob", "SELECT count(*) FROM common.sales.orders", "2");
    answers(ADMIN, "SELECT count(*) FROM glue.sales.eu.\"old orders\"", "2");
    refuses(ADMIN, catalog.attach("other", ", SECRET of_ann"), "which does not exist");
    refuses(ADMIN, catalog.attach("other", ", SECRET stale"), "*** is not welcome");
    refuses(ADMIN, catalog.attach("other", ", TOKEN 'planted'"), "CREATE SECRET");
    cluster.admin("DETACH common", "DETACH glue", "DETACH IF EXISTS glue");
    refuses(ADMIN, "FROM glue.sales.orders", "glue");
  }

  @Test
  void tokensComeFromTheServerThatAttachNames() throws IOException {
    try (var issuer = new TestCatalog()) {
      cluster.admin("CREATE SECRET abroad (TYPE iceberg, CLIENT_ID 'app', CLIENT_SECRET 's&cret')");
      String options =
          ", SECRET abroad, OAUTH2_SERVER_URI '" + issuer.endpoint() + "/v1/oauth/tokens'";
      // This catalogue does not know the other server's tokens.
      refuses(ADMIN, catalog.attach("abroad", options), "is not welcome");
      assertThat(issuer.tokens).isNotEmpty();
    }
  }

  private static IcebergWriter remote(String name, boolean sliced)
      throws IOException, SQLException {
    var table =
        new IcebergWriter(
            directory.resolve(name), bucket.url(name), IcebergWriter.schema("id long"), 2, duckDb);
    table.delete(table.positions(table.append("FROM range(10) t(id)"), "SELECT 9"));
    if (sliced) {
      table.slice();
    }
    bucket.put(name, directory.resolve(name));
    catalog.add(table, "remote", name);
    catalog.onLoad = IcebergCatalogTest::vend;
    return table;
  }

  private static void vend(ObjectNode answer) {
    answer
        .putArray("storage-credentials")
        .addObject()
        .put("prefix", "s3")
        .putObject("config")
        .put("s3.access-key-id", TestBucket.KEYS.id())
        .put("s3.secret-access-key", TestBucket.KEYS.secret());
  }

  @Test
  void aJobEndsWithTheReasonWhyItGetsNoCredentials() throws Exception {
    cluster.admin(
        "CREATE SECRET deeper (TYPE s3, KEY_ID 'cluster', SECRET 'wrong', SCOPE '"
            + remote("vended", false).table().location()
            + "/data')",
        "GRANT USAGE ON SECRET deeper TO ann");
    String sql = "SELECT sum(id) FROM lake.remote.vended";
    answers("ann", sql, "36");
    Map<String, Consumer<ObjectNode>> renewals =
        Map.of(
            "no longer gives credentials",
            _ -> {},
            "contract ended",
            answer -> answer.putObject("error").put("code", 403).put("message", "contract ended"));
    renewals.forEach((reason, renewal) -> {
      catalog.onLoad =
          answer -> {
            vend(answer);
            catalog.onLoad = renewal;
          };
      refuses("ann", sql, reason);
    });
    catalog.onLoad = answer -> answer.putObject("config").put("s3.remote-signing-enabled", "true");
    refuses(ADMIN, sql, "remote signing");
    catalog.onLoad = answer -> answer.putObject("config").put("scan-planning-mode", "server");
    refuses(ADMIN, sql, "scan planning by the server");
    catalog.onLoad =
        answer -> answer.putObject("read-restrictions").put("required-row-filter", "x");
    refuses(ADMIN, sql, "read restrictions");
    catalog.onLoad = IcebergCatalogTest::vend;
    cluster.admin(catalog.attach("undelegated", ", ACCESS_DELEGATION_MODE none"));
    answers(ADMIN, "SELECT sum(id) FROM undelegated.sales.orders", "3");
    cluster.admin("DETACH undelegated");
    catalog.onLoad = _ -> {};
    refuses("ann", sql, "permission denied");
    // All files are cached by now.
    catalog.onLoad =
        answer -> {
          vend(answer);
          answer.withObject("/storage-credentials/0/config").put("s3.secret-access-key", "other");
        };
    refuses("ann", sql, "1.parquet");
    assertThat(bucket.relay().requests())
        .noneMatch(request -> request.head().contains("Credential=cluster"));
    assertThat(cluster.stored()).doesNotContain(TestBucket.KEYS.secret());
  }

  @Test
  void aPivotHasOneSnapshotAndVendedCredentialsInAllItsPlans() throws Exception {
    IcebergWriter table = remote("pivoted", false);
    catalog.onLoad =
        answer -> {
          vend(answer);
          table.table().newDelete().deleteFromRowFilter(Expressions.alwaysTrue()).commit();
        };
    answers(
        "ann",
        "FROM (PIVOT lake.remote.pivoted ON id % 2 USING sum(id)),"
            + " (FROM lake.remote.pivoted WHERE id = 3)",
        "20,16,3");
  }

  @Test
  void twoSpellingsAreOneSnapshotAndAGrantOpensNoNamesake() throws Exception {
    IcebergWriter table = remote("twice", false);
    answers("ann", "SELECT 1", "1"); // A scheduler that has missed a change of rights plans twice.
    catalog.onLoad =
        answer -> {
          vend(answer);
          table.table().newDelete().deleteFromRowFilter(Expressions.alwaysTrue()).commit();
        };
    answers("ann", "SELECT count(*) FROM lake.remote.twice a, LAKE.remote.Twice b", "81");
    catalog.add(table, "remote", "TWICE");
    refuses("ann", "FROM lake.remote.TWICE", "several spellings");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void credentialsThatExpireInATaskAreRenewed(boolean sliced) throws Exception {
    remote("expiring" + sliced, sliced);
    var stale = new AtomicInteger();
    catalog.onLoad =
        answer -> {
          vend(answer);
          if (stale.incrementAndGet() == 2) {
            answer
                .withObject("/storage-credentials/0/config")
                .put("s3.secret-access-key", "expired");
          }
        };
    answers("ann", "SELECT sum(id) FROM lake.remote.expiring" + sliced, "36");
    assertThat(stale).hasValueGreaterThan(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNewOwnerKeepsTheSnapshotAndRenewsAsTheUser(boolean sliced) throws Exception {
    IcebergWriter kept = remote("kept" + sliced, sliced);
    remote("expired" + sliced, sliced);
    try (GuardedCluster own = cluster("takeover" + sliced)) {
      // Each table is loaded for its plan. After that the catalogue is down, so no task starts.
      Set<String> planned = ConcurrentHashMap.newKeySet();
      catalog.onLoad =
          answer -> {
            vend(answer);
            if (!planned.add(answer.at("/metadata/location").asText())) {
              throw new IllegalStateException("down");
            }
          };
      catalog.loads.clear();
      JobId reads = own.start("ann", "SELECT sum(id) FROM lake.remote.kept" + sliced);
      JobId fails = own.start("ann", "SELECT sum(id) FROM lake.remote.expired" + sliced);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              own.stored().contains("of lake.remote.kept")
                  && own.stored().contains("of lake.remote.expired"));
      assertThat(own.stored().contains(".avro#0")).isEqualTo(sliced);
      kept.append("SELECT 100::BIGINT AS id");
      bucket.put("kept" + sliced, directory.resolve("kept" + sliced));
      bucket.delete("expired" + sliced + "/data/1.parquet");
      own.handOver();
      catalog.onLoad = IcebergCatalogTest::vend;
      assertThat(own.result("ann", reads)).isEqualTo("36");
      assertThat(own.result("ann", fails))
          .contains("of lake.remote.expired" + sliced + " has expired");
      assertThat(own.run("ann", "SELECT sum(id) FROM lake.remote.kept" + sliced)).isEqualTo("136");
      assertThat(catalog.loads).containsOnly("of-ann");
    }
  }

  /**
   * The scheduler gives a launch up after ten seconds, and an executor its reservation after three,
   * unless it is a lane's. The next attempt takes the answer.
   */
  @ParameterizedTest
  @CsvSource({"12, SELECT sum(id) FROM %s, 36", "5, COPY (FROM %s) TO 'slow.csv', 9"})
  void aCatalogueThatIsSlowerThanALaunchIsWaitedFor(int seconds, String sql, String rows)
      throws Exception {
    remote("slow" + seconds, false);
    cluster.admin("GRANT WRITE ON PATH '" + cluster.data + "' TO ann");
    answers("ann", "SELECT 1", "1"); // A scheduler that has missed a change of rights plans twice.
    var loads = new AtomicInteger();
    catalog.onLoad =
        answer -> {
          vend(answer);
          if (loads.incrementAndGet() > 1) {
            await()
                .pollDelay(Duration.ofSeconds(seconds))
                .atMost(Duration.ofMinutes(1))
                .until(() -> true);
          }
        };

    try {
      answers("ann", sql.formatted("lake.remote.slow" + seconds), rows);
    } finally {
      cluster.admin("REVOKE WRITE ON PATH '" + cluster.data + "' FROM ann");
    }
  }
}
