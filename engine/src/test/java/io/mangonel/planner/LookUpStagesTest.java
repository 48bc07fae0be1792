package io.mangonel.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A look-up gets the stage that the planner makes for its text, whichever keys came before. */
class LookUpStagesTest {
  private static final String ROWS =
      "SELECT i AS id, (i % 50)::INTEGER AS n, (i % 100)::TINYINT AS tiny, 'n' || i AS name";

  private static final List<String> STATEMENTS =
      List.of(
          "name FROM # WHERE id = {1}",
          "* FROM # WHERE tiny = {1} AND n = {2}",
          "* FROM # WHERE id = {1} AND id = {2}",
          "count(*), max(name) FROM # WHERE name = 'n{1}' AND id = {2}",
          "11, 'n12' FROM # WHERE id = {1} AND name = 'n{2}' LIMIT 13",
          "n FROM (FROM # WHERE id = 11) WHERE id = {1}",
          "n FROM # WHERE n = {1} AND n IN (11, 12) AND tiny > 13",
          "name[2:]::INTEGER FROM # WHERE id = {1}",
          "a.n FROM # a JOIN # b USING (name) WHERE a.id = {1}",
          "n FROM (FROM # UNION ALL FROM #) WHERE id = {1}");

  private static final List<String> TABLES =
      List.of("'one.parquet'", "'files/*.parquet'", "'parts/*/*.parquet'", "'one.csv'");

  private static final List<String> KEYS = List.of("11", "12", "13", "14", "27", "49", "7", "300");

  @TempDir static Path directory;
  private static Planner planner;
  private static int statements;

  @BeforeAll
  static void open() throws Exception {
    Files.createDirectory(directory.resolve("files"));
    write("range(5000)", "one.parquet", "ROW_GROUP_SIZE 2048");
    write("range(100)", "one.csv", "HEADER");
    write("range(20)", "files/1.parquet", "FORMAT parquet");
    write("range(20, 400)", "files/2.parquet", "FORMAT parquet");
    write("range(400)", "parts", "FORMAT parquet, PARTITION_BY (n)");
    planner = Planner.open(List.of(directory));
  }

  private static void write(String numbers, String file, String options) throws SQLException {
    try (var duckDb = DriverManager.getConnection("jdbc:duckdb:");
        var statement = duckDb.createStatement()) {
      statement.execute(
          "COPY (%s FROM %s t(i)) TO '%s' (%s)"
              .formatted(ROWS, numbers, directory.resolve(file), options));
    }
  }

  @AfterAll
  static void close() {
    planner.close();
  }

  private static QueryPlan plan(String sql) {
    var request = new PlanRequest(sql, new TreeMap<>(), List.of(), directory.toString(), 2, 2);
    return ((PlanResult.Query) planner.plan(request)).plan();
  }

  /** The comment makes a shape that no other statement has, and the timeout a plan of its own. */
  private static QueryPlan planAlone(String select) {
    var settings = new TreeMap<String, String>();
    settings.put(SessionSettings.STATEMENT_TIMEOUT, Integer.toString(1_000_000 + ++statements));
    String sql = "SELECT /* " + statements + " */ " + select;
    var request = new PlanRequest(sql, settings, List.of(), directory.toString(), 2, 2);
    return ((PlanResult.Query) planner.plan(request)).plan();
  }

  private static StagePlan stage(String sql) {
    return plan(sql).stages().getFirst();
  }

  private static List<String> words(StagePlan stage) {
    return Tokens.of(stage.sql()).stream().map(Token::value).toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT name FROM 'one.parquet' WHERE id = #",
        "SELECT count(*) FROM 'files/*.parquet' WHERE tiny = # AND n = 7",
        "SELECT id FROM 'one.csv' WHERE name = 'user#' AND n = CAST(# AS INTEGER)"
      })
  void laterLookUpsShareTheirStage(String sql) {
    for (int key = 10; key < 14; key++) {
      var _ = plan(sql.replace("#", Integer.toString(key)));
    }
    StagePlan one = stage(sql.replace("#", "41"));
    StagePlan other = stage(sql.replace("#", "42"));

    assertThat(other.inputs()).isSameAs(one.inputs());
    assertThat(other.sql()).isEqualTo(one.sql().replace("41", "42")).contains("42");
  }

  @Test
  void aNewFileIsRead() throws Exception {
    Files.createDirectory(directory.resolve("growing"));
    write("range(20)", "growing/1.parquet", "FORMAT parquet");
    String sql = "FROM 'growing/*.parquet' WHERE id = ";
    for (int key = 10; key < 20; key++) {
      assertThat(stage(sql + key).inputs().getFirst().pins()).hasSize(1);
    }
    write("range(20, 40)", "growing/2.parquet", "FORMAT parquet");

    assertThat(stage(sql + 25).inputs().getFirst().pins()).hasSize(2);
  }

  @Test
  void aFrequentKeyOfALargeTableIsNotTakenForARareOne() throws Exception {
    Files.createDirectory(directory.resolve("large"));
    write("range(99)", "large/rare.parquet", "FORMAT parquet");
    write(
        "repeat(99::BIGINT, 6_000_000)",
        "large/frequent.parquet",
        "ROW_GROUP_SIZE 6000000, DICTIONARY_SIZE_LIMIT 0");
    String sql = "SELECT max(name), max(n), max(tiny) FROM 'large/*.parquet' WHERE id = ";
    for (int key = 10; key < 20; key++) {
      assertThat(plan(sql + key).small()).isTrue();
    }

    assertThat(plan(sql + 99).small()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void randomLookUpsHaveTheirOwnStages(int seed) {
    var random = new Random(seed);
    for (String statement : STATEMENTS) {
      for (String table : TABLES) {
        for (int i = 0; i < 12; i++) {
          String select =
              statement
                  .replace("#", table)
                  .replace("{1}", KEYS.get(random.nextInt(KEYS.size())))
                  .replace("{2}", KEYS.get(random.nextInt(KEYS.size())));
          StagePlan shared = stage("SELECT " + select);
          StagePlan alone = planAlone(select).stages().getFirst();

          assertThat(words(shared)).as(select).isEqualTo(words(alone));
          assertThat(shared.inputs()).as(select).isEqualTo(alone.inputs());
        }
      }
    }
  }
}
