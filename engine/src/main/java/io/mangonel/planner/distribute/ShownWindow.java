package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BIGINT;

import com.google.common.math.LongMath;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * A statement whose answer shows the order in which its last window has left the rows. SQL does not
 * promise that order, but people rely on it. A {@link RangedWindow} loses it, so the statement gets
 * a sort by the rows' numbers.
 *
 * @param window the last window, with the number as a further call
 * @param needed how many of the sorted rows a limit reads, or the largest long
 * @param byNumber whether the number is the sort's only key, rather than its last
 */
record ShownWindow(Relation statement, Relation.Window window, long needed, boolean byNumber) {
  /**
   * Returns whether DuckDB gives a window's rows in an order that the text of its calls suggests.
   */
  static boolean hasOrder(Relation.Window window) {
    return window.calls().stream().map(WindowCall::partitionBy).distinct().count() == 1
        && window.calls().stream()
                .flatMap(call -> call.orderBy().stream().limit(1))
                .distinct()
                .count()
            == 1;
  }

  static Optional<ShownWindow> of(Relation statement) {
    return switch (statement) {
      case Relation rows when rows.source() instanceof Relation.Window ->
          sorted(rows, List.of(), Relation.Sort::new);
      case Relation.Sort sort -> sorted(sort.input(), sort.keys(), Relation.Sort::new);
      case Relation.TopN top ->
          sorted(
                  top.input(),
                  top.keys(),
                  (rows, keys) -> new Relation.TopN(rows, keys, top.limit(), top.offset()))
              .map(shown -> shown.limited(LongMath.saturatedAdd(top.limit(), top.offset())));
      case Relation.Project project -> of(project.input()).map(shown -> shown.under(project));
      case Relation.Limit limit when limit.needed().isPresent() ->
          of(limit.input()).map(shown -> shown.under(limit).limited(limit.needed().getAsLong()));
      case Relation _ -> Optional.empty();
    };
  }

  private ShownWindow under(Relation operator) {
    return new ShownWindow(Inputs.replaced(operator, _ -> statement), window, needed, byNumber);
  }

  private ShownWindow limited(long rows) {
    return new ShownWindow(statement, window, needed == Long.MAX_VALUE ? rows : needed, byNumber);
  }

  private static Optional<ShownWindow> sorted(
      Relation rows, List<SortKey> keys, BiFunction<Relation, List<SortKey>, Relation> sort) {
    if (!(rows.source() instanceof Relation.Window window)
        || !hasOrder(window)
        || !mayBeNumbered(rows)) {
      return Optional.empty();
    }
    WindowCall ordered =
        window.calls().stream().filter(call -> !call.orderBy().isEmpty()).findFirst().orElseThrow();
    // Numbers start again in each partition, so they can only follow the statement's own keys.
    boolean partitioned = !ordered.partitionBy().isEmpty();
    if (partitioned && keys.isEmpty()) {
      return Optional.empty();
    }
    var wider =
        new Relation.Window(
            window.input(),
            Stream.concat(window.calls().stream(), Stream.of(WindowSplit.rowNumber(ordered)))
                .toList());
    boolean byNumber = !partitioned && agrees(keys, rows, ordered.orderBy());
    List<SortKey> all = new ArrayList<>(byNumber ? List.of() : keys);
    all.add(new SortKey(numberBehind(rows), false, false));
    Relation sorted = sort.apply(numbered(rows, wider), all);
    return Optional.of(
        new ShownWindow(
            new Relation.Project(sorted, Columns.all(rows.types())),
            wider,
            Long.MAX_VALUE,
            byNumber));
  }

  /** A further call would hide the {@link FirstRanks}, which spare more. */
  private static boolean mayBeNumbered(Relation rows) {
    return switch (rows) {
      case Relation.Project project ->
          Determinism.areStable(project.expressions()) && mayBeNumbered(project.input());
      case Relation.Filter filter ->
          Determinism.areStable(filter.conditions())
              && FirstRanks.of(filter).isEmpty()
              && mayBeNumbered(filter.input());
      case Relation _ -> true;
    };
  }

  /** Returns whether rows in the window's order are also sorted by these keys. */
  private static boolean agrees(List<SortKey> keys, Relation rows, List<SortKey> order) {
    return switch (rows.unfiltered()) {
      case Relation.Project(var input, var outputs) ->
          keys.stream().allMatch(key -> LimitedWindows.staysSmall(key, outputs))
              && agrees(
                  Columns.replaceKeys(keys, column -> outputs.get(column.index())), input, order);
      case Relation.Window window -> {
        List<SortKey> ofInput = LimitedWindows.withoutRanks(keys, window);
        yield ofInput.size() <= order.size() && ofInput.equals(order.subList(0, ofInput.size()));
      }
      case Relation _ -> false;
    };
  }

  /** Returns the filters and projections over the wider window, with its last column as theirs. */
  private static Relation numbered(Relation rows, Relation.Window wider) {
    return switch (rows) {
      case Relation.Project(var input, var outputs) ->
          new Relation.Project(
              numbered(input, wider),
              Stream.concat(outputs.stream(), Stream.of(numberBehind(input))).toList());
      case Relation.Filter(var input, var conditions) ->
          new Relation.Filter(numbered(input, wider), conditions);
      case Relation _ -> wider;
    };
  }

  private static Expression numberBehind(Relation rows) {
    return new Column(rows.types().size(), BIGINT);
  }
}
