package io.mangonel.planner.source;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.stage.StageInput.Column;
import java.util.List;

/**
 * Parquet's bounds leave NaN out, which in DuckDB is above all numbers. DuckDB believes them unless
 * it is told otherwise. It then skips row groups that have NaN, and in a call of one file, as that
 * of a task may be, it drops conditions and takes maxima from the footer.
 */
final class HiddenNans {
  /** It stores no bounds for a chunk with a NaN. */
  private static final String DUCKDB = "DuckDB";

  private HiddenNans() {}

  /**
   * Returns the option that makes DuckDB expect NaN, unless the bounds are sure to hold all values.
   *
   * @param files how many the table has, of which only the first may have their footers here
   */
  static String option(
      FileCall call, int files, List<ParquetFooters.Footer> footers, List<Column> columns) {
    boolean floats =
        columns.stream()
            .map(Column::type)
            .anyMatch(type -> type.contains("FLOAT") || type.contains("DOUBLE"));
    boolean trusted =
        footers.size() == files
            && footers.stream().allMatch(footer -> footer.writer().startsWith(DUCKDB));
    return floats && !trusted && !call.hasOption("can_have_nan") ? TableSource.MAY_HAVE_NAN : "";
  }
}
