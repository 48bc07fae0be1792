package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.NanKeys;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Repeats a limit below the outer joins under it. Each row of a kept side gives at least one row,
 * so its first rows are enough, and {@link KeyFilters} can look up their partners.
 */
final class LimitedJoins {
  private final Tables tables;
  private boolean changed;

  private LimitedJoins(Tables tables) {
    this.tables = tables;
  }

  /** Returns the statement with such limits, or empty if it gets none. */
  static Optional<Relation> in(Relation statement, Tables tables) {
    var joins = new LimitedJoins(tables);
    Relation limited = joins.rewritten(statement);
    return joins.changed ? Optional.of(limited) : Optional.empty();
  }

  private Relation rewritten(Relation original) {
    Relation relation = Inputs.replaced(original, this::rewritten);
    Optional<Relation> input =
        switch (relation) {
          // Without an order, each page would skip other rows.
          case Relation.Limit limit when limit.needed().isPresent() && limit.offset() == null ->
              belowJoins(limit.input(), List.of(), limit.needed().getAsLong());
          case Relation.TopN top when top.limit() <= Long.MAX_VALUE - top.offset() ->
              belowJoins(top.input(), top.keys(), top.limit() + top.offset());
          case Relation _ -> Optional.empty();
        };
    changed |= input.isPresent();
    return input.map(rows -> Inputs.replaced(relation, _ -> rows)).orElse(relation);
  }

  private Optional<Relation> belowJoins(Relation rows, List<SortKey> order, long needed) {
    List<Expression> keys = order.stream().map(SortKey::expression).toList();
    if (!Determinism.areStable(keys)) {
      return Optional.empty();
    }
    Set<Integer> read = Columns.read(keys);
    return switch (rows) {
      case Relation.Project(var input, var outputs)
          when read.stream().allMatch(column -> outputs.get(column) instanceof Column) ->
          belowJoins(
                  input,
                  Columns.remapKeys(order, column -> ((Column) outputs.get(column)).index()),
                  needed)
              .map(fewer -> new Relation.Project(fewer, outputs));
      case Join join when join.joinType() == JoinType.FULL && order.isEmpty() ->
          keepingOneSide(join, needed).flatMap(outer -> belowJoins(outer, order, needed));
      case Join join -> {
        int width = join.left().types().size();
        if (join.joinType() == JoinType.LEFT && read.stream().allMatch(column -> column < width)) {
          yield Optional.of(join.over(first(join.left(), order, needed), join.right()));
        }
        if (join.joinType() == JoinType.RIGHT
            && read.stream().allMatch(column -> column >= width)) {
          List<SortKey> ofRight = Columns.remapKeys(order, column -> column - width);
          yield Optional.of(join.over(join.left(), first(join.right(), ofRight, needed)));
        }
        yield Optional.empty();
      }
      case Relation _ -> Optional.empty();
    };
  }

  /** A full join has all rows of the left join and of the right one, of which one may be enough. */
  private Optional<Join> keepingOneSide(Join full, long needed) {
    return Stream.of(JoinType.LEFT, JoinType.RIGHT)
        .filter(type -> surelyHas(type == JoinType.LEFT ? full.left() : full.right(), needed))
        .findFirst()
        .map(type ->
            new Join(
                full.left(),
                full.right(),
                type,
                full.conditions(),
                full.correlated(),
                full.residual(),
                full.types()));
  }

  private boolean surelyHas(Relation side, long rows) {
    TableSource table =
        side.isWholeTable() ? tables.sources().get(side.scans().getFirst().table()) : null;
    return table != null
        && TablePage.hasKnownRows(table)
        && table.files().stream()
                .flatMap(file -> file.rowGroups().stream())
                .mapToLong(Long::longValue)
                .sum()
            >= rows;
  }

  private Relation first(Relation kept, List<SortKey> order, long needed) {
    return belowJoins(kept, order, needed)
        .orElseGet(() ->
            order.isEmpty()
                ? new Relation.Limit(kept, Long.toString(needed), null)
                : new Relation.TopN(kept, NanKeys.safe(order), needed, 0));
  }
}
