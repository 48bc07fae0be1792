package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.TableNames;
import io.mangonel.planner.split.ReplicatedScans;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Estimates the operators of a finished stage, for all its tasks together. */
final class RowEstimates {
  private final Cardinality cardinality;
  private final List<StageDraft> drafts;
  private final Map<Integer, Relation> commons = new HashMap<>();
  private final IdentityHashMap<Relation, Estimate> known = new IdentityHashMap<>();

  /**
   * @param drafts the stages whose outputs it may read
   */
  RowEstimates(Relation stage, Tables tables, List<StageDraft> drafts) {
    this.cardinality = new Cardinality(tables);
    this.drafts = drafts;
    collect(stage);
  }

  private void collect(Relation relation) {
    if (relation instanceof Relation.Common common) {
      commons.put(common.id(), common.definition());
    }
    relation.inputs().forEach(this::collect);
  }

  /** Returns whether no estimate so far is a guess. */
  boolean areTrusted() {
    return cardinality.trust() == Cardinality.Trust.ESTIMATED;
  }

  /**
   * Returns a lower estimate of the different values of some keys, which may depend on each other.
   */
  double valuesMin(Relation rows, List<Expression> keys) {
    Estimate values = cardinality.project(Cardinality.counted(keys, of(rows)), of(rows));
    return IntStream.range(0, values.columns().size())
        .mapToDouble(values::distinct)
        .max()
        .orElse(1);
  }

  /** Returns the number of groups, if the keys do not depend on each other. */
  double groups(Relation rows, List<Expression> keys) {
    return cardinality.aggregate(Cardinality.counted(keys, of(rows)), 0, of(rows)).rows();
  }

  /** Returns the rows of an operator, also of one that {@link #of} takes for a single row. */
  double rowsOfAny(Relation relation) {
    return switch (relation) {
      case Relation.TopN top -> (double) top.limit();
      case Relation.Limit limit when limit.needed().isPresent() ->
          (double) limit.needed().getAsLong();
      case Relation.Scan _,
          Relation.Input _,
          Relation.Join _,
          Relation.Aggregate _,
          Relation.Common _,
          Relation.CommonReference _ ->
          of(relation).rows();
      case Relation.Filter filter when filter.unfiltered() instanceof Relation.Scan ->
          of(filter).rows();
      case Relation.Values values -> values.rows().size();
      case Relation.Series series -> series.rows();
      case Relation other -> other.inputs().stream().mapToDouble(this::rowsOfAny).sum();
    };
  }

  /** An operator that is not listed, such as a limit, counts as one row. */
  Estimate of(Relation relation) {
    Estimate estimate = known.get(relation);
    if (estimate == null) {
      estimate =
          computed(
              relation.unfiltered() instanceof Relation.Scan
                  ? TableNames.replaced(relation, ReplicatedScans::table)
                  : relation);
      known.put(relation, estimate);
    }
    return estimate;
  }

  private Estimate computed(Relation relation) {
    return switch (relation) {
      case Relation.Scan scan -> cardinality.scan(scan);
      case Relation.Input _ -> ReadOutput.in(relation, drafts).getFirst().estimate();
      case Relation.Filter filter -> cardinality.filter(filter, of(filter.input()));
      case Relation.Project(var input, var outputs) -> cardinality.project(outputs, of(input));
      case Relation.Join join -> cardinality.join(join, of(join.left()), of(join.right()));
      case Relation.Aggregate groups -> cardinality.aggregate(groups, of(groups.input()));
      case Relation.Common common -> of(common.input());
      case Relation.CommonReference(int id, var _) when commons.containsKey(id) ->
          of(commons.get(id));
      case Relation.SetOperation union when union.kind() == Relation.SetKind.UNION ->
          union.inputs().stream()
              .map(this::of)
              .reduce((some, more) -> some.withValuesOf(more).withOthers(some.rows() + more.rows()))
              .orElseThrow();
      case Relation.Unnest(var input, var calls) ->
          of(input)
              .append(Collections.nCopies(calls.size(), ColumnStatistics.upTo(of(input).rows())));
      case Relation _ -> Cardinality.unknown(1, relation.types().size());
    };
  }
}
