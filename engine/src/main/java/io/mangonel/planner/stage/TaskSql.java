package io.mangonel.planner.stage;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.input.FilePin;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.Exchange;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.KeyCut;
import io.mangonel.planner.stage.StageInput.Named;
import io.mangonel.planner.stage.StageInput.RowGroups;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.StageInput.Scan;
import io.mangonel.planner.stage.StageOutput.Partitioning;
import io.mangonel.planner.stage.StageOutput.Shuffle;
import io.mangonel.planner.stage.StageOutput.Write;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The SQL of one task: its stage's SQL behind a WITH clause that defines the stage's inputs. */
public final class TaskSql {
  /** A column of a shuffle file has a dictionary if it has at most this many values. */
  public static final int DICTIONARY_VALUES_MAX = 1_000;

  private static final String WITH = "WITH ";

  /** The only reader that can begin in the middle of a file. */
  public static final String READ_PARQUET = "read_parquet";

  /** This text follows the name of every table in a stage's SQL. */
  private static final String TABLE_ALIAS = " AS t";

  /**
   * DuckDB's measured best for files that are read once, soon, by another DuckDB: a fast codec, no
   * bloom filters, and dictionaries only for few values, which readers then hash once each. A
   * writer holds a whole row group, which has gigabytes if only its rows are counted and they are
   * documents.
   */
  private static final String FORMAT =
      "FORMAT parquet, PARQUET_VERSION V2, COMPRESSION snappy, DICTIONARY_SIZE_LIMIT "
          + DICTIONARY_VALUES_MAX
          + ", WRITE_BLOOM_FILTER false, ROW_GROUP_SIZE_BYTES '32MB'";

  /** DuckDB parses and binds one long text much faster than a list of as many names. */
  private static final int LISTED_FILES_MAX = 256;

  private TaskSql() {}

  /**
   * A shuffle file on this machine.
   *
   * @param allPartitions whether it holds rows of every partition and has to be filtered
   */
  public record LocalFile(String path, boolean allPartitions, long rows) {
    /** A file whose rows are not counted. */
    public LocalFile(String path, boolean allPartitions) {
      this(path, allPartitions, 0);
    }
  }

  /**
   * The SELECT of a task.
   *
   * @param task from 0 to {@code stage.tasks() - 1}
   * @param exchanged the files this task reads, by producer stage: those of {@code
   *     InputLocation.files}. A producer that is missing or has no files is an empty relation
   */
  public static String select(StagePlan stage, int task, Map<Integer, List<LocalFile>> exchanged) {
    return select(stage, task, exchanged, FilePlaces.IN_PLACE);
  }

  /** Returns the SELECT of a task that reads copies of some files. */
  public static String select(
      StagePlan stage, int task, Map<Integer, List<LocalFile>> exchanged, FilePlaces places) {
    String sql = stage.sql();
    List<String> named = new ArrayList<>();
    for (StageInput input : stage.inputs()) {
      if (!(input instanceof Named one)) {
        continue;
      }
      String name = Sql.identifier(one.name());
      InputRows rows = rows(stage, one, task, exchanged, places);
      // A stage with one exchange is often small, and a subquery is bound sooner than a WITH.
      boolean alone = one instanceof Exchange && stage.inputs().size() == 1;
      if ((alone || !rows.table().isEmpty()) && isReadOnce(sql, name)) {
        sql = sql.replace(name, rows.table().isEmpty() ? "(" + rows.select() + ")" : rows.table());
      } else {
        named.add(name + " AS NOT MATERIALIZED (\n  " + rows.select() + ")");
      }
    }
    if (named.isEmpty()) {
      return sql;
    }
    return WITH
        + String.join(",\n", named)
        + (sql.startsWith(WITH) ? ",\n" + sql.substring(WITH.length()) : "\n" + sql);
  }

  /**
   * The rows of an input.
   *
   * @param table a table or call that has them as they are, or empty. It may stand where the
   *     input's name does: DuckDB takes longer to parse and bind a WITH clause than to look up a
   *     row
   * @param overlooked the rows that DuckDB does not expect
   */
  private record InputRows(String select, String table, long overlooked) {
    InputRows(String select) {
      this(select, "", 0);
    }

    InputRows hinted(StagePlan stage, List<Column> columns) {
      String hinted = RowHints.ahead(select, overlooked, columns);
      return hinted.equals(select) || !RowHints.matterTo(stage) ? this : new InputRows(hinted);
    }
  }

