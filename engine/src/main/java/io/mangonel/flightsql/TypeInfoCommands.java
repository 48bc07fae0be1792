package io.mangonel.flightsql;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.apache.arrow.flight.FlightProducer.ServerStreamListener;
import org.apache.arrow.flight.sql.FlightSqlProducer.Schemas;
import org.apache.arrow.flight.sql.impl.FlightSql;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetXdbcTypeInfo;
import org.apache.arrow.flight.sql.impl.FlightSql.Searchable;
import org.apache.arrow.flight.sql.impl.FlightSql.XdbcDataType;
import org.apache.arrow.flight.sql.impl.FlightSql.XdbcDatetimeSubcode;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.jspecify.annotations.Nullable;

/** DuckDB's types, as FlightSql.proto describes them at {@code CommandGetXdbcTypeInfo}. */
final class TypeInfoCommands {
  private static final int TEXT_LENGTH_MAX = Integer.MAX_VALUE;

  private static final int DECIMAL_RADIX = 10;
  private static final int BINARY_RADIX = 2;
  private static final int SECOND_FRACTION_DIGITS = 6;

  /** An interval counts its months and days in 32 bits. */
  private static final int INTERVAL_DIGITS = 10;

  /**
   * @param size decimal digits of an exact number, bits of an approximate one, else characters
   * @param subcode is null except for dates, times and intervals
   */
  private record Row(
      String name,
      XdbcDataType type,
      @Nullable Integer size,
      @Nullable XdbcDatetimeSubcode subcode) {}

  private static final List<Row> ROWS =
      List.of(
          new Row("BOOLEAN", XdbcDataType.XDBC_BIT, 1, null),
          new Row("TINYINT", XdbcDataType.XDBC_TINYINT, 3, null),
          new Row("UTINYINT", XdbcDataType.XDBC_TINYINT, 3, null),
          new Row("SMALLINT", XdbcDataType.XDBC_SMALLINT, 5, null),
          new Row("USMALLINT", XdbcDataType.XDBC_SMALLINT, 5, null),
          new Row("INTEGER", XdbcDataType.XDBC_INTEGER, 10, null),
          new Row("UINTEGER", XdbcDataType.XDBC_INTEGER, 10, null),
          new Row("BIGINT", XdbcDataType.XDBC_BIGINT, 19, null),
          new Row("UBIGINT", XdbcDataType.XDBC_BIGINT, 20, null),
          new Row("HUGEINT", XdbcDataType.XDBC_DECIMAL, 38, null),
          new Row("DECIMAL", XdbcDataType.XDBC_DECIMAL, 38, null),
          new Row("FLOAT", XdbcDataType.XDBC_REAL, 24, null),
          new Row("DOUBLE", XdbcDataType.XDBC_DOUBLE, 53, null),
          new Row("BLOB", XdbcDataType.XDBC_VARBINARY, TEXT_LENGTH_MAX, null),
          new Row("VARCHAR", XdbcDataType.XDBC_VARCHAR, TEXT_LENGTH_MAX, null),
          new Row("UUID", XdbcDataType.XDBC_VARCHAR, 36, null),
          new Row("ENUM", XdbcDataType.XDBC_VARCHAR, TEXT_LENGTH_MAX, null),
          new Row("BIT", XdbcDataType.XDBC_VARCHAR, TEXT_LENGTH_MAX, null),
          new Row("DATE", XdbcDataType.XDBC_DATE, 10, XdbcDatetimeSubcode.XDBC_SUBCODE_DATE),
          new Row("TIME", XdbcDataType.XDBC_TIME, 15, XdbcDatetimeSubcode.XDBC_SUBCODE_TIME),
          new Row(
              "TIMESTAMP",
              XdbcDataType.XDBC_TIMESTAMP,
              26,
              XdbcDatetimeSubcode.XDBC_SUBCODE_TIMESTAMP),
          new Row(
              "TIMESTAMP WITH TIME ZONE",
              XdbcDataType.XDBC_TIMESTAMP,
              32,
              XdbcDatetimeSubcode.XDBC_SUBCODE_TIMESTAMP_WITH_TIMEZONE),
          new Row(
              "INTERVAL",
              XdbcDataType.XDBC_INTERVAL,
              null,
              XdbcDatetimeSubcode.XDBC_SUBCODE_UNKNOWN),
          new Row("LIST", XdbcDataType.XDBC_UNKNOWN_TYPE, null, null),
          new Row("STRUCT", XdbcDataType.XDBC_UNKNOWN_TYPE, null, null),
          new Row("MAP", XdbcDataType.XDBC_UNKNOWN_TYPE, null, null));

