package io.mangonel.scheduler.job;

import io.mangonel.core.graph.ExecutionGraph.Exhaustion;
import io.mangonel.core.owner.Effect;
import io.mangonel.core.owner.Event;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.task.JobId;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.WriteTarget;
import io.mangonel.scheduler.job.Planning.ClusterSize;
import io.mangonel.scheduler.job.Planning.Outcome;
import io.mangonel.scheduler.job.Planning.Statement;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.state.StateException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the core the plans that it asks for: a job's first one, and those that replace it. */
public final class JobPlanning {
  private static final Logger LOG = LoggerFactory.getLogger(JobPlanning.class);

  private final Planning planning;
  private final Function<JobRequest, Statement> statements;
  private final JobDirectory jobs;
  private final EventQueue events;
  private final BooleanSupplier replaceable;

  /**
   * @param statements gives a stored request its present definitions and rights
   * @param replaceable whether all servers know plans that replace others. It waits until that is
   *     known
   */
  public JobPlanning(
      Planning planning,
      Function<JobRequest, Statement> statements,
      JobDirectory jobs,
      EventQueue events,
      BooleanSupplier replaceable) {
    this.replaceable = replaceable;
    this.planning = planning;
    this.statements = statements;
    this.jobs = jobs;
    this.events = events;
  }

  /** Answers the effect with an event. A job that was just submitted has its plan already. */
  public void planJob(Effect.PlanJob effect) {
    if (effect.request().settings().containsKey(JobRequest.REJECTED)) {
      String why =
          jobs.inMemory(effect.job())
              .flatMap(TrackedJob::rejection)
              .orElse("the statement was rejected, and only its client was told why");
      events.put(new Event.PlanningFailed(effect.job(), why, false));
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
            : orFailed(
                effect,
                () -> answer(effect, null, asSubmitted(effect, planning.knownSize()).get())));
  }

  /** Plans a running job in stages (rule D17). */
  public void divideJob(Effect.DivideJob effect) {
    TrackedJob job = jobs.inMemory(effect.job()).orElse(null);
    QueryPlan running = job == null ? null : job.plan().map(PlannedQuery::plan).orElse(null);
    if (job == null || running == null || !running.mayBeDivided() || !replaceable.getAsBoolean()) {
      return;
    }
    job.origin()
        .flatMap(origin -> inStages(effect, origin))
        .filter(divided -> Division.mayReplace(running, divided))
        .map(planning::encoded)
        .filter(divided -> divided.refusal().isEmpty())
        .ifPresent(divided -> {
          planning.hints().ranLong(effect.request());
          events.put(new Event.JobDivided(effect.job(), divided.jobPlan()));
        });
  }

  private Optional<QueryPlan> inStages(Effect.DivideJob effect, Origin origin) {
    try {
      return query(origin.plan(present(effect.job(), effect.request()), planning::planDivided));
    } catch (RuntimeException failed) {
      // The message may quote the statement.
      LOG.warn("job {} cannot be planned in stages, so its one task goes on", effect.job());
      LOG.debug("the planning failed", failed);
      return Optional.empty();
    }
  }

  /** Returns a job's statement with its present definitions and rights. */
  private Statement present(JobId id, JobRequest request) {
    Statement found = statements.apply(request);
    return new Statement(
        request.forNewPlan(),
        found.definitions(),
        found.access(),
        () -> jobs.inMemory(id).filter(job -> !job.end().isDone()).isEmpty());
  }

  private static Optional<QueryPlan> query(Outcome outcome) {
    return outcome instanceof Outcome.Planned(PlanResult.Query(var plan))
        ? Optional.of(plan)
        : Optional.empty();
  }

  private Event plannedAgain(Effect.PlanJob effect) {
    if (!replaceable.getAsBoolean()) {
      return failed(effect, "a part of the cluster runs an older version");
    }
    return orFailed(
        effect,
        () ->
            jobs.inMemory(effect.job())
                .flatMap(jobs::plan)
                .map(old -> insteadOf(old.plan(), effect))
                .orElseGet(() -> failed(effect, "its plan is gone")));
  }

  /** A failure ends the job, and not the scheduler with all of its other jobs. */
  private static Event orFailed(Effect.PlanJob effect, Supplier<Event> planner) {
    try {
      return planner.get();
    } catch (StateException e) {
      return failed(effect, "the state store does not answer");
    } catch (RuntimeException bug) {
      // The message may quote the statement. Every later owner would meet the same.
      LOG.warn("job {} cannot be planned", effect.job());
      LOG.debug("the planning failed", bug);
      return failed(effect, "the planner has failed");
    }
  }

