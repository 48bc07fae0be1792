package io.mangonel.workbench.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;

/** Tells the memory of a scheduler's process after a full collection. */
final class SchedulerMemory {
  private SchedulerMemory() {}

  static String of(long process) throws IOException {
    String pid = String.valueOf(process);
    double heapBytes =
        lastNumber(System.getProperty("java.home") + "/bin/jcmd", pid, "GC.class_histogram");
    return String.format(
        Locale.ROOT,
        "the scheduler has %.1f MB of live heap, %.0f MB resident",
        heapBytes / 1e6,
        lastNumber("ps", "-o", "rss=", "-p", pid) * 1024 / 1e6);
  }

  private static double lastNumber(String... command) throws IOException {
    try (InputStream output = new ProcessBuilder(command).start().getInputStream()) {
      String text = new String(output.readAllBytes(), UTF_8).strip();
      return Double.parseDouble(text.substring(text.lastIndexOf(' ') + 1));
    }
  }
}
