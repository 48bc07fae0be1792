package io.mangonel.workbench.bench;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How long the tasks took that made an answer alone, of a few rows of the stage ahead. All other
 * executors look on meanwhile.
 */
record LastStages(List<Double> ms) {
  private static final Pattern SUCCESS =
      Pattern.compile(
          " TaskThreads: task (\\S+)/(\\d+)\\.\\d+/\\S+ succeeded with (\\d+) rows in ([\\d.]+) ms");

  private static final long FEW_ROWS_MAX = 1_000;

  private record Task(int stage, long rows, double ms) {}

  LastStages {
    ms = List.copyOf(ms);
  }

  /** Finds them in the logs of all executors of a cluster. */
  static LastStages in(List<String> logs) {
    Map<String, List<Task>> jobs = new HashMap<>();
    for (String log : logs) {
      Matcher line = SUCCESS.matcher(log);
      while (line.find()) {
        jobs.computeIfAbsent(line.group(1), _ -> new ArrayList<>())
            .add(
                new Task(
                    Integer.parseInt(line.group(2)),
                    Long.parseLong(line.group(3)),
                    Double.parseDouble(line.group(4))));
      }
    }
    List<Double> ms = new ArrayList<>();
    for (List<Task> tasks : jobs.values()) {
      int last = tasks.stream().mapToInt(Task::stage).max().orElseThrow();
      List<Task> ofLast = tasks.stream().filter(task -> task.stage == last).toList();
      long rows = tasks.stream().filter(task -> task.stage == last - 1).mapToLong(Task::rows).sum();
      if (last > 0 && ofLast.size() == 1 && rows <= FEW_ROWS_MAX) {
        ms.add(ofLast.getFirst().ms);
      }
    }
    return new LastStages(ms);
  }

  /** Returns the line of a report, or empty if no job had such a stage. */
  Optional<String> text() {
    return ms.isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                "last stages of several, over up to %d rows: median %.1f ms, p90 %.1f ms, of %d",
                FEW_ROWS_MAX,
                Figures.median(ms),
                Figures.percentile(ms, 0.9),
                ms.size()));
  }
}
