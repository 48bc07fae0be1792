package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinType;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Recognizes the first rows of an outer join that keeps small tables beside a large one. One DuckDB
 * stops at the first rows with partners. Stages would search all of the large table, to tell which
 * rows have none.
 */
final class JoinPreview {
  private static final Set<JoinType> TYPES =
      Set.of(JoinType.INNER, JoinType.LEFT, JoinType.RIGHT, JoinType.FULL);

  /** The rows must be expected within this share of the large table. */
  private static final double READ_SHARE_MAX = 0.01;

  private JoinPreview() {}

  /** Returns whether one task is expected to have the statement's rows at once. */
  static boolean isQuickAlone(DistributeRequest request) {
    return request.savesStages()
        && limitIn(request.relation()).filter(limit -> stopsEarly(limit, request)).isPresent();
  }

  /** Returns the limit through which all of the statement's rows pass. */
  private static Optional<Relation.Limit> limitIn(Relation rows) {
    if (rows instanceof Relation.Limit limit && limit.input().unprojected() instanceof Join) {
      return Optional.of(limit);
    }
    return rows.inputs().size() == 1 ? limitIn(rows.inputs().getFirst()) : Optional.empty();
  }

  private static boolean stopsEarly(Relation.Limit limit, DistributeRequest request) {
    Relation rows = limit.input();
    if (limit.needed().isEmpty()
        || !streams(rows)
        || !rows.scans().stream().allMatch(scan -> isInPlace(request, scan))) {
      return false;
    }
    List<Relation.Scan> scans =
        rows.scans().stream().sorted(Comparator.comparingDouble(request::largestRows)).toList();
    Relation.Scan large = scans.getLast();
    List<Relation.Scan> small = scans.subList(0, scans.size() - 1);
    double smallRows = small.stream().mapToDouble(request::largestRows).sum();
    if (!pads(rows, large)
        || smallRows > OuterJoins.SMALL_SHARE_MAX * request.largestRows(large)
        || !CostModel.isQuickToBuild(
            smallRows,
            small.stream()
                .mapToDouble(scan -> CostModel.scan(source(request, scan).orElseThrow(), scan))
                .sum())) {
      return false;
    }
    Relation matched = asInner(rows);
    double partners = new RowEstimates(matched, request.tables(), List.of()).of(matched).rows();
    return (double) limit.needed().getAsLong() <= READ_SHARE_MAX * partners;
  }

  /** A filter above a join may be one that keeps only the rows without a partner. */
  private static boolean streams(Relation rows) {
    return rows.source() instanceof Relation.Scan
        || (rows.unprojected() instanceof Join join
            && TYPES.contains(join.joinType())
            && !JoinDistribution.keys(join).isEmpty()
            && join.inputs().stream().allMatch(JoinPreview::streams));
  }

  /** Objects and converted files are copied ahead of the task, however little it reads. */
  private static boolean isInPlace(DistributeRequest request, Relation.Scan scan) {
    return source(request, scan).filter(TableSource::isReadInPlace).isPresent();
  }

  private static Optional<TableSource> source(DistributeRequest request, Relation.Scan scan) {
    return Optional.ofNullable(request.tables().sources().get(scan.table()));
  }

  private static boolean pads(Relation rows, Relation.Scan large) {
    return rows.has(each ->
        each instanceof Join join
            && switch (join.joinType()) {
              case LEFT -> join.right().scans().contains(large);
              case RIGHT -> join.left().scans().contains(large);
              case JoinType other -> other == JoinType.FULL && join.scans().contains(large);
            });
  }

  private static Relation asInner(Relation original) {
    Relation rows = Inputs.replaced(original, JoinPreview::asInner);
    return rows instanceof Join join ? OuterJoins.as(join, JoinType.INNER, join.types()) : rows;
  }
}
