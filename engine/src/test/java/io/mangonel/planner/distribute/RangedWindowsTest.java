package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks share a window without partitions, or with few, by ranges of its order. */
class RangedWindowsTest {
  private static final int FILES = 7;
  private static final int ROWS = 2_800;

  @RegisterExtension
  static final MadeTables MADE =
      new MadeTables(
          FILES,
          Map.of(
              "events",
              """
              SELECT i * 1913 % 2800 AS id, nullif(i % 3, 2)::TINYINT AS kind, i % 50 AS few,
                TIMESTAMP '2024-01-01' + to_minutes(nullif(id % 200, 7)) AS seen,
                nullif(i % 90 / 4 - 9, 1)::DECIMAL(7, 2) AS price, if(id IN (700, 1700), id, NULL) AS rare,
                ['', 'a', 'a' || chr(0), 'a' || chr(1), 'ab', 'B', 'é', '😀', NULL][1 + i % 9] AS title,
                [0.0, -(0.0::DOUBLE), 'nan'::DOUBLE, '-inf'::DOUBLE, -1.5, NULL][1 + i % 6] AS odd,
                range(i % 3) AS tags
              FROM range({f} * 400, {f} * 400 + 400) r(i)\
              """));

  /** These have one right value, whatever the order of ties. */
  private static final String OF_PEERS =
      """
      rank() OVER w, dense_rank() OVER w, percent_rank() OVER w, cume_dist() OVER w, count(*) OVER w,
      count(rare) OVER w, sum(price) OVER w, sum(rare) OVER w, sum(id / 4) OVER w, avg(few) OVER w,
      min(title) OVER w, max(rare) OVER w, min(rare) OVER w, max(odd + id) OVER w, sum(odd + 1) OVER w,
      bool_and(rare > 900) OVER w, bool_or(rare > 900) OVER w, count_if(rare > 900) OVER w,
      sum(id) FILTER (few = 3) OVER w, count(*) FILTER (few = 3) OVER (w GROUPS UNBOUNDED PRECEDING),
      sum(few) OVER (w ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING)
      """;

