package io.mangonel.scheduler.job;

import io.mangonel.planner.PlanResult;
import io.mangonel.planner.pivot.OpenPivot;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.text.ErrorText;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.scheduler.job.Planning.Outcome;
import io.mangonel.scheduler.job.Planning.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Plans one statement whose PIVOTs may lack their values (rule D19). A job finds each list of
 * values, which is then written into the text. No planner's thread waits for those jobs.
 */
public final class PivotPlanning {
  /** Runs the query of a list of values to its end. */
  public interface ValueQuery {
    Found run(Statement query, PlannedQuery plan);
  }

  /** What became of a {@link ValueQuery}. */
  public sealed interface Found {
    record Values(List<String> all) implements Found {}

    record Failure(String message, boolean retryable) implements Found {}
  }

  private final Statement statement;
  private final BiFunction<Statement, String, Outcome> planner;
  private final Function<QueryPlan, PlannedQuery> encoder;
  private final ValueQuery values;

  /**
   * @param planner plans a text in place of a statement's own
   */
  PivotPlanning(
      Statement statement,
      BiFunction<Statement, String, Outcome> planner,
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
    List<TextEdits> steps = new ArrayList<>();
    Outcome outcome = planner.apply(statement, statement.request().sql());
    while (outcome instanceof Outcome.Incomplete(OpenPivot pivot)) {
      switch (find(pivot)) {
        case Found.Values(List<String> all) -> {
          steps.add(pivot.listing(all));
          outcome = planner.apply(statement, steps.getLast().edited());
        }
        case Found.Failure(String message, boolean retryable) -> {
          steps.add(pivot.query());
          outcome =
              retryable
                  ? new Outcome.Overloaded(message)
                  : new Outcome.Planned(new PlanResult.Rejected(message));
        }
      }
    }
    for (TextEdits step : steps.reversed()) {
      outcome = aboutOriginal(outcome, step);
    }
    return outcome;
  }

  private Found find(OpenPivot pivot) {
    String sql = pivot.query().edited();
    Statement query = statement.with(statement.request().asking(sql));
    return switch (planner.apply(query, sql)) {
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
