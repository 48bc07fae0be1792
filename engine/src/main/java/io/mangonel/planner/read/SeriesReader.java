package io.mangonel.planner.read;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Reads the table functions that make a calendar or a short list of constants. */
final class SeriesReader {
  private static final Set<String> FUNCTIONS = Set.of("range", "generate_series", "unnest");

  /** A stage would write all values of a longer series, of which a LIMIT may need few. */
  private static final double ROWS_MAX = 10_000_000;

  private static final double DAY_MICROS = (double) TimeUnit.DAYS.toMicros(1);
  private static final double MONTH_DAYS = 30;

  private SeriesReader() {}

  /** Returns whether a LOGICAL_GET calls such a function with constants. */
  static boolean isSeries(String function, JsonObject fields) {
    return FUNCTIONS.contains(function)
        && fields.elements("children").stream().allMatch(SeriesReader::isRowOfConstants);
  }

  /**
   * DuckDB passes the arguments as a row if one looks like a column, as {@code current_date} does.
   */
  private static boolean isRowOfConstants(JsonNode operator) {
    return operator.path("type").asText().equals("LOGICAL_PROJECTION")
        && operator.path("children").path(0).path("type").asText().equals("LOGICAL_DUMMY_SCAN")
        && operator
            .path("expressions")
            .valueStream()
            .allMatch(json -> ExpressionReader.expressionClass(json).equals("BOUND_CONSTANT"));
  }

  static Relation read(String function, JsonObject fields) {
    List<JsonNode> parameters = new ArrayList<>(fields.elements("parameters"));
    for (JsonNode row : fields.elements("children")) {
      row.path("expressions").forEach(constant -> parameters.add(constant.path("value")));
    }
    List<DataType> types = fields.map("returned_types", TypeReader::read);
    double rows = parameters.isEmpty() ? Double.NaN : rows(function, parameters);
    List<DataType> wanted = fields.map("input_table_types", TypeReader::read);
    if (types.size() != 1 || wanted.size() != parameters.size() || !(rows <= ROWS_MAX)) {
      throw new UnsupportedPlan("table function " + function);
    }
    List<Expression> arguments = new ArrayList<>();
    for (JsonNode json : parameters) {
      Expression constant = ConstantReader.read(json);
      DataType type = wanted.get(arguments.size());
      arguments.add(
          constant.type().equals(type) ? constant : new Expression.Cast(constant, false, type));
    }
    fields.empty("projected_input", "ordinality_idx");
    fields.expect("source_ordinality", "WITHOUT_ORDINALITY");
    Relation series = new Relation.Series(function, arguments, types.getFirst(), Math.max(1, rows));
    return new Relation.Project(series, TableFunctions.columns(fields, types, 0));
  }

  /** Returns NaN if the parameters do not tell. */
  private static double rows(String function, List<JsonNode> parameters) {
    if (function.equals("unnest")) {
      return parameters.getFirst().path("value").path("children").size();
    }
    double start = parameters.size() == 1 ? 0 : number(parameters.getFirst());
    double end = number(parameters.get(parameters.size() == 1 ? 0 : 1));
    return Math.abs((end - start) / (parameters.size() < 3 ? 1 : number(parameters.get(2))));
  }

  /** Returns an integer, or the microseconds of a date, a timestamp or an interval. */
  private static double number(JsonNode constant) {
    JsonNode value = constant.path("value");
    if (value.has("months")) {
      double days = value.path("months").asDouble() * MONTH_DAYS + value.path("days").asDouble();
      return days * DAY_MICROS + value.path("micros").asDouble();
    }
    double unit = constant.path("type").path("id").asText().equals("DATE") ? DAY_MICROS : 1;
    return value.isNumber() ? value.asDouble() * unit : Double.NaN;
  }
}
