package io.mangonel.planner.source;

import io.mangonel.input.Copies;
import io.mangonel.input.FilePin;
import io.mangonel.input.RemoteNames;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.FileListing.Stamp;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The options with which a task reads some of the files as DuckDB would read them among all. What
 * DuckDB detects from all files together is written down.
 *
 * @param options with a leading comma; empty for none
 * @param whole why that cannot be done, or null
 */
record SplitOptions(String options, @Nullable String whole) {
  private static final String NUL_IN_NAME =
      "a column's name has a NUL character, which SQL cannot spell";

  /** A task that is given such a name would read all files that match it. */
  private static final String WILDCARD_IN_NAME = "the name of one of its files has * ? or [ in it";

  private static final String SPELT_OTHERWISE = "its partitions are not spelt as its columns are";

  static SplitOptions of(
      FileCall call,
      List<Stamp> files,
      List<Column> columns,
      Supplier<Optional<DetectedCsv>> commonCsv) {
    if (hasNul(columns)) {
      return new SplitOptions(call.options(), NUL_IN_NAME);
    }
    if (files.stream().anyMatch(file -> FileFormats.isGlob(file.path()))
        && (files.size() > 1 || !call.patterns().contains(files.getFirst().path()))) {
      return new SplitOptions(call.options(), WILDCARD_IN_NAME);
    }
    if (call.function().equals(FileFormats.PARQUET)) {
      return parquet(call.withoutSettledOptions(), files, columns);
    }
    if (files.size() == 1) {
      return new SplitOptions(call.options(), null);
    }
    if (call.function().equals(FileFormats.CSV)) {
      return csv(call, files, commonCsv);
    }
    String reason = "the columns of several JSON files are found in all of them together";
    return new SplitOptions(call.options(), reason);
  }

  /**
   * Returns the options of {@link HivePartitions}, which fix the keys' types for any subset of the
   * files.
   */
  static SplitOptions ofPartitions(
      FileCall call, List<FilePin> files, List<Stamp> examples, List<Column> columns) {
    if (hasNul(columns)) {
      return new SplitOptions(
          call.options() + hive(call, examples, columns).orElseThrow(), NUL_IN_NAME);
    }
    if (!columns.stream().map(Column::name).toList().containsAll(hiveKeys(examples.getFirst()))) {
      return new SplitOptions(call.options(), SPELT_OTHERWISE);
    }
    String options = call.options() + hive(call, examples, columns).orElseThrow();
    if (files.stream().anyMatch(file -> !file.needsCopy() && FileFormats.isGlob(file.path()))) {
      return new SplitOptions(options, WILDCARD_IN_NAME);
    }
    return new SplitOptions(
        options,
        call.function().equals(FileFormats.PARQUET)
            ? parquet(call, examples, columns).whole
            : "its columns are found in its first files");
  }

  /** Returns the options of {@link SharedTextFiles} where they apply, and else these. */
  SplitOptions orShared(
      PlanningConnection connection,
      ReadableFiles readable,
      List<FilePin> files,
      List<Column> columns,
      Copies copies) {
    FileCall call = readable.call();
    if (!FileFormats.isText(call.function())
        || files.size() == 1
        || hasNul(columns)
        || files.stream()
            .anyMatch(file -> FileFormats.isGlob(RemoteNames.withoutQuery(file.path())))
        || isSpeltOtherwise(hiveKeys(readable.stamps().getFirst()), columns)) {
      return this;
    }
    return hive(call, readable.stamps(), columns)
        .map(types -> new FileCall(call.function(), List.of(), call.options() + types))
        .flatMap(typed -> new SharedTextFiles(typed, files, columns).options(connection, copies))
        .map(options -> new SplitOptions(options, null))
        .orElse(this);
  }

  private static boolean isSpeltOtherwise(Set<String> keys, List<Column> columns) {
    return columns.stream()
        .map(Column::name)
        .anyMatch(name -> !keys.contains(name) && keys.stream().anyMatch(name::equalsIgnoreCase));
  }

