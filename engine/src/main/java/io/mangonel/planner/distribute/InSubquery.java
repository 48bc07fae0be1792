package io.mangonel.planner.distribute;

import io.mangonel.planner.aggregate.AggregateSplit;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The join of {@code x IN (SELECT ...)}. Without a partner its answer still depends on all of the
 * subquery: on whether that has a NULL, and for a NULL on whether it has rows. So a task needs the
 * partners of its own rows and some witnesses, which are one NULL and one value if there are such.
 * All are rows of the subquery, so more of them change nothing.
 */
record InSubquery(JoinCondition key) {
  /** Returns nothing for other joins, and for rows of several values, which may be partly NULL. */
  static Optional<InSubquery> of(Join join) {
    if (join.joinType() != JoinType.MARK
        || join.correlated() > 0
        || join.conditions().size() != 1
        || join.right().types().size() != 1) {
      return Optional.empty();
    }
    JoinCondition key = join.conditions().getFirst();
    return key.operator() == ComparisonOperator.EQUAL
            && JoinDistribution.isKey(key)
            && key.right().type().isScalar()
            && join.right().types().getFirst().isScalar()
        ? Optional.of(new InSubquery(key))
        : Optional.empty();
  }

  /** Adds the witnesses of all tasks to each one's share of the subquery. */
  Located withWitnesses(Located share, Exchanges exchanges, int tasks) {
    Located rows =
        share.relation() instanceof Relation.Input || exchanges.areScannedCheaply(share)
            ? share
            : exchanges.written(share);
    Located witnesses =
        exchanges.broadcast(
            new Located(
                oneOfEach(rows.relation(), List.of(hasValue())),
                new Distribution.Random(),
                rows.estimate().withRows(2.0 * tasks)));
    return new Located(
        new Relation.SetOperation(
            Relation.SetKind.UNION,
            true,
            List.of(rows.relation(), witnesses.relation()),
            rows.types()),
        new Distribution.Random(),
        rows.estimate());
  }

  /**
   * Returns what each task has of the partners of a few rows, and its witnesses.
   *
   * @param few all rows of the join's left side, in each task
   */
  Located reducedTo(Located few, Located subquery, Estimate estimate) {
    var isWanted = new Column(1, hasValue().type());
    var marked =
        new Join(
            subquery.relation(),
            few.relation(),
            JoinType.MARK,
            List.of(SemiJoinReduction.exchanged(key)),
            0,
            null,
            List.of(subquery.types().getFirst(), isWanted.type()));
    return new Located(
        oneOfEach(marked, List.of(hasValue(), Expression.Case.orNull(isWanted, key.right()))),
        new Distribution.Random(),
        estimate);
  }

  private Expression hasValue() {
    return Expression.Operation.isNotNull(key.right());
  }

  /** Returns one value of the first column for each group. */
  private static Relation oneOfEach(Relation rows, List<Expression> groups) {
    var value = new Column(0, rows.types().getFirst());
    var grouped =
        new Relation.Aggregate(
            rows,
            groups,
            List.of(AggregateSplit.allGroups(groups.size())),
            List.of(AggregateCall.least(value, null)),
            List.of(),
            Stream.concat(groups.stream(), Stream.of(value)).map(Expression::type).toList());
    return new Relation.Project(grouped, List.of(new Column(groups.size(), value.type())));
  }
}
