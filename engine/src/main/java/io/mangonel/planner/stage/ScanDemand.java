package io.mangonel.planner.stage;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a stage reads of a table. A task fetches this from an object store before DuckDB starts.
 *
 * @param columns in lower case; none if only rows are counted
 * @param filters the filters of each scan of the table. A row group is fetched unless each scan has
 *     one that excludes it
 * @param firstRows whether a LIMIT may end the scan early
 * @param once whether DuckDB has one reader for it, so that it can come through a pipe
 * @param dynamic null for none. See {@link StageFilters}
 * @param places whether the last columns of the scan are {@link RowPlaces}. No plan has such a scan
 */
public record ScanDemand(
    List<String> columns,
    List<List<WantedValues>> filters,
    boolean firstRows,
    boolean once,
    @JsonIgnore @Nullable DynamicFilters dynamic,
    @JsonIgnore boolean places) {
  /** The filters of one scan that reads every row group. */
  public static final List<List<WantedValues>> UNFILTERED = List.of(List.of());

  public ScanDemand {
    columns = List.copyOf(columns);
    filters = List.copyOf(filters);
  }

  public ScanDemand(
      List<String> columns, List<List<WantedValues>> filters, boolean firstRows, boolean once) {
    this(columns, filters, firstRows, once, null, false);
  }

  ScanDemand with(DynamicFilters others) {
    return new ScanDemand(columns, filters, firstRows, once, others, places);
  }

  ScanDemand withPlaces() {
    return new ScanDemand(columns, filters, firstRows, once, dynamic, true);
  }

  /** Returns the demand for all of some columns in the row groups that the filters leave. */
  ScanDemand only(List<String> names) {
    return new ScanDemand(
        names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList(), filters, false, once);
  }
}
