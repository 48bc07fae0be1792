package io.mangonel.executor.task;

import io.mangonel.executor.task.IdleConnections.Entry;
import io.mangonel.executor.task.IdleConnections.Setup;
import io.mangonel.memory.MemoryCeiling;
import io.mangonel.planner.database.DuckDbError;
import io.mangonel.planner.database.EngineBuild;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.PartitionedWrite;
import io.mangonel.planner.stage.SecondScans;
import io.mangonel.planner.stage.Wildcards;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.duckdb.DuckDBConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The executor's DuckDB: one instance, and a connection for each running task. Confined to its
 * directories, with its configuration locked. An instance that failed fatally is replaced by a new
 * one.
 */
public final class DuckDbEngine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DuckDbEngine.class);

  /** Without tasks, DuckDB's allocator counts far less than this. */
  private static final long LOST_BYTES_MIN = 8L << 20;

  private static final Set<DuckDbEngine> OPEN = ConcurrentHashMap.newKeySet();

  private final Config config;
  private final String version;
  private Instance instance;

  /** The present limit, which is below the configured one while other engines have a share. */
  private long memoryBytes;

  /** The connections that tasks have. */
  private int sessions;

  /** Whether a task has failed since DuckDB's count of its memory was last checked. */
  private boolean mayHaveLostMemory;

  private final IdleConnections idle = new IdleConnections();

  private final ExecutorService preparing =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("duckdb-connect").daemon().factory());

  /**
   * @param given statements that set what every connection has
   */
  private record Instance(DuckDBConnection connection, Set<String> given) {}

  /**
   * @param threads at least 1
   * @param memoryBytes DuckDB's limit
   * @param spill where it puts what does not fit
   * @param spillBytesMax and how much
   * @param allowedDirectories absolute: data, shuffle files, inputs
   */
  public record Config(
      int threads,
      long memoryBytes,
      Path spill,
      long spillBytesMax,
      List<Path> allowedDirectories) {
    public Config {
      allowedDirectories = List.copyOf(allowedDirectories);
    }

    /**
     * Names a directory for a further instance, which makes it to spill and removes it at its end.
     */
    Path newSpill() throws IOException {
      return Files.createDirectories(spill).resolve(UUID.randomUUID().toString());
    }
  }

  private DuckDbEngine(Config config, Instance instance, String version) {
    this.config = config;
    this.memoryBytes = config.memoryBytes();
    this.instance = instance;
    this.version = version;
  }

  public static DuckDbEngine open(Config config) throws SQLException {
    return open(config, 1);
  }

  /**
   * @param callers how many threads DuckDB takes to be ours. It plans for them, but starts none
   */
  static DuckDbEngine open(Config config, int callers) throws SQLException {
    Instance instance = openInstance(config, config.memoryBytes(), config.spill(), callers);
    try (Statement statement = instance.connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT version()")) {
      row.next();
      var engine = new DuckDbEngine(config, instance, EngineBuild.of(row.getString(1)));
      OPEN.add(engine);
      return engine;
    }
  }

  /** Returns the limits of all engines of this process together. */
  static long allMemoryBytes() {
    return OPEN.stream().mapToLong(engine -> engine.config.memoryBytes()).sum();
  }

  private static Instance openInstance(Config config, long memoryBytes, Path spill, int callers)
      throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("threads", Integer.toString(callers));
    properties.setProperty("external_threads", Integer.toString(callers));
    properties.setProperty("memory_limit", bytes(memoryBytes));
    properties.setProperty("temp_directory", spill.toString());
    // An interrupted COPY to Parquet can deadlock with these threads (DuckDB 2.0.0.1). Without them
    // the query's own threads write the file.
    properties.setProperty("async_threads", "0");
    // It keeps no bytes of local files, but an entry for each, which slows a scan of many.
    properties.setProperty("enable_external_file_cache", "false");
    properties.setProperty("max_expression_depth", Integer.toString(EngineSettings.TASK_DEPTH_MAX));
    properties.setProperty("autoinstall_known_extensions", "false");
    properties.setProperty("autoload_known_extensions", "false");
    properties.setProperty("allow_community_extensions", "false");
    properties.setProperty("allow_persistent_secrets", "false");
    properties.setProperty("secret_directory", config.spill().resolve("secrets").toString());
    var instance = (DuckDBConnection) DriverManager.getConnection("jdbc:duckdb:", properties);
    try (Statement statement = instance.createStatement()) {
      // Without async threads, a pipeline that cannot be suspended, as in a recursive CTE, would
      // wait for ever for a read-ahead.
      statement.execute("SET disable_parquet_prefetching = true");
      statement.execute(EngineSettings.optimizers());
      if (config.threads() > 1) {
        startThreads(instance, config.threads());
      }
      // DuckDB ignores this limit when it is given as a property.
      statement.execute(
          "SET max_temp_directory_size = " + Sql.literal(bytes(config.spillBytesMax())));
      statement.execute(Wildcards.allowing(config.allowedDirectories()));
      statement.execute("SET enable_external_access = false");
      List<String> allowed = new ArrayList<>(EngineSettings.OF_SESSIONS);
      allowed.addAll(EngineSettings.OF_MEASURING);
      allowed.addAll(PartitionedWrite.SETTINGS);
      allowed.add("memory_limit");
      allowed.add(SecondScans.SETTING);
      allowed.add(StreamedResults.SETTING);
      statement.execute("SET allowed_configs = " + names(allowed));
      // Kind and place of an error then come apart from its text, which may quote the user's data.
      statement.execute("SET GLOBAL errors_as_json = true");
      statement.execute("SET lock_configuration = true");
      return new Instance(instance, given(statement));
    } catch (SQLException | OutOfMemoryError failed) {
      instance.close();
      throw failed;
    }
  }

  /**
   * Returns the SET statements that would change nothing. Most sessions have the machine's time
   * zone, and setting it takes a large share of a small task's time.
   */
  private static Set<String> given(Statement statement) throws SQLException {
    String values =
        EngineSettings.OF_SESSIONS.stream()
            .map(name -> "current_setting(" + Sql.literal(name) + ")::VARCHAR")
            .collect(Collectors.joining(", "));
    Set<String> given = new HashSet<>();
    try (ResultSet row = statement.executeQuery("SELECT " + values)) {
      row.next();
      int column = 1;
      for (String name : EngineSettings.OF_SESSIONS) {
        given.add(EngineSettings.setStatement(name, String.valueOf(row.getString(column++))));
      }
    }
    return given;
  }

  /**
   * Starts DuckDB's threads from a low-priority thread, whose priority they inherit. The instance
   * is opened without them on a normal thread, which is ten times as quick on a busy machine.
   */
  private static void startThreads(DuckDBConnection instance, int threads) throws SQLException {
    var started =
        new FutureTask<>(() -> {
          try (var _ = MemoryCeiling.liftedForThreads();
              Statement statement = instance.createStatement()) {
            return statement.execute("SET threads = " + threads);
          }
        });
    new BackgroundThreads().newThread(started).start();
    try {
      started.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("interrupted while DuckDB was opened", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof SQLException failure ? failure : new SQLException(e.getCause());
    }
  }

  private static String bytes(long bytes) {
    return bytes + "B";
  }

  private static String names(List<String> names) {
    return names.stream().map(Sql::literal).collect(Collectors.joining(", ", "[", "]"));
  }

  /** DuckDB's version, as {@link EngineBuild} names it. */
  public String version() {
    return version;
  }

  Config config() {
    return config;
  }

  /** Returns a value that changes when the instance is replaced. */
  synchronized Object instance() {
    return instance.connection;
  }

  synchronized long memoryBytes() {
    return memoryBytes;
  }

  /**
   * Changes the limit on memory, and spills what exceeds it. Returns false, and keeps the limit, if
   * running tasks hold more than that and cannot spill it.
   */
  synchronized boolean limitMemory(long limitBytes) throws SQLException {
    try (Statement statement = instance.connection.createStatement()) {
      statement.execute("SET memory_limit = " + Sql.literal(bytes(limitBytes)));
      memoryBytes = limitBytes;
    } catch (SQLException failed) {
      var error = DuckDbError.of(failed);
      if (error.kind().equals("Out of Memory")) {
        return false;
      }
      if (!error.isFatal()) {
        throw failed;
      }
      memoryBytes = limitBytes;
      replace(instance.connection);
    }
    return true;
  }

  /**
   * Gives the system the pages that DuckDB has freed, in all instances of this process. Its
   * allocators keep them until they are busy again, or a limit is set.
   */
  synchronized void returnFreedMemory() {
    MemoryCeiling.trimHeap();
    try {
      if (!preparing.isShutdown()) {
        var _ = limitMemory(memoryBytes);
      }
    } catch (SQLException failed) {
      LOG.warn("freed memory cannot be returned: {}", failed.getMessage());
    }
  }

  /** A task's connection. */
  final class Session implements AutoCloseable {
    private final Entry entry;
    private final Instance on;
    private final List<String> missing;
    private boolean unchanged;
    private boolean succeeded;

    private Session(Entry entry, Instance on, List<String> missing) {
      this.entry = entry;
      this.on = on;
      this.missing = missing;
    }

    DuckDBConnection connection() {
      return entry.connection();
    }

    int threads() {
      return config.threads();
    }

    /** Returns the memory that it shares with the other tasks of its engine. */
    long memoryBytes() {
      return DuckDbEngine.this.memoryBytes();
    }

    /** Returns what {@link #replace} takes. */
    Object instance() {
      return on.connection;
    }

    /** Gives the engine a new instance if an error has ended this session's. */
    void replaceIfFatal(DuckDbError error) {
      try {
        if (error.isFatal()) {
          replace(instance());
        }
      } catch (SQLException failed) {
        LOG.error("DuckDB cannot be opened again: {}", failed.getMessage());
      }
    }

    /** Returns the settings that were asked for, unless the connection has them. */
    List<String> missingSettings() {
      return missing;
    }

    /** Runs a query if the connection has a prepared statement for it. */
    Optional<ResultSet> queryPrepared(String select, TaskStop stop) throws SQLException {
      return entry.setup().forLookUps() ? entry.prepared().query(select, stop) : Optional.empty();
    }

    /**
     * Lets a later task, of any user, have the connection. This task may have left nothing on it
     * but its settings.
     */
    void markUnchanged() {
      unchanged = true;
    }

    /** Says that the task's statement has come to its end without an error. */
    void markSucceeded() {
      succeeded = true;
    }

    @Override
    public void close() throws SQLException {
      try {
        if (!giveBack(this)) {
          connection().close();
        }
      } finally {
        ended(this);
      }
    }
  }

  /** Returns the statements that set what a new connection does not have anyway. */
  synchronized List<String> withoutGiven(List<String> settings) {
    return settings.stream().filter(setting -> !instance.given.contains(setting)).toList();
  }

  /** Returns a connection that has this setup, or a plain one on which the task makes it. */
  synchronized Session connect(Setup setup) throws SQLException {
    Optional<Entry> ready = idle.take(setup);
    if (ready.isPresent()) {
      sessions++;
      return new Session(ready.get(), instance, List.of());
    }
    Optional<Entry> plain = idle.take(Setup.PLAIN);
    DuckDBConnection connection = plain.isPresent() ? plain.get().connection() : measuring();
    sessions++;
    return new Session(new Entry(connection, setup), instance, setup.settings());
  }

  /** Returns whether the connection is kept. */
  private synchronized boolean giveBack(Session session) throws SQLException {
    if (preparing.isShutdown() || session.instance() != instance.connection) {
      return false;
    }
    if (session.unchanged && session.entry.setup().mayBeKept()) {
      idle.add(session.entry);
      return true;
    }
    if (!idle.has(Setup.PLAIN)) {
      try {
        preparing.execute(this::prepareSpare);
      } catch (OutOfMemoryError withoutThread) {
        LOG.debug("the next task opens its own connection: {}", withoutThread.getMessage());
      }
    }
    return false;
  }

  /**
   * DuckDB 2.0.0.1 goes on counting a buffer that the system has refused, and so loses that much of
   * its limit for good. Any error may hide such a refusal. The count shows it once no task runs.
   */
  private synchronized void ended(Session session) {
    sessions--;
    mayHaveLostMemory |= !session.succeeded;
    if (sessions > 0 || !mayHaveLostMemory || preparing.isShutdown()) {
      return;
    }
    mayHaveLostMemory = false;
    try {
      long lostBytes = allocatorBytes();
      if (lostBytes >= LOST_BYTES_MIN) {
        LOG.warn("DuckDB counts {} MiB that it was refused: it is opened again", lostBytes >> 20);
        reopen();
      }
    } catch (SQLException failed) {
      // After a fatal error the task has the instance replaced.
      LOG.debug("DuckDB's count of its memory is not checked", failed);
    }
  }

  private long allocatorBytes() throws SQLException {
    try (Statement statement = instance.connection.createStatement();
        ResultSet row =
            statement.executeQuery(
                "SELECT sum(memory_usage_bytes) FROM duckdb_memory() WHERE tag = 'ALLOCATOR'")) {
      row.next();
      return row.getLong(1);
    }
  }

  /** Opens a connection for questions about a task's inputs. */
  synchronized DuckDBConnection connectUnmeasured() throws SQLException {
    return instance.connection.duplicate();
  }

  private DuckDBConnection measuring() throws SQLException {
    DuckDBConnection connection = instance.connection.duplicate();
    try (Statement statement = connection.createStatement()) {
      statement.execute(EngineSettings.MEASURING_USAGE);
    } catch (SQLException failed) {
      // If the instance is broken, the task's own statement finds that out and has it replaced.
      LOG.debug("a task runs without its usage being measured", failed);
    }
    return connection;
  }

  private synchronized void prepareSpare() {
    try {
      if (!idle.has(Setup.PLAIN) && !preparing.isShutdown()) {
        idle.add(new Entry(measuring(), Setup.PLAIN));
      }
    } catch (SQLException failed) {
      LOG.debug("the next task has to connect by itself", failed);
    }
  }

  private void closeInstance() throws SQLException {
    try (var _ = instance.connection) {
      idle.closeAll();
    }
  }

  /** Opens a new instance, unless another task that saw the same one fail already did. */
  synchronized void replace(Object failed) throws SQLException {
    if (failed != instance.connection) {
      return;
    }
    LOG.error("DuckDB failed fatally: its instance is replaced, its running tasks fail");
    reopen();
  }

  /** The old instance lasts as long as its connections, so the two must not share spilled files. */
  private void reopen() throws SQLException {
    Path spill;
    try {
      spill = config.newSpill();
    } catch (IOException failed) {
      throw new SQLException("cannot make " + config.spill() + ": " + failed.getMessage(), failed);
    }
    Instance fresh = openInstance(config, memoryBytes, spill, 1);
    closeInstance();
    instance = fresh;
  }

  @Override
  public synchronized void close() throws SQLException {
    OPEN.remove(this);
    preparing.shutdown();
    closeInstance();
  }
}
