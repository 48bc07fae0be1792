package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BIGINT;
import static io.mangonel.planner.ir.Types.BOOLEAN;

import io.mangonel.planner.cost.CallCost;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Comparison;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.JoinType;
import io.mangonel.planner.ir.Relation.Scan;
import io.mangonel.planner.ir.Relation.TopN;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.split.TableEnd;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Looks for the latest rows of a sorted table at its {@link TableEnd end}. The other rows are
 * joined with one row that exists only if too few were found, and DuckDB does not scan for a join
 * with nothing. So no answer depends on the footers, whose NULL counts may be wrong.
 *
 * @param rows the most that the statement gives
 */
record EndFirst(Relation statement, long rows) {
  private static final long DAYS_MAX = Integer.MAX_VALUE;

  /** Returns the statement in that form, if it is then small. Only its key may have filters. */
  static Optional<EndFirst> of(DistributeRequest request) {
    if (!request.savesStages()
        || !(request.relation().unprojected() instanceof TopN top)
        || top.limit() > Integer.MAX_VALUE - top.offset()
        || top.keys().isEmpty()
        || !top.keys().getFirst().descending()
        || top.keys().getFirst().nullsFirst()
        || !top.keys().stream().allMatch(key -> key.expression().isStable())
        || !Determinism.isDeterministic(top.input())
        || !(top.input().unprojected() instanceof Scan scan)
        || !(Columns.unprojected(top.keys().getFirst().expression(), top.input())
            instanceof Column key)
        || !Set.of(key.index()).containsAll(Columns.read(scan.filters()))) {
      return Optional.empty();
    }
    TableSource table = request.tables().sources().get(scan.table());
    String name = scan.columns().get(key.index());
    // A task fetches objects, and finds the deleted rows of a snapshot, ahead of its statement.
    if (table == null || name == null || !table.isLocalParquet() || table.table() != null) {
      return Optional.empty();
    }

    double rowNs =
        CostModel.scan(table, scan) / Math.max(1, table.statistics().rows()) + CallCost.ofAll(top);

    return TableEnd.of(table, scan, name, top.limit() + top.offset())
        .filter(end ->
            CostModel.paysToReadPartAlone(
                end.rows() * rowNs, end.allRows() * rowNs, request.slots()))
        .map(end ->
            new Comparison(
                ComparisonOperator.GREATER_OR_EQUAL,
                key,
                constant(end.bound(), key.type()),
                BOOLEAN))
        .map(atEnd -> Inputs.underProjections(request.relation(), endFirst(top, scan, atEnd)))
        .map(statement -> new EndFirst(statement, top.limit()));
  }

  /**
   * Any value would be right, NULL included. The bound of a partition's column may be that of a
   * stored column with the same name and another type.
   */
  static Expression constant(long bound, DataType type) {
    String value =
        switch (type.sql()) {
          case "DATE" -> LocalDate.ofEpochDay(Math.clamp(bound, -DAYS_MAX, DAYS_MAX)).toString();
          case String name when name.startsWith("TIMESTAMP") ->
              Instant.ofEpochSecond(
                      Math.clamp(bound, Instant.MIN.getEpochSecond(), Instant.MAX.getEpochSecond()))
                  .toString();
          default -> Long.toString(bound);
        };
    return new Constant("TRY_CAST(" + Sql.literal(value) + " AS " + type.sql() + ")", type);
  }

  private static Relation endFirst(TopN top, Scan scan, Expression atEnd) {
    long needed = top.limit() + top.offset();
    var found = new Relation.CommonReference(1, top.types());
    var elsewhere =
        new Comparison(ComparisonOperator.DISTINCT, atEnd, new Constant("true", BOOLEAN), BOOLEAN);
    Relation others =
        Inputs.underProjections(top.input(), new Relation.Filter(scan, List.of(elsewhere)));
    Relation both = orOthers(found, rowIfFewer(found, needed), others);
    Relation end = Inputs.underProjections(top.input(), new Relation.Filter(scan, List.of(atEnd)));
    return new Relation.Common(
        found.id(),
        new TopN(end, top.keys(), needed, 0),
        new TopN(both, top.keys(), top.limit(), top.offset()));
  }

  /**
   * Returns the rows that were found, and the others only if those do not suffice.
   *
   * @param lacking has a row in that case
   * @param others a scan, below projections that give it the columns of {@code found}
   */
  static Relation orOthers(Relation found, Relation lacking, Relation others) {
    Relation scan = others.unprojected();
    var needed = new Relation.Join(scan, lacking, JoinType.SEMI, List.of(), 0, null, scan.types());
    return new Relation.SetOperation(
        Relation.SetKind.UNION,
        true,
        List.of(found, Inputs.underProjections(others, needed)),
        found.types());
  }

  /** Returns whether an operator is a join of {@link #orOthers}, whose left side is seldom read. */
  static boolean isLastResort(Relation operator) {
    return operator instanceof Relation.Join join
        && join.joinType() == JoinType.SEMI
        && join.conditions().isEmpty()
        && join.residual() == null;
  }

  private static Relation rowIfFewer(Relation rows, long needed) {
    var count =
        new AggregateCall(
            "count_star", List.of(), List.of(), false, null, List.of(), false, BIGINT);
    var fewer =
        new Comparison(
            ComparisonOperator.LESS,
            new Column(0, BIGINT),
            new Constant(Long.toString(needed), BIGINT),
            BOOLEAN);
    return new Relation.Filter(
        new Relation.Aggregate(
            rows, List.of(), List.of(List.of()), List.of(count), List.of(), List.of(BIGINT)),
        List.of(fewer));
  }
}
