package io.mangonel.scheduler.job;

import io.mangonel.core.owner.Effect;
import io.mangonel.core.owner.Event;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.record.JobRequest;
import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.guard.StatementGuard;
import io.mangonel.planner.guard.StatementReads;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.stage.PlanCompression;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlanCodec;
import io.mangonel.planner.stage.WriteTarget;
import io.mangonel.rights.Access;
import io.mangonel.scheduler.insight.SchedulerMetrics;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.state.StateException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plans statements on a bounded pool of platform threads: the planner is native code. Thread-safe;
 * callers wait.
 */
public final class Planning implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Planning.class);

  private static final double NANOS_PER_SECOND = 1e9;

  private final Planner planner;
  private final PlanRehearsal rehearsal;
  private final Function<JobRequest, Statement> statements;
  private final JobDirectory jobs;
  private final EventQueue events;
  private final SchedulerMetrics metrics;
  private final BooleanSupplier parted;
  private final BooleanSupplier mixed;
  private final ToLongFunction<List<ExecutorInfo.View>> slotBytes;
  private final PlannerThreads threads = new PlannerThreads(ShellLimits.PLANNING_DEADLINE_MS);
  private final LongQueries longQueries = new LongQueries();
  private volatile @Nullable Seen seen;

  /** The outcome of planning. */
  public sealed interface Outcome {
    record Planned(PlanResult result) implements Outcome {}

    /**
     * @param types one for each parameter, null where any will do; empty when it cannot be told
     */
    record ParameterTypes(List<@Nullable String> types) implements Outcome {}

    /** Too many statements wait, or it took too long. */
    record Overloaded(String message) implements Outcome {}
  }

  /**
   * A statement to plan.
   *
   * @param definitions what its names mean, in order of creation
   */
  public record Statement(JobRequest request, List<Definition> definitions, Access access) {
    /** Makes a statement without definitions, for which no right is checked. */
    public Statement(JobRequest request) {
      this(request, List.of(), Access.OPEN);
    }
  }

  /**
   * Executors that take work, and their slots together.
   *
   * @param slotBytes the least memory that any of them has for a slot
   */
  public record ClusterSize(int executors, int slots, long slotBytes) {
    /** Makes the size of a cluster whose memory is not known. */
    public ClusterSize(int executors, int slots) {
      this(executors, slots, Long.MAX_VALUE);
    }
  }

  /**
   * @param planner closed after this
   * @param rehearsal of statements that may have ended schedulers
   * @param statements gives a stored request its present definitions and rights
   * @param parted whether all schedulers and executors know answers of several parts, and plans
   *     that replace others
   * @param mixed whether a living one has shown that it does not
   * @param slotBytes the least memory for a slot among some executors
   */
  public Planning(
      Planner planner,
      PlanRehearsal rehearsal,
      Function<JobRequest, Statement> statements,
      JobDirectory jobs,
      EventQueue events,
      SchedulerMetrics metrics,
      BooleanSupplier parted,
      BooleanSupplier mixed,
      ToLongFunction<List<ExecutorInfo.View>> slotBytes) {
    this.slotBytes = slotBytes;
    this.mixed = mixed;
    this.parted = parted;
    this.metrics = metrics;
    this.planner = planner;
    this.rehearsal = rehearsal;
    this.statements = statements;
    this.jobs = jobs;
    this.events = events;
  }

  private record Seen(ClusterSize size, long atNs) {}

  /**
   * Returns the cluster's size, or empty if the loop does not answer. A size above zero is cached
   * briefly.
   */
  public Optional<ClusterSize> clusterSize() {
    Seen before = seen;
    long nowNs = System.nanoTime();
    if (before != null
        && nowNs - before.atNs < TimeUnit.MILLISECONDS.toNanos(ShellLimits.CLUSTER_SIZE_MS)) {
      return Optional.of(before.size);
    }
    Optional<ClusterSize> size = askedSize();
    seen = size.filter(one -> one.executors() > 0).map(one -> new Seen(one, nowNs)).orElse(null);
    return size;
  }

  private Optional<ClusterSize> askedSize() {
    return events.ask(
        core -> {
          List<ExecutorInfo.View> alive =
              core.executors().stream().filter(ExecutorInfo.View::alive).toList();
          return new ClusterSize(
              alive.size(),
              alive.stream().mapToInt(view -> view.info().slots()).sum(),
              slotBytes.applyAsLong(alive));
        });
  }

  /** Plans a statement for a cluster of {@code size}; one of no executors counts as one. */
  public Outcome plan(Statement statement, ClusterSize size) {
    long startNs = System.nanoTime();
    Outcome outcome = measured(planRequest(statement, size));
    boolean whole =
        outcome instanceof Outcome.Planned(PlanResult.Query(var plan)) && plan.fallback() != null;
    metrics.planned((System.nanoTime() - startNs) / NANOS_PER_SECOND, whole);
    return outcome;
  }

  /**
   * Plans a statement that may have crashed schedulers. Another process tries it first (rule T14).
   */
  public Outcome planSuspect(Statement statement, ClusterSize size) {
    return switch (rehearsal.of(planRequest(statement, size))) {
      case PlanRehearsal.Verdict.Harmless() -> plan(statement, size);
      case PlanRehearsal.Verdict.Deadly(String end) ->
          new Outcome.Planned(
              new PlanResult.Rejected(
                  "this statement crashes the planner ("
                      + end
                      + "), so it is not tried again: write it in another way"));
      case PlanRehearsal.Verdict.Unknown(String message) -> new Outcome.Overloaded(message);
    };
  }

  /** Finds what a query reads. The result is empty if that cannot be told. */
  public CompletableFuture<Optional<StatementReads>> reads(StatementGuard.Asked query) {
    return threads.start(() -> planner.reads(query));
  }

  /** Statements that wait for a planner. */
  public int waiting() {
    return threads.waiting();
  }

  /** Encodes a plan in the smallest form that all schedulers can read. */
  public PlannedQuery encoded(QueryPlan plan) {
    return PlannedQuery.of(
        plan, parted.getAsBoolean() ? PlanCompression.BYTES_MIN : Integer.MAX_VALUE);
  }

  private Outcome measured(PlanRequest planRequest) {
    return threads.run(
        planRequest.access().asker(),
        planRequest.sql(),
        () -> new Outcome.Planned(forAllVersions(planRequest)));
  }

  /** While a server of an older version is alive, files are read as that version reads them. */
  private PlanResult forAllVersions(PlanRequest request) {
    PlanResult result = planner.plan(request);
    if (request.parted()
        || !(result instanceof PlanResult.Query(var plan))
        || !StagePlanCodec.needsNewestFormat(plan)
        || !mixed.getAsBoolean()) {
      return result;
    }
    String cause = "a part of the cluster runs an older version, so ";
    return planner.plan(request.withSetting(SessionSettings.FILE_READING, "duckdb"))
                instanceof PlanResult.Query(var plain)
            && !StagePlanCodec.needsNewestFormat(plain)
        ? new PlanResult.Query(
            plain.withNotices(List.of(cause + "files are read as DuckDB reads them")))
        : new PlanResult.Rejected(cause + "it cannot use these files: finish the upgrade first");
  }

  /**
   * The types that a statement's parameters have.
   *
   * @param statement with parameters {@code $1}, {@code $2}, ... in it
   */
  public Outcome parameterTypes(Statement statement) {
    PlanRequest planRequest = planRequest(statement, new ClusterSize(1, 1));
    return threads.run(
        planRequest.access().asker(),
        planRequest.sql(),
        () -> new Outcome.ParameterTypes(planner.parameterTypes(planRequest)));
  }

  private PlanRequest planRequest(Statement statement, ClusterSize size) {
    JobRequest request = statement.request();
    int executors = Math.max(1, size.executors());
    var settings = new TreeMap<>(request.settings());
    settings.put(SessionSettings.STATEMENT_TIMEOUT, String.valueOf(request.timeoutMs()));
    settings.put(SessionSettings.TASK_MEMORY, Long.toString(size.slotBytes()));
    if (executors > 1 && longQueries.has(request)) {
      settings.put(SessionSettings.DIVIDED, "");
    }
    return new PlanRequest(
        request.sql(),
        settings,
        Definitions.of(statement.definitions()),
        request.workingDirectory(),
        executors,
        Math.max(executors, size.slots()),
        request.submittedAtMs(),
        parted.getAsBoolean(),
        statement.access());
  }

  /** Answers the effect with an event. A job that was just submitted has its plan already. */
  public void planJob(Effect.PlanJob effect) {
    Optional<String> rejected = jobs.inMemory(effect.job()).flatMap(TrackedJob::rejection);
    if (rejected.isPresent()) {
      events.put(new Event.PlanningFailed(effect.job(), rejected.get(), false));
      return;
    }
    if (effect.plan() > 0) {
      events.put(plannedAgain(effect));
      return;
    }
    Optional<PlannedQuery> ready = jobs.inMemory(effect.job()).flatMap(TrackedJob::plan);
    events.put(
        ready.isPresent()
            ? new Event.JobSubmitted(effect.job(), ready.get().jobPlan())
            : planned(effect, null));
  }

  /**
   * Plans a running job in stages (rule D17). Its names mean what they meant at its submit, because
   * its client may have redefined them since.
   */
  public void divideJob(Effect.DivideJob effect) {
    TrackedJob job = jobs.inMemory(effect.job()).orElse(null);
    QueryPlan running = job == null ? null : job.plan().map(PlannedQuery::plan).orElse(null);
    if (job == null
        || running == null
        || !Division.isWorthTrying(running)
        || !parted.getAsBoolean()) {
      return;
    }
    job.takeOrigin()
        .flatMap(origin -> inStages(effect, origin.definitions()).map(origin.asWritten()))
        .filter(divided -> Division.mayReplace(running, divided))
        .map(this::encoded)
        .filter(divided -> divided.refusal().isEmpty())
        .ifPresent(
            divided -> {
              longQueries.add(effect.request());
              events.put(new Event.JobDivided(effect.job(), divided.jobPlan()));
            });
  }

  private Optional<QueryPlan> inStages(Effect.DivideJob effect, List<Definition> definitions) {
    try {
      var statement =
          new Statement(effect.request(), definitions, statements.apply(effect.request()).access());
      PlanRequest divided =
          planRequest(statement, clusterSize().orElse(new ClusterSize(1, 1)))
              .withSetting(SessionSettings.DIVIDED, "");
      return measured(divided) instanceof Outcome.Planned(PlanResult.Query(var plan))
          ? Optional.of(plan)
          : Optional.empty();
    } catch (RuntimeException failed) {
      // The message may quote the statement.
      LOG.warn("job {} cannot be planned in stages, so its one task goes on", effect.job());
      LOG.debug("the planning failed", failed);
      return Optional.empty();
    }
  }

  /** Plans a job whose input files have changed (rule D13). */
  private Event plannedAgain(Effect.PlanJob effect) {
    if (!parted.getAsBoolean()) {
      return new Event.PlanningFailed(
          effect.job(), "a part of the cluster runs an older version", true);
    }
    try {
      return jobs.inMemory(effect.job())
          .flatMap(jobs::plan)
          .map(old -> planned(effect, old.plan()))
          .orElseGet(() -> new Event.PlanningFailed(effect.job(), "its plan is gone", true));
    } catch (StateException e) {
      return new Event.PlanningFailed(effect.job(), "the state store does not answer", true);
    }
  }

  /**
   * @param old the plan whose columns the job's clients were told, or null
   */
  private Event planned(Effect.PlanJob effect, @Nullable QueryPlan old) {
    ClusterSize size = clusterSize().orElse(new ClusterSize(1, 1));
    Statement statement = statements.apply(effect.request());
    Supplier<Outcome> planning =
        () -> effect.suspect() ? planSuspect(statement, size) : plan(statement, size);
    return switch (old == null ? planning.get() : QuietInputs.plan(old, planning)) {
      case Outcome.Planned(PlanResult.Query(var plan)) -> {
        if (old != null && !old.columns().equals(plan.columns())) {
          yield new Event.PlanningFailed(
              effect.job(), "its answer would have other columns; run it again", true);
        }
        PlannedQuery planned = encoded(plan).withNumber(effect.plan());
        Optional<String> refusal = planned.refusal();
        if (refusal.isPresent()) {
          yield new Event.PlanningFailed(effect.job(), refusal.get(), false);
        }
        if (old != null && planned.names(WriteTarget.HIDDEN + effect.job())) {
          yield new Event.PlanningFailed(
              effect.job(),
              "it would read the files that it has begun to write; run it again",
              true);
        }
        jobs.inMemory(effect.job()).ifPresent(job -> job.plan(planned));
        yield new Event.JobSubmitted(effect.job(), planned.jobPlan());
      }
      case Outcome.Planned(PlanResult.Rejected(String message)) ->
          new Event.PlanningFailed(effect.job(), message, false);
      case Outcome.Planned(PlanResult other) ->
          new Event.PlanningFailed(
              effect.job(),
              "it is no longer a query, but " + other.getClass().getSimpleName(),
              false);
      case Outcome.ParameterTypes _ -> throw new IllegalStateException("asked for a plan");
      case Outcome.Overloaded(String message) ->
          new Event.PlanningFailed(effect.job(), message, true);
    };
  }

  @Override
  public void close() {
    threads.close();
  }
}
