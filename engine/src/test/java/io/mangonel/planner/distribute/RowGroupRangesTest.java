package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.apache.parquet.format.RowGroup;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tasks select their parts of a Parquet file by the numbers of its row groups. */
class RowGroupRangesTest {
  private static final int GROUPS = 160;
  private static final String LOG =
      """
      SELECT i AS id, 'tenant' || i // 4096 + 10 AS tenant, hash(i) %% 1000 AS visitor,
        i %% 7 AS a, i %% 11 AS b, md5(i::VARCHAR) AS note %s FROM range(160 * 2048 - 5) r(i)
      """;
  private static final String DEALT = "tenant BETWEEN 'tenant40' AND 'tenant50'";

  @TempDir static Path directory;
  @TempDir static Path work;
  private static PlannedFiles planned;

  @BeforeAll
  static void write() throws SQLException, IOException {
    planned = new PlannedFiles(directory, work);
    log("log", "");
    log("gaps", "");
    Footers.change(
        directory.resolve("gaps.parquet"),
        footer -> {
          for (int at : List.of(GROUPS, GROUPS / 2, GROUPS / 2, 7, 0)) {
            RowGroup empty = Footers.groups(footer).getFirst().deepCopy().setNum_rows(0);
            Footers.chunks(empty).forEach(chunk -> chunk.setNum_values(0).unsetStatistics());
            Footers.groups(footer).add(at, empty);
          }
        });
    copy("FROM (" + LOG.formatted("") + ") LIMIT 10", "small");
  }

  @AfterAll
  static void close() throws SQLException {
    planned.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT count(*) FROM %s WHERE a = 1",
        "SELECT min(id), max(id), count(*), sum(a) FROM %s",
        "SELECT min(id), max(id), count(*) FROM %s WHERE id > 5000",
        "SELECT min(id), max(id), count(*) FROM %s WHERE " + DEALT,
        "SELECT visitor, count(*), sum(id) FROM %s WHERE " + DEALT + " GROUP BY 1",
        "FROM %s ORDER BY note LIMIT 5",
        "FROM %s WHERE " + DEALT + " ORDER BY note LIMIT 5",
        "FROM %s WHERE " + DEALT + " QUALIFY row_number() OVER (PARTITION BY a ORDER BY note) = 1",
        "SELECT count(*) FROM (FROM %s WHERE " + DEALT + " LIMIT 30000)",
        "SELECT count(*), sum(x.id) FROM %1$s x JOIN %1$s y USING (note) WHERE x." + DEALT,
        "SELECT sum(a) FROM %1$s WHERE id > (SELECT avg(id)::BIGINT + 50000 FROM %1$s)"
      })
  void everyRowIsReadOnce(String form) throws SQLException, IOException {
    for (String table :
        List.of(
            "'{dir}/log.parquet'",
            "'{dir}/gaps.parquet'",
            "read_parquet(['{dir}/small.parquet', '{dir}/gaps.parquet'], union_by_name = true)",
            "read_parquet('{dir}/log.parquet', filename = true, file_row_number = true)")) {
      assertThat(planned.answersAsDuckDb(form.formatted(table))).as(table).isTrue();
    }
  }

  /** This also notices a DuckDB that no longer skips by these filters, or numbers otherwise. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"a = 1 | WHERE file_row_group_number", "note < 'f' AND " + DEALT + " | substring("})
  void aTaskScansOnlyItsRowGroups(String condition, String form) throws SQLException {
    StagePlan stage =
        planned
            .plan("SELECT sum(b) FROM '{dir}/log.parquet' WHERE " + condition)
            .stages()
            .getFirst();
    for (int task = 0; task < 2; task++) {
      String select =
          TaskSql.select(stage.withSql("SELECT sum(b) FROM \"log\" AS t0"), task, Map.of());

      assertThat(select).contains(form).containsOnlyOnce("read_parquet");
      assertThat(planned.plain().rows("EXPLAIN ANALYZE " + select).toString())
          .contains("Row Groups Scanned: %s / %s".formatted(GROUPS / 2, GROUPS));
    }
  }

  @Test
  void anExecutorThatKnowsNoRowGroupsFindsTheSameRows() throws SQLException, IOException {
    String sql =
        "SELECT a, count(*), sum(id) FROM '{dir}/gaps.parquet' WHERE " + DEALT + " GROUP BY 1";
    QueryPlan plan = planned.plan(sql);
    StagePlan named = plan.stages().getFirst();
    StagePlan plain =
        named.withInputs(
            List.of(
                ((StageInput.Scan) named.inputs().getFirst())
                    .withRanges((_, range) -> new RowRange(range.first(), range.last()))));

    for (int task = 0; task < 2; task++) {
      String byRows = TaskSql.select(plain, task, Map.of());
      assertThat(byRows).doesNotContain("file_row_group_number");
      assertThat(planned.plain().rows(TaskSql.select(named, task, Map.of())))
          .isNotEmpty()
          .satisfies(SameRows.as(planned.plain().rows(byRows)));
    }
  }

  /** A stored column takes the place of DuckDB's own, also in a file that is not the first. */
  @ParameterizedTest
  @CsvSource({
    "file_row_group_number, true",
    "File_Row_Group_Number, true",
    "FILE_ROW_NUMBER, false"
  })
  void aColumnWithTheNameOfAPositionLosesNoRows(String column, boolean divided)
      throws SQLException, IOException {
    log(column, ", nullif(i % 3, 0) AS " + column);

    for (String files :
        List.of("'{dir}/%s.parquet'", "'{dir}/small.parquet', '{dir}/%s.parquet'")) {
      String from = " FROM read_parquet([" + files.formatted(column) + "])";
      assertThat(planned.answersAsDuckDb("SELECT count(*), sum(a)" + from)).isEqualTo(divided);
      planned.answersAsDuckDb("SELECT count(*), sum(a)" + from + " WHERE " + DEALT);
      planned.answersAsDuckDb("SELECT id" + from + " LIMIT 5 OFFSET 150000");
    }
  }

  private static void log(String name, String moreColumns) throws SQLException {
    copy(LOG.formatted(moreColumns), name);
  }

  private static void copy(String rows, String name) throws SQLException {
    planned
        .plain()
        .execute(
            "COPY (%s) TO '%s/%s.parquet' (ROW_GROUP_SIZE 2048)".formatted(rows, directory, name));
  }
}
