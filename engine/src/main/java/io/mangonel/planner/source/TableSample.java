package io.mangonel.planner.source;

import io.mangonel.input.Copies;
import io.mangonel.input.FilePin;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.Sample.Spread;
import io.mangonel.planner.source.ShadowTables.Shadow;
import io.mangonel.planner.split.ScanSplits;
import io.mangonel.planner.stage.LeadingFiles;
import io.mangonel.planner.stage.StageInput.Column;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Fills some columns of an empty table with rows of its files. The others are NULL. */
final class TableSample {
  static final int CHUNK_ROWS = PlannerLimits.SAMPLE_ROWS_MAX / PlannerLimits.SAMPLE_CHUNKS;

  /** What DuckDB allocates for a column of a table with few rows, or none. */
  private static final long COLUMN_BYTES = 8 << 10;

  /** What it allocates for each value, NULL or not, apart from the characters of texts. */
  private static final long VALUE_BYTES = 12;

  /** Up to this many rows a column takes no whole blocks. */
  private static final long VECTOR_ROWS = 2_048;

  /**
   * A table up to this size is read whole, and sampled evenly. The heads of its few row groups
   * would miss most years of a calendar, and every join with it would seem to leave no rows.
   */
  private static final double EVEN_ROWS_MAX = 4.0 * PlannerLimits.SAMPLE_ROWS_MAX;

  private final PlanningConnection connection;
  private final String table;

  /**
   * @param bytes an estimate of the memory in DuckDB
   */
  record Size(long rows, long bytes) {}

  /**
   * @param table the table's name, qualified and quoted
   */
  TableSample(PlanningConnection connection, String table) {
    this.connection = connection;
    this.table = table;
  }

  /** Returns whether a column has values of bounded size that can be counted. */
  static boolean canHold(Column column) {
    return !isNested(column.type()) && (!isText(column) || column.type().equals("VARCHAR"));
  }

  /** Estimates the memory of a table, without the characters of its texts. */
  static long bytes(int columns, long rows) {
    long allocated =
        rows == 0 ? 0 : rows <= VECTOR_ROWS ? VECTOR_ROWS : PlannerLimits.SAMPLE_ROWS_MAX;
    return columns * (COLUMN_BYTES + allocated * VALUE_BYTES);
  }

  /**
   * Reads the sample within a bounded time, and returns where its rows are from.
   *
   * @param earlier the table as it is known so far
   * @param sampled may be empty: the number of rows still decides the order of joins
   */
  Spread fill(FileCall call, Shadow earlier, List<Column> sampled, Copies copies)
      throws SQLException {
    TableSource source = earlier.source();
    long rowsMax = rowsMax(source, sampled);
    String select = "SELECT " + values(source, sampled) + " FROM ";
    if (call.function().equals(FileFormats.PARQUET)
        && source.files().stream().anyMatch(file -> file.pin().needsCopy())) {
      for (String place : ObjectSample.places(copies, source, sampled, rowsMax)) {
        insert(select + place);
      }
      return Spread.RUNS;
    }
    boolean many = ManyFiles.are(source.function(), source.pins());
    boolean large =
        rowsMax == PlannerLimits.SAMPLE_ROWS_MAX
            && call.function().equals(FileFormats.PARQUET)
            && source.statistics().rows() > rowsMax;
    boolean opened = !many && source.partitions().isEmpty();
    if (large && (!opened || !call.options().isEmpty()) && mayBeSpread(source)) {
      insert(select + headsOfFiles(source) + " LIMIT " + rowsMax);
      return Spread.RUNS;
    }
    if (large && !many && call.options().isEmpty()) {
      Spread spread = source.statistics().rows() <= EVEN_ROWS_MAX ? Spread.EVEN : Spread.HEADS;
      insert(fromPlaces(earlier, sampled, spread) + " LIMIT " + rowsMax);
      return spread;
    }
    long rows = insert(select + from(call, source, sampled, copies) + " LIMIT " + rowsMax);
    return !many && rows < rowsMax && !copies.isPartial() ? Spread.ALL : Spread.RUNS;
  }

  /** DuckDB may take longer to sniff JSON files again than a sample may take. */
  private static String from(FileCall call, TableSource source, List<Column> sampled, Copies copies)
      throws SQLException {
    LeadingFiles led = source.leading().filter(LeadingFiles::isSpecimen).orElse(null);
    try {
      return led == null
          ? call.sql()
          : led.from(led.place(source.pins(), sampled, copies, FilePin::path), call.patterns());
    } catch (IOException failed) {
      throw new SQLException("the sample has no specimen: " + failed, failed);
    }
  }

  /** Adds the rows of a query within a bounded time, and returns their number. */
  long insert(String query) throws SQLException {
    return connection.update(
        "INSERT INTO " + table + " BY NAME " + query, PlannerLimits.SAMPLE_TIMEOUT_SECONDS);
  }

  /** The same files have the same places, so only what the earlier sample lacks is read. */
  private static String fromPlaces(Shadow earlier, List<Column> sampled, Spread spread) {
    TableSource source = earlier.source();
    Sample held = earlier.sample();
    Map<Boolean, List<Column>> byHeld =
        sampled.stream()
            .collect(Collectors.partitioningBy(column -> held.columns().contains(column.name())));
    List<Column> old = byHeld.getOrDefault(true, List.of());
    List<Column> added = byHeld.getOrDefault(false, List.of());
    boolean widens =
        !old.isEmpty()
            && !added.isEmpty()
            && held.spread() == spread
            && held.basis().files().equals(source.pins());
    String select = "SELECT " + values(source, widens ? added : sampled) + " FROM ";
    List<String> places = places(source);
    String rows =
        spread == Spread.EVEN
            ? select + evenly(source, places.size() * (long) CHUNK_ROWS)
            : places.stream().map(select::concat).collect(Collectors.joining(" UNION ALL "));
    return widens
        ? "SELECT * FROM (%s) POSITIONAL JOIN (SELECT %s FROM %s)"
            .formatted(rows, values(source, old), earlier.qualifiedName())
        : rows;
  }

