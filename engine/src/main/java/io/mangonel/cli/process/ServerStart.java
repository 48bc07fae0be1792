package io.mangonel.cli.process;

import io.mangonel.files.ScratchDirectory;
import io.mangonel.planner.database.NativeLibrary;
import org.apache.arrow.c.jni.JniLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a server's process does beside reading its options, because it takes as long: an executor
 * that was killed has two seconds to come back before others do its work again (rule T5).
 */
public final class ServerStart {
  private static final Logger LOG = LoggerFactory.getLogger(ServerStart.class);

  private ServerStart() {}

  /** Returns at once; to be called first. */
  public static void begin() {
    Thread.ofPlatform()
        .daemon()
        .name("start")
        .start(() -> {
          OptimizingCompiler.stepBack();
          loadDriver();
          loadArrow();
          ScratchDirectory.sweep();
        });
  }

  /**
   * DuckDB's driver maps its library and registers with the JDK's flight recorder, whose first use
   * alone costs 150 ms of processor time.
   */
  private static void loadDriver() {
    try {
      Class.forName("org.duckdb.DuckDBDriver");
    } catch (ClassNotFoundException | LinkageError e) {
      LOG.debug("whoever opens DuckDB will say why that fails", e);
    }
  }

  /** Arrow would unpack its library at the first statement, and {@code kill -9} would leave it. */
  private static void loadArrow() {
    try {
      JniLoader.get().ensureLoaded();
      NativeLibrary.deleteUnpacked();
    } catch (LinkageError | RuntimeException e) {
      LOG.debug("whoever uses Arrow's library will say why it does not load", e);
    }
  }
}
