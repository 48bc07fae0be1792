package io.mangonel.planner.distribute;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.planner.ir.Expression;
import java.util.List;
import java.util.stream.Stream;

/**
 * A stage before it is written as SQL.
 *
 * @param rows the stage's relation and its distribution
 * @param readings how consumers read it. The first one decides how its files are written
 */
record StageDraft(int id, Located rows, List<Reading> readings) {
  /**
   * One way to read the output of a stage.
   *
   * @param function for {@link EdgeKind#HASH}: which task a row goes to
   * @param keys for {@link EdgeKind#HASH}: the arguments of the function, over the stage's columns;
   *     empty otherwise
   */
  record Reading(EdgeKind kind, PartitionFunction function, List<Expression> keys) {
    Reading {
      keys = List.copyOf(keys);
    }
  }

  StageDraft {
    readings = List.copyOf(readings);
  }

  EdgeKind kind() {
    return readings.getFirst().kind();
  }

  /** The name by which consumers read it in the first way. */
  String name() {
    return "s" + id;
  }

  String name(Reading reading) {
    int number = readings.indexOf(reading);
    return number == 0 ? name() : name() + "p" + number;
  }

  StageDraft alsoRead(Reading reading) {
    return new StageDraft(
        id, rows, Stream.concat(readings.stream(), Stream.of(reading)).distinct().toList());
  }
}
