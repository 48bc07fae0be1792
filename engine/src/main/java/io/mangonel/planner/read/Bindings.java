package io.mangonel.planner.read;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;

/**
 * Turns column bindings into positions. DuckDB does that before it writes a plan, but not below a
 * table function. References that stay as they are make the plan unsupported.
 */
final class Bindings {
  private Bindings() {}

  /** Resolves the references of an operator and of the chain of single inputs below it. */
  static void resolve(JsonNode operator) {
    JsonNode inputs = operator.path("children");
    if (inputs.size() != 1) {
      return;
    }
    JsonNode input = inputs.get(0);
    JsonNode table = tableOf(input);
    if (table != null) {
      resolve(operator.path("expressions"), table);
      resolve(operator.path("groups"), table);
      resolve(input);
    }
  }

  /** Returns the table whose columns an operator gives in their order, or null. */
  private static @Nullable JsonNode tableOf(JsonNode operator) {
    return switch (operator.path("type").asText()) {
      case "LOGICAL_PROJECTION", "LOGICAL_CTE_REF" -> operator.get("table_index");
      case "LOGICAL_AGGREGATE_AND_GROUP_BY" -> operator.get("group_index");
      case "LOGICAL_FILTER" ->
          operator.path("projection_map").isEmpty() ? tableOf(operator.at("/children/0")) : null;
      default -> null;
    };
  }

  private static void resolve(JsonNode json, JsonNode table) {
    if (json instanceof ObjectNode reference
        && ExpressionReader.expressionClass(json).equals("BOUND_COLUMN_REF")
        && table.equals(json.path("binding").get("table_index"))) {
      reference.set("index", reference.remove("binding").get("column_index"));
      reference.put("expression_class", "BOUND_REF");
    } else {
      json.forEach(inner -> resolve(inner, table));
    }
  }
}
