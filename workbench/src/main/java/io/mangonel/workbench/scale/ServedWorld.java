package io.mangonel.workbench.scale;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.core.Bytes;
import io.mangonel.core.graph.EdgeKind;
import io.mangonel.core.owner.OwnerLimits;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.executor.ExecutorConfig;
import io.mangonel.executor.ExecutorServer;
import io.mangonel.planner.Planner;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.scheduler.exchange.ClusterExchange;
import io.mangonel.scheduler.job.JobIds;
import io.mangonel.scheduler.job.PlanRehearsal;
import io.mangonel.scheduler.job.PlannedQuery;
import io.mangonel.scheduler.job.Planning;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.run.SchedulerRun;
import io.mangonel.state.StateBackend;
import io.mangonel.wire.Channels;
import io.mangonel.wire.GrpcServer;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.scheduler.SchedulerPeerService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The product's scheduler and its executors, in one process, which talk over gRPC as they do in
 * life. Nothing is planned, and tasks do no work.
 */
final class ServedWorld implements AutoCloseable {
  private static final String LOOPBACK = "127.0.0.1";

  private static final TaskOutcome DONE =
      new TaskOutcome.Succeeded(new TaskOutput(List.of(), Bytes.EMPTY, 1, 8));

  private final Clock clock = new Clock();
  private final JobIds ids = new JobIds();
  private final Planner planner = Planner.open(List.of());
  private final Channels channels = new Channels();
  private final SchedulerRun scheduler;
  private final GrpcServer server;
  private final List<ExecutorServer> executors = new ArrayList<>();

  /**
   * @param directory for those of the executors
   */
  ServedWorld(
      StateBackend store, boolean shared, int slots, Path directory, Consumer<Throwable> onFatal) {
    scheduler =
        new SchedulerRun(
            new SchedulerRun.Setup(
                store,
                shared,
                new Incarnation("s-" + UUID.randomUUID()),
                List.of(),
                channels,
                clock,
                OwnerLimits.DEFAULTS.withJobs(ScaleLimits.RUNNING_JOBS, ScaleLimits.RUNNING_JOBS),
                planner.engineVersion(),
                planner,
                PlanRehearsal.inOwnJvm(List.of()),
                Planning.Statement::new,
                ClusterExchange.none(),
                onFatal));
    server =
        switch (GrpcServer.start(
            new HostPort(LOOPBACK, 0), List.of(SchedulerPeerService.of(scheduler::service)))) {
          case GrpcServer.Start.Running(GrpcServer running) -> running;
          case GrpcServer.Start.Failed(String message) -> throw CommandFailure.failed(message);
        };
    scheduler.start(new HostPort(LOOPBACK, server.port()));
    for (int i = 0; i < ScaleLimits.SERVED_EXECUTORS; i++) {
      executors.add(executor(directory.resolve("executor-" + i), slots));
    }
  }

  private ExecutorServer executor(Path directory, int slots) {
    var config =
        new ExecutorConfig(
            LOOPBACK,
            0,
            List.of(LOOPBACK + ":" + server.port()),
            directory,
            slots,
            1,
            ScaleLimits.SERVED_MEMORY_BYTES,
            false,
            List.of());
    try {
      ExecutorServer executor = ExecutorServer.startIdle(config, _ -> DONE);
      if (!executor.awaitRegistered(ScaleLimits.REGISTRATION_MS)) {
        throw CommandFailure.failed("an executor did not register in time");
      }
      return executor;
    } catch (IOException e) {
      throw CommandFailure.failed("an executor does not start: " + e.getMessage());
    }
  }

  /** A stage of this many tasks, and one task that reads them all. */
  static PlannedQuery wide(int tasks) {
    var alone = new StageOutput.Shuffle(List.of(), new StageOutput.Partitioning.None());
    var all =
        new StageInput.Exchange("all", 0, EdgeKind.ALL, List.of(), List.of(), List.of(), null);
    var result = new StageOutput.Result();
    var first = new StagePlan(0, tasks, List.of(), "SELECT 1", List.of(), alone, true, tasks);
    var last = new StagePlan(1, 1, List.of(), "FROM \"all\"", List.of(all), result, true, 1);
    return PlannedQuery.of(new QueryPlan(List.of(first, last), List.of(), null, false));
  }

  /** Completes when the job's end is durable. */
  CompletableFuture<TerminalRecord> submit(PlannedQuery plan) {
    JobId job = ids.next(clock.nowMs(), plan.jobPlan().light());
    var request = Shapes.request("user", planner.engineVersion(), clock.nowMs());
    var end = scheduler.queue(job, request, plan).end();
    return end;
  }

  @Override
  public void close() {
    executors.forEach(ExecutorServer::close);
    scheduler.close();
    server.close();
    channels.close();
    planner.close();
  }
}