  private static final String OF_ROWS =
      """
      row_number() OVER w, ntile(1) OVER w, ntile(11) OVER w, ntile(1500) OVER w, lag(title) OVER w,
      lead(price, 3, 0) OVER w, lag(id, -2, few) OVER w, lead(tags) OVER w, lag(id, 0) OVER w,
      sum(price) OVER (w ROWS UNBOUNDED PRECEDING), avg(price) OVER (w ROWS 4 PRECEDING),
      sum(id * id) OVER (w ROWS BETWEEN 4 PRECEDING AND 4 FOLLOWING),
      count(DISTINCT title) FILTER (few > 9) OVER (w ROWS BETWEEN 2 FOLLOWING AND 4 FOLLOWING),
      nth_value(odd, 2 IGNORE NULLS) OVER (w ROWS BETWEEN 3 PRECEDING AND 1 PRECEDING),
      first_value(id) OVER w, first_value(rare) OVER w, first_value(rare IGNORE NULLS) OVER w,
      last_value(rare IGNORE NULLS) OVER w,
      last_value(title) OVER (w ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING)
      """;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ORDER BY seen",
        "ORDER BY title DESC NULLS FIRST",
        "ORDER BY odd DESC, kind",
        "ORDER BY -price, tags",
        "PARTITION BY kind ORDER BY seen::TIMESTAMPTZ DESC"
      })
  void rowsThatTieGetTheSameValues(String window) throws SQLException, IOException {
    answersByRanges(
        "SELECT id, " + OF_PEERS + " FROM events WINDOW w AS (" + window + ") ORDER BY id",
        SameRows::as);
  }

  /**
   * Conditions on sums hide from the estimates that ranges are shorter than the frames, or empty.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "events WINDOW w AS (ORDER BY id)",
        "events WINDOW w AS (PARTITION BY kind ORDER BY title, id DESC)",
        "(FROM events UNION FROM events) WINDOW w AS (PARTITION BY price > 0 ORDER BY id)",
        "(FROM events QUALIFY sum(id) OVER (PARTITION BY id ORDER BY id) < 13) WINDOW w AS (ORDER BY id)",
        "(FROM events QUALIFY sum(id) OVER (PARTITION BY id ORDER BY id) = 7) WINDOW w AS (ORDER BY id)",
        "(FROM events QUALIFY sum(id) OVER (PARTITION BY id ORDER BY id) < 0) WINDOW w AS (ORDER BY id)"
      })
  void rowsSeeThoseOfOtherRanges(String source) throws SQLException, IOException {
    answersByRanges(
        "SELECT id, percent_rank() OVER w, " + OF_ROWS + " FROM " + source + " ORDER BY id",
        SameRows::as);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id, ntile(5) OVER (ORDER BY seen, id), ntile(5) OVER (ORDER BY price DESC, id),"
            + " count(*) OVER () FROM events",
        "SELECT id, rank() OVER (ORDER BY seen), rank() OVER (PARTITION BY few ORDER BY seen) FROM events",
        "SELECT n, sum(id) FROM (SELECT id, ntile(9) OVER (ORDER BY id) AS n FROM events) GROUP BY n",
        "SELECT id // 2, rank() OVER (ORDER BY median(few)) FROM events GROUP BY 1",
        """
        SELECT visit, count(*) FROM (SELECT count_if(gap > 1) OVER (ORDER BY id) AS visit
        FROM (SELECT id, id - lag(id) OVER (ORDER BY id) AS gap FROM events WHERE few > 0)) GROUP BY visit
        """,
        """
        WITH n AS MATERIALIZED (SELECT id, row_number() OVER (ORDER BY price, id) AS n FROM events)
        SELECT a.id, b.id FROM n a JOIN n b ON a.n = b.n + 1
        """
      })
  void otherOperatorsTakeTheDividedRows(String sql) throws SQLException, IOException {
    answersByRanges(sql, SameRows::as);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id, sum(few) OVER (ORDER BY id DESC) / sum(few) OVER () FROM events",
        "SELECT id, lag(few) OVER (ORDER BY -id) FROM events ORDER BY -id",
        "SELECT id, lag(few) OVER (ORDER BY id) FROM events ORDER BY id DESC",
        "SELECT id, lag(few) OVER (ORDER BY id RANGE 3 PRECEDING) FROM events ORDER BY id",
        "SELECT id, rank() OVER (ORDER BY seen, id) AS r FROM events ORDER BY r",
        "SELECT id, rank() OVER (ORDER BY seen) AS r FROM events ORDER BY r, id DESC",
        "SELECT id, rank() OVER (ORDER BY id) AS r FROM events ORDER BY r DESC",
        "SELECT id FROM events QUALIFY few > lag(few) OVER (ORDER BY id)",
        "SELECT id, ntile(700) OVER (ORDER BY id) FROM events LIMIT 20 OFFSET 90",
        "SELECT id, price - lag(price) OVER (ORDER BY id) AS rise FROM events ORDER BY rise DESC, id LIMIT 9"
      })
  void theAnswerHasDuckDbsOrder(String sql) throws SQLException, IOException {
    answersByRanges(sql, expected -> actual -> assertThat(actual).isEqualTo(expected));
  }

  @Test
  void allCallsAndTheAnswerAgreeOnTheOrderOfTies() throws SQLException, IOException {
    String sql =
        """
        SELECT id, row_number() OVER w, lag(id) OVER w, lead(id) OVER w,
          sum(id) OVER (w ROWS UNBOUNDED PRECEDING)
        FROM events WINDOW w AS (ORDER BY few) ORDER BY few
        """;
    List<List<String>> rows = MADE.answer(divided(sql, JoinMode.HASH));
    assertThat(rows).extracting(List::getFirst).hasSize(ROWS).doesNotHaveDuplicates();
    long sum = Long.parseLong(rows.getFirst().getFirst());
    for (int i = 1; i < ROWS - 1; i++) {
      sum += Long.parseLong(rows.get(i).getFirst());
      assertThat(rows.get(i))
          .endsWith(
              Integer.toString(i + 1),
              rows.get(i - 1).getFirst(),
              rows.get(i + 1).getFirst(),
              Long.toString(sum));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "median(id) OVER (ORDER BY id)",
        "count(DISTINCT few) OVER (ORDER BY id)",
        "arg_max(id, few) OVER (ORDER BY id)",
        "lag(id, few) OVER (ORDER BY id)",
        "lag(id, 1000000) OVER (ORDER BY id)",
        "lag(rare IGNORE NULLS) OVER (ORDER BY id)",
        "lag(random()) OVER (ORDER BY id)",
        "lag([id]::BIGINT[1]) OVER (ORDER BY id)",
        "ntile(0) OVER (ORDER BY id)",
        "ntile(few + 1) OVER (ORDER BY id)",
        "fill(rare) OVER (ORDER BY id ROWS 1 PRECEDING)",
        "rank(ORDER BY few) OVER (ORDER BY id)",
        "nth_value(id, 2) OVER (ORDER BY id)",
        "sum(few) OVER (ORDER BY id RANGE 3 PRECEDING)",
        "sum(few) OVER (ORDER BY seen GROUPS 3 PRECEDING)",
        "sum(few) OVER (ORDER BY id ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)",
        "sum(few) OVER (ORDER BY seen ROWS 3 PRECEDING EXCLUDE TIES)",
        "rank() OVER (ORDER BY tags, id)",
        "rank() OVER (ORDER BY to_days(few))",
        "rank() OVER (ORDER BY kind)",
        "rank() OVER (ORDER BY if(few = 0, id, NULL))",
        "list(id) OVER (ORDER BY id ROWS 3 PRECEDING)",
        "rank() OVER (PARTITION BY kind ORDER BY id)",
        "row_number() OVER (ORDER BY 1)",
        "rank() OVER (PARTITION BY few ORDER BY id)",
        "rank() OVER (ORDER BY id), row_number() OVER ()",
        "rank() OVER (ORDER BY id), rank() OVER ()"
      })
  void otherCallsKeepTheirPartitionInOneTask(String calls) throws SQLException {
    assertThat(
            hasRanges(MADE.planInParts("SELECT " + calls + " FROM events", JoinMode.HASH, FILES)))
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT list(n) FROM ranks",
        "SELECT n, row_number() OVER () FROM ranks",
        "SELECT sum(n) FROM (FROM ranks LIMIT 900)",
        "FROM ranks UNION ALL SELECT 0"
      })
  void aWindowWhoseOrderIsUsedStaysInOneTask(String reader) throws SQLException {
    String sql = "WITH ranks AS (SELECT rank() OVER (ORDER BY id) AS n FROM events) " + reader;
    assertThat(hasRanges(MADE.planInParts(sql, JoinMode.HASH, FILES))).isFalse();
  }

  /**
   * Rule T7 must not mix the ranges of two samples, nor the edges of one order of ties with the
   * rows of another.
   */
  @Test
  void stagesThatMayDifferAreNotReproducible() throws SQLException {
    assertThat(divided("SELECT rank() OVER (ORDER BY few) FROM events", JoinMode.HASH).stages())
        .filteredOn(stage -> stage.sql().contains("random") || stage.sql().contains("row_number"))
        .hasSize(2)
        .noneMatch(StagePlan::deterministic);
  }

  @Test
  void partitionsOfNanAndOfBothZerosFindTheirEdges() throws SQLException, IOException {
    String sql =
        "SELECT id, "
            + OF_ROWS
            + " FROM events WINDOW w AS (PARTITION BY odd ORDER BY id) ORDER BY id";
    assertThat(MADE.answer(divided(sql, JoinMode.HASH))).isEqualTo(MADE.plain(sql));
  }

  @Test
  void allBranchesOfAUnionCountForItsPartitions() throws SQLException {
    String sql =
        """
        SELECT sum(n) FROM (SELECT rank() OVER (PARTITION BY who ORDER BY id) AS n
        FROM (SELECT 0 AS who, id FROM events UNION ALL SELECT few, id FROM events))
        """;
    assertThat(hasRanges(MADE.planInParts(sql, JoinMode.HASH, FILES))).isFalse();
  }

  @Test
  void rowsThatOneTaskWouldSortAgainGetNoRanges() throws SQLException {
    String sql = "SELECT id FROM events QUALIFY lag(id) OVER (ORDER BY id) IS NOT NULL";
    assertThat(hasRanges(MadeTables.plan(MADE.request(sql, JoinMode.HASH, FILES)))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"2, 2e7, false", "7, 2e7, true", "7, 2e5, false", "2, 2e9, true"})
  void rangesAreForManyRowsAndTasks(int slots, double rows, boolean divided)
      throws SQLException, IOException {
    String sql =
        "SELECT sum(n * id) FROM (SELECT id, rank() OVER (ORDER BY seen) AS n FROM events)";
    assertThat(hasRanges(MADE.answerAsIf(sql, slots, Map.of("events", rows)))).isEqualTo(divided);
  }

  private static void answersByRanges(
      String sql, Function<List<List<String>>, Consumer<List<? extends List<String>>>> same)
      throws SQLException, IOException {
    List<List<String>> expected = MADE.plain(sql);
    for (JoinMode mode : List.of(JoinMode.HASH, JoinMode.BROADCAST)) {
      assertThat(MADE.run(divided(sql, mode), mode == JoinMode.HASH))
          .as("%s", mode)
          .satisfies(same.apply(expected));
    }
  }

  private static QueryPlan divided(String sql, JoinMode mode) throws SQLException {
    QueryPlan plan = MADE.planInParts(sql, mode, mode == JoinMode.HASH ? FILES : 4);
    assertThat(hasRanges(plan)).as("ranges in mode %s", mode).isTrue();
    assertThat(plan.stages())
        .noneMatch(stage -> stage.sql().contains(" OVER (") && stage.tasks() == 1);
    return plan;
  }

  private static boolean hasRanges(QueryPlan plan) {
    return plan.stages().stream().anyMatch(stage -> stage.sql().contains("create_sort_key"));
  }
}
