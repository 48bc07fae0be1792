package io.mangonel.scheduler.run;

import io.mangonel.core.owner.Event;
import io.mangonel.core.owner.OwnerLimits;
import io.mangonel.core.owner.SchedulerCore;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.suspicion.Lineage;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.planner.Planner;
import io.mangonel.scheduler.cluster.Claims;
import io.mangonel.scheduler.cluster.ClientJobs;
import io.mangonel.scheduler.cluster.EndedJobs;
import io.mangonel.scheduler.cluster.Followers;
import io.mangonel.scheduler.cluster.Members;
import io.mangonel.scheduler.cluster.Peers;
import io.mangonel.scheduler.cluster.StoreUpkeep;
import io.mangonel.scheduler.cluster.Takeovers;
import io.mangonel.scheduler.exchange.ClusterExchange;
import io.mangonel.scheduler.exchange.ExchangeGarbage;
import io.mangonel.scheduler.insight.JobHistories;
import io.mangonel.scheduler.insight.SchedulerMetrics;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.job.JobPlanning;
import io.mangonel.scheduler.job.PlanRehearsal;
import io.mangonel.scheduler.job.PlannedQuery;
import io.mangonel.scheduler.job.Planning;
import io.mangonel.scheduler.job.TaskKeys;
import io.mangonel.scheduler.job.TrackedJob;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.loop.CommitSender;
import io.mangonel.scheduler.loop.EventLoop;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.scheduler.loop.FencedException;
import io.mangonel.scheduler.loop.Renewal;
import io.mangonel.scheduler.peer.ExecutorCalls;
import io.mangonel.scheduler.peer.ExecutorDirectory;
import io.mangonel.scheduler.peer.ExecutorRequestService;
import io.mangonel.scheduler.peer.LaunchBatches;
import io.mangonel.scheduler.peer.PollWaits;
import io.mangonel.scheduler.peer.RecentOutputs;
import io.mangonel.scheduler.peer.SeenPaths;
import io.mangonel.scheduler.peer.StatusWaits;
import io.mangonel.scheduler.query.CatalogStatements;
import io.mangonel.scheduler.query.ClusterReports;
import io.mangonel.scheduler.query.JobAccess;
import io.mangonel.scheduler.query.JobReports;
import io.mangonel.scheduler.query.JobStarts;
import io.mangonel.scheduler.query.QueryService;
import io.mangonel.scheduler.query.Results;
import io.mangonel.scheduler.query.StatementAudit;
import io.mangonel.scheduler.query.Submissions;
import io.mangonel.scheduler.query.ValueJobs;
import io.mangonel.scheduler.store.FencedStore;
import io.mangonel.scheduler.store.StoreSweep;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateException;
import io.mangonel.wire.Channels;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.executor.ExecutorClient;
import io.mangonel.wire.peer.PeerClient;
import io.mangonel.wire.peer.PeerEndpoint;
import io.mangonel.wire.scheduler.SchedulerClient;
import io.mangonel.wire.scheduler.SchedulerEndpoint;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires, starts and stops one incarnation of a scheduler: its core and the shell around it. It is
 * constructed first, so that its services can be bound, and started once the address is known.
 */
