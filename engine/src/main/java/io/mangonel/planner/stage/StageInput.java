package io.mangonel.planner.stage;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.mangonel.core.graph.EdgeKind;
import io.mangonel.input.FilePin;
import io.mangonel.input.TextSection;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An input of a stage. */
public sealed interface StageInput {
  /** Returns the input files that any task of the stage reads. */
  default List<FilePin> pins() {
    return switch (this) {
      case Scan scan -> scan.files;
      case Files whole -> whole.files;
      case Exchange _ -> List.of();
    };
  }

  /** Returns the Iceberg and Delta tables that the files belong to. */
  default List<TableRead> tables() {
    return switch (this) {
      case Scan scan -> scan.table == null ? List.of() : List.of(scan.table);
      case Files whole ->
          whole.views.stream().map(FileView::table).filter(Objects::nonNull).toList();
      case Exchange _ -> List.of();
    };
  }

  /** A relation that the stage's SQL reads by its name; the executor makes it for each task. */
  sealed interface Named extends StageInput {
    /** The identifier by which the SQL reads it, unquoted and unique in its stage. */
    String name();
  }

  /**
   * Files that the SQL names itself, as a statement does that runs whole.
   *
   * @param files every file read that the planner knows of, as it saw it
   * @param views the tables that the SQL reads through views
   * @param grown the statement that runs instead when a log has grown, or null
   */
  record Files(
      List<FilePin> files,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<FileView> views,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable OverLogs grown)
      implements StageInput {
    public Files {
      files = List.copyOf(files);
      views = List.copyOf(Objects.requireNonNullElse(views, List.of()));
    }

    public Files(List<FilePin> files) {
      this(files, List.of(), null);
    }
  }

