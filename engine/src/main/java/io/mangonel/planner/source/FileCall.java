package io.mangonel.planner.source;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.InspectingFunction;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Files as a statement asks for them.
 *
 * @param function the table function that reads them
 * @param patterns absolute paths and globs; or the catalogue, namespace and name of an Iceberg
 *     table
 * @param options what follows them inside the call, with its leading comma; empty for none
 * @param looked whether a look at the files decides how they are read, and not DuckDB alone
 */
public record FileCall(String function, List<String> patterns, String options, boolean looked) {
  /** Options of read_parquet that mean the same when the files are read by several tasks. */
  private static final List<String> PARQUET_OPTIONS =
      List.of(
          "binary_as_string",
          "can_have_nan",
          "compression",
          "encryption_config",
          "file_row_number",
          "filename",
          "hive_partitioning",
          "hive_types",
          "hive_types_autocast",
          "parquet_version",
          "schema");

  static final String BY_NAME = "union_by_name";

  static final Set<String> OF_PATHS =
      Set.of("filename", "hive_partitioning", "hive_types", "hive_types_autocast");

  public FileCall {
    patterns = List.copyOf(patterns);
  }

  public FileCall(String function, List<String> patterns, String options) {
    this(function, patterns, options, false);
  }

  public String sql() {
    return function + "(" + list(patterns) + options + ")";
  }

  public static String list(List<String> paths) {
    return paths.size() == 1
        ? Sql.literal(paths.getFirst())
        : paths.stream().map(Sql::literal).collect(Collectors.joining(", ", "[", "]"));
  }

  /** A name that says what it is: a path, or the call. */
  String displayName() {
    if (FileFormats.isOfTable(function)) {
      return String.join("/", patterns);
    }
    return patterns.size() == 1 && options.isEmpty() ? patterns.getFirst() : sql();
  }

  /** Returns each option as it was written, with its leading comma. */
  public List<String> writtenOptions() {
    return CallOptions.of(options).all().stream().map(CallOptions.Written::sql).toList();
  }

  /**
   * Returns the options for {@code sniff_csv}, or empty if the columns of all files go by position.
   */
  public Optional<String> sniffingOptions() {
    return hasOption("columns")
        ? Optional.empty()
        : Optional.of(CallOptions.of(options).without(OF_PATHS).sql());
  }

  /** Returns the call without the options that only say which files and columns a table has. */
  FileCall withoutSettledOptions() {
    Set<String> settled =
        Stream.of(BY_NAME, "allow_empty")
            .filter(name -> says(name, true) || says(name, false))
            .collect(Collectors.toSet());
    return settled.isEmpty()
        ? this
        : new FileCall(function, patterns, CallOptions.of(options).without(settled).sql(), looked);
  }

  /** Whether tasks may read parts of the files with these options. */
  boolean hasOnlySplittableOptions() {
    return PARQUET_OPTIONS.containsAll(optionNames());
  }

  /** Returns whether the files may be compressed although their endings do not say so. */
  boolean namesCompression() {
    return hasOption("compression")
        && !CallOptions.of(options)
            .text("compression")
            .orElse("")
            .matches("(?i)auto|auto_detect|none|uncompressed");
  }

  /** Returns whether a pattern may mean no file. */
  boolean allowsEmpty() {
    return says("allow_empty", true)
        || InspectingFunction.of(function).filter(each -> !each.readsFooter()).isPresent();
  }

  /**
   * Returns whether a table reads a local directory as DuckDB does. A look at text files could
   * change their columns, and under other options a table needs every file to be readable, and at
   * least one.
   */
  public boolean suitsDirectory() {
    return !FileFormats.isText(function)
        && (says(BY_NAME, true) || hasOnlySplittableOptions())
        && !hasOption("hive_types")
        && !hasOption("allow_empty");
  }

  public boolean hasOption(String name) {
    return optionNames().contains(name);
  }

  /** Returns whether an option is written with this value, as a plain literal. */
  boolean says(String name, boolean value) {
    String written =
        "(?is).*, ?" + name + " ?(:?=|=>) ?'?(" + (value ? "true|1" : "false|0") + ")'? ?(,.*)?";
    return hasOption(name) && options.matches(written);
  }

  private List<String> optionNames() {
    return CallOptions.of(options).all().stream().map(CallOptions.Written::name).toList();
  }
}
