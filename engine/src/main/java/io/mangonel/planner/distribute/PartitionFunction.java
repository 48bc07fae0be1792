package io.mangonel.planner.distribute;

import io.mangonel.planner.stage.KeyRanges;

/** Assigns a row to a task by the values of its keys. */
sealed interface PartitionFunction {
  /** A hash of all keys: {@link Unsigned#taskOf}. */
  record HashOfKeys() implements PartitionFunction {}

  /** The range that the only key is in: the type of the boundaries is the key's. */
  record RangesOfKey(KeyRanges ranges) implements PartitionFunction {}

  /** The only key is the number of the task. */
  record NamedTask() implements PartitionFunction {}
}
