package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.planner.iceberg.IcebergWriter;
import io.mangonel.planner.ir.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.iceberg.DataFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A table's partition values decide any condition on them, and its metadata answers counts. */
class TablePartitionsTest {
  /** Each has the rows of {@code expected}, in files by day and region. */
  private enum Form {
    /** A deletion vector tells how many rows it deletes. */
    VECTOR,
    SLICES,
    POSITIONS,
    /** Its first files were written before the region became a partition. */
    EVOLVED
  }

  private static final List<String> REGIONS = Arrays.asList("EU", "it's", null);
  private static final Map<Form, String> TABLES = new EnumMap<>(Form.class);

  @TempDir static Path directory;
  private static TableCluster lake;

  @BeforeAll
  static void start() throws Exception {
    lake = new TableCluster(directory);
    lake.duckDb.execute(
        """
        CREATE TABLE written AS
        SELECT i AS id, '2026-1-' || 8 + i // 30 AS day, ['EU', 'it''s', NULL][1 + i % 3] AS region
        FROM range(120) r(i) WHERE i % 7 > 0;
        CREATE TABLE expected AS FROM written WHERE id NOT IN (92, 95)\
        """);
    for (Form form : Form.values()) {
      TABLES.put(form, write(form));
    }
  }

  private static String write(Form form) throws IOException, SQLException {
    Path path = lake.data.resolve(form.name());
    var schema = IcebergWriter.schema("id long", "day string", "region string");
    int format = form == Form.POSITIONS ? 2 : 3;
    var writer = new IcebergWriter(path, "file:" + path, schema, format, lake.duckDb);
    writer.table().updateSpec().addField("day").commit();
    List<DataFile> files = new ArrayList<>();
    for (int number = 8; number < 12; number++) {
      String day = "2026-1-" + number;
      String rows = "FROM written WHERE day = '" + day + "'";
      if (form == Form.EVOLVED && number == 8) {
        writer.append(rows, day);
        continue;
      }
      if (files.isEmpty()) {
        writer.table().updateSpec().addField("region").commit();
      }
      for (int region = 0; region < REGIONS.size(); region++) {
        files.add(writer.append(rows + " AND id % 3 = " + region, day, REGIONS.get(region)));
      }
    }
    writer.delete(writer.positions(files.getLast(), "FROM range(2)"));
    if (form == Form.SLICES) {
      writer.slice();
    }
    return writer.scan("");
  }

  @AfterAll
  static void stop() throws SQLException {
    lake.close();
  }

  private static String plan(String query, Form form) {
    var request =
        lake.cluster.request("EXPLAIN " + query.replace("$t", TABLES.get(form)), Map.of());
    return lake.cluster.queries().submit(request).toString();
  }