  private static boolean hasNul(List<Column> columns) {
    return columns.stream().anyMatch(column -> (column.name() + column.type()).contains("\0"));
  }

  private static SplitOptions parquet(FileCall call, List<Stamp> files, List<Column> columns) {
    if (!call.says("file_row_number", true)
        && columns.stream().anyMatch(column -> column.name().equalsIgnoreCase("file_row_number"))) {
      return new SplitOptions(
          call.options(), "its column file_row_number hides the numbers by which rows are divided");
    }
    if (!call.says("hive_partitioning", false)
        && isSpeltOtherwise(hiveKeys(files.getFirst()), columns)) {
      return new SplitOptions(call.options(), SPELT_OTHERWISE);
    }
    Optional<String> hive = hive(call, files, columns);
    return files.size() == 1 || (call.hasOnlySplittableOptions() && hive.isPresent())
        ? new SplitOptions(call.options() + hive.orElse(""), null)
        : new SplitOptions(
            call.options(),
            "its Parquet files are read with options that need all of them at once");
  }

  /**
   * Returns the options that fix the partition columns and their types, which a task would
   * otherwise infer from its own files. It is empty if the user's options leave no way to fix them.
   */
  private static Optional<String> hive(FileCall call, List<Stamp> files, List<Column> columns) {
    Set<Set<String>> all = files.stream().map(SplitOptions::hiveKeys).collect(Collectors.toSet());
    if (all.stream().allMatch(Set::isEmpty) || call.says("hive_partitioning", false)) {
      return Optional.of("");
    }
    // DuckDB takes directories for partitions only if all files have the same keys.
    Set<String> keys = all.size() == 1 ? all.iterator().next() : Set.of();
    if (call.hasOption("hive_types")) {
      return typedKeys(call).containsAll(keys) ? Optional.of("") : Optional.empty();
    }
    String types =
        columns.stream()
            .filter(column -> keys.contains(column.name()))
            .map(column -> Sql.literal(column.name()) + ": " + Sql.literal(column.type()))
            .collect(Collectors.joining(", "));
    String typed = ", hive_types = {" + types + "}";
    if (call.hasOption("hive_partitioning")) {
      return call.says("hive_partitioning", true) && !types.isEmpty()
          ? Optional.of(typed)
          : Optional.empty();
    }
    return Optional.of(
        types.isEmpty() ? ", hive_partitioning = false" : ", hive_partitioning = true" + typed);
  }

  /** Returns the names in {@code hive_types}. A type, too, may be spelt like a key. */
  private static Set<String> typedKeys(FileCall call) {
    Set<String> names = new HashSet<>();
    for (String option : call.writtenOptions()) {
      List<Token> tokens = Tokens.of(option);
      if (tokens.get(1).value().equalsIgnoreCase("hive_types")) {
        for (int i = 2; i + 2 < tokens.size(); i++) {
          if (tokens.get(i + 1).isSymbol(':') && !tokens.get(i + 2).isSymbol(':')) {
            names.add(tokens.get(i).value());
          }
        }
      }
    }
    return names;
  }

  private static Set<String> hiveKeys(Stamp file) {
    return HivePartitions.values(file.path()).keySet();
  }

  /** The dialect and the types that were detected, when they are the same in every file. */
  private static SplitOptions csv(
      FileCall call, List<Stamp> files, Supplier<Optional<DetectedCsv>> common) {
    String different = "its CSV files differ, or are read with options that need all at once";
    if (files.size() > PlannerLimits.CSV_FILES_SNIFFED_MAX
        || files.stream().anyMatch(file -> !hiveKeys(file).isEmpty())) {
      return new SplitOptions(call.options(), different);
    }
    Optional<DetectedCsv> first = common.get();
    if (first.isEmpty()) {
      return new SplitOptions(call.options(), different);
    }
    // With options of the user's each task sniffs for itself, and finds what was found here.
    var given = CallOptions.of(call.options());
    return new SplitOptions(given.isEmpty() ? first.get().options(given) : call.options(), null);
  }
}
