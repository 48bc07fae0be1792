package io.mangonel.executor.task;

import io.mangonel.planner.stage.EngineSettings;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.concurrent.locks.Lock;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBDriver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has a connection compute its rows while they are read. No later task may get it. */
final class StreamedResults {
  static final String SETTING = DuckDBDriver.JDBC_STREAM_RESULTS;

  private static final Logger LOG = LoggerFactory.getLogger(StreamedResults.class);

  private StreamedResults() {}

  static void begin(DuckDBConnection connection, TaskStop stop) throws SQLException {
    stop.execute(connection, EngineSettings.setStatement(SETTING, "true"));
    stop.alsoStops(() -> interrupt(connection));
  }

  /**
   * The driver ignores a statement's cancel once it has given a result, although the next rows may
   * take hours. It has no public way to interrupt a connection.
   */
  private static void interrupt(DuckDBConnection connection) {
    try {
      Field guard = DuckDBConnection.class.getDeclaredField("connRefLock");
      Method interrupt = DuckDBConnection.class.getDeclaredMethod("interrupt");
      guard.setAccessible(true);
      interrupt.setAccessible(true);
      var lock = (Lock) guard.get(connection);
      lock.lock();
      try {
        interrupt.invoke(connection);
      } finally {
        lock.unlock();
      }
    } catch (InvocationTargetException closed) {
      LOG.debug("the connection ended while it was interrupted", closed);
    } catch (ReflectiveOperationException otherDriver) {
      LOG.debug("the task stops at its next rows", otherDriver);
    }
  }
}
