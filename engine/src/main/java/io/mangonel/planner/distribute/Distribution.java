package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Expression;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Describes which rows of a relation each task of its stage has. */
sealed interface Distribution {
  /** One task has all rows. */
  record Single() implements Distribution {}

  /** Every task has all rows. */
  record Broadcast() implements Distribution {}

  /** Each row is in one task, no matter which. */
  record Random() implements Distribution {}

  /** Each task has a range of the answer's order, and the tasks follow each other in it. */
  record Ordered() implements Distribution {}

  /**
   * Each row is in the task that a function of its keys names: rows of equal keys are together,
   * also across relations that are distributed by the same function.
   *
   * @param keys for each argument of the function, the columns that hold its value. There is at
   *     least one, and more where a join made columns equal
   */
  record Hash(PartitionFunction function, List<Set<Integer>> keys) implements Distribution {
    public Hash {
      keys = keys.stream().map(Set::copyOf).toList();
    }
  }

  /** Returns the distribution by a function of some keys. It is known only if all are columns. */
  static Distribution by(PartitionFunction function, List<? extends Expression> keys) {
    return keys.stream().allMatch(Expression.Column.class::isInstance)
        ? new Hash(
            function, keys.stream().map(key -> Set.of(((Expression.Column) key).index())).toList())
        : new Random();
  }

  static Distribution hashOfAll(int columns) {
    return new Hash(
        new PartitionFunction.HashOfKeys(), IntStream.range(0, columns).mapToObj(Set::of).toList());
  }

  /** Whether rows are divided among tasks. */
  default boolean isPartitioned() {
    return switch (this) {
      case Single _, Broadcast _ -> false;
      case Random _, Ordered _, Hash _ -> true;
    };
  }

  /**
   * The same distribution over other columns.
   *
   * @param positions the new positions of a column, of which there may be none or several
   */
  default Distribution mapped(IntFunction<Set<Integer>> positions) {
    if (!(this instanceof Hash(var function, var keys))) {
      return this;
    }
    List<Set<Integer>> mapped =
        keys.stream()
            .map(key -> {
              Set<Integer> columns = new TreeSet<>();
              key.forEach(column -> columns.addAll(positions.apply(column)));
              return columns;
            })
            .toList();
    return mapped.stream().anyMatch(Set::isEmpty) ? new Random() : new Hash(function, mapped);
  }

  /** Whether each row is in the task that this function names for these keys, in their order. */
  default boolean isBy(PartitionFunction wanted, List<? extends Expression> arguments) {
    return this instanceof Hash(var function, var keys)
        && function.equals(wanted)
        && keys.size() == arguments.size()
        && IntStream.range(0, keys.size())
            .allMatch(i ->
                arguments.get(i) instanceof Expression.Column(int index, var _)
                    && keys.get(i).contains(index));
  }

  /** Whether rows that agree in all of {@code columns} are in one task. */
  default boolean isTogether(Set<Integer> columns) {
    return switch (this) {
      case Single _, Broadcast _ -> true;
      case Random _, Ordered _ -> false;
      case Hash(var _, var keys) ->
          keys.stream().allMatch(key -> key.stream().anyMatch(columns::contains));
    };
  }
}
