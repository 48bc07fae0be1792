package io.mangonel.planner.distribute;

import io.mangonel.planner.carrier.ColumnCarrier;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Common;
import io.mangonel.planner.ir.Relation.CommonReference;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import io.mangonel.planner.print.SqlPrinter;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Gives the keys of a join's small side to the scans of its large side, as a semi join. DuckDB does
 * that inside a task, but not across a shuffle, and the kept side of an outer join cannot be
 * broadcast. Groups and windows by the key are then computed only for the keys that are wanted.
 */
final class KeyFilters {
  /**
   * Says which filters are worth an estimate. No answer depends on it. It may query a sample, so it
   * is asked last.
   */
  private final Predicate<Candidate> promising;

  private int lastId;

  /** A join's sides as the statement has them, and one of their equalities. */
  record Candidate(
      Relation few,
      Relation many,
      ComparisonOperator equality,
      Expression ofFew,
      Expression ofMany) {
    /** Returns the join that keeps those of some rows whose key is among {@code keys}. */
    Join filter(Relation rows, Expression key, Relation keys) {
      var equal = new JoinCondition(equality, key, ofFew);
      return new Join(rows, keys, JoinType.SEMI, List.of(equal), 0, null, rows.types());
    }
  }

  private KeyFilters(int lastId, Predicate<Candidate> promising) {
    this.lastId = lastId;
    this.promising = promising;
  }

  /**
   * Returns the statement with such filters, or empty if it gets none. One with a {@link Barrier}
   * is left alone, because DuckDB may push filters into a common relation.
   */
  static Optional<Relation> in(Relation statement, Predicate<Candidate> promising) {
    int lastId = statement.lastCommonId();
    var filters = new KeyFilters(lastId, promising);
    Relation filtered = filters.rewritten(statement);
    return filters.lastId > lastId && !SqlPrinter.hasBarrier(statement)
        ? Optional.of(filtered)
        : Optional.empty();
  }

  private Relation rewritten(Relation original) {
    Relation relation = Inputs.replaced(original, this::rewritten);
    if (original instanceof Join estimated && relation instanceof Join join) {
      return filtered(estimated, join, true)
          .or(() -> filtered(estimated, join, false))
          .orElse(join);
    }
    return relation;
  }

