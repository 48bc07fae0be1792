package io.mangonel.executor.task;

import io.mangonel.input.FilePin;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.ParquetCall;
import io.mangonel.planner.stage.StageInput.Column;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes the rows of Parquet files, in their order, to a database file of DuckDB's. */
final class TableDecoder {
  static final String TABLE = "main.decoded";

  private static final String TARGET = "target." + TABLE;

  /** The types that DuckDB stores as integers. */
  private static final Pattern INTEGRAL =
      Pattern.compile(
          "BOOLEAN|U?(TINYINT|SMALLINT|INTEGER|BIGINT)|DECIMAL\\(\\d+,\\d+\\)|UUID|DATE|TIME(_NS)?"
              + "|TIMESTAMP(_NS|_MS|_S|TZ_NS| WITH TIME ZONE)?");

  private static final Set<String> FLOATS = Set.of("FLOAT", "DOUBLE");
  private static final String TEXT = "VARCHAR";

  /** Of a wider table, only the columns that tasks have read are decoded. */
  private static final int ALL_COLUMNS_MAX = 64;

  /** Of larger files, varied texts are decoded only once tasks have read them. */
  private static final long ALL_TEXTS_BYTES_MAX = 16L << 20;

  private static final int SAMPLED_ROWS = 20_000;

  /**
   * @param columns those that tasks may read
   * @param columnBytes the mean size of a column in the Parquet files
   */
  record Content(Set<Column> columns, long rows, long columnBytes) {}

  private final Connection connection;
  private final DecodingDemand.Order order;
  private final String call;
  private final TaskStop stop;

  TableDecoder(Connection connection, DecodingDemand.Order order, TaskStop stop) {
    this.connection = connection;
    this.order = order;
    this.call = order.key().call();
    this.stop = stop;
  }

  /** Returns empty if a needed column cannot be decoded. */
  Optional<Content> write(Path file) throws SQLException {
    for (String setting : order.key().settings()) {
      stop.execute(connection, setting);
    }
    List<Column> all = describe("*");
    List<Column> columns = candidates(all);
    if (!hasNeeded(columns)) {
      return Optional.empty();
    }
    stop.execute(
        connection,
        "ATTACH %s AS target (STORAGE_VERSION 'latest', RECOVERY_MODE 'no_wal_writes')"
            .formatted(Sql.literal(file.toString())));
    try {
      columns = copy(columns);
    } catch (SQLException failed) {
      List<Column> readable = columns.stream().filter(this::isReadable).toList();
      if (readable.size() == columns.size() || !hasNeeded(readable)) {
        throw failed;
      }
      columns = copy(readable);
    }
    stop.execute(connection, "CHECKPOINT target");
    columns = exact(columns);
    return hasNeeded(columns)
        ? Optional.of(new Content(Set.copyOf(columns), rows(), order.key().bytes() / all.size()))
        : Optional.empty();
  }

  private long rows() throws SQLException {
    try (Statement statement = stop.statement(connection);
        ResultSet count = statement.executeQuery("SELECT count(*) FROM " + TARGET)) {
      count.next();
      return count.getLong(1);
    }
  }

  private boolean hasNeeded(List<Column> columns) {
    return !columns.isEmpty()
        && columns.stream().filter(column -> order.needed().contains(column.name())).count()
            == order.needed().size();
  }

  private List<Column> candidates(List<Column> all) {
    if (all.stream()
        .anyMatch(
            column -> ParquetCall.POSITIONS.stream().anyMatch(column.name()::equalsIgnoreCase))) {
      return List.of();
    }
    // The copy of an object has only the chunks that tasks have fetched.
    boolean takesUnread =
        all.size() <= ALL_COLUMNS_MAX && order.key().files().stream().noneMatch(FilePin::needsCopy);
    return all.stream()
        .filter(column -> takesUnread || order.read().contains(column.name()))
        .filter(column -> isIntegral(column) || isFloat(column) || column.type().equals(TEXT))
        .toList();
  }

