package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mangonel.client.Batches;
import io.mangonel.client.MangonelClient;
import io.mangonel.client.QueryResult;
import io.mangonel.client.SchedulerLink;
import io.mangonel.wire.AttachedRows;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.ResultNotices;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.compare.VectorEqualsVisitor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rows of a quick read come with its flight info, for a client that asks for that. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AttachedRowsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @TempDir static Path directory;
  private ClientCluster cluster;
  private SchedulerLink link;

  @BeforeAll
  void start() throws IOException {
    cluster = new ClientCluster(directory);
    link =
        SchedulerLink.forStatements(
            new HostPort("127.0.0.1", cluster.port()),
            "attached",
            directory.toString(),
            new TreeMap<>(Map.of("TimeZone", "Asia/Tokyo")));
  }

  @AfterAll
  void stop() {
    link.close();
    cluster.close();
  }

  private static boolean hasRows(FlightInfo info) {
    return AttachedRows.of(info.getEndpoints().getFirst()).isPresent();
  }

  /** A young or busy server may be too slow at first. */
  private FlightInfo attached(String query) {
    return await().atMost(PATIENCE).until(() -> link.sendForRows(query), AttachedRowsTest::hasRows);
  }

  private List<Object> firstColumn(FlightInfo info) {
    List<Object> values = new ArrayList<>();
    try (Batches batches = link.batches(info)) {
      while (batches.next()) {
        for (int row = 0; row < batches.root().getRowCount(); row++) {
          values.add(batches.root().getVector(0).getObject(row));
        }
      }
    }
    return values;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT 42 AS answer, NULL AS nothing, 'ä' AS \"same\", '' AS \"same\"",
        "SELECT i, i::VARCHAR AS text FROM range(3000) AS t(i)",
        "SELECT i FROM range(3) AS t(i) WHERE i > 5",
        "SELECT TIMESTAMPTZ '2020-01-01 00:00:00+00' AS t, [{'t': now()}] AS nested",
        "FROM test_all_types()"
      })
  void attachedRowsEqualThoseOfTheTicket(String query) {
    FlightInfo info = attached(query);
    FlightStream fetched = link.open(info);
    try (Batches attached = link.batches(info)) {
      assertThat(attached).isInstanceOf(Batches.Attached.class);
      VectorSchemaRoot expected = fetched.getRoot();
      assertThat(attached.root().getSchema()).isEqualTo(expected.getSchema());
      while (fetched.next()) {
        assertThat(attached.next()).isTrue();
        assertThat(attached.root().getRowCount()).isEqualTo(expected.getRowCount());
        for (int i = 0; i < expected.getFieldVectors().size(); i++) {
          assertThat(sameValues(attached.root(), expected, i)).as("column %s", i).isTrue();
        }
      }
      assertThat(attached.next()).isFalse();
    } finally {
      link.close(fetched);
    }
  }

  private static boolean sameValues(VectorSchemaRoot left, VectorSchemaRoot right, int column) {
    return VectorEqualsVisitor.vectorEquals(left.getVector(column), right.getVector(column));
  }

  @Test
  void noticesComeWithAttachedRows() throws IOException {
    Files.writeString(
        directory.resolve("saved.csv"), "name;price\nMüller;1,5\n", StandardCharsets.ISO_8859_1);

    FlightInfo info = attached("SELECT name FROM 'saved.csv'");

    assertThat(ResultNotices.of(info.getSchemaOptional().orElseThrow())).isNotEmpty();
    assertThat(firstColumn(info)).map(Object::toString).containsExactly("Müller");
  }

  @Test
  void aClientThatDoesNotAskGetsOnlyATicket() {
    var _ = attached("SELECT 1");

    assertThat(link.send("SELECT 1").getEndpoints().getFirst().getAppMetadata()).isNullOrEmpty();
  }

  @Test
  void aLargeAnswerIsFetched() {
    FlightInfo info = link.sendForRows("FROM range(20000)");

    assertThat(hasRows(info)).isFalse();
    assertThat(firstColumn(info)).hasSize(20_000);
  }

  @Test
  void anAnalysisGivesItsReportAndNotTheRows() {
    var _ = attached("SELECT 7");

    assertThat(firstColumn(link.sendForRows("EXPLAIN ANALYZE SELECT 7")).toString())
        .contains("stage 0");
  }

  @Test
  void aFailureComesWithTheRowsAsUsual() {
    FlightInfo info = link.sendForRows("SELECT error('no ' || i) FROM range(1) AS t(i)");

    assertThatThrownBy(() -> firstColumn(info)).hasMessageContaining("no 0");
  }

  @Test
  void aLinkThatIsClosedReleasesRowsThatAreBeingRead() {
    SchedulerLink other = SchedulerLink.plain(link.address());
    Batches batches = other.batches(attached("SELECT 1"));
    assertThat(batches.next()).isTrue();

    other.close();

    assertThat(batches.root().getVector(0).getValueCapacity()).isZero();
    assertThatThrownBy(batches::next).hasMessageContaining("closed");
  }

  @Test
  void theJavaClientAsksForThem() {
    try (MangonelClient client = MangonelClient.connect("127.0.0.1:" + cluster.port())) {
      await()
          .atMost(PATIENCE)
          .until(() -> {
            try (QueryResult result = client.execute("SELECT 41 + 1")) {
              assertThat(result.readAll()).containsExactly(List.of(42));
              return hasRows(result.info());
            }
          });
    }
  }
}
