package io.mangonel.planner.source;

import com.google.common.collect.Sets;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.stage.LeadingFiles;
import io.mangonel.planner.stage.StageInput.Scan;
import java.util.Set;

/** The options of DuckDB's readers of CSV and JSON whose effects are understood. */
public final class TextOptions {
  /** What these options of {@code read_csv} say is part of the {@link DetectedCsv}. */
  static final Set<String> OF_DIALECT =
      Set.of(
          "all_varchar",
          "auto_detect",
          "auto_type_candidates",
          "column_names",
          "column_types",
          "columns",
          "comment",
          "date_format",
          "dateformat",
          "delim",
          "dtypes",
          "escape",
          "header",
          "names",
          "new_line",
          "normalize_names",
          "quote",
          "sample_size",
          "sep",
          "skip",
          "timestamp_format",
          "timestampformat",
          "types");

  /** These concern single values. Any further option may change where a row ends. */
  static final Set<String> OF_VALUES =
      Set.of("allow_quoted_nulls", "decimal_separator", "force_not_null", "nullstr", "thousands");

  private static final Set<String> OF_JSON =
      Set.of(
          "convert_strings_to_integers",
          "field_appearance_threshold",
          "format",
          "map_inference_threshold",
          "maximum_depth",
          "maximum_object_size",
          "records");

  private static final Set<String> OF_BYTES =
      Set.of("compression", "encoding", "max_line_size", "maximum_line_size");

  /** DuckDB 2.0.0.1 applies this by a column's place among those that are read. */
  private static final Set<String> BY_PLACE = Set.of("force_not_null");

  /** These drop a row for a bad value only in a column that is read. */
  private static final Set<String> OF_BAD_ROWS = Set.of("ignore_errors", "store_rejects");

  private TextOptions() {}

  /**
   * Returns whether a scan's files have the same rows in every statement. Under {@code
   * ignore_errors}, for one, they depend on the columns that are read.
   */
  public static boolean giveSameRows(Scan scan) {
    return FileFormats.isText(scan.function())
        && !scan.callsInOptions()
        && CallOptions.of(scan.leading().map(LeadingFiles::options).orElse(scan.options()))
            .without(OF_DIALECT)
            .without(Sets.difference(OF_VALUES, BY_PLACE))
            .without(OF_JSON)
            .without(OF_BYTES)
            .without(FileCall.OF_PATHS)
            .isEmpty();
  }

  /** Returns whether a table's rows or values depend on which of its columns a scan reads. */
  public static boolean dependOnColumns(TableSource table) {
    if (!FileFormats.isText(table.function())) {
      return false;
    }
    CallOptions options = CallOptions.of(table.options());
    return !options.only(BY_PLACE).isEmpty() || OF_BAD_ROWS.stream().anyMatch(options::isOn);
  }
}
