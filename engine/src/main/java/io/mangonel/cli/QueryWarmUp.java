package io.mangonel.cli;

import io.mangonel.cli.logs.QuietThreads;
import io.mangonel.cli.process.OptimizingCompiler;
import io.mangonel.files.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the JVM compile the code of queries while a young server has nothing to do, by a {@link
 * Practice}. Otherwise the compiler takes the processors from the first real queries.
 *
 * <p>The server serves all the while. When it gets work, the practice is closed, so that the work
 * has the processors and the memory, and another goes on in the next pause.
 */
final class QueryWarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(QueryWarmUp.class);

  /** A server that has had no work for this long has a pause. */
  private static final Duration PAUSE_MIN = Duration.ofSeconds(1);

  /** A server that is interrupted this often, or works this long, gets warm by its own queries. */
  private static final int PRACTICES_MAX = 3;

  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  /** A JVM that runs out of heap ends. */
  private static final long HEAP_BYTES_MIN = 192L << 20;

  private static final long COMPILER_LOOK_MS = 200;
  private static final Duration STOP_MAX = Duration.ofSeconds(5);

  /** Whose code the process runs. */
  enum Role {
    /** A scheduler, with or without executors beside it. */
    SCHEDULER(PracticeStatements.QUERIES),
    EXECUTOR(PracticeTasks.QUERIES);

    final int queries;

    Role(int queries) {
      this.queries = queries;
    }
  }

  private final Role role;
  private final Supplier<Duration> idle;
  private final BooleanSupplier compiling;
  private final boolean secured;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicReference<@Nullable Throwable> fatal = new AtomicReference<>();
  private int asked;

  QueryWarmUp(Role role, Supplier<Duration> idle, BooleanSupplier compiling, boolean secured) {
    this.role = role;
    this.idle = idle;
    this.compiling = compiling;
    this.secured = secured;
  }

  /**
   * Returns at once. One line in the log says how it ended.
   *
   * @param idle tells for how long the server has had no work
   * @param secured whether the server has TLS
   */
  static void begin(Role role, Supplier<Duration> idle, boolean secured) {
    if (Runtime.getRuntime().maxMemory() < HEAP_BYTES_MIN) {
      LOG.info("warm-up skipped: it needs a heap of {} MiB", HEAP_BYTES_MIN >> 20);
      return;
    }
    LOG.info("warm-up begins when there is no work; --query-warm-up off leaves it out");
    var warmUp = new QueryWarmUp(role, idle, OptimizingCompiler::isBusy, secured);
    ScratchDirectory.beforeDeletion(warmUp::stop);
    Thread.ofPlatform().daemon().name("warm-up").start(warmUp::run);
  }

  /** Asks all queries at once, in an empty directory, for the start-up archive to record. */
  static void rehearse(Path directory) throws IOException {
    for (Role role : Role.values()) {
      new QueryWarmUp(role, () -> PAUSE_MIN, () -> false, false)
          .practiseIn(Files.createDirectory(directory.resolve(role.name())));
    }
  }

  /** Blocks until it has ended. */
  void run() {
    long startNs = System.nanoTime();
    try {
      for (int i = 0; i < PRACTICES_MAX && asked < role.queries && awaitPause(); i++) {
        practise();
      }
      awaitCompiler();
      if (!isStopped()) {
        LOG.info(
            "warm-up ended after {} of {} queries, in {} ms",
            asked,
            role.queries,
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
      }
    } catch (IOException | RuntimeException failed) {
      if (!isStopped()) {
        Throwable cause = fatal.get();
        LOG.warn(
            "warm-up failed, so the first queries may be slower than later ones: {}",
            String.valueOf(cause == null ? failed : cause));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      ended.countDown();
    }
  }

  /** Returns how many of the queries have run. */
  int asked() {
    return asked;
  }

  private boolean awaitPause() throws InterruptedException {
    long untilNs = System.nanoTime() + WAIT_MAX.toNanos();
    while (!hasPause()) {
      long leftNs = PAUSE_MIN.minus(idle.get()).toNanos();
      if (System.nanoTime() - untilNs > 0 || stopped.await(leftNs, TimeUnit.NANOSECONDS)) {
        return false;
      }
    }
    return true;
  }

  /**
   * The optimizing compiler has the lowest priority, so on a busy machine it does its part after
   * the queries. Work that begins meanwhile takes up to half again as long.
   */
  void awaitCompiler() throws InterruptedException {
    long untilNs = System.nanoTime() + WAIT_MAX.toNanos();
    while (compiling.getAsBoolean() && hasPause() && System.nanoTime() - untilNs < 0) {
      var _ = stopped.await(COMPILER_LOOK_MS, TimeUnit.MILLISECONDS);
    }
  }

  private boolean hasPause() {
    return !isStopped() && idle.get().compareTo(PAUSE_MIN) >= 0;
  }

  private void practise() throws IOException {
    Path directory = ScratchDirectory.create("warm-up");
    try {
      practiseIn(directory);
    } finally {
      ScratchDirectory.release(directory);
    }
  }

  private void practiseIn(Path directory) throws IOException {
    try (var _ = QuietThreads.begin();
        Practice practice = start(directory)) {
      if (!practice.prepare(this::hasPause)) {
        return;
      }
      while (asked < role.queries && hasPause()) {
        practice.ask(asked);
        asked++;
      }
    }
  }

  private Practice start(Path directory) throws IOException {
    return switch (role) {
      case SCHEDULER -> PracticeCluster.start(directory, secured, fatal::set);
      case EXECUTOR -> PracticeTasks.start(directory, secured);
    };
  }

  private boolean isStopped() {
    return stopped.getCount() == 0;
  }

  /** The process must not exit below a running DuckDB, or delete files that are still written. */
  void stop() {
    stopped.countDown();
    try {
      var _ = ended.await(STOP_MAX.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
