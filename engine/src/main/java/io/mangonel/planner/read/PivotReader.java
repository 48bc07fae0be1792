package io.mangonel.planner.read;

import static io.mangonel.planner.ir.Types.INTEGER;
import static io.mangonel.planner.ir.Types.VARCHAR;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Call;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Reads the last step of a PIVOT with more than 20 values. Its input has the groups, a list of
 * results for each aggregate, and a list of the values that those results belong to. A projection
 * looks each value up.
 */
final class PivotReader {
  /** The time of the look-ups grows with the square of the values. */
  private static final int VALUES_MAX = 400;

  private static final Set<String> ZERO_WITHOUT_ROWS =
      Set.of("count", "count_star", "approx_count_distinct");

  private static final Set<String> NULL_WITHOUT_ROWS =
      Set.of(
          "sum",
          "avg",
          "min",
          "max",
          "first",
          "last",
          "any_value",
          "arg_min",
          "arg_max",
          "median",
          "quantile_cont",
          "quantile_disc",
          "stddev",
          "bool_and",
          "bool_or",
          "list",
          "string_agg");

  private PivotReader() {}

  static Relation read(JsonObject fields, Relation input) {
    var pivot = new JsonObject("pivot", fields.ignore("pivot_index").get("bound_pivot"));
    int groups = (int) pivot.number("group_count");
    List<DataType> types = pivot.map("types", TypeReader::read);
    // Each value stands here once for each aggregate.
    List<String> values = pivot.map("pivot_values", json -> JsonObject.name(json.asText()));
    List<String> aggregates =
        pivot.map("aggregates", json -> FunctionReader.name(ExpressionReader.open(json)));
    pivot.end();
    List<Expression> lists = Columns.all(input.types());
    int different = Set.copyOf(values).size();
    if (different > VALUES_MAX) {
      throw new UnsupportedPlan("PIVOT of more than " + VALUES_MAX + " values");
    }
    if (different * aggregates.size() != values.size()
        || lists.size() != groups + aggregates.size() + 1) {
      throw new UnsupportedPlan("PIVOT that repeats a value or an aggregate");
    }
    List<Expression> columns = new ArrayList<>(lists.subList(0, groups));
    for (int i = 0; i < values.size(); i++) {
      int aggregate = i % aggregates.size();
      var value = new Constant(Sql.literal(values.get(i)), VARCHAR);
      var position =
          new Call("list_position", List.of(lists.getLast(), value), List.of(), true, INTEGER);
      columns.add(
          cell(
              aggregates.get(aggregate),
              lists.get(groups + aggregate),
              position,
              types.get(groups + i)));
    }
    return new Relation.Project(input, List.copyOf(columns));
  }

  private static Expression cell(
      String aggregate, Expression results, Expression position, DataType type) {
    boolean counts = ZERO_WITHOUT_ROWS.contains(aggregate);
    if (!(counts || NULL_WITHOUT_ROWS.contains(aggregate))
        || !results.type().equals(new DataType.ListOf(type))) {
      throw new UnsupportedPlan("PIVOT of many values with " + aggregate);
    }
    var found = new Call("list_extract", List.of(results, position), List.of(), true, type);
    var zero = new Constant(ConstantReader.cast("0", type), type);
    return counts
        ? new Expression.Operation(Expression.Operator.COALESCE, List.of(found, zero), type)
        : found;
  }
}
