package io.mangonel.planner.source;

import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.FileListing.Stamp;
import io.mangonel.planner.stage.StageInput.Column;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the columns in which the Parquet files of one table differ. Each version of a file is read
 * once.
 */
final class ParquetSchemas {
  /** With more different schemas than these, every column counts as irregular. */
  private static final int SCHEMAS_MAX = 64;

  private final LruCache<Stamp, String> digests = new LruCache<>(PlannerLimits.TABLE_FILES_MAX);

  /** Returns the table's columns that not all files have with one type. */
  Set<String> irregular(PlanningConnection connection, List<Stamp> files, List<Column> columns)
      throws SQLException {
    Collection<String> examples =
        files.size() == 1 ? List.of() : oneOfEachSchema(connection, files);
    if (examples.size() <= 1) {
      return Set.of();
    }
    if (examples.size() > SCHEMAS_MAX) {
      return columns.stream().map(Column::name).collect(Collectors.toSet());
    }
    Map<Column, Integer> counts = new HashMap<>();
    for (String path : examples) {
      connection
          .describe("FROM read_parquet(" + Sql.literal(path) + ", hive_partitioning = false)")
          .forEach(column -> counts.merge(column, 1, Integer::sum));
    }
    counts.values().removeIf(count -> count == examples.size());
    return counts.keySet().stream().map(Column::name).collect(Collectors.toSet());
  }

  private Collection<String> oneOfEachSchema(PlanningConnection connection, List<Stamp> files)
      throws SQLException {
    Map<String, String> examples = new HashMap<>();
    Map<String, Stamp> unread = new HashMap<>();
    for (Stamp file : files) {
      digests
          .get(file)
          .ifPresentOrElse(
              digest -> examples.put(digest, file.path()), () -> unread.put(file.path(), file));
    }
    if (unread.isEmpty()) {
      return examples.values();
    }
    String query =
        "SELECT file_name, bit_xor(md5_number((column_id, name, num_children, duckdb_type,"
            + " converted_type, logical_type, repetition_type = 'REPEATED')::VARCHAR))"
            + " FROM parquet_schema("
            + FileCall.list(List.copyOf(unread.keySet()))
            + ") GROUP BY 1";
    for (var row : connection.rows(query)) {
      String path = String.valueOf(row.getFirst());
      String digest = String.valueOf(row.get(1));
      examples.put(digest, path);
      Optional.ofNullable(unread.get(path)).ifPresent(file -> digests.put(file, digest));
    }
    return examples.values();
  }
}
