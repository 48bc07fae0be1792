package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinType;
import io.mangonel.planner.print.SqlPrinter;
import io.mangonel.planner.prune.ColumnPruning;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Writes an outer join that keeps the rows of a small table as two joins: one that does not keep
 * them, and one for those without a partner. The large table then stays in its tasks, and only its
 * keys are read again.
 */
final class OuterJoins {
  /** DuckDB builds from a table of this share, whatever it guesses of the filters. */
  static final double SMALL_SHARE_MAX = 0.05;

  private static final Set<JoinType> KEEPING = Set.of(JoinType.FULL, JoinType.LEFT, JoinType.RIGHT);

  private final DistributeRequest request;
  private final Exchanges usual;
  private boolean changed;

  private OuterJoins(DistributeRequest request, Exchanges usual) {
    this.request = request;
    this.usual = usual;
  }

  /** Returns nothing if the statement has no such join. */
  static Optional<Relation> in(DistributeRequest request, Exchanges usual) {
    var joins = new OuterJoins(request, usual);
    Relation halved = joins.rewritten(request.relation());
    return joins.changed && !SqlPrinter.hasBarrier(request.relation())
        ? Optional.of(ColumnPruning.prune(halved))
        : Optional.empty();
  }

  private Relation rewritten(Relation relation) {
    return switch (relation) {
      // DuckDB would push the filter below the anti join, to padded rows that the outer join lacks.
      case Relation.Filter filter
          when !filter.conditions().stream().allMatch(Arithmetic::isHarmless) ->
          relation;
      case Join join when KEEPING.contains(join.joinType()) && mayBeReadTwice(join) -> halved(join);
      case Relation _ -> Inputs.replaced(relation, this::rewritten);
    };
  }

  /** The anti join's keys filter the large table, whose statistics may leave NaN out. */
  private boolean mayBeReadTwice(Join join) {
    return join.residual() == null
        && !join.conditions().isEmpty()
        && join.conditions().stream()
            .allMatch(key -> JoinDistribution.isKey(key) && !key.left().type().isFloat())
        && join.inputs().stream().allMatch(usual::isScannedCheaply);
  }

  private Relation halved(Join join) {
    double leftRows = request.largestRows(join.left());
    double rightRows = request.largestRows(join.right());
    boolean leftIsLarge = leftRows > rightRows;
    JoinType keepingLarge = leftIsLarge ? JoinType.LEFT : JoinType.RIGHT;
    if (join.joinType() == keepingLarge
        || Math.min(leftRows, rightRows) > SMALL_SHARE_MAX * Math.max(leftRows, rightRows)) {
      return join;
    }
    changed = true;

    List<DataType> small = (leftIsLarge ? join.right() : join.left()).types();
    List<DataType> large = (leftIsLarge ? join.left() : join.right()).types();
    List<Expression> padded = new ArrayList<>(Columns.all(small));
    padded.addAll(leftIsLarge ? 0 : small.size(), large.stream().map(Formulas::nullOf).toList());
    return new Relation.SetOperation(
        Relation.SetKind.UNION,
        true,
        List.of(
            as(
                join,
                join.joinType() == JoinType.FULL ? keepingLarge : JoinType.INNER,
                join.types()),
            new Relation.Project(
                as(join, leftIsLarge ? JoinType.RIGHT_ANTI : JoinType.ANTI, small), padded)),
        join.types());
  }

  static Join as(Join join, JoinType type, List<DataType> types) {
    return new Join(join.left(), join.right(), type, join.conditions(), 0, join.residual(), types);
  }
}
