package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.Sampled;
import io.mangonel.cli.client.AdminReports;
import io.mangonel.core.task.JobId;
import io.mangonel.identity.Identity;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.iceberg.IcebergWriter;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.text.Confidential;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.rights.sql.AccessParser;
import io.mangonel.rights.sql.AccessStatement;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.JobDetail;
import io.mangonel.scheduler.query.QueryService;
import io.mangonel.scheduler.query.ResultStream;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.tpch.GenerationResult;
import io.mangonel.tpch.TpchGenerator;
import io.mangonel.tpch.TpchQueries;
import io.mangonel.web.AdminApi;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the scripts in {@code resources/grants}, whose first file explains their form. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
final class GrantsTest {
  private GuardedCluster cluster;

  @BeforeAll
  void start(@TempDir Path directory) throws IOException {
    cluster = new GuardedCluster(directory, StoreSettings.NONE);
    for (String name : List.of("open/links", "open2", "closed", "out")) {
      Files.createDirectories(cluster.data.resolve(name));
    }
    Files.writeString(cluster.data.resolve("open/a.csv"), "n\n1\n2\n");
    Files.writeString(cluster.data.resolve("open2/a.csv"), "n\nHIDDEN\n");
    Files.writeString(
        cluster.data.resolve("closed/a.csv"),
        "id,who,code,note\n1,ann,10,HIDDEN1\n2,bob,20,HIDDEN2\n3,cy,HIDDEN,HIDDEN3\n");
    Files.createSymbolicLink(cluster.data.resolve("open/links/in"), cluster.data.resolve("closed"));
    Files.createSymbolicLink(cluster.data.resolve("out/in"), cluster.data.resolve("closed"));
    Files.createSymbolicLink(cluster.data.resolve("closed/away"), directory);
    script("setup");
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static List<String> lines(String name) throws IOException {
    try (InputStream text =
        Objects.requireNonNull(GrantsTest.class.getResourceAsStream("/grants/" + name + ".txt"))) {
      return new String(text.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .toList();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"paths", "views", "names", "policies", "accounts", "limits", "lasting"})
  void script(String name) throws IOException {
    var wrong = new ArrayList<String>();
    for (String line : lines(name)) {
      String[] parts = line.split("> ", 2);
      String[] rest = parts[1].split(" ==> ?", -1);
      String answer = cluster.run(parts[0], rest[0]);
      boolean fits = rest.length == 1 ? !answer.startsWith("!") : fits(answer, rest[1]);
      if (!fits || answer.contains("HIDDEN")) {
        wrong.add(line + "\n    gave " + answer + "\n");
      }
    }
    assertThat(wrong).isEmpty();
  }

  private static boolean fits(String answer, String expected) {
    return (expected.startsWith("!") || expected.startsWith("~"))
        ? answer.startsWith("!") == expected.startsWith("!")
            && answer.contains(expected.substring(1))
        : answer.equals(expected);
  }

  @Test
  void everyRoleMeetsEveryKindOfStatement() throws IOException {
    var softly = new SoftAssertions();
    var kinds = new HashSet<Class<?>>();
    List<String> users = List.of("nobody", "ann", "olga", GuardedCluster.ADMIN);
    for (String line : lines("matrix")) {
      for (int i = 0; i < users.size(); i++) {
        String sql = line.substring(users.size() + 1).replace("WHO", users.get(i));
        kinds.add(
            AccessParser.parse(sql, "")
                .<Class<?>>map(Object::getClass)
                .orElse(StatementHead.of(sql).getClass()));
        String answer = cluster.run(users.get(i), sql);
        char outcome =
            !answer.startsWith("!") ? '+' : answer.contains("permission denied") ? '-' : 'e';
        softly
            .assertThat(outcome)
            .as("%s> %s gave %s", users.get(i), sql, answer)
            .isEqualTo(line.charAt(i));
      }
    }
    softly
        .assertThat(kinds)
        .contains(StatementHead.class.getPermittedSubclasses())
        .contains(AccessStatement.class.getPermittedSubclasses());
    softly.assertAll();
  }

  @Test
  void preparedStatementsAndMetadataNeedTheSameRights() {
    QueryService ann = cluster.as("ann");
    assertThat(ann.prepare(cluster.request("ann", "FROM 'closed/a.csv' WHERE id = ?")).toString())
        .contains("permission denied");
    assertThat(ann.describe(cluster.request("ann", "FROM base.people")).toString())
        .contains("permission denied");
    StatementRequest byPath = cluster.request("ann", "FROM read_csv(?)");
    assertThat(ann.prepare(byPath)).isInstanceOf(Answer.Ok.class);
    assertThat(cluster.run("ann", byPath.withValues(List.of("CAST('open/a.csv' AS VARCHAR)"))))
        .isEqualTo("1;2");
    assertThat(cluster.run("ann", byPath.withValues(List.of("CAST('closed/a.csv' AS VARCHAR)"))))
        .contains("permission denied");
    assertThat(ann.definitions(byPath).toString())
        .contains("name=numbers")
        .doesNotContain("name=people");
  }

  @Test
  void nobodyWritesFromInsideAQuery() throws IOException {
    Path file = cluster.data.resolve("out/nested.csv");
    String copy = "COPY (SELECT 1) TO '" + file + "'";
    String write = "WITH c AS (" + copy + ")";
    String serialized = "json_execute_serialized_sql(json_serialize_sql($$%s FROM c$$))";
    var softly = new SoftAssertions();
    for (String form :
        List.of(
            "%s FROM c",
            "%s SELECT 1",
            "%s PIVOT c ON Count",
            "%s FROM duckdb_views()",
            "EXPLAIN ANALYZE %s FROM c",
            "DESCRIBE %s FROM c",
            "COPY (%s FROM c) TO 'out/outer.csv'",
            "CREATE TEMP VIEW w AS %s FROM c",
            "CREATE TEMP MACRO w() AS TABLE %s FROM c",
            "CREATE TEMP MACRO w() AS (%s FROM c)",
            "SET VARIABLE w = (%s FROM c)",
            "FROM query($$%s FROM c$$)",
            "FROM " + serialized,
            "SET VARIABLE w = (FROM " + serialized + ")",
            "WITH c AS MATERIALIZED (DELETE FROM t) SELECT 1",
            "WITH c AS (SELECT 1) INSERT INTO t FROM c")) {
      for (String user : List.of(GuardedCluster.ADMIN, "olga")) {
        softly
            .assertThat(cluster.run(user, form.replace("%s", write)))
            .as("%s> %s", user, form)
            .contains(
                user.equals("olga") && form.contains(serialized)
                    ? "only an admin"
                    : "a query cannot write");
        softly.assertThat(Files.deleteIfExists(file)).as("%s wrote by %s", user, form).isFalse();
      }
    }
    String root = GuardedCluster.ADMIN;
    softly
        .assertThat(
            cluster.run(
                root, "FROM " + serialized.replace("%s", write.replace("COPY", "CO$$ || $$PY"))))
        .contains("a query cannot write");
    softly
        .assertThat(
            cluster.run(
                root, cluster.request(root, "SELECT 1", null, Map.of("variable w", "1; " + copy))))
        .contains("one expression");
    softly.assertThat(file).doesNotExist();
    softly
        .assertThat(
            cluster.run(
                root, "WITH copy(update) AS (SELECT 1) SELECT (update) AS delete FROM copy"))
        .isEqualTo("1");
    softly
        .assertThat(cluster.run(root, "FROM " + serialized.replace("%s", "WITH c AS (SELECT 7)")))
        .isEqualTo("7");
    softly.assertAll();
  }

  @Test
  void totalsShowWhoUsesWhat() {
    cluster.admin("CREATE USER uma IN ROLE readers", "ALTER USER uma SET running_jobs = 1");
    assertThat(cluster.run("uma", "SELECT max(k % 7) FROM 'open/k.parquet'")).isEqualTo("6");
    assertThat(cluster.run("bob", "FROM range(1)")).isEqualTo("0");
    String slow = "SELECT count(sleep_ms((1 + range % 2)::INT)) FROM range(1000000000)";
    List<JobId> jobs = List.of(cluster.start("uma", slow), cluster.start("uma", slow));
    try {
      var admin = new AdminApi(cluster.as("uma").as(Identity.ANONYMOUS));
      await()
          .untilAsserted(() ->
              assertThat(AdminReports.users(value(admin.users())))
                  .containsPattern("uma +1 +1 +[1-3] +[1-9]\\d* ms +(?!0\\.0)[0-9.]+ MB")
                  .containsPattern("bob +0 +0 +0"));
      assertThat(AdminReports.users(value(new AdminApi(cluster.as("uma")).users())))
          .containsPattern("uma +1 +1 +[1-3] +- +-")
          .doesNotContain("bob");
    } finally {
      jobs.reversed().forEach(cluster.as("uma")::cancel);
    }
  }

  @Test
  void settingsOfAClientGiveNoRights() {
    var variable =
        Map.of("variable x", "(SELECT max(note) FROM '" + cluster.data + "/closed/a.csv')");
    assertThat(
            cluster.run("ann", cluster.request("ann", "SELECT getvariable('x')", null, variable)))
        .contains("permission denied");
    assertThat(
            cluster.run(
                "ann",
                cluster.request("ann", "SELECT 1 AS unforced", null, Map.of("@group forged", ""))))
        .isEqualTo("1");
    // The rows are answered ahead of the store.
    await().atMost(Duration.ofMinutes(1)).until(() -> cluster.stored().contains("AS unforced"));
    assertThat(cluster.stored()).doesNotContain("forged");
  }

  @Test
  void aChangeThatIsSentAgainIsNotMadeAgain() {
    cluster.admin("CREATE ROLE resent");
    String root = GuardedCluster.ADMIN;
    StatementRequest grant =
        cluster.request(root, "GRANT READ ON PATH 'closed' TO resent", "key", Map.of());
    assertThat(cluster.run(root, grant)).isEmpty();
    cluster.admin("REVOKE READ ON PATH 'closed' FROM resent");
    assertThat(cluster.run(root, grant)).isEmpty();
    assertThat(cluster.run(root, "SHOW GRANTS FOR resent")).doesNotContain("closed");
  }

  @Test
  void passwordsReachNeitherErrorsNorTheStore() {
    String root = GuardedCluster.ADMIN;
    StatementRequest bound = cluster.request(root, "CREATE USER bound PASSWORD ?");
    assertThat(cluster.as(root).prepare(bound)).isInstanceOf(Answer.Ok.class);
    cluster.admin("BEGIN");
    assertThat(cluster.run(root, bound.withValues(List.of("CAST('PLANTED' AS VARCHAR)"))))
        .isEmpty();
    for (String sql :
        List.of(
            "CREATE USER bound PASSWORD 'PLANTED'",
            "CREATE USER p PASSWORD PLANTED",
            "CREATE USER p PASWORD 'PLANTED'",
            "CRAETE USER p PASSWORD 'PLANTED'",
            "ALTER USER p PASSWORD 'PLANTED",
            "SELECT 1; ALTER USER p PASSWORD 'PLANTED'",
            "SELECT 1 CREATE SECRET (TYPE s3, SECRET 'PLANTED')",
            "EXPLAIN CREATE SECRET (TYPE s3, SECRET 'PLANTED')",
            "CREATE SECRTE (TYPE s3, SECRET 'PLANTED')",
            "CREATE SECRET (TYPE s3, SECRET = 'PLANTED')",
            "FROM 's3://b/a.parquet?s3_access_key_id=K&s3_secret_access_key=PLANTED'",
            "FROM 'https://u:PLANTED@127.0.0.1:1/a.parquet'",
            "ATTACH 'postgresql://u:PLANTED@127.0.0.1:1/db' AS p (TYPE postgres)",
            "ATTACH 'host=127.0.0.1 port=1 password=PLANTED' AS p (TYPE postgres)",
            "SET s3_secret_access_key = 'PLANTED'")) {
      assertThat(cluster.run(root, sql)).as(sql).startsWith("!").doesNotContain("PLANTED");
      assertThat(Confidential.redacted(sql)).doesNotContain("PLANTED");
    }
    assertThat(cluster.run(root, "FROM 's3://b/a.parquet?s3_session_token=PLANTED'"))
        .contains("CREATE SECRET");
    assertThat(cluster.stored() + cluster.as(root).jobs(100)).doesNotContain("PLANTED");
    assertThat(cluster.run(root, "ROLLBACK")).contains("CREATE USER bound PASSWORD [redacted]");
    assertThat(Confidential.holds("SELECT token, password FROM users WHERE secret = 'x'"))
        .isFalse();
    assertThat(Confidential.holds("FROM 'https://h:80/token=1/a.csv?v=2' WHERE s = 'password=x'"))
        .isFalse();
  }

  @Test
  @Sampled
  void tpchThroughPoliciesGivesWhatTheSameFiltersGiveInPlainDuckDb()
      throws IOException, SQLException {
    Path files = cluster.data.resolve("closed/tpch");
    assertThat(TpchGenerator.generate(0.01, files, 2))
        .isInstanceOf(GenerationResult.Generated.class);
    cluster.admin("CREATE SCHEMA tpch", "GRANT SELECT ON SCHEMA tpch TO USER tess");
    var plain = new StringBuilder();
    for (String view : TpchGenerator.createViews(files)) {
      var head = (StatementHead.CreateView) StatementHead.of(view);
      String body = view.substring(head.bodyStart());
      String filter = "length(COLUMNS('_comment')) % 7 <> 0";
      cluster.admin(
          "CREATE VIEW tpch." + head.name() + " AS " + body,
          "CREATE POLICY most ON tpch." + head.name() + " USING (" + filter + ")");
      plain.append("CREATE VIEW %s AS FROM (%s) WHERE %s;".formatted(head.name(), body, filter));
    }
    assertThat(cluster.run("tess", "USE tpch")).isEmpty();
    for (int query = 1; query <= TpchQueries.COUNT; query++) {
      Rows expected = Rows.ofPlainDuckDb(plain.toString(), TpchQueries.text(query));
      List<String> modes = List.of("auto", "hash", "broadcast");
      for (String mode : Sampled.Extent.either(List.of(modes.get(query % modes.size())), modes)) {
        assertThat(cluster.run("tess", "SET mangonel_join_mode = '" + mode + "'")).isEmpty();
        JobId job = cluster.start("tess", TpchQueries.text(query));
        try (ResultStream rows =
            value(cluster.as("tess").openResult(job, TestCluster.ANSWER_WAIT_MS))) {
          Rows.of(expected.names(), rows.arrow()).assertSameAs(expected);
        }
        assertThat(value(cluster.as("tess").job(job)).stages()).isEmpty();
        JobDetail whole = value(cluster.as("tess").as(Identity.ANONYMOUS).job(job));

        assertThat(whole.fallback()).isNull();
        assertThat(whole.stages())
            .isNotEmpty()
            .noneMatch(stage -> stage.sql().contains("CROSS JOIN"));
      }
    }
  }

  @Test
  void aComparisonThatCannotFailReachesTheScanWithoutABarrier() {
    cluster.admin(
        "CREATE VIEW base.two AS FROM base.people WHERE who <> 'cy'",
        "GRANT SELECT ON base.two TO bob");
    JobId job =
        cluster.start("bob", "SELECT who FROM base.two WHERE id BETWEEN 2 AND 3 OR id IN (7, 9)");
    assertThat(cluster.result("bob", job)).isEqualTo("bob");
    String sql = value(cluster.as("bob").as(Identity.ANONYMOUS).job(job)).stages().getFirst().sql();
    assertThat(sql.substring(sql.indexOf("WHERE"))).contains("id").doesNotContain(Barrier.FUNCTION);
  }

  @Test
  void aViewThatWasBrokenIsListedWithItsColumnsAgain() throws IOException {
    Path file = Files.writeString(cluster.data.resolve("open2/late.csv"), "n\n1\n");
    cluster.admin(
        "CREATE VIEW base.late AS FROM 'open2/late.csv'", "GRANT SELECT ON base.late TO USER lea");
    String columns = "SELECT column_name FROM information_schema.columns WHERE table_name = 'late'";
    Files.delete(file);
    assertThat(cluster.run("lea", columns)).isEqualTo("error");
    Files.writeString(file, "n\n1\n");
    assertThat(cluster.run("lea", columns)).isEqualTo("n");
  }

  @Test
  void aTablesOutsideFilesAreReadWithTheRightsOfTheViewsOwner() throws IOException {
    Path file = cluster.data.resolve("closed/a.parquet");
    String schema =
        "{'type':'struct','fields':[{'name':'id','type':'long','nullable':true,'metadata':{}}]}";
    String log =
        """
        {'protocol':{'minReaderVersion':1,'minWriterVersion':2}}
        {'metaData':{'id':'t','format':{'provider':'parquet','options':{}},'partitionColumns':[],\
        'configuration':{},'schemaString':'%s'}}
        {'add':{'path':'%s','size':%s,'modificationTime':1,'dataChange':true,'partitionValues':{}}}
        """
            .formatted(schema.replace("'", "\\'"), file.toUri(), Files.size(file));
    Files.writeString(
        Files.createDirectories(cluster.data.resolve("open/delta/_delta_log"))
            .resolve("0".repeat(20) + ".json"),
        log.replace('\'', '"'));
    cluster.admin(
        "CREATE VIEW base.delta AS FROM delta_scan('open/delta')",
        "GRANT SELECT ON base.delta TO ann",
        "CREATE POLICY one ON base.delta USING (id % 3 = 1)");
    assertThat(cluster.run("ann", "FROM base.delta")).isEqualTo("1");
    assertThat(cluster.run("ann", "FROM delta_scan('open/delta')")).contains("ann lacks READ");
    assertThat(cluster.run("ann", "FROM base.delta, delta_scan('open/delta')")).startsWith("!");
    Path linked = Files.createDirectories(cluster.data.resolve("open/linked/_delta_log"));
    Files.writeString(
        linked.resolve("0".repeat(20) + ".json"),
        log.replace(file.toUri().toString(), "a.parquet").replace('\'', '"'));
    Files.createSymbolicLink(linked.resolveSibling("a.parquet"), file);
    cluster.admin(
        "CREATE VIEW base.linked AS FROM delta_scan('open/linked')",
        "GRANT SELECT ON base.linked TO ann");
    assertThat(cluster.run("ann", "FROM base.linked")).isEqualTo("1;2;3");
    assertThat(cluster.run("ann", "FROM delta_scan('open/linked')")).contains("ann lacks READ");
    assertThat(cluster.run("ann", "SELECT count(*) FROM delta_scan('open/linked')"))
        .contains("ann lacks READ");
    cluster.admin("ALTER VIEW base.delta OWNER TO olga");
    assertThat(cluster.run(GuardedCluster.ADMIN, "FROM base.delta")).contains("olga lacks READ");
  }

  @Test
  void aDirectoryDoesNotLeadToALinkedFile() throws IOException {
    Path folder = Files.createDirectories(cluster.data.resolve("open/folder/below"));
    Files.writeString(folder.resolve("a.csv"), "n\n1\n");
    assertThat(cluster.run("ann", "FROM read_csv('open/folder')")).isEqualTo("1");

    Files.createSymbolicLink(folder.resolve("b.csv"), cluster.data.resolve("open2/a.csv"));

    try {
      assertThat(cluster.run("ann", "FROM read_csv('open/folder')"))
          .contains("a symbolic link")
          .doesNotContain("HIDDEN");
    } finally {
      Files.delete(folder.resolve("b.csv"));
    }
  }

  @Test
  void onlyTheLinksThatATableReadsAreChecked() throws IOException, SQLException {
    Path table = cluster.data.resolve("open/iceberg");
    try (var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      var writer =
          new IcebergWriter(table, table.toString(), IcebergWriter.schema("id int"), 2, duckDb);
      Path file = writer.local(writer.append("SELECT 1 AS id").location());
      String sql = "FROM " + writer.scan(", version = '?'");
      // A listing of the table's directory would find this link.
      Files.createSymbolicLink(
          table.resolve("data/stray.parquet"), cluster.data.resolve("closed/a.parquet"));
      for (Path part : List.of(file, table.resolve("data"), table.resolve("metadata"), table)) {
        assertThat(cluster.run("ann", sql)).isEqualTo("1");
        for (String place : List.of("open", "closed")) {
          Path moved = Files.move(part, cluster.data.resolve(place + "/moved"));
          Files.createSymbolicLink(part, moved);
          assertThat(cluster.run("ann", sql))
              .as("%s in %s", part, place)
              .matches(place.equals("open") ? "1" : "(?s)!.*ann lacks READ.*");
          Files.delete(part);
          Files.move(moved, part);
        }
      }
    }
  }

  @Test
  void aStringCannotNameATypeOfAnotherStatement() {
    assertThat(cluster.run("bob", "CREATE TEMP TYPE mood AS ENUM ('HIDDEN')")).isEmpty();
    assertThat(cluster.run("bob", "SELECT NULL::mood IS NULL")).isEqualTo("true");
    assertThat(cluster.run("nobody", "CREATE TEMP TYPE mood AS ENUM ('own')")).isEmpty();
    String path =
        cluster.run("nobody", "SELECT current_setting('search_path'), NULL::mood IS NULL");
    assertThat(path).startsWith("mangonel_scope_");
    var own = new BigInteger(path.replaceFirst("(?s)\\D*(\\d+).*", "$1"));
    String type =
        "SET VARIABLE t = typeof(from_json('null', '\"mangonel_scope_%s.mangonel_temporary.mood\"'))";
    assertThat(cluster.run("nobody", type.replace("%s", own.toString()))).isEmpty();
    for (int back = 1; back <= 5; back++) {
      assertThat(
              cluster.run(
                  "nobody", type.replace("%s", own.subtract(BigInteger.valueOf(back)).toString())))
          .startsWith("!")
          .doesNotContainPattern("mangonel_scope_\\d");
    }
  }

  private static <T> T value(Answer<T> answer) {
    return switch (answer) {
      case Answer.Ok<T>(T value) -> value;
      case Answer<T> other -> throw new AssertionError(other);
    };
  }

  /**
   * Scalar functions are allowed unless they are listed, so those of a new DuckDB must be reviewed.
   */
  @Test
  void duckDbHasNoUnreviewedFunctionOrOption() throws IOException, SQLException {
    Rows found =
        Rows.ofPlainDuckDb(
            """
            SELECT function_name FROM duckdb_functions()
            WHERE function_type NOT IN ('table', 'table_macro', 'pragma')
              AND NOT regexp_matches(function_name, '^(__internal|(icu_)?collate_|[^A-Za-z_]|IS )')
            UNION
            SELECT unnest(parameters) || '=' FROM duckdb_functions()
            WHERE function_type = 'table' AND regexp_matches(function_name, '^read_|^parquet_|glob|sniff')
            """);
    assertThat(found.values().stream().map(row -> String.valueOf(row.getFirst())))
        .containsExactlyInAnyOrder(String.join(" ", lines("functions")).split(" ", -1));
  }
}
