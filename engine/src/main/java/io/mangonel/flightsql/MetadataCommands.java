package io.mangonel.flightsql;

import com.google.common.base.Suppliers;
import io.grpc.Context;
import io.mangonel.planner.carrier.ClientType;
import io.mangonel.planner.iceberg.AttachedNames;
import io.mangonel.planner.iceberg.AttachedTable;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.ir.TypeText;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.stage.QueryPlan.ResultColumn;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.QueryService;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.scheduler.query.Submission;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.FlightProducer.ServerStreamListener;
import org.apache.arrow.flight.sql.FlightSqlColumnMetadata;
import org.apache.arrow.flight.sql.FlightSqlProducer.Schemas;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetDbSchemas;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandGetTables;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Lists the catalogues, their schemas, and their views and tables. Statements accept the names that
 * a client builds from these parts.
 */
final class MetadataCommands {
  private static final String VIEW = "VIEW";
  private static final String TEMPORARY = "LOCAL TEMPORARY";
  private static final String TABLE = "TABLE";

  /** A view, or a table of an attached catalogue. */
  private record Listed(
      String catalog, String schema, String name, String type, Supplier<Schema> columns) {}

  private final QueryService queries;
  private final ResultSchemas schemas;
  private final ResultSender sender;
  private final Path defaultDirectory;

  MetadataCommands(
      QueryService queries, ResultSchemas schemas, ResultSender sender, Path defaultDirectory) {
    this.queries = queries;
    this.schemas = schemas;
    this.sender = sender;
    this.defaultDirectory = defaultDirectory;
  }

  void sendCatalogs(ServerStreamListener listener) {
    List<String> names =
        Stream.concat(
                Stream.of(Definition.DATABASE),
                definitions().stream().filter(Definition::isAttached).map(Definition::name))
            .sorted()
            .toList();
    sender.send(
        Schemas.GET_CATALOGS_SCHEMA,
        listener,
        root -> {
          for (int row = 0; row < names.size(); row++) {
            text(root, "catalog_name", row, names.get(row));
          }
          root.setRowCount(names.size());
        });
  }

  void sendSchemas(CommandGetDbSchemas command, ServerStreamListener listener) {
    Predicate<String> wanted =
        command.hasDbSchemaFilterPattern()
            ? like(command.getDbSchemaFilterPattern())
            : name -> true;

    var names = new TreeSet<String>(List.of(Definition.MAIN));
    definitions().stream()
        .filter(each -> each.kind() == DefinitionKind.SCHEMA && !each.isAttached())
        .forEach(each -> names.add(each.name()));
    var catalogs = new TreeMap<>(attached(command.getCatalog(), _ -> false).namespaces());
    catalogs.put(Definition.DATABASE, List.copyOf(names));
    List<List<String>> found =
        catalogs.entrySet().stream()
            .filter(catalog ->
                !command.hasCatalog() || command.getCatalog().equalsIgnoreCase(catalog.getKey()))
            .flatMap(catalog ->
                catalog.getValue().stream()
                    .filter(wanted)
                    .map(schema -> List.of(catalog.getKey(), schema)))
            .toList();
    sender.send(
        Schemas.GET_SCHEMAS_SCHEMA,
        listener,
        root -> {
          for (int row = 0; row < found.size(); row++) {
            text(root, "catalog_name", row, found.get(row).getFirst());
            text(root, "db_schema_name", row, found.get(row).getLast());
          }
          root.setRowCount(found.size());
        });
  }

  void sendTableTypes(ServerStreamListener listener) {
    List<String> types =
        definitions().stream().anyMatch(Definition::isAttached)
            ? List.of(TEMPORARY, TABLE, VIEW)
            : List.of(TEMPORARY, VIEW);
    sender.send(
        Schemas.GET_TABLE_TYPES_SCHEMA,
        listener,
        root -> {
          for (int row = 0; row < types.size(); row++) {
            text(root, "table_type", row, types.get(row));
          }
          root.setRowCount(types.size());
        });
  }

  void sendTables(CommandGetTables command, ServerStreamListener listener) {
    List<Listed> views = wanted(command);
    Schema schema =
        command.getIncludeSchema()
            ? Schemas.GET_TABLES_SCHEMA
            : Schemas.GET_TABLES_SCHEMA_NO_SCHEMA;
    sender.send(
        schema,
        listener,
        root -> {
          for (int row = 0; row < views.size(); row++) {
            Listed view = views.get(row);
            text(root, "catalog_name", row, view.catalog());
            text(root, "db_schema_name", row, view.schema());
            text(root, "table_name", row, view.name());
            text(root, "table_type", row, view.type());
            if (command.getIncludeSchema()) {
              ((VarBinaryVector) root.getVector("table_schema"))
                  .setSafe(row, SchemaBytes.encode(view.columns().get()));
            }
          }
          root.setRowCount(views.size());
        });
  }

  /** There are no keys. */
  void sendNothing(Schema schema, ServerStreamListener listener) {
    sender.send(schema, listener, root -> root.setRowCount(0));
  }

  private static String type(Definition view) {
    return view.temporary() ? TEMPORARY : VIEW;
  }

  private AttachedNames attached(String catalog, Predicate<AttachedTable> described) {
    if (catalog.equalsIgnoreCase(Definition.DATABASE)) {
      return AttachedNames.NONE;
    }
    AttachedNames names = FlightCalls.value(queries.attached(request(""), described));
    // An empty list would tell a client that asks for this catalogue that its table does not exist.
    return FlightCalls.value(
        names
            .failureOf(catalog)
            .<Answer<AttachedNames>>map(Answer.UserFault::new)
            .orElse(new Answer.Ok<>(names)));
  }