  /**
   * Whether columns have the types of the plan without a cast: they are those of the first file,
   * and Parquet says them.
   */
  private static boolean hasFileTypes(Scan scan) {
    return scan.files().size() == 1 && scan.function().equals(READ_PARQUET);
  }

  /** Returns whether the name occurs exactly once, as a table. It can then be replaced safely. */
  private static boolean isReadOnce(String sql, String name) {
    int at = sql.indexOf(name);
    return at >= 0
        && sql.indexOf(name, at + 1) < 0
        && sql.startsWith(TABLE_ALIAS, at + name.length());
  }

  /**
   * The COPY of a task's rows to one new file. The rows are in the order of the SELECT if it has
   * one, except in a file that is divided among tasks: keeping it would cost its parallel writing.
   * The answer is one row: the number of rows, and a list of the files.
   *
   * @param output the stage's output
   * @param select what {@link #select} gave
   * @param file absolute path of the file; its directory exists
   */
  public static String copyToFile(Shuffle output, String select, String file) {
    boolean divided = output.partitioning() instanceof Partitioning.ByExpression;
    return copy(carriers(output), select, file, divided ? "PRESERVE_ORDER false, " : "");
  }

  /**
   * The COPY of a task's rows to files per partition: see {@link PartitionedWrite#partitionOf}.
   * Nothing is written for a partition without rows. The answer is one row: the number of rows, and
   * a list of the files.
   *
   * @param partitioning of {@code output}
   * @param directory absolute path of a directory that does not exist, or is empty
   */
  public static String copyPartitioned(
      Shuffle output, Partitioning.ByExpression partitioning, String select, String directory) {
    String label =
        new PartitionedWrite(partitioning.partitions()).labelOf(partitioning.expression());
    return copy(
        carriers(output) + ", " + label + " AS " + PartitionedWrite.COLUMN,
        select,
        directory,
        "PRESERVE_ORDER false, PARTITION_BY ("
            + PartitionedWrite.COLUMN
            + "), WRITE_PARTITION_COLUMNS false, ");
  }

  /**
   * The COPY of a task's rows to where the statement wants them, in the order of the SELECT unless
   * they are divided by columns. The answer is one row: the number of rows, and a list of the
   * files.
   *
   * @param select what {@link #select} gave
   * @param target absolute path of a new file, or of a new directory when it is divided by columns
   */
  public static String copyWritten(Write output, String select, String target) {
    List<String> columns = output.columns();
    String named =
        IntStream.range(0, columns.size())
            .mapToObj(i -> "c" + i + " AS " + Sql.identifier(columns.get(i)))
            .collect(Collectors.joining(", "));
    String unnamed =
        IntStream.range(0, columns.size()).mapToObj(i -> "c" + i).collect(Collectors.joining(", "));
    String divided =
        output.partitionBy().isEmpty()
            ? ", USE_TMP_FILE false"
            // A glob for the published files must not match these, whoever expands it.
            : ", PRESERVE_ORDER false, FILE_EXTENSION 'staged', PARTITION_BY ("
                + output.partitionBy()
                + ")";
    return "COPY (SELECT "
        + named
        + " FROM (\n"
        + select
        + "\n) AS task("
        + unnamed
        + ")) TO "
        + Sql.literal(target)
        + " ("
        + output.options()
        + divided
        + ", RETURN_FILES true)";
  }

  private static String copy(String columns, String select, String target, String options) {
    return "COPY (SELECT "
        + columns
        + " FROM (\n"
        + select
        + "\n) AS task) TO "
        + Sql.literal(target)
        + " ("
        + FORMAT
        + ", "
        + options
        + "RETURN_FILES true)";
  }

  private static String carriers(Shuffle output) {
    return output.carrier().stream()
        .map(carrier -> named(carrier.expression(), carrier.name()))
        .collect(Collectors.joining(", "));
  }

  private static InputRows rows(
      StagePlan stage,
      Named input,
      int task,
      Map<Integer, List<LocalFile>> exchanged,
      FilePlaces places) {
    return switch (input) {
      case Scan scan ->
          scan.table() == null
              ? scan(stage, scan, task, places).hinted(stage, scan.columns())
              : new InputRows(
                  PositionFilters.inTable(stage, places.table(scan.name()), scan.columns()));
      case Exchange exchange ->
          exchange(stage, exchange, task, exchanged.getOrDefault(exchange.stage(), List.of()))
              .hinted(stage, columns(exchange));
    };
  }