  /**
   * Plans a job whose task was too large (rule D18), or whose files or engine have changed (rules
   * D13, D20).
   */
  private Event insteadOf(QueryPlan old, Effect.PlanJob effect) {
    return effect
        .exhaustion()
        .map(cause -> inSmallerTasks(effect, old, cause))
        .orElseGet(() -> {
          Supplier<Outcome> planner = asSubmitted(effect, planning.knownSize());
          return answer(
              effect, old, effect.inputChanged() ? QuietInputs.plan(old, planner) : planner.get());
        });
  }

  /** The client gets the task's error whatever goes wrong here, so the log has the reason. */
  private Event inSmallerTasks(Effect.PlanJob effect, QueryPlan old, Exhaustion cause) {
    ClusterSize size = planning.knownSize();
    Event outcome =
        SmallerTasks.after(cause, old, size.slots())
            .map(smaller -> planned(effect, smaller, size.forTasks(smaller.tasks())))
            .orElseGet(() -> failed(effect, "its failed task cannot be made smaller"));
    if (outcome instanceof Event.PlanningFailed(_, var reason, _)) {
      LOG.info("job {} does not start again in smaller tasks: {}", effect.job(), reason);
    } else {
      LOG.info("job {} has run out of memory, and starts again in smaller tasks", effect.job());
    }
    return outcome;
  }

  private Event planned(Effect.PlanJob effect, SmallerTasks smaller, ClusterSize size) {
    QueryPlan plan = atRest(smaller.old(), asSubmitted(effect, size)).orElse(null);
    if (plan == null) {
      return failed(effect, "its files, definitions or rights have changed, or planning failed");
    }
    if (!smaller.help(plan)) {
      return failed(effect, "its failed task would get the same rows");
    }
    jobs.inMemory(effect.job())
        .ifPresent(running -> planning.hints().neededIfItFinishes(running, smaller.tasks()));
    return submitted(effect, smaller.old(), plan);
  }

  /** Files that differ from the old plan's may still be being written. */
  private static Optional<QueryPlan> atRest(QueryPlan old, Supplier<Outcome> planner) {
    return query(planner.get())
        .flatMap(plan ->
            plan.readsTheFilesOf(old) ? Optional.of(plan) : query(QuietInputs.plan(old, planner)));
  }

  /** Only the scheduler that took the submit knows what the job's names meant then. */
  private Supplier<Outcome> asSubmitted(Effect.PlanJob effect, ClusterSize size) {
    Statement present = present(effect.job(), effect.request());
    Origin origin =
        jobs.inMemory(effect.job())
            .flatMap(TrackedJob::origin)
            .orElseGet(() -> new Origin(present.definitions(), plan -> plan));
    return () ->
        present.isAbandoned()
            ? Planning.ABANDONED
            : origin.plan(
                present,
                statement ->
                    effect.suspect()
                        ? planning.planSuspect(statement, size)
                        : planning.plan(statement, size));
  }

  /**
   * @param old the plan whose columns the job's clients were told, or null
   */
  private Event answer(Effect.PlanJob effect, @Nullable QueryPlan old, Outcome outcome) {
    return switch (outcome) {
      case Outcome.Planned(PlanResult.Query(var plan)) -> submitted(effect, old, plan);
      case Outcome.Planned(PlanResult.Rejected(String message)) ->
          new Event.PlanningFailed(effect.job(), message, false);
      case Outcome.Planned(PlanResult other) ->
          new Event.PlanningFailed(
              effect.job(),
              "it is no longer a query, but " + other.getClass().getSimpleName(),
              false);
      case Outcome.ParameterTypes _, Outcome.Incomplete _ ->
          throw new IllegalStateException("asked for a plan");
      case Outcome.Overloaded(String message) -> failed(effect, message);
    };
  }

  private Event submitted(Effect.PlanJob effect, @Nullable QueryPlan old, QueryPlan plan) {
    if (old != null && !old.columns().equals(plan.columns())) {
      return failed(effect, "its answer would have other columns; run it again");
    }
    PlannedQuery planned = planning.encoded(plan).withNumber(effect.plan());
    Optional<String> refusal = planned.refusal();
    if (refusal.isPresent()) {
      return new Event.PlanningFailed(effect.job(), refusal.get(), false);
    }
    if (old != null && planned.names(WriteTarget.HIDDEN + effect.job())) {
      return failed(effect, "it would read the files that it has begun to write; run it again");
    }
    jobs.inMemory(effect.job()).ifPresent(job -> job.plan(planned));
    return new Event.JobSubmitted(effect.job(), planned.jobPlan());
  }

  /** Returns a failure after which the client may try again. */
  private static Event failed(Effect.PlanJob effect, String reason) {
    return new Event.PlanningFailed(effect.job(), reason, true);
  }
}