  /**
   * Input files.
   *
   * @param function the DuckDB table function that reads them: {@code read_parquet}, {@code
   *     read_csv}, {@code read_json}
   * @param options what follows the file list inside the call, as SQL, with its leading comma;
   *     empty for none
   * @param columns the columns the stage reads, with their types; never empty
   * @param splits which slices each task reads: one list per task; an empty list is an empty
   *     relation
   * @param files every file read, as the plan saw it
   * @param cut the key by whose ranges the rows are divided, or null when they are divided by bytes
   * @param demand what is needed of objects, sections and files with dynamic filters; else null
   * @param table the snapshot that the files belong to, or null
   * @param division how ranges of text files are read, which then count bytes and not rows; or null
   */
  record Scan(
      String name,
      String function,
      String options,
      List<Column> columns,
      List<List<FileSlice>> splits,
      List<FilePin> files,
      @Nullable KeyCut cut,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable ScanDemand demand,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TableRead table,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TextDivision division)
      implements Named {
    /** The functions of the clock that need no parentheses. */
    private static final Pattern BARE_CALL =
        Pattern.compile("(?i)current_(date|time|timestamp)|localtime(stamp)?");

    /** The last option of a scan that {@link #unitesFiles}. */
    public static final String UNITED = ", union_by_name = true";

    public Scan {
      columns = List.copyOf(columns);
      splits = splits.stream().map(List::copyOf).toList();
      files = List.copyOf(files);
    }

    /** A scan of files. */
    public Scan(
        String name,
        String function,
        String options,
        List<Column> columns,
        List<List<FileSlice>> splits,
        List<FilePin> files,
        @Nullable KeyCut cut) {
      this(name, function, options, columns, splits, files, cut, null, null, null);
    }

    /** Returns whether the options, which are the user's own text, may call a function. */
    public boolean callsInOptions() {
      return callsIn(options);
    }

    /**
     * Returns whether some of its Parquet files lack one of its columns, or have a narrower type.
     */
    public boolean unitesFiles() {
      return function.equals(TaskSql.READ_PARQUET) && files.size() > 1 && options.endsWith(UNITED);
    }

    public static boolean callsIn(String options) {
      return Tokens.of(options).stream()
          .anyMatch(token ->
              token.isSymbol('(')
                  || (token.kind() == Token.Kind.WORD
                      && BARE_CALL.matcher(token.value()).matches()));
    }

    /** Returns what the files stand for if they are slices of manifests, else null. */
    public @Nullable TableSlices slices() {
      return table == null ? null : table.slices();
    }

    public Optional<LeadingFiles> leading() {
      return LeadingFiles.of(function, options);
    }

    /** Returns the files that each task sniffs beside its own. */
    public List<FilePin> sniffed() {
      return LeadingFiles.sniffed(function, options, files);
    }

    /** Returns whether a slice is read in sections, and not from its file. */
    public boolean isInSections(FileSlice slice) {
      return division != null && slice.range != null;
    }

    /** Returns the sections of some of a task's slices, in order. */
    public List<TextSection> sections(int task, List<FileSlice> slices) {
      if (division == null) {
        return List.of();
      }
      Map<String, FilePin> pins = pinsByPath();
      List<TextSection> sections = new ArrayList<>();
      for (FileSlice slice : slices) {
        if (slice.range != null) {
          sections.addAll(
              division.sections(
                  Objects.requireNonNull(pins.get(slice.path)), slice.range, splits.get(task)));
        }
      }
      return Collections.unmodifiableList(sections);
    }

    /** Returns the options with which sections are read, or files if it has none. */
    String sectionOptions() {
      return division == null ? options : division.options();
    }

    public Map<String, FilePin> pinsByPath() {
      Map<String, FilePin> pins = new HashMap<>();
      files.forEach(pin -> pins.put(pin.path(), pin));
      return pins;
    }

    public int fileCount() {
      TableSlices slices = slices();
      return slices == null ? files.size() : slices.fileCount();
    }

    Scan withFiles(List<FilePin> others) {
      return new Scan(
          name, function, options, columns, splits, others, cut, demand, table, division);
    }

    public Scan withDemand(ScanDemand other) {
      return new Scan(name, function, options, columns, splits, files, cut, other, table, division);
    }

    public Optional<DynamicFilters> dynamicFilters() {
      return Optional.ofNullable(demand).map(ScanDemand::dynamic);
    }

    /** Returns the same scan with dynamic filters. It must have a demand. */
    public Scan withDynamicFilters(DynamicFilters filters) {
      return withDemand(Objects.requireNonNull(demand).with(filters));
    }

    /** Returns a scan of some of its columns. It must have a demand. */
    public Scan withColumns(List<String> names) {
      List<Column> some = columns.stream().filter(column -> names.contains(column.name())).toList();
      return new Scan(
          name,
          function,
          options,
          some.isEmpty() ? columns.subList(0, 1) : some,
          splits,
          files,
          cut,
          Objects.requireNonNull(demand).only(names),
          table,
          division);
    }

    /** Returns the same scan with the further columns of {@link RowPlaces}. */
    public Scan withPlaces() {
      List<Column> all = Lists.concat(columns, RowPlaces.COLUMNS);
      ScanDemand placed = Objects.requireNonNull(demand).withPlaces();
      return new Scan(name, function, options, all, splits, files, cut, placed, table, division);
    }

    public boolean hasPlaces() {
      return demand != null && demand.places();
    }

    /** Returns the columns that come from the files. */
    List<Column> storedColumns() {
      return hasPlaces() ? columns.subList(0, columns.size() - RowPlaces.COLUMNS.size()) : columns;
    }

    /** Returns the scan in which one task reads other slices. */
    public Scan withSplit(int task, List<FileSlice> slices) {
      List<List<FileSlice>> others = new ArrayList<>(splits);
      others.set(task, slices);
      return withSplits(others, division);
    }

    public Scan withTable(@Nullable TableRead other) {
      return new Scan(
          name, function, options, columns, splits, files, cut, demand, other, division);
    }

    /** Returns whether a task reads only a range of some file. */
    public boolean hasRanges() {
      return splits.stream().flatMap(List::stream).anyMatch(slice -> slice.range != null);
    }

    /**
     * @param change gets each range with its file's path, in the order of the splits
     */
    public Scan withRanges(BiFunction<String, RowRange, RowRange> change) {
      List<List<FileSlice>> changed = new ArrayList<>();
      for (List<FileSlice> split : splits) {
        List<FileSlice> slices = new ArrayList<>();
        for (FileSlice slice : split) {
          slices.add(
              slice.range == null
                  ? slice
                  : new FileSlice(slice.path, change.apply(slice.path, slice.range), slice.cut));
        }
        changed.add(slices);
      }
      return withSplits(changed, division);
    }

    public Scan withSplits(List<List<FileSlice>> others, @Nullable TextDivision how) {
      return new Scan(name, function, options, columns, others, files, cut, demand, table, how);
    }
  }

