package io.mangonel.scheduler.job;

import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.record.JobRequest;
import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.bind.KeptTables;
import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.guard.StatementGuard;
import io.mangonel.planner.guard.StatementReads;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.pivot.OpenPivot;
import io.mangonel.planner.pivot.OpenVariable;
import io.mangonel.planner.stage.PlanCompression;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlanCodec;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.rights.Access;
import io.mangonel.scheduler.insight.SchedulerMetrics;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.loop.EventQueue;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Plans statements on a bounded pool of platform threads: the planner is native code. Thread-safe;
 * callers wait.
 */
public final class Planning implements AutoCloseable {
  private static final double NANOS_PER_SECOND = 1e9;

  /** The outcome for a statement that needs a job to be planned, in a cluster without executors. */
  public static final Outcome.Overloaded NO_EXECUTOR =
      new Outcome.Overloaded(
          "no executor is registered with this scheduler: start one and try again");

  /** The outcome for a statement whose client has cancelled or left before anything was done. */
  public static final Outcome.Overloaded ABANDONED =
      new Outcome.Overloaded("the statement was cancelled before its start");

  private final Planner planner;
  private final PlanRehearsal rehearsal;
  private final EventQueue events;
  private final SchedulerMetrics metrics;
  private final BooleanSupplier parted;
  private final BooleanSupplier mixed;
  private final ToLongFunction<List<ExecutorInfo.View>> slotBytes;
  private final ValuePlanning.ValueQuery values;
  private final PlannerThreads threads = new PlannerThreads(ShellLimits.PLANNING_DEADLINE_MS);
  private final Clock clock = new Clock();
  private final QueryHints hints = new QueryHints();
  private volatile @Nullable Seen seen;

  /** The outcome of planning. */
  public sealed interface Outcome {
    record Planned(PlanResult result) implements Outcome {}

    /**
     * @param types one for each parameter, null where any will do; empty when it cannot be told
     */
    record ParameterTypes(List<@Nullable String> types) implements Outcome {}

    /** The statement lacks the values of a PIVOT. Only {@link ValuePlanning} sees this. */
    record Incomplete(OpenPivot pivot) implements Outcome {}

    /** Too many statements wait, or it took too long. */
    record Overloaded(String message) implements Outcome {}
  }

