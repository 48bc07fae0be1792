package io.mangonel.workbench.verify;

import io.mangonel.planner.ir.Sql;
import io.mangonel.workbench.contest.PlainDuckDb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes a table as Parquet files. Columns that Parquet does not keep are written as text. */
final class TableExport {
  private static final Set<String> LOST =
      Set.of(
          "HUGEINT",
          "UHUGEINT",
          "BIGNUM",
          "BIT",
          "INTERVAL",
          "TIME WITH TIME ZONE",
          "TIMESTAMP_S",
          "TIMESTAMP_MS");

  private TableExport() {}

  /**
   * Returns the query that gives the table back.
   *
   * @param parts for each file, the clauses that choose its rows
   */
  static String write(PlainDuckDb duckDb, String table, Path directory, List<String> parts)
      throws IOException, SQLException {
    List<String> written = new ArrayList<>();
    List<String> read = new ArrayList<>();
    for (List<@Nullable Object> column :
        duckDb.answer("DESCRIBE " + Sql.identifier(table)).rows()) {
      String name = Sql.identifier(String.valueOf(column.get(0)));
      String type = String.valueOf(column.get(1));
      boolean lost = LOST.contains(type) || type.startsWith("ENUM");
      boolean array = type.matches(".*\\[[0-9]+]");
      written.add(lost ? "CAST(" + name + " AS VARCHAR) AS " + name : name);
      read.add(lost || array ? "CAST(" + name + " AS " + type + ") AS " + name : name);
    }
    Files.createDirectories(directory);
    String rows = "SELECT " + String.join(", ", written) + " FROM " + Sql.identifier(table);
    for (int part = 0; part < parts.size(); part++) {
      duckDb.write(rows + " " + parts.get(part), directory.resolve(part + ".parquet"));
    }
    return "SELECT " + String.join(", ", read) + " FROM " + Sql.literal(directory + "/*.parquet");
  }
}