  private final ResultSender sender;

  TypeInfoCommands(ResultSender sender) {
    this.sender = sender;
  }

  void send(CommandGetXdbcTypeInfo command, ServerStreamListener listener) {
    List<Row> wanted =
        ROWS.stream()
            .filter(row -> !command.hasDataType() || command.getDataType() == row.type.getNumber())
            .sorted(
                Comparator.comparingInt((Row row) -> row.type.getNumber()).thenComparing(Row::name))
            .toList();
    sender.send(
        Schemas.GET_TYPE_INFO_SCHEMA,
        listener,
        root -> {
          for (int i = 0; i < wanted.size(); i++) {
            fill(root, i, wanted.get(i));
          }
          root.setRowCount(wanted.size());
        });
  }

  private static void fill(VectorSchemaRoot root, int at, Row row) {
    text(root, "type_name", at, row.name);
    number(root, "data_type", at, row.type.getNumber());
    number(root, "sql_data_type", at, row.type.getNumber());
    if (row.size != null) {
      number(root, "column_size", at, row.size);
    }
    if (row.subcode != null) {
      number(root, "datetime_subcode", at, row.subcode.getNumber());
    }
    boolean characters = row.name.equals("VARCHAR") || row.name.equals("ENUM");
    number(root, "nullable", at, FlightSql.Nullable.NULLABILITY_NULLABLE_VALUE);
    flag(root, "case_sensitive", at, characters);
    number(
        root,
        "searchable",
        at,
        characters ? Searchable.SEARCHABLE_FULL_VALUE : Searchable.SEARCHABLE_BASIC_VALUE);
    flag(root, "fixed_prec_scale", at, false);
    switch (row.type) {
      case XDBC_TINYINT, XDBC_SMALLINT, XDBC_INTEGER, XDBC_BIGINT, XDBC_DECIMAL ->
          exactNumber(root, at, row);
      case XDBC_REAL, XDBC_DOUBLE -> numeric(root, at, row, BINARY_RADIX);
      case XDBC_VARCHAR, XDBC_VARBINARY -> quoted(root, at, "'");
      case XDBC_DATE, XDBC_TIME, XDBC_TIMESTAMP -> {
        quoted(root, at, row.name + " '");
        number(root, "sql_data_type", at, XdbcDataType.XDBC_DATETIME_VALUE);
        if (row.type != XdbcDataType.XDBC_DATE) {
          scale(root, at, SECOND_FRACTION_DIGITS, SECOND_FRACTION_DIGITS);
        }
      }
      case XDBC_INTERVAL -> {
        quoted(root, at, row.name + " '");
        number(root, "interval_precision", at, INTERVAL_DIGITS);
      }
      default -> {}
    }
  }

  private static void exactNumber(VectorSchemaRoot root, int at, Row row) {
    numeric(root, at, row, DECIMAL_RADIX);
    boolean decimal = row.name.equals("DECIMAL");
    scale(root, at, 0, decimal ? Objects.requireNonNull(row.size) : 0);
    if (decimal) {
      var parameters = (ListVector) root.getVector("create_params");
      var names = (VarCharVector) parameters.getDataVector();
      int first = parameters.startNewValue(at);
      names.setSafe(first, "precision".getBytes(StandardCharsets.UTF_8));
      names.setSafe(first + 1, "scale".getBytes(StandardCharsets.UTF_8));
      parameters.endValue(at, 2);
    }
  }

  private static void numeric(VectorSchemaRoot root, int at, Row row, int radix) {
    number(root, "num_prec_radix", at, radix);
    flag(root, "unsigned_attribute", at, row.name.startsWith("U"));
    flag(root, "auto_increment", at, false);
  }

  private static void scale(VectorSchemaRoot root, int at, int minimum, int maximum) {
    number(root, "minimum_scale", at, minimum);
    number(root, "maximum_scale", at, maximum);
  }

  private static void quoted(VectorSchemaRoot root, int at, String prefix) {
    text(root, "literal_prefix", at, prefix);
    text(root, "literal_suffix", at, "'");
  }

  private static void text(VectorSchemaRoot root, String column, int row, String value) {
    ((VarCharVector) root.getVector(column)).setSafe(row, value.getBytes(StandardCharsets.UTF_8));
  }

  private static void number(VectorSchemaRoot root, String column, int row, int value) {
    ((IntVector) root.getVector(column)).setSafe(row, value);
  }

  private static void flag(VectorSchemaRoot root, String column, int row, boolean value) {
    ((BitVector) root.getVector(column)).setSafe(row, value ? 1 : 0);
  }
}
