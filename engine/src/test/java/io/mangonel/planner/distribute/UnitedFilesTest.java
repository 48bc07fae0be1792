package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StagePlanCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tasks share Parquet files that are read with {@code union_by_name}. */
class UnitedFilesTest {
  /** The columns of a table that has changed over time. */
  private static final List<String> VERSIONS =
      List.of(
          "i::INT AS wide, i::INT AS real, 'o' || i % 5 AS old, 1 AS mixed, 1 AS spelt",
          "i::SMALLINT AS wide, i AS real, 0.5::DOUBLE AS mixed",
          "i << 33 AS wide, i / 4 AS real, i % 7 AS new, 'x' AS mixed, 2 AS SPELT",
          "{a: i % 3, b: [i]} AS st, i % 9 AS new");

  @TempDir Path directory;
  @TempDir Path work;
  private PlannedFiles planned;

  @BeforeEach
  void open() throws SQLException {
    planned = new PlannedFiles(directory, work);
  }

  @AfterEach
  void close() throws SQLException {
    planned.close();
  }

  private Path write(int version, int rows) throws Exception {
    Path file = Files.createDirectory(directory.resolve("p=" + version)).resolve("t.parquet");
    planned
        .plain()
        .execute(
            "COPY (SELECT %s, i * 4 + %s AS id FROM range(%s) r(i)) TO %s (ROW_GROUP_SIZE 2048)"
                .formatted(VERSIONS.get(version), version, rows, Sql.literal(file.toString())));
    return file;
  }

  private boolean isShared(String sql) throws Exception {
    return planned.answersAsDuckDb(
        sql.replace("$t", "read_parquet('{dir}/*/*.parquet', union_by_name = true)"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          true  | SELECT count(*) FROM $t
          true  | SELECT p, sum(id) FROM $t GROUP BY p
          true  | SELECT old, new, count(*), sum(wide), sum(real) FROM $t GROUP BY ALL
          true  | SELECT count(*) FROM $t WHERE new IS NULL AND p < 3
          true  | SELECT count(*) FROM $t WHERE real < 2.5 AND wide < 1 << 30
          true  | SELECT min(new), max(new), max(wide), count(old) FROM $t
          true  | SELECT id, new, old, wide FROM $t ORDER BY id DESC LIMIT 5
          true  | SELECT st.a, max(st.b), min(filename) FROM $t GROUP BY ALL
          true  | SELECT count(b.old), sum(a.new) FROM $t a JOIN $t b USING (wide)
          true  | SELECT count(b.old), sum(a.new) FROM $t a JOIN $t b USING (id)
          false | SELECT mixed, count(*) FROM $t GROUP BY ALL
          false | SELECT sum(spelt) FROM $t
          """)
  void columnsComeGoAndWiden(boolean shared, String sql) throws Exception {
    for (int version = 0; version < VERSIONS.size(); version++) {
      write(version, version == 1 ? 30_000 : 5_000);
    }
    assertThat(isShared(sql)).isEqualTo(shared);
  }

  @Test
  void aColumnIsFoundInTheLastOfManyFiles() throws Exception {
    Path first = write(0, 3);
    for (int i = 0; i < 1_000; i++) {
      Files.copy(first, first.resolveSibling(i + ".parquet"));
    }
    write(2, 9);
    assertThat(isShared("SELECT sum(new), sum(real), count(old) FROM $t")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"auto, true", "duckdb, false"})
  void olderServersGetAPlanThatTheyCanRun(String reading, boolean newest) throws Exception {
    write(0, 3);
    write(2, 3);
    String sql = planned.here("SELECT sum(new) FROM read_parquet('{dir}', union_by_name = true)");
    var settings = new TreeMap<>(Map.of(SessionSettings.FILE_READING, reading));
    QueryPlan plan =
        ((PlanResult.Query)
                planned.planner().plan(new PlanRequest(sql, settings, List.of(), "/", 2, 2)))
            .plan();

    assertThat(StagePlanCodec.needsNewestFormat(plan)).isEqualTo(newest);
    assertThat(plan.fallback() == null).isEqualTo(newest);
  }

  /** Replaces a text in a footer, whose length is stored ahead of the file's last four bytes. */
  private static void patch(Path file, String pattern, String text) throws IOException {
    String old = Files.readString(file, StandardCharsets.ISO_8859_1);
    String patched = old.replaceAll("(?s)." + pattern, (char) text.length() + text);
    assertThat(patched).isNotEqualTo(old);
    var bytes =
        ByteBuffer.wrap(patched.getBytes(StandardCharsets.ISO_8859_1))
            .order(ByteOrder.LITTLE_ENDIAN);
    int at = patched.length() - 8;
    Files.write(file, bytes.putInt(at, bytes.getInt(at) + patched.length() - old.length()).array());
  }

  @Test
  void filesOfAnOldWriterMayLackAText() throws Exception {
    patch(write(0, 9), "DuckDB version [^)]*\\)", "parquet-cpp-arrow version 4.0.1");
    write(3, 9);
    assertThat(isShared("SELECT sum(id) FROM $t")).isTrue();
    assertThat(isShared("SELECT count(old) FROM $t")).isFalse();
  }

  @Test
  void anUnnamedColumnIsReadFromAllFiles() throws Exception {
    patch(write(2, 9), "new", "");
    patch(write(3, 9), "new", "");
    assertThat(isShared("SELECT sum(C2) FROM $t")).isFalse();
  }
}
