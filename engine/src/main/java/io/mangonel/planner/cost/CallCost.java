package io.mangonel.planner.cost;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * What the costly functions and casts of an operator take, in nanoseconds for a row. The figures
 * are rounded from runs of DuckDB 2.0 on texts of about 50 bytes, and a function's aliases and
 * close relatives share its figure. Arithmetic and comparisons are part of what {@link CostModel}
 * counts for a scan. The time of an operator includes its {@link LightCalls} and its {@link
 * OrderCost}.
 */
public final class CallCost {
  static final Map<String, Double> FUNCTIONS_NS =
      byName(
          Map.of(
              150.0,
              "->> json_extract json_extract_string json_valid json_transform from_json to_json"
                  + " json_object json_array strftime strptime try_strptime ~~* !~~* replace"
                  + " jaccard jaro_similarity jaro_winkler_similarity url_decode ~~~",
              300.0,
              "md5 md5_number sha1 regexp_matches regexp_full_match regexp_replace regexp_extract"
                  + " string_split str_split split string_to_array format printf"
                  + " url_encode to_base64 base64 list_sort array_sort trim"
                  + " regexp_escape",
              600.0,
              "sha256 lpad rpad translate list_distinct array_distinct list_unique array_unique"
                  + " list_has_any array_has_any list_has_all array_has_all map",
              2_000.0,
              "regexp_extract_all regexp_split_to_array string_split_regex str_split_regex"
                  + " list_intersect array_intersect",
              4_000.0,
              "levenshtein editdist3",
              20_000.0,
              "damerau_levenshtein"));

  /** Adding a value to the digest of an {@code approx_quantile}. */
  private static final double DIGEST_NS = 90;

  /** A function or cast that consults the calendar of a time zone. */
  private static final double ZONED_NS = 150;

  /** Parsing or printing a value. */
  private static final double TEXT_CAST_NS = 60;

  /** A lambda is taken to be applied to this many elements. */
  private static final double ELEMENTS = 5;

  /** Writing a narrow row for another stage and reading it takes about this long. */
  private static final double REPEATED_NS_MAX = 100;

  private CallCost() {}

  static Map<String, Double> byName(Map<Double, String> names) {
    Map<String, Double> costs = new HashMap<>();
    names.forEach((ns, all) -> List.of(all.split(" ")).forEach(name -> costs.put(name, ns)));
    return Map.copyOf(costs);
  }

  /** Returns the time for one row that passes all operators of a relation. */
  public static double ofAll(Relation relation) {
    return perRow(relation) + relation.inputs().stream().mapToDouble(CallCost::ofAll).sum();
  }

  /** Returns whether rows are computed again more quickly than they are exchanged. */
  public static boolean isWorthRepeating(Relation rows) {
    return ofAll(rows) <= REPEATED_NS_MAX;
  }

  /**
   * Returns the time of one operator. DuckDB tests a filter's cheap conditions first, and how many
   * rows those leave is not known, so the costly ones get a mean of its input and its output.
   *
   * @param inputRows gives the rows that it reads, and is asked only if it has costly calls
   */
  public static double of(Relation operator, DoubleSupplier inputRows, double rows) {
    double perRow = perRow(operator);
    if (perRow == 0 || operator instanceof Relation.Join) {
      return perRow * rows;
    }
    double read = inputRows.getAsDouble();
    boolean preselects =
        (operator instanceof Relation.Scan || operator instanceof Relation.Filter)
            && expressions(operator).anyMatch(condition -> of(condition) == 0);
    return perRow * (preselects ? Math.sqrt(read * Math.clamp(rows, 1, Math.max(1, read))) : read);
  }

  private static double perRow(Relation operator) {
    return expressions(operator)
            .mapToDouble(each -> sum(each, part -> own(part) + LightCalls.own(part)))
            .sum()
        + OrderCost.perRow(operator);
  }

  /** Returns whether an operator itself has a costly function or cast. */
  public static boolean isCostly(Relation operator) {
    return expressions(operator).anyMatch(each -> of(each) > 0);
  }

  private static Stream<? extends Expression> expressions(Relation operator) {
    return switch (operator) {
      case Relation.Scan scan -> scan.filters().stream();
      case Relation.Filter filter -> filter.conditions().stream();
      case Relation.Project project -> project.expressions().stream();
      case Relation.Aggregate aggregate ->
          Stream.concat(aggregate.groups().stream(), aggregate.aggregates().stream());
      case Relation.Join join ->
          Stream.concat(
              Stream.ofNullable(join.residual()),
              join.conditions().stream().flatMap(each -> Stream.of(each.left(), each.right())));
      case Relation.Window window -> window.calls().stream();
      case Relation.Unnest unnest -> unnest.calls().stream();
      // DuckDB computes the keys of sorts and of DISTINCT in a projection below them.
      default -> Stream.empty();
    };
  }

  /** Returns the time of an expression's costly functions and casts. */
  public static double of(Expression expression) {
    return sum(expression, CallCost::own);
  }

  private static double sum(Expression expression, ToDoubleFunction<Expression> own) {
    double below = 0;
    for (Expression child : Columns.children(expression)) {
      below += sum(child, own);
    }
    return expression instanceof Expression.Lambda
        ? below * ELEMENTS
        : below + own.applyAsDouble(expression);
  }

  private static double own(Expression expression) {
    return switch (expression) {
      case Expression.Call call -> ofCall(call);
      case Expression.Cast cast when !(cast.operand() instanceof Expression.Constant) ->
          conversion(cast.operand().type(), cast.type());
      case Expression.AggregateCall call when call.name().equals("approx_quantile") -> DIGEST_NS;
      default -> 0;
    };
  }

  private static double ofCall(Expression.Call call) {
    boolean calendar =
        !call.name().equals("hash")
            && !call.name().startsWith("epoch")
            && call.arguments().stream().anyMatch(argument -> isZoned(argument.type()));
    return FUNCTIONS_NS.getOrDefault(call.name(), 0.0) + (calendar ? ZONED_NS : 0);
  }

  private static double conversion(DataType from, DataType to) {
    return (isZoned(from) == isZoned(to) ? 0 : ZONED_NS)
        + (isText(from) == isText(to) ? 0 : TEXT_CAST_NS);
  }

  private static boolean isZoned(DataType type) {
    return type instanceof DataType.Simple(String name)
        && (name.equals("TIMESTAMP WITH TIME ZONE") || name.equals("TIMESTAMPTZ_NS"));
  }

  private static boolean isText(DataType type) {
    return type instanceof DataType.Simple(String name) && name.equals("VARCHAR");
  }
}
