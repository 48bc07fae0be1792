package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** As Linux shows it. */
class BackgroundThreadsTest {
  private static final Path SELF = Path.of("/proc/thread-self/stat");

  /** After the name, which ends with the last parenthesis: state, and 16 numbers later this. */
  private static final int NICENESS_AFTER_NAME = 16;

  private static int niceness() {
    return nicenessIn(SELF);
  }

  private static int nicenessIn(Path stat) {
    try {
      String line = Files.readString(stat);
      String rest = line.substring(line.lastIndexOf(')') + 2);
      return Integer.parseInt(rest.split(" ", -1)[NICENESS_AFTER_NAME]);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void theyAndTheirThreadsHaveLowerPriority() throws Exception {
    assumeTrue(Files.exists(SELF), "no /proc/thread-self: not Linux");
    int here = niceness();
    try (var threads = Executors.newFixedThreadPool(1, new BackgroundThreads())) {
      Future<Integer> there = threads.submit(BackgroundThreadsTest::niceness);
      Future<Integer> ofTheirs =
          threads.submit(() -> {
            try (var started = Executors.newSingleThreadExecutor()) {
              return started.submit(BackgroundThreadsTest::niceness).get();
            }
          });
      assertThat(there.get()).isEqualTo(Math.min(19, here + TaskLimits.TASK_NICENESS));
      assertThat(ofTheirs.get()).isEqualTo(there.get());
    }
    assertThat(niceness()).isEqualTo(here);
  }

  @Test
  void duckDbsThreadsHaveLowerPriority(@TempDir Path directory) throws Exception {
    assumeTrue(Files.exists(SELF), "no /proc/thread-self: not Linux");
    int lowered = Math.min(19, niceness() + TaskLimits.TASK_NICENESS);
    Set<Path> before = Set.copyOf(threads());
    var config = new DuckDbEngine.Config(4, 100 << 20, directory, 1 << 20, List.of());
    try (DuckDbEngine _ = DuckDbEngine.open(config)) {
      assertThat(threads())
          .filteredOn(thread -> !before.contains(thread))
          .filteredOn(thread -> isAsNice(thread, lowered))
          .hasSizeGreaterThanOrEqualTo(config.threads() - 1);
    }
  }

  /** Threads of other tests may end at any time. */
  private static boolean isAsNice(Path thread, int niceness) {
    try {
      return nicenessIn(thread.resolve("stat")) == niceness;
    } catch (UncheckedIOException gone) {
      return false;
    }
  }

  private static List<Path> threads() throws IOException {
    try (Stream<Path> all = Files.list(Path.of("/proc/self/task"))) {
      return all.toList();
    }
  }
}
