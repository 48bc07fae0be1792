package io.mangonel.planner.distribute;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.distribute.StageDraft.Reading;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The output of an earlier stage, and how a later one reads it. */
record ReadOutput(StageDraft producer, Reading reading) {
  /** Returns the outputs that the relation of a stage reads, in the order of their stages. */
  static List<ReadOutput> in(Relation relation, List<StageDraft> drafts) {
    Set<String> names = names(relation).collect(Collectors.toSet());
    List<ReadOutput> read = new ArrayList<>();
    for (StageDraft producer : drafts) {
      producer.readings().stream()
          .filter(reading -> names.contains(producer.name(reading)))
          .forEach(reading -> read.add(new ReadOutput(producer, reading)));
    }
    return read;
  }

  private static Stream<String> names(Relation relation) {
    return relation instanceof Relation.Input input
        ? Stream.of(input.name())
        : relation.inputs().stream().flatMap(ReadOutput::names);
  }

  Estimate estimate() {
    return producer.rows().estimate();
  }

  boolean isDivided() {
    return reading.kind() != EdgeKind.ALL;
  }

  /** Returns whether its function is made for the number of tasks that the plan was cut for. */
  boolean namesTasks() {
    return switch (reading.function()) {
      case PartitionFunction.HashOfKeys _ -> false;
      case PartitionFunction.NamedTask _, PartitionFunction.RangesOfKey _ -> true;
    };
  }
}
