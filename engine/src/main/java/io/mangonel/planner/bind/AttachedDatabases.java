package io.mangonel.planner.bind;

import io.mangonel.planner.database.Errors;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.iceberg.AttachedNames;
import io.mangonel.planner.iceberg.AttachedTable;
import io.mangonel.planner.ir.Sql;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Shows attached catalogues in the {@link CatalogDatabase}, as databases of empty tables. */
public final class AttachedDatabases {
  private static final Pattern ASKS_NAMES =
      Pattern.compile("(?i)table|schema|column|database|pg_|sqlite|pragma");
  private static final Pattern ASKS_COLUMNS =
      Pattern.compile("(?i)column|pg_attr|pg_class|duckdb_tables|sqlite|pragma|\\ball\\b");
  private static final Pattern ONLY_OWN = Pattern.compile("(?i)\\s*SHOW\\s+TABLES\\s*");

  private final Set<String> databases = new HashSet<>();
  private @Nullable AttachedNames shown = AttachedNames.NONE;

  AttachedDatabases() {}

  /** Asks the catalogues for as much as a question may need. */
  public static AttachedNames neededBy(
      String question, StatementBinder binder, StatementContext context) {
    boolean columns = ASKS_COLUMNS.matcher(question).find();
    return (columns || ASKS_NAMES.matcher(question).find()) && !ONLY_OWN.matcher(question).matches()
        ? AttachedNames.list(
            () -> binder.opener().catalogs(), context.definitions(), context.access(), _ -> columns)
        : AttachedNames.NONE;
  }

  void show(PlanningConnection connection, AttachedNames names) throws SQLException {
    if (names.equals(shown)) {
      return;
    }
    shown = null;
    for (String database : databases) {
      connection.execute("DETACH DATABASE IF EXISTS " + database);
    }
    databases.clear();
    for (var catalog : names.namespaces().entrySet()) {
      String database = Sql.identifier(catalog.getKey());
      databases.add(database);
      connection.execute("ATTACH ':memory:' AS " + database);
      for (String namespace : catalog.getValue()) {
        creates(connection, "SCHEMA " + database + "." + Sql.identifier(namespace));
      }
    }
    for (AttachedTable table : names.tables()) {
      String columns =
          table.columns().stream()
              .map(column -> Sql.identifier(column.name()) + " " + column.type())
              .collect(Collectors.joining(", "));
      if (columns.isEmpty() || !creates(connection, "TABLE " + table.sql() + "(" + columns + ")")) {
        creates(connection, "TABLE " + table.sql() + "(error VARCHAR)");
      }
    }
    shown = names;
  }

  /** A catalogue may have names that DuckDB reserves, or that differ only in case. */
  private static boolean creates(PlanningConnection connection, String object) throws SQLException {
    try {
      connection.execute("CREATE " + object);
      return true;
    } catch (SQLException refused) {
      if (Errors.isFatal(refused)) {
        throw refused;
      }
      return false;
    }
  }
}
