package io.mangonel.planner.stage;

import io.mangonel.input.FilePin;
import java.util.List;
import java.util.Set;

/**
 * A call of {@code read_parquet} in a task's SQL. An executor may read a decoded table in its
 * place.
 *
 * @param sql the call, as it stands behind FROM
 * @param columns the columns that the task reads of it, beside {@link #POSITIONS}
 */
public record ParquetCall(String sql, List<FilePin> files, Set<String> columns) {
  /** DuckDB's hidden columns by which tasks divide files and apply deletes. */
  public static final List<String> POSITIONS =
      List.of(LeadingFiles.INDEX, PositionFilters.ROW_NUMBER, PositionFilters.GROUP_NUMBER);

  public ParquetCall {
    files = List.copyOf(files);
    columns = Set.copyOf(columns);
  }

  /**
   * What a task reads for a call.
   *
   * @param typed the columns whose types are known without a look at the files
   * @param overlookedRows those that DuckDB does not expect: see {@link RowHints}
   */
  public record Source(String sql, Set<StageInput.Column> typed, long overlookedRows) {
    public Source(String sql, Set<StageInput.Column> typed) {
      this(sql, typed, 0);
    }
  }

  public Source itself() {
    return new Source(sql, Set.of());
  }
}
