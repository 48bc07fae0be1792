package io.mangonel.executor.task;

import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.input.CopyCache;
import io.mangonel.planner.database.DuckDbError;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskTerms;
import io.mangonel.planner.table.TableCache;
import io.mangonel.planner.table.TableException;
import io.mangonel.shuffle.ShuffleReader.LocalInput;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the queries of dynamic filters, each with inputs of its own. Such a query may meet an error
 * that its stage does not, so only the stage's errors are reported.
 */
record FilterQueries(
    DuckDbEngine engine, LimitedEngines engines, CopyCache copies, TableCache tables) {
  private static final Logger LOG = LoggerFactory.getLogger(FilterQueries.class);

  /**
   * Returns the values in a query's intervals, or nothing if it has failed.
   *
   * @throws IOException if an input cannot be fetched, for which the stage would wait again
   */
  Optional<RangeSet<FilterValue>> run(
      StagePlan query, TaskAttemptId id, List<LocalInput> inputs, TaskStop stop)
      throws IOException {
    try (var pinned = new PinnedInputs(query, id.partition(), copies, tables)) {
      if (pinned.changed().isPresent()) {
        return Optional.empty();
      }
      FilePlaces places;
      stop.waits();
      try {
        places = pinned.place(engine, stop, UnaryOperator.identity());
      } finally {
        stop.waited();
      }
      return Optional.of(intervals(new TaskQuery(query, id.partition(), inputs, places), id, stop))
          // A stop ends a pipe, which DuckDB takes for the end of its file.
          .filter(_ -> stop.reason().or(pinned::changed).isEmpty() && !pinned.grewInPlace());
    } catch (SQLException | TableException failed) {
      LOG.debug("a dynamic filter of task {} failed, so its scan stays whole", id, failed);
      return Optional.empty();
    }
  }

  private RangeSet<FilterValue> intervals(TaskQuery query, TaskAttemptId id, TaskStop stop)
      throws SQLException, IOException {
    RangeSet<FilterValue> values = TreeRangeSet.create();
    try (var loan = engines.borrow(id.job(), TaskTerms.of(query.plan()), stop)) {
      var session = loan.engine().connect(new IdleConnections.Setup(query.settings(engine), false));
      try (session) {
        String select = query.prepare(session, stop);
        try (Statement statement = stop.statement(session.connection());
            ResultSet rows = statement.executeQuery(select)) {
          while (rows.next()) {
            FilterValue.between(rows.getObject(1), rows.getObject(2)).ifPresent(values::add);
          }
        } finally {
          stop.runs(null);
        }
        session.markSucceeded();
        if (stop.reason().isEmpty() && Traces.areNone(query.plan(), query.places())) {
          session.markUnchanged();
        }
      } catch (SQLException failed) {
        session.replaceIfFatal(DuckDbError.of(failed));
        throw failed;
      }
    }
    return values;
  }
}
