package io.mangonel.planner.distribute;

import static io.mangonel.planner.distribute.Formulas.apply;
import static io.mangonel.planner.distribute.Formulas.cast;
import static io.mangonel.planner.distribute.Formulas.choose;
import static io.mangonel.planner.distribute.Formulas.compare;
import static io.mangonel.planner.distribute.Formulas.number;
import static io.mangonel.planner.distribute.Formulas.or;
import static io.mangonel.planner.ir.Types.BIGINT;
import static io.mangonel.planner.ir.Types.BOOLEAN;

import io.mangonel.planner.carrier.ColumnCarrier;
import io.mangonel.planner.distribute.WindowSplit.Carried;
import io.mangonel.planner.distribute.WindowSplit.Near;
import io.mangonel.planner.distribute.WindowSplit.Piece;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Expression.FrameBound;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Expression.WindowFrame;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.JoinType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Window functions of one order, for which each task has a range of that order.
 *
 * <p>A task computes the pieces of the {@link WindowSplit splits} as if there were no other rows,
 * and writes them. The rows that one range has of one partition are a run. The first and last rows
 * of all runs, the edges, go to all tasks, which correct their own rows by them. Edges come from
 * the written rows, so both agree on the order of ties.
 *
 * <p>A written row has the input's columns, its range, its number in its run, the other local
 * calls, and whether it is an edge.
 */
final class RangedWindow {
  private static final WindowFrame EARLIER =
      new WindowFrame("ROWS", WindowFrame.ALL.start(), new FrameBound("PRECEDING", number(1)), "");

  private final List<DataType> input;
  private final List<WindowSplit> splits;
  private final WindowCall rowNumber;
  private final List<Carried> carried;
  private final List<Near> near;
  private final List<WindowCall> locals;
  private final long reach;
  private final Column range;
  private final Column position;

  private RangedWindow(List<DataType> input, WindowCall ordered, List<WindowSplit> splits) {
    this.input = input;
    this.splits = splits;
    rowNumber = WindowSplit.rowNumber(ordered);
    List<Piece> pieces =
        splits.stream().flatMap(split -> split.pieces().stream()).distinct().toList();
    carried = pieces.stream().filter(Carried.class::isInstance).map(Carried.class::cast).toList();
    near = pieces.stream().filter(Near.class::isInstance).map(Near.class::cast).toList();
    locals =
        Stream.concat(Stream.of(rowNumber), pieces.stream().map(Piece::local)).distinct().toList();
    reach = near.stream().mapToLong(Near::reach).max().orElse(0);
    range = new Column(input.size(), SortRanges.TASK);
    position = new Column(input.size() + 1, BIGINT);
  }

  /** Returns nothing unless all calls can be split, and share their partitions and their order. */
  static Optional<RangedWindow> of(List<WindowCall> calls, List<DataType> input) {
    WindowCall ordered =
        calls.stream().filter(call -> !call.orderBy().isEmpty()).findFirst().orElse(null);
    if (ordered == null) {
      return Optional.empty();
    }
    List<WindowSplit> splits =
        calls.stream()
            .map(call -> isTotal(call) ? call.over(ordered.orderBy(), WindowFrame.ALL) : call)
            .filter(call ->
                call.partitionBy().equals(ordered.partitionBy())
                    && call.orderBy().equals(ordered.orderBy()))
            .flatMap(call -> WindowSplit.of(call).stream())
            .toList();
    return Optional.of(new RangedWindow(input, ordered, splits))
        .filter(window -> splits.size() == calls.size() && window.hasFittingTypes());
  }

  private static boolean isTotal(WindowCall call) {
    return WindowTotals.isTotal(call) && Determinism.isCommutative(call.name());
  }

  private boolean hasFittingTypes() {
    return keys().size() > partitionBy().size()
        && ColumnCarrier.existsForAll(input)
        && ColumnCarrier.existsForAll(locals.stream().map(WindowCall::type).toList());
  }

  List<Expression> partitionBy() {
    return rowNumber.partitionBy();
  }

  /** Returns the leading keys by which ranges are sure to follow the window's order. */
  List<SortKey> keys() {
    return Stream.concat(
            partitionBy().stream().map(RangedWindow::ascending), rowNumber.orderBy().stream())
        .takeWhile(key ->
            SortRanges.isPlain(key.expression().type())
                && !Columns.read(key.expression()).isEmpty())
        .toList();
  }

  /** Returns how many functions a task computes beside the row's number. */
  int localCalls() {
    return locals.size() - 1;
  }

  /** Returns how many edges a run has at most. */
  double edgesOfRun() {
    return Math.max(1, 4.0 * (double) reach);
  }