  private List<Definition> definitions() {
    return FlightCalls.value(queries.definitions(request("")));
  }

  private StatementRequest request(String sql) {
    return Caller.current().request(StatementCommands.Text.of(sql), defaultDirectory);
  }

  private List<Listed> wanted(CommandGetTables command) {
    Predicate<String> schema =
        command.hasDbSchemaFilterPattern()
            ? like(command.getDbSchemaFilterPattern())
            : name -> true;
    Predicate<String> name =
        command.hasTableNameFilterPattern()
            ? like(command.getTableNameFilterPattern())
            : any -> true;
    List<String> types = command.getTableTypesList();
    Supplier<String> zone =
        Suppliers.memoize(
            () -> FlightCalls.value(queries.describe(request("SELECT 1"))).timeZone());
    Stream<Listed> tables =
        attached(
                command.getCatalog(),
                table ->
                    command.getIncludeSchema()
                        && schema.test(table.namespace())
                        && name.test(table.name()))
            .tables()
            .stream()
            .map(table ->
                new Listed(
                    table.catalog(),
                    table.namespace(),
                    table.name(),
                    TABLE,
                    () -> columns(table, zone.get())));
    Stream<Listed> views =
        definitions().stream()
            .filter(each -> each.kind() == DefinitionKind.VIEW)
            .map(view ->
                new Listed(
                    Definition.DATABASE,
                    view.schema(),
                    view.name(),
                    type(view),
                    () -> columns(view)));
    // An empty name asks for objects without a catalogue, and there are none.
    return Stream.concat(views, tables)
        .filter(
            each -> !command.hasCatalog() || command.getCatalog().equalsIgnoreCase(each.catalog()))
        .filter(each -> types.isEmpty() || types.contains(each.type()))
        .filter(each -> schema.test(each.schema()) && name.test(each.name()))
        .sorted(
            Comparator.comparing(Listed::catalog)
                .thenComparing(Listed::schema)
                .thenComparing(Listed::name)
                .thenComparing(Listed::type))
        .toList();
  }

  /** A view over files that are gone is still listed, without columns. */
  private Schema columns(Definition view) {
    String schema = view.temporary() ? "" : Sql.identifier(view.schema()) + ".";
    String sql = "FROM " + schema + Sql.identifier(view.name());
    if (Context.current().isCancelled()) { // A thousand views take many seconds.
      throw CallStatus.CANCELLED.withDescription("the client has left").toRuntimeException();
    }
    Answer<Submission.Header> described = queries.describe(request(sql));
    if (described instanceof Answer.UserFault) {
      return new Schema(List.of());
    }
    Submission.Header header = FlightCalls.value(described);
    return columns(
        List.of(Definition.DATABASE, view.schema(), view.name()),
        header.columns(),
        header.timeZone());
  }

  private Schema columns(AttachedTable table, String zone) {
    return columns(
        List.of(table.catalog(), table.namespace(), table.name()),
        table.columns().stream()
            .map(column ->
                new ResultColumn(
                    column.name(),
                    column.type(),
                    ClientType.of(TypeText.parse(column.type())).sql()))
            .toList(),
        zone);
  }

  private Schema columns(List<String> table, List<ResultColumn> columns, String zone) {
    List<Field> fields = new ArrayList<>();
    for (ResultColumn column : columns) {
      Field field = schemas.field(column.name(), column.clientType(), zone);
      var type = new FieldType(true, field.getType(), null, metadata(table, column, field));
      fields.add(new Field(column.name(), type, field.getChildren()));
    }
    return new Schema(fields);
  }

  /** Returns the column metadata that drivers show. */
  private static Map<String, String> metadata(
      List<String> table, ResultColumn column, Field field) {
    var metadata =
        new FlightSqlColumnMetadata.Builder()
            .catalogName(table.get(0))
            .schemaName(table.get(1))
            .tableName(table.get(2))
            .typeName(column.type())
            .isAutoIncrement(false)
            .isCaseSensitive(column.type().equals("VARCHAR"))
            .isReadOnly(true)
            .isSearchable(true);
    if (field.getType() instanceof ArrowType.Decimal decimal) {
      metadata.precision(decimal.getPrecision()).scale(decimal.getScale());
    }
    return metadata.build().getMetadataMap();
  }

  /** SQL's LIKE, with a backslash as escape. Names do not know case. */
  static Predicate<String> like(String pattern) {
    // Each part between two % keeps its first match. Backtracking would take exponential time.
    StringBuilder regex = new StringBuilder("(?>");
    boolean afterPercent = false;
    for (var characters = pattern.codePoints().iterator(); characters.hasNext(); ) {
      int c = characters.nextInt();
      if (c == '\\' && characters.hasNext()) {
        regex.append(Pattern.quote(Character.toString(characters.nextInt())));
      } else if (c == '%') {
        // Each part takes a frame of the stack, also an empty one.
        regex.append(afterPercent ? "" : ")(?>.*?");
      } else if (c == '_') {
        regex.append('.');
      } else {
        regex.append(Pattern.quote(Character.toString(c)));
      }
      afterPercent = c == '%';
    }
    Pattern compiled =
        Pattern.compile(
            regex + "\\z)", Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE | Pattern.DOTALL);
    return name -> compiled.matcher(name).matches();
  }

  private static void text(VectorSchemaRoot root, String column, int row, String value) {
    ((VarCharVector) root.getVector(column)).setSafe(row, value.getBytes(StandardCharsets.UTF_8));
  }
}
