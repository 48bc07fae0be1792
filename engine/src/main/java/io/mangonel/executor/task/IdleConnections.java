package io.mangonel.executor.task;

import io.mangonel.planner.stage.EngineSettings;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.duckdb.DuckDBConnection;

/**
 * The connections of one DuckDB that wait for a task. Turning a profiler on, or setting a time
 * zone, takes as long as a small task, so it is done once for many. Not thread-safe.
 */
final class IdleConnections {
  /**
   * So many are kept for look-ups, and so many with settings for other stages. Plain ones need no
   * limit, because they are no more than the tasks that ran at once.
   */
  static final int SET_UP_MAX = 16;

  /**
   * What tells a connection from a new one. It serves only tasks that ask for the same.
   *
   * @param settings the statements that have changed it
   * @param forLookUps whether it uses its {@link PreparedLookUps}
   */
  record Setup(List<String> settings, boolean forLookUps) {
    static final Setup PLAIN = new Setup(List.of(), false);

    Setup {
      settings = List.copyOf(settings);
    }

    /** A variable's value may be large or secret. */
    boolean mayBeKept() {
      return settings.stream().allMatch(EngineSettings::isSetStatement);
    }
  }

  record Entry(DuckDBConnection connection, Setup setup, PreparedLookUps prepared) {
    Entry(DuckDBConnection connection, Setup setup) {
      this(connection, setup, new PreparedLookUps(connection));
    }
  }

  /** The one that was used last is at the front. */
  private final Deque<Entry> entries = new ArrayDeque<>();

  boolean has(Setup setup) {
    return find(setup).isPresent();
  }

  Optional<Entry> take(Setup setup) {
    Optional<Entry> found = find(setup);
    found.ifPresent(entries::remove);
    return found;
  }

  private Optional<Entry> find(Setup setup) {
    return entries.stream().filter(entry -> entry.setup.equals(setup)).findFirst();
  }

  /** Adds a connection, and closes the one that was idle longest if they are too many. */
  void add(Entry entry) throws SQLException {
    entries.push(entry);
    List<Entry> rivals =
        entries.stream()
            .filter(each -> each.setup.forLookUps == entry.setup.forLookUps)
            .filter(each -> !each.setup.equals(Setup.PLAIN))
            .toList();
    if (rivals.size() > SET_UP_MAX) {
      entries.remove(rivals.getLast());
      rivals.getLast().connection.close();
    }
  }

  void closeAll() throws SQLException {
    while (!entries.isEmpty()) {
      entries.pop().connection.close();
    }
  }
}
