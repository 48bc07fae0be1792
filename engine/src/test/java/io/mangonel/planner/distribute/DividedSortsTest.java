package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each task sorts one range of a large answer, and the parts together have DuckDB's order. */
class DividedSortsTest {
  private static final int FILES = 7;
  private static final int ROWS = 14_000;

  @RegisterExtension
  static final MadeTables MADE =
      new MadeTables(
          FILES,
          Map.of(
              "codes",
              "SELECT i, if(i % 9 = 0, 'none', i::VARCHAR) AS code FROM range({f}, 42000, 7) r(i)",
              "events",
              """
              SELECT i * 7919 % 14000 AS id, i AS rising, nullif(i % 4, 3)::TINYINT AS kind,
                TIMESTAMP '2024-01-01' + to_minutes(nullif(id % 900, 7)) AS seen,
                nullif(i % 90 / 4 - 9, 1)::DECIMAL(7, 2) AS price,
                ['', 'a', 'a' || chr(0), 'a' || chr(1), 'ab', 'B', 'é', '😀', NULL][1 + i % 9] AS title,
                [0.0, -(0.0::DOUBLE), 'nan'::DOUBLE, '-inf'::DOUBLE, -1.5, NULL][1 + i % 6] AS odd,
                (make_timestamp_ns(nullif(id % 2000, 5) - 1000) || 'Z')::TIMESTAMPTZ_NS AS instant,
                range(i % 3) AS tags
              FROM range({f} * 2000, {f} * 2000 + 2000) r(i)\
              """));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM events ORDER BY id",
        "SELECT id FROM events ORDER BY kind DESC, title NULLS FIRST, rising DESC",
        "SELECT id FROM events ORDER BY title DESC NULLS FIRST, encode(title), id",
        "SELECT id FROM events ORDER BY odd, odd::FLOAT DESC, id",
        "SELECT id, title FROM events ORDER BY price DESC NULLS FIRST, id",
        "SELECT id + 1 FROM events WHERE kind = 1 ORDER BY seen::TIME, seen::TIMESTAMPTZ DESC, -id",
        "SELECT id FROM events ORDER BY instant DESC NULLS FIRST, id",
        "SELECT id FROM events ORDER BY instant::TIMESTAMP_NS, id",
        "SELECT kind FROM events ORDER BY kind > 0, kind",
        "SELECT id FROM events ORDER BY md5(id::VARCHAR)::UUID",
        "SELECT id FROM events WHERE id < 3 ORDER BY id DESC",
        "SELECT id FROM events WHERE odd = 7 ORDER BY id",
        "SELECT id // 2 AS pair, median(rising) AS mid FROM events GROUP BY 1 ORDER BY mid DESC, pair",
        "SELECT id FROM (FROM events ORDER BY id) WHERE random() < 2",
        "SELECT a.id, b.tags FROM events a JOIN events b ON a.id = b.rising ORDER BY b.seen, a.id",
        "WITH e AS MATERIALIZED (FROM events) SELECT id FROM e UNION ALL SELECT -id FROM e ORDER BY 1",
        "SELECT id, rank() OVER (PARTITION BY seen ORDER BY id) AS r FROM events ORDER BY r, id"
      })
  void thePartsHaveDuckDbsOrder(String sql) throws SQLException, IOException {
    List<List<String>> expected = MADE.plain(sql);
    for (JoinMode mode : List.of(JoinMode.AUTO, JoinMode.HASH)) {
      for (int tasks : List.of(2, FILES)) {
        QueryPlan plan = MADE.planInParts(sql, mode, tasks);

        assertThat(plan.parts()).isEqualTo(tasks);
        assertThat(MADE.run(plan, tasks > 2)).as("%s in %s tasks", mode, tasks).isEqualTo(expected);
      }
    }
  }

  /** Rows that are drawn anew for the sample and for each range would be lost or doubled. */
  @ParameterizedTest
  @ValueSource(strings = {"random()", "uuid()"})
  void aVolatileKeyIsEvaluatedOnce(String key) throws SQLException, IOException {
    QueryPlan plan = MADE.planInParts("SELECT id FROM events ORDER BY " + key, JoinMode.AUTO, 3);

    assertThat(plan.parts()).isEqualTo(3);
    assertThat(MADE.answer(plan)).hasSize(ROWS).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id FROM events ORDER BY tags, id",
        "SELECT id FROM events ORDER BY to_days(kind), id",
        "SELECT id FROM events ORDER BY id LIMIT 9000 OFFSET 3",
        "SELECT id, row_number() OVER () FROM (FROM events ORDER BY id)",
        "SELECT id // 2 AS pair, sum(rising) AS total FROM events GROUP BY 1 ORDER BY total DESC, pair"
      })
  void otherSortsEndInOneTask(String sql) throws SQLException, IOException {
    QueryPlan plan = MADE.planInParts(sql, JoinMode.AUTO, 3);

    assertThat(plan.parts()).isOne();
    assertThat(MADE.answer(plan)).isEqualTo(MADE.plain(sql));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ORDER BY id",
        "ORDER BY rising DESC",
        "ORDER BY kind",
        "WHERE rising < 2000 OR rising % 50 = 0 ORDER BY rising"
      })
  void rangesAreEvenWhateverTheKeys(String rest) throws SQLException, IOException {
    QueryPlan plan = MADE.planInParts("SELECT id FROM events " + rest, JoinMode.HASH, FILES);
    StagePlan shuffle = plan.stages().get(plan.stages().size() - 2);
    String task = ((StageOutput.Shuffle) shuffle.output()).carrier().getLast().name();
    List<String> tasks = MADE.column(plan, shuffle.id(), task);

    assertThat(tasks.stream().collect(Collectors.groupingBy(each -> each, Collectors.counting())))
        .hasSize(FILES)
        .allSatisfy(
            (_, rows) -> assertThat(rows * FILES / (double) tasks.size()).isBetween(0.9, 1.1));
  }

  @Test
  void aLargeTableIsSampledFromLowLotsOfTheRowsThatItsFilterKeeps()
      throws SQLException, IOException {
    String sql =
        "SELECT code::INTEGER AS n FROM codes WHERE i % 9 + len(md5(code)) > 32 ORDER BY n";
    QueryPlan plan = MADE.planInParts(sql, JoinMode.HASH, 2);
    StagePlan shuffle = plan.stages().get(plan.stages().size() - 2);
    String task = ((StageOutput.Shuffle) shuffle.output()).carrier().getLast().name();
    List<String> tasks = MADE.column(plan, shuffle.id(), task);

    assertThat(plan.stages()).anyMatch(stage -> stage.sql().contains(Barrier.FUNCTION));
    assertThat(Collections.frequency(tasks, "0") / (double) tasks.size()).isBetween(0.45, 0.55);
    assertThat(MADE.answer(plan)).isEqualTo(MADE.plain(sql));
  }

  /** A lost stage is then made again for the tasks that need it, and the others keep their rows. */
  @Test
  void everyAttemptFindsTheSameRanges() throws SQLException {
    for (JoinMode mode : JoinMode.values()) {
      List<StagePlan> stages = MADE.planInParts("FROM events ORDER BY odd", mode, 3).stages();

      assertThat(stages.subList(0, stages.size() - 1))
          .isNotEmpty()
          .allMatch(StagePlan::deterministic);
    }
  }

  @Test
  void aSmallAnswerIsSortedByOneTask() throws SQLException {
    assertThat(MADE.plan("FROM events ORDER BY id").parts()).isOne();
  }
}
