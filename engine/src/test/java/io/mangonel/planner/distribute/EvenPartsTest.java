package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.read.ReadOutcome;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tasks of a scan get equal shares of the rows that its filter keeps. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EvenPartsTest {
  private static final int FILE_ROWS = 48 * 2_048;

  @TempDir static Path directory;
  private Planning planning;
  private Database executor;

  /** Three files with a row for each hour; {@code one} is the first of them. */
  @BeforeAll
  void write() throws SQLException, IOException {
    executor = new Database();
    List<Path> files = new ArrayList<>();
    for (int file = 0; file < 3; file++) {
      files.add(directory.resolve(file + ".parquet"));
      executor.execute(
          """
          COPY (SELECT i, hash(i) AS v, TIMESTAMP '1960-01-01' + to_hours(i) AS t, t::DATE AS d,
                  t AT TIME ZONE 'UTC' AS z FROM range(%s, %s) r(i))
          TO '%s' (ROW_GROUP_SIZE 2048)\
          """
              .formatted(file * FILE_ROWS, (file + 1) * FILE_ROWS, files.getLast()));
    }
    planning = new Planning(new TreeMap<>(Map.of("three", files, "one", files.subList(0, 1))));
  }

  @AfterAll
  void close() throws SQLException {
    planning.close();
    executor.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          three | true
          three | i < 90000
          three | d BETWEEN DATE '1972-01-01' AND DATE '1980-01-01'
          three | t >= TIMESTAMP '1984-01-01 00:00:00.5'
          three | z < TIMESTAMPTZ '1969-01-01 00:00:00+02'
          one   | t >= TIMESTAMP '1966-01-01' AND t < TIMESTAMP 'infinity'
          """)
  void twoTasksKeepEquallyManyRows(String table, String filter) throws SQLException, IOException {
    String sql = "SELECT count(*), max(v) FROM " + table + " WHERE " + filter;
    QueryPlan plan = plan(sql, 2);
    StagePlan scan = plan.stages().getFirst();
    long all = Long.parseLong(planning.plain(sql).getFirst().getFirst());
    for (int task = 0; task < 2; task++) {
      String kept = executor.column(TaskSql.select(scan, task, Map.of())).getFirst();
      assertThat(Double.parseDouble(kept) / all).as("task %s", task).isBetween(0.35, 0.65);
    }
    for (int tasks = 2; tasks <= 7; tasks++) {
      Path work = Files.createTempDirectory(directory, "work");
      assertThat(new StageRunner(executor, work, false).run(plan(sql, tasks)))
          .isEqualTo(planning.plain(sql));
    }
  }

  /** The bounds of timestamps are rounded, so they prove no range. */
  @ParameterizedTest
  @CsvSource({"i,true", "t,false", "z,false"})
  void onlyExactKeysAreCutIntoRanges(String key, boolean cut) throws SQLException {
    QueryPlan plan = plan("SELECT " + key + ", max(v) FROM three GROUP BY 1", 3);
    var scan = (StageInput.Scan) plan.stages().getFirst().inputs().getFirst();
    assertThat(scan.cut() != null).isEqualTo(cut);
  }

  private QueryPlan plan(String sql, int tasks) throws SQLException {
    var relation = ((ReadOutcome.Plan) planning.read(sql)).relation();
    var request = Planning.request(relation, planning.tables(), tasks, JoinMode.BROADCAST);
    return ((DistributeOutcome.Stages) QueryDistributor.distribute(request)).plan();
  }
}