  /**
   * A statement to plan.
   *
   * @param definitions what its names mean, in order of creation
   * @param abandoned tells whether nobody waits for the plan any longer; null if that cannot be
   *     told
   * @param startsJobs whether jobs may find the values that it lacks
   */
  public record Statement(
      JobRequest request,
      List<Definition> definitions,
      Access access,
      @Nullable BooleanSupplier abandoned,
      boolean startsJobs) {
    public Statement(
        JobRequest request,
        List<Definition> definitions,
        Access access,
        @Nullable BooleanSupplier abandoned) {
      this(request, definitions, access, abandoned, true);
    }

    public Statement(JobRequest request, List<Definition> definitions, Access access) {
      this(request, definitions, access, null);
    }

    /** Makes a statement without definitions, for which no right is checked. */
    public Statement(JobRequest request) {
      this(request, List.of(), Access.OPEN);
    }

    public boolean isAbandoned() {
      return abandoned != null && abandoned.getAsBoolean();
    }

    public Statement with(JobRequest other) {
      return new Statement(other, definitions, access, abandoned, startsJobs);
    }

    /** Returns the variable that it sets, if a job finds its value. */
    public Optional<OpenVariable> variable() {
      return OpenVariable.of(request.sql(), definitions, access.isChecked());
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

    /** Returns the size that gives a statement so many tasks, whatever is estimated of it. */
    ClusterSize forTasks(int tasks) {
      return new ClusterSize(executors, Math.max(slots, tasks), 0);
    }
  }

  /**
   * @param planner closed after this
   * @param rehearsal of statements that may have ended schedulers
   * @param parted whether all schedulers and executors know answers of several parts, and plans
   *     that replace others
   * @param mixed whether a living one has shown that it does not
   * @param slotBytes the least memory for a slot among some executors
   * @param values runs the queries that find the values of a PIVOT or a variable
   */
  public Planning(
      Planner planner,
      PlanRehearsal rehearsal,
      EventQueue events,
      SchedulerMetrics metrics,
      BooleanSupplier parted,
      BooleanSupplier mixed,
      ToLongFunction<List<ExecutorInfo.View>> slotBytes,
      ValuePlanning.ValueQuery values) {
    this.values = values;
    this.slotBytes = slotBytes;
    this.mixed = mixed;
    this.parted = parted;
    this.metrics = metrics;
    this.planner = planner;
    this.rehearsal = rehearsal;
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

  /** Returns the cluster's size, or the least if it is empty or the loop does not answer. */
  public ClusterSize knownSize() {
    return clusterSize().filter(size -> size.executors() > 0).orElse(new ClusterSize(1, 1));
  }

  private Optional<ClusterSize> askedSize() {
    return events.ask(core -> {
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
    return complete(statement, size, this::measured);
  }

  /** One planning of a statement, with the values that have been found so far. */
  private interface Step {
    Outcome plan(PlannerThreads.Caller caller, PlanRequest request, @Nullable KeptTables kept);
  }

  /** Plans a statement, and first runs the queries for the values that it lacks. */
  private Outcome complete(Statement statement, ClusterSize size, Step step) {
    ValuePlanning.ValueQuery jobs =
        size.executors() > 0
            ? values
            : (_, _) -> new ValuePlanning.Found.Failure(NO_EXECUTOR.message(), true);
    var planning =
        new ValuePlanning(
            statement,
            (asked, sql, kept) ->
                step.plan(caller(asked, sql), planRequest(asked, sql, size), kept),
            this::encoded,
            jobs);
    // Without an executor the planner's own DuckDB reads the files of a variable.
    return statement
        .variable()
        .filter(variable -> variable.namesDefinition() || size.executors() > 0)
        .map(planning::plan)
        .orElseGet(planning::plan);
  }

  private Outcome measured(
      PlannerThreads.Caller caller, PlanRequest request, @Nullable KeptTables kept) {
    long startNs = System.nanoTime();
    Outcome outcome = inTurn(caller, request, kept);
    boolean whole =
        outcome instanceof Outcome.Planned(PlanResult.Query(var plan)) && plan.fallback() != null;
    metrics.planned((System.nanoTime() - startNs) / NANOS_PER_SECOND, whole);
    return outcome;
  }

  /**
   * Plans a statement that may have crashed schedulers. Another process tries it first (rule T14).
   */
  public Outcome planSuspect(Statement statement, ClusterSize size) {
    return complete(statement, size, this::rehearsed);
  }

  private Outcome rehearsed(
      PlannerThreads.Caller caller, PlanRequest request, @Nullable KeptTables kept) {
    return switch (rehearsal.of(request)) {
      case PlanRehearsal.Verdict.Harmless() -> measured(caller, request, kept);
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

  private Outcome inTurn(
      PlannerThreads.Caller caller, PlanRequest request, @Nullable KeptTables kept) {
    return threads.run(caller, () -> onThisThread(request, kept));
  }

  private Outcome onThisThread(PlanRequest request, @Nullable KeptTables kept) {
    Optional<OpenPivot> open = planner.openPivot(request.sql());
    if (open.isPresent()) {
      return new Outcome.Incomplete(open.get());
    }
    return new Outcome.Planned(
        kept == null
            ? forAllVersions(request)
            : StatementBinder.sharingTables(kept, () -> forAllVersions(request)));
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
    PlanRequest planRequest =
        planRequest(statement, statement.request().sql(), new ClusterSize(1, 1));
    return threads.run(
        caller(statement, planRequest.sql()),
        () -> new Outcome.ParameterTypes(planner.parameterTypes(planRequest)));
  }

  private PlannerThreads.Caller caller(Statement statement, String sql) {
    return new PlannerThreads.Caller(
        statement.access().asker(), sql, () -> ending(statement, sql), isStored(statement));
  }

  private static boolean isStored(Statement statement) {
    return statement.request().settings().containsKey(JobRequest.FOR_NEW_PLAN);
  }

  /**
   * A SET has no time limit here, so that a session can always raise its own. That of a stored job
   * is the core's, which ends the job.
   */
  private Optional<Outcome> ending(Statement statement, String sql) {
    if (statement.isAbandoned()) {
      return Optional.of(ABANDONED);
    }
    JobRequest request = statement.request();
    return clock.nowMs()
                < Math.max(
                    request.deadlineMs(), request.submittedAtMs() + ShellLimits.PLANNING_GRACE_MS)
            || isStored(statement)
            || StatementHead.of(sql) instanceof StatementHead.Setting
        ? Optional.empty()
        : Optional.of(
            new Outcome.Planned(
                new PlanResult.Rejected(request.timeoutError() + ", while it was planned")));
  }

  private PlanRequest planRequest(Statement statement, String sql, ClusterSize cluster) {
    JobRequest request = statement.request();
    ClusterSize size = hints.neededTasks(request).map(cluster::forTasks).orElse(cluster);
    int executors = Math.max(1, size.executors());
    var settings = new TreeMap<>(request.settings());
    settings.put(SessionSettings.STATEMENT_TIMEOUT, String.valueOf(request.timeoutMs()));
    settings.put(SessionSettings.TASK_MEMORY, Long.toString(size.slotBytes()));
    if (size.slotBytes() == 0 || (executors > 1 && hints.runsLong(request))) {
      settings.put(SessionSettings.DIVIDED, "");
    }
    return new PlanRequest(
        sql,
        settings,
        Definitions.of(statement.definitions()).and(OpenPivot.neededBy(sql)),
        request.workingDirectory(),
        executors,
        Math.max(executors, size.slots()),
        Clock.onWall(request.submittedAtMs()),
        parted.getAsBoolean(),
        statement.access());
  }

  /** Plans a statement in stages, whatever is estimated of it (rule D17). */
  Outcome planDivided(Statement statement) {
    return complete(
        statement,
        knownSize(),
        (caller, request, kept) ->
            inTurn(caller, request.withSetting(SessionSettings.DIVIDED, ""), kept));
  }

  QueryHints hints() {
    return hints;
  }

  @Override
  public void close() {
    threads.close();
  }
}
