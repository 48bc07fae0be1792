package io.mangonel.planner.read;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Reads the table functions that make a calendar or a short list of constants. */
final class SeriesReader {
  static final Set<String> FUNCTIONS = Set.of("range", "generate_series", "unnest");

  /** A stage would write all values of a longer series, of which a LIMIT may need few. */
  private static final double ROWS_MAX = 10_000_000;

  private static final double DAY_MICROS = (double) TimeUnit.DAYS.toMicros(1);
  private static final double MONTH_DAYS = 30;

  private SeriesReader() {}

  static Relation read(String function, JsonObject fields) {
    List<JsonNode> parameters = fields.elements("parameters");
    List<DataType> types = fields.map("returned_types", TypeReader::read);
    double rows = parameters.isEmpty() ? Double.NaN : rows(function, parameters);
    if (types.size() != 1 || !(rows <= ROWS_MAX)) {
      throw new UnsupportedPlan("table function " + function);
    }
    List<Expression> arguments = parameters.stream().<Expression>map(ConstantReader::read).toList();
    fields.empty("projected_input", "ordinality_idx");
    fields.expect("source_ordinality", "WITHOUT_ORDINALITY");
    Relation series = new Relation.Series(function, arguments, types.getFirst(), Math.max(1, rows));
    return new Relation.Project(series, TableFunctions.columns(fields, types, 0));
  }

  /** Returns NaN if the parameters do not tell. */
  private static double rows(String function, List<JsonNode> parameters) {
    List<JsonNode> values = parameters.stream().map(json -> json.path("value")).toList();
    if (function.equals("unnest")) {
      return values.getFirst().path("children").size();
    }
    double start = values.size() == 1 ? 0 : number(values.getFirst());
    double end = number(values.get(values.size() == 1 ? 0 : 1));
    return Math.abs((end - start) / (values.size() < 3 ? 1 : number(values.get(2))));
  }

  /** Returns an integer, or the microseconds of a timestamp or an interval. */
  private static double number(JsonNode value) {
    if (value.has("months")) {
      double days = value.path("months").asDouble() * MONTH_DAYS + value.path("days").asDouble();
      return days * DAY_MICROS + value.path("micros").asDouble();
    }
    return value.isNumber() ? value.asDouble() : Double.NaN;
  }
}