  private static InputRows scan(StagePlan stage, Scan scan, int task, FilePlaces places) {
    List<TextRun> runs = places.runs().get(scan.name());
    return runs == null
        ? files(stage, scan, scan.splits().get(task), task, places)
        : union(runs.stream().map(run -> run(stage, scan, run, task, places)).toList());
  }

  private static InputRows run(
      StagePlan stage, Scan scan, TextRun run, int task, FilePlaces places) {
    if (run.table() == null) {
      return files(stage, scan, run.slices(), task, places);
    }
    var table = new ParquetCall.Source(run.table(), Set.copyOf(scan.columns()));
    return read(
        stage,
        scan,
        table,
        condition(stage, scan, run.slices().getFirst(), task),
        "",
        FilePlaces.IN_PLACE);
  }

  private static InputRows files(
      StagePlan stage, Scan scan, List<FileSlice> slices, int task, FilePlaces places) {
    if (slices.isEmpty()) {
      return new InputRows(empty(scan.columns()));
    }
    Map<String, FilePin> pins = scan.pinsByPath();
    // Slices stay in their order: it is that of the rows.
    List<Selection> selected = selections(stage, scan, slices, task);
    List<InputRows> parts = new ArrayList<>();
    int start = 0;
    for (int end = 1; end <= selected.size(); end++) {
      Selection first = selected.get(start);
      if (end == selected.size() || !shareCall(scan, first, selected.get(end))) {
        List<FileSlice> ofCall =
            selected.subList(start, end).stream().map(Selection::slice).toList();
        ParquetCall.Source source = source(scan, ofCall, task, pins, places);
        String placed = "";
        if (scan.hasPlaces()) {
          placed =
              source.sql().startsWith(READ_PARQUET)
                  ? RowPlaces.byPath(places)
                  : RowPlaces.byIndex(pinsOf(ofCall, pins));
        }
        parts.add(read(stage, scan, source, first.where, placed, places));
        start = end;
      }
    }
    InputRows all = union(parts);
    return scan.function().equals(READ_PARQUET)
        ? all
        : new InputRows(all.select(), all.table(), RowHints.overlookedLines(scan, slices, pins));
  }

  /**
   * The rows that one clause selects of a file.
   *
   * @param slice the first of those that it stands for
   */
  private record Selection(FileSlice slice, String where) {}

  /** Runs of row groups that follow each other in one file are read in one scan. */
  private static List<Selection> selections(
      StagePlan stage, Scan scan, List<FileSlice> slices, int task) {
    List<Selection> all = new ArrayList<>();
    int start = 0;
    while (start < slices.size()) {
      FileSlice first = slices.get(start);
      List<RowGroups> runs = leadingRuns(slices.subList(start, slices.size()));
      all.add(
          new Selection(
              first,
              runs.size() > 1
                  ? PositionFilters.whereAny(runs)
                  : condition(stage, scan, first, task)));
      start += Math.max(1, runs.size());
    }
    return all;
  }

  private static List<RowGroups> leadingRuns(List<FileSlice> slices) {
    List<RowGroups> runs = new ArrayList<>();
    for (FileSlice slice : slices) {
      RowRange range = slice.range();
      RowGroups run = range == null || slice.cut() ? null : range.groups();
      if (run == null
          || !slice.path().equals(slices.getFirst().path())
          || (!runs.isEmpty() && run.first() <= runs.getLast().last())) {
        break;
      }
      runs.add(run);
    }
    return runs;
  }

  private static boolean shareCall(Scan scan, Selection one, Selection other) {
    TextDivision division = scan.division();
    if (division != null && (scan.isInSections(one.slice) || scan.isInSections(other.slice))) {
      return division.syntax().ofJson()
          && scan.isInSections(one.slice)
          && scan.isInSections(other.slice);
    }
    return one.where.equals(other.where);
  }

  private static InputRows union(List<InputRows> parts) {
    return parts.size() == 1
        ? parts.getFirst()
        : new InputRows(
            parts.stream().map(InputRows::select).collect(Collectors.joining("\n  UNION ALL ")),
            "",
            parts.stream().mapToLong(InputRows::overlooked).sum());
  }

