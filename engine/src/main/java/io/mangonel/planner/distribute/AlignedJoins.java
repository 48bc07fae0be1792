package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import io.mangonel.planner.print.SqlPrinter;
import io.mangonel.planner.prune.ColumnPruning;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Moves a join of two tables that are divided alike below the joins that take one of them out of
 * its tasks. DuckDB orders joins by their rows alone, so those rows would have to travel back.
 */
final class AlignedJoins {
  private final Function<Relation, Optional<Distribution>> places;
  private boolean changed;

  private AlignedJoins(Function<Relation, Optional<Distribution>> places) {
    this.places = places;
  }

  /**
   * Returns nothing if the statement has no such join.
   *
   * @param places where a cut has had the rows of the statement's operators
   */
  static Optional<Relation> in(
      Relation statement, Function<Relation, Optional<Distribution>> places) {
    var joins = new AlignedJoins(places);
    Relation moved = joins.rewritten(statement);
    return joins.changed && !SqlPrinter.hasBarrier(statement)
        ? Optional.of(ColumnPruning.prune(moved))
        : Optional.empty();
  }

  private Relation rewritten(Relation relation) {
    Optional<Relation> moved =
        relation instanceof Join join && isMovable(join)
            ? withRightEarlier(join)
                .or(() ->
                    withRightEarlier(flipped(join))
                        .map(rows -> swapped(rows, 0, join.right().types().size())))
            : Optional.empty();
    changed |= moved.isPresent();
    return moved.orElseGet(() -> Inputs.replaced(relation, this::rewritten));
  }

  /** Keys that are computed could fail on the rows that a passed join drops. */
  private static boolean isMovable(Join join) {
    return join.joinType() == JoinType.INNER
        && join.residual() == null
        && !join.conditions().isEmpty()
        && join.conditions().stream()
            .allMatch(key ->
                JoinDistribution.isKey(key)
                    && key.left() instanceof Column
                    && key.right() instanceof Column);
  }

  private Optional<Relation> withRightEarlier(Join join) {
    return isAligned(join) ? Optional.empty() : sunk(join).filter(_ -> keepsMeaning(join));
  }

  /**
   * The left side's operators get other rows, and the right side's columns are computed for more.
   */
  private static boolean keepsMeaning(Join join) {
    return Determinism.isDeterministic(join.left())
        && !join.right()
            .has(each ->
                each instanceof Relation.Project project
                    && !project.expressions().stream().allMatch(Arithmetic::neverFails));
  }

  private boolean isAligned(Join join) {
    Optional<Distribution> left = places.apply(join.left());
    Optional<Distribution> right = places.apply(join.right());
    return left.isPresent()
        && right.isPresent()
        && JoinDistribution.areAligned(join, left.get(), right.get());
  }

  /** Returns the join's columns, if its right side finds partners in place within its left one. */
  private Optional<Relation> sunk(Join join) {
    if (isAligned(join)) {
      return Optional.of(join);
    }
    List<Column> keys = join.conditions().stream().map(key -> (Column) key.left()).toList();
    return switch (join.left()) {
      case Relation.Filter(var input, var conditions) ->
          sunk(with(join, input, keys)).map(rows -> new Relation.Filter(rows, conditions));
      case Relation.Project(var input, var outputs)
          when keys.stream().allMatch(key -> outputs.get(key.index()) instanceof Column) ->
          sunk(with(join, input, keys.stream().map(key -> outputs.get(key.index())).toList()))
              .map(rows -> new Relation.Project(rows, Lists.concat(outputs, from(rows, input))));
      case Join passed when passed.joinType() == JoinType.INNER -> belowJoin(join, passed, keys);
      case Relation _ -> Optional.empty();
    };
  }

  private Optional<Relation> belowJoin(Join join, Join passed, List<Column> keys) {
    int width = passed.left().types().size();
    int added = join.right().types().size();
    if (keys.stream().allMatch(key -> key.index() >= width)) {
      return sunk(with(join, passed.right(), Columns.remap(List.copyOf(keys), i -> i - width)))
          .map(rows -> inner(passed.left(), rows, passed.conditions(), passed.residual()));
    }
    if (keys.stream().anyMatch(key -> key.index() >= width)) {
      return Optional.empty();
    }
    Expression residual =
        passed.residual() == null
            ? null
            : Columns.remap(passed.residual(), i -> i < width ? i : i + added);
    return sunk(with(join, passed.left(), keys))
        .map(rows -> inner(rows, passed.right(), passed.conditions(), residual))
        .map(rows -> swapped(rows, width, added));
  }

  /** Returns the join of its right side with other rows, which have the same keys elsewhere. */
  private static Join with(Join join, Relation left, List<? extends Expression> keys) {
    List<JoinCondition> conditions =
        IntStream.range(0, keys.size())
            .mapToObj(i -> {
              JoinCondition old = join.conditions().get(i);
              return new JoinCondition(old.operator(), keys.get(i), old.right());
            })
            .toList();
    return inner(left, join.right(), conditions, null);
  }

  private static Join flipped(Join join) {
    return inner(
        /* left= */ join.right(),
        /* right= */ join.left(),
        join.conditions().stream()
            .map(key ->
                new JoinCondition(key.operator(), /* left= */ key.right(), /* right= */ key.left()))
            .toList(),
        null);
  }

  private static Join inner(
      Relation left,
      Relation right,
      List<JoinCondition> conditions,
      @Nullable Expression residual) {
    List<DataType> types = Lists.concat(left.types(), right.types());
    return new Join(left, right, JoinType.INNER, conditions, 0, residual, types);
  }

  /** Returns the columns that some rows have behind those of an input. */
  private static List<Expression> from(Relation rows, Relation input) {
    return Columns.all(rows.types()).subList(input.types().size(), rows.types().size());
  }

  /** Moves so many columns, from this one on, behind all others. */
  private static Relation swapped(Relation rows, int first, int count) {
    List<Expression> columns = new ArrayList<>(Columns.all(rows.types()));
    Collections.rotate(columns.subList(first, columns.size()), -count);
    return new Relation.Project(rows, columns);
  }
}