public final class SchedulerRun implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SchedulerRun.class);

  private final Setup setup;
  private final EventQueue events = new EventQueue();
  private final ExecutorDirectory executors = new ExecutorDirectory();
  private final StatusWaits statuses = new StatusWaits();
  private final PollWaits polls = new PollWaits();
  private final RecentOutputs outputs = new RecentOutputs();
  private final ExecutorClient client;
  private final StoredState stored;
  private final SchedulerMetrics metrics = new SchedulerMetrics();
  private final JobHistories histories;
  private final JobDirectory jobs;
  private final ClusterVersions versions;
  private final JobReports reports;
  private final Results results;
  private final JobStarts starts;
  private final Planning planning;
  private final StatementAudit audit;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("scheduler-timer").daemon().factory());

  /** Renewals wait for nothing else (rule T4). */
  private final ScheduledExecutorService keepAlives =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("scheduler-lease").daemon().factory());

  /** The exchange is swept on its own thread, because an object store may keep it waiting. */
  private final ScheduledExecutorService exchangeTimer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("exchange-sweep").daemon().factory());

  private final Members members;
  private final Peers peers;
  private final Followers followers;
  private final ExecutorRequestService service;
  private final ClientJobs clientJobs;
  private final JobLoading loading;

  private volatile @Nullable HostPort address;
  private final AtomicBoolean handedOver = new AtomicBoolean();
  private final CountDownLatch startedSignal = new CountDownLatch(1);
  private volatile @Nullable Started started;
  private volatile Map<Incarnation, Long> suspicionOffUntilMs = Map.of();

  private record Started(
      SchedulerCore core, // The loop's thread owns it until the loop is closed.
      FencedStore store,
      CommitSender committer,
      Claims claims,
      StoreUpkeep upkeep,
      Effects effects,
      EventLoop loop) {}

  /**
   * The parts from which a run is built.
   *
   * @param shared whether other schedulers may use the store, too
   * @param formerly the earlier incarnations of this process, the latest first (rule T2)
   * @param channels the channels, which outlive the run
   * @param engineVersion DuckDB's version in this process: executors must have the same
   * @param planner the planner, which outlives the run
   * @param rehearsal tries out statements that may have crashed schedulers
   * @param statements gives a stored request its present definitions and rights
   * @param exchange closed after the run
   * @param onFatal receives errors that must end the process; any thread may call it, a few times
   *     at most
   */
  public record Setup(
      StateBackend backend,
      boolean shared,
      Incarnation self,
      List<Incarnation> formerly,
      Channels channels,
      Clock clock,
      OwnerLimits limits,
      String engineVersion,
      Planner planner,
      PlanRehearsal rehearsal,
      Function<JobRequest, Planning.Statement> statements,
      ClusterExchange exchange,
      Consumer<Throwable> onFatal) {}

  public SchedulerRun(Setup setup) {
    this.setup = setup;
    this.stored = new StoredState(setup.backend);
    this.jobs = new JobDirectory(stored);
    this.histories = new JobHistories(setup.self.value());
    this.followers = new Followers(setup.self);
    this.client = new ExecutorClient(setup.channels);
    this.peers =
        new Peers(
            setup.self,
            new SchedulerClient(setup.channels),
            client,
            executors::address,
            events,
            metrics,
            setup.onFatal);
    this.members = new Members(setup.backend, stored, events, peers::listed, setup.onFatal);
    this.versions = new ClusterVersions(peers, executors, events, setup.engineVersion);
    this.clientJobs =
        new ClientJobs(
            setup.self,
            members,
            stored,
            jobs,
            events,
            setup.clock,
            new PeerClient(setup.channels),
            peers::allReadParts);
    this.reports = new JobReports(events, jobs, histories, stored, setup.shared);
    this.results =
        new Results(
            events,
            jobs,
            executors,
            client,
            setup.exchange.objects(),
            clientJobs,
            setup.shared,
            reports);
    this.starts = new JobStarts(events, jobs, setup.clock);
    this.planning =
        new Planning(
            setup.planner,
            setup.rehearsal,
            events,
            metrics,
            versions::allAreCurrent,
            versions::anyIsOlder,
            executors::slotBytes,
            new ValueJobs(starts, jobs, results, events, setup.clock)::run);
    this.audit = new StatementAudit(jobs, histories, planning);
    this.service = makeService();
    this.loading = new JobLoading(stored, jobs, clientJobs, histories);
  }

  public StatementAudit audit() {
    return audit;
  }

  private ExecutorRequestService makeService() {
    return new ExecutorRequestService(
        new ExecutorRequestService.Host(
            setup.self,
            setup.engineVersion,
            this::schedulers,
            stored::known,
            new SeenPaths(setup.planner.directories()),
            followers::add,
            peers::testify),
        setup.clock,
        events,
        executors,
        statuses,
        polls,
        outputs);
  }

  /**
   * Returns the service for executors and other schedulers. Calls wait until the run has started.
   */
  public SchedulerEndpoint service() {
    return service;
  }

  /** Returns the service that other schedulers call on behalf of their clients. */
  public PeerEndpoint peerService() {
    return clientJobs.service().endpoint();
  }

  /** Returns the addresses of all known schedulers, this one first. */
  private List<HostPort> schedulers() {
    HostPort mine = address;
    Set<HostPort> all = new LinkedHashSet<>(mine == null ? List.of() : List.of(mine));
    all.addAll(members.addresses());
    return List.copyOf(all);
  }

  /**
   * Registers this scheduler, claims the jobs without an owner, and starts running.
   *
   * @param listening where executors and clients find this scheduler
   */
  public void start(HostPort listening) {
    address = listening;
    long nowMs = setup.clock.nowMs();
    FencedStore store = register(listening.toString(), nowMs);
    var core =
        new SchedulerCore(setup.self, store.createRevision(), setup.engineVersion, setup.limits);
    core.inherit(suspicionOffUntilMs, setup.formerly);
    store.lineage().off().forEach(other -> core.cameBack(other, nowMs));
    loadExecutors(core, nowMs);
    if (setup.shared) {
      // The core must know that the store is shared before it takes a queued status, or it would
      // acknowledge one of another scheduler's job (rule T10).
      core.step(new Event.SchedulersListed(stored.schedulerIncarnations()), nowMs);
      core.step(new Event.StoreMeasured(0, StateBackend.Space.STANDARD_QUOTA_BYTES, false), nowMs);
    } else {
      loading.load(core, store, nowMs);
    }
    var committer = new CommitSender(store, events, setup.clock, histories, metrics, setup.onFatal);
    var calls =
        new ExecutorCalls(
            this::schedulers,
            client,
            executors,
            new LaunchBatches(
                new TaskKeys(setup.statements),
                jobs,
                executors,
                outputs,
                events,
                setup.exchange.folder()),
            polls,
            events,
            setup.clock);
    var takeovers = new Takeovers(store, stored);
    Claims claims = claims(takeovers);
    StoreSweep sweep = sweep(store);
    var upkeep = new StoreUpkeep(setup.backend, setup.self, members, sweep, events, setup.onFatal);
    var effects =
        new Effects(
            jobs,
            executors,
            calls,
            statuses,
            new JobPlanning(planning, setup.statements, jobs, events, versions::awaitAllCurrent),
            committer,
            claims,
            peers,
            upkeep,
            setup.onFatal);
    var loop =
        new EventLoop(
            core,
            events,
            committer::commit,
            effects::perform,
            setup.clock,
            OwnerLimits.TICK_MS,
            metrics::waitedForLoop,
            setup.onFatal);
    started = new Started(core, store, committer, claims, upkeep, effects, loop);
    committer.start();
    loop.start();
    every(keepAlives, ShellLimits.KEEP_ALIVE_MS, renewal(store, committer, loop)::renew);
    if (setup.shared) {
      peers.start(store, members);
      claims.start();
      members.start(() -> takeovers.known(members.lately(), members::isPresent));
      every(ShellLimits.PEER_NEWS_MS, this::tellFollowers);
      every(ShellLimits.FOREIGN_JOBS_MS, jobs::lookAtForeign);
      long touchMs = setup.limits.retentionMs() / 4;
      every(
          Math.clamp(touchMs, ShellLimits.TOUCH_MIN_MS, ShellLimits.TOUCH_MAX_MS),
          clientJobs.foreign()::touchReads);
      upkeep.start();
      Gauges.registerSilence(metrics, members);
    }
    Gauges.register(metrics, events, planning, upkeep);
    startedSignal.countDown();
    sweepOften(sweep);
  }

  /** Sends news to the peers. It goes through the loop, so a hung loop makes this one silent. */
  private void tellFollowers() {
    events.ask(SchedulerCore::executorsInReach).ifPresent(followers::tell);
  }

  private FencedStore register(String listening, long nowMs) {
    return setup.shared
        ? FencedStore.registerAmong(
            setup.backend,
            setup.self,
            new Lineage(setup.formerly, List.copyOf(suspicionOffUntilMs.keySet())),
            listening,
            nowMs,
            ShellLimits.SHARED_LEASE_TTL_MS)
        : FencedStore.registerAlone(
            setup.backend, setup.self, listening, nowMs, ShellLimits.LONE_LEASE_TTL_MS);
  }

  private Claims claims(Takeovers takeovers) {
    return new Claims(
        takeovers,
        events,
        setup.clock,
        claimed -> loading.adopt(claimed, setup.clock.nowMs()),
        metrics,
        setup.onFatal);
  }

  private StoreSweep sweep(FencedStore store) {
    // If the loop does not answer, all jobs count as kept until the next sweep.
    UnaryOperator<Set<JobId>> kept = ended -> events.ask(asked -> asked.kept(ended)).orElse(ended);
    var endedJobs = new EndedJobs(setup.self, members, events);
    return setup.shared
        ? new StoreSweep(stored, store, kept, endedJobs, endedJobs::forgotten)
        : new StoreSweep(stored, store, kept);
  }

  private void sweepOften(StoreSweep sweep) {
    long periodMs =
        Math.clamp(setup.limits.retentionMs(), ShellLimits.SWEEP_MIN_MS, ShellLimits.SWEEP_MS);
    every(
        periodMs,
        () -> {
          sweep.run();
          events.ask(SchedulerCore::executors).ifPresent(executors::retain);
        });
    if (!setup.exchange.folder().isEmpty()) {
      LOG.info("outputs and results are kept in {}", setup.exchange.folder());
      var garbage =
          new ExchangeGarbage(
              stored, setup.self, ids -> events.ask(core -> core.held(ids)).orElse(ids));
      every(exchangeTimer, periodMs, () -> setup.exchange.sweep(garbage));
    }
  }

  private void loadExecutors(SchedulerCore core, long nowMs) {
    for (ExecutorInfo info : stored.executors()) {
      executors.learnStored(info);
      core.step(new Event.ExecutorLoaded(info), nowMs);
    }
  }

  /**
   * Waits until the run has started, and returns false if that takes too long. The wait is shorter
   * for a scheduler that comes back after losing its key, because others can serve the client.
   */
  private boolean awaitStart() {
    long mostMs =
        !setup.formerly.isEmpty() ? ShellLimits.COMEBACK_WAIT_MS : ShellLimits.START_DEADLINE_MS;
    try {
      return startedSignal.await(mostMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Repeats {@code work} until the run is closed; an error in it is fatal. */
  public void every(long periodMs, Runnable work) {
    every(timer, periodMs, work);
  }

  private void every(ScheduledExecutorService on, long periodMs, Runnable work) {
    var _ =
        on.scheduleWithFixedDelay(
            () -> {
              try {
                work.run();
              } catch (StateException e) {
                if (!handedOver.get()) {
                  LOG.warn("not done now: {}", e.getMessage()); // The next period tries again.
                }
              } catch (RuntimeException | Error fatal) {
                if (!handedOver.get()) { // After a handover, errors come from closing the store.
                  setup.onFatal.accept(fatal);
                }
              }
            },
            periodMs,
            periodMs,
            TimeUnit.MILLISECONDS);
  }

  private Renewal renewal(FencedStore store, CommitSender committer, EventLoop loop) {
    var signs = new Renewal.Signs(setup.clock::nowMs, loop::roundAtMs, committer::busyMs);
    return new Renewal(
        signs,
        setup.shared ? ShellLimits.SHARED_ROUND_MAX_MS : ShellLimits.ROUND_MAX_MS,
        store::keepAlive,
        () ->
            setup.onFatal.accept(
                new FencedException("the lease of scheduler " + setup.self + " ended")));
  }

  /** This scheduler's incarnation. */
  public Incarnation self() {
    return setup.self;
  }

  /**
   * Wires the parts that answer clients.
   *
   * @param executorWaitMs how long a statement waits for the first executor
   */
  public QueryService.Serving serving(CatalogStatements catalog, long executorWaitMs) {

    return new QueryService.Serving(
        audit,
        new Submissions(
            starts,
            jobs,
            executors,
            planning,
            clientJobs,
            stored,
            setup.clock,
            setup.shared,
            setup.engineVersion,
            catalog,
            reports,
            executorWaitMs),
        results,
        reports,
        new JobAccess(events, jobs, clientJobs, setup.clock, setup.shared, this::markCancelled),
        new ClusterReports(
            setup.self, events, executors, client, stored, metrics, setup.engineVersion),
        this::awaitStart,
        events::isClosed);
  }

  private boolean markCancelled(JobId job) {
    Started run = started;
    return run != null && run.store.markCancelled(job);
  }

  /** Queues a job that is already planned. The warm-up and the benchmarks have no client. */
  public TrackedJob queue(JobId job, JobRequest request, PlannedQuery plan) {
    TrackedJob tracked = jobs.track(job, request, plan);
    events.put(new Event.JobQueued(job, request, plan.jobPlan(), true));
    return tracked;
  }

  /** Finds a job that was given to {@link #queue}, here or at another scheduler. */
  public Optional<TrackedJob> find(JobId job) {
    return jobs.find(job);
  }

  /**
   * Stops deciding and gives up the key, so that another scheduler claims the jobs without waiting
   * for the lease to end.
   *
   * @param refuse closes the port. It runs after the key is gone and before the streams to peers
   *     end, because a peer that loses its stream probes the port and must find it closed
   */
  public void handOver(Runnable refuse) {
    Started run = started;
    if (run != null && !handedOver.getAndSet(true)) {
      keepAlives.shutdownNow();
      run.loop.close();
      run.committer.close();
      events.close();
      members.leave(); // Reacting to its own end would take processor time from the others.
      followers.leave(run.loop::jobsLeft);
      run.store.letGo();
      refuse.run();
      followers.close();
      members.close();
      peers.close();
      run.claims.close();
      run.upkeep.close();
      run.store.release();
    }
  }

  /**
   * Sends waiting clients elsewhere, then pauses while other schedulers take over. Call it after
   * the key is gone, or the clients would find their jobs still owned by this scheduler. The pause
   * delays the closing of the port, whose inquiries would compete with the takeover for processors.
   */
  public void leaveToOthers() {
    jobs.leave();
    if (!members.others(setup.self).isEmpty()) {
      LockSupport.parkNanos(ShellLimits.HANDOVER_MS * 1_000_000);
    }
  }

  /** Takes over the in-memory state of the previous incarnation. Call it before {@link #start}. */
  public void inherit(SchedulerRun closed) {
    jobs.inherit(closed.jobs);
    clientJobs.lost().inherit(closed.clientJobs.lost());
    Started run = closed.started;
    suspicionOffUntilMs = run == null ? closed.suspicionOffUntilMs : run.core.suspicionOffUntilMs();
  }

  /** Ends the threads; jobs stay in the store for the next run. */
  @Override
  public void close() {
    handOver(() -> {});
    keepAlives.shutdownNow();
    timer.shutdownNow();
    exchangeTimer.shutdownNow();
    clientJobs.foreign().close();
    audit.close();
    planning.close();
    Started run = started;
    if (run != null) {
      run.effects.close();
      if (!run.claims.awaitEnd(Duration.ofMillis(ShellLimits.LAST_CLAIMS_MS))) {
        LOG.warn("a claim of jobs has not ended; another scheduler will claim them again");
      }
    }
  }
}
