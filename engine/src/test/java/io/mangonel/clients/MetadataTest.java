package io.mangonel.clients;

import static org.apache.arrow.flight.SessionOptionValueFactory.makeEmptySessionOptionValue;
import static org.apache.arrow.flight.SessionOptionValueFactory.makeSessionOptionValue;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.GetSessionOptionsRequest;
import org.apache.arrow.flight.SetSessionOptionsRequest;
import org.apache.arrow.flight.SetSessionOptionsResult.ErrorValue;
import org.apache.arrow.flight.sql.impl.FlightSql.XdbcDataType;
import org.apache.arrow.flight.sql.util.TableRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Metadata and session options as FlightSql.proto and Flight.proto specify them. */
@SuppressWarnings({"NullAway.Init", "try"}) // Fields are set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MetadataTest {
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

  @Test
  void tablesAreOrderedBySchemaThenNameThenType() throws Exception {
    CallOption token = client.logIn();
    client.run("CREATE SCHEMA a");
    for (String view : List.of("VIEW t2", "TEMP VIEW t2", "VIEW t1", "VIEW a.t3")) {
      client.run("CREATE " + view + " AS SELECT 1", token);
    }
    assertThat(client.rows(client.sql.getTables(null, null, "t_", null, false), token))
        .containsExactly(
            "mangonel|a|t3|VIEW",
            "mangonel|main|t1|VIEW",
            "mangonel|main|t2|LOCAL TEMPORARY",
            "mangonel|main|t2|VIEW");
    assertThat(client.rows(client.sql.getTables("", null, null, null, false))).isEmpty();
    assertThat(client.rows(client.sql.getSchemas("", null))).isEmpty();
  }

  @Test
  void typesHaveTheOrderAndTheNumbersOfTheProtocol() throws Exception {
    List<String> types = client.rows(client.sql.getXdbcTypeInfo());
    assertThat(types.stream().map(row -> row.split("\\|", -1)).toList())
        .isSortedAccordingTo(
            Comparator.comparingInt((String[] row) -> Integer.parseInt(row[1]))
                .thenComparing(row -> row[0]))
        .allMatch(row -> XdbcDataType.forNumber(Integer.parseInt(row[1])) != null);
    assertThat(types)
        .contains(
            "INTEGER|4|10|null|null|null|1|false|2|false|false|false|null|0|0|4|null|10|null",
            "DOUBLE|8|53|null|null|null|1|false|2|false|false|false|null|null|null|8|null|2|null",
            "DATE|91|10|DATE '|'|null|1|false|2|null|false|null|null|null|null|9|1|null|null")
        .anyMatch(row -> row.startsWith("DECIMAL|3|38|null|null|[\"precision\",\"scale\"]|"));
  }

  @Test
  void getSchemaAgreesWithTheAnswerOfEveryCommand() throws Exception {
    TableRef table = TableRef.of(null, null, "t");
    var sql = client.sql;
    for (FlightInfo info :
        List.of(
            sql.getCatalogs(),
            sql.getSchemas(null, null),
            sql.getTableTypes(),
            sql.getTables(null, null, null, null, true),
            sql.getTables(null, null, null, null, false),
            sql.getPrimaryKeys(table),
            sql.getImportedKeys(table),
            sql.getExportedKeys(table),
            sql.getCrossReference(table, table),
            sql.getXdbcTypeInfo(),
            sql.getSqlInfo())) {
      var promised = sql.getSchema(info.getDescriptor()).getSchema();
      assertThat(info.getSchemaOptional()).contains(promised);
      client.read(info, batch -> assertThat(batch.getSchema()).isEqualTo(promised));
    }
  }

  @Test
  void sqlInfoNamesDuckDbAndSkipsUnknownCodes() throws Exception {
    String version = client.run("SELECT version()").getFirst();
    assertThat(client.rows(client.sql.getSqlInfo(new int[] {10_001, 1, 499})))
        .singleElement()
        .asString()
        .startsWith("1|duckdb " + version)
        .contains("Mangonel");
    assertThat(client.rows(client.sql.getSqlInfo(new int[] {10_001}))).isEmpty();
    assertThat(client.rows(client.sql.getSqlInfo(IntStream.range(0, 1000).toArray())))
        .hasSameElementsAs(client.rows(client.sql.getSqlInfo()));
  }

  @Test
  void anOptionIsRefusedForItsNameOrForItsValue() throws Exception {
    client.run("CREATE SCHEMA chosen");
    CallOption token = client.logIn();
    assertThat(option("catalog", token)).isEqualTo(makeSessionOptionValue("mangonel"));
    assertThat(set("nonsense", "1", token)).containsExactly(ErrorValue.INVALID_NAME);
    assertThat(set("", "1", token)).containsExactly(ErrorValue.INVALID_NAME);
    assertThat(set("timezone", "Nowhere", token)).containsExactly(ErrorValue.INVALID_VALUE);
    assertThat(set("catalog", "chosen", token)).containsExactly(ErrorValue.INVALID_VALUE);
    assertThat(set("schema", "chosen", token)).isEmpty();
    assertThat(set("catalog", "mangonel", token)).isEmpty();
    assertThat(option("schema", token)).isEqualTo(makeSessionOptionValue("chosen"));
    var typed =
        Map.of(
            "schema",
            makeEmptySessionOptionValue(),
            "integer_division",
            makeSessionOptionValue(true),
            "mangonel_statement_timeout_ms",
            makeSessionOptionValue(90_000L));
    assertThat(client.sql.setSessionOptions(new SetSessionOptionsRequest(typed), token).getErrors())
        .isEmpty();
    assertThat(client.run("SELECT 3 / 2, current_schema()", token)).containsExactly("1|main");
  }

  private Object option(String name, CallOption token) {
    return client
        .sql
        .getSessionOptions(new GetSessionOptionsRequest(), token)
        .getSessionOptions()
        .getOrDefault(name, makeEmptySessionOptionValue());
  }

  private List<ErrorValue> set(String name, String value, CallOption token) {
    var request = new SetSessionOptionsRequest(Map.of(name, makeSessionOptionValue(value)));
    return client.sql.setSessionOptions(request, token).getErrors().values().stream()
        .map(error -> error.value)
        .toList();
  }
}
