package io.mangonel.planner.source;

import io.mangonel.planner.cost.UnlikeColumns;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.FileListing.Stamp;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.table.TableFiles;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Arrow's Parquet writer stored a NULL count of 0 for dictionary columns, as in version 4. DuckDB
 * optimises by that count when a call has one file, as that of a task may.
 */
public final class OldWriters {

  private static final Pattern OLD = Pattern.compile(TableFiles.OLD_ARROW);

  private OldWriters() {}

  /**
   * Returns the option that hides the statistics of the text columns, if a file has such a writer.
   * It can name only those that all files have.
   */
  static String option(
      FileCall call,
      List<Stamp> files,
      List<ParquetFooters.Footer> footers,
      List<StageInput.Column> columns,
      UnlikeColumns irregular) {
    Set<String> partitions = HivePartitions.values(files.getFirst().path()).keySet();
    String nameColumn = FilePlaces.nameColumn(call.options(), columns);
    String unknown =
        columns.stream()
            .filter(column -> column.type().equals("VARCHAR") || column.type().equals("BLOB"))
            .map(StageInput.Column::name)
            .filter(name -> !partitions.contains(name) && !name.equals(nameColumn))
            .filter(name -> !irregular.contains(name))
            .map(name -> Sql.literal(name) + ": MAP {}")
            .collect(Collectors.joining(", "));
    if (unknown.isEmpty() || call.hasOption("column_statistics")) {
      return "";
    }
    return wroteAny(footers) ? ", column_statistics = MAP {" + unknown + "}" : "";
  }

  /** Returns whether any of these files has such a writer. */
  public static boolean wroteAny(List<ParquetFooters.Footer> footers) {
    return footers.stream().anyMatch(footer -> OLD.matcher(footer.writer()).find());
  }
}
