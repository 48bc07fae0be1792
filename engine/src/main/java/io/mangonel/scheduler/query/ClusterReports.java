package io.mangonel.scheduler.query;

import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.task.Incarnation;
import io.mangonel.scheduler.insight.SchedulerMetrics;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.scheduler.peer.ExecutorDirectory;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.scheduler.store.TakeoverRecord;
import io.mangonel.wire.executor.ExecutorClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes the cluster to clients: its executors, its schedulers and the metrics. */
public final class ClusterReports {
  private final Incarnation self;
  private final EventQueue events;
  private final ExecutorDirectory executors;
  private final ExecutorClient client;
  private final StoredState stored;
  private final SchedulerMetrics metrics;
  private final String engineVersion;

  public ClusterReports(
      Incarnation self,
      EventQueue events,
      ExecutorDirectory executors,
      ExecutorClient client,
      StoredState stored,
      SchedulerMetrics metrics,
      String engineVersion) {
    this.self = self;
    this.events = events;
    this.executors = executors;
    this.client = client;
    this.stored = stored;
    this.metrics = metrics;
    this.engineVersion = engineVersion;
  }

  /** Returns the executors by id, or nothing if the event loop does not answer. */
  Optional<List<ExecutorSummary>> executors() {
    return events
        .ask(core -> core.executors())
        .map(views -> views.stream().map(this::summary).toList());
  }

  List<ExecutorDisk> disks(List<ExecutorSummary> of) {
    return ExecutorDisk.askAll(executors, client, of);
  }

  List<SchedulerSummary> schedulers() {
    Map<Incarnation, Integer> jobs = new HashMap<>();
    stored.headers().forEach(header -> jobs.merge(header.owner(), 1, Integer::sum));
    Map<Incarnation, TakeoverRecord> takeovers = stored.takeovers();
    return stored.schedulers().stream().map(found -> summary(found, jobs, takeovers)).toList();
  }

  String metrics() {
    return metrics.text();
  }

  Duration idle() {
    return metrics.idle();
  }

  String engineVersion() {
    return engineVersion;
  }

  private ExecutorSummary summary(ExecutorInfo.View view) {
    var info = view.info();
    Optional<ExecutorDirectory.Capacity> capacity = executors.capacity(info.id());
    return new ExecutorSummary(
        info.id(),
        info.incarnation(),
        info.host() + ":" + info.port(),
        info.slots(),
        capacity.map(ExecutorDirectory.Capacity::threads).orElse(null),
        capacity.map(ExecutorDirectory.Capacity::memoryBytes).orElse(null),
        view.runningTasks(),
        view.alive() ? "alive" : "silent",
        view.silentMs(),
        info.fingerprint());
  }

  private SchedulerSummary summary(
      StoredState.Scheduler found,
      Map<Incarnation, Integer> jobs,
      Map<Incarnation, TakeoverRecord> takeovers) {
    return new SchedulerSummary(
        found.incarnation(),
        found.record().address(),
        found.record().startedMs(),
        found.record().count(),
        found.record().leaseTtlMs(),
        jobs.getOrDefault(found.incarnation(), 0),
        Optional.ofNullable(takeovers.get(found.incarnation()))
            .map(TakeoverRecord::atMs)
            .orElse(null),
        found.incarnation().equals(self));
  }
}
