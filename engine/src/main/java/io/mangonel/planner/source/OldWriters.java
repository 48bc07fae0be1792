package io.mangonel.planner.source;

import io.mangonel.planner.cost.UnlikeColumns;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.parquet.ParquetLayout;
import io.mangonel.planner.source.FileListing.Stamp;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.table.TableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Arrow's Parquet writer stored a NULL count of 0 for dictionary columns, as in version 4. DuckDB
 * optimises by that count when a call has one file, as that of a task may.
 */
public final class OldWriters {
  private static final String OPTION = "column_statistics";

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
            .filter(OldWriters::mayBeMiscounted)
            .map(StageInput.Column::name)
            .filter(name -> !partitions.contains(name) && !name.equals(nameColumn))
            .filter(name -> !irregular.contains(name))
            .map(name -> Sql.literal(name) + ": MAP {}")
            .collect(Collectors.joining(", "));
    if (unknown.isEmpty() || call.hasOption(OPTION)) {
      return "";
    }
    return wroteAny(footers) ? ", " + OPTION + " = MAP {" + unknown + "}" : "";
  }

  private static boolean mayBeMiscounted(StageInput.Column column) {
    return column.type().equals("VARCHAR") || column.type().equals("BLOB");
  }

  /** Returns whether DuckDB may believe a wrong count if a scan reads this file alone. */
  static boolean mislead(StageInput.Scan scan, Path file) throws IOException {
    return mayMislead(scan) && ParquetLayout.read(file).filter(OldWriters::wrote).isPresent();
  }

  /** Returns whether a scan reads columns with such counts, and does not hide them. */
  public static boolean mayMislead(StageInput.Scan scan) {
    return scan.columns().stream().anyMatch(OldWriters::mayBeMiscounted)
        && !scan.options().contains(OPTION);
  }

  public static boolean wrote(ParquetLayout file) {
    return OLD.matcher(file.writer()).find();
  }

  /** Returns whether any of these files has such a writer. */
  static boolean wroteAny(List<ParquetFooters.Footer> footers) {
    return footers.stream().anyMatch(footer -> OLD.matcher(footer.writer()).find());
  }
}