  /**
   * Returns the rows that a task writes. Those within the reach of a run's end are computed again,
   * which takes their neighbours, too.
   *
   * @param rows the input's columns and the range
   */
  Relation written(Relation rows) {
    WindowCall inTail =
        rowNumber.sibling(
            "lead",
            List.of(
                new Constant("false", BOOLEAN),
                number(Math.max(1, 2 * reach)),
                new Constant("true", BOOLEAN)),
            BOOLEAN);
    var window = new Relation.Window(rows, Lists.concat(locals, List.of(inTail)));
    List<Expression> columns = new ArrayList<>(Columns.all(window.types()));
    if (reach > 0) {
      columns.add(or(columns.removeLast(), isAmongFirst(2 * reach)));
    }
    return new Relation.Project(window, columns);
  }

  static Relation edges(Relation written) {
    return new Relation.Filter(written, List.of(Columns.all(written.types()).getLast()));
  }

  /**
   * Returns the input's columns and the values of the calls.
   *
   * @param edges those of all tasks
   */
  Relation corrected(Relation written, Relation edges) {
    List<Expression> run = Lists.concat(List.of(range), partitionBy());
    var lengthOfRun =
        new WindowCall(
            "max",
            List.of(position),
            false,
            false,
            null,
            List.of(),
            run,
            List.of(),
            WindowFrame.DEFAULT,
            BIGINT);
    var measured = new Relation.Window(edges, List.of(lengthOfRun));
    Expression rowsBehind = apply(Columns.all(measured.types()).getLast(), "-", position);
    Map<Piece, Expression> values = new HashMap<>();
    Relation rows = written;
    if (!carried.isEmpty()) {
      rows = joined(rows, JoinType.INNER, run, carries(measured, rowsBehind), carried);
      Iterator<Expression> others = lastColumns(rows, carried.size()).iterator();
      for (Carried piece : carried) {
        values.put(
            piece,
            piece.ofAll() ? others.next() : piece.merge().of(others.next(), local(piece.local())));
      }
    }
    if (!near.isEmpty()) {
      var isPatched = Expression.Operation.isNotNull(new Column(rows.types().size(), BIGINT));
      rows =
          joined(
              rows,
              JoinType.LEFT,
              Lists.concat(List.of(position), run),
              patches(measured, rowsBehind),
              near);
      Iterator<Expression> patches = lastColumns(rows, near.size()).iterator();
      for (Near piece : near) {
        values.put(piece, choose(isPatched, patches.next(), local(piece.local())));
      }
    }
    List<Expression> results = new ArrayList<>(Columns.all(input));
    for (WindowSplit split : splits) {
      results.add(
          Columns.replace(
              split.formula(),
              piece -> Objects.requireNonNull(values.get(split.pieces().get(piece.index())))));
    }
    return new Relation.Project(rows, results);
  }

  /**
   * Returns the last row of each run, with what the runs of its partition contribute to each piece.
   */
  private Relation carries(Relation edges, Expression rowsBehind) {
    return new Relation.Window(
        new Relation.Filter(
            edges, List.of(compare(rowsBehind, ComparisonOperator.EQUAL, number(0)))),
        carried.stream().map(this::carry).toList());
  }

  private WindowCall carry(Carried piece) {
    Expression summary = local(piece.summary());
    return new WindowCall(
        piece.merge().function,
        List.of(summary),
        false,
        piece.local().ignoreNulls(),
        null,
        List.of(),
        partitionBy(),
        List.of(ascending(range)),
        piece.ofAll() ? WindowFrame.ALL : EARLIER,
        piece.merge().type(summary));
  }

  /** Returns the rows that may have neighbours in other runs, with their right values. */
  private Relation patches(Relation edges, Expression rowsBehind) {
    List<SortKey> order = List.of(ascending(range), ascending(position));
    return new Relation.Filter(
        new Relation.Window(
            edges,
            near.stream().map(piece -> piece.local().over(order, piece.local().frame())).toList()),
        List.of(
            or(isAmongFirst(reach), compare(rowsBehind, ComparisonOperator.LESS, number(reach)))));
  }

  /**
   * Gives rows the keys of their edge, and then its last columns, which are those for some pieces.
   *
   * @param keys over the written columns, with which both sides begin
   */
  private static Relation joined(
      Relation rows,
      JoinType type,
      List<Expression> keys,
      Relation edges,
      List<? extends Piece> pieces) {
    List<Expression> columns = new ArrayList<>(keys);
    Iterator<Expression> values = lastColumns(edges, pieces.size()).iterator();
    pieces.forEach(piece -> columns.add(cast(values.next(), piece.local().type())));
    return WindowTotals.join(rows, type, keys, new Relation.Project(edges, columns));
  }

  private Expression local(WindowCall call) {
    return new Column(position.index() + locals.indexOf(call), call.type());
  }

  private Expression isAmongFirst(long rows) {
    return compare(position, ComparisonOperator.LESS_OR_EQUAL, number(rows));
  }

  private static List<Expression> lastColumns(Relation rows, int count) {
    List<Expression> all = Columns.all(rows.types());
    return all.subList(all.size() - count, all.size());
  }

  private static SortKey ascending(Expression key) {
    return new SortKey(key, false, false);
  }
}
