package io.mangonel.planner.source;

import io.mangonel.input.Copies;
import io.mangonel.input.FilePin;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.stage.LeadingFiles;
import io.mangonel.planner.stage.StageInput.Column;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether tasks can share CSV or JSON files that are not known to be alike, which mostly
 * takes {@link LeadingFiles}.
 *
 * @param call its options fix the types of partitions
 * @param columns as DuckDB has detected them in all files together
 */
record SharedTextFiles(FileCall call, List<FilePin> files, List<Column> columns) {
  /** These make tables, or would have each task sniff far more. */
  private static final Set<String> UNSHARED_CSV =
      Set.of("store_rejects", "rejects_table", "rejects_scan", "sample_size");

  /** For JSON these only say in which files the columns are found. */
  private static final Set<String> SAMPLED_FILES = Set.of("union_by_name", "maximum_sample_files");

  /** Large leading files that every task scans may have this share of the bytes. */
  private static final double SCANNED_SHARE_MAX = 0.05;

  /** Returns the options for the tasks' scans, or empty if one DuckDB has to read all files. */
  Optional<String> options(PlanningConnection connection, Copies copies) {
    if (call.function().equals(FileFormats.CSV)) {
      return led(call.options()).filter(this::suitsCsv).map(LeadingFiles::marked);
    }
    if (call.function().endsWith("_objects") || call.hasOption("columns")) {
      // DuckDB binds each of these files by itself.
      return Optional.of(call.options()).filter(_ -> !ReadableFiles.sniffsAllFiles(call));
    }
    return led(CallOptions.of(call.options()).without(SAMPLED_FILES).sql())
        .filter(led -> columnsAreKeys() && givesColumns(led, connection, copies))
        .map(LeadingFiles::marked);
  }

  private Optional<LeadingFiles> led(String options) {
    return column().map(column -> new LeadingFiles(call.function(), options, column));
  }

  /**
   * With partitions or {@code filename}, DuckDB casts a CSV file of other types where it would
   * otherwise refuse it. So a call that has neither must not get that option.
   */
  private Optional<String> column() {
    if (!call.hasOption("filename")) {
      boolean strict =
          call.function().equals(FileFormats.CSV)
              && (HivePartitions.values(files.getFirst().path()).isEmpty()
                  || call.says("hive_partitioning", false));
      return Optional.of(strict ? LeadingFiles.INDEX : LeadingFiles.ADDED_COLUMN)
          .filter(name -> columns.stream().map(Column::name).noneMatch(name::equalsIgnoreCase));
    }
    return CallOptions.of(call.options())
        .text("filename")
        .or(() -> Optional.of("filename").filter(option -> call.says(option, true)))
        .filter(name -> !List.of(LeadingFiles.INDEX, LeadingFiles.ADDED_COLUMN).contains(name))
        .filter(name -> columns.contains(new Column(name, "VARCHAR")));
  }

  /** Of partitions in a store, the planner has sniffed the first files that are not empty. */
  private boolean suitsCsv(LeadingFiles led) {
    List<FilePin> copied = led.among(files).stream().filter(FilePin::needsCopy).toList();
    return !ReadableFiles.sniffsAllFiles(call)
        && (!led.column().equals(LeadingFiles.INDEX) || areQuicklyScanned(led.among(files)))
        && UNSHARED_CSV.stream().noneMatch(call::hasOption)
        && files.stream().noneMatch(file -> file.path().contains(LeadingFiles.DETOUR))
        && copied.stream().allMatch(file -> file.bytes() > 0 && !ReadableFiles.needsAllRows(call));
  }

  /** The head of a copy may end within a value, so it can only be sniffed. */
  private boolean areQuicklyScanned(List<FilePin> leading) {
    return leading.stream().noneMatch(FilePin::needsCopy)
        && (ManyFiles.bytes(leading) <= ManyFiles.bytes(files) * SCANNED_SHARE_MAX
            || leading.stream().allMatch(file -> file.bytes() <= LeadingFiles.SNIFFED_BYTES_MAX));
  }

  /**
   * They are not for GeoJSON, nor for whole documents in a column {@code json}. Beside the key
   * {@code id}, DuckDB also renames {@code ID} to {@code ID_1}.
   */
  private boolean columnsAreKeys() {
    Set<String> names = columns.stream().map(Column::name).collect(Collectors.toSet());
    Set<String> folded = names.stream().map(SharedTextFiles::folded).collect(Collectors.toSet());
    return !columns.getFirst().name().equals("json")
        && !call.hasOption("geojson")
        && files.stream().noneMatch(file -> folded(file.path()).contains(".geojson"))
        && names.stream()
            .flatMap(
                name -> Stream.iterate(name, SharedTextFiles::isNumbered, SharedTextFiles::stem))
            .map(SharedTextFiles::stem)
            .noneMatch(stem -> folded.contains(folded(stem)) && !names.contains(stem));
  }

  private static boolean isNumbered(String name) {
    return name.matches("(?s).*_\\d+");
  }

  private static String stem(String name) {
    return name.substring(0, name.lastIndexOf('_'));
  }

  private static String folded(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  private boolean givesColumns(LeadingFiles led, PlanningConnection connection, Copies copies) {
    try {
      String from = led.from(led.place(files, columns, copies, FilePin::path), List.of());
      return Set.copyOf(connection.describe("FROM " + from)).containsAll(columns);
    } catch (SQLException | IOException notWithTheseOptions) {
      return false;
    }
  }
}
