package io.mangonel.planner.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.database.PlanningConnection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.apache.iceberg.ContentFileParser;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.Metrics;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** iceberg-core finds in a slim manifest what it would have kept of the original. */
class SlimManifestTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void onlyTheStatisticsOfOtherColumnsAreMissing(int format, @TempDir Path directory)
      throws Exception {
    try (var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      var writer =
          new IcebergWriter(
              directory,
              directory.toString(),
              IcebergWriter.schema("lower_bounds string"),
              format,
              duckDb);
      writer.table().updateSpec().addField("lower_bounds").commit();
      var random = new Random(format);
      var append = writer.table().newFastAppend();
      for (int i = 0; i < 500; i++) {
        append.appendFile(
            DataFiles.builder(writer.current().spec())
                .withPath(directory + "/" + i + ".parquet")
                .withPartitionPath("lower_bounds=" + i)
                .withFileSizeInBytes(9 + i)
                .withSplitOffsets(List.of(4L))
                .withMetrics(metrics(random))
                .build());
      }
      append.commit();
      ManifestFile manifest = writer.current().currentSnapshot().allManifests(writer).getFirst();
      Set<Integer> columns = Set.of(1, 71);
      List<String> expected = entries(writer, manifest, file -> file.copyWithStats(columns));
      byte[] original = Files.readAllBytes(Path.of(manifest.path()));
      for (byte[] bytes : List.of(original, withSizedArrays(original))) {
        Files.write(Path.of(manifest.path()), SlimManifest.of(bytes, columns));
        assertThat(entries(writer, manifest, file -> file)).hasSize(500).isEqualTo(expected);
      }
    }
  }

  private static Metrics metrics(Random random) {
    Map<Integer, Long> counts = new HashMap<>();
    Map<Integer, ByteBuffer> bounds = new HashMap<>();
    for (int id = 1; id < 150; id += 35) {
      if (random.nextBoolean()) {
        counts.put(id, random.nextLong() >>> random.nextInt(1, 64));
        byte[] bound = new byte[random.nextInt(100)];
        random.nextBytes(bound);
        bounds.put(id, ByteBuffer.wrap(bound));
      }
    }
    return new Metrics(
        1L, counts, counts, counts, random.nextBoolean() ? counts : null, bounds, bounds);
  }

  /** Avro lets a writer put the size in bytes in front of the items of an array. */
  private static byte[] withSizedArrays(byte[] manifest) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var in = AvroManifests.open(manifest);
        var out = new DataFileWriter<>(new GenericDatumWriter<>())) {
      out.setEncoder(stream -> EncoderFactory.get().blockingBinaryEncoder(stream, null));
      out.create(in.getSchema(), bytes);
      for (Object entry : in) {
        out.append(entry);
      }
    }
    return bytes.toByteArray();
  }

  private static List<String> entries(
      IcebergWriter writer, ManifestFile manifest, UnaryOperator<DataFile> change)
      throws IOException {
    List<String> entries = new ArrayList<>();
    try (var files = ManifestFiles.read(manifest, writer, writer.current().specsById())) {
      for (DataFile file : files) {
        entries.add(
            file.pos() + ContentFileParser.toJson(change.apply(file), writer.current().spec()));
      }
    }
    return entries;
  }
}
