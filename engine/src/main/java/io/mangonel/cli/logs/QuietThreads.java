package io.mangonel.cli.logs;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Keeps one thread, and all that descend from it, out of the log until it is closed. The other
 * threads of the process log as ever.
 */
public final class QuietThreads implements AutoCloseable {
  /** gRPC's threads serve the whole process, whoever happened to start them. */
  private static final String SHARED_PREFIX = "grpc-";

  private static final ThreadLocal<@Nullable QuietThreads> FAMILY =
      new InheritableThreadLocal<>() {
        @Override
        protected @Nullable QuietThreads childValue(@Nullable QuietThreads parent) {
          return onSharedThread() ? null : parent;
        }
      };

  private volatile boolean closed;

  private QuietThreads() {}

  /** Silences the calling thread, and the threads that it starts from here on. */
  public static QuietThreads begin() {
    var family = new QuietThreads();
    FAMILY.set(family);
    return family;
  }

  private static boolean onSharedThread() {
    return Thread.currentThread().getName().startsWith(SHARED_PREFIX);
  }

  @Override
  public void close() {
    closed = true;
    FAMILY.remove();
  }

  /** Drops the lines of quiet threads. */
  static final class Filter extends TurboFilter {
    @Override
    public FilterReply decide(
        @Nullable Marker marker,
        Logger logger,
        Level level,
        @Nullable String format,
        Object @Nullable [] arguments,
        @Nullable Throwable thrown) {
      if (!level.isGreaterOrEqual(logger.getEffectiveLevel())) {
        return FilterReply.NEUTRAL;
      }
      QuietThreads family = FAMILY.get();
      return family == null || family.closed || onSharedThread()
          ? FilterReply.NEUTRAL
          : FilterReply.DENY;
    }
  }
}
