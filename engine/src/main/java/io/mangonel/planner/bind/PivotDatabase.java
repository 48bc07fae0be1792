package io.mangonel.planner.bind;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.PlanningDatabase;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.source.FileFormats;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A second DuckDB, in which a PIVOT finds its columns. The planning database would read all columns
 * of a view for that, because it lacks most optimizers, and they cannot be turned on for one
 * connection. It opens at its first use, and is thread-safe.
 */
final class PivotDatabase implements AutoCloseable {

  /** Only the planning database has the memory for the buffers of many JSON files. */
  private static final Set<String> READERS = Set.of(FileFormats.PARQUET, FileFormats.CSV);

  private record Opened(PlanningDatabase database, Scopes scopes) {}

  private final List<Path> directories;
  private final RetiredObjects retired = new RetiredObjects();
  private @Nullable Opened opened;
  private boolean closed;

  PivotDatabase(List<Path> directories) {
    this.directories = List.copyOf(directories);
  }

  /** A question about a statement, on a connection that has its settings and definitions. */
  interface Question<T> {
    T ask(PlanningConnection connection) throws SQLException;
  }

  /**
   * Asks here about a PIVOT, and otherwise on the usual connection. This database has no shadow
   * tables, so all files must be read in place.
   */
  <T> T ask(
      Prepared statement, StatementContext context, PlanningConnection usual, Question<T> question)
      throws RejectedException, SQLException {

    if (statement.parsed().serializable()
        || !statement.viewed().isEmpty()
        || !statement.tables().values().stream()
            .map(TableSource::function)
            .allMatch(READERS::contains)) {
      return question.ask(usual);
    }
    Opened here = open();
    long use = retired.begin();
    try (PlanningConnection connection = here.database.connect()) {
      for (String drop : retired.takeUnused()) {
        connection.execute(drop);
      }
      statement.apply(connection, context.settings());
      List<String> unused = new ArrayList<>();
      connection.searchIn(here.scopes.enter(statement.executableScope(), unused));
      unused.stream().map(Scopes::drop).forEach(retired::add);
      return question.ask(connection);
    } finally {
      retired.end(use);
    }
  }

  private synchronized Opened open() throws SQLException {
    if (closed) {
      throw new SQLException("the planning database was closed: try again");
    }
    if (opened == null) {
      PlanningDatabase database = PlanningDatabase.open(directories);
      opened = new Opened(database, new Scopes(database));
      database.enableAllOptimizers();
    }
    return opened;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (opened != null) {
      opened.database.close();
    }
  }
}
