package io.mangonel.planner.iceberg;

import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.LocationProviders;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.PartitionData;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.deletes.BaseDVFileWriter;
import org.apache.iceberg.deletes.PositionDeleteIndex;
import org.apache.iceberg.expressions.Literal;
import org.apache.iceberg.inmemory.InMemoryInputFile;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.LocationProvider;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.OutputFileFactory;
import org.apache.iceberg.io.PositionOutputStream;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.ByteBuffers;
import org.jspecify.annotations.Nullable;

/** Makes an Iceberg table: DuckDB writes its Parquet files, and iceberg-core its metadata. */
public final class IcebergWriter implements TableOperations, FileIO {
  private static final Set<Type.TypeID> MEASURED =
      Set.of(
          Type.TypeID.INTEGER,
          Type.TypeID.LONG,
          Type.TypeID.DECIMAL,
          Type.TypeID.DATE,
          Type.TypeID.TIMESTAMP,
          Type.TypeID.TIMESTAMP_NANO,
          Type.TypeID.STRING,
          Type.TypeID.UUID);

  private final Path directory;
  private final String location;
  private final PlanningConnection duckDb;
  private TableMetadata metadata;
  private int versions;
  private int files;

  /** The metadata names its files below {@code location}, to which the directory may be copied. */
  public IcebergWriter(
      Path directory, String location, Schema schema, int format, PlanningConnection duckDb)
      throws IOException {
    this.directory = directory;
    this.location = location;
    this.duckDb = duckDb;
    Files.createDirectories(directory.resolve("data"));
    metadata =
        TableMetadata.newTableMetadata(
            schema, PartitionSpec.unpartitioned(), location, Map.of("format-version", "" + format));
    commit(metadata, metadata);
  }

  /** Returns a schema of optional columns, each written as a name and a type. */
  public static Schema schema(String... columns) {
    return new Schema(
        IntStream.range(0, columns.length)
            .mapToObj(i -> {
              String[] words = columns[i].split(" ", 2);
              return Types.NestedField.optional(i + 1, words[0], Types.fromTypeName(words[1]));
            })
            .toList());
  }

  public Table table() {
    return new BaseTable(this, "t", _ -> {});
  }

  /** Returns the call that reads the table. */
  public String scan(String options) {
    return "iceberg_scan(" + Sql.literal(location) + options + ")";
  }

  /** Has plans pin slices of manifests, however few the files are. */
  public void slice() {
    table().updateProperties().set("mangonel.plan.max-files", "0").commit();
  }

  public Path local(String file) {
    return Path.of(directory + file.substring(location.length()));
  }

  private String write(String query, List<Types.NestedField> fields) throws SQLException {
    String file = location + "/data/" + ++files + ".parquet";
    duckDb.execute(
        "COPY (%s) TO %s (ROW_GROUP_SIZE 2048%s)"
            .formatted(
                query,
                Sql.literal(local(file).toString()),
                fields.isEmpty() ? "" : ", FIELD_IDS {" + ids(fields) + "}"));
    return file;
  }

  private static String ids(List<Types.NestedField> fields) {
    return fields.stream()
        .map(field ->
            Sql.identifier(field.name())
                + ": "
                + (field.type().isNestedType()
                    ? "{__duckdb_field_id: %s, %s}"
                        .formatted(field.fieldId(), ids(field.type().asNestedType().fields()))
                    : field.fieldId()))
        .collect(Collectors.joining(", "));
  }

  /** Returns the rows of a query, and the NULLs and bounds of its columns of the usual types. */
  private Metrics metrics(String query, List<Types.NestedField> fields) throws SQLException {
    long rows =
        Long.parseLong(duckDb.rows("SELECT count(*) FROM (" + query + ")").getFirst().getFirst());
    Map<Integer, Long> values = new HashMap<>();
    Map<Integer, Long> nulls = new HashMap<>();
    Map<Integer, ByteBuffer> lower = new HashMap<>();
    Map<Integer, ByteBuffer> upper = new HashMap<>();
    for (Types.NestedField field : fields) {
      Type type = field.type();
      if (MEASURED.contains(type.typeId())) {
        var row =
            duckDb
                .rows(
                    "SELECT count(%1$s), min(%1$s)::TEXT, max(%1$s)::TEXT FROM (%2$s)"
                        .formatted(Sql.identifier(field.name()), query))
                .getFirst();
        values.put(field.fieldId(), rows);
        nulls.put(field.fieldId(), rows - Long.parseLong(row.getFirst()));
        if (row.get(1) != null && row.stream().noneMatch(text -> text.endsWith("infinity"))) {
          lower.put(field.fieldId(), bound(type, row.get(1)));
          upper.put(field.fieldId(), bound(type, row.get(2)));
        }
      }
    }
    return new Metrics(rows, null, values, nulls, null, lower, upper);
  }

  private static ByteBuffer bound(Type type, String text) {
    Literal<?> value =
        switch (type.typeId()) {
          case INTEGER, LONG -> Literal.of(Long.parseLong(text));
          case DECIMAL -> Literal.of(new BigDecimal(text));
          case TIMESTAMP, TIMESTAMP_NANO ->
              Literal.of(text.replace(' ', 'T').replaceFirst("(T.*[+-]\\d\\d)$", "$1:00"));
          default -> Literal.of(text);
        };
    return value.to(type).toByteBuffer();
  }

  /** Writes a data file in which these fields have their ids. */
  public DataFile data(String query, List<Types.NestedField> fields, @Nullable Object... partition)
      throws SQLException {
    String file = write(query, fields);
    var values = new PartitionData(metadata.spec().partitionType());
    IntStream.range(0, partition.length).forEach(i -> values.set(i, partition[i]));
    return DataFiles.builder(metadata.spec())
        .withPath(file)
        .withFileSizeInBytes(newInputFile(file).getLength())
        .withPartition(values)
        .withMetrics(metrics(query, fields))
        .build();
  }

