package io.mangonel.planner.source;

import io.mangonel.input.FilePin;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StagePlan;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;

/**
 * Tables of so many Parquet files that reading all footers would take longer than the statement.
 * Tasks get whole files, and the planner opens only the first file of each task.
 */
public final class ManyFiles {
  private static final int FILES_MIN = 1_000;

  /**
   * A file above this size and this share of its table is worth dividing, which takes its footer.
   */
  private static final long LARGE_BYTES = 128L << 20;

  private static final double LARGE_SHARE = 1.0 / 64;

  private ManyFiles() {}

  public static boolean are(String function, List<FilePin> files) {
    if (files.size() < FILES_MIN || !function.equals(FileFormats.PARQUET)) {
      return false;
    }
    double all = 0;
    long largest = 0;
    for (FilePin file : files) {
      if (!(file instanceof FilePin.Fixed fixed) || FileFormats.isGlob(fixed.path())) {
        return false;
      }
      all += (double) fixed.bytes();
      largest = Math.max(largest, fixed.bytes());
    }
    return largest <= LARGE_BYTES || (double) largest <= all * LARGE_SHARE;
  }

  public static boolean areReadBy(StagePlan stage) {
    return stage.inputs().stream().anyMatch(input -> input.pins().size() >= FILES_MIN);
  }

  static double bytes(List<FilePin> files) {
    return files.stream().mapToDouble(FilePin::bytes).sum();
  }

  /**
   * Returns whether every task's first file has the scan's columns with their types. DuckDB reads
   * all files of a call by the first one, so each task then converts or refuses a file exactly as a
   * single DuckDB would.
   */
  public static boolean beginAlike(PlanningConnection connection, StageInput.Scan scan)
      throws SQLException {
    List<String> firsts =
        scan.splits().stream()
            .filter(split -> !split.isEmpty())
            .map(split -> split.getFirst().path())
            .distinct()
            .toList();
    for (String first : firsts) {
      var columns =
          connection.describe("FROM read_parquet(" + Sql.literal(first) + scan.options() + ")");
      if (!new HashSet<>(columns).containsAll(scan.columns())) {
        return false;
      }
    }
    return true;
  }
}
