package io.mangonel.planner.read;

import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Recursions;
import io.mangonel.planner.ir.Relation;

/** Reads {@code WITH RECURSIVE}. */
final class RecursionReader {
  private RecursionReader() {}

  static Relation read(JsonObject fields, Relation start, Relation step) {
    fields
        .ignore("ctename", "column_count", "internal_types")
        .empty("key_targets", "ref_recurring", "payload_aggregates");
    var own = new Relation.CommonReference((int) fields.number("table_index"), start.types());
    // A common relation is printed at the top of its stage, where it would not be made anew for
    // each round.
    if (step.has(part -> part instanceof Relation.Common || part instanceof Relation.Recursive)) {
      throw new UnsupportedPlan("recursive query with a WITH in its step");
    }
    Relation round = overPrevious(step, own);
    if (!Recursions.readsPrevious(round) || !round.types().equals(start.types())) {
      throw new UnsupportedPlan("recursive query whose step does not continue its start");
    }
    return Recursions.of(fields.bool("union_all"), start, round);
  }

  private static Relation overPrevious(Relation relation, Relation.CommonReference own) {
    if (!(relation instanceof Relation.CommonReference reference) || reference.id() != own.id()) {
      return Inputs.replaced(relation, input -> overPrevious(input, own));
    }
    if (!reference.equals(own)) {
      throw new UnsupportedPlan("recursive query that reads itself with other columns");
    }
    return Recursions.previous(own.types());
  }

  /**
   * Refuses a plan in which a LIMIT may be all that ends a recursion, because a stage runs to its
   * end.
   */
  static void check(Relation plan) {
    if (plan.has(
        part ->
            part instanceof Relation.Limit limit
                && !(limit.input().source() instanceof Relation.Aggregate
                    || limit.input().source() instanceof Relation.Sort))) {
      throw new UnsupportedPlan("recursive query that a LIMIT may end");
    }
  }
}
