package io.mangonel.planner.read;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import java.util.ArrayList;
import java.util.List;

/** Reads what all calls of table functions without bound data have in common. */
final class TableFunctions {
  private TableFunctions() {}

  /**
   * Returns those of the function's columns that the plan reads.
   *
   * @param first the position of the function's first column in the relation that has them
   */
  static List<Expression> columns(JsonObject fields, List<DataType> types, int first) {
    if (!fields.get("table_filters").valueStream().allMatch(JsonNode::isEmpty)) {
      throw new UnsupportedPlan("table function with filters");
    }
    fields
        .ignore("table_index", "arguments", "has_serialize", "names", "table_filters_by_projection")
        .ignore("input_table_types", "input_table_names", "scan_partition_indices")
        .empty("function_data", "named_parameters", "projection_ids", "has_pushed_projection")
        .empty("row_group_order_options", "at_clause");
    ScanReader.extra(fields.get("extra_info"));
    List<Expression> columns = new ArrayList<>();
    for (int index : fields.map("column_indexes", ScanReader::columnIndex)) {
      if (index < 0 || index >= types.size()) {
        throw new UnsupportedPlan("column " + index + " of a table function");
      }
      columns.add(new Expression.Column(first + index, types.get(index)));
    }
    if (columns.isEmpty()) {
      throw new UnsupportedPlan("table function without columns");
    }
    return List.copyOf(columns);
  }
}
