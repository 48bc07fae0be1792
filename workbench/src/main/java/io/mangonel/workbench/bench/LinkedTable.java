package io.mangonel.workbench.bench;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.Metrics;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.expressions.Literal;
import org.apache.iceberg.types.Types;

/**
 * An Iceberg or Delta table of many files, which are hard links to a few. It is partitioned by
 * {@code c0}, and its other columns count the rows of a file. Names and bounds are random, so that
 * the metadata does not compress too well.
 */
record LinkedTable(Path directory, int files, int columns) {
  static final long FILE_ROWS = 100;
  static final int PARTITION_FILES = 1_000;
  private static final int MANIFEST_FILES = 10_000;
  private static final int BOUND_MAX = 100_000;

  void writeFiles() throws IOException, SQLException {
    Files.createDirectories(path(0).getParent());
    String values =
        IntStream.range(1, columns).mapToObj(c -> "i AS c" + c).collect(Collectors.joining(", "));
    try (var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      duckDb.execute(
          "COPY (SELECT %s FROM range(%s) t(i)) TO %s"
              .formatted(values, FILE_ROWS, Sql.literal(path(0).toString())));
    }
    Path original = path(0);
    for (int file = 1; file < files; file++) {
      if (file % PARTITION_FILES == 0) {
        Files.createDirectories(path(file).getParent());
        original = Files.copy(original, path(file));
      } else {
        Files.createLink(path(file), original);
      }
    }
  }

  private Path path(int file) {
    return directory.resolve(name(file));
  }

  private static String name(int file) {
    var random = new SplittableRandom(file);
    return "data/c0="
        + file / PARTITION_FILES
        + "/"
        + new UUID(random.nextLong(), random.nextLong())
        + ".parquet";
  }

  /** The upper bound of {@code c1} grows with the files, so that a filter can prune by it. */
  private static long upperBound(int file, int column, SplittableRandom random) {
    return FILE_ROWS + (column == 1 ? file : random.nextInt(BOUND_MAX));
  }

  /** Writes the metadata, and returns the call that reads the table. */
  String writeIceberg() throws IOException {
    var fields =
        IntStream.range(0, columns)
            .mapToObj(c -> Types.NestedField.optional(c + 1, "c" + c, Types.LongType.get()))
            .toList();
    Table table = LocalIceberg.create(directory, new Schema(fields));
    table.updateSpec().addField("c0").commit();
    table.updateProperties().set(TableProperties.MANIFEST_COMPRESSION_LEVEL, "1").commit();
    var random = new SplittableRandom(0);
    long bytes = Files.size(path(0));
    var builder = DataFiles.builder(table.spec()).withFileSizeInBytes(bytes);
    for (int first = 0; first < files; first += MANIFEST_FILES) {
      AppendFiles append = table.newFastAppend();
      for (int file = first; file < Math.min(files, first + MANIFEST_FILES); file++) {
        append.appendFile(
            builder
                .withPath(path(file).toString())
                .withPartitionPath("c0=" + file / PARTITION_FILES)
                .withMetrics(metrics(file, bytes, random))
                .build());
      }
      append.commit();
    }
    return "iceberg_scan(" + Sql.literal(directory.toString()) + ")";
  }

  private Metrics metrics(int file, long bytes, SplittableRandom random) {
    Map<Integer, Long> sizes = new HashMap<>();
    Map<Integer, Long> values = new HashMap<>();
    Map<Integer, Long> nulls = new HashMap<>();
    Map<Integer, ByteBuffer> lower = new HashMap<>();
    Map<Integer, ByteBuffer> upper = new HashMap<>();
    for (int column = 1; column < columns; column++) {
      int id = column + 1;
      sizes.put(id, bytes / columns);
      values.put(id, FILE_ROWS);
      nulls.put(id, 0L);
      lower.put(id, Literal.of(0L).toByteBuffer());
      upper.put(id, Literal.of(upperBound(file, column, random)).toByteBuffer());
    }
    return new Metrics(FILE_ROWS, sizes, values, nulls, null, lower, upper);
  }

  /** Writes a log of one commit, and returns the call that reads the table. */
  String writeDelta() throws IOException {
    ObjectNode schema = object().put("type", "struct");
    for (int column = 0; column < columns; column++) {
      schema
          .withArrayProperty("fields")
          .addObject()
          .put("name", "c" + column)
          .put("type", "long")
          .put("nullable", true)
          .putObject("metadata");
    }
    ObjectNode metadata = object().put("id", "bench").put("schemaString", schema.toString());
    metadata.putObject("format").put("provider", "parquet").putObject("options");
    metadata.putArray("partitionColumns").add("c0");
    metadata.putObject("configuration");
    var random = new SplittableRandom(0);
    long bytes = Files.size(path(0));
    Path log = Files.createDirectories(directory.resolve("_delta_log"));
    try (Writer out = Files.newBufferedWriter(log.resolve("0".repeat(20) + ".json"))) {
      write(out, "protocol", object().put("minReaderVersion", 1).put("minWriterVersion", 2));
      write(out, "metaData", metadata);
      for (int file = 0; file < files; file++) {
        ObjectNode stats = object().put("numRecords", FILE_ROWS);
        for (int column = 1; column < columns; column++) {
          stats.withObjectProperty("minValues").put("c" + column, 0);
          stats.withObjectProperty("maxValues").put("c" + column, upperBound(file, column, random));
          stats.withObjectProperty("nullCount").put("c" + column, 0);
        }
        ObjectNode add =
            object()
                .put("path", name(file))
                .put("size", bytes)
                .put("modificationTime", 0)
                .put("dataChange", true)
                .put("stats", stats.toString());
        add.putObject("partitionValues").put("c0", Integer.toString(file / PARTITION_FILES));
        write(out, "add", add);
      }
    }
    return "delta_scan(" + Sql.literal(directory.toString()) + ")";
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  private static void write(Writer log, String action, ObjectNode fields) throws IOException {
    log.write("{\"" + action + "\":" + fields + "}\n");
  }
}
