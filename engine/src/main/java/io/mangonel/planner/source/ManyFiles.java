package io.mangonel.planner.source;

import io.mangonel.input.Copies;
import io.mangonel.input.CopyCache;
import io.mangonel.input.FilePin;
import io.mangonel.input.ParquetCopies;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StagePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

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

  /**
   * Larger objects take so long to scan that their footers pay, by the tables that they let be cut
   * by a key ...
   */
  private static final long OBJECT_MEAN_BYTES_MAX = 16L << 20;

  /** ... up to this number, whose footers fill a third of the scheduler's cache. */
  private static final int OPENED_OBJECTS_MAX = 10_000;

  private ManyFiles() {}

  public static boolean are(String function, List<FilePin> files) {
    if (files.size() < FILES_MIN || !function.equals(FileFormats.PARQUET)) {
      return false;
    }
    boolean objects = files.getFirst() instanceof FilePin.Remote;
    double all = 0;
    long largest = 0;
    for (FilePin file : files) {
      if (!(objects ? file instanceof FilePin.Remote : file instanceof FilePin.Fixed)
          || FileFormats.isGlob(file.path())) {
        return false;
      }
      all += (double) file.bytes();
      largest = Math.max(largest, file.bytes());
    }
    return (largest <= LARGE_BYTES || (double) largest <= all * LARGE_SHARE)
        && (!objects
            || files.size() > OPENED_OBJECTS_MAX
            || all / files.size() <= OBJECT_MEAN_BYTES_MAX);
  }

  /** Returns whether a scan is of such files, and each task's first one decides their types. */
  public static boolean areReadByFirst(StageInput.Scan scan) {
    return are(scan.function(), scan.files()) && !scan.unitesFiles();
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
   * single DuckDB would. A file that is read alone must not be of one of the {@link OldWriters}.
   */
  public static boolean beginAlike(
      PlanningConnection connection, StageInput.Scan scan, CopyCache cache) throws SQLException {
    Map<String, FilePin> pins = scan.pinsByPath();
    List<FilePin> firsts =
        scan.splits().stream()
            .filter(split -> !split.isEmpty())
            .map(split -> Objects.requireNonNull(pins.get(split.getFirst().path())))
            .distinct()
            .toList();
    Set<String> alone =
        scan.splits().stream()
            .filter(split -> split.size() == 1)
            .map(split -> split.getFirst().path())
            .collect(Collectors.toSet());
    try (var copies = new Copies(cache)) {
      Map<FilePin, String> paths =
          new ParquetCopies(copies)
              .withFooters(firsts.stream().filter(FilePin::needsCopy).toList());
      for (FilePin first : firsts) {
        String path = paths.getOrDefault(first, first.path());
        var columns =
            connection.describe("FROM read_parquet(" + Sql.literal(path) + scan.options() + ")");
        if (!new HashSet<>(columns).containsAll(scan.columns())
            || (alone.contains(first.path()) && OldWriters.mislead(scan, Path.of(path)))) {
          return false;
        }
      }
      return true;
    } catch (IOException failed) {
      throw new SQLException("IO Error: " + failed.getMessage(), failed);
    }
  }
}
