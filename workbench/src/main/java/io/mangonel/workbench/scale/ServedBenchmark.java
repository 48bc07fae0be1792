package io.mangonel.workbench.scale;

import com.sun.management.OperatingSystemMXBean;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.scheduler.job.PlannedQuery;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Durable transitions when each launch and each status goes over gRPC. The CPU time is that of both
 * ends, and of everything else in this process.
 */
final class ServedBenchmark {
  private static final OperatingSystemMXBean SYSTEM =
      ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

  private final ScaleBenchmark benchmark;
  private final Path directory;

  private final int jobs;

  /**
   * @param tasks of the largest job elsewhere: with few, there are few jobs here
   */
  ServedBenchmark(ScaleBenchmark benchmark, int tasks, Path directory) {
    this.benchmark = benchmark;
    this.jobs = Math.clamp(tasks / ScaleLimits.SERVED_TASKS, 1, ScaleLimits.SERVED_JOBS);
    this.directory = directory;
  }

  void run() {
    for (Store store : benchmark.available()) {
      measure(store);
    }
  }

  private void measure(Store store) {
    Set<Thread> before = ThreadCpu.all().collect(Collectors.toSet());
    Path executors = directory.resolve("served-" + store.word());
    try (var world =
        new ServedWorld(
            benchmark.open(store).get(),
            store == Store.ETCD,
            ScaleLimits.SERVED_SLOTS,
            executors,
            benchmark::fail)) {
      ThreadCpu loop = ThreadCpu.of("scheduler-loop", before);
      ThreadCpu committer = ThreadCpu.of("scheduler-committer", before);
      PlannedQuery plan = ServedWorld.wide(ScaleLimits.SERVED_TASKS - 1);
      for (int round = 0; round < ScaleLimits.SERVED_WARM_UPS; round++) {
        runJobs(world, plan, jobs);
      }
      List<ScaleReport.Row> rounds =
          Stream.generate(() -> round(store, world, plan, loop, committer))
              .limit(ScaleLimits.SERVED_ROUNDS)
              .sorted(Comparator.comparingLong(ScaleReport.Row::wallNanos))
              .toList();
      ScaleReport.Row median = rounds.get(rounds.size() / 2);
      benchmark.add(median.with(ScaleBenchmark.target(store, median)));
    }
  }

  private ScaleReport.Row round(
      Store store, ServedWorld world, PlannedQuery plan, ThreadCpu loop, ThreadCpu committer) {
    long loopNs = loop.nanos();
    long committerNs = committer.nanos();
    long cpuNs = SYSTEM.getProcessCpuTime();
    long startNs = System.nanoTime();
    runJobs(world, plan, jobs);
    return new ScaleReport.Row(
        jobs + " jobs, gRPC",
        store.word(),
        (long) jobs * ScaleLimits.SERVED_TASKS,
        System.nanoTime() - startNs,
        loop.nanos() - loopNs,
        committer.nanos() - committerNs,
        SYSTEM.getProcessCpuTime() - cpuNs,
        "median of "
            + ScaleLimits.SERVED_ROUNDS
            + "; "
            + ScaleLimits.SERVED_EXECUTORS
            + " executors, whose CPU time counts",
        null);
  }

  private void runJobs(ServedWorld world, PlannedQuery plan, int count) {
    var ends = Stream.generate(() -> world.submit(plan)).limit(count).toList();
    for (CompletableFuture<TerminalRecord> end : ends) {
      switch (benchmark.firstOf(end)) {
        case TerminalRecord.Finished _ -> {}
        case TerminalRecord.Failed _, TerminalRecord.Cancelled _ ->
            throw CommandFailure.failed("a job did not finish: " + end.join());
      }
    }
  }
}
