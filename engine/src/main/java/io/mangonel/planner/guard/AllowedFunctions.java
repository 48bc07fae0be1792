package io.mangonel.planner.guard;

import io.mangonel.planner.names.CatalogNames;
import io.mangonel.planner.names.Reference;
import io.mangonel.planner.source.FileFormats;
import java.util.Set;

/**
 * The functions of users who are not admins. A table function that is not listed here is refused.
 */
public final class AllowedFunctions {
  /** These read no file and nothing of the process. */
  private static final Set<String> COMPUTING =
      Set.of(
          "range",
          "generate_series",
          "unnest",
          "repeat",
          "repeat_row",
          "json_each",
          "json_tree",
          "icu_calendar_names",
          "pg_timezone_names",
          "pragma_collations",
          "pragma_version",
          "test_all_types");

  /** These read the files of their first argument, as do the readers of {@link FileFormats}. */
  private static final Set<String> OF_FILES =
      Set.of(
          "glob",
          "read_text",
          "read_blob",
          "read_json_objects_auto",
          "sniff_csv",
          "parquet_metadata",
          "parquet_file_metadata",
          "parquet_full_metadata",
          "parquet_kv_metadata",
          "parquet_schema");

  /** These scalar functions bind a text, or tell about statistics, storage or a task's SQL. */
  private static final Set<String> REVEALING =
      Set.of(
          "json_serialize_plan",
          "stats",
          "vector_type",
          "current_query",
          "index_key",
          "get_block_size",
          "write_log");

  private AllowedFunctions() {}

  static boolean computes(String name) {
    return COMPUTING.contains(name);
  }

  static boolean readsFiles(String name) {
    return OF_FILES.contains(name) || FileFormats.canonicalFunction(name).isPresent();
  }

  /** Returns whether a scalar function reads the catalogue of the DuckDB that runs it. */
  static boolean readsCatalog(String name) {
    return name.equals("format_type") || CatalogNames.isFunction(new Reference("", name));
  }

  public static boolean reveals(String name) {
    return REVEALING.contains(name) || name.startsWith("__internal");
  }
}
