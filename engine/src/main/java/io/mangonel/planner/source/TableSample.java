package io.mangonel.planner.source;

import io.mangonel.input.Copies;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.ColumnStatistics;
import io.mangonel.planner.cost.TableSource.KeyBounds;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.ParquetFooters.Footer;
import io.mangonel.planner.source.ParquetFooters.Range;
import io.mangonel.planner.stage.StageInput.Column;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Fills some columns of an empty table with rows of its files, and measures them. The others are
 * NULL.
 */
final class TableSample {
  private static final int CHUNK_ROWS = PlannerLimits.SAMPLE_ROWS_MAX / PlannerLimits.SAMPLE_CHUNKS;

  /** Above this growth from chunk to chunk a column is taken to keep growing at that rate. */
  private static final double GROWING = 0.9;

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

  /** Whether the sample has single rows from all over the table, instead of runs of them. */
  private boolean even;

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
   * Reads the sample within a bounded time.
   *
   * @param sampled may be empty: the number of rows still decides the order of joins
   * @param earlier the table with the sample that {@code source} has statistics of
   * @return whether it has all rows of the files
   */
  boolean fill(
      FileCall call, TableSource source, List<Column> sampled, String earlier, Copies copies)
      throws SQLException {
    long rowsMax = rowsMax(source, sampled);
    String select = "SELECT " + values(source, sampled) + " FROM ";
    if (call.function().equals(FileFormats.PARQUET)
        && source.files().stream().anyMatch(file -> file.pin().needsCopy())) {
      for (String place : ObjectSample.places(copies, source, sampled, rowsMax)) {
        connection.execute(
            "INSERT INTO " + table + " BY NAME " + select + place,
            PlannerLimits.SAMPLE_TIMEOUT_SECONDS);
      }
      return false;
    }
    boolean many = ManyFiles.are(source.function(), source.pins());
    boolean inPlaces =
        rowsMax == PlannerLimits.SAMPLE_ROWS_MAX
            && !many
            && call.function().equals(FileFormats.PARQUET)
            && call.options().isEmpty()
            && source.statistics().rows() > rowsMax;
    even = inPlaces && source.statistics().rows() <= EVEN_ROWS_MAX;
    String rows = inPlaces ? fromPlaces(source, sampled, earlier) : select + call.sql();
    connection.execute(
        "INSERT INTO " + table + " BY NAME " + rows + " LIMIT " + rowsMax,
        PlannerLimits.SAMPLE_TIMEOUT_SECONDS);
    return !inPlaces && !many && rows() < rowsMax;
  }

