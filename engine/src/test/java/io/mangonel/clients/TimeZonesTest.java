package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.mangonel.rows.ArrowValues;
import io.mangonel.rows.ValueText;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.scheduler.SchedulerServer;
import io.mangonel.web.WebServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.FlightCallHeaders;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.HeaderCallOption;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.sql.FlightSqlClient;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Instants arrive in the time zone of the session, else of the cluster, which has one, whoever is
 * asked: this one's is Asia/Kolkata.
 */
@SuppressWarnings({"NullAway.Init", "try"}) // Set before all tests; streams close without a wait.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TimeZonesTest {
  private static final String OF_CLUSTER = "Asia/Kolkata";
  private static final String INSTANT = "TIMESTAMPTZ '2024-11-03 05:30:00+00'";

  /** By itself, in a list, a struct and a map, and through files between stages. */
  private static final String NESTED =
      "SELECT t, [t] AS list, {'t': t} AS struct, MAP {'t': t} AS map, t::VARCHAR AS text"
          + " FROM (SELECT max("
          + INSTANT
          + " + to_days(i::INTEGER)) AS t FROM range(1) r(i))";

  @TempDir static Path directory;
  private ClientCluster cluster;
  private WebServer http;
  private BufferAllocator allocator;
  private FlightClient flight;
  private FlightSqlClient client;

  @BeforeAll
  void start() throws Exception {
    cluster = new ClientCluster(directory, OF_CLUSTER);
    http = WebServer.start("127.0.0.1", 0, cluster.queries(), directory);
    allocator = new RootAllocator(256L << 20);
    flight = connect(cluster.port());
    client = new FlightSqlClient(flight);
  }

  private FlightClient connect(int port) {
    return FlightClient.builder(allocator, Location.forGrpcInsecure("127.0.0.1", port)).build();
  }

  @AfterAll
  void stop() throws Exception {
    client.close();
    flight.close();
    allocator.close();
    http.close();
    cluster.close();
  }

  private static CallOption session(String name) {
    var headers = new FlightCallHeaders();
    headers.insert("mangonel-session", name);
    return new HeaderCallOption(headers);
  }

  private static CallOption setting(String text) {
    var headers = new FlightCallHeaders();
    headers.insert("mangonel-settings", text);
    return new HeaderCallOption(headers);
  }

  private static void assertZone(Schema schema, String zone) {
    var found = new ArrayList<String>();
    schema.getFields().forEach(field -> zones(field, found));
    assertThat(found).isNotEmpty().containsOnly(zone);
  }

  private static void zones(Field field, List<String> found) {
    if (field.getType() instanceof ArrowType.Timestamp timestamp) {
      found.add(String.valueOf(timestamp.getTimezone()));
    }
    field.getChildren().forEach(child -> zones(child, found));
  }

  /** The cells of the first row as text, and the schema is the promised one. */
  private static List<String> row(FlightSqlClient from, FlightInfo info, CallOption... options)
      throws Exception {
    var cells = new ArrayList<String>();
    try (FlightStream stream =
        from.getStream(info.getEndpoints().getFirst().getTicket(), options)) {
      assertThat(stream.getSchema()).isEqualTo(info.getSchemaOptional().orElseThrow());
      while (stream.next()) {
        for (FieldVector vector : stream.getRoot().getFieldVectors()) {
          cells.add(ValueText.text(ArrowValues.read(vector, 0)));
        }
      }
    }
    return cells;
  }

  @Test
  void everySchemaHasTheZoneOfTheSession() throws Exception {
    CallOption mine = session("mine");
    var _ = row(client, client.execute("SET TimeZone = 'america/new_york'", mine), mine);
    FlightInfo info = client.execute(NESTED, mine);
    assertZone(info.getSchemaOptional().orElseThrow(), "America/New_York");
    assertThat(client.getExecuteSchema(NESTED, mine).getSchema())
        .isEqualTo(info.getSchemaOptional().orElseThrow());
    try (FlightSqlClient.PreparedStatement prepared = client.prepare(NESTED, mine)) {
      assertThat(prepared.getResultSetSchema()).isEqualTo(info.getSchemaOptional().orElseThrow());
      assertThat(row(client, prepared.execute(mine), mine).getFirst())
          .isEqualTo("2024-11-03 01:30:00-04");
    }
    String text = "2024-11-03 01:30:00-04";
    List<String> expected =
        List.of(text, "['" + text + "']", "{'t': '" + text + "'}", "{t='" + text + "'}", text);
    assertThat(row(client, info, mine)).isEqualTo(expected);
    // It is the job's, whoever reads it: another session, of another scheduler.
    try (FlightClient other = connect(cluster.portOfOther());
        var reader = new FlightSqlClient(other)) {
      assertThat(row(reader, info, session("reader"))).isEqualTo(expected);
    }
  }

  @Test
  void aSettingOfOneCallCounts() throws Exception {
    CallOption tokyo = setting("timezone=asia%2Ftokyo");
    FlightInfo info = client.execute(NESTED, tokyo);
    assertZone(info.getSchemaOptional().orElseThrow(), "Asia/Tokyo");
    assertThat(row(client, info, tokyo).getFirst()).isEqualTo("2024-11-03 14:30:00+09");
  }

  /** Those that the planner knows by itself, too. */
  @Test
  void aSessionWithoutAZoneHasTheClusters() throws Exception {
    try (FlightClient other = connect(cluster.portOfOther());
        var second = new FlightSqlClient(other)) {
      for (FlightSqlClient each : List.of(client, second)) {
        FlightInfo info = each.execute(NESTED);
        assertZone(info.getSchemaOptional().orElseThrow(), OF_CLUSTER);
        assertThat(row(each, info)).first().isEqualTo("2024-11-03 11:00:00+05:30");
        FlightInfo known =
            each.execute("SELECT max(" + INSTANT + ") AS at FROM information_schema.schemata");
        assertZone(known.getSchemaOptional().orElseThrow(), OF_CLUSTER);
        assertThat(row(each, known)).containsExactly("2024-11-03 11:00:00+05:30");
      }
    }
  }

  @Test
  void filesThatAreWrittenHaveTheZone() throws Exception {
    CallOption honolulu = setting("TimeZone=Pacific%2FHonolulu");
    String copy = "COPY (SELECT " + INSTANT + " AS at, 1 AS i) TO '" + directory + "/%s'";
    for (String file : List.of("at.csv", "at.json")) {
      var _ = row(client, client.execute(copy.formatted(file), honolulu), honolulu);
      assertThat(Files.readString(directory.resolve(file))).contains("2024-11-02 19:30:00-10");
    }
  }

  @Test
  void restHasTheZone() throws Exception {
    assertThat(rest(Map.of())).isEqualTo("[\"2024-11-03 11:00:00+05:30\"]");
    assertThat(rest(Map.of("TimeZone", "America/New_York")))
        .isEqualTo("[\"2024-11-03 01:30:00-04\"]");
  }

  private String rest(Map<String, String> settings) throws Exception {
    var mapper = new JsonMapper();
    String body =
        mapper.writeValueAsString(Map.of("sql", "SELECT " + INSTANT, "settings", settings));
    try (HttpClient web = HttpClient.newHttpClient()) {
      String root = "http://127.0.0.1:" + http.port() + "/api/";
      var submit =
          HttpRequest.newBuilder(URI.create(root + "statements"))
              .header("Content-Type", "application/json")
              .POST(BodyPublishers.ofString(body))
              .build();
      JsonNode started = mapper.readTree(web.send(submit, BodyHandlers.ofString()).body());
      String path = "jobs/" + started.path("job").asText() + "/result?wait_ms=30000";
      var read = HttpRequest.newBuilder(URI.create(root + path)).build();
      JsonNode answer = mapper.readTree(web.send(read, BodyHandlers.ofString()).body());
      return answer.path("rows").path(0).toString();
    }
  }

  @Test
  void aSchedulerWithAnotherZoneIsRefused() {
    var config = SchedulerConfig.local("memory", List.of(directory)).withTimeZone("Europe/Rome");
    assertThatThrownBy(
            () -> SchedulerServer.startAmong(config, cluster.store(), _ -> List.of(), _ -> {}))
        .hasMessageContaining("the time zone of this cluster is " + OF_CLUSTER);
    assertThatThrownBy(() ->
            SchedulerServer.startAmong(
                config.withTimeZone("Mars/Olympus"), cluster.store(), _ -> List.of(), _ -> {}))
        .hasMessageContaining("no time zone named 'Mars/Olympus'");
  }
}
