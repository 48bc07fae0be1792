package io.mangonel.planner.distribute;

import com.google.common.base.Suppliers;
import io.mangonel.planner.cost.CallCost;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.print.SqlPrinter;
import io.mangonel.planner.prune.ColumnPruning;
import io.mangonel.planner.split.ReplicatedScans;
import io.mangonel.planner.stage.TaskSql;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Lets a task read many rows twice: it makes them again if that is quick, and keeps them otherwise.
 */
final class SecondReadings {
  /** Fewer rows are soon sorted. */
  static final double ROWS_MIN = 200_000;

  /** Joined rows with fewer columns are kept more quickly than they are joined again. */
  static final int WIDE_COLUMNS_MIN = 8;

  private static final int REJOINS_MAX = 3;

  private final Tables tables;
  private final RowEstimates estimates;
  private final UnaryOperator<Relation> rewrite;

  /** DuckDB may push filters into a common relation, past a {@link Barrier}. */
  private final Supplier<Boolean> hasBarrier;

  private int lastId;

  /**
   * @param rewrite is applied to rows that are kept
   */
  SecondReadings(
      Relation stage, Tables tables, RowEstimates estimates, UnaryOperator<Relation> rewrite) {
    this.tables = tables;
    this.estimates = estimates;
    this.rewrite = rewrite;
    this.hasBarrier = Suppliers.memoize(() -> SqlPrinter.hasBarrier(stage));
    this.lastId = stage.lastCommonId();
  }

  boolean areMany(Relation rows) {
    return largestRows(rows) >= ROWS_MIN && estimates.of(rows).rows() >= ROWS_MIN;
  }

  /** Returns the rows of the largest table or output below, which takes no question to a sample. */
  double largestRows(Relation rows) {
    return switch (rows) {
      case Relation.Scan scan -> table(scan).statistics().rows();
      case Relation.Input _, Relation.CommonReference _ -> estimates.of(rows).rows();
      case Relation _ -> rows.inputs().stream().mapToDouble(this::largestRows).max().orElse(0);
    };
  }

  private TableSource table(Relation.Scan scan) {
    return Objects.requireNonNull(tables.sources().get(ReplicatedScans.table(scan.table())));
  }

  /**
   * Returns nothing for few rows, or for those of a sort, whose order people rely on among ties.
   *
   * @param keys are computed in both readings
   */
  Optional<Relation> of(Relation rows, List<Expression> keys, UnaryOperator<Relation> reader) {
    if (!Determinism.areStable(keys) || rows.sorts() || !areMany(rows)) {
      return Optional.empty();
    }
    if (areQuicklyMadeAgain(new Relation.Project(rows, keys))) {
      return Optional.of(reader.apply(rows));
    }
    var kept = new Relation.CommonReference(++lastId, rows.types());
    return CallCost.isWorthRepeating(new Relation.Project(kept, keys)) && !hasBarrier.get()
        ? Optional.of(new Relation.Common(kept.id(), rewrite.apply(rows), reader.apply(kept)))
        : Optional.empty();
  }

  /**
   * A join that drops most rows is not worth repeating, and DuckDB may compute a key ahead of it.
   */
  private boolean areQuicklyMadeAgain(Relation.Project keys) {
    Relation rows = keys.input();
    if (rows.has(this::isCostly)
        || !Determinism.isDeterministic(rows)
        || !CallCost.isWorthRepeating(keys)) {
      return false;
    }
    return rows.joins() == 0
        || (rows.joins() <= REJOINS_MAX
            && rows.types().size() >= WIDE_COLUMNS_MIN
            && estimates.of(rows).rows() >= largestRows(rows) / 2
            && estimates.areTrusted()
            && !ColumnPruning.prune(keys).has(SecondReadings::computes)
            && !hasBarrier.get());
  }

  private static boolean computes(Relation operator) {
    return operator instanceof Relation.Project(var _, var outputs)
        && !outputs.stream().allMatch(Barrier::cannotFail);
  }

  /** Text may also come through a pipe, which can be read only once. */
  private boolean isCostly(Relation operator) {
    return switch (operator) {
      case Relation.Scan scan -> !table(scan).function().equals(TaskSql.READ_PARQUET);
      case Relation.Input _, Relation.Filter _, Relation.Project _ -> false;
      case Relation.Join join ->
          join.conditions().stream().noneMatch(each -> each.operator() == ComparisonOperator.EQUAL);
      case Relation _ -> true;
    };
  }
}