  /** Returns the clause that selects a slice's rows of its file. */
  private static String condition(StagePlan stage, Scan scan, FileSlice slice, int task) {
    RowRange range = slice.range();
    if (slice.cut()) {
      KeyCut by = Objects.requireNonNull(scan.cut(), "key of a slice that is cut");
      String ofKey = by.ranges().condition(Sql.identifier(by.column()), task);
      return range == null
          ? " WHERE " + ofKey
          : PositionFilters.where(stage, range) + " AND (" + ofKey + ")";
    }
    if (range == null || scan.isInSections(slice)) {
      return "";
    }
    if (scan.function().equals(READ_PARQUET)) {
      return PositionFilters.where(stage, range);
    }
    String limit = range.last() == RowRange.NO_END ? "" : " LIMIT " + range.length();
    return limit + " OFFSET " + range.first();
  }

  /**
   * @param placed the end of a select list for {@link RowPlaces}, or empty
   */
  private static InputRows read(
      StagePlan stage,
      Scan scan,
      ParquetCall.Source source,
      String where,
      String placed,
      FilePlaces places) {
    if (scan.unitesFiles()) {
      // The empty rows bring the columns that none of these files has.
      String stored =
          PositionFilters.inFiles(
              stage, scan, "SELECT *" + placed + " FROM " + source.sql(), where);
      return new InputRows(
          "SELECT %s FROM (%s UNION ALL BY NAME %s)"
              .formatted(values(scan, false, places), stored, empty(scan.columns())));
    }
    boolean typed = hasFileTypes(scan) || source.typed().containsAll(scan.storedColumns());
    String all =
        "SELECT "
            + values(scan, scan.storedColumns(), typed, places)
            + placed
            + " FROM "
            + source.sql();
    String select =
        source.sql().startsWith(READ_PARQUET)
            ? PositionFilters.inFiles(stage, scan, all, where)
            : all + where;
    if (where.isEmpty()) {
      return new InputRows(
          select,
          typed && placed.isEmpty() && copiedName(scan, places) == null ? source.sql() : "",
          source.overlookedRows());
    }
    // Without parentheses a LIMIT would apply to all of a UNION.
    return new InputRows(
        scan.function().equals(READ_PARQUET) ? select : "(" + select + ")",
        "",
        source.overlookedRows());
  }

  /** Returns the column that would have the names of copies, or null. */
  private static @Nullable String copiedName(Scan scan, FilePlaces places) {
    return places.prefixPattern().isEmpty()
        ? null
        : FilePlaces.nameColumn(scan.options(), scan.columns());
  }

  /**
   * Returns the select list that gives the columns of a scan.
   *
   * @param typed whether they need no casts
   */
  public static String values(Scan scan, boolean typed, FilePlaces places) {
    return values(scan, scan.columns(), typed, places);
  }

  private static String values(Scan scan, List<Column> columns, boolean typed, FilePlaces places) {
    String nameColumn = copiedName(scan, places);
    return columns.stream()
        .map(column -> {
          String name = Sql.identifier(column.name());
          if (column.name().equals(nameColumn)) {
            return places.originalName(column.name()) + " AS " + name;
          }
          return typed ? name : "CAST(" + name + " AS " + column.type() + ") AS " + name;
        })
        .collect(Collectors.joining(", "));
  }

  /**
   * Returns what follows FROM for a scan of one task, whose slices are all sections or all whole
   * files.
   */
  public static String onlyCall(Scan scan, FilePlaces places) {
    return source(scan, scan.splits().getFirst(), 0, scan.pinsByPath(), places).sql();
  }

  private static ParquetCall.Source source(
      Scan scan, List<FileSlice> slices, int task, Map<String, FilePin> pins, FilePlaces places) {
    if (scan.isInSections(slices.getFirst())) {
      List<String> paths = scan.sections(task, slices).stream().map(places::path).toList();
      return new ParquetCall.Source(call(scan, scan.sectionOptions(), paths, places), Set.of());
    }
    List<FilePin> files = pinsOf(slices, pins);
    String call = call(scan, scan.options(), files.stream().map(places::path).toList(), places);
    if (!mayBeDecoded(scan)) {
      return new ParquetCall.Source(call, Set.of());
    }
    Set<String> columns = new HashSet<>();
    scan.storedColumns().forEach(column -> columns.add(column.name()));
    if (scan.cut() != null) {
      columns.add(scan.cut().column());
    }
    return places.parquet().apply(new ParquetCall(call, files, columns));
  }

