package io.mangonel.executor.warmup;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.input.FilePin;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StageOutput.Partitioning;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stages as the planner makes them, over one table. An executor's Java depends on their inputs,
 * outputs and types, and not on their SQL, so that is as short as it can be.
 */
final class PracticeStages {
  static final int ROWS = 20;

  private static final String PARTITION = "CAST(hash(c0) % 1 AS INTEGER)";

  private static final List<Column> COLUMNS =
      List.of(
          new Column("c0", "BIGINT"),
          new Column("c1", "VARCHAR"),
          new Column("c2", "DECIMAL(15,2)"),
          new Column("c3", "DATE"),
          new Column("c4", "DOUBLE"),
          new Column("c5", "INTEGER"));

  private PracticeStages() {}

  /** Returns the stage whose output is the table. */
  static StagePlan table() {
    String sql =
        """
        SELECT i AS c0, 'note ' || i AS c1, (i / 4)::DECIMAL(15, 2) AS c2,
          DATE '2024-01-01' + i::INTEGER AS c3, i / 3 AS c4, nullif(i, 1)::INTEGER AS c5
        FROM range(%s) r(i)
        """
            .formatted(ROWS);
    return stage(0, sql, List.of(), shuffle(new Partitioning.None()));
  }

  /** Returns a scan, a stage behind a shuffle, and an answer. Each reads the one ahead of it. */
  static List<StagePlan> query(FilePin table) {
    var rows = new FileSlice(table.path(), new RowRange(0, ROWS - 1));
    var byHash = new Partitioning.ByExpression(PARTITION, 1);
    return List.of(
        stage(0, "FROM \"t\" AS t0", List.of(scan(table, rows)), shuffle(byHash)),
        stage(
            1,
            "FROM \"s0\" AS t0",
            List.of(exchange(0, EdgeKind.HASH, PARTITION)),
            shuffle(new Partitioning.None())),
        stage(
            2,
            "FROM \"s1\" AS t0",
            List.of(exchange(1, EdgeKind.ALL, null)),
            new StageOutput.Result()));
  }

  /** Returns the only stage of a query for one row. */
  static StagePlan lookUp(FilePin table, int number) {
    return stage(
        0,
        "SELECT t0.c1 AS c0, t0.c2 AS c1 FROM \"t\" AS t0 WHERE t0.c0 = " + number % ROWS,
        List.of(scan(table, new FileSlice(table.path(), null))),
        new StageOutput.Result());
  }

  private static StagePlan stage(int id, String sql, List<StageInput> inputs, StageOutput output) {
    return new StagePlan(id, 1, List.of(), sql, inputs, output, true, ROWS);
  }

  private static StageInput scan(FilePin table, FileSlice slice) {
    return new StageInput.Scan(
        "t", TaskSql.READ_PARQUET, "", COLUMNS, List.of(List.of(slice)), List.of(table), null);
  }

  private static StageInput exchange(int stage, EdgeKind kind, @Nullable String partition) {
    return new StageInput.Exchange(
        "s" + stage,
        stage,
        kind,
        COLUMNS,
        COLUMNS.stream().map(Column::name).toList(),
        COLUMNS.stream().map(Column::type).toList(),
        partition);
  }

  private static StageOutput shuffle(Partitioning partitioning) {
    return new StageOutput.Shuffle(
        COLUMNS.stream().map(each -> new StageOutput.Carrier(each.name(), each.name())).toList(),
        partitioning);
  }
}
