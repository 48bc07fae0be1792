package io.mangonel.scheduler.warmup;

import io.grpc.ServerServiceDefinition;
import io.mangonel.core.graph.EdgeKind;
import io.mangonel.core.owner.OwnerLimits;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.input.FilePin;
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
import io.mangonel.scheduler.job.TrackedJob;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.run.SchedulerRun;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import io.mangonel.wire.Channels;
import io.mangonel.wire.GrpcServer;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.executor.ExecutorPeerService;
import io.mangonel.wire.scheduler.SchedulerPeerService;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Takes over a few jobs within this process, with the code that does it among schedulers, on a
 * store in memory and an executor that does nothing. The first time costs a JVM a tenth of a second
 * more than all later ones, and in the life of a scheduler the first is the one that counts.
 */
public final class WarmUp implements AutoCloseable {
  private static final String LOOPBACK = "127.0.0.1";
  private static final String ENGINE_VERSION = "none";
  private static final int TASKS = 20;

  private final Planner planner;
  private final Channels channels = new Channels();
  private final List<SchedulerRun> schedulers = new ArrayList<>();
  private final List<GrpcServer> servers = new ArrayList<>();
  private final StateBackend store = MemoryStateBackend.open();
  private final Clock clock = new Clock();
  private final JobIds ids = new JobIds();
  private final ImitatedExecutor executor = new ImitatedExecutor();
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
  private final long untilMs;

  /** One of those that take over from each other. */
  private record Member(SchedulerRun run, GrpcServer server) {}

  private WarmUp(Planner planner, long maxMs) {
    this.planner = planner;
    this.untilMs = clock.nowMs() + maxMs;
  }

  /**
   * Blocks for half a second, {@link ShellLimits#WARM_UP_MS_MAX} at most. What it does is logged as
   * if it were real: call it before there is a log.
   *
   * @return why it did not get to its end; all works without
   */
  public static Optional<String> run() {
    return run(ShellLimits.WARM_UP_MS_MAX);
  }

  static Optional<String> run(long maxMs) {
    try (Planner planner = Planner.open(List.of());
        WarmUp warmUp = new WarmUp(planner, maxMs)) {
      return warmUp.takeOverAgainAndAgain();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("it was interrupted");
    } catch (RuntimeException e) {
      return Optional.of(e.toString()); // A scheduler that is cold is better than none.
    }
  }

  private Optional<String> takeOverAgainAndAgain() throws InterruptedException {
    var executorAt = new HostPort(LOOPBACK, serve(ExecutorPeerService.of(executor)).port());
    Member owner = start();
    var _ =
        owner
            .run
            .service()
            .registerExecutor(ImitatedExecutor.registration(executorAt, ENGINE_VERSION));
    for (int i = 0; i < ShellLimits.WARM_UP_TAKEOVERS; i++) {
      Member newOwner = start();
      if (!takeOver(owner, newOwner)) {
        Throwable thrown = failure.get();
        return Optional.of(thrown == null ? "it took too long" : thrown.toString());
      }
      owner = newOwner;
    }
    return Optional.empty();
  }

  /** Whether a job of {@code owner}, which ends in the middle of it, came to its end. */
  private boolean takeOver(Member owner, Member newOwner) throws InterruptedException {
    executor.holdAfter(TASKS / 2);
    JobId id = submit(owner.run);
    if (!executor.awaitHeld(leftMs())) {
      return false;
    }
    Optional<TrackedJob> job = newOwner.run.find(id);
    owner.run.handOver(owner.server::refuse);
    return job.isPresent() && job.get().awaitEnd(leftMs());
  }

  private long leftMs() {
    return Math.max(0, untilMs - clock.nowMs());
  }

  private GrpcServer serve(ServerServiceDefinition service) {
    return switch (GrpcServer.start(new HostPort(LOOPBACK, 0), List.of(service))) {
      case GrpcServer.Start.Running(GrpcServer running) -> {
        servers.add(running);
        yield running;
      }
      case GrpcServer.Start.Failed(String message) -> throw new IllegalStateException(message);
    };
  }

  private Member start() {
    var run =
        new SchedulerRun(
            new SchedulerRun.Setup(
                store,
                true,
                new Incarnation("s-" + UUID.randomUUID()),
                List.of(),
                channels,
                clock,
                OwnerLimits.DEFAULTS,
                ENGINE_VERSION,
                planner,
                PlanRehearsal.inOwnJvm(List.of()),
                Planning.Statement::new,
                ClusterExchange.none(),
                fatal -> failure.compareAndSet(null, fatal)));
    schedulers.add(run);
    GrpcServer server = serve(SchedulerPeerService.of(run::service));
    run.start(new HostPort(LOOPBACK, server.port()));
    executor.join(run.self(), run.service());
    return new Member(run, server);
  }

  @Override
  public void close() {
    schedulers.forEach(SchedulerRun::close);
    channels.close(); // Else the servers wait for their calls to end.
    servers.forEach(GrpcServer::close);
    store.close();
  }

  private JobId submit(SchedulerRun to) {
    PlannedQuery plan = PlannedQuery.of(plan());
    JobId job = ids.next(clock.nowMs(), plan.jobPlan().light());
    var request =
        new JobRequest(
            "SELECT 1", new TreeMap<>(), "/", "warm-up", "", ENGINE_VERSION, clock.nowMs(), "");
    to.queue(job, request, plan);
    return job;
  }

  /** With what most plans have: files, an exchange, a result. */
  private static QueryPlan plan() {
    var column = new StageInput.Column("c0", "BIGINT");
    var slices = List.of(new StageInput.FileSlice("f", new StageInput.RowRange(0, 1)));
    var scan =
        new StageInput.Scan(
            "t",
            "read_parquet",
            "",
            List.of(column),
            Collections.nCopies(TASKS, slices),
            List.of(new FilePin.Fixed("f", 1, 1)),
            null);
    var exchange =
        new StageInput.Exchange(
            "e", 0, EdgeKind.HASH, List.of(column), List.of("c0"), List.of("BIGINT"), "0");
    var rows =
        new StageOutput.Shuffle(
            List.of(new StageOutput.Carrier("c0", "c0")),
            new StageOutput.Partitioning.ByExpression("0", 1));
    var result = new StageOutput.Result();
    var stages =
        List.of(
            new StagePlan(0, TASKS, List.of(), "", List.of(scan), rows, true, TASKS),
            new StagePlan(1, 1, List.of(), "", List.of(exchange), result, true, 1));
    var answer = List.of(new QueryPlan.ResultColumn("c0", "BIGINT", "BIGINT"));
    return new QueryPlan(stages, answer, null, false);
  }
}