  private static void assertAnswers(String query) throws IOException, SQLException {
    for (Form form : Form.values()) {
      assertThat(lake.rows(query.replace("$t", TABLES.get(form)), "auto"))
          .as(form.name())
          .isEqualTo(lake.plain(query.replace("$t", "expected")));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT count(*) FROM $t",
        "SELECT count(*), min(day) FROM $t WHERE day = 'none'",
        "SELECT day, region, count(*) FROM $t WHERE day = '2026-1-9' AND region = 'EU' GROUP BY ALL",
        "SELECT day::DATE, region, grouping(region), count(*) FROM $t GROUP BY CUBE (day::DATE, region)",
        "SELECT max(day::DATE), count(DISTINCT region), count(*) FILTER (region IS NULL) FROM $t",
        "SELECT DISTINCT upper(region) FROM $t WHERE day <> '2026-1-9'",
        "SELECT count(*) / (SELECT count(*) FROM $t) FROM $t WHERE coalesce(region, 'EU') = 'EU'"
      })
  void theMetadataAnswers(String query) throws Exception {
    assertAnswers(query);
    assertThat(plan(query, Form.VECTOR)).doesNotContain("snapshot");
    assertThat(plan(query, Form.SLICES)).doesNotContain("snapshot");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT count(region), count(*) FROM $t",
        "SELECT count(*) FROM $t WHERE id > 50",
        "SELECT max(day, 40), sum(length(day)) FROM $t",
        "SELECT max(day, 40) FROM $t",
        "SELECT count(*) FROM (SELECT day FROM $t LIMIT 7)",
        "SELECT count(*) BETWEEN 1 AND 99 FROM $t WHERE day = '2026-1-9' AND random() < 2",
        "SELECT sum(id) FROM $t WHERE day = (SELECT max(day) FROM $t)"
      })
  void otherStatementsReadTheFiles(String query) throws Exception {
    assertAnswers(query);
    assertThat(plan(query, Form.VECTOR)).contains("snapshot");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          day::DATE > '2026-01-09'                            | 6
          upper(region) = 'IT''S' AND id > 3                  | 4
          upper(region) IS NULL                               | 4
          concat(day, region) IN ('2026-1-9', '2026-1-9EU')   | 2
          day::DATE > '2030-01-01'                            | 3
          length(day) + id = 20                               | 12
          """)
  void anyConditionOnPartitionsPrunes(String condition, int files) throws Exception {
    String query = "SELECT count(*), sum(id) FROM $t WHERE " + condition;

    assertAnswers(query);
    assertThat(plan(query, Form.POSITIONS)).contains(" of " + files + " file");
    assertThat(plan(query, Form.SLICES)).contains(" of " + files + " file");
  }

  @Test
  void eachScanKeepsItsPartitions() throws Exception {
    assertAnswers(
        "SELECT id FROM $t WHERE day::DATE = '2026-01-08'"
            + " UNION ALL SELECT id FROM $t WHERE lower(region) = 'eu'");
  }

  @Test
  void aPartitionWithALineEndIsKept() throws Exception {
    Path path = lake.data.resolve("ends");
    var schema = IcebergWriter.schema("id long", "region string");
    var writer = new IcebergWriter(path, "file:" + path, schema, 2, lake.duckDb);
    writer.table().updateSpec().addField("region").commit();
    for (String region : List.of("eu", "eu\r", "e\0u\\n", "us")) {
      writer.append("SELECT 1 AS id, " + Sql.literal(region) + " AS region", region);
    }
    String sql = "SELECT %s FROM " + writer.scan("") + " WHERE %s";

    assertThat(lake.rows(sql.formatted("sum(id)", "contains(upper(region), 'EU')"), "auto"))
        .containsExactly("[2]");
    assertThat(lake.rows(sql.formatted("sum(id), count(*)", "length(region) > 3"), "auto"))
        .containsExactly("[1, 1]");
    assertThat(lake.rows(sql.formatted("count(*)", "length(region) > 2"), "auto"))
        .containsExactly("[2]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "day <> 'unknown' AND day::DATE > '2026-01-01'",
        "day < 'u' AND day::DATE = '2026-01-02'",
        "day IN ('2026-01-01', '2026-01-02') AND day::DATE > '2026-01-01'",
        "day LIKE '2%' AND day::DATE > '2026-01-01'"
      })
  void aPlainConditionGuardsACast(String condition) throws Exception {
    Path path = Files.createTempDirectory(lake.data, "guarded");
    var schema = IcebergWriter.schema("id long", "day string");
    var writer = new IcebergWriter(path, "file:" + path, schema, 2, lake.duckDb);
    writer.table().updateSpec().addField("day").commit();
    for (String day : List.of("unknown", "2026-01-01", "2026-01-02")) {
      writer.append("SELECT 1 AS id, '" + day + "' AS day", day);
    }
    String sql = "SELECT count(*), (SELECT count(*) FROM $t) FROM $t WHERE " + condition;

    assertThat(lake.rows(sql.replace("$t", writer.scan("")), "hash")).containsExactly("[1, 3]");
    assertThat(lake.rows(sql.replace("$t", writer.scan("")), "auto")).containsExactly("[1, 3]");
  }

  @Test
  void aPartitionMayBeInfinite() throws Exception {
    Path path = lake.data.resolve("infinite");
    var schema = IcebergWriter.schema("day date", "ts timestamp");
    var writer = new IcebergWriter(path, "file:" + path, schema, 2, lake.duckDb);
    writer.table().updateSpec().addField("day").addField("ts").commit();
    writer.append(
        "SELECT DATE 'infinity' AS day, TIMESTAMP '-infinity' AS ts",
        Integer.MAX_VALUE,
        -Long.MAX_VALUE);
    writer.append("SELECT DATE '1970-01-01' AS day, TIMESTAMP '1970-01-01' AS ts", 0, 0L);
    String sql = "SELECT max(day), min(ts) FROM " + writer.scan("");

    for (String joinMode : List.of("auto", "hash")) {
      assertThat(lake.rows(sql, joinMode)).containsExactly("[infinity, -infinity]");
    }
  }

  @Test
  void aConditionThatFailsIsTheStatementsError() {
    String sql = "SELECT sum(id) FROM " + TABLES.get(Form.VECTOR) + " WHERE region::INT = 1";

    assertThatThrownBy(() -> lake.rows(sql, "auto")).hasMessageContaining("Conversion Error");
  }
}
