package io.mangonel.planner.distribute;

import static io.mangonel.planner.distribute.Formulas.apply;
import static io.mangonel.planner.distribute.Formulas.cast;
import static io.mangonel.planner.distribute.Formulas.choose;
import static io.mangonel.planner.distribute.Formulas.coalesce;
import static io.mangonel.planner.distribute.Formulas.compare;
import static io.mangonel.planner.distribute.Formulas.number;
import static io.mangonel.planner.ir.Types.BIGINT;
import static io.mangonel.planner.ir.Types.DOUBLE;
import static io.mangonel.planner.ir.Types.HUGEINT;
import static io.mangonel.planner.ir.Types.VARCHAR;

import io.mangonel.planner.aggregate.AggregateSplit;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Expression.FrameBound;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Expression.WindowFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A window function as a formula of pieces, which can be computed for each range of the order and
 * corrected afterwards.
 *
 * @param formula its columns are the corrected pieces
 */
record WindowSplit(List<Piece> pieces, Expression formula) {

  sealed interface Piece {
    /** Returns the call over the rows of one range. */
    WindowCall local();
  }

  /**
   * A value to which all earlier ranges contribute.
   *
   * @param summary its value in the last row of a range is what that range contributes
   * @param ofAll whether all ranges contribute, so that all rows of a partition have one value
   */
  record Carried(WindowCall local, WindowCall summary, Merge merge, boolean ofAll)
      implements Piece {}

  /** A value that depends on no more than so many rows on each side of its own. */
  record Near(WindowCall local, long reach) implements Piece {}

  /** How the values of several ranges give that of their rows together. */
  enum Merge {
    COUNT("sum"),
    SUM("sum"),
    LEAST("min"),
    GREATEST("max"),
    FIRST("first_value"),
    LAST("last_value");

    final String function;

    Merge(String function) {
      this.function = function;
    }

    /** Returns the type that its function gives for these values. */
    DataType type(Expression values) {
      return this == COUNT ? HUGEINT : values.type();
    }

    /** Merges two values, in which NULL stands for no rows that count. */
    Expression of(Expression earlier, Expression own) {
      return switch (this) {
        case COUNT -> apply(own, "+", coalesce(earlier, number(0)));
        case SUM -> coalesce(apply(earlier, "+", own), earlier, own);
        case LEAST ->
            choose(compare(own, ComparisonOperator.LESS, earlier), own, coalesce(earlier, own));
        case GREATEST ->
            choose(compare(own, ComparisonOperator.GREATER, earlier), own, coalesce(earlier, own));
        case FIRST -> coalesce(earlier, own);
        case LAST -> coalesce(own, earlier);
      };
    }
  }

  WindowSplit {
    pieces = List.copyOf(pieces);
  }

  /** Returns nothing for a function that needs the rows of its partition in one task. */
  static Optional<WindowSplit> of(WindowCall call) {
    // DuckDB has no CASE or COALESCE for some nested types.
    boolean flat =
        (call.type() instanceof DataType.ListOf(var element) ? element : call.type()).isScalar();
    if (!flat
        || !call.isStable()
        || !call.argumentOrder().isEmpty()
        || !call.frame().exclude().isEmpty()) {
      return Optional.empty();
    }
    WindowCall number = rowNumber(call);
    var position = new Carried(number, number, Merge.COUNT, false);
    var rank = new Carried(call.sibling("rank", List.of(), BIGINT), number, Merge.COUNT, false);
    var size = new Carried(number, number, Merge.COUNT, true);
    var first = new Column(0, BIGINT);
    var rows = new Column(1, BIGINT);
    return switch (call.name()) {
      case "row_number" -> only(position);
      case "rank" -> only(rank);
      case "dense_rank" -> only(new Carried(call, call, Merge.COUNT, false));
      case "percent_rank" ->
          Optional.of(new WindowSplit(List.of(rank, size), share(previous(first), previous(rows))));
      case "cume_dist" -> {
        var withPeers =
            new Carried(call.sibling("count", List.of(), BIGINT), number, Merge.COUNT, false);
        yield Optional.of(new WindowSplit(List.of(withPeers, size), share(first, rows)));
      }
      case "ntile" ->
          Formulas.integer(call.arguments().getFirst()).stream()
              .filter(tiles -> tiles > 0)
              .mapToObj(tiles ->
                  new WindowSplit(List.of(position, size), tile(previous(first), rows, tiles)))
              .findAny();
      case "lag", "lead" -> {
        OptionalLong offset = EarlyStops.offset(call);
        // These ignore their frame, which would not fit the order of a range.
        yield offset.isEmpty() || call.ignoreNulls()
            ? Optional.empty()
            : only(
                new Near(
                    call.over(call.orderBy(), WindowFrame.DEFAULT), Math.abs(offset.getAsLong())));
      }
      case "fill" -> Optional.empty();
      default ->
          call.frame().start().equals(WindowFrame.ALL.start()) ? fromStart(call) : moving(call);
    };
  }

