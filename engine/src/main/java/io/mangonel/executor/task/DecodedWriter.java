package io.mangonel.executor.task;

import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.ir.TypeText;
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

/** Writes a decoded table to a database file of DuckDB's, in the order of its rows. */
record DecodedWriter(Connection connection, TaskStop stop) {
  static final String TABLE = "main.decoded";

  /** Of a wider table, only the columns that tasks have read are decoded. */
  static final int ALL_COLUMNS_MAX = 64;

  private static final String TARGET = "target." + TABLE;

  /** The types that DuckDB stores as integers. */
  private static final Pattern INTEGRAL =
      Pattern.compile(
          "BOOLEAN|U?(TINYINT|SMALLINT|INTEGER|BIGINT)|DECIMAL\\(\\d+,\\d+\\)|UUID|DATE|TIME(_NS)?"
              + "|TIMESTAMP(_NS|_MS|_S|TZ_NS| WITH TIME ZONE)?");

  private static final Set<String> FLOATS = Set.of("FLOAT", "DOUBLE");
  private static final String TEXT = "VARCHAR";

  private static final int SAMPLED_ROWS = 20_000;

  /** Returns whether a type is a number, a time or a text that a table keeps exactly. */
  static boolean isPlain(String type) {
    return INTEGRAL.matcher(type).matches() || FLOATS.contains(type) || type.equals(TEXT);
  }

  /**
   * @param settings the SET statements under which the files are read
   */
  void open(Path file, List<String> settings) throws SQLException {
    for (String setting : settings) {
      execute(setting);
    }
    execute(
        "ATTACH %s AS target (STORAGE_VERSION 'latest', RECOVERY_MODE 'no_wal_writes')"
            .formatted(Sql.literal(file.toString())));
  }

  void execute(String sql) throws SQLException {
    stop.execute(connection, sql);
  }

  /**
   * @param varied what {@link #variedTexts} has found
   */
  void create(List<Column> columns, Set<Column> varied) throws SQLException {
    execute(
        "CREATE OR REPLACE TABLE %s (%s)"
            .formatted(
                TARGET, list(columns, column -> definition(column, varied.contains(column)))));
  }

  /**
   * Naming the method saves a third of the time for integers. Varied texts that are compressed read
   * no quicker than Parquet.
   */
  private static String definition(Column column, boolean varied) {
    String method =
        varied ? "uncompressed" : INTEGRAL.matcher(column.type()).matches() ? "bitpacking" : "";
    return name(column)
        + " "
        + column.type()
        + (method.isEmpty() ? "" : " USING COMPRESSION " + method);
  }

  void insert(String values, String from) throws SQLException {
    execute("INSERT INTO %s SELECT %s FROM %s".formatted(TARGET, values, from));
  }

  /**
   * Completes the file, and returns those of its columns that answer as their files do.
   *
   * <p>DuckDB's format may lose the sign of a NaN, and a filter would find one that it misses in
   * Parquet files whose statistics omit it. The statistics of times begin at finite limits, which
   * {@code min} and {@code max} give as their answer if all values lie beyond them.
   */
  List<Column> finish(List<Column> columns) throws SQLException {
    execute("CHECKPOINT target");
    Function<Column, Optional<String>> test =
        column -> isInexact(name(column), TypeText.parse(column.type()));
    Set<Column> inexact =
        matching(
            columns.stream().filter(column -> test.apply(column).isPresent()).toList(),
            column -> "bool_or(" + test.apply(column).orElseThrow() + ")",
            TARGET);
    return columns.stream().filter(column -> !inexact.contains(column)).toList();
  }

  /** Returns a condition, or empty if the type has neither floats nor times. */
  private static Optional<String> isInexact(String value, DataType type) {
    return switch (type) {
      case DataType.ListOf(var element) ->
          isInexact("e", element)
              .map(test -> "list_bool_or(list_transform(%s, lambda e: %s))".formatted(value, test));
      case DataType.MapOf(var _, var values) ->
          isInexact("map_values(" + value + ")", new DataType.ListOf(values));
      case DataType.Struct(var fields) ->
          fields.stream()
              .flatMap(field ->
                  isInexact(
                      "struct_extract(%s, %s)".formatted(value, Sql.literal(field.name())),
                      field.type())
                      .stream())
              .reduce((one, other) -> one + " OR " + other);
      default -> isInexactScalar(value, type.sql());
    };
  }

  private static Optional<String> isInexactScalar(String value, String type) {
    if (type.equals("DATE") || type.startsWith("TIMESTAMP")) {
      String lowest =
          type.equals("DATE")
              ? "5877642-06-26 (BC)"
              : type.endsWith("_NS") ? "1677-09-22 00:00:00+00" : "290309-12-24 (BC)";
      return Optional.of(value + " = 'infinity' OR " + value + " < " + Sql.literal(lowest));
    }
    return Optional.of("isnan(" + value + ")").filter(_ -> FLOATS.contains(type));
  }

  long rows() throws SQLException {
    try (Statement statement = stop.statement(connection);
        ResultSet count = statement.executeQuery("SELECT count(*) FROM " + TARGET)) {
      count.next();
      return count.getLong(1);
    }
  }

  /** Returns the texts whose first values hardly repeat. */
  Set<Column> variedTexts(List<Column> columns, String from) throws SQLException {
    return matching(
        columns.stream().filter(column -> column.type().equals(TEXT)).toList(),
        column -> "approx_count_distinct(" + name(column) + ") * 2 > count(*)",
        "(FROM " + from + " LIMIT " + SAMPLED_ROWS + ")");
  }

  /** Returns the columns for which an aggregate over some rows is true. */
  Set<Column> matching(List<Column> columns, Function<Column, String> aggregate, String from)
      throws SQLException {
    Set<Column> matching = new HashSet<>();
    if (!columns.isEmpty()) {
      String select = list(columns, aggregate);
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

  List<Column> describe(String select, String from) throws SQLException {
    List<Column> columns = new ArrayList<>();
    try (Statement statement = stop.statement(connection);
        ResultSet rows = statement.executeQuery("DESCRIBE SELECT " + select + " FROM " + from)) {
      while (rows.next()) {
        columns.add(new Column(rows.getString(1), rows.getString(2)));
      }
    }
    return columns;
  }

  static String name(Column column) {
    return Sql.identifier(column.name());
  }

  static String list(List<Column> columns, Function<Column, String> text) {
    return columns.stream().map(text).collect(Collectors.joining(", "));
  }
}