  /** Returns how many rows a sample of these columns may have. */
  static long rowsMax(TableSource source, List<Column> sampled) {
    long textBytes =
        sampled.stream().filter(TableSample::isText).count()
            * PlannerLimits.SAMPLE_TEXT_CHARACTERS_MAX
            * PlannerLimits.SAMPLE_ROWS_MAX;
    boolean fits =
        bytes(source.columns().size(), PlannerLimits.SAMPLE_ROWS_MAX)
                <= PlannerLimits.SAMPLE_BYTES_MAX
            && textBytes <= PlannerLimits.SAMPLES_BYTES_MAX / 2;
    return fits ? PlannerLimits.SAMPLE_ROWS_MAX : VECTOR_ROWS;
  }

  static String values(TableSource source, List<Column> sampled) {
    List<String> values = new ArrayList<>();
    for (Column column : sampled) {
      String name = Sql.identifier(column.name());
      values.add(
          isText(column)
              ? "left(" + name + ", " + PlannerLimits.SAMPLE_TEXT_CHARACTERS_MAX + ") AS " + name
              : name);
    }
    return values.isEmpty()
        ? "NULL AS " + Sql.identifier(source.columns().getFirst().name())
        : String.join(", ", values);
  }

  /** Returns about this many rows. A hash chooses them, because a stride may meet a cycle. */
  private static String evenly(TableSource source, long rows) {
    return "read_parquet(%s%s) WHERE hash(file_row_number) %% %s < %s"
        .formatted(
            FileCall.list(source.files().stream().map(TableSource.SourceFile::path).toList()),
            source.options(),
            (long) source.statistics().rows(),
            rows);
  }

  private static boolean mayBeSpread(TableSource source) {
    return source.files().size() >= PlannerLimits.SAMPLE_CHUNKS
        && !ScanSplits.isIndivisible(source);
  }

  /** Returns the first rows of Parquet files from all over a table. That needs no footers. */
  private static String headsOfFiles(TableSource source) {
    int files = source.files().size();
    double enough = Math.ceil(PlannerLimits.SAMPLE_ROWS_MAX / source.statistics().rows() * files);
    int count = (int) Math.clamp(enough, PlannerLimits.SAMPLE_CHUNKS, files);
    return "read_parquet(%s%s) WHERE file_row_number < %s"
        .formatted(
            FileCall.list(
                Lists.spread(source.files(), count).stream()
                    .map(TableSource.SourceFile::path)
                    .toList()),
            source.options(),
            Math.ceilDiv(PlannerLimits.SAMPLE_ROWS_MAX, count));
  }

  /** Returns the heads of row groups from all over Parquet files. Only their pages are read. */
  private static List<String> places(TableSource source) {
    var places = new ArrayList<String>();
    for (TableSource.SourceFile file : source.files()) {
      long row = 0;
      for (long rows : file.rowGroups()) {
        places.add(
            "read_parquet("
                + Sql.literal(file.path())
                + source.options()
                + ") WHERE file_row_number BETWEEN "
                + row
                + " AND "
                + (row + CHUNK_ROWS - 1));
        row += rows;
      }
    }
    int chunks = Math.min(PlannerLimits.SAMPLE_CHUNKS, places.size());
    return IntStream.range(0, chunks)
        .mapToObj(i -> places.get((int) ((long) i * places.size() / chunks)))
        .toList();
  }

  /** Returns the size of the table once it is filled with these columns. */
  Size size(TableSource source, List<Column> sampled) throws SQLException {
    String textBytes =
        sampled.stream()
            .filter(TableSample::isText)
            .map(column -> " + coalesce(sum(strlen(" + Sql.identifier(column.name()) + ")), 0)")
            .collect(Collectors.joining());
    var row = connection.rows("SELECT count(*), 0" + textBytes + " FROM " + table).getFirst();
    long rows = Long.parseLong(String.valueOf(row.getFirst()));
    return new Size(
        rows, bytes(source.columns().size(), rows) + Long.parseLong(String.valueOf(row.getLast())));
  }

  static boolean isText(Column column) {
    return width(column.type()) == 0;
  }

  private static boolean isNested(String type) {
    return type.endsWith("]") || (type.contains("(") && !type.startsWith("DECIMAL"));
  }

  /** Bytes of a value of a type of fixed width; 0 for text. */
  static double width(String type) {
    String upper = type.toUpperCase(Locale.ROOT);
    return switch (upper) {
      case "BOOLEAN", "TINYINT", "UTINYINT" -> 1;
      case "SMALLINT", "USMALLINT" -> 2;
      case "INTEGER", "UINTEGER", "FLOAT", "DATE" -> 4;
      case "HUGEINT", "UHUGEINT", "UUID", "INTERVAL" -> 16;
      case "VARCHAR", "BLOB", "JSON", "BIT", "BIGNUM" -> 0;
      default -> upper.startsWith("ENUM") ? 4 : 8;
    };
  }
}