  private static List<FilePin> pinsOf(List<FileSlice> slices, Map<String, FilePin> pins) {
    return slices.stream().map(slice -> Objects.requireNonNull(pins.get(slice.path()))).toList();
  }

  /**
   * An option that calls a function may have another value in the next statement, and encrypted
   * rows must not be kept in the clear. The files of a united scan may lack its columns.
   */
  static boolean mayBeDecoded(Scan scan) {
    return scan.function().equals(READ_PARQUET)
        && !scan.unitesFiles()
        && !scan.callsInOptions()
        && !scan.options().toLowerCase(Locale.ROOT).contains("encryption");
  }

  private static String call(Scan scan, String options, List<String> files, FilePlaces places) {
    return LeadingFiles.of(scan.function(), options)
        .map(led -> led.from(places.leadingPaths(scan), files))
        .orElseGet(() -> scan.function() + "(" + list(files) + options + ")");
  }

  private static InputRows exchange(
      StagePlan stage, Exchange exchange, int task, List<LocalFile> files) {
    List<LocalFile> exact = files.stream().filter(file -> !file.allPartitions()).toList();
    List<LocalFile> mixed = files.stream().filter(LocalFile::allPartitions).toList();
    if (exchange.kind() != EdgeKind.HASH) {
      exact = files;
      mixed = List.of();
    }
    List<InputRows> parts = new ArrayList<>();
    if (!exact.isEmpty()) {
      parts.add(readCarriers(stage, exchange, exact));
    }
    if (!mixed.isEmpty()) {
      String partition = Objects.requireNonNull(exchange.partition(), "partition of a HASH input");
      InputRows all = readCarriers(stage, exchange, mixed);
      String from = all.table().isEmpty() ? "(" + all.select() + ")" : all.table();
      // With the statistics of a single file, DuckDB expects an equality to keep only one key.
      String is = mixed.size() == 1 ? " IS NOT DISTINCT FROM " : " = ";
      String select = "SELECT * FROM " + from + " AS carried WHERE " + partition + is + task;
      parts.add(new InputRows(select, "", RowHints.behindFilter(all.overlooked())));
    }
    return parts.isEmpty() ? new InputRows(empty(columns(exchange))) : union(parts);
  }

  private static InputRows readCarriers(StagePlan stage, Exchange exchange, List<LocalFile> files) {
    String paths = list(files.stream().map(LocalFile::path).toList());
    boolean bounded = RowHints.needBounds(stage, exchange, files);
    String call =
        READ_PARQUET
            + "("
            + paths
            + ", hive_partitioning = false"
            + (bounded ? Scan.UNITED : "")
            + ")";
    long overlooked = bounded ? 0 : RowHints.overlooked(files, LocalFile::rows);
    List<String> columns =
        IntStream.range(0, exchange.read().size())
            .mapToObj(i -> named(exchange.read().get(i), "c" + i))
            .toList();
    return columns.equals(exchange.carrier().stream().map(Column::name).toList())
        ? new InputRows("SELECT * FROM " + call, call, overlooked)
        : new InputRows("SELECT " + String.join(", ", columns) + " FROM " + call, "", overlooked);
  }

  private static List<Column> columns(Exchange exchange) {
    return IntStream.range(0, exchange.types().size())
        .mapToObj(i -> new Column("c" + i, exchange.types().get(i)))
        .toList();
  }

  private static String empty(List<Column> columns) {
    return columns.stream()
        .map(column -> "CAST(NULL AS " + column.type() + ") AS " + Sql.identifier(column.name()))
        .collect(Collectors.joining(", ", "SELECT ", " WHERE false"));
  }

  private static String named(String expression, String name) {
    return expression.equals(name) ? name : expression + " AS " + Sql.identifier(name);
  }

  static String list(List<String> files) {
    if (files.size() > LISTED_FILES_MAX && files.stream().noneMatch(file -> file.contains("\n"))) {
      return "system.main.string_split(" + Sql.literal(String.join("\n", files)) + ", '\n')";
    }
    return files.stream().map(Sql::literal).collect(Collectors.joining(", ", "[", "]"));
  }
}
