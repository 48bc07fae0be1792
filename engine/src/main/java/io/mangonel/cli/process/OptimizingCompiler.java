package io.mangonel.cli.process;

import io.mangonel.executor.task.ThreadPriority;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HotSpot's C2, which makes code quicker that already runs, and for the first ten thousand queries
 * wants a third of two cores. Its threads leave the processors to whatever a client waits for; on
 * an idle machine they lose nothing.
 */
public final class OptimizingCompiler {
  private static final Logger LOG = LoggerFactory.getLogger(OptimizingCompiler.class);

  private static final Path THREADS = Path.of("/proc/self/task");

  /** Linux keeps 15 characters of "C2 CompilerThread0". */
  private static final String NAME = "C2 CompilerThre";

  /** In a thread's {@code stat} its state follows its name. */
  private static final String RUNNABLE = "(" + NAME + ") R ";

  /** It gets an eighth of a core that a long task wants, too. */
  static final int MORE_NICENESS = 19;

  private OptimizingCompiler() {}

  /** Lowers the priority of its threads, and so that of the threads that they start later. */
  public static void stepBack() {
    try {
      for (Path thread : threads()) {
        ThreadPriority.add(Integer.parseInt(thread.getFileName().toString()), MORE_NICENESS);
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn("the compiler has the same priority as all else: {}", e.toString());
    }
  }

  /** Returns whether it compiles, or waits for a processor. Only Linux tells. */
  public static boolean isBusy() {
    try {
      return threads().stream().anyMatch(thread -> read(thread, "stat").contains(RUNNABLE));
    } catch (IOException | DirectoryIteratorException unknown) {
      return false;
    }
  }

  private static List<Path> threads() throws IOException {
    List<Path> found = new ArrayList<>();
    if (Files.isDirectory(THREADS)) {
      try (DirectoryStream<Path> threads =
          Files.newDirectoryStream(THREADS, thread -> read(thread, "comm").startsWith(NAME))) {
        threads.forEach(found::add);
      }
    }
    return found;
  }

  /** Returns an empty text for a thread that has just ended. */
  private static String read(Path thread, String file) {
    try {
      return Files.readString(thread.resolve(file));
    } catch (IOException ended) {
      return "";
    }
  }
}
