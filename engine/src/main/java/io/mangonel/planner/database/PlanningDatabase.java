package io.mangonel.planner.database;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.Wildcards;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import org.duckdb.DuckDBConnection;
import org.jspecify.annotations.Nullable;

/**
 * A private in-memory DuckDB that binds and optimises statements and runs none of them. It may read
 * the data directories only.
 */
public final class PlanningDatabase implements AutoCloseable {
  /** An allowed path at which no file can be. It stands for a target that DuckDB cannot reach. */
  public static final String NO_FILE = "/dev/null/target";

  /** The search path without views and macros, which a connection has when it is taken. */
  public static final String NO_DEFINITIONS = "memory.main";

  /** Schema of the tables that stand for files, with its database. */
  public static final String FILES = "memory.files";

  /**
   * The optimizers whose plans can be serialised and cut. The others draw conclusions from the rows
   * of a sample, or make operators that have no JSON form.
   */
  private static final Set<String> OPTIMIZERS =
      Set.of(
          "expression_rewriter",
          "filter_pullup",
          "filter_pushdown",
          "join_order",
          "deliminator",
          "cte_inlining",
          "top_n",
          "unnest_rewriter",
          "cte_filter_pusher",
          "outer_join_simplification");

  private static final long JSON_BUFFER_BYTES = 32L << 20;
  private static final int JSON_BUFFERS_MAX = 128;

  private final Connection root;
  private final List<PlanningConnection> all = new ArrayList<>();

  /** The one that was used last comes first: it mostly has the next statement's settings. */
  private final BlockingDeque<PlanningConnection> free =
      new LinkedBlockingDeque<>(PlannerLimits.CONNECTIONS + PlannerLimits.FURTHER_CONNECTIONS_MAX);

  private int added;
  private long bufferBytes;

  private final PlanningConnection builder;

  private PlanningDatabase(Connection root, List<Path> dataDirectories) throws SQLException {
    this.root = root;
    this.builder = new PlanningConnection(root);
    builder.execute("SET memory_limit = '" + PlannerLimits.MEMORY_MAX + "'");
    builder.execute("SET temp_directory = ''");
    builder.execute("SET enable_external_file_cache = false");
    builder.execute(Wildcards.allowing(dataDirectories));
    builder.execute("SET allowed_paths = [" + Sql.literal(NO_FILE) + "]");
    builder.execute("SET enable_external_access = false");
    builder.execute("CREATE SCHEMA " + FILES);
    builder.execute("SET disabled_optimizers = '" + String.join(",", disabled()) + "'");
    for (int i = 0; i < PlannerLimits.CONNECTIONS; i++) {
      Connection connection = ((DuckDBConnection) root).duplicate();
      free.add(new PlanningConnection(connection));
    }
    all.addAll(free);
  }

  public static PlanningDatabase open(List<Path> dataDirectories) throws SQLException {
    var properties = new Properties();
    properties.setProperty(
        "max_expression_depth", Integer.toString(EngineSettings.STATEMENT_DEPTH_MAX));
    properties.setProperty("autoinstall_known_extensions", "false");
    properties.setProperty("autoload_known_extensions", "false");
    Connection root = HelperDatabases.open(properties);
    NativeLibrary.deleteUnpacked();
    try {
      return new PlanningDatabase(root, dataDirectories);
    } catch (SQLException e) {
      root.close();
      throw e;
    }
  }

  private List<String> disabled() throws SQLException {
    return builder.rows("SELECT name FROM duckdb_optimizers()").stream()
        .map(row -> String.valueOf(row.getFirst()))
        .filter(name -> !OPTIMIZERS.contains(name))
        .toList();
  }

  /** Opens a connection without any session's settings and macros. The caller closes it. */
  public PlanningConnection connect() throws SQLException {
    return new PlanningConnection(((DuckDBConnection) root).duplicate());
  }

  /**
   * Raises the memory limit for a table of JSON files. DuckDB holds a buffer for each file that it
   * samples, and counts it in full however small the file is.
   */
  public synchronized void allowJsonFiles(int sampled) throws SQLException {
    long wanted =
        Math.min(JSON_BUFFERS_MAX, (sampled - 1L) * PlannerLimits.CONNECTIONS) * JSON_BUFFER_BYTES;
    if (wanted > bufferBytes) {
      builder.execute("SET memory_limit = '" + (PlannerLimits.MEMORY_BYTES_MAX + wanted) + "B'");
      bufferBytes = wanted;
    }
  }

  /** Waits for a free connection, for a bounded time; give it back with {@link #giveBack}. */
  public PlanningConnection take() throws RejectedException, SQLException {
    PlanningConnection ready = Thread.currentThread().isInterrupted() ? null : freeOrNew();
    if (ready != null) {
      return ready;
    }
    try {
      PlanningConnection connection =
          free.poll(PlannerLimits.CONNECTION_WAIT_MS, TimeUnit.MILLISECONDS);
      if (connection != null) {
        return connection;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new RejectedException("the planner is busy with other statements: try again");
  }

  private synchronized @Nullable PlanningConnection freeOrNew() throws SQLException {
    PlanningConnection connection = free.poll();
    if (connection == null && added < PlannerLimits.FURTHER_CONNECTIONS_MAX) {
      connection = connect();
      all.add(connection);
      added++;
    }
    return connection;
  }

  /** The next borrower sees none of the macros that this one saw. */
  public void giveBack(PlanningConnection connection) {
    connection.searchIn(NO_DEFINITIONS);
    connection.limitTime(Collections.emptySortedMap());
    free.addFirst(connection);
  }

  public String version() throws SQLException {
    return root.getMetaData().getDatabaseProductVersion();
  }

  @Override
  public synchronized void close() {
    try {
      for (PlanningConnection connection : all) {
        connection.close();
      }
      root.close();
    } catch (SQLException e) {
      throw new IllegalStateException("the planning database does not close", e);
    }
  }
}