  /**
   * @param estimated the join as the statement has it
   * @param join the same, with filters further down
   */
  private Optional<Relation> filtered(Join estimated, Join join, boolean fewIsLeft) {
    Relation few = fewIsLeft ? join.left() : join.right();
    Relation many = fewIsLeft ? join.right() : join.left();
    if (!needsPartner(join.joinType(), !fewIsLeft) || !ColumnCarrier.existsForAll(few.types())) {
      return Optional.empty();
    }
    boolean broadcast =
        fewIsLeft
            ? JoinDistribution.mayBroadcastLeft(join.joinType())
            : JoinDistribution.mayBroadcastRight(join.joinType());
    var keys = new CommonReference(lastId + 1, few.types());
    for (JoinCondition key : JoinDistribution.keys(join)) {
      var candidate =
          fewIsLeft
              ? new Candidate(
                  estimated.left(), estimated.right(), key.operator(), key.left(), key.right())
              : new Candidate(
                  estimated.right(), estimated.left(), key.operator(), key.right(), key.left());
      if (!key.left().type().isScalar()) {
        continue;
      }
      var descent = new Descent(candidate, keys);
      Optional<Relation> rows = descent.into(many, candidate.ofMany);
      if (broadcast) {
        // A broadcast side filters the scans of its own stage anyway.
        rows = rows.filter(_ -> descent.passedGroups);
      } else if (rows.isEmpty() && many.joins() == 0) {
        // DuckDB may move it below a join, where a computed key could fail for other rows.
        rows = Optional.of(candidate.filter(many, candidate.ofMany, keys));
      }
      if (rows.isPresent() && promising.test(candidate)) {
        Relation fewer = rows.get();
        return Optional.of(
            new Common(++lastId, few, fewIsLeft ? join.over(keys, fewer) : join.over(fewer, keys)));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns whether the rows of a side that have no partner leave no trace in the join's rows. A
   * MARK join in which a NULL would has no {@link JoinDistribution#keys keys}.
   */
  private static boolean needsPartner(JoinType type, boolean left) {
    return switch (type) {
      case INNER, SEMI, RIGHT_SEMI, ASOF -> true;
      case LEFT, SINGLE, ANTI, MARK, ASOF_LEFT -> !left;
      case RIGHT, RIGHT_ANTI -> left;
      case FULL, POSITIONAL -> false;
    };
  }

  /** Takes a filter down through operators in which the rows of one key affect no others. */
  private static final class Descent {
    private final Candidate candidate;
    private final Relation keys;
    private boolean passedGroups;

    Descent(Candidate candidate, Relation keys) {
      this.candidate = candidate;
      this.keys = keys;
    }

    /**
     * Returns nothing unless the filter reaches scans. Further up it could change the order that an
     * aggregate sees, and a computed key could fail for rows that are dropped on the way.
     */
    Optional<Relation> into(Relation rows, Expression key) {
      if (!(key instanceof Column column)) {
        return Optional.empty();
      }
      if (rows.unfiltered() instanceof Relation.Scan) {
        return Optional.of(candidate.filter(rows, key, keys));
      }
      int index = column.index();
      return switch (rows) {
        case Relation.Filter _, Relation.Sort _ -> below(rows, key);
        case Relation.Project project -> below(rows, project.expressions().get(index));
        case Relation.Aggregate groups when groups.isPlain() && index < groups.groups().size() ->
            belowGroups(rows, groups.groups().get(index));
        case Relation.Distinct distinct
            when distinct.on().isEmpty() || distinct.on().contains(key) ->
            belowGroups(rows, key);
        case Relation.Window window
            when WindowDistribution.commonPartition(window.calls()).contains(key) ->
            belowGroups(rows, key);
        case Relation.SetOperation operation -> intoAll(operation, key);
        case Join join -> intoSide(join, column);
        case Common common ->
            into(common.input(), key)
                .map(input -> new Common(common.id(), common.definition(), input));
        case Relation _ -> Optional.empty();
      };
    }

    private Optional<Relation> below(Relation operator, Expression key) {
      return into(operator.inputs().getFirst(), key)
          .map(input -> Inputs.replaced(operator, _ -> input));
    }

    private Optional<Relation> belowGroups(Relation operator, Expression key) {
      passedGroups = true;
      return below(operator, key);
    }

    private Optional<Relation> intoAll(Relation.SetOperation all, Expression key) {
      passedGroups |= all.kind() != Relation.SetKind.UNION || !all.all();
      List<Relation> inputs =
          all.inputs().stream()
              .filter(input -> input.types().equals(all.types()))
              .flatMap(input -> into(input, key).stream())
              .toList();
      return inputs.size() == all.inputs().size()
          ? Optional.of(new Relation.SetOperation(all.kind(), all.all(), inputs, all.types()))
          : Optional.empty();
    }

    /** A side may lose rows if it could be divided among tasks that each have the other side. */
    private Optional<Relation> intoSide(Join join, Column key) {
      JoinType type = join.joinType();
      int leftWidth = type.keepsLeft() ? join.left().types().size() : 0;
      if (key.index() < leftWidth) {
        return JoinDistribution.mayBroadcastRight(type)
            ? into(join.left(), key).map(left -> join.over(left, join.right()))
            : Optional.empty();
      }
      return JoinDistribution.mayBroadcastLeft(type)
          ? into(join.right(), new Column(key.index() - leftWidth, key.type()))
              .map(right -> join.over(join.left(), right))
          : Optional.empty();
    }
  }
}
