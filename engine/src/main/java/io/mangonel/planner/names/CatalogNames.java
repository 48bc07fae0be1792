package io.mangonel.planner.names;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Names by which a statement reads the catalogue itself, or its session. */
public final class CatalogNames {
  /** Kinds of SHOW that list. */
  public static final Set<String> SHOWS = Set.of("SHOW_SPECIAL", "SHOW_FROM");

  private static final Set<String> SCHEMAS = Set.of("information_schema", "pg_catalog");

  /** The qualifiers under which DuckDB looks for its own views and macros. */
  private static final Set<String> SEARCHED = Set.of("", "main", "system", "pg_catalog");

  private static final Set<String> FUNCTIONS =
      Set.of(
          "current_schemas", "to_regclass", "to_regtype", "pg_get_constraintdef", "pg_get_viewdef");

  /** The relations of pg_catalog. They are read when a name first looks like one. */
  private static final class Postgres {
    static final Set<String> RELATIONS = read();

    private static Set<String> read() {
      try (InputStream facts =
          requireNonNull(CatalogNames.class.getResourceAsStream("/postgres/facts.tsv"))) {
        return new String(facts.readAllBytes(), UTF_8)
            .lines()
            .filter(line -> line.startsWith("@"))
            .map(line -> line.split("\t", 5)[3])
            .collect(Collectors.toSet());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static final Set<String> TABLES =
      Set.of("sqlite_master", "sqlite_schema", "sqlite_temp_master", "sqlite_temp_schema");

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
            && ((table.name().startsWith("pg_") && Postgres.RELATIONS.contains(table.name()))
                || TABLES.contains(table.name())
                || LISTS.contains(table.name())));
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
