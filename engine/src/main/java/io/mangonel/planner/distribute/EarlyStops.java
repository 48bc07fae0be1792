package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Relation;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The operators that give their first rows without having read all. One DuckDB stops them at a
 * LIMIT, but a stage ahead of them would run to its end.
 */
final class EarlyStops {
  /** These heed no frame, and need the number of all rows or the next value, however far away. */
  private static final Set<String> OF_ALL_ROWS =
      Set.of("ntile", "percent_rank", "cume_dist", "fill");

  private EarlyStops() {}

  /** Returns the rows of which an operator only removes the duplicates. */
  static Optional<Relation> withDuplicates(Relation operator) {
    return Optional.ofNullable(
        switch (operator) {
          case Relation.Distinct distinct
              when distinct.on().isEmpty() && distinct.order().isEmpty() ->
              distinct.input();
          case Relation.Aggregate groups
              when groups.isPlain()
                  && groups.aggregates().isEmpty()
                  && !groups.groups().isEmpty() ->
              new Relation.Project(groups.input(), groups.groups());
          case Relation.SetOperation union
              when union.kind() == Relation.SetKind.UNION && !union.all() ->
              new Relation.SetOperation(union.kind(), true, union.inputs(), union.types());
          case Relation _ -> null;
        });
  }

  /** Returns a window with the same first rows, which has a limit below it if it can. */
  static Relation overFirstRows(Relation.Window window, long needed) {
    long ahead = 0;
    for (WindowCall call : window.calls()) {
      OptionalLong rows = rowsAhead(call);
      if (rows.isEmpty() || rows.getAsLong() > Integer.MAX_VALUE - needed) {
        return window;
      }
      ahead = Math.max(ahead, rows.getAsLong());
    }
    var first = new Relation.Limit(window.input(), Long.toString(needed + ahead), null);
    return new Relation.Window(first, window.calls());
  }

  /** Returns how many of the rows after its own a call reads, if that has a bound. */
  private static OptionalLong rowsAhead(WindowCall call) {
    if (!call.partitionBy().isEmpty()
        || !call.orderBy().isEmpty()
        || !call.argumentOrder().isEmpty()
        || call.ignoreNulls()) {
      return OptionalLong.empty();
    }
    return switch (call.name()) {
      case "row_number" -> OptionalLong.of(0);
      case "lag", "lead" -> offset(call).stream().map(Math::abs).findAny();
      default -> endsAtOwnRow(call) ? OptionalLong.of(0) : OptionalLong.empty();
    };
  }

  /**
   * Returns whether a call other than lag and lead has a frame without later rows, and heeds it.
   */
  static boolean endsAtOwnRow(WindowCall call) {
    return !OF_ALL_ROWS.contains(call.name())
        && call.frame().unit().equals("ROWS")
        && call.frame().end().keyword().equals("CURRENT ROW");
  }

  /** Returns the constant offset of a lag or lead. A negative one looks the other way. */
  static OptionalLong offset(WindowCall call) {
    return call.arguments().size() == 1
        ? OptionalLong.of(1)
        : Formulas.integer(call.arguments().get(1));
  }
}
