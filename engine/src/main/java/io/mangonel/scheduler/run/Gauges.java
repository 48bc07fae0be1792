package io.mangonel.scheduler.run;

import io.mangonel.core.owner.JobView;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.scheduler.cluster.Members;
import io.mangonel.scheduler.cluster.StoreUpkeep;
import io.mangonel.scheduler.insight.SchedulerMetrics;
import io.mangonel.scheduler.job.Planning;
import io.mangonel.scheduler.loop.EventQueue;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The metrics that are read from a scheduler at each scrape. */
final class Gauges {
  private Gauges() {}

  static void register(
      SchedulerMetrics metrics, EventQueue events, Planning planning, StoreUpkeep upkeep) {
    metrics.gauge(
        "mangonel_jobs",
        "Jobs that have not ended, or are still in memory, by state. FINISHED repeats COMPLETED.",
        "state",
        callback -> {
          Map<JobView.Phase, Integer> counts = new EnumMap<>(JobView.Phase.class);
          for (JobView.Phase phase : JobView.Phase.values()) {
            counts.put(phase, 0);
          }
          events
              .ask(core -> core.jobs())
              .orElse(List.of())
              .forEach(line -> counts.merge(line.phase(), 1, Integer::sum));
          counts.forEach((phase, count) -> callback.call(count, phase.name()));
          // COMPLETED is the word of the API and the page; existing dashboards read FINISHED.
          callback.call(counts.getOrDefault(JobView.Phase.FINISHED, 0), "COMPLETED");
        });
    metrics.gauge(
        "mangonel_executor_slots",
        "Task slots of registered executors: all, and those that run a task of this scheduler.",
        "kind",
        callback -> {
          List<ExecutorInfo.View> alive = alive(events);
          callback.call(alive.stream().mapToInt(view -> view.info().slots()).sum(), "all");
          callback.call(alive.stream().mapToInt(ExecutorInfo.View::runningTasks).sum(), "running");
        });
    metrics.gauge(
        "mangonel_executors",
        "Executors that get work.",
        "state",
        callback -> callback.call(alive(events).size(), "alive"));
    metrics.gauge(
        "mangonel_queue_depth",
        "Events that wait for the loop, and statements that wait for planning.",
        "queue",
        callback -> {
          callback.call(events.size(), "loop");
          callback.call(planning.waiting(), "planning");
        });
    metrics.gauge(
        "mangonel_store_bytes",
        "The sizes of etcd: used, file and quota.",
        "kind",
        callback ->
            upkeep
                .space()
                .ifPresent(space -> {
                  callback.call((double) space.usedBytes(), "used");
                  callback.call((double) space.fileBytes(), "file");
                  callback.call((double) space.quotaBytes(), "quota");
                }));
  }

  /** An idle scheduler commits nothing, so only this tells that its etcd is away. */
  static void registerSilence(SchedulerMetrics metrics, Members members) {
    metrics.gauge(
        "mangonel_store_silence_seconds",
        "Time from etcd's last answer to a read that is sent each second.",
        () -> members.silence().toMillis() / 1e3);
  }

  private static List<ExecutorInfo.View> alive(EventQueue events) {
    return events.ask(core -> core.executors()).orElse(List.of()).stream()
        .filter(ExecutorInfo.View::alive)
        .toList();
  }
}