  /**
   * Output of another stage.
   *
   * @param stage the producer
   * @param carrier the columns of the producer's files, in order
   * @param read one expression over the carrier columns for each column {@code c0, c1, ...} that
   *     the SQL sees
   * @param types the type of each {@code c0, c1, ...}, as SQL: what an input without files has too
   * @param partition for {@link EdgeKind#HASH}: the producer's partition expression over {@code c0,
   *     c1, ...}, by which a reader filters a file that holds all partitions; null otherwise
   */
  record Exchange(
      String name,
      int stage,
      EdgeKind kind,
      List<Column> carrier,
      List<String> read,
      List<String> types,
      @Nullable String partition)
      implements Named {
    public Exchange {
      carrier = List.copyOf(carrier);
      read = List.copyOf(read);
      types = List.copyOf(types);
    }
  }

  /** A column name, unquoted, and its DuckDB type as SQL. */
  record Column(String name, String type) {}

  /**
   * A file, or rows of it.
   *
   * @param range its row numbers, its bytes under a {@link TextDivision}, or null for the whole
   *     file
   * @param cut whether rows whose keys are not in the task's range are left out: another task reads
   *     the file, too
   */
  record FileSlice(String path, @Nullable RowRange range, boolean cut) {
    public FileSlice(String path, @Nullable RowRange range) {
      this(path, range, false);
    }
  }

  /**
   * @param column the key's name, unquoted
   */
  record KeyCut(String column, KeyRanges ranges) {}

  /**
   * First and last number of a row group in its file, both inclusive, counted from 0.
   *
   * @param toEnd whether no row group follows
   */
  record RowGroups(int first, int last, boolean toEnd) {}

  /**
   * First and last row number, both inclusive, counted from 0.
   *
   * @param groups those that have exactly these rows, or null. See {@link StageGroups}
   */
  record RowRange(long first, long last, @JsonIgnore @Nullable RowGroups groups) {
    /** The last row of a range that goes to the end of its file. */
    public static final long NO_END = Long.MAX_VALUE;

    public RowRange(long first, long last) {
      this(first, last, null);
    }

    public long length() {
      return last + 1 - first;
    }
  }

  /**
   * A table whose files the task names, because it may have to read copies of them.
   *
   * @param name the temporary view by which the statement reads it
   * @param nameColumn the column that holds each row's file name, or null
   * @param once whether DuckDB is known to have one reader for it
   * @param table the snapshot that the files belong to, or null
   */
  record FileView(
      String name,
      String function,
      String options,
      @Nullable String nameColumn,
      List<FilePin> files,
      boolean once,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TableRead table) {
    public FileView {
      files = List.copyOf(files);
    }
  }

  /** A whole statement, written so that it reads its logs through views. */
  record OverLogs(String sql, List<String> catalog, List<FileView> views) {
    public OverLogs {
      catalog = List.copyOf(catalog);
      views = List.copyOf(views);
    }
  }
}
