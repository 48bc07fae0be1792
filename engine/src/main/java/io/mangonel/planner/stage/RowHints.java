package io.mangonel.planner.stage;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.input.FilePin;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.StageInput.Scan;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/**
 * Tells DuckDB how many rows an input has where its own estimate is far too low, so that a join
 * does not build its hash table from the larger side. A hint changes no row.
 *
 * <p>DuckDB takes every file of a list to be as large as the first, and expects 42 rows in a CSV
 * file that it does not sniff. Version 2.0.0.1 ignores {@code explicit_cardinality}. So a hint is a
 * branch of a union whose rows DuckDB counts, because it cannot foresee that their limit is 0.
 */
public final class RowHints {
  private static final Pattern UNSNIFFED = Pattern.compile("(?i)auto_detect ?(=|:=|=>) ?(false|0)");
  private static final List<String> JOINING =
      List.of("JOIN", "EXISTS", "ANY", "INTERSECT", "EXCEPT");

  /** An estimate may be too low by this factor. */
  private static final int ERROR_MAX = 2;

  /** A hash table of fewer rows is harmless, whichever side it is built from. */
  private static final long ROWS_MIN = 10_000;

  /** A task does not know the length of lines. Only the order of magnitude matters. */
  private static final long LINE_BYTES = 100;

  /** DuckDB's joins index an array by keys of up to this range. */
  private static final long INDEXED_ROWS_MAX = 1 << 20;

  private RowHints() {}

  /**
   * Returns whether a stage seems to join. Others get no hints, because DuckDB would then need one
   * thread to keep the order of their rows.
   */
  public static boolean matterTo(StagePlan stage) {
    List<Token> tokens = Tokens.of(stage.sql());
    for (int i = 0; i < tokens.size(); i++) {
      if (JOINING.stream().anyMatch(tokens.get(i)::is)
          || (i >= 2 && tokens.get(i - 2).is("IN") && tokens.get(i).is("SELECT"))) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether each list of Parquet files in a stage can get a hint. */
  public static boolean reachAllFiles(StagePlan stage) {
    return stage.inputs().stream()
        .allMatch(input ->
            switch (input) {
              case Scan scan ->
                  scan.files().size() <= 1
                      || !scan.function().equals(TaskSql.READ_PARQUET)
                      || TaskSql.mayBeDecoded(scan);
              case StageInput.Exchange _ -> true;
              case StageInput.Files _ -> false;
            });
  }

  /**
   * Returns whether DuckDB should read the footers of a broadcast output before it plans, as {@code
   * union_by_name} makes it do. It then knows the rows and the bounds of the keys. Without those,
   * version 2.0.0.1 takes keys that leave no gap for duplicates, and hashes them instead of
   * indexing an array, which makes the join several times as long.
   */
  static boolean needBounds(
      StagePlan stage, StageInput.Exchange exchange, List<TaskSql.LocalFile> files) {
    long rows = files.stream().mapToLong(TaskSql.LocalFile::rows).sum();
    return exchange.kind() == EdgeKind.ALL
        && files.size() > 1
        && rows >= ROWS_MIN
        && rows <= INDEXED_ROWS_MAX
        && matterTo(stage);
  }

  /** Returns by how much a list's size exceeds what its first file suggests, or 0 if not by far. */
  public static <T> long overlooked(List<T> files, ToLongFunction<T> size) {
    long expected = size.applyAsLong(files.getFirst()) * files.size();
    long total = files.stream().mapToLong(size).sum();
    return total > ERROR_MAX * expected ? total - expected : 0;
  }

  /**
   * Returns a query of which DuckDB expects so many more rows, or the same one if they are few.
   *
   * <p>The hint is the first branch, from which DuckDB takes the number of distinct keys. It ends
   * in {@code unnest}, because a filter directly above a limit does not lower the estimate.
   */
  public static String ahead(String select, long rows, List<Column> columns) {
    return rows < ROWS_MIN
        ? select
        : """
        SELECT %s
          FROM (FROM system.main.range(%s) LIMIT CAST(system.main.random() < 0 AS BIGINT))
          UNION ALL (%s)\
        """
            .formatted(PositionFilters.noRows(columns), rows, select);
  }

  /** Returns the rows that DuckDB would expect behind a filter, which are a fifth. */
  static long behindFilter(long rows) {
    return rows / 5;
  }

  /** Estimates the rows of a task's CSV or JSON files that DuckDB does not expect. */
  static long overlookedLines(Scan scan, List<FileSlice> slices, Map<String, FilePin> pins) {
    ToLongFunction<FileSlice> rows =
        slice -> rowsOf(scan, slice, Objects.requireNonNull(pins.get(slice.path())));
    boolean unsniffed =
        scan.leading().isPresent()
            || slices.stream().anyMatch(scan::isInSections)
            || UNSNIFFED.matcher(scan.options()).find()
            || (scan.function().contains("json") && scan.files().size() > 1);
    return unsniffed ? slices.stream().mapToLong(rows).sum() : overlooked(slices, rows);
  }

  private static long rowsOf(Scan scan, FileSlice slice, FilePin file) {
    RowRange range = slice.range();
    return range == null || range.last() == RowRange.NO_END
        ? file.bytes() / LINE_BYTES
        : range.length() / (scan.isInSections(slice) ? LINE_BYTES : 1);
  }
}
