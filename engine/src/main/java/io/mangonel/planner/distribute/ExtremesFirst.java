package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BOOLEAN;

import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Aggregate;
import io.mangonel.planner.ir.Relation.JoinType;
import io.mangonel.planner.ir.Relation.Scan;
import io.mangonel.planner.split.ScannedRows;
import io.mangonel.planner.split.TableExtreme;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * Finds {@code min} and {@code max} of a whole table in one task, where the footers expect them. As
 * in {@link EndFirst}, the other rows are scanned only if there is no such value, so no answer
 * depends on a footer. DuckDB itself takes extremes from the footer of a single file, and counts
 * from any number of them.
 *
 * @param rows gives the one row of the aggregate, with new ids for its common relations
 * @param ns the time that one task needs for it
 */
record ExtremesFirst(Function<IntSupplier, Relation> rows, double ns) {
  /** Returns the form for an operator, if that is such an aggregate and takes much less time so. */
  static Optional<ExtremesFirst> of(Relation operator, DistributeRequest request) {
    if (!request.savesStages()
        || !(operator instanceof Aggregate aggregate)
        || !ScannedRows.onlyCountsAndExtremes(aggregate)
        || !aggregate.equals(Aggregate.plain(aggregate.input(), List.of(), aggregate.aggregates()))
        || !(aggregate.input().unprojected() instanceof Scan scan)) {
      return Optional.empty();
    }
    TableSource table = request.tables().sources().get(scan.table());
    // A task fetches objects, and finds the deleted rows of a snapshot, ahead of its statement.
    if (table == null || !table.isLocalParquet() || table.table() != null) {
      return Optional.empty();
    }
    double openNs = CostModel.open(table.fileCount()) + CostModel.footers(table);
    List<ExtremesFirst> parts = new ArrayList<>();
    for (AggregateCall call : aggregate.aggregates()) {
      Optional<ExtremesFirst> part = part(call, aggregate.input(), scan, table, openNs);
      if (part.isEmpty()) {
        return Optional.empty();
      }
      parts.add(part.get());
    }
    double allNs = CostModel.scan(table, scan) + CostModel.footers(table);
    return (table.statistics().extremesInFooter()
            ? Optional.of(new ExtremesFirst(_ -> aggregate, openNs))
            : parts.stream().reduce(ExtremesFirst::beside))
        .filter(form -> CostModel.paysToReadPartAlone(form.ns, allNs, request.slots()));
  }

  /** Returns a statement of one task with each such aggregate in that form. */
  static Relation in(Relation statement, DistributeRequest request) {
    return statement.has(operator ->
        operator instanceof Aggregate totals && ScannedRows.onlyCountsAndExtremes(totals))
        ? replaced(statement, request, new AtomicInteger(statement.lastCommonId())::incrementAndGet)
        : statement;
  }

  private static Relation replaced(
      Relation relation, DistributeRequest request, IntSupplier commonIds) {
    return of(relation, request)
        .map(form -> form.rows.apply(commonIds))
        .orElseGet(() -> Inputs.replaced(relation, input -> replaced(input, request, commonIds)));
  }

  private ExtremesFirst beside(ExtremesFirst other) {
    return new ExtremesFirst(
        commonIds -> {
          Relation left = rows.apply(commonIds);
          Relation right = other.rows.apply(commonIds);
          return new Relation.Join(
              left,
              right,
              JoinType.INNER,
              List.of(),
              0,
              null,
              Lists.concat(left.types(), right.types()));
        },
        ns + other.ns);
  }

  /**
   * @param input the projections of the scan, whose columns the call reads
   */
  private static Optional<ExtremesFirst> part(
      AggregateCall call, Relation input, Scan scan, TableSource table, double openNs) {
    if (call.arguments().isEmpty()) {
      return Optional.of(
          new ExtremesFirst(_ -> Aggregate.plain(scan, List.of(), List.of(call)), openNs));
    }
    var key = (Column) Columns.unprojected(call.arguments().getFirst(), input);
    String column = scan.columns().get(key.index());
    if (column == null) {
      return Optional.empty();
    }
    var keys = new Scan(scan.table(), List.of(column), List.of(key.type()), List.of());
    boolean greatest = call.name().equals("max");
    return TableExtreme.of(table, column, greatest)
        .map(expected ->
            new ExtremesFirst(
                commonIds ->
                    atEndFirst(
                        keys,
                        call.name(),
                        atEnd(keys, expected.value(), greatest),
                        commonIds.getAsInt()),
                openNs + expected.share() * CostModel.scan(table.statistics().rows(), 1)));
  }

  /** The bounds of timestamps are whole seconds. */
  private static Expression atEnd(Scan scan, long value, boolean greatest) {
    var key = new Column(0, scan.types().getFirst());
    long bound = !greatest && key.type().sql().startsWith("TIMESTAMP") ? value + 1 : value;
    return Formulas.compare(
        key,
        greatest ? ComparisonOperator.GREATER_OR_EQUAL : ComparisonOperator.LESS_OR_EQUAL,
        EndFirst.constant(bound, key.type()));
  }

  private static Relation atEndFirst(Scan scan, String function, Expression atEnd, int id) {
    var value = new Column(0, scan.types().getFirst());
    List<AggregateCall> call = List.of(Formulas.aggregate(function, List.of(value), value.type()));
    var found = new Relation.CommonReference(id, scan.types());
    var isNull = new Expression.Operation(Expression.Operator.IS_NULL, List.of(value), BOOLEAN);
    Relation both = EndFirst.orOthers(found, new Relation.Filter(found, List.of(isNull)), scan);
    return new Relation.Common(
        id,
        Aggregate.plain(new Relation.Filter(scan, List.of(atEnd)), List.of(), call),
        Aggregate.plain(both, List.of(), call));
  }
}