  /** Returns the columns that it has copied. */
  private List<Column> copy(List<Column> candidates) throws SQLException {
    Set<Column> varied = variedTexts(candidates);
    List<Column> columns =
        candidates.stream()
            .filter(
                column ->
                    !varied.contains(column)
                        || order.read().contains(column.name())
                        || order.key().bytes() <= ALL_TEXTS_BYTES_MAX)
            .toList();
    List<Column> stored = new ArrayList<>(columns);
    stored.addAll(describe(String.join(", ", ParquetCall.POSITIONS)));
    String definitions = list(stored, column -> definition(column, varied.contains(column)));
    stop.execute(connection, "CREATE OR REPLACE TABLE %s (%s)".formatted(TARGET, definitions));
    stop.execute(
        connection,
        "INSERT INTO %s SELECT %s FROM %s"
            .formatted(TARGET, list(stored, TableDecoder::name), call));
    return columns;
  }

  /**
   * Naming the method saves a third of the time for integers. Varied texts that are compressed read
   * no quicker than Parquet.
   */
  private static String definition(Column column, boolean varied) {
    String method = varied ? "uncompressed" : isIntegral(column) ? "bitpacking" : "";
    return name(column)
        + " "
        + column.type()
        + (method.isEmpty() ? "" : " USING COMPRESSION " + method);
  }

  /** Returns the texts whose first values hardly repeat. */
  private Set<Column> variedTexts(List<Column> columns) throws SQLException {
    List<Column> texts = columns.stream().filter(column -> column.type().equals(TEXT)).toList();
    return matching(
        texts,
        name -> "approx_count_distinct(" + name + ") * 2 > count(*)",
        "(FROM " + call + " LIMIT " + SAMPLED_ROWS + ")");
  }

  /** A column may have a hole, be damaged, or be missing from a file. */
  private boolean isReadable(Column column) {
    try {
      var _ = matching(List.of(column), name -> "max(hash(" + name + ")) > 0", call);
      return true;
    } catch (SQLException unreadable) {
      return false;
    }
  }

  /**
   * Leaves out the floats that have a NaN. DuckDB's format may lose its sign, and a filter would
   * find one that it misses in files whose statistics omit it.
   */
  private List<Column> exact(List<Column> columns) throws SQLException {
    List<Column> floats = columns.stream().filter(TableDecoder::isFloat).toList();
    Set<Column> withNan = matching(floats, name -> "bool_or(isnan(" + name + "))", TARGET);
    return columns.stream().filter(column -> !withNan.contains(column)).toList();
  }

  /** Returns the columns for which an aggregate over some rows is true. */
  private Set<Column> matching(List<Column> columns, Function<String, String> ofName, String from)
      throws SQLException {
    Set<Column> matching = new HashSet<>();
    if (!columns.isEmpty()) {
      String select = list(columns, ofName.compose(TableDecoder::name));
      try (Statement statement = stop.statement(connection);
          ResultSet row = statement.executeQuery("SELECT " + select + " FROM " + from)) {
        row.next();
        for (int i = 0; i < columns.size(); i++) {
          if (row.getBoolean(i + 1)) {
            matching.add(columns.get(i));
          }
        }
      }
    }
    return matching;
  }

  private List<Column> describe(String select) throws SQLException {
    List<Column> columns = new ArrayList<>();
    try (Statement statement = stop.statement(connection);
        ResultSet rows = statement.executeQuery("DESCRIBE SELECT " + select + " FROM " + call)) {
      while (rows.next()) {
        columns.add(new Column(rows.getString(1), rows.getString(2)));
      }
    }
    return columns;
  }

  private static boolean isIntegral(Column column) {
    return INTEGRAL.matcher(column.type()).matches();
  }

  private static boolean isFloat(Column column) {
    return FLOATS.contains(column.type());
  }

  private static String name(Column column) {
    return Sql.identifier(column.name());
  }

  private static String list(List<Column> columns, Function<Column, String> text) {
    return columns.stream().map(text).collect(Collectors.joining(", "));
  }
}
