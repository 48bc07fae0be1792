package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.CallCost;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Common;
import io.mangonel.planner.ir.Relation.CommonReference;
import io.mangonel.planner.print.SqlPrinter;
import io.mangonel.planner.prune.ColumnPruning;
import java.util.List;
import java.util.Optional;

/**
 * Lets each reader of a common relation make its rows again, with only the columns that it needs.
 * Scanning Parquet twice is often quicker than writing it once.
 */
final class RepeatedCommons {
  private static final int READERS_MAX = 8;
  private static final int JOINS_MAX = 3;

  private final Exchanges usual;
  private int lastId;
  private boolean changed;

  private RepeatedCommons(Relation statement, Exchanges usual) {
    this.usual = usual;
    this.lastId = statement.lastCommonId();
  }

  /**
   * Returns nothing if no such relation can be repeated.
   *
   * @param usual of the statement's cut, which shows the large ones
   */
  static Optional<Relation> in(Relation statement, Exchanges usual) {
    if (usual.largeCommons().isEmpty()) {
      return Optional.empty();
    }
    var commons = new RepeatedCommons(statement, usual);
    Relation repeated = commons.rewritten(statement);
    return commons.changed && !SqlPrinter.hasBarrier(statement)
        ? Optional.of(ColumnPruning.prune(repeated))
        : Optional.empty();
  }

  /** Returns whether it only keeps the operators above it away from its definition. */
  static boolean isCopy(Common common) {
    return common.input().unprojected() instanceof CommonReference reference
        && reference.id() == common.id();
  }

  /** Inner ones come first, so that no copy has the id of another. */
  private Relation rewritten(Relation original) {
    Relation relation = Inputs.replaced(original, this::rewritten);
    if (relation instanceof Common common
        && usual.largeCommons().contains(common.id())
        && mayRepeat(common)) {
      changed = true;
      return withCopies(common.input(), common);
    }
    return relation;
  }

  private boolean mayRepeat(Common common) {
    Relation rows = common.definition();
    List<Relation> readers = CommonRows.readers(common);
    return readers.size() <= READERS_MAX
        && rows.joins() <= JOINS_MAX
        && !rows.has(RepeatedCommons::isCostly)
        && usual.readsOnlyLocalParquet(rows)
        && CallCost.isWorthRepeating(rows)
        && Determinism.isDeterministic(rows)
        && (mayBeInlined(rows)
            || readers.stream().noneMatch(reader -> reader.has(RepeatedCommons::isRiskyFilter)));
  }

  /** Filters and joins would lose NaN in the scan of a file whose statistics leave it out. */
  private static boolean mayBeInlined(Relation rows) {
    return rows.isWholeTable() && rows.types().stream().noneMatch(DataType::isFloat);
  }

  private static boolean isCostly(Relation operator) {
    return switch (operator) {
      case Relation.Scan _, Relation.Filter _, Relation.Project _, CommonReference _ -> false;
      case Relation.SetOperation union -> union.kind() != Relation.SetKind.UNION || !union.all();
      case Relation.Join join -> JoinDistribution.keys(join).isEmpty();
      case Relation _ -> true;
    };
  }

  /**
   * DuckDB pushes the filter of an only reader into the definition, where it meets rows that are
   * not the relation's, and draws random numbers twice.
   */
  private static boolean isRiskyFilter(Relation operator) {
    return operator instanceof Relation.Filter filter
        && (!filter.conditions().stream().allMatch(Arithmetic::isHarmless)
            || !(filter.unfiltered() instanceof CommonReference));
  }

  /**
   * A copy that drops rows stays materialised, or DuckDB might compute a reader's expressions for
   * those rows.
   */
  private Relation withCopies(Relation relation, Common common) {
    if (!(relation instanceof CommonReference reference) || reference.id() != common.id()) {
      return Inputs.replaced(relation, input -> withCopies(input, common));
    }
    if (mayBeInlined(common.definition())) {
      return common.definition();
    }
    lastId++;
    return new Common(lastId, common.definition(), new CommonReference(lastId, reference.types()));
  }
}
