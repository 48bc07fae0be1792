package io.mangonel.cli.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mangonel.cli.MangonelProcess;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** As Linux shows it, in a JVM of its own. */
class OptimizingCompilerTest {
  private static final Path THREADS = Path.of("/proc/self/task");

  /** After the name, which ends with the last parenthesis: state, and 16 numbers later this. */
  private static final int NICENESS_AFTER_NAME = 16;

  @TempDir Path directory;

  /** Says how nice the compiler and this thread are, before and after. */
  static final class Program {
    public static void main(String[] arguments) throws IOException {
      System.out.println(niceness("(C2 ") + " " + niceness("(java)"));
      OptimizingCompiler.stepBack();
      System.out.println(niceness("(C2 ") + " " + niceness("(java)"));
    }

    private static int niceness(String name) throws IOException {
      try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
        for (Path thread : threads) {
          String line = Files.readString(thread.resolve("stat"));
          if (line.contains(name)) {
            String rest = line.substring(line.lastIndexOf(')') + 2);
            return Integer.parseInt(rest.split(" ", -1)[NICENESS_AFTER_NAME]);
          }
        }
      }
      throw new IllegalStateException("no thread " + name);
    }
  }

  /** Asks until the compiler is busy with the code that asks, and then until it rests. */
  static final class Watcher {
    public static void main(String[] arguments) {
      while (!OptimizingCompiler.isBusy()) {
        Thread.onSpinWait();
      }
      while (OptimizingCompiler.isBusy()) {
        Thread.onSpinWait();
      }
    }
  }

  @Test
  void itIsSeenAtWorkAndAtRest() throws Exception {
    assumeTrue(Files.exists(THREADS), "no /proc/self/task: not Linux");
    try (var program = start(Watcher.class)) {
      assertThat(program.process().waitFor(1, TimeUnit.MINUTES)).isTrue();
      assertThat(program.process().exitValue()).as(program.errors()).isZero();
    }
  }

  private MangonelProcess start(Class<?> program) throws IOException {
    List<String> command =
        MangonelProcess.command(List.of("-XX:TieredStopAtLevel=4"), program.getName(), List.of());
    return MangonelProcess.startCommand(directory, directory, command);
  }

  @Test
  void itsThreadHasLowerPriorityThanTheOthers() throws Exception {
    assumeTrue(Files.exists(THREADS), "no /proc/self/task: not Linux");
    try (var program = start(Program.class)) {
      assertThat(program.process().waitFor(1, TimeUnit.MINUTES)).isTrue();
      int here =
          Integer.parseInt(program.output().lines().findFirst().orElseThrow().split(" ", -1)[1]);
      int lowered = Math.min(19, here + OptimizingCompiler.MORE_NICENESS);
      assertThat(program.output().lines())
          .as(program.errors())
          .containsExactly(here + " " + here, lowered + " " + here);
    }
  }
}
