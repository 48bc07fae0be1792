package io.mangonel.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.stage.PlanText;
import io.mangonel.planner.stage.QueryPlan;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans depend on the memory of a task, and on the length of the texts that it must hold. */
class MemoryPlansTest {
  private static final long PLENTY = 64L << 30;
  private static final long LITTLE = 32L << 20;
  private static final String SORTED_JOIN =
      "SELECT max(hash(a.%1$s, b.%1$s)) FROM 'events.parquet' a JOIN 'users.parquet' b ON a.i = b.i";

  @TempDir static Path directory;
  private static Planner planner;

  /** Both tables are sorted by {@code i}. A text has some 160 bytes, and compresses to a few. */
  @BeforeAll
  static void write() throws SQLException {
    String copy =
        "COPY (SELECT i, (hash(i) %% 1000000 * 4)::BIGINT AS other, i %% 7 AS small,"
            + " repeat('x', 150) || i AS text FROM range(0, 4000000, %s) r(i))"
            + " TO '%s/%s.parquet' (ROW_GROUP_SIZE 8192)";
    PlannerFiles.execute(copy.formatted(1, directory, "events"));
    PlannerFiles.execute(copy.formatted(4, directory, "users"));
    planner = Planner.open(List.of(directory));
  }

  @AfterAll
  static void close() {
    planner.close();
  }

  private static QueryPlan plan(String sql, int executors, int slots, long taskBytes) {
    var settings = new TreeMap<>(Map.of(SessionSettings.TASK_MEMORY, Long.toString(taskBytes)));
    var request = new PlanRequest(sql, settings, List.of(), directory.toString(), executors, slots);
    return ((PlanResult.Query) planner.plan(request)).plan();
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 1", "1, 3, 1", "2, 2, 2", "3, 3, 3"})
  void aJoinThatWouldSpillGetsSeveralTasksForEachSlot(int executors, int slots, int usualTasks) {
    String sql = SORTED_JOIN.formatted("text");
    assertThat(plan(sql, executors, slots, PLENTY).width()).isEqualTo(usualTasks);

    QueryPlan plan = plan(sql, executors, slots, LITTLE);
    assertThat(plan.width()).isBetween(8, 32);
    assertThat(plan.width() % slots).isZero();
    assertThat(plan.stages()).as(PlanText.of(plan)).hasSize(2);
  }

  @Test
  void soDoRowsThatAreDistinctAlready() {
    String sql =
        "SELECT max(hash(other, text)) FROM (SELECT DISTINCT other, text FROM 'events.parquet')";
    assertThat(plan(sql, 2, 2, PLENTY).width()).isEqualTo(2);

    QueryPlan plan = plan(sql, 2, 2, 2 * LITTLE);
    assertThat(plan.width()).isGreaterThanOrEqualTo(8);
    assertThat(plan.stages().getFirst().sql()).doesNotContain("DISTINCT");
  }

  /** A task memory of 0 says that an earlier plan has run out of it. */
  @ParameterizedTest
  @CsvSource({
    "SELECT max(m) FROM (SELECT median(i) AS m FROM 'events.parquet' GROUP BY other), 128",
    "SELECT max(m) FROM (SELECT median(n) AS m FROM (SELECT median(i) AS n FROM 'events.parquet'"
        + " GROUP BY other) GROUP BY n), 64"
  })
  void severalShufflesGetFewerTasksForTheSakeOfTheirFiles(String sql, int expected) {
    assertThat(plan(sql, 2, 128, 0).width()).isEqualTo(expected);
  }

  @Test
  void aFilteredSortIsPricedByTheRowsThatAreKept() {
    String sql =
        "COPY (FROM 'events.parquet' WHERE other < 4000 ORDER BY other) TO 'sorted' (FORMAT parquet)";
    assertThat(plan(sql, 2, 2, LITTLE).width()).isEqualTo(plan(sql, 2, 2, PLENTY).width());
  }

  @Test
  void theSameRowsFitWithoutTheirTexts() {
    assertThat(plan(SORTED_JOIN.formatted("small"), 2, 2, 2 * LITTLE).width()).isEqualTo(2);
    assertThat(plan(SORTED_JOIN.formatted("text"), 2, 2, 2 * LITTLE).width()).isGreaterThan(2);
  }

  @Test
  void theOneTaskOfASingleExecutorHasTheMemoryOfAllSlots() {
    assertThat(plan(SORTED_JOIN.formatted("text"), 1, 16, LITTLE).width()).isOne();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 1, 1 << 20})
  void theTasksAreBoundedHoweverLittleTheMemoryIs(long taskBytes) {
    assertThat(plan(SORTED_JOIN.formatted("text"), 2, 2, taskBytes).width()).isBetween(2, 128);
  }

