package io.mangonel.planner.ir;

import java.util.ArrayList;
import java.util.List;

/**
 * Separates the step of a recursive query from what is the same in every round, and joins them
 * again.
 */
public final class Recursions {
  private static final String PREVIOUS = "previous";

  private Recursions() {}

  /** Returns what stands for the rows of the previous round. */
  public static Relation previous(List<DataType> types) {
    return new Relation.Input(PREVIOUS, types);
  }

  /**
   * @param step the rows of a round, over {@link #previous}
   */
  public static Relation.Recursive of(boolean all, Relation start, Relation step) {
    List<Relation> inputs = new ArrayList<>(List.of(start));
    Relation own = separated(step, inputs);
    return new Relation.Recursive(all, own, List.copyOf(inputs));
  }

  private static Relation separated(Relation relation, List<Relation> inputs) {
    if (readsPrevious(relation)) {
      return Inputs.replaced(relation, input -> separated(input, inputs));
    }
    inputs.add(relation);
    return new Relation.Input(Integer.toString(inputs.size() - 1), relation.types());
  }

  public static boolean readsPrevious(Relation relation) {
    return relation.has(
        part -> part instanceof Relation.Input input && input.name().equals(PREVIOUS));
  }

  /** Returns the whole step, over the query's inputs and these rows of the previous round. */
  public static Relation step(Relation.Recursive query, Relation previous) {
    return joined(query.step(), query.inputs(), previous);
  }

  private static Relation joined(Relation relation, List<Relation> inputs, Relation previous) {
    if (relation instanceof Relation.Input(String name, var _)) {
      return name.equals(PREVIOUS) ? previous : inputs.get(Integer.parseInt(name));
    }
    return Inputs.replaced(relation, input -> joined(input, inputs, previous));
  }
}
