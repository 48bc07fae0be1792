package io.mangonel.scheduler.job;

import io.mangonel.planner.PlanResult;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.scheduler.job.Planning.Outcome;
import io.mangonel.scheduler.job.Planning.Statement;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * What a new plan needs of its job's submit (rules D13, D17, D18, D20).
 *
 * @param definitions what its names meant, which its client may have redefined since
 * @param asWritten makes a plan's errors quote the statement without its parameters' values
 */
public record Origin(List<Definition> definitions, UnaryOperator<QueryPlan> asWritten) {
  /** The outcome for a job whose definitions its user's present rights no longer guard. */
  public static final Outcome.Overloaded REDEFINED =
      new Outcome.Overloaded("a definition has changed since its submit; run it again");

  /** Plans the statement with these definitions, and with its present rights. */
  Outcome plan(Statement present, Function<Statement, Outcome> planner) {
    // A job for a PIVOT's values would run ahead of the check below, and its user could read it.
    Outcome outcome =
        planner.apply(
            new Statement(
                present.request(),
                definitions,
                present.access(),
                present.abandoned(),
                rightsApply(present)));
    if (!(outcome instanceof Outcome.Planned(PlanResult.Query(var plan)))) {
      return outcome;
    }
    // A file that grows between the two plans makes them differ, too, so the client may try again.
    return isGuarded(plan, present, planner)
        ? new Outcome.Planned(new PlanResult.Query(asWritten.apply(plan)))
        : REDEFINED;
  }

  /**
   * A view that is dropped loses its owner, row filters and masks, so the present rights do not
   * guard its old definition. If the present definitions give the same plan, it uses no such view.
   */
  private boolean isGuarded(
      QueryPlan plan, Statement present, Function<Statement, Outcome> planner) {
    return rightsApply(present)
        || (planner.apply(present) instanceof Outcome.Planned(PlanResult.Query(var allowed))
            && allowed.stages().equals(plan.stages()));
  }

  private boolean rightsApply(Statement present) {
    return !present.request().hasLogin()
        || Set.copyOf(present.definitions()).containsAll(definitions);
  }
}
