package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Bytes;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.SecondScans;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Stages avoid what DuckDB gets wrong when it keeps the first rows of Parquet files. */
class FirstRowsTest {
  private static final double MARKER = 500.123_456_789;

  @TempDir Path directory;
  @TempDir Path work;
  private PlannedFiles planned;

  @BeforeEach
  void open() throws SQLException {
    planned = new PlannedFiles(directory, work);
    planned.plain().execute("SET threads = 1");
  }

  @AfterEach
  void close() throws SQLException {
    planned.close();
  }

  private void write(String columns, int rows) throws SQLException {
    planned
        .plain()
        .execute("CREATE TABLE t AS SELECT i, %s FROM range(%s) r(i)".formatted(columns, rows));
    planned
        .plain()
        .execute(
            planned.here(
                "COPY t TO '{dir}/t.parquet' (COMPRESSION uncompressed, ROW_GROUP_SIZE 4096)"));
  }

  private void writeStructs() throws SQLException {
    write("i % 3 AS g, 's' || i AS s, -i AS n, {a: i % 10, b: {c: i % 7}} AS st", 9_000);
  }

  private List<List<String>> answer(String sql) throws Exception {
    return new StageRunner(planned.plain(), work, false)
        .run(planned.plan(sql.replace("$t", "'{dir}/t.parquet'")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "$t WHERE st.a > 4 ORDER BY i DESC LIMIT 4",
        "$t WHERE st['b'].c IN (1, 5) ORDER BY i LIMIT 4 OFFSET 2",
        "$t WHERE st.a > 4 LIMIT 2 OFFSET 3",
        "(SELECT i, s, n, unnest(st) FROM $t) WHERE a > 4 ORDER BY i LIMIT 4",
        "(FROM $t WHERE st.a = 4 AND i < 30) USING SAMPLE 3"
      })
  void rowsMayBeFilteredByAField(String rest) throws Exception {
    writeStructs();
    String sql = "SELECT i, s, n FROM " + rest;
    assertThat(answer(sql))
        .isNotEmpty()
        .satisfies(
            SameRows.as(
                planned.plain().rows("WITH m AS MATERIALIZED (FROM t) " + sql.replace("$t", "m"))));
  }

  @Test
  void aStructThatIsReadWholeKeepsItsSecondScan() throws Exception {
    writeStructs();
    String sql = "FROM '{dir}/t.parquet' WHERE st.a > 4 ORDER BY i LIMIT 4";
    assertThat(planned.answersAsDuckDb(sql)).isTrue();
    assertThat(planned.plan(sql).stages().getFirst().sql()).doesNotContain("unnest");
  }

  @ParameterizedTest
  @CsvSource(
      value = {
        "i AS st, t.parquet', false",
        "{a: i} AS st, t.parquet', true",
        "i AS st, t' || '.parquet', true"
      },
      quoteCharacter = '"')
  void aWholeStatementGoesWithoutSecondScansOnlyIfItMust(
      String column, String file, boolean without) throws Exception {
    write(column, 3);
    String sql = "FROM query_table('{dir}/" + file + ") LIMIT (SELECT 1)";
    QueryPlan plan = planned.plan(sql);
    assertThat(plan.fallback()).isNotNull();
    assertThat(plan.stages().getFirst().prelude().contains(SecondScans.NONE))
        .as("%s", plan)
        .isEqualTo(without);
  }

  /** This notices a DuckDB that needs no {@link FieldFilters} any more. */
  @Test
  void duckDbFailsOnSuchRows() throws Exception {
    writeStructs();
    assertThatThrownBy(() ->
            planned
                .plain()
                .rows(
                    planned.here(
                        "SELECT i, s, n FROM '{dir}/t.parquet' WHERE st.a > 4 ORDER BY i LIMIT 4")))
        .hasMessageContaining("INTERNAL");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT i, rank() OVER (ORDER BY d DESC) r FROM $t ORDER BY r LIMIT 1",
        "SELECT a.i, b.d FROM $t a LEFT JOIN $t b ON a.i = b.i + 1 ORDER BY a.d DESC LIMIT 1",
        "SELECT i FROM $t QUALIFY d = max(d) OVER (PARTITION BY i % 2) ORDER BY i DESC"
      })
  void anAddedLimitOrJoinFindsANanThatTheFooterDenies(String sql) throws Exception {
    write("if(i = 399000, " + MARKER + ", 400000 - i)::DOUBLE AS d", 400_000);
    Path file = directory.resolve("t.parquet");
    byte[] bytes = Files.readAllBytes(file);
    byte[] marker =
        ByteBuffer.allocate(Double.BYTES).order(ByteOrder.LITTLE_ENDIAN).putDouble(MARKER).array();
    ByteBuffer.wrap(bytes)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putDouble(Bytes.indexOf(bytes, marker), Double.NaN);
    Files.write(file, bytes);

    assertThat(answer(sql).getFirst()).startsWith("399000");
  }
}
