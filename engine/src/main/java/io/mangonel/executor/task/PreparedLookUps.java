package io.mangonel.executor.task;

import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.text.LookUp;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * The prepared statements of one connection, for look-ups that differ only in their keys. They save
 * the parsing. DuckDB binds and optimizes each run anew, with its keys and its present files.
 *
 * <p>{@code duckdb_prepared_statements()} would show them, so their connection is only for stages
 * that it {@linkplain #suits suits}. The planner prints no such call.
 */
final class PreparedLookUps {
  static final int SHAPES_MAX = 32;

  /** Preparing costs what several runs save, so a shape must have come this often. */
  static final int PLAIN_RUNS = 3;

  private static final int SQL_CHARACTERS_MAX = 4 << 10;

  private sealed interface Shape {
    record Counted(int runs) implements Shape {}

    record Prepared(PreparedStatement statement) implements Shape {}

    record Refused() implements Shape {}
  }

  private final Connection connection;
  private final LruCache<String, Shape> shapes = new LruCache<>(SHAPES_MAX);

  PreparedLookUps(Connection connection) {
    this.connection = connection;
  }

  /**
   * Returns whether a stage may be a look-up. Preparing opens its file once more, which a pipe of
   * text would not survive.
   */
  static boolean suits(StagePlan plan) {
    return plan.output() instanceof StageOutput.Result
        && plan.inputs().size() == 1
        && plan.inputs().getFirst() instanceof StageInput.Scan scan
        && scan.function().equals(TaskSql.READ_PARQUET);
  }

  /** Runs a query if it is a look-up that has come often enough. */
  Optional<ResultSet> query(String select, TaskStop stop) throws SQLException {
    LookUp lookUp = select.length() > SQL_CHARACTERS_MAX ? null : LookUp.of(select).orElse(null);
    if (lookUp == null || !(count(lookUp.compact()) instanceof Shape.Prepared(var statement))) {
      return Optional.empty();
    }
    bind(statement, lookUp.keys());
    stop.runs(statement);
    return Optional.of(FailedStatement.preparedQuery(statement, lookUp.compact()));
  }

  private Shape count(String sql) throws SQLException {
    Shape known = shapes.get(sql).orElse(new Shape.Counted(0));
    if (!(known instanceof Shape.Counted(int runs))) {
      return known;
    }
    Shape next = runs < PLAIN_RUNS ? new Shape.Counted(runs + 1) : prepare(sql);
    for (Shape gone : shapes.put(sql, next)) {
      if (gone instanceof Shape.Prepared(var statement)) {
        statement.close();
      }
    }
    return next;
  }

  private Shape prepare(String sql) {
    try {
      return new Shape.Prepared(connection.prepareStatement(sql));
    } catch (SQLException reportedByThePlainRun) {
      return new Shape.Refused();
    }
  }

  /** Each key gets the type that DuckDB gives its literal. */
  private static void bind(PreparedStatement statement, List<LookUp.Key> keys) throws SQLException {
    for (int i = 0; i < keys.size(); i++) {
      switch (keys.get(i)) {
        case LookUp.Key.Whole(long value) when value <= Integer.MAX_VALUE ->
            statement.setInt(i + 1, (int) value);
        case LookUp.Key.Whole(long value) -> statement.setLong(i + 1, value);
        case LookUp.Key.Text(String value) -> statement.setString(i + 1, value);
      }
    }
  }
}
