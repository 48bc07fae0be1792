package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Brings the sides of a UNION, INTERSECT or EXCEPT together. */
final class SetDistribution {
  private final Exchanges exchanges;
  private final Cardinality cardinality;
  private final AggregateDistribution aggregates;
  private final int tasks;

  SetDistribution(
      Exchanges exchanges, Cardinality cardinality, AggregateDistribution aggregates, int tasks) {
    this.exchanges = exchanges;
    this.cardinality = cardinality;
    this.aggregates = aggregates;
    this.tasks = tasks;
  }

  Located setOperation(
      Relation.SetOperation operation, List<Located> inputs, List<Integer> advised) {
    boolean sameTypes = inputs.stream().allMatch(input -> input.types().equals(operation.types()));
    boolean unionAll = operation.kind() == Relation.SetKind.UNION && operation.all();
    if (!sameTypes && !unionAll) {
      throw new Undistributable("set operation over different types");
    }
    Optional<List<Located>> wanted = amongFewRows(operation, inputs);
    if (wanted.isPresent()) {
      return combined(operation, wanted.get(), new Distribution.Single());
    }
    if (!unionAll) {
      inputs.forEach(input -> cardinality.noteDistinct(input.estimate()));
    }
    if (inputs.stream().noneMatch(Located::isPartitioned)) {
      return combined(
          operation, inputs.stream().map(exchanges::gather).toList(), new Distribution.Single());
    }
    if (unionAll) {
      List<Located> divided =
          inputs.stream()
              .map(input -> input.isPartitioned() ? input : exchanges.hashOfAll(input))
              .toList();
      return combined(
          operation,
          divided,
          sameTypes && areAlike(divided)
              ? divided.getFirst().distribution()
              : new Distribution.Random());
    }
    if (areAlike(inputs)) {
      return combined(operation, inputs, inputs.getFirst().distribution());
    }
    List<Expression> keys =
        exchanges.advisedKeys(inputs.getFirst(), advised).orElse(Columns.all(operation.types()));
    List<Located> together = new ArrayList<>();
    for (Located input : inputs) {
      boolean stays = input.distribution().isBy(new PartitionFunction.HashOfKeys(), keys);
      Located once =
          operation.all()
                  || !input.isPartitioned()
                  || stays
                  || aggregates.hasNearlyUniqueKey(Columns.all(input.types()), input)
              ? input
              : input.below(Distributor.withoutDuplicates(input.relation()));
      together.add(exchanges.together(once, keys));
    }
    return combined(operation, together, Distribution.by(new PartitionFunction.HashOfKeys(), keys));
  }

  /** Returns whether all sides are divided by the same function of the same columns. */
  private static boolean areAlike(List<Located> sides) {
    Distribution first = sides.getFirst().distribution();
    return first instanceof Distribution.Hash
        && sides.stream().allMatch(side -> side.distribution().equals(first));
  }

  /**
   * Gathers the sides of an INTERSECT or EXCEPT whose result is among a few rows. The large side
   * sends only those.
   */
  private Optional<List<Located>> amongFewRows(
      Relation.SetOperation operation, List<Located> inputs) {
    boolean firstIsFew =
        operation.kind() == Relation.SetKind.EXCEPT || exchanges.areFew(inputs.getFirst());
    Located few = firstIsFew ? inputs.getFirst() : inputs.getLast();
    Located many = firstIsFew ? inputs.getLast() : inputs.getFirst();
    if (operation.kind() == Relation.SetKind.UNION
        || operation.all()
        || inputs.size() != 2
        || !exchanges.knowsValues()
        || cardinality.trust() != Cardinality.Trust.ESTIMATED
        || !exchanges.areFew(few)
        || !many.isPartitioned()
        || exchanges.areFew(many)
        || !operation.types().stream()
            .allMatch(type -> Arithmetic.isExact(type) || type.sql().equals("VARCHAR"))) {
      return Optional.empty();
    }
    Located shared = exchanges.share(few);
    List<Relation.JoinCondition> equal =
        Columns.all(operation.types()).stream()
            .map(column ->
                new Relation.JoinCondition(
                    Expression.ComparisonOperator.NOT_DISTINCT, column, column))
            .toList();
    var partners =
        new Relation.Join(
            many.relation(),
            shared.relation(),
            Relation.JoinType.SEMI,
            equal,
            0,
            null,
            many.types());
    Located found =
        exchanges.gather(
            many.below(Distributor.withoutDuplicates(partners))
                .withRows(few.estimate().rows() * tasks));
    return Optional.of(
        firstIsFew
            ? List.of(exchanges.gather(shared), found)
            : List.of(found, exchanges.gather(shared)));
  }

  private static Located combined(
      Relation.SetOperation operation, List<Located> inputs, Distribution distribution) {
    double rows = inputs.stream().mapToDouble(input -> input.estimate().rows()).sum();
    Estimate values =
        operation.kind() == Relation.SetKind.UNION
            ? inputs.stream().map(Located::estimate).reduce(Estimate::withValuesOf).orElseThrow()
            : inputs.getFirst().estimate();
    return new Located(
        new Relation.SetOperation(
            operation.kind(),
            operation.all(),
            inputs.stream().map(Located::relation).toList(),
            operation.types()),
        distribution,
        values.withOthers(rows));
  }
}