  public DataFile append(String query, @Nullable Object... partition) throws SQLException {
    DataFile file = data(query, metadata.schema().columns(), partition);
    table().newAppend().appendFile(file).commit();
    return file;
  }

  /**
   * Writes the positions that a query gives: as a deletion vector in format 3, else as a Parquet
   * file.
   */
  public DeleteFile positions(DataFile data, String query) throws SQLException, IOException {
    PartitionSpec spec = metadata.spec(data.specId());
    if (metadata.formatVersion() < 3) {
      var builder =
          FileMetadata.deleteFileBuilder(spec).ofPositionDeletes().withPartition(data.partition());
      // Every other file applies to its whole partition.
      return deletes(
          files % 2 == 0 ? builder.withReferencedDataFile(data.location()) : builder,
          "SELECT %s AS file_path, p::BIGINT AS pos FROM (%s) t(p) ORDER BY p"
              .formatted(Sql.literal(data.location()), query),
          List.of(MetadataColumns.DELETE_FILE_PATH, MetadataColumns.DELETE_FILE_POS));
    }
    var file = OutputFileFactory.builderFor(table(), 0, ++files).format(FileFormat.PUFFIN).build();
    var writer = new BaseDVFileWriter(file, _ -> PositionDeleteIndex.empty());
    try (writer) {
      for (var row : duckDb.rows(query)) {
        writer.delete(data.location(), Long.parseLong(row.getFirst()), spec, data.partition());
      }
    }
    return writer.result().deleteFiles().getFirst();
  }

  /** Writes equality deletes for the partition of a file, or else for all. */
  public DeleteFile keys(
      @Nullable DataFile beside, String query, List<Types.NestedField> fields, int... ids)
      throws SQLException {
    var builder =
        beside == null
            ? FileMetadata.deleteFileBuilder(metadata.spec(0))
            : FileMetadata.deleteFileBuilder(metadata.spec(beside.specId()))
                .withPartition(beside.partition());
    return deletes(builder.ofEqualityDeletes(ids), query, fields);
  }

  private DeleteFile deletes(
      FileMetadata.Builder builder, String query, List<Types.NestedField> fields)
      throws SQLException {
    String file = write(query, fields);
    return builder
        .withPath(file)
        .withFileSizeInBytes(newInputFile(file).getLength())
        .withMetrics(metrics(query, fields))
        .build();
  }

  /**
   * Writes the manifests again with Avro's own encoding of fixed values, and with equality ids as
   * longs.
   */
  public void rewriteManifestsLikePyIceberg() throws IOException {
    for (ManifestFile manifest : metadata.currentSnapshot().allManifests(this)) {
      byte[] bytes = Files.readAllBytes(local(manifest.path()));
      var values = new GenericDatumWriter<GenericRecord>();
      try (var original = avro(bytes);
          var entries = avro(AvroManifests.readable(bytes, false));
          var out = new DataFileWriter<>(values)) {
        var schema =
            new org.apache.avro.Schema.Parser()
                .parse(
                    original
                        .getSchema()
                        .toString()
                        .replace("\"items\":\"int\"", "\"items\":\"long\""));
        var fixed = org.apache.avro.Schema.createFixed("fixed_2", null, null, 2);
        out.create(schema, local(manifest.path()).toFile());
        for (GenericRecord entry : entries) {
          var partition = (GenericRecord) ((GenericRecord) entry.get("data_file")).get("partition");
          if (partition.get(0) instanceof ByteBuffer value) {
            partition.put(0, new GenericData.Fixed(fixed, ByteBuffers.toByteArray(value)));
          }
          out.append(entry);
        }
      }
    }
  }

  private static DataFileStream<GenericRecord> avro(byte[] bytes) throws IOException {
    return new DataFileStream<>(new ByteArrayInputStream(bytes), new GenericDatumReader<>());
  }

  public void delete(DeleteFile file) {
    table().newRowDelta().addDeletes(file).commit();
  }

  @Override
  public TableMetadata current() {
    return metadata;
  }

  @Override
  public TableMetadata refresh() {
    return metadata;
  }

  @Override
  public void commit(TableMetadata base, TableMetadata next) {
    String file = metadataFileLocation("v" + ++versions + ".metadata.json");
    TableMetadataParser.write(next, newOutputFile(file));
    metadata = TableMetadataParser.read(this, file);
  }

  @Override
  public FileIO io() {
    return this;
  }

  @Override
  public String metadataFileLocation(String name) {
    return location + "/metadata/" + name;
  }

  @Override
  public LocationProvider locationProvider() {
    return LocationProviders.locationsFor(location, Map.of());
  }

  @Override
  public Map<String, String> properties() {
    return Map.of();
  }

  @Override
  public InputFile newInputFile(String file) {
    try {
      return new InMemoryInputFile(file, Files.readAllBytes(local(file)));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public OutputFile newOutputFile(String file) {
    OutputFile local = org.apache.iceberg.Files.localOutput(local(file).toFile());
    return new OutputFile() {
      @Override
      public PositionOutputStream create() {
        return local.create();
      }

      @Override
      public PositionOutputStream createOrOverwrite() {
        return local.createOrOverwrite();
      }

      @Override
      public String location() {
        return file;
      }

      @Override
      public InputFile toInputFile() {
        return newInputFile(file);
      }
    };
  }

  @Override
  public void deleteFile(String file) {
    try {
      Files.deleteIfExists(local(file));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
