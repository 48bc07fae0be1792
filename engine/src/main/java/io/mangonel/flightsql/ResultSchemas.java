package io.mangonel.flightsql;

import io.mangonel.planner.database.HelperDatabases;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.QueryPlan.ResultColumn;
import io.mangonel.scheduler.query.Submission;
import io.mangonel.wire.ResultNotices;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.arrow.flight.sql.FlightSqlColumnMetadata;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.ipc.ArrowReader;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.arrow.vector.types.pojo.Schema;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBResultSet;

/**
 * The Arrow schema of an answer, known before there is a row: DuckDB exports an empty relation of
 * the same types in the same time zone. Every field is nullable and only a decimal has metadata.
 */
final class ResultSchemas implements AutoCloseable {
  /** Any will do where none is shown, and where only the layout counts. */
  private static final String NO_MATTER = "UTC";

  /** A type whose name contains one of these has its time zone in its Arrow type. */
  private static final List<String> ZONED = List.of("TIMESTAMP WITH TIME ZONE", "TIMESTAMPTZ");

  private final BufferAllocator allocator;
  private final DuckDBConnection connection;
  private String timeZone = "";
  private final Map<Zoned, Field> byType =
      new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Zoned, Field> eldest) {
          return size() > FlightSqlLimits.CACHED_TYPES_MAX;
        }
      };

  /** A type in a zone. */
  private record Zoned(String type, String timeZone) {}

  ResultSchemas(BufferAllocator allocator) {
    this.allocator = allocator;
    try {
      connection = HelperDatabases.open(new Properties());
      try (Statement statement = connection.createStatement()) {
        // Without a login, a client can write any text into the types of a handle.
        statement.execute("SET autoinstall_known_extensions = false");
        statement.execute("SET autoload_known_extensions = false");
        statement.execute("SET temp_directory = ''");
        statement.execute("SET enable_external_access = false");
      }
    } catch (SQLException e) {
      throw new IllegalStateException("cannot open the DuckDB that knows Arrow types", e);
    }
  }

  Schema of(Submission.Header header) {
    return ResultNotices.add(of(header.columns(), header.timeZone()), header.notices());
  }

  Schema of(List<ResultColumn> columns, String timeZone) {
    List<Field> fields = new ArrayList<>();
    for (ResultColumn column : columns) {
      fields.add(withDigits(field(column.name(), column.clientType(), timeZone)));
    }
    return new Schema(fields);
  }

  /** The JDBC driver reports a precision and scale of 0 unless the metadata repeats them. */
  private static Field withDigits(Field field) {
    if (!(field.getType() instanceof ArrowType.Decimal decimal)) {
      return field;
    }
    var digits =
        new FlightSqlColumnMetadata.Builder()
            .precision(decimal.getPrecision())
            .scale(decimal.getScale())
            .build();
    return new Field(
        field.getName(), new FieldType(true, decimal, null, digits.getMetadataMap()), List.of());
  }

  /**
   * @param clientType a type that clients can be told
   */
  Field field(String name, String clientType, String timeZone) {
    boolean zoned = ZONED.stream().anyMatch(clientType::contains);
    Field field = field(new Zoned(clientType, zoned ? timeZone : NO_MATTER));
    return new Field(name, field.getFieldType(), field.getChildren());
  }

  /** Returns a field for a use in which the time zone does not matter. */
  Field field(String name, String clientType) {
    return field(name, clientType, NO_MATTER);
  }

  /**
   * Returns the field that describes a parameter. The JDBC driver always sends milliseconds, and an
   * instant as its local time, so the field has that unit and the session's zone applies.
   */
  Field parameter(String name, String clientType) {
    Field field = field(name, clientType);
    ArrowType type =
        switch (field.getType()) {
          case ArrowType.Timestamp _ -> new ArrowType.Timestamp(TimeUnit.MILLISECOND, null);
          case ArrowType.Time _ -> new ArrowType.Time(TimeUnit.MILLISECOND, Integer.SIZE);
          case ArrowType other -> other;
        };
    return new Field(name, new FieldType(true, type, null), field.getChildren());
  }

  /** The zone of the first timestamp that has one; any when there is none. */
  static String timeZone(List<Field> fields) {
    return firstZone(fields).orElse(NO_MATTER);
  }

  private static Optional<String> firstZone(List<Field> fields) {
    return fields.stream()
        .flatMap(field ->
            field.getType() instanceof ArrowType.Timestamp timestamp
                ? Stream.ofNullable(timestamp.getTimezone())
                : firstZone(field.getChildren()).stream())
        .findFirst();
  }

  private synchronized Field field(Zoned type) {
    Field known = byType.get(type);
    if (known == null) {
      known = export(type);
      byType.put(type, known);
    }
    return known;
  }

  private Field export(Zoned zoned) {
    String type = zoned.type();
    try (Statement statement = connection.createStatement()) {
      if (!timeZone.equals(zoned.timeZone())) {
        statement.execute(EngineSettings.setStatement(SessionSettings.TIME_ZONE, zoned.timeZone()));
        timeZone = zoned.timeZone();
      }
    } catch (SQLException e) {
      throw new IllegalStateException("DuckDB has no time zone " + zoned.timeZone(), e);
    }
    try (Statement statement = connection.createStatement();
        DuckDBResultSet rows =
            statement
                .executeQuery("SELECT CAST(NULL AS " + type + ") AS c WHERE false")
                .unwrap(DuckDBResultSet.class);
        ArrowReader reader = (ArrowReader) rows.arrowExportStream(allocator, 1)) {
      return normalized(reader.getVectorSchemaRoot().getSchema().getFields().getFirst(), true);
    } catch (SQLException | IOException e) {
      throw new IllegalStateException("DuckDB has no Arrow form of " + type, e);
    }
  }

  private static Field normalized(Field field, boolean nullable) {
    // The parts of a map are not nullable by definition.
    boolean nullableParts = !(field.getType() instanceof ArrowType.Map);
    List<Field> children =
        field.getChildren().stream()
            .map(child -> normalized(child, nullableParts && child.isNullable()))
            .toList();
    return new Field(field.getName(), new FieldType(nullable, field.getType(), null), children);
  }

  private static ArrowType withoutZone(ArrowType type) {
    return type instanceof ArrowType.Timestamp timestamp && timestamp.getTimezone() != null
        ? new ArrowType.Timestamp(timestamp.getUnit(), NO_MATTER)
        : type;
  }

  /**
   * Whether vectors of {@code actual} can be read as {@code promised}: names and time zones do not
   * matter.
   */
  static boolean sameLayout(List<Field> promised, List<Field> actual) {
    if (promised.size() != actual.size()) {
      return false;
    }
    for (int i = 0; i < promised.size(); i++) {
      Field left = promised.get(i);
      Field right = actual.get(i);
      if (right.getDictionary() != null
          || !withoutZone(left.getType()).equals(withoutZone(right.getType()))
          || !sameLayout(left.getChildren(), right.getChildren())) {
        return false;
      }
    }
    return true;
  }

  @Override
  public synchronized void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      throw new IllegalStateException("cannot close the DuckDB that knows Arrow types", e);
    }
  }
}
