package io.mangonel.planner.names;

import java.util.Locale;
import java.util.Set;

/** Names by which a statement reads the catalogue itself, or its session. */
public final class CatalogNames {
  /** Kinds of SHOW that list. */
  public static final Set<String> SHOWS = Set.of("SHOW_SPECIAL", "SHOW_FROM");

  private static final Set<String> SCHEMAS = Set.of("information_schema", "pg_catalog");

  /** The qualifiers under which DuckDB looks for its own views and macros. */
  private static final Set<String> SEARCHED = Set.of("", "main", "system", "pg_catalog");

  private static final Set<String> FUNCTIONS =
      Set.of("current_schemas", "pg_get_constraintdef", "pg_get_viewdef");

  private static final Set<String> TABLES =
      Set.of(
          "pg_am",
          "pg_attrdef",
          "pg_attribute",
          "pg_class",
          "pg_collation",
          "pg_constraint",
          "pg_database",
          "pg_depend",
          "pg_description",
          "pg_enum",
          "pg_index",
          "pg_indexes",
          "pg_namespace",
          "pg_prepared_statements",
          "pg_proc",
          "pg_sequence",
          "pg_sequences",
          "pg_settings",
          "pg_tables",
          "pg_tablespace",
          "pg_type",
          "pg_views",
          "sqlite_master",
          "sqlite_schema",
          "sqlite_temp_master",
          "sqlite_temp_schema");

  /** As tables and as functions. */
  private static final Set<String> LISTS =
      Set.of(
          "duckdb_columns",
          "duckdb_constraints",
          "duckdb_databases",
          "duckdb_dependencies",
          "duckdb_functions",
          "duckdb_indexes",
          "duckdb_keywords",
          "duckdb_schemas",
          "duckdb_sequences",
          "duckdb_settings",
          "duckdb_tables",
          "duckdb_triggers",
          "duckdb_types",
          "duckdb_variables",
          "duckdb_views",
          "pragma_database_list",
          "pragma_database_size",
          "pragma_show",
          "pragma_table_info");

  private static final Set<String> OF_SESSION =
      Set.of("current_schema", "current_database", "current_catalog");

  private CatalogNames() {}

  static boolean isSchema(String schema) {
    return SCHEMAS.contains(schema.toLowerCase(Locale.ROOT));
  }

  /** Whether the name means a view of the catalogue, unless a user's view hides it. */
  public static boolean isTable(Reference table) {
    return isSchema(table.schema())
        || (SEARCHED.contains(table.schema())
            && (TABLES.contains(table.name()) || LISTS.contains(table.name())));
  }

  /** Whether the name means a function that reads the catalogue, unless a user's macro hides it. */
  public static boolean isFunction(Reference function) {
    return SEARCHED.contains(function.schema()) && FUNCTIONS.contains(function.name());
  }

  public static boolean isTableFunction(String name) {
    return LISTS.contains(name.toLowerCase(Locale.ROOT));
  }

  /** Whether it means where names are looked up. */
  static boolean isOfSession(String name) {
    return OF_SESSION.contains(name.toLowerCase(Locale.ROOT));
  }
}
