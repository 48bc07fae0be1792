package io.mangonel.planner.iceberg;

import static org.apache.iceberg.types.Types.NestedField.optional;

import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.UpdatePartitionSpec;
import org.apache.iceberg.UpdateSchema;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.expressions.Literal;
import org.apache.iceberg.expressions.Term;
import org.apache.iceberg.transforms.Transform;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/**
 * Changes a table by chance, and makes the same changes to a plain table of DuckDB. That one has a
 * column for each field id, and marks rows as gone.
 */
public final class RandomIceberg {
  /** The fields up to this id are never dropped: a unique key, and the sources of partitions. */
  private static final int KEPT = 4;

  private static final Map<String, String> TYPES =
      Map.of(
          "int", "INT", "long", "BIGINT", "string", "VARCHAR", "date", "DATE", "float", "FLOAT",
          "double", "DOUBLE");

  public final IcebergWriter writer;
  private final PlanningConnection duckDb;
  private final Random random;
  private final String model;
  private final boolean byKey;
  private final List<DataFile> files = new ArrayList<>();
  private final Map<String, DeleteFile> vectors = new HashMap<>();
  private long rows;
  private int names;

  /** Even seeds have equality deletes, which not every other reader knows. */
  public RandomIceberg(Path directory, String location, int seed, PlanningConnection duckDb)
      throws IOException, SQLException {
    this.duckDb = duckDb;
    this.random = new Random(seed);
    this.model = "model" + seed;
    this.byKey = seed % 2 == 0;
    var columns =
        new ArrayList<>(
            IcebergWriter.schema(
                    "id long", "k int", "d date", "s string", "x float", "m decimal(9,2)")
                .columns());
    columns.add(optional(7, "point", pair(20)));
    columns.add(optional(8, "items", Types.ListType.ofOptional(10, pair(30))));
    columns.add(
        optional(9, "tags", Types.MapType.ofOptional(11, 12, Types.IntegerType.get(), pair(40))));
    writer = new IcebergWriter(directory, location, new Schema(columns), 1 + seed % 3, duckDb);
    duckDb.execute(
        "CREATE TABLE " + model + " (file TEXT, part TEXT, pos BIGINT, gone BOOL, f1 BIGINT)");
    addColumns();
    writer.table().newAppend().appendFile(newFile()).appendFile(newFile()).commit();
  }

  private static Type pair(int id) {
    return Types.StructType.of(
        optional(id, "a", Types.IntegerType.get()), optional(id + 1, "b", Types.StringType.get()));
  }

  private Schema schema() {
    return writer.current().schema();
  }

  /** Returns the current name of a column. */
  public String name(int id) {
    return schema().findColumnName(id);
  }

  /** Returns the query for the rows that the table must have. */
  public String expected() {
    return select(schema().columns(), "NOT gone");
  }

  private String select(List<NestedField> fields, String condition) {
    return fields.stream()
        .map(field -> value(field) + " AS " + field.name())
        .collect(
            Collectors.joining(
                ", ", "SELECT ", " FROM " + model + " WHERE " + condition + " ORDER BY f1"));
  }

  private static String value(NestedField field) {
    String column = "f" + field.fieldId();
    if (field.type().isPrimitiveType()) {
      String type = field.type().toString();
      return type.equals("date")
          ? "DATE '1970-01-01' + " + column
          : column + "::" + TYPES.getOrDefault(type, type);
    }
    List<NestedField> parts = field.type().asNestedType().fields();
    String value =
        field.type().isListType()
            ? "[" + value(parts.getFirst()) + ", NULL]"
            : field.type().isMapType()
                ? "MAP {7: " + value(parts.getLast()) + "}"
                : parts.stream()
                    .map(part -> part.name() + ": " + value(part))
                    .collect(Collectors.joining(", ", "{", "}"));
    return "CASE WHEN " + column + " IS NOT NULL THEN " + value + " END";
  }

