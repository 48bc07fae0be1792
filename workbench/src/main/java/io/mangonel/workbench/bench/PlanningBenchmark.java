package io.mangonel.workbench.bench;

import com.sun.management.OperatingSystemMXBean;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.scheduler.job.PlannedQuery;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Measures the planning of statements over one table, up to the bytes that are stored and sent. */
record PlanningBenchmark(LinkedTable table, String scan, int executors) {
  private record Planned(double cpuMs, double ms, int files, int planBytes, long heapBytes) {}

  private record Pair(Planned first, Planned again) {}

  /** Returns the statements by name. {@code $n} is a constant, and {@code $t} the table. */
  private Map<String, String> statements() {
    long lastBounds = LinkedTable.FILE_ROWS + table.files() - LinkedTable.PARTITION_FILES;
    String other = "c" + (table.columns() - 1);
    Map<String, String> all = new LinkedHashMap<>();
    all.put("scan", "SELECT sum(c1) + $n FROM $t");
    all.put("partition", "SELECT sum(c1) FROM $t WHERE c0 = $n");
    all.put("bounds", "SELECT sum(c1) FROM $t WHERE c1 >= $n + " + lastBounds);
    all.put("filter", "SELECT sum(c1) FROM $t WHERE c1 > $n");
    all.put("group", "SELECT " + other + ", sum(c1) FROM $t WHERE c1 > $n GROUP BY 1");
    all.put(
        "join",
        "SELECT count(*) FROM $t a JOIN $t b USING (" + other + ") WHERE a.c1 > $n AND b.c0 = 0");
    return all;
  }

  void run(int runs, PrintWriter out) {
    Map<String, List<Pair>> measured = new LinkedHashMap<>();
    for (int run = 0; run < runs; run++) {
      statements()
          .forEach((name, sql) ->
              measured.computeIfAbsent(name, _ -> new ArrayList<>()).add(twice(sql)));
    }
    out.printf(
        "%-10s%9s%14s%10s%14s%10s%9s%9s%n",
        "", "files", "first CPU ms", "first ms", "again CPU ms", "again ms", "heap MB", "plan kB");
    measured.forEach((name, all) -> {
      List<Pair> warm = all.subList(runs / 2, runs);
      out.printf(
          Locale.ROOT,
          "%-10s%9d%14.0f%10.0f%14.0f%10.0f%9.0f%9.0f%n",
          name,
          warm.getFirst().first.files,
          median(warm, pair -> pair.first.cpuMs),
          median(warm, pair -> pair.first.ms),
          median(warm, pair -> pair.again.cpuMs),
          median(warm, pair -> pair.again.ms),
          median(warm, pair -> Math.max(pair.first.heapBytes, pair.again.heapBytes) / 1e6),
          median(warm, pair -> pair.first.planBytes / 1e3));
    });
  }

  private static double median(List<Pair> pairs, Function<Pair, Double> figure) {
    return Figures.median(pairs.stream().map(figure).toList());
  }

  private Pair twice(String sql) {
    try (var planner = Planner.open(List.of(table.directory()))) {
      plan(planner, "SELECT sum(i) FROM range(1) t(i)"); // It loads the list of functions once.
      return new Pair(plan(planner, sql.replace("$n", "0")), plan(planner, sql.replace("$n", "1")));
    }
  }

  private Planned plan(Planner planner, String sql) {
    var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    var request =
        new PlanRequest(
            sql.replace("$t", scan), new TreeMap<>(), List.of(), "/", executors, executors);
    try (var heap = new HeapWatch()) {
      long cpuNs = system.getProcessCpuTime();
      long startNs = System.nanoTime();
      PlanResult result = planner.plan(request);
      if (!(result instanceof PlanResult.Query(var plan))) {
        throw CommandFailure.failed("a statement is not planned: " + result);
      }
      int planBytes = PlannedQuery.of(plan).body().length();
      return new Planned(
          (system.getProcessCpuTime() - cpuNs) / 1e6,
          (System.nanoTime() - startNs) / 1e6,
          plan.stages().stream()
              .flatMap(stage -> stage.inputs().stream())
              .mapToInt(input ->
                  input instanceof StageInput.Scan read ? read.fileCount() : input.pins().size())
              .max()
              .orElse(0),
          planBytes,
          heap.bytesMax());
    }
  }
}
