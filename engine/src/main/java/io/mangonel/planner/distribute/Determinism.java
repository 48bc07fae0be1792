package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.print.ListForm;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a stage gives the same rows whenever it reads the same inputs (rule T7). Anything
 * that is not listed here may depend on chance or on the order in which threads deliver rows.
 */
final class Determinism {
  /** Exact whatever the order of their rows, unless over floating point. */
  private static final Set<String> EXACT_AGGREGATES =
      Set.of(
          "count",
          "count_star",
          "count_if",
          "countif",
          "sum",
          "sum_no_overflow",
          "avg",
          "mean",
          "min",
          "max",
          "bool_and",
          "bool_or",
          "bit_and",
          "bit_or",
          "bit_xor",
          "regr_count",
          "median",
          "quantile",
          "quantile_disc",
          "quantile_cont",
          "histogram",
          "approx_count_distinct");

  private static final Set<String> ORDER_FREE =
      Set.of("min", "max", "count", "count_star", "median", "quantile", "quantile_disc");

  /** The order of their rows changes only the rounding, as it does for a sum of floats. */
  private static final Set<String> MOMENTS =
      Set.of(
          "stddev",
          "stddev_samp",
          "stddev_pop",
          "variance",
          "var_samp",
          "var_pop",
          "corr",
          "covar_samp",
          "covar_pop");

  /** Exact when their own ORDER BY names every argument. */
  private static final Set<String> ORDERED_AGGREGATES =
      Set.of("list", "array_agg", "string_agg", "listagg", "group_concat", "first", "last");

  /**
   * These window functions depend only on the values of the sort keys, not on the order of ties.
   */
  private static final Set<String> TIE_FREE_WINDOWS =
      Set.of("rank", "dense_rank", "rank_dense", "percent_rank", "cume_dist");

  private Determinism() {}

  static boolean isDeterministic(Relation relation) {
    return isExact(relation) && relation.inputs().stream().allMatch(Determinism::isDeterministic);
  }

  /**
   * Whether the rows also come in the same order each time, with lists that are {@link
   * ListForm#COMPARED}. Only then can a part of an answer be made again for a client that has some
   * of it.
   */
  static boolean hasFixedOrder(Relation relation) {
    boolean keepsOrder =
        switch (relation) {
          case Relation.Scan scan -> keepOrder(scan.filters());
          case Relation.Filter filter -> keepOrder(filter.conditions());
          case Relation.Project project -> keepOrder(project.expressions());
          case Relation.Unnest unnest -> !unnest.isLateralJoin() && keepOrder(unnest.calls());
          case Relation.Limit _ -> true;
          case Relation.SetOperation union -> union.kind() == Relation.SetKind.UNION && union.all();
          case Relation _ -> false;
        };
    return keepsOrder && relation.inputs().stream().allMatch(Determinism::hasFixedOrder);
  }

  private static boolean keepOrder(List<? extends Expression> expressions) {
    return expressions.stream().allMatch(ListForm.COMPARED::keepsOrder);
  }

  private static boolean isExact(Relation relation) {
    return switch (relation) {
      case Relation.Scan scan -> areStable(scan.filters());
      case Relation.Input _, Relation.Series _, Relation.CommonReference _, Relation.Common _ ->
          true;
      case Relation.Values values -> values.rows().stream().allMatch(Determinism::areStable);
      case Relation.Filter filter -> areStable(filter.conditions());
      case Relation.Project project -> areStable(project.expressions());
      case Relation.Aggregate aggregate ->
          areStable(aggregate.groups())
              && aggregate.aggregates().stream().allMatch(Determinism::isExact);
      case Relation.Join join -> isExact(join);
      case Relation.Sort sort -> sort.keys().stream().allMatch(key -> isStable(key.expression()));
      case Relation.TopN top ->
          isTotal(top.keys(), top.input())
              && top.keys().stream().allMatch(key -> isStable(key.expression()));
      case Relation.Limit _, Relation.Sample _ -> false;
      case Relation.Distinct distinct -> distinct.on().isEmpty();
      case Relation.Window window -> window.calls().stream().allMatch(Determinism::isExact);
      case Relation.Unnest unnest -> areStable(unnest.calls());
      case Relation.SetOperation _ -> true;
      case Relation.Recursive recursive -> isDeterministic(recursive.step());
    };
  }

  static boolean hasStableConditions(Relation.Join join) {
    return isStable(join.residual()) && hasStableKeys(join);
  }

  static boolean hasStableKeys(Relation.Join join) {
    return join.conditions().stream()
        .allMatch(each -> isStable(each.left()) && isStable(each.right()));
  }

  private static boolean isExact(Relation.Join join) {
    return switch (join.joinType()) {
      case INNER, LEFT, RIGHT, FULL, SEMI, ANTI, RIGHT_SEMI, RIGHT_ANTI, MARK ->
          hasStableConditions(join);
      // Any of several matches may be chosen.
      case SINGLE, ASOF, ASOF_LEFT, POSITIONAL -> false;
    };
  }

  private static boolean isExact(AggregateCall call) {
    if (!call.isStable()) {
      return false;
    }
    if (ORDERED_AGGREGATES.contains(call.name())) {
      Set<Expression> keys = new HashSet<>(call.order().stream().map(SortKey::expression).toList());
      return !call.order().isEmpty()
          && call.arguments().stream()
              .allMatch(each -> each instanceof Expression.Constant || keys.contains(each));
    }
    return EXACT_AGGREGATES.contains(call.name())
        && call.order().isEmpty()
        && (ORDER_FREE.contains(call.name())
            || call.argumentTypes().stream().noneMatch(DataType::isFloat));
  }

  private static boolean isExact(WindowCall call) {
    boolean stable = Columns.children(call).stream().allMatch(Determinism::isStable);
    boolean exactAggregate =
        EXACT_AGGREGATES.contains(call.name())
            && call.arguments().stream().noneMatch(each -> each.type().isFloat())
            && call.frame().unit().isEmpty();
    // With an order of its own, a rank counts the rows of its frame.
    boolean tieFree =
        isTieFree(call.name()) && (call.argumentOrder().isEmpty() || call.frame().unit().isEmpty());
    return stable && (tieFree || exactAggregate);
  }

  /** Whether rows that tie under the keys are the same rows. */
  private static boolean isTotal(List<SortKey> keys, Relation input) {
    Set<Integer> columns = new HashSet<>();
    for (SortKey key : keys) {
      if (key.expression() instanceof Expression.Column(int index, var _)) {
        columns.add(index);
      }
    }
    return columns.containsAll(unique(input));
  }

  /** Columns whose values together name a row: the groups of an aggregate, or all columns. */
  private static List<Integer> unique(Relation input) {
    if (input instanceof Relation.Aggregate aggregate && aggregate.groupingSets().size() == 1) {
      return IntStream.range(0, aggregate.groups().size()).boxed().toList();
    }
    return IntStream.range(0, input.types().size()).boxed().toList();
  }

  /** Returns whether an aggregate has one value for any order of its rows, up to rounding. */
  static boolean isCommutative(String aggregate) {
    return EXACT_AGGREGATES.contains(aggregate) || MOMENTS.contains(aggregate);
  }

  static boolean isTieFree(String windowFunction) {
    return TIE_FREE_WINDOWS.contains(windowFunction);
  }

  static boolean areStable(List<? extends Expression> expressions) {
    return expressions.stream().allMatch(Determinism::isStable);
  }

  static boolean isStable(@Nullable Expression expression) {
    return expression == null || expression.isStable();
  }
}
