package io.mangonel.planner.source;

import io.mangonel.planner.cost.UnlikeColumns;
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
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the columns in which the Parquet files of one table differ. Each version of a file is read
 * once.
 */
final class ParquetSchemas {
  /** With more different schemas than these, every column counts as irregular. */
  private static final int SCHEMAS_MAX = 64;

  private static final List<String> WIDENING =
      List.of("TINYINT", "SMALLINT", "INTEGER", "BIGINT", "DOUBLE");

  private final LruCache<Stamp, String> digests = new LruCache<>(PlannerLimits.TABLE_FILES_MAX);

  /**
   * Returns the table's columns that not all files have with one type.
   *
   * @param byName whether the table is read with {@code union_by_name}
   */
  UnlikeColumns irregular(
      PlanningConnection connection, List<Stamp> files, List<Column> columns, boolean byName)
      throws SQLException {
    Collection<String> examples =
        files.size() == 1 ? List.of() : oneOfEachSchema(connection, files);
    if (examples.size() <= 1) {
      return UnlikeColumns.NONE;
    }
    if (examples.size() > SCHEMAS_MAX || (byName && mayHaveInventedName(columns))) {
      return new UnlikeColumns(names(columns.stream()), Set.of());
    }
    Map<Column, Integer> counts = new HashMap<>();
    for (String path : examples) {
      connection
          .describe("FROM read_parquet(" + Sql.literal(path) + ", hive_partitioning = false)")
          .forEach(column -> counts.merge(column, 1, Integer::sum));
    }
    counts.values().removeIf(count -> count == examples.size());
    Map<String, List<Column>> forms =
        counts.keySet().stream().collect(Collectors.groupingBy(ParquetSchemas::folded));
    return new UnlikeColumns(
        names(counts.keySet().stream()),
        names(
            columns.stream()
                .filter(column -> byName && forms.containsKey(folded(column)))
                .filter(column ->
                    forms.getOrDefault(folded(column), List.of()).stream()
                        .allMatch(form -> widensTo(form, column)))));
  }

  /**
   * A task first unites the types of its own files. That must give the value of a direct cast,
   * which the way from a BIGINT over a FLOAT, or from a number over a DOUBLE to a text, does not.
   */
  private static boolean widensTo(Column stored, Column united) {
    int from = WIDENING.indexOf(stored.type());
    return stored.equals(united)
        || (stored.name().equals(united.name())
            && from >= 0
            && from < WIDENING.indexOf(united.type()));
  }

  /** DuckDB names an unnamed column by its position, which depends on the files that it unites. */
  private static boolean mayHaveInventedName(List<Column> columns) {
    return IntStream.range(0, columns.size()).anyMatch(i -> columns.get(i).name().equals("C" + i));
  }

  private static String folded(Column column) {
    return column.name().toLowerCase(Locale.ROOT);
  }

  private static Set<String> names(Stream<Column> columns) {
    return columns.map(Column::name).collect(Collectors.toSet());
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
