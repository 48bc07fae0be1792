package io.mangonel.planner.source;

import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.FileListing.Stamp;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.table.TableFiles;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Arrow's Parquet writer stored a NULL count of 0 for dictionary columns, as in version 4. DuckDB
 * optimises by that count when a call has one file, as that of a task may.
 */
final class OldWriters {

  private OldWriters() {}

  /**
   * Returns the option that hides the statistics of the text columns, if a file has such a writer.
   */
  static String option(
      PlanningConnection connection,
      FileCall call,
      List<Stamp> files,
      List<StageInput.Column> columns)
      throws SQLException {
    Set<String> partitions = HivePartitions.values(files.getFirst().path()).keySet();
    String nameColumn = FilePlaces.nameColumn(call.options(), columns);
    String unknown =
        columns.stream()
            .filter(column -> column.type().equals("VARCHAR") || column.type().equals("BLOB"))
            .map(StageInput.Column::name)
            .filter(name -> !partitions.contains(name) && !name.equals(nameColumn))
            .map(name -> Sql.literal(name) + ": MAP {}")
            .collect(Collectors.joining(", "));
    if (unknown.isEmpty() || call.hasOption("column_statistics")) {
      return "";
    }
    String old =
        "SELECT 1 FROM parquet_file_metadata(%s) WHERE regexp_matches(created_by, '%s') LIMIT 1"
            .formatted(
                FileCall.list(files.stream().map(Stamp::path).toList()), TableFiles.OLD_ARROW);
    return connection.rows(old).isEmpty() ? "" : ", column_statistics = MAP {" + unknown + "}";
  }
}
