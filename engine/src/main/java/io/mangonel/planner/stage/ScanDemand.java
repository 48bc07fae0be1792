package io.mangonel.planner.stage;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What a stage reads of a table in an object store. A task fetches this before DuckDB starts.
 *
 * @param columns in lower case; none if only rows are counted
 * @param skipped an aggregate over a row group's rows of {@code parquet_metadata}, which is true if
 *     the stage's filters keep none of its rows; empty if that cannot be told
 * @param firstRows whether a LIMIT may end the scan early
 * @param once whether DuckDB has one reader for it, so that it can come through a pipe
 */
public record ScanDemand(List<String> columns, String skipped, boolean firstRows, boolean once) {
  public ScanDemand {
    columns = List.copyOf(columns);
  }

  /** Returns the condition that a row group's smallest value compares like this with a constant. */
  public static String smallest(StageInput.Column column, String comparison) {
    return bound(column, "min", comparison);
  }

  /** Returns the condition that a row group's largest value compares like this with a constant. */
  public static String largest(StageInput.Column column, String comparison) {
    return bound(column, "max", comparison);
  }

  private static String bound(StageInput.Column column, String end, String comparison) {
    return "TRY_CAST(%s AS %s) %s"
        .formatted(field(column, "stats_" + end + "_value"), column.type(), comparison);
  }

  /** Returns the condition that a row group has no NULL in the column. */
  public static String withoutNulls(StageInput.Column column) {
    return field(column, "stats_null_count") + " = 0";
  }

  private static String field(StageInput.Column column, String name) {
    return "any_value(" + name + ") FILTER (path_in_schema = " + Sql.literal(column.name()) + ")";
  }

  /** Returns a condition like {@link #skipped} for a file in which the columns have other names. */
  public static String renamed(String skipped, Map<String, String> names) {
    var edits = new TextEdits(skipped);
    List<Token> tokens = Tokens.of(skipped);
    for (int i = 2; i < tokens.size(); i++) {
      if (tokens.get(i - 2).is("PATH_IN_SCHEMA")) {
        Token name = tokens.get(i);
        edits.replace(name.start(), name.end(), Sql.literal(names.getOrDefault(name.value(), "")));
      }
    }
    return edits.edited();
  }

  /** Returns {@link #skipped}, extended by the row groups outside a task's range of keys. */
  public String skippedBy(StageInput.Scan scan, StageInput.KeyCut cut, int task) {
    List<String> boundaries = cut.ranges().boundaries();
    String type =
        scan.columns().stream()
            .filter(column -> column.name().equals(cut.column()))
            .map(StageInput.Column::type)
            .findFirst()
            .orElse("");
    if (type.isEmpty()) {
      return skipped;
    }
    var key = new StageInput.Column(cut.column(), type);
    List<String> reasons = new ArrayList<>();
    if (!skipped.isEmpty()) {
      reasons.add(skipped);
    }
    if (task > 0) {
      reasons.add(largest(key, "< " + boundaries.get(task - 1)));
    }
    if (task < boundaries.size()) {
      reasons.add(
          smallest(key, ">= " + boundaries.get(task))
              + (task == 0 ? " AND " + withoutNulls(key) : ""));
    }
    return String.join(" OR ", reasons);
  }
}
