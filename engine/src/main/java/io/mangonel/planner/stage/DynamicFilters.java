package io.mangonel.planner.stage;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The small queries by which a task finds the files and row groups of a scan that cannot matter to
 * its stage. DuckDB skips such rows by itself, but only once they are fetched and opened.
 *
 * <p>A query has the SQL of a stage, and gives intervals of a column as two values of {@link
 * ValueSpan}'s units, with NULL for an open end.
 *
 * @param ends if there are any, a row matters only if it is in the interval of one of them
 * @param head runs over the first pieces of the scan, and gives a row if they have all that a LIMIT
 *     keeps; or null
 * @param matches null unless few rows matter, and a few columns tell which
 * @param files an entry for each file of the scan, in the same order
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record DynamicFilters(
    List<Join> joins,
    List<End> ends,
    @Nullable Query head,
    @Nullable Matches matches,
    List<FileSpans> files) {
  /**
   * @param inputs the names of the stage's inputs that it reads
   * @param columns those that it reads of the filtered scan
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Query(String sql, List<String> inputs, List<String> columns) {}

  /**
   * @param query gives intervals outside of which no row has a partner
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Join(String column, Query query) {}

  /**
   * @param greatest whether the stage keeps the greatest values, or else the least
   * @param query runs over a few pieces of the scan itself, and gives no row if those are too few
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record End(String column, boolean greatest, Query query) {}

  /**
   * @param query reads some columns of the scan itself with its {@link RowPlaces}. It gives no
   *     intervals, but runs of rows outside of which none matters: a path, a first and a last
   *     number
   * @param first how many first rows of a sort it finds, or 0 if each row matches by itself
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record Matches(Query query, long first) {}

  /**
   * What is known of one file.
   *
   * @param rowGroups the rows of each, if they may be read alone
   * @param columns one span for the file, or one for each row group
   * @param skipped in order, the row groups that DuckDB is expected to skip for the stage's
   *     constants. A file without {@code rowGroups} counts as one
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  public record FileSpans(
      List<Long> rowGroups, Map<String, List<ValueSpan>> columns, List<Integer> skipped) {
    public static final FileSpans UNKNOWN = ofWholeFile(Map.of());

    public static FileSpans ofWholeFile(Map<String, List<ValueSpan>> columns) {
      return new FileSpans(List.of(), columns, List.of());
    }

    /**
     * @param groups one row group, or null for the whole file
     */
    public boolean isSkipped(StageInput.@Nullable RowGroups groups) {
      return groups == null
          ? skipped.size() == Math.max(1, rowGroups.size())
          : Collections.binarySearch(skipped, groups.first()) >= 0;
    }

    /**
     * Returns null if nothing is known.
     *
     * @param groups null for the whole file
     */
    public @Nullable ValueSpan of(String column, StageInput.@Nullable RowGroups groups) {
      List<ValueSpan> spans = columns.getOrDefault(column, List.of());
      return (groups == null || spans.size() <= 1
              ? spans
              : spans.subList(groups.first(), groups.last() + 1))
          .stream().reduce(ValueSpan::and).orElse(null);
    }
  }

  /** Returns the columns by which anything is left out. */
  public List<String> keys() {
    return Stream.concat(joins.stream().map(Join::column), ends.stream().map(End::column))
        .distinct()
        .toList();
  }

  public DynamicFilters withFiles(List<FileSpans> others) {
    return new DynamicFilters(joins, ends, head, matches, others);
  }
}
