package io.mangonel.planner.split;

import io.mangonel.planner.cost.KeySpan;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.split.KeyUses.KeyColumn;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.TaskSql;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gives the files of a table to the tasks in turn, or short runs of their row groups. A condition
 * on a clustered column keeps neighbouring rows. Nobody knows which if the column has no bounds, or
 * if a subquery gives the values. In long runs, those rows would all be one task's.
 */
public final class DealtScans {
  /** With so many files for each task, none is cut. */
  private static final int FILES_PER_TASK_MIN = 4;

  /** Each run adds to the plan, and may be of another file, whose footer its task must parse. */
  private static final int RUNS_PER_TASK = 16;

  /**
   * A join with up to so many rows may pick a part of a table. More are mostly from all over it.
   */
  private static final double PICKING_ROWS_MAX = 1_000;

  private final TableSource table;
  private final JoinedKeys joined;
  private final ToDoubleFunction<Relation> rows;

  /**
   * @param rows estimates the rows of an operator
   */
  public DealtScans(TableSource table, JoinedKeys joined, ToDoubleFunction<Relation> rows) {
    this.table = table;
    this.joined = joined;
    this.rows = rows;
  }

  /**
   * Returns nothing unless the stage has such a condition. Its rows lose the order of the files.
   */
  public Optional<List<List<FileSlice>>> in(Relation stage, int tasks) {
    if (tasks == 1
        || table.slices() != null
        || !table.function().equals(TaskSql.READ_PARQUET)
        || ScanSplits.isIndivisible(table)
        || !stage.has(operator -> filtersWithoutBounds(operator) || joinsFew(operator))) {
      return Optional.empty();
    }
    double ofTask = table.files().stream().mapToDouble(SourceFile::bytes).sum() / tasks;
    double wholeBytesMax = ofTask / FILES_PER_TASK_MIN;
    // A task would need a scan for each run of a snapshot's file.
    boolean cuts = table.table() == null && GroupRanges.arePossible(table);
    Predicate<SourceFile> small = file -> file.bytes() <= wholeBytesMax;
    if (!table.files().stream().allMatch(small.or(file -> cuts && file.rowGroups().size() > 1))) {
      return Optional.empty();
    }
    return Optional.of(
        ScanSplits.dealt(
            table,
            tasks,
            file -> small.test(file) ? 1 : (int) Math.ceil(file.bytes() * RUNS_PER_TASK / ofTask)));
  }

  /** A snapshot lists only the files that its filters may need. */
  private boolean filtersWithoutBounds(Relation operator) {
    if (table.table() != null
        || !(operator.unfiltered() instanceof Relation.Scan scan)
        || !scan.table().equals(table.name())) {
      return false;
    }
    List<Expression> conditions =
        operator instanceof Relation.Filter filter ? filter.conditions() : scan.filters();
    return conditions.stream()
        .filter(condition -> !isBounded(condition, scan))
        .flatMap(condition -> Columns.read(condition).stream())
        .map(scan.columns()::get)
        .anyMatch(column -> column != null && table.isClusteredBy(column));
  }

  private boolean isBounded(Expression condition, Relation.Scan scan) {
    return KeptKeys.of(condition, scan)
        .anyMatch(kept ->
            table.files().stream()
                .anyMatch(file ->
                    !file.rowGroups().isEmpty() && file.boundsOf(kept.column(), 0) != null));
  }

  private boolean joinsFew(Relation operator) {
    if (!(operator instanceof Relation.Join join)) {
      return false;
    }
    return switch (join.joinType()) {
      case INNER ->
          picks(join, join.right(), join.left(), JoinCondition::left)
              || picks(join, join.left(), join.right(), JoinCondition::right);
      case SEMI, RIGHT -> picks(join, join.right(), join.left(), JoinCondition::left);
      case RIGHT_SEMI, LEFT -> picks(join, join.left(), join.right(), JoinCondition::right);
      case FULL, SINGLE, ANTI, RIGHT_ANTI, MARK, ASOF, ASOF_LEFT, POSITIONAL -> false;
    };
  }

  /** Returns whether one side of a join may keep only some neighbouring rows of the other. */
  private boolean picks(
      Relation.Join join, Relation few, Relation many, Function<JoinCondition, Expression> ofMany) {
    List<@Nullable KeyColumn> origins = KeyUses.originsOf(many);
    for (JoinCondition condition : join.conditions()) {
      for (int column : Columns.read(ofMany.apply(condition))) {
        KeyColumn key = origins.get(column);
        if (key != null
            && isClusteredWithoutSpan(key)
            && rows.applyAsDouble(few) <= pickingRowsMax(condition, key)) {
          return true;
        }
      }
    }
    return false;
  }

  /** {@link EvenRuns} divides a table by the span of a dimension's keys, if that is known. */
  private boolean isClusteredWithoutSpan(KeyColumn key) {
    return key.table().equals(table.name())
        && joined.span(key).equals(KeySpan.ALL)
        && (table.isClusteredBy(key.column())
            || new KnownSpans(table).areApart(key.column(), key.type()));
  }

  /** A whole dimension has a row for each key, and leaves all facts. */
  private double pickingRowsMax(JoinCondition condition, KeyColumn key) {
    var sampled = table.statistics().columns().get(key.column());
    return condition.operator() == ComparisonOperator.EQUAL && sampled != null
        ? Math.clamp(sampled.distinct() / 2, 1, PICKING_ROWS_MAX)
        : PICKING_ROWS_MAX;
  }
}
