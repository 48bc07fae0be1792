package io.mangonel.executor.task;

import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskUsage;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the queries of one attempt's dynamic filters, each with inputs of its own. Such a query may
 * meet an error that its stage does not, so only the stage's errors are reported.
 */
final class FilterQueries {
  private static final Logger LOG = LoggerFactory.getLogger(FilterQueries.class);

  /** What all attempts of an executor share. */
  record Means(
      DuckDbEngine engine,
      LimitedEngines engines,
      CopyCache copies,
      TableCache tables,
      DecodedCache decoded) {}

  /** Reads the current row of an answer. */
  @FunctionalInterface
  interface RowReader<T> {
    T read(ResultSet row) throws SQLException;
  }

  private final Means means;
  private final TaskAttemptId id;
  private final List<LocalInput> exchanged;
  private final TaskStop stop;
  private TaskUsage usage = new TaskUsage(0, 0, 0);

  FilterQueries(Means means, TaskAttemptId id, List<LocalInput> exchanged, TaskStop stop) {
    this.means = means;
    this.id = id;
    this.exchanged = exchanged;
    this.stop = stop;
  }

  /** Returns what is known of the files of snapshots, with those that its queries have read. */
  TableCache tables() {
    return means.tables;
  }

  /** Returns what all queries so far have used. */
  TaskUsage usage() {
    return usage;
  }

  /**
   * Returns the rows of a query, or nothing if it has failed.
   *
   * @throws IOException if an input cannot be fetched, for which the stage would wait again
   */
  <T> Optional<List<T>> run(StagePlan query, RowReader<T> reader) throws IOException {
    return run(query, reader, UnaryOperator.identity(), _ -> 0);
  }

  /** As above, for a query of Parquet that reads so much that decoded tables pay for it. */
  <T> Optional<List<T>> runLong(StagePlan query, RowReader<T> reader) throws IOException {
    var asker = new TextDemand.Reader(id.job(), System.nanoTime(), means.copies, List.of());
    try (var reads = new DecodedReads(means.decoded, query, asker)) {
      Optional<List<T>> rows = run(query, reader, reads::into, reads::fileBytes);
      rows.ifPresent(_ -> reads.succeeded());
      return rows;
    }
  }

  private <T> Optional<List<T>> run(
      StagePlan query,
      RowReader<T> reader,
      UnaryOperator<FilePlaces> decoded,
      LongUnaryOperator decodedBytes)
      throws IOException {
    try (var pinned = new PinnedInputs(query, id.partition(), means.copies, means.tables)) {
      if (pinned.changed().isPresent()) {
        return Optional.empty();
      }
      FilePlaces places;
      stop.waits();
      try {
        places = pinned.place(means.engine, stop, decoded);
      } finally {
        stop.waited();
      }
      var placed = new TaskQuery(query, id.partition(), exchanged, places);
      return Optional.of(rows(placed, reader, decodedBytes))
          // A stop ends a pipe, which DuckDB takes for the end of its file.
          .filter(_ -> stop.reason().or(pinned::changed).isEmpty() && !pinned.grewInPlace());
    } catch (SQLException | TableException failed) {
      LOG.debug("a dynamic filter of task {} failed, so its scan stays whole", id, failed);
      return Optional.empty();
    }
  }

  private <T> List<T> rows(TaskQuery query, RowReader<T> reader, LongUnaryOperator decodedBytes)
      throws SQLException, IOException {
    List<T> all = new ArrayList<>();
    try (var loan = means.engines.borrow(id.job(), TaskTerms.of(query.plan()), stop)) {
      var session =
          loan.engine().connect(new IdleConnections.Setup(query.settings(means.engine), false));
      try (session) {
        String select = query.prepare(session, stop);
        try (Statement statement = stop.statement(session.connection());
            ResultSet rows = statement.executeQuery(select)) {
          while (rows.next()) {
            all.add(reader.read(rows));
          }
        } finally {
          stop.runs(null);
        }
        Optional.ofNullable(Profile.of(session.connection(), decodedBytes).usage())
            .ifPresent(used -> usage = usage.plus(used));
        query.succeededIn(session, stop);
      } catch (SQLException failed) {
        session.replaceIfFatal(DuckDbError.of(failed));
        throw failed;
      }
    }
    return all;
  }
}
