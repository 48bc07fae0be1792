package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import io.mangonel.planner.split.ScanKey;
import io.mangonel.planner.stage.RowPlaces;
import io.mangonel.planner.stage.StageInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The few rows of a scan that its filters, joins or a sort with a limit leave. A stage gives the
 * same without all other rows of that scan.
 *
 * @param rows their {@link RowPlaces}, and then the keys of {@code order}
 * @param order if it has keys, only so many {@code first} rows matter
 */
record MatchingRows(Relation rows, List<SortKey> order, long first) {
  private static final List<DataType> PLACES =
      RowPlaces.COLUMNS.stream().<DataType>map(each -> new DataType.Simple(each.type())).toList();

  /**
   * Follows a scan's rows upwards while each of them gives rows of its own.
   *
   * @param areFew tells whether an operator is expected to leave few enough of them
   */
  static Optional<MatchingRows> of(Relation stage, Relation.Scan scan, Predicate<Relation> areFew) {
    Relation below = scan;
    Relation placed = withPlaces(scan);
    for (Relation above : above(scan, stage)) {
      // A task fetches only the row groups that all filters of a scan leave.
      if (!(above instanceof Relation.Filter) && areFew.test(below)) {
        break;
      }
      switch (above) {
        case Relation.Filter filter -> placed = new Relation.Filter(placed, filter.conditions());
        case Relation.Project(var _, var outputs) ->
            placed = new Relation.Project(placed, Lists.concat(outputs, places(placed)));
        case Relation.Join join when ScanKey.follows(join.joinType(), isLeft(scan, join)) ->
            placed = isLeft(scan, join) ? asLeft(placed, join) : asRight(placed, join);
        case Relation.Join join -> {
          Relation side = placed;
          return Optional.ofNullable(partnered(below, join, isLeft(scan, join)))
              .filter(areFew)
              .map(_ -> partnered(side, join, isLeft(scan, join)))
              .map(MatchingRows::all);
        }
        case Relation.TopN top -> {
          return first(placed, top);
        }
        case Relation _ -> {
          return Optional.empty();
        }
      }
      below = above;
    }
    return areFew.test(below) ? Optional.of(all(placed)) : Optional.empty();
  }

  /**
   * Returns the places of the rows that matter, given a relation that is equal to {@link #rows}.
   */
  Relation among(Relation equal) {
    return order.isEmpty()
        ? equal
        : new Relation.Project(new Relation.TopN(equal, order, first, 0), Columns.all(PLACES));
  }

  private static MatchingRows all(Relation placed) {
    return new MatchingRows(new Relation.Project(placed, places(placed)), List.of(), 0);
  }

  private static Optional<MatchingRows> first(Relation placed, Relation.TopN top) {
    if (top.keys().isEmpty() || top.limit() <= 0 || top.limit() > Long.MAX_VALUE - top.offset()) {
      return Optional.empty();
    }
    List<Expression> columns = new ArrayList<>(places(placed));
    List<SortKey> order = new ArrayList<>();
    for (SortKey key : top.keys()) {
      var column = new Expression.Column(columns.size(), key.expression().type());
      order.add(new SortKey(column, key.descending(), key.nullsFirst()));
      columns.add(key.expression());
    }
    return Optional.of(
        new MatchingRows(new Relation.Project(placed, columns), order, top.limit() + top.offset()));
  }

  /** Returns the operators that read a scan, from the nearest one up. */
  private static List<Relation> above(Relation.Scan scan, Relation top) {
    List<Relation> path = new ArrayList<>();
    for (Relation next = top; !(next instanceof Relation.Scan); ) {
      path.add(next);
      next =
          next.inputs().stream().filter(input -> input.has(scan::equals)).findAny().orElseThrow();
    }
    return path.reversed();
  }

  private static boolean isLeft(Relation.Scan scan, Relation.Join join) {
    return join.left().has(scan::equals);
  }

  private static Relation withPlaces(Relation.Scan scan) {
    List<@Nullable String> columns = new ArrayList<>(scan.columns());
    RowPlaces.COLUMNS.stream().map(StageInput.Column::name).forEach(columns::add);
    return new Relation.Scan(
        scan.table(), columns, Lists.concat(scan.types(), PLACES), scan.filters());
  }

  /** The places are the last columns of each relation that has them. */
  private static List<Expression> places(Relation placed) {
    List<Expression> all = Columns.all(placed.types());
    return all.subList(all.size() - PLACES.size(), all.size());
  }

  private static Relation asLeft(Relation placed, Relation.Join join) {
    int left = join.left().types().size();
    List<DataType> types = new ArrayList<>(join.types());
    types.addAll(left, PLACES);
    Expression residual =
        join.residual() == null
            ? null
            : Columns.remap(join.residual(), each -> each < left ? each : each + PLACES.size());
    List<Expression> columns = new ArrayList<>(Columns.all(types));
    IntStream.range(0, PLACES.size()).forEach(_ -> columns.add(columns.remove(left)));
    return new Relation.Project(
        new Relation.Join(
            placed,
            join.right(),
            join.joinType(),
            join.conditions(),
            join.correlated(),
            residual,
            types),
        columns);
  }

  private static Relation asRight(Relation placed, Relation.Join join) {
    return new Relation.Join(
        join.left(),
        placed,
        join.joinType(),
        join.conditions(),
        join.correlated(),
        join.residual(),
        Lists.concat(join.types(), PLACES));
  }

  /** Returns a side's rows that have an equal partner, or null if others matter to the join. */
  private static @Nullable Relation partnered(Relation side, Relation.Join join, boolean left) {
    List<JoinCondition> equal =
        join.conditions().stream()
            .filter(condition -> condition.operator() == ComparisonOperator.EQUAL)
            .map(condition -> left ? condition : condition.turned())
            .toList();
    return equal.isEmpty() || !ScanKey.needsPartner(join.joinType(), left)
        ? null
        : new Relation.Join(
            side, left ? join.right() : join.left(), JoinType.SEMI, equal, 0, null, side.types());
  }
}
