package io.mangonel.planner.stage;

import java.util.List;

/**
 * What a stage reads of a table in an object store. A task fetches this before DuckDB starts.
 *
 * @param columns in lower case; none if only rows are counted
 * @param filters the filters of each scan of the table. A row group is fetched unless each scan has
 *     one that excludes it
 * @param firstRows whether a LIMIT may end the scan early
 * @param once whether DuckDB has one reader for it, so that it can come through a pipe
 */
public record ScanDemand(
    List<String> columns, List<List<WantedValues>> filters, boolean firstRows, boolean once) {
  /** The filters of one scan that reads every row group. */
  public static final List<List<WantedValues>> UNFILTERED = List.of(List.of());

  public ScanDemand {
    columns = List.copyOf(columns);
    filters = List.copyOf(filters);
  }
}
