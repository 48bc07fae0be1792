package io.mangonel.planner.read;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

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
    JsonNode table =
        switch (input.path("type").asText()) {
          case "LOGICAL_PROJECTION", "LOGICAL_CTE_REF" -> input.get("table_index");
          case "LOGICAL_AGGREGATE_AND_GROUP_BY" -> input.get("group_index");
          default -> null;
        };
    if (table != null) {
      resolve(operator.path("expressions"), table);
      resolve(operator.path("groups"), table);
      resolve(input);
    }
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
