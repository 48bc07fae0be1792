package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.NanKeys;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Repeats a limit below a window that only looks back, if both have the same order. The top ten
 * with their ranks then need ten rows from each task, instead of a sort of all rows in one.
 */
final class LimitedWindows {
  /** Fewer rows are soon sorted, and keep the order that DuckDB gives their ties. */
  private static final double SCANNED_ROWS_MIN = 200_000;

  /** For more rows, DuckDB may sort all anyway. */
  static final long NEEDED_MAX = 5_000;

  private LimitedWindows() {}

  static DistributeRequest in(DistributeRequest request) {
    return request.largestRows(request.relation()) < SCANNED_ROWS_MIN
        ? request
        : request.of(rewritten(request.relation()));
  }

  private static Relation rewritten(Relation original) {
    Relation relation = Inputs.replaced(original, LimitedWindows::rewritten);
    Optional<Relation> input =
        switch (relation) {
          case Relation.Limit limit when limit.needed().orElse(Long.MAX_VALUE) <= NEEDED_MAX ->
              limited(limit.input(), List.of(), limit.needed().getAsLong());
          case Relation.TopN top when top.limit() <= NEEDED_MAX - top.offset() ->
              limited(top.input(), top.keys(), top.limit() + top.offset());
          case Relation _ -> Optional.empty();
        };
    return input.map(rows -> Inputs.replaced(relation, _ -> rows)).orElse(relation);
  }

  private static Optional<Relation> limited(Relation rows, List<SortKey> order, long needed) {
    return switch (rows) {
      case Relation.Project(var input, var outputs)
          when order.stream().allMatch(key -> staysSmall(key, outputs)) ->
          limited(input, Columns.replaceKeys(order, column -> outputs.get(column.index())), needed)
              .map(fewer -> new Relation.Project(fewer, outputs));
      case Relation.Window window ->
          orderOfInput(window, order)
              .map(keys ->
                  new Relation.Window(
                      new Relation.TopN(window.input(), NanKeys.safe(keys), needed, 0),
                      window.calls()));
      case Relation _ -> Optional.empty();
    };
  }

  /** An expression over expressions could double with each projection. */
  static boolean staysSmall(SortKey key, List<Expression> outputs) {
    return key.expression() instanceof Column
        || Columns.read(key.expression()).stream()
            .allMatch(column -> outputs.get(column) instanceof Column);
  }

  /**
   * Returns an order of the window's input that agrees with both the window's and the wanted one.
   */
  private static Optional<List<SortKey>> orderOfInput(
      Relation.Window window, List<SortKey> wanted) {
    List<SortKey> own = window.calls().getFirst().orderBy();
    if (own.isEmpty()
        || !window.calls().stream()
            .allMatch(call -> call.orderBy().equals(own) && looksBack(call))) {
      return Optional.empty();
    }
    int width = window.input().types().size();
    List<SortKey> keys = withoutRanks(wanted, window);
    int common = Math.min(own.size(), keys.size());
    return Optional.of(Stream.concat(own.stream(), keys.stream()).distinct().toList())
        .filter(_ -> own.subList(0, common).equals(keys.subList(0, common)))
        .filter(all -> all.stream().allMatch(key -> isOfInput(key.expression(), width)));
  }

  /**
   * Replaces each key that is an ascending rank by the keys of that rank, which has no partitions.
   */
  static List<SortKey> withoutRanks(List<SortKey> keys, Relation.Window window) {
    int width = window.input().types().size();
    List<SortKey> replaced = new ArrayList<>();
    for (SortKey key : keys) {
      WindowCall call =
          key.expression() instanceof Column(int index, var _) && index >= width
              ? window.calls().get(index - width)
              : null;
      replaced.addAll(
          call != null && !key.descending() && FirstRanks.isRank(call)
              ? call.orderBy()
              : List.of(key));
    }
    return replaced;
  }

  private static boolean isOfInput(Expression key, int width) {
    var read = Columns.read(key);
    return key.isStable() && !read.isEmpty() && read.last() < width;
  }

  /** Returns whether a call needs no row behind its own, not even one that ties with it. */
  private static boolean looksBack(WindowCall call) {
    if (!call.partitionBy().isEmpty() || !call.argumentOrder().isEmpty()) {
      return false;
    }
    return switch (call.name()) {
      case "lead" -> false;
      case "lag" -> EarlyStops.offset(call).orElse(-1) >= 0;
      default -> FirstRanks.isRank(call) || EarlyStops.endsAtOwnRow(call);
    };
  }
}