  private List<NestedField> fields() {
    return List.copyOf(new TreeMap<>(TypeUtil.indexById(schema().asStruct())).values());
  }

  private void addColumns() throws SQLException {
    for (NestedField field : fields()) {
      duckDb.execute(
          "ALTER TABLE %s ADD COLUMN IF NOT EXISTS f%s INT DEFAULT %s"
              .formatted(model, field.fieldId(), field.initialDefault()));
    }
  }

  private <T> T oneOf(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  public void step() throws SQLException, IOException {
    Table table = writer.table();
    int format = writer.current().formatVersion();
    int choice = random.nextInt(format == 1 ? 12 : 20);
    if (choice < 4 || files.size() < 2) {
      table.newAppend().appendFile(newFile()).commit();
    } else if (choice < 8) {
      changeColumn();
      changeColumn();
    } else if (choice < 10) {
      changePartitions();
    } else if (choice == 10) {
      DataFile gone = files.remove(random.nextInt(files.size()));
      remove("file = " + Sql.literal(gone.location()));
      table.newOverwrite().deleteFile(gone).addFile(newFile()).commit();
    } else if (choice == 11) {
      table
          .updateProperties()
          .set("format-version", "" + Math.min(3, format + random.nextInt(2)))
          .commit();
      table.rewriteManifests().clusterBy(_ -> 1).commit();
    } else {
      RowDelta delta =
          table.newRowDelta().validateFromSnapshot(table.currentSnapshot().snapshotId());
      if (byKey && random.nextBoolean()) {
        deleteKeys(delta);
      } else {
        deletePositions(delta);
      }
      // This is an update: the deletes of a commit do not apply to its own rows.
      (random.nextBoolean() ? delta.addRows(newFile()) : delta).commit();
    }
  }

  private DataFile newFile() throws SQLException {
    Integer k = random.nextInt(5) == 0 ? null : random.nextInt(3);
    int day = random.nextInt(90) - 30;
    int text = 10 + random.nextInt(25);
    int count = random.nextInt(4) == 0 ? 5_000 : 40;
    String others =
        fields().stream()
            .map(NestedField::fieldId)
            .filter(id -> id > KEPT)
            .map(id -> ", nullif(hash(f1, " + id + ") % 11, 0) AS f" + id)
            .collect(Collectors.joining());
    duckDb.execute(
        """
        INSERT INTO %s BY NAME SELECT pos, false AS gone, pos + %s AS f1, %s AS f2, %s AS f3, %s AS f4%s
        FROM range(%s) t(pos)\
        """
            .formatted(model, rows, k, day, text, others, count));
    rows += count;
    List<PartitionField> parts = writer.current().spec().fields();
    @Nullable Object[] partition = new @Nullable Object[parts.size()];
    var stored = new ArrayList<>(schema().columns());
    for (int i = 0; i < partition.length; i++) {
      PartitionField part = parts.get(i);
      Type type = schema().findType(part.sourceId());
      Object source =
          switch (part.sourceId()) {
            case 2 -> k == null ? null : Literal.of(k).to(type).value();
            case 3 -> day;
            default -> "" + text;
          };
      @SuppressWarnings("unchecked")
      var transform = (Transform<Object, Object>) part.transform();
      partition[i] = source == null ? null : transform.bind(type).apply(source);
      if (transform.isIdentity() && random.nextBoolean()) {
        stored.remove(schema().findField(part.sourceId()));
      }
    }
    DataFile file = writer.data(select(stored, "file IS NULL"), stored, partition);
    duckDb.execute(
        "UPDATE %s SET file = %s, part = '%s' WHERE file IS NULL"
            .formatted(
                model, Sql.literal(file.location()), file.specId() + Arrays.toString(partition)));
    files.add(file);
    return file;
  }

  private void remove(String condition) throws SQLException {
    duckDb.execute("UPDATE " + model + " SET gone = true WHERE " + condition);
  }

  private void deletePositions(RowDelta delta) throws SQLException, IOException {
    DataFile file = oneOf(files);
    String inFile = "file = " + Sql.literal(file.location());
    String some = inFile + " AND pos % 7 = " + random.nextInt(7);
    remove(some);
    boolean vector = writer.current().formatVersion() == 3;
    DeleteFile deletes =
        writer.positions(
            file, "SELECT pos FROM " + model + " WHERE " + (vector ? inFile + " AND gone" : some));
    delta.addDeletes(deletes);
    if (vector) {
      Optional.ofNullable(vectors.put(file.location(), deletes)).ifPresent(delta::removeDeletes);
    }
  }

  private void deleteKeys(RowDelta delta) throws SQLException {
    List<NestedField> possible =
        fields().stream()
            .filter(field ->
                field.type().isPrimitiveType()
                    && schema().accessorForField(field.fieldId()) != null
                    && !List.of("float", "double").contains(field.type().toString()))
            .toList();
    Set<Integer> ids = new TreeSet<>(List.of(oneOf(possible).fieldId(), oneOf(possible).fieldId()));
    DataFile file = oneOf(files);
    boolean everywhere =
        random.nextBoolean() || writer.current().spec(file.specId()).isUnpartitioned();
    String some = "file = " + Sql.literal(file.location()) + " AND pos < 3";
    List<NestedField> stored =
        (random.nextBoolean() ? schema() : TypeUtil.select(schema(), ids)).columns();
    delta.addDeletes(
        writer.keys(
            everywhere ? null : file,
            select(stored, some),
            stored,
            ids.stream().mapToInt(id -> id).toArray()));
    String key =
        ids.stream()
            .map(id -> name(id).contains(".") ? "f7 * 0 + f" + id : "f" + id)
            .collect(Collectors.joining(", ", "[", "]::TEXT" + (everywhere ? "" : " || part")));
    remove("(%1$s) IN (SELECT %1$s FROM %2$s WHERE %3$s)".formatted(key, model, some));
  }

  private void changeColumn() throws SQLException {
    NestedField field =
        oneOf(
            fields().stream()
                .filter(each -> !List.of("element", "key", "value").contains(each.name()))
                .toList());
    String name = name(field.fieldId());
    String parent = name.contains(".") ? name.substring(0, name.lastIndexOf('.')) : null;
    UpdateSchema update = writer.table().updateSchema();
    Literal<Integer> initial =
        writer.current().formatVersion() == 3 && random.nextBoolean() ? Literal.of(42) : null;
    Map<String, String> wider =
        Map.of("int", "long", "float", "double", "decimal(9, 2)", "decimal(20,2)");
    switch (random.nextInt(5)) {
      case 0 -> update.renameColumn(name, "c" + names++);
      case 1 -> update.moveFirst(name);
      case 2 -> update.addColumn(parent, "c" + names++, Types.IntegerType.get(), null, initial);
      case 3 ->
          Optional.ofNullable(wider.get(field.type().toString()))
              .ifPresent(type -> update.updateColumn(name, Types.fromPrimitiveString(type)));
      default -> {
        if (field.fieldId() > KEPT) {
          update
              .deleteColumn(name)
              .addColumn(parent, field.name(), Types.IntegerType.get(), null, initial);
        }
      }
    }
    update.commit();
    addColumns();
  }

  private void changePartitions() {
    int source = 2 + random.nextInt(3);
    UpdatePartitionSpec update = writer.table().updateSpec();
    writer.current().spec().getFieldsBySourceId(source).stream()
        .filter(field -> !field.transform().isVoid())
        .findAny()
        .ifPresentOrElse(
            field -> update.removeField(field.name()),
            () ->
                update.addField(
                    "p" + names++,
                    oneOf(
                        List.<Term>of(
                            Expressions.ref(name(source)),
                            Expressions.bucket(name(source), 4),
                            source == 3
                                ? Expressions.month(name(source))
                                : Expressions.truncate(name(source), 1)))));
    update.commit();
  }
}
