package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.task.JobId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers reach a client that accepts messages of at most 4 MiB. */
@SuppressWarnings({"NullAway.Init", "try"}) // Fields are set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BatchSizeTest {
  @TempDir static Path directory;

  private ClientCluster cluster;
  private FlightConnection client;

  @BeforeAll
  void start() throws Exception {
    cluster = new ClientCluster(directory);
    client = new FlightConnection(cluster.port());
  }

  @AfterAll
  void stop() throws Exception {
    client.close();
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "i % 3 = 0",
        "i::HUGEINT",
        "i::VARCHAR::BLOB",
        "to_days(i::INT)",
        "to_timestamp(i)",
        "NULL",
        "[NULL]",
        "range(i % 4)",
        "[]::VARCHAR[][]",
        "[[i::VARCHAR], [], NULL]",
        "[i, NULL]::INT[2]",
        "[[i::VARCHAR, 'b']::VARCHAR[2]]",
        "{'a': i, 'b': [{'c': i::VARCHAR, 'd': NULL}]}",
        "(i, 'unnamed')",
        "struct_pack()",
        "MAP {i: [i::VARCHAR]}",
        "[MAP {'k': MAP {i: i}}]",
        "{'m': MAP {i: i > 5}}"
      })
  void cuttingABatchKeepsItsValues(String value) throws Exception {
    String padding = "repeat('x', CASE WHEN i IN (3, 4, 77) THEN $size ELSE 0 END)";
    String nullable = "([" + value + "])[CASE WHEN i < 50 AND i % 7 <> 4 THEN 1 ELSE 2 END]";
    String query = "SELECT " + nullable + ", " + padding + " FROM range(101) t(i)";
    List<String> whole = client.run(query.replace("$size", "0"));
    List<String> cut = client.run(query.replace("$size", "2200000"));
    assertThat(cut.stream().map(row -> row.replace("x".repeat(2_200_000), "")).toList())
        .hasSize(101)
        .isEqualTo(whole);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"repeat('x', 1100)", "range(i, i + 60)", "{'a': MAP {i: [repeat('x', 600)]}}"})
  void manyRowsOfMediumSizeArrive(String value) throws Exception {
    assertThat(
            batchRows(client, client.sql.execute("SELECT " + value + " FROM range(20000) t(i)"))
                .stream()
                .mapToInt(rows -> rows)
                .sum())
        .isEqualTo(20_000);
  }

  @Test
  void anExecutorCutsWhatASchedulerShouldNotHoldAtOnce() throws Exception {
    FlightInfo info =
        client.sql.execute("SELECT i, {'a': MAP {i: [repeat('x', 40000)]}} FROM range(1000) t(i)");
    List<Integer> stored = new ArrayList<>();
    var job = new JobId(new String(info.getAppMetadata(), StandardCharsets.UTF_8));
    try (var result = ClientCluster.value(cluster.queries().openResult(job, 60_000));
        var allocator = new RootAllocator();
        var reader = new ArrowStreamReader(result.arrow(), allocator)) {
      while (reader.loadNextBatch()) {
        stored.add(reader.getVectorSchemaRoot().getRowCount());
      }
    }
    assertThat(stored).containsExactly(500, 500);
    assertThat(client.rows(info).getLast())
        .startsWith("999|")
        .contains(":999,", "x".repeat(40_000));
  }

  @Test
  void aRowAboveTheLimitIsABatchOfItsOwn() throws Exception {
    try (var generous = new FlightConnection(cluster.port(), 8 << 20)) {
      FlightInfo info =
          generous.sql.execute("SELECT repeat('x', i % 2 * 5000000) FROM range(4) t(i)");
      assertThat(batchRows(generous, info)).containsExactly(1, 1, 1, 1);
    }
  }

  @Test
  void theSchemasOfWideViewsAreCutToo() throws Exception {
    String columns =
        IntStream.range(0, 500).mapToObj(i -> "1 AS c" + i).collect(Collectors.joining(", "));
    for (int i = 0; i < 4; i++) {
      client.run("CREATE VIEW " + "v".repeat(2000) + i + " AS SELECT " + columns);
    }
    assertThat(batchRows(client, client.sql.getTables(null, null, null, null, true)))
        .containsExactly(2, 2);
  }

  private static List<Integer> batchRows(FlightConnection reader, FlightInfo info)
      throws Exception {
    List<Integer> rows = new ArrayList<>();
    reader.read(info, batch -> rows.add(batch.getRowCount()));
    return rows;
  }
}
