package io.mangonel.planner.cost;

import com.google.common.collect.Maps;
import io.mangonel.input.FilePin;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.LeadingFiles;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.stage.TableSlices;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.stage.TextDivision;
import io.mangonel.planner.stage.ValueSpan;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table of the planning database: the files it stands for and what is known of its rows.
 *
 * @param name its name in the planning database, as {@code Relation.Scan.table} has it
 * @param function the DuckDB table function that reads the files: {@code read_parquet}, {@code
 *     read_csv}, {@code read_json}
 * @param options what follows the file list inside the call, as SQL, with its leading comma; empty
 *     for none. With them any subset of the files gives the same columns (delimiter, header and
 *     column types of CSV are spelt out, {@code hive_partitioning} is set); {@code union_by_name}
 *     makes the table indivisible
 * @param columns every column, in order, with its type
 * @param files in a stable order; none for an empty table
 * @param irregular the columns in which its files differ
 * @param partitions the columns by which files are left out before they are opened. If there are
 *     any, only the first file is known from inside
 * @param table the snapshot of an Iceberg or Delta table that the files belong to, or null
 * @param sniffed the {@link LeadingFiles} of CSV, which stay when their partitions are left out
 */
public record TableSource(
    String name,
    String function,
    String options,
    List<Column> columns,
    List<SourceFile> files,
    TableStatistics statistics,
    UnlikeColumns irregular,
    Set<String> partitions,
    @Nullable TableRead table,
    List<FilePin> sniffed) {
  /** The option for Parquet files whose bounds may leave out a NaN. */
  public static final String MAY_HAVE_NAN = ", can_have_nan = true";

  private static final Set<String> LONG_TYPES = Set.of("VARCHAR", "BLOB", "JSON", "VARIANT");

  /** The guess for a value of those types, or for a nested one. */
  private static final double UNMEASURED_BYTES = 32;

  /** A table whose files all have the same columns. */
  public TableSource(
      String name,
      String function,
      String options,
      List<Column> columns,
      List<SourceFile> files,
      TableStatistics statistics) {
    this(
        name,
        function,
        options,
        columns,
        files,
        statistics,
        UnlikeColumns.NONE,
        Set.of(),
        null,
        List.of());
  }

  public TableSource {

    columns = List.copyOf(columns);
    files = List.copyOf(files);
  }

  /** Returns the same files as another table of the planning database. */
  public TableSource with(String otherName, TableStatistics known) {
    return new TableSource(
        otherName, function, options, columns, files, known, irregular, partitions, table, sniffed);
  }

  public TableSource withFiles(UnaryOperator<SourceFile> change) {
    List<SourceFile> changed = files.stream().map(change).toList();
    return new TableSource(
        name,
        function,
        options,
        columns,
        changed,
        statistics,
        irregular,
        partitions,
        table,
        sniffed);
  }

  /** Returns the division of its large text files, which is the same for all that have one. */
  public Optional<TextDivision> division() {
    return function.equals(TaskSql.READ_PARQUET)
        ? Optional.empty()
        : files.stream().map(SourceFile::division).filter(Objects::nonNull).findFirst();
  }

  /** Returns what the files stand for if they are slices of manifests, else null. */
  public @Nullable TableSlices slices() {
    return table == null ? null : table.slices();
  }

  public int fileCount() {
    TableSlices slices = slices();
    return slices == null ? files.size() : slices.fileCount();
  }

  /** Returns whether its files are listed, and DuckDB reads them in place as Parquet. */
  public boolean isLocalParquet() {
    return function.equals(TaskSql.READ_PARQUET) && isReadInPlace();
  }

  /** Returns whether a task needs to list or copy nothing before DuckDB reads the files. */
  public boolean isReadInPlace() {
    return slices() == null && pins().stream().noneMatch(FilePin::needsCopy);
  }

  /** Returns whether DuckDB takes no upper bounds of floats from its footers. */
  public boolean mayHideNan() {
    return table != null || options.contains(MAY_HAVE_NAN);
  }

  public boolean mayHaveDeletes() {
    return table != null
        && (table.slices() != null
            || table.rules().values().stream().anyMatch(TableRead.Rules::deletesRows)
            || !table.positions().isEmpty());
  }

  /**
   * Returns the best estimate for a column. A text that neither a sample nor a footer describes
   * gets an equal share of its row's bytes.
   */
  ColumnStatistics estimateOf(String column, DataType type) {
    ColumnStatistics sampled = statistics.columns().get(column);
    Double width = statistics.textWidths().get(column);
    if (sampled != null) {
      return width == null || sampled.blind().cutShare() == 0 || width < sampled.bytes()
          ? sampled
          : new ColumnStatistics(sampled.distinct(), width, null, false, sampled.blind());
    }
    if (width == null && type.sql().equals("VARCHAR")) {
      double bytes = files.stream().mapToDouble(SourceFile::bytes).sum();
      width = bytes / Math.max(1, statistics.rows()) / columns.size();
    }
    return new ColumnStatistics(
        statistics.fewValues().getOrDefault(column, Estimate.UNKNOWN.distinct()),
        Math.max(Estimate.UNKNOWN.bytes(), width == null ? 0 : width));
  }

  /** Estimates the bytes that a scan reads of each row, without compression. */
  public double rowBytes(Relation.Scan scan) {
    String nameColumn = FilePlaces.nameColumn(options, columns);
    double bytes = 0;
    for (int i = 0; i < scan.columns().size(); i++) {
      String column = scan.columns().get(i);
      if (column != null
          && !column.equals(nameColumn)
          && columns.stream().anyMatch(stored -> stored.name().equals(column))) {
        bytes += valueBytes(column, scan.types().get(i));
      }
    }
    return bytes;
  }

  private double valueBytes(String column, DataType type) {
    boolean varies = !type.isScalar() || LONG_TYPES.contains(type.sql());
    boolean measured =
        statistics.columns().containsKey(column) || statistics.textWidths().containsKey(column);
    return Math.max(estimateOf(column, type).bytes(), varies && !measured ? UNMEASURED_BYTES : 0);
  }

  /**
   * A column that is not sampled is NULL in the sample, where a filter on it would keep nothing.
   */
  public boolean hasSampleOf(Relation.Scan scan) {
    return scan.columns().stream()
        .allMatch(column -> column == null || statistics.columns().containsKey(column));
  }

  /** Returns whether any file that was opened has such a column, which hides DuckDB's own. */
  public boolean hasStoredColumn(String name) {
    return Stream.concat(columns.stream().map(Column::name), irregular.all().stream())
        .anyMatch(name::equalsIgnoreCase);
  }

  /** Returns whether the sample has shown that a column's values depend on their place. */
  public boolean isClusteredBy(String column) {
    ColumnStatistics sampled = statistics.columns().get(column);
    return sampled != null && sampled.blind().clustered();
  }

  public Optional<LeadingFiles> leading() {
    return LeadingFiles.of(function, options);
  }

  /** Returns how many bytes a task could scan in the time that the leading files take it. */
  public double leadingWeight() {
    return (double) leading().map(led -> led.weight(sniffed)).orElse(0L);
  }

  /** Returns the files that a plan pins, the leading ones first. */
  public List<FilePin> pinsWithSniffed() {
    return Stream.concat(sniffed.stream(), pins().stream().filter(pin -> !sniffed.contains(pin)))
        .toList();
  }

  public List<FilePin> pins() {
    return files.stream().map(SourceFile::pin).toList();
  }

  /**
   * One input file.
   *
   * @param rowGroups the rows of each row group of a Parquet file, in order; empty for other
   *     formats
   * @param keys by column of integers, dates or timestamps what the footer proves of each row
   *     group, in order; only for columns by which the row groups are sorted, or nearly
   * @param coarse the bounds of other such columns, by which no table is cut: those of each row
   *     group, or one for the whole file
   * @param division how tasks can share a large text file, or null
   * @param listed what its partition or its table's metadata says of some columns
   */
  public record SourceFile(
      FilePin pin,
      List<Long> rowGroups,
      SortedMap<String, List<KeyBounds>> keys,
      Map<String, List<KeyBounds>> coarse,
      @Nullable TextDivision division,
      Map<String, ValueSpan> listed) {
    /** About the heap that the bounds of one column in one row group take. */
    public static final long BOUNDS_BYTES = 100;

    public SourceFile {
      rowGroups = List.copyOf(rowGroups);
      keys = new TreeMap<>(keys);
      coarse = Map.copyOf(coarse);
      listed = Map.copyOf(listed);
    }

    public SourceFile(FilePin pin, List<Long> rowGroups, SortedMap<String, List<KeyBounds>> keys) {
      this(pin, rowGroups, keys, Map.of(), null, Map.of());
    }

    /** Estimates the heap that its bounds take. */
    public long boundsBytes() {
      long bounds = (long) keys.size() * rowGroups.size() + listed.size();
      for (List<KeyBounds> column : coarse.values()) {
        bounds += column.size();
      }
      return bounds * BOUNDS_BYTES;
    }

    /** A file of whose keys nothing is known. */
    public SourceFile(FilePin pin, List<Long> rowGroups) {
      this(pin, rowGroups, new TreeMap<>());
    }

    public SourceFile withoutKeys(Set<String> columns) {
      return columns.isEmpty()
          ? this
          : new SourceFile(
              pin,
              rowGroups,
              Maps.filterKeys(keys, key -> !columns.contains(key)),
              Maps.filterKeys(coarse, key -> !columns.contains(key)),
              division,
              listed);
    }

    public SourceFile divided(@Nullable TextDivision how) {
      return new SourceFile(pin, rowGroups, keys, coarse, how, listed);
    }

    public SourceFile withListed(Map<String, ValueSpan> spans) {
      return spans.isEmpty() ? this : new SourceFile(pin, rowGroups, keys, coarse, division, spans);
    }

    /** Returns bounds that hold a row group's values, or null if none are known. */
    public @Nullable KeyBounds boundsOf(String column, int rowGroup) {
      List<KeyBounds> all = keys.containsKey(column) ? keys.get(column) : coarse.get(column);
      return all == null ? null : all.get(all.size() == 1 ? 0 : rowGroup);
    }

    /**
     * Returns the lengths of what ranges are made of: row groups in rows, or blocks of text in
     * bytes.
     */
    public List<Long> units() {
      return division == null ? rowGroups : division.blocks(bytes());
    }

    /** Returns whether a directory may give a column's value, which then hides a stored one. */
    public boolean mayHaveInPath(String column) {
      return path().toLowerCase(Locale.ROOT).contains("/" + column.toLowerCase(Locale.ROOT) + "=");
    }

    public String path() {
      return pin.path();
    }

    public long bytes() {
      return pin.bytes();
    }
  }

  /**
   * The keys of a row group: no value is outside. A date is the number of days since 1970, and a
   * timestamp that of whole seconds.
   *
   * @param smallest above {@code largest} when all are NULL
   * @param nulls how many are NULL
   */
  public record KeyBounds(long smallest, long largest, long nulls) {
    public static KeyBounds allNull(long nulls) {
      return new KeyBounds(Long.MAX_VALUE, Long.MIN_VALUE, nulls);
    }

    public boolean isAllNull() {
      return smallest > largest;
    }

    /** Returns the bounds of the rows of both. */
    public KeyBounds and(KeyBounds other) {
      return new KeyBounds(
          Math.min(smallest, other.smallest),
          Math.max(largest, other.largest),
          nulls + other.nulls);
    }
  }

  /**
   * @param rows exact or estimated
   * @param columns by column name; a column that is missing was not sampled
   * @param fewValues the number of values of the columns that have few, as the footers suggest
   * @param textWidths the mean bytes of a value in the columns of texts, as the footers suggest
   * @param extremesInFooter whether DuckDB finds the least and greatest value of a column without a
   *     scan, as it does only in a single file
   */
  public record TableStatistics(
      double rows,
      SortedMap<String, ColumnStatistics> columns,
      Map<String, Double> fewValues,
      Map<String, Double> textWidths,
      boolean extremesInFooter) {
    /** Nothing is known from footers. */
    public TableStatistics(double rows, SortedMap<String, ColumnStatistics> columns) {
      this(rows, columns, Map.of(), Map.of(), false);
    }

    public TableStatistics {
      columns = new TreeMap<>(columns);
    }

    /** Returns these statistics with what a sample has shown. */
    public TableStatistics sampled(double allRows, SortedMap<String, ColumnStatistics> measured) {
      return new TableStatistics(allRows, measured, fewValues, textWidths, extremesInFooter);
    }

    /** Returns the statistics of some of the table's files, which have this many rows. */
    public TableStatistics ofSomeFiles(double theirRows) {
      return new TableStatistics(theirRows, columns, Map.of(), textWidths, false);
    }
  }

  /**
   * @param distinct an upper bound or estimate of the number of distinct values, at least 1
   * @param bytes average size of a value, uncompressed
   * @param origin the scan whose rows decide its values, or null
   * @param atMost whether {@code distinct} only bounds the values, which may be far fewer
   */
  public record ColumnStatistics(
      double distinct, double bytes, @Nullable Origin origin, boolean atMost, BlindSpots blind) {
    public ColumnStatistics(
        double distinct, double bytes, @Nullable Origin origin, boolean atMost) {
      this(distinct, bytes, origin, atMost, BlindSpots.NONE);
    }

    public ColumnStatistics(double distinct, double bytes) {
      this(distinct, bytes, null, false);
    }

    /** Returns the statistics of a column that has this many values, or far fewer. */
    public static ColumnStatistics upTo(double distinct) {
      return new ColumnStatistics(distinct, 8, null, true);
    }

    public ColumnStatistics withDistinct(double values) {
      return new ColumnStatistics(values, bytes, origin, atMost, blind);
    }

    ColumnStatistics from(@Nullable Origin other) {
      return new ColumnStatistics(distinct, bytes, other, atMost, blind);
    }
  }

  /**
   * What the sample of a table does not show of a column.
   *
   * @param clustered whether its values depend on their place in the table, as a log's times do. A
   *     few runs of rows then miss most of them, however many rows they have
   * @param cutShare the share of its rows with a text that the sample has only the beginning of
   */
  public record BlindSpots(boolean clustered, double cutShare) {
    static final BlindSpots NONE = new BlindSpots(false, 0);
  }

  /**
   * One scan of a statement. Its columns have no more combinations than it has rows, however often
   * joins repeat them.
   */
  public record Origin(int scan, double rows) {}
}
