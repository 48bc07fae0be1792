package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.stage.QueryPlan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A task groups a second scan of a large table instead of sorting it for a window. */
class ScannedWindowsTest {
  @TempDir static Path directory;
  @TempDir static Path work;
  private static PlannedFiles planned;

  /**
   * Of the groups 7 to 9, one has only NULLs as keys, one has two keys, and one has a single row.
   */
  @BeforeAll
  static void open() throws Exception {
    Files.createDirectory(directory.resolve("i=5"));
    planned = new PlannedFiles(directory, work);
    planned
        .plain()
        .execute("SET disabled_optimizers = 'window_self_join,top_n_window_elimination'");
    planned
        .plain()
        .execute(
            planned.here(
                """
                COPY (SELECT i, ['eu', 'us'][i % 2 + 1] AS r, if(i = 0, 9, nullif(i % 9, 3)) AS g,
                    if(i % 9 < 7 OR i < 18 AND i % 9 = 8, nullif(hash(i) % 9000, 1), NULL)::INT AS n,
                    'a long prefix ' || n AS s, if(i % 50000 = 1, 'NaN', n / 3) AS d
                  FROM range(450000) t(i)) TO '{dir}/t' (FORMAT parquet, PARTITION_BY r);
                COPY (FROM read_parquet('{dir}/t')) TO '{dir}/t.csv';
                COPY (FROM range(210000) t(i)) TO '{dir}/i=5/a.parquet';
                COPY (SELECT k AS n, k % 7 AS a, 'k' || k AS b FROM range(9000) t(k)) TO '{dir}/u.parquet'
                """));
  }

  @AfterAll
  static void close() throws SQLException {
    planned.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          JOIN  | WHERE r = 'eu' QUALIFY n = max(n) OVER (PARTITION BY g)
          JOIN  | QUALIFY count(*) OVER (PARTITION BY g, n) + count(d) OVER (PARTITION BY g, n) > 18
          JOIN  | WHERE r = 'eu' QUALIFY row_number() OVER (PARTITION BY g ORDER BY i) = 1
          JOIN  | QUALIFY row_number() OVER (PARTITION BY g ORDER BY n, i) = 1
          JOIN  | QUALIFY row_number() OVER (PARTITION BY g ORDER BY n DESC, i) <= 3
          JOIN  | QUALIFY row_number() OVER (PARTITION BY g, r ORDER BY s, i) <= 9
          JOIN  | QUALIFY row_number() OVER (PARTITION BY g % 2 ORDER BY d DESC, i) < 9
          LIMIT | QUALIFY row_number() OVER (ORDER BY d DESC, i) <= 9
          ""    | QUALIFY row_number() OVER (ORDER BY i) BETWEEN 3 AND 9
          ""    | QUALIFY row_number() OVER (ORDER BY i) = 2
          JOIN  | QUALIFY row_number() OVER (PARTITION BY g ORDER BY n NULLS FIRST, i) <= 9
          JOIN  | QUALIFY rank() OVER (PARTITION BY r ORDER BY n) <= 40
          JOIN  | QUALIFY rank() OVER (ORDER BY d DESC) <= 12
          JOIN  | QUALIFY dense_rank() OVER (PARTITION BY r ORDER BY n) = 1
          ""    | WHERE n < 99 QUALIFY row_number() OVER (PARTITION BY g ORDER BY i) = 1
          ""    | WHERE n < 9 QUALIFY row_number() OVER (PARTITION BY i ORDER BY n) = 1
          ""    | QUALIFY dense_rank() OVER (PARTITION BY r ORDER BY n) <= 3
          """)
  void theRowsStayTheSame(String operator, String rest) throws Exception {
    check(operator, "FROM $t " + rest);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          WITH JOIN | FROM $t WHERE random() < 2 QUALIFY n = max(n) OVER (PARTITION BY g)
          WITH JOIN | FROM '{dir}/t.csv' QUALIFY rank() OVER (PARTITION BY g ORDER BY i) <= 2
          WITH JOIN | SELECT i FROM $t JOIN $u USING (n) QUALIFY i = max(i) OVER (PARTITION BY a)
          JOIN      | FROM $t LEFT JOIN $u USING (n) QUALIFY rank() OVER (PARTITION BY a ORDER BY i) = 1
          WITH JOIN | SELECT i FROM $t GROUP BY g, i QUALIFY rank() OVER (PARTITION BY g ORDER BY i) < 3
          JOIN      | SELECT DISTINCT ON (g) * FROM $t ORDER BY g, n DESC, i
          ""        | SELECT DISTINCT ON (g) i FROM $t ORDER BY g, i
          first     | SELECT n, row_number() OVER (PARTITION BY g ORDER BY n DESC, i) k FROM $t QUALIFY k = 1
          first     | SELECT s FROM $t QUALIFY row_number() OVER (PARTITION BY g % 8 ORDER BY s) = 1
          JOIN      | SELECT i FROM '{dir}/i=5/a.parquet' QUALIFY rank() OVER (ORDER BY i DESC) = 1
          ""        | FROM (FROM $t ORDER BY s) QUALIFY rank() OVER (PARTITION BY g ORDER BY i) = 1
          """)
  void soDoThoseOfOtherInputs(String operators, String sql) throws Exception {
    check(operators, sql);
  }

  @Test
  void allColumnsComeFromOneOfTheTiedRows() throws Exception {
    check(
        "JOIN first",
        "SELECT count(*) FROM (SELECT i, s FROM $t"
            + " QUALIFY row_number() OVER (PARTITION BY i % 5000 ORDER BY i % 3) = 1) a"
            + " JOIN $t b ON a.i = b.i AND a.s IS NOT DISTINCT FROM b.s");
  }

  @Test
  void aTotalStillKeepsTextsFromTheirCast() throws Exception {
    checkOneTask(
        "",
        "FROM (SELECT g, if(g = 9, '7', r) v FROM $t QUALIFY count(*) OVER (PARTITION BY g) = 1)"
            + " WHERE v::INT > 5");
  }

  private static void check(String operator, String template) throws Exception {
    planned.answersAsDuckDb(checkOneTask(operator, template));
  }

  /** Returns the statement. */
  private static String checkOneTask(String operator, String template) throws Exception {
    String sql =
        planned.here(
            template.replace("$t", "read_parquet('{dir}/t')").replace("$u", "'{dir}/u.parquet'"));
    QueryPlan plan =
        ((PlanResult.Query)
                planned.planner().plan(new PlanRequest(sql, new TreeMap<>(), List.of(), "/", 1, 1)))
            .plan();

    assertThat(
            Stream.of("WITH", "JOIN", "LIMIT", "first")
                .filter(plan.stages().getFirst().sql()::contains)
                .collect(Collectors.joining(" ")))
        .isEqualTo(operator);
    assertThat(new StageRunner(planned.plain(), work, false).run(plan))
        .isNotEmpty()
        .satisfies(SameRows.as(planned.plain().rows(sql)));
    return sql;
  }
}
