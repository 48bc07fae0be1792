package io.mangonel.planner.bind;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.bind.Workspace.DescribeKey;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.PlanningDatabase;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A look-up gets the plan that DuckDB makes for its text, whichever keys came before. */
class KnownPlansTest {
  private static final List<String> COLUMNS =
      List.of(
          "id", "n", "tiny", "u8", "u64", "name", "folded", "price", "real", "day", "kind", "doc",
          "yes", "v.id", "\"n\"", "missing");

  /** The keys of one group are equally long, so their statements have one shape. */
  private static final List<List<String>> KEYS =
      List.of(
          List.of(
              "100", "127", "128", "255", "256", "007", "'a'", "'7'", "'A'", "1.5", "1e2", "-12",
              "'\"'", "'ä'", "1_0"),
          List.of(
              "2147483647",
              "2147483648",
              "0000000100",
              "'2020-1-1'",
              "'it''s so'",
              "'a'\n'bcde'",
              "'a'||'bcd'",
              "100::FLOAT"),
          List.of(
              "CAST(100 AS INTEGER)",
              "CAST(300 AS INTEGER)",
              "CAST(0101 AS BIGINT)",
              "CAST(300 AS TINYINT)",
              "CAST('a' AS VARCHAR)",
              "CAST('7' AS VARCHAR)"));

  private static final List<String> TABLES =
      List.of(
          "t",
          "t",
          "(FROM t WHERE id > 120 AND name < 'b')",
          "(FROM t WHERE id = 100 AND n = tiny)",
          "(SELECT * REPLACE (id + 1 AS id, n::BIGINT AS n, NULL AS name, 100 AS u8) FROM t)",
          "(SELECT * REPLACE (id::VARCHAR AS name, name::INT AS n, id::FLOAT AS id) FROM t)",
          "(FROM t UNION ALL SELECT * REPLACE (tiny AS id, 100 AS n) FROM t)",
          "(FROM t LEFT JOIN (SELECT id FROM t) USING (id))",
          "(FROM t LIMIT 5)");

  private static final List<String> CONNECTIVES =
      List.of("AND", "AND", "AND", "OR", "AND NOT", "AND n BETWEEN 1 AND", "IS NULL AND");

  private static PlanningDatabase database;
  private static PlanningConnection duckDb;

  private final KnownPlans plans = new KnownPlans();
  private int questions;

  @BeforeAll
  static void open() throws Exception {
    database = PlanningDatabase.open(List.of());
    duckDb = database.take();
    duckDb.execute(
        """
        CREATE TABLE t (id BIGINT, n INTEGER, tiny TINYINT, u8 UTINYINT, u64 UBIGINT, name VARCHAR,
          folded VARCHAR COLLATE nocase, price DECIMAL(4, 2), real FLOAT, day DATE,
          kind ENUM ('a', '7'), doc JSON, yes BOOLEAN)\
        """);
  }

  @AfterAll
  static void close() {
    database.close();
  }

  private String ask(String sql) throws SQLException {
    questions++;
    return duckDb.serializePlan(sql);
  }

  private void assertPlan(String sql) throws SQLException {
    assertThat(plans.of(new DescribeKey(sql, "", new TreeMap<>()), this::ask).json())
        .as(sql)
        .isEqualTo(duckDb.serializePlan(sql));
  }

  /** This fails when DuckDB writes parameters or filters in another way. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT name FROM t WHERE id = #",
        "FROM t WHERE t.tiny=#",
        "SELECT count(*), max(name) FROM t WHERE name = 'user#@example.org' AND n = #",
        "SELECT name::INT FROM t WHERE id = CAST(# AS INTEGER) AND price > 1 ORDER BY n LIMIT 3",
        "FROM t WHERE n = CAST(# AS BIGINT) AND name = CAST('#' AS VARCHAR)"
      })
  void duckDbPlansTheFirstTwoLookUpsAndTheirShape(String sql) throws SQLException {
    for (int key = 10; key < 30; key++) {
      assertPlan(sql.replace("#", Integer.toString(key)));
    }
    assertThat(questions).isEqualTo(3);
  }

  @Test
  void aPlanWithTodaysOffsetIsNotKept() throws SQLException {
    duckDb.execute("CREATE TABLE zoned (opens TIMETZ)");
    for (int times = 0; times < 2; times++) {
      assertPlan("FROM zoned WHERE opens > '12:00'");
    }
    assertThat(questions).isEqualTo(2);
  }

  @Test
  void aLookUpWithTodaysOffsetSharesNoPlan() throws SQLException {
    duckDb.execute("CREATE TABLE shops (id INTEGER, opens TIMETZ)");
    for (int id = 10; id < 15; id++) {
      assertPlan("FROM shops WHERE id = " + id + " AND opens > '12:00'");
    }
    assertThat(questions).isEqualTo(5);
  }

  @Test
  void aKeyOutsideItsColumnsTypeIsPlannedByDuckDb() throws SQLException {
    for (String key : List.of("100", "101", "127", "128", "'1'", "102")) {
      assertPlan("FROM t WHERE tiny = " + key);
    }
    assertThat(questions).isEqualTo(5);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void randomLookUpsHaveTheirOwnPlans(int seed) throws SQLException {
    var random = new Random(seed);
    for (int shape = 0; shape < 120; shape++) {
      String sql =
          "SELECT id FROM %s v WHERE %s = {1}".formatted(any(TABLES, random), any(COLUMNS, random));
      if (random.nextInt(3) == 0) {
        sql += " %s %s = {2}".formatted(any(CONNECTIVES, random), any(COLUMNS, random));
      }
      List<String> keys = any(KEYS, random);
      for (int statement = 0; statement < 10; statement++) {
        assertPlan(sql.replace("{1}", any(keys, random)).replace("{2}", any(keys, random)));
      }
    }
  }

  private static <T> T any(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
