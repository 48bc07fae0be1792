package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Aggregate;
import io.mangonel.planner.ir.Relation.Common;
import io.mangonel.planner.ir.Relation.CommonReference;
import io.mangonel.planner.print.SqlPrinter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Distributes the common relations of a statement, each when it is first read. If all readers group
 * its many rows, the stage that makes the rows does the first phase of each grouping, and never
 * writes them.
 */
final class CommonRows {
  /** A stage's output has the columns of all its groupings. */
  private static final int GROUPINGS_MAX = 16;

  /** The groupings together must leave no more than this share of the values. */
  private static final double LEFT_SHARE_MAX = 0.5;

  private final Distributor distributor;
  private final Exchanges exchanges;
  private final Cardinality cardinality;
  private final AggregateDistribution aggregates;
  private final int tasks;
  private final Map<Integer, Common> plans = new HashMap<>();
  private final Set<Integer> distributed = new HashSet<>();
  private final Map<Integer, Located> shared = new HashMap<>();
  private final Map<Aggregate, Begun> begun = new HashMap<>();

  /**
   * A grouping whose first phase is done.
   *
   * @param estimate of the finished groups
   */
  private record Begun(TwoPhases phases, Located partial, Estimate estimate) {}

  CommonRows(
      Distributor distributor,
      Exchanges exchanges,
      Cardinality cardinality,
      AggregateDistribution aggregates,
      int tasks) {
    this.distributor = distributor;
    this.exchanges = exchanges;
    this.cardinality = cardinality;
    this.aggregates = aggregates;
    this.tasks = tasks;
  }

  void define(Common common) {
    plans.put(common.id(), common);
    distributed.remove(common.id());
  }

  /** Returns the definition of a common relation that has no other reader. */
  Optional<Relation> readOnlyBy(CommonReference reader) {
    return Optional.ofNullable(plans.get(reader.id()))
        .filter(common -> readers(common).size() == 1)
        .map(Common::definition);
  }

  Located read(CommonReference reference) {
    distribute(reference.id());
    Located rows = shared.get(reference.id());
    if (rows == null) {
      throw new Undistributable("common table expression whose rows were not kept");
    }
    return rows;
  }

  /**
   * Returns whether an operator is a grouping whose first phase is in the stage of a common
   * relation. That stage keeps no rows, so the operator's input cannot be read.
   */
  boolean hasBegun(Relation operator) {
    return operator instanceof Aggregate aggregate && begunFor(aggregate).isPresent();
  }

  /** Returns the groups, if their first phase is in the stage of a common relation. */
  Optional<Located> grouped(Aggregate aggregate, List<Integer> advised) {
    return begunFor(aggregate)
        .map(own ->
            aggregates.secondPhase(
                own.phases,
                own.partial,
                own.estimate,
                own.partial.isPartitioned() ? advised : List.of()));
  }

  private Optional<Begun> begunFor(Aggregate aggregate) {
    if (!(aggregate.input().source() instanceof CommonReference reference)) {
      return Optional.empty();
    }
    distribute(reference.id());
    return Optional.ofNullable(begun.get(aggregate));
  }

  /**
   * Returns each reference with the filters and projections above it, and with a grouping above
   * those.
   */
  static List<Relation> readers(Common common) {
    return readers(common.input(), common.id()).toList();
  }

  private static Stream<Relation> readers(Relation relation, int id) {
    Relation rows = relation instanceof Aggregate aggregate ? aggregate.input() : relation;
    return rows.source() instanceof CommonReference reference && reference.id() == id
        ? Stream.of(relation)
        : relation.inputs().stream().flatMap(input -> readers(input, id));
  }

  private void distribute(int id) {
    Common common = plans.get(id);
    if (common == null) {
      throw new Undistributable("recursive common table expression");
    }
    if (!distributed.add(id)) {
      return;
    }
    Located rows = distributor.distribute(common.definition());
    boolean many = rows.isPartitioned() && !exchanges.areFew(rows);
    if (many && RepeatedCommons.isCopy(common) && !SqlPrinter.hasBarrier(rows.relation())) {
      Located kept = kept(rows);
      shared.put(id, distributor.noted(definedIn(kept, kept, rows)));
    } else if (!many || !beginGroupings(common, rows)) {
      if (many) {
        exchanges.noteLargeCommon(id);
      }
      shared.put(id, exchanges.share(rows));
    }
  }

  /** Returns a reference by which operators of the same stage read the rows. */
  private Located kept(Located rows) {
    return distributor.noted(
        rows.below(new CommonReference(exchanges.newCommonId(), rows.types())));
  }

  private static Located definedIn(Located reader, Located kept, Located rows) {
    return reader.below(
        new Common(((CommonReference) kept.relation()).id(), rows.relation(), reader.relation()));
  }

  /**
   * Returns false if the rows themselves must be shared. DuckDB may push filters past a {@link
   * Barrier} in them.
   */
  private boolean beginGroupings(Common common, Located rows) {
    List<Relation> readers = readers(common);
    if (readers.size() > GROUPINGS_MAX
        || !readers.stream().allMatch(CommonRows::isStableGrouping)
        || SqlPrinter.hasBarrier(rows.relation())) {
      return false;
    }
    Located kept = kept(rows);
    shared.put(common.id(), kept);
    Map<Aggregate, Located> inputs = new LinkedHashMap<>();
    readers.stream()
        .map(Aggregate.class::cast)
        .forEach(reader -> inputs.put(reader, distributor.distribute(reader.input())));
    shared.remove(common.id());
    List<Begun> all = new ArrayList<>();
    inputs.forEach((reader, input) ->
        aggregates
            .twoPhases(reader, input)
            .ifPresent(phases ->
                all.add(
                    new Begun(
                        phases,
                        distributor.noted(aggregates.firstPhase(phases, input)),
                        cardinality.aggregate(reader, input.estimate())))));
    if (all.size() < inputs.size()) {
      return false;
    }
    var stack = new StackedRows(all.stream().map(Begun::partial).toList());
    Located stage = definedIn(stack.all(), kept, rows);
    double left =
        inputs.entrySet().stream()
            .mapToDouble(each -> likelyGroups(each.getKey(), each.getValue().estimate()))
            .sum();
    if (left * stage.width() > LEFT_SHARE_MAX * rows.estimate().rows() * rows.width()
        || exchanges.isQuickerAlone(stage)) {
      return false;
    }
    Located output =
        aggregates.suitOneTask(stage.estimate())
            ? exchanges.gatheredOnce(stage)
            : exchanges.written(stage);
    for (int i = 0; i < all.size(); i++) {
      Begun own = all.get(i);
      begun.put(
          own.phases.aggregate(),
          new Begun(own.phases, distributor.noted(stack.part(i, output)), own.estimate));
    }
    return true;
  }

  /** Keys with an unknown number of values are taken to have few, as for any first phase. */
  private double likelyGroups(Aggregate aggregate, Estimate rows) {
    return aggregate.groupingSets().size()
        * cardinality
            .inEachTask(Cardinality.counted(aggregate.groups(), rows), 0, rows, tasks)
            .rows();
  }

  /** Equal groupings are computed once, so none may draw random numbers. */
  private static boolean isStableGrouping(Relation reader) {
    return reader instanceof Aggregate aggregate
        && TwoPhases.of(aggregate).isPresent()
        && Determinism.areStable(aggregate.groups())
        && Determinism.areStable(aggregate.aggregates())
        && Determinism.isDeterministic(aggregate.input());
  }
}