  static WindowCall rowNumber(WindowCall beside) {
    return beside.sibling("row_number", List.of(), BIGINT);
  }

  private static Optional<WindowSplit> only(Piece piece) {
    return Optional.of(new WindowSplit(List.of(piece), new Column(0, piece.local().type())));
  }

  private static Optional<WindowSplit> moving(WindowCall call) {
    long start = distance(call.frame().start());
    long end = distance(call.frame().end());
    // Lists or texts of whole frames would be too large to write.
    boolean small = Determinism.isCommutative(call.name()) || call.name().endsWith("_value");
    return small && call.frame().unit().equals("ROWS") && start >= 0 && end >= 0
        ? only(new Near(call, Math.max(start, end)))
        : Optional.empty();
  }

  /** Returns a negative number unless a bound is a constant number of rows away. */
  private static long distance(FrameBound bound) {
    return bound.equals(WindowFrame.DEFAULT.end())
        ? 0
        : Formulas.integer(bound.offset()).orElse(-1);
  }

  private static Optional<WindowSplit> fromStart(WindowCall call) {
    boolean ofAll = call.frame().end().equals(WindowFrame.ALL.end());
    if (call.distinct() || !(ofAll || call.frame().end().equals(WindowFrame.DEFAULT.end()))) {
      return Optional.empty();
    }
    return switch (call.name()) {
      case "first_value" ->
          only(new Carried(call, call, Merge.FIRST, ofAll || !call.ignoreNulls()));
      case "last_value" ->
          ofAll || call.ignoreNulls()
              ? only(new Carried(call, call, Merge.LAST, ofAll))
              : Optional.empty();
      default ->
          AggregateSplit.of(WindowTotals.aggregate(call))
              .flatMap(split -> ofPartials(call, split, ofAll));
    };
  }

  private static Optional<WindowSplit> ofPartials(
      WindowCall call, AggregateSplit split, boolean ofAll) {
    List<Piece> pieces = new ArrayList<>();
    for (AggregateCall partial : split.partials()) {
      Merge merge =
          switch (partial.name()) {
            case "count", "count_star" -> Merge.COUNT;
            case "sum", "count_if", "countif" -> Merge.SUM;
            case "min", "bool_and" -> Merge.LEAST;
            case "max", "bool_or" -> Merge.GREATEST;
            default -> null;
          };
      if (merge == null || !SortRanges.isPlain(partial.type())) {
        return Optional.empty();
      }
      WindowCall local =
          call.calling(
              merge == Merge.COUNT ? "count" : partial.name(), partial.arguments(), partial.type());
      pieces.add(new Carried(local, local, merge, ofAll));
    }
    List<AggregateCall> combined = split.combine().apply(0);
    Expression formula =
        Columns.replace(
            split.finish().apply(0),
            value -> combined.get(value.index()).exportState() ? digits(value) : value);
    return Optional.of(new WindowSplit(pieces, formula));
  }

  /** A window exports no states. That of a sum of decimals is its digits. */
  private static Expression digits(Expression sum) {
    return new Expression.Call(
        "replace",
        List.of(cast(sum, VARCHAR), new Constant("'.'", VARCHAR), new Constant("''", VARCHAR)),
        List.of(),
        true,
        VARCHAR);
  }

  /** The first tiles each get one of the rows that are left over. */
  private static Expression tile(Expression rowsAhead, Expression rows, long tiles) {
    Expression small = apply(rows, "//", number(tiles));
    Expression large = apply(small, "+", number(1));
    Expression leftOver = apply(rows, "%", number(tiles));
    Expression tilesAhead =
        choose(
            compare(rowsAhead, ComparisonOperator.LESS, apply(leftOver, "*", large)),
            apply(rowsAhead, "//", large),
            apply(apply(rowsAhead, "-", leftOver), "//", atLeastOne(small)));
    return apply(tilesAhead, "+", number(1));
  }

  private static Expression share(Expression some, Expression all) {
    return apply(cast(some, DOUBLE), "/", cast(atLeastOne(all), DOUBLE));
  }

  private static Expression previous(Expression count) {
    return apply(count, "-", number(1));
  }

  private static Expression atLeastOne(Expression count) {
    return apply(count, "greatest", number(1));
  }
}
