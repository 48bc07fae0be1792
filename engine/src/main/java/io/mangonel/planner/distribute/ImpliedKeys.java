package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import io.mangonel.planner.prune.ColumnPruning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Drops the keys of inner joins that other keys imply. After {@code a = b}, DuckDB joins a third
 * table by both {@code a = c} and {@code b = c}. An exchange would carry both columns for that, and
 * the estimates would count them as two keys.
 */
final class ImpliedKeys {
  private boolean changed;

  private ImpliedKeys() {}

  static Relation droppedFrom(Relation statement) {
    var keys = new ImpliedKeys();
    Relation fewer = keys.rewritten(statement);
    return keys.changed ? ColumnPruning.prune(fewer) : statement;
  }

  private Relation rewritten(Relation original) {
    Relation relation = Inputs.replaced(original, this::rewritten);
    if (!(relation instanceof Join join)
        || join.joinType() != JoinType.INNER
        || join.conditions().size() < 2) {
      return relation;
    }
    List<Integer> left = classes(join.left());
    List<Integer> right = classes(join.right());
    Set<List<Integer>> compared = new HashSet<>();
    List<JoinCondition> kept = new ArrayList<>();
    for (JoinCondition key : join.conditions()) {
      if (!equatesColumns(key)
          || compared.add(
              List.of(
                  left.get(((Column) key.left()).index()),
                  right.get(((Column) key.right()).index())))) {
        kept.add(key);
      }
    }
    changed |= kept.size() < join.conditions().size();
    return new Join(
        join.left(), join.right(), JoinType.INNER, kept, 0, join.residual(), join.types());
  }

  /** Returns a number for each column, which is the same for columns that are always equal. */
  private static List<Integer> classes(Relation rows) {
    return switch (rows) {
      case Relation.Filter filter -> classes(filter.input());
      case Relation.Project(var input, var outputs) -> {
        List<Integer> below = classes(input);
        Map<Integer, Integer> firstOutputs = new HashMap<>();
        List<Integer> own = new ArrayList<>();
        for (Expression output : outputs) {
          own.add(
              output instanceof Column column
                  ? firstOutputs.computeIfAbsent(below.get(column.index()), _ -> own.size())
                  : own.size());
        }
        yield own;
      }
      case Join join when join.joinType() == JoinType.INNER -> joined(join);
      case Relation _ -> IntStream.range(0, rows.types().size()).boxed().toList();
    };
  }

  private static List<Integer> joined(Join join) {
    List<Integer> all = new ArrayList<>(classes(join.left()));
    int width = all.size();
    classes(join.right()).forEach(number -> all.add(width + number));
    for (JoinCondition key : join.conditions()) {
      if (equatesColumns(key)) {
        int left = all.get(((Column) key.left()).index());
        int right = all.get(width + ((Column) key.right()).index());
        all.replaceAll(number -> number == right ? left : number);
      }
    }
    return all;
  }

  private static boolean equatesColumns(JoinCondition key) {
    return key.operator() == ComparisonOperator.EQUAL
        && key.left() instanceof Column left
        && key.right() instanceof Column right
        && left.type().equals(right.type())
        && (Arithmetic.isExact(left.type()) || left.type().sql().equals("VARCHAR"));
  }
}