  /**
   * The places are the same each time, so only the columns that the earlier sample lacks are read.
   */
  private String fromPlaces(TableSource source, List<Column> sampled, String earlier) {
    Set<String> held = source.statistics().columns().keySet();
    List<Column> old = sampled.stream().filter(column -> held.contains(column.name())).toList();
    List<Column> added = sampled.stream().filter(column -> !held.contains(column.name())).toList();
    boolean widens = !old.isEmpty() && !added.isEmpty() && old.size() == held.size();
    String select = "SELECT " + values(source, widens ? added : sampled) + " FROM ";
    List<String> places = places(source);
    String rows =
        even
            ? select + evenly(source, places.size() * (long) CHUNK_ROWS)
            : places.stream().map(select::concat).collect(Collectors.joining(" UNION ALL "));
    return widens
        ? "SELECT * FROM ("
            + rows
            + ") POSITIONAL JOIN (SELECT "
            + values(source, old)
            + " FROM "
            + earlier
            + ")"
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

  long rows() throws SQLException {
    return count("SELECT count(*) FROM " + table);
  }

  /**
   * @param rows rows of the whole table
   */
  SortedMap<String, ColumnStatistics> statistics(
      List<Column> columns, List<Footer> footers, double rows) throws SQLException {
    var statistics = new TreeMap<String, ColumnStatistics>();
    double sampled = (double) rows();
    if (sampled > 0 && !columns.isEmpty()) {
      measure(columns, footers, sampled, rows, statistics);
    }
    return statistics;
  }

  /**
   * One statement for several columns: with small tables most of the time goes into planning it.
   */
  private void measure(
      List<Column> columns,
      List<Footer> footers,
      double sampled,
      double rows,
      SortedMap<String, ColumnStatistics> statistics)
      throws SQLException {
    var questions = new ArrayList<String>();
    for (int i = 0; i < columns.size(); i++) {
      questions.add("SELECT " + i + ", " + question(columns.get(i), rows <= sampled));
    }
    for (List<@Nullable String> row : connection.rows(String.join(" UNION ALL ", questions))) {
      Column column = columns.get((int) number(row.getFirst()));
      double distinct = number(row.get(1));
      double size = isText(column) ? number(row.get(4)) : width(column.type());
      double estimate =
          rows <= sampled
              ? distinct
              : extrapolate(distinct, number(row.get(2)), number(row.get(3)), sampled, rows);
      if (rows > sampled && !even) {
        // Sorted files may all begin with the same values, which are all that their heads show.
        double changesPerRow = (number(row.get(3)) - sampled / CHUNK_ROWS) / sampled;
        estimate = Math.max(estimate, changesPerRow * sortedRows(column, footers));
      }
      statistics.put(column.name(), limited(column, footers, estimate, size, rows));
    }
  }

  /**
   * What to select to learn how many values there are, how many of them occur once, how many there
   * are in all chunks together, and how long they are.
   *
   * @param whole when all rows are in the sample nothing is guessed: only number and length count
   */
  private String question(Column column, boolean whole) {
    String value = Sql.identifier(column.name()) + " AS the_value";
    String bytes = isText(column) ? "coalesce(avg(strlen(the_value::VARCHAR)), 0)" : "0.0";
    if (whole) {
      return "count(*), 0, 0, "
          + bytes
          + " FROM (SELECT "
          + value
          + " FROM "
          + table
          + " GROUP BY 1)";
    }
    // A bit for each chunk is cheaper than count(DISTINCT chunk), which keeps a set for each value.
    // NULL is left out: it occurs in every chunk, and would hide that a sorted column keeps
    // growing.
    return "count(*), count(*) FILTER (n = 1), coalesce(sum(bit_count(chunks)), 0), "
        + bytes
        + " FROM (SELECT "
        + value
        + ", count(*) AS n, bit_or(1 << (rowid // "
        + CHUNK_ROWS
        + " & 15)) AS chunks FROM "
        + table
        + " GROUP BY 1) WHERE the_value IS NOT NULL";
  }

  /** Returns the rows of the largest file whose row groups rise in a column, or 0. */
  private static long sortedRows(Column column, List<Footer> footers) {
    return footers.stream()
        .filter(footer -> rises(footer.keys().getOrDefault(column.name(), List.of())))
        .mapToLong(Footer::rows)
        .max()
        .orElse(0);
  }

  private static boolean rises(List<KeyBounds> all) {
    List<KeyBounds> groups = all.stream().filter(group -> !group.isAllNull()).toList();
    return groups.size() > 1
        && groups.getFirst().smallest() < groups.getLast().largest()
        && IntStream.range(1, groups.size())
            .allMatch(i -> groups.get(i - 1).largest() <= groups.get(i).smallest());
  }

  private static double number(@Nullable String value) {
    return Double.parseDouble(String.valueOf(value));
  }

  private static boolean isText(Column column) {
    return width(column.type()) == 0;
  }

  private static ColumnStatistics limited(
      Column column, List<Footer> footers, double distinct, double size, double rows) {
    double estimate = distinct;
    Range range = null;
    for (Footer footer : footers) {
      Range here = footer.ranges().get(column.name());
      range = here == null ? range : range == null ? here : range.and(here);
    }
    if (range != null && isCountable(column.type())) {
      estimate = Math.min(estimate, range.largest() - range.smallest() + 1);
    }
    return new ColumnStatistics(Math.clamp(estimate, 1, Math.max(1, rows)), Math.max(1, size));
  }

  /**
   * Distinct values of the whole column. When nearly every chunk brings new values (a key, a sorted
   * column), their number grows with the rows; otherwise the values that occur once tell how many
   * were not seen (the "Duj1" estimator of Haas et al., 1995).
   */
  private double extrapolate(
      double distinct, double once, double summed, double sampled, double rows) {
    double chunks = Math.max(1, sampled / CHUNK_ROWS);
    double perChunk = summed / chunks;
    double growth = chunks > 1 ? Math.log(distinct / perChunk) / Math.log(chunks) : 0;
    if (!even && perChunk >= 1 && growth > GROWING) {
      return perChunk * Math.pow(rows / CHUNK_ROWS, growth);
    }
    double seen = sampled / rows;
    return distinct / Math.max(seen, 1 - (1 - seen) * once / sampled);
  }

  private long count(String sql) throws SQLException {
    return Long.parseLong(String.valueOf(connection.rows(sql).getFirst().getFirst()));
  }

  private static boolean isNested(String type) {
    return type.endsWith("]") || (type.contains("(") && !type.startsWith("DECIMAL"));
  }

  private static boolean isCountable(String type) {
    return type.endsWith("INT") || type.endsWith("INTEGER") || type.equals("DATE");
  }

  /** Bytes of a value of a type of fixed width; 0 for text. */
  private static double width(String type) {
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
