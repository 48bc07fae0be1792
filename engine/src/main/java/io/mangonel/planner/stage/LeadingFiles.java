package io.mangonel.planner.stage;

import io.mangonel.input.Copies;
import io.mangonel.input.FilePin;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets tasks share CSV or JSON files. DuckDB finds the columns in the first files of a call, so
 * each task names the same ones ahead of its own, and filters them out.
 *
 * <p>CSV is led by the table's first files. JSON is led by a {@link JsonSpecimen}, because its
 * first files can take seconds and a gigabyte to sniff.
 *
 * @param options those of the call, with a leading comma
 * @param column tells leading files from the others: the one to which these options give the files'
 *     names, {@link #ADDED_COLUMN} or {@link #INDEX}
 */
public record LeadingFiles(String function, String options, String column) {
  public static final String ADDED_COLUMN = "mangonel file";

  /**
   * The hidden column that numbers the files of a call. DuckDB scans the files that it filters by
   * this.
   */
  public static final String INDEX = "file_index";

  /** A leading file has this ahead of its name, because the task may also read it as its own. */
  public static final String DETOUR = "/./";

  /**
   * This last option marks a scan. DuckDB has none of that name, so no user can have written it.
   */
  private static final String MARK = "leading_files";

  /** DuckDB's default for {@code files_to_sniff}. */
  public static final int CSV_FILES = 10;

  /** DuckDB sniffs 20,480 lines, which have about this size. */
  public static final long SNIFFED_BYTES_MAX = 2 << 20;

  /**
   * The sniffer tries many dialects and types, so a byte takes it about this many times as long as
   * a scan.
   */
  private static final long SNIFFING_FACTOR = 10;

  private static final Pattern ARRAY = Pattern.compile("(?i)format\\W+array'");

  /** Returns what leads a scan with these options, which for most scans is nothing. */
  public static Optional<LeadingFiles> of(String function, String options) {
    List<Token> last = options.contains(MARK) ? Tokens.of(options).reversed() : List.of();
    return last.size() > 3
            && last.get(1).isSymbol('=')
            && last.get(2).value().equals(MARK)
            && last.get(3).isSymbol(',')
        ? Optional.of(
            new LeadingFiles(
                function, options.substring(0, last.get(3).start()), last.get(0).value()))
        : Optional.empty();
  }

  /** Returns the files that each task of such a scan sniffs beside its own. */
  public static List<FilePin> sniffed(String function, String options, List<FilePin> files) {
    return of(function, options).map(led -> led.among(files)).orElse(List.of());
  }

  /** Returns the options under which a plan keeps this. */
  public String marked() {
    return options + ", " + MARK + " = " + Sql.literal(column);
  }

  public boolean isSpecimen() {
    return function.contains("json");
  }

  /** Returns those of a table's files that each task sniffs. */
  public List<FilePin> among(List<FilePin> files) {
    return files.subList(0, isSpecimen() ? 0 : Math.min(CSV_FILES, files.size()));
  }

  /** Returns how many bytes a task could scan in the time that these leading files take it. */
  public long weight(List<FilePin> leading) {
    return leading.stream()
        .mapToLong(FilePin::bytes)
        .map(bytes ->
            SNIFFING_FACTOR * Math.min(bytes, SNIFFED_BYTES_MAX)
                + (column.equals(INDEX) ? bytes : 0))
        .sum();
  }

  /**
   * Makes the leading files that do not exist, and returns the paths of all.
   *
   * @param columns those that the call has to give
   * @param local gives the path at which a local file is read
   */
  public List<String> place(
      List<FilePin> files, List<Column> columns, Copies copies, Function<FilePin, String> local)
      throws IOException {
    if (isSpecimen()) {
      List<Column> keys = columns.stream().filter(each -> !each.name().equals(column)).toList();
      String text = JsonSpecimen.of(keys, ARRAY.matcher(options).find());
      String path = copies.beside(files.getFirst(), "specimen.json", text);
      // DuckDB binds a single file in another way than several.
      return List.of(path, path);
    }
    ParallelCalls.each(
        among(files).stream().filter(FilePin::needsCopy).toList(),
        file -> copies.of(file, Copies.Extent.CSV_HEAD));
    List<String> paths = new ArrayList<>();
    for (FilePin file : among(files)) {
      String path = file.needsCopy() ? copies.of(file, Copies.Extent.CSV_HEAD) : local.apply(file);
      int slash = path.lastIndexOf('/');
      paths.add(path.substring(0, slash) + DETOUR + path.substring(slash + 1));
    }
    return Collections.unmodifiableList(paths);
  }

  /** Returns an expression over {@link #from} for the place of a row's file among these, from 0. */
  public String placeOfFile(int leading, List<String> files) {
    return column.equals(INDEX)
        ? INDEX + " - " + leading
        : "system.main.list_position(%s, %s) - 1"
            .formatted(TaskSql.list(files), Sql.identifier(column));
  }

  /** Returns what follows FROM in a query of these files. It may give further columns. */
  public String from(List<String> leading, List<String> files) {
    String detection =
        isSpecimen()
            ? "map_inference_threshold = " + Integer.MAX_VALUE + ", maximum_sample_files"
            : "files_to_sniff";
    return "%s(%s%s%s, %s = %s) WHERE %s %s"
        .formatted(
            function,
            TaskSql.list(Stream.concat(leading.stream(), files.stream()).toList()),
            options,
            column.equals(ADDED_COLUMN) ? ", filename = " + Sql.literal(column) : "",
            detection,
            leading.size(),
            Sql.identifier(column),
            column.equals(INDEX)
                ? ">= " + leading.size()
                : leading.stream()
                    .distinct()
                    .map(Sql::literal)
                    .collect(Collectors.joining(", ", "NOT IN (", ")")));
  }
}