  @Test
  void aSmallExcessIsLeftToDuckDb() {
    assertThat(plan(SORTED_JOIN.formatted("text"), 2, 2, 4 * LITTLE).width()).isEqualTo(2);
  }

  @Test
  void aCopyByPartitionsGetsNoMoreFiles() {
    String sql =
        "COPY (SELECT a.small, a.text, b.text AS other FROM 'events.parquet' a"
            + " JOIN 'users.parquet' b ON a.i = b.i) TO 'out/' (FORMAT parquet%s)";
    assertThat(plan(sql.formatted(""), 2, 2, LITTLE).width()).isGreaterThan(2);
    assertThat(plan(sql.formatted(", PARTITION_BY small"), 2, 2, LITTLE).width()).isEqualTo(2);
  }

  @Test
  void manyGroupsGetMoreTasksAndFewDoNot() {
    String sql = "SELECT max(n) FROM (SELECT count(*) AS n FROM 'events.parquet' GROUP BY %s)";
    assertThat(plan(sql.formatted("text"), 8, 8, LITTLE).width()).isGreaterThan(8);
    assertThat(plan(sql.formatted("small"), 8, 8, LITTLE).width()).isLessThanOrEqualTo(8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"max(hash(a.i, b.text))", "a.i, b.text"})
  void aSideThatNoTaskCanHoldIsNotGivenToEach(String columns) {
    String sql =
        "SELECT " + columns + " FROM 'events.parquet' a JOIN 'users.parquet' b ON a.other = b.i";
    assertThat(PlanText.of(plan(sql, 2, 2, PLENTY))).doesNotContain("its partition of stage");
    assertThat(PlanText.of(plan(sql, 2, 2, LITTLE)))
        .contains("its partition of stage")
        .doesNotContain("all in each task");
  }

  @Test
  void aGuessBuysMoreTasksOnlyIfTheyCostLittle() {
    String sql =
        "SELECT max(hash(a.i, b.text)) FROM 'events.parquet' a JOIN 'users.parquet' b ON a.%s = b.i";
    String unknown = " WHERE a.small + b.small > 0";
    assertThat(plan(sql.formatted("other"), 2, 2, LITTLE).width()).isGreaterThan(2);
    assertThat(plan(sql.formatted("other") + unknown, 2, 2, LITTLE).width()).isEqualTo(2);
    assertThat(plan(sql.formatted("i") + unknown, 2, 2, LITTLE).width()).isGreaterThan(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT DISTINCT small FROM 'events.parquet'",
        "SELECT count(*) FROM (SELECT DISTINCT other, other + small FROM 'events.parquet')",
        "SELECT small FROM 'events.parquet' UNION SELECT small FROM 'users.parquet'",
        "SELECT max(n) FROM (SELECT count(*) AS n FROM 'events.parquet' GROUP BY right(text, 2))",
        "SELECT max(n) FROM (SELECT count(*) AS n FROM 'events.parquet' a JOIN 'users.parquet' b"
            + " ON a.i // 2 = b.i // 2 GROUP BY a.other, b.other)"
      })
  void aMereBoundBuysNone(String sql) {
    assertThat(plan(sql, 8, 8, LITTLE / 8).width()).isEqualTo(plan(sql, 8, 8, PLENTY).width());
  }
}
