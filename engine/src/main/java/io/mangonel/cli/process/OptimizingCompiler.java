package io.mangonel.cli.process;

import io.mangonel.executor.task.ThreadPriority;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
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

  /** It gets an eighth of a core that a long task wants, too. */
  static final int MORE_NICENESS = 19;

  private OptimizingCompiler() {}

  /** From now on; threads that it starts later are like those that start them. */
  public static void stepBack() {
    if (!Files.isDirectory(THREADS)) {
      return;
    }
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
      for (Path thread : threads) {
        if (nameOf(thread).startsWith(NAME)) {
          ThreadPriority.add(Integer.parseInt(thread.getFileName().toString()), MORE_NICENESS);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn("the compiler has the same priority as all else: {}", e.toString());
    }
  }

  /** Empty for one that has just ended. */
  private static String nameOf(Path thread) {
    try {
      return Files.readString(thread.resolve("comm"));
    } catch (IOException ended) {
      return "";
    }
  }
}
