package io.mangonel.scheduler.job;

import io.mangonel.planner.PlanResult;
import io.mangonel.planner.bind.KeptTables;
import io.mangonel.planner.pivot.OpenPivot;
import io.mangonel.planner.pivot.OpenVariable;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.text.ErrorText;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.scheduler.job.Planning.Outcome;
import io.mangonel.scheduler.job.Planning.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Plans one statement that may lack the values of its PIVOTs, or of its variable (rule D19). A job
 * finds each list of values, which is then written into the text. No planner's thread waits for
 * those jobs.
 */
public final class ValuePlanning {
  /** Runs the query of a list of values to its end. */
  public interface ValueQuery {
    Found run(Statement query, PlannedQuery plan);
  }

  /** What became of a {@link ValueQuery}. */
  public sealed interface Found {
    /**
     * @param ofKeptFiles false if the job got a new plan (rules D13, D18), and has read other files
     */
    record Values(List<String> all, boolean ofKeptFiles) implements Found {}

    record Failure(String message, boolean retryable) implements Found {
      Outcome outcome() {
        return retryable
            ? new Outcome.Overloaded(message)
            : new Outcome.Planned(new PlanResult.Rejected(message));
      }
    }
  }

  /** Plans a text in place of a statement's own, over tables that other plans may share. */
  interface TextPlanner {
    Outcome plan(Statement statement, String sql, @Nullable KeptTables kept);
  }

  private static final int TRIES_MAX = 3;

  private final Statement statement;
  private final TextPlanner planner;
  private final Function<QueryPlan, PlannedQuery> encoder;
  private final ValueQuery values;

  ValuePlanning(
      Statement statement,
      TextPlanner planner,
      Function<QueryPlan, PlannedQuery> encoder,
      ValueQuery values) {
    this.statement = statement;
    this.planner = planner;
    this.encoder = encoder;
    this.values = values;
  }

  /**
   * The outcome is never {@link Outcome.Incomplete}, and its errors quote the statement's own text.
   */
  Outcome plan() {
    Outcome first = planner.plan(statement, statement.request().sql(), null);
    if (!(first instanceof Outcome.Incomplete)) {
      return first;
    }
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      try (var kept = new KeptTables()) {
        Optional<Outcome> outcome = complete(first, kept);
        if (outcome.isPresent()) {
          return outcome.get();
        }
      }
    }
    return new Outcome.Overloaded("its files are still being written; run it again later");
  }

  /** Plans a {@code SET VARIABLE} with the value that a job finds. */
  Outcome plan(OpenVariable variable) {
    Statement query = statement.with(statement.request().asking(variable.query().edited()));
    Outcome planned = new ValuePlanning(query, planner, encoder, values).plan();
    if (!(planned instanceof Outcome.Planned(PlanResult.Query(var plan)))) {
      // The planner's own DuckDB takes a few things that no query may have, such as $name.
      boolean tries =
          planned instanceof Outcome.Planned
              && !variable.namesDefinition()
              && statement.startsJobs()
              && !statement.isAbandoned();
      return (tries && plan() instanceof Outcome.Planned(PlanResult.Set set))
          ? new Outcome.Planned(set)
          : aboutOriginal(planned, variable.query());
    }
    return switch (values.run(query, encoder.apply(plan))) {
      case Found.Values(List<String> literals, boolean _) ->
          planner.plan(
              statement,
              variable.withValue(literals.isEmpty() ? "NULL" : literals.getFirst()),
              null);
      case Found.Failure failure -> aboutOriginal(failure.outcome(), variable.query());
    };
  }

  /** Returns nothing if the kept tables are out of date. */
  private Optional<Outcome> complete(Outcome first, KeptTables kept) {
    List<TextEdits> steps = new ArrayList<>();
    Outcome outcome = first;
    while (outcome instanceof Outcome.Incomplete(OpenPivot pivot)) {
      switch (find(pivot, kept)) {
        case Found.Values(List<String> all, boolean ofKeptFiles) -> {
          if (!ofKeptFiles) {
            return Optional.empty();
          }
          steps.add(pivot.listing(all));
          outcome = planner.plan(statement, steps.getLast().edited(), kept);
        }

        case Found.Failure failure -> {
          steps.add(pivot.query());
          outcome = failure.outcome();
        }
      }
    }
    for (TextEdits step : steps.reversed()) {
      outcome = aboutOriginal(outcome, step);
    }
    return Optional.of(outcome);
  }

  private Found find(OpenPivot pivot, KeptTables kept) {
    String sql = pivot.query().edited();
    Statement query = statement.with(statement.request().asking(sql));
    return switch (planner.plan(query, sql, kept)) {
      case Outcome.Planned(PlanResult.Query(var plan)) ->
          plan.columns().size() == 1
              ? values.run(query, encoder.apply(plan))
              : new Found.Failure(
                  "Binder Error: The values of a PIVOT must come from a single column", false);
      case Outcome.Planned(PlanResult.Rejected(String message)) ->
          new Found.Failure(message, false);
      case Outcome.Overloaded(String message) -> new Found.Failure(message, true);
      case Outcome.Planned _, Outcome.Incomplete _, Outcome.ParameterTypes _ ->
          new Found.Failure(
              "the values of this PIVOT cannot be found: list them with ON column IN (...)", false);
    };
  }

  private static Outcome aboutOriginal(Outcome outcome, TextEdits edits) {
    return switch (outcome) {
      case Outcome.Planned(PlanResult.Query(var plan)) ->
          new Outcome.Planned(new PlanResult.Query(plan.from(edits)));
      case Outcome.Planned(PlanResult.Rejected(String message)) ->
          new Outcome.Planned(new PlanResult.Rejected(ErrorText.aboutOriginal(message, edits)));
      case Outcome.Planned _,
          Outcome.Incomplete _,
          Outcome.ParameterTypes _,
          Outcome.Overloaded _ ->
          outcome;
    };
  }
}
