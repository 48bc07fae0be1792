package io.mangonel.planner.source;

import io.mangonel.input.RemoteNames;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Which names mean files, and which table functions read them. */
public final class FileFormats {
  public static final String PARQUET = "read_parquet";
  public static final String GLOB = "glob";
  public static final String CSV = "read_csv";
  static final String JSON = "read_json";

  /** DuckDB has no such function here. A workbook is converted, and read as CSV. */
  static final String XLSX = "read_xlsx";

  /** Table functions that read files, with the one that does the same for several tasks. */
  private static final Map<String, String> FUNCTIONS =
      Map.of(
          "read_parquet", PARQUET,
          "parquet_scan", PARQUET,
          "read_csv", CSV,
          "read_csv_auto", CSV,
          "read_json", JSON,
          "read_json_auto", JSON,
          "read_ndjson", "read_ndjson",
          "read_ndjson_auto", "read_ndjson",
          "read_ndjson_objects", "read_ndjson_objects",
          "read_json_objects", "read_json_objects");

  private static final Map<String, String> EXTENSIONS =
      Map.of(
          "parquet", PARQUET, "csv", CSV, "tsv", CSV, "json", JSON, "jsonl", JSON, "ndjson", JSON,
          "xlsx", XLSX);

  /** DuckDB has none of these here. The planner reads the table's metadata in their place. */
  private static final List<String> OF_TABLES =
      List.of("iceberg_scan", "iceberg_snapshots", "iceberg_metadata", "delta_scan");

  private static final List<String> COMPRESSIONS = List.of(".gz", ".zst");

  private FileFormats() {}

  /** Returns whether a function of this name reads an Iceberg or Delta table. */
  public static boolean isOfTable(String name) {
    return OF_TABLES.contains(name.toLowerCase(Locale.ROOT));
  }

  public static Optional<String> canonicalFunction(String name) {
    return name.equalsIgnoreCase(XLSX) || isOfTable(name)
        ? Optional.of(name.toLowerCase(Locale.ROOT))
        : Optional.ofNullable(FUNCTIONS.get(name.toLowerCase(Locale.ROOT)));
  }

  /** The function that reads a table of this name, when DuckDB takes it for a file. */
  public static Optional<String> functionOf(String name) {
    String lower = RemoteNames.withoutQuery(name).toLowerCase(Locale.ROOT);
    for (String compression : COMPRESSIONS) {
      if (lower.endsWith(compression)) {
        lower = lower.substring(0, lower.length() - compression.length());
      }
    }
    int dot = lower.lastIndexOf('.');
    return Optional.ofNullable(EXTENSIONS.get(dot < 0 ? "" : lower.substring(dot + 1)));
  }

  /** Returns whether a function or a file of this name reads or holds text, or a workbook. */
  public static boolean isText(String name) {
    return canonicalFunction(name)
        .or(() -> functionOf(name))
        .filter(function -> !function.equals(PARQUET) && !isOfTable(function))
        .isPresent();
  }

  /** Returns the glob for the files that a function reads when it is given a directory. */
  static Optional<String> inDirectory(String function, String directory) {
    return Stream.of("parquet", "csv", "json")
        .filter(function.toLowerCase(Locale.ROOT)::contains)
        .findFirst()
        .map(ending -> directory + (directory.endsWith("/") ? "" : "/") + "**/*." + ending);
  }

  public static boolean isGlob(String pattern) {
    return pattern.indexOf('*') >= 0 || pattern.indexOf('?') >= 0 || pattern.indexOf('[') >= 0;
  }
}
