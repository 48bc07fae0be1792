package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Types;
import io.mangonel.planner.split.ScanDemands;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.apache.parquet.format.ColumnMetaData;
import org.apache.parquet.format.Type;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Writers such as pyarrow leave NaN out of a footer's bounds, as the format asks them to. */
class HiddenNansTest {
  @TempDir static Path directory;
  @TempDir static Path work;
  private static PlannedFiles planned;

  @BeforeAll
  static void write() throws SQLException, IOException {
    planned = new PlannedFiles(directory, work);
    planned
        .plain()
        .execute(
            "CREATE TABLE stored AS SELECT x, x::FLOAT AS y, {a: x} AS s"
                + " FROM unnest(['1', '2', 'nan', '3']::DOUBLE[]) t(x)");
    for (String name : List.of("own", "arrow/0", "arrow/1", "parts/n=0/0", "parts/n=1/0")) {
      Path file = directory.resolve(name + ".parquet");
      Files.createDirectories(file.resolveSibling(""));
      planned.plain().execute("COPY stored TO '" + file + "'");
      if (!name.equals("own")) {
        Footers.change(
            file,
            footer -> {
              footer.setCreated_by("parquet-cpp-arrow version 21.0.0");
              Footers.chunks(Footers.groups(footer).getFirst()).forEach(HiddenNansTest::bound);
            });
      }
    }
  }

  @AfterAll
  static void close() throws SQLException {
    planned.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT count(*) FROM %s WHERE x < 100",
        "SELECT count(*) FROM %s WHERE x > 100",
        "SELECT count(*) FROM %s WHERE y BETWEEN 0 AND 100",
        "SELECT count(*) FROM %s WHERE s.a <= 3",
        "SELECT count(*) FILTER (x < 100), count(*) FILTER (y > 100) FROM %s",
        "SELECT max(x), min(x), max(y) FROM %s",
        "SELECT x FROM %s ORDER BY x DESC LIMIT 1"
      })
  void aNanIsAboveAllNumbers(String form) throws SQLException, IOException {
    String twice = "(FROM stored UNION ALL FROM stored)";

    isAs(form.formatted("'{dir}/arrow/*.parquet'"), form.formatted(twice));
    isAs(form.formatted("'{dir}/parts/*/*.parquet'"), form.formatted(twice));
    isAs(
        form.formatted("read_parquet('{dir}/arrow/*.parquet', can_have_nan = true)"),
        form.formatted(twice));
    isAs(
        form.formatted("read_parquet(['{dir}/own.parquet', '{dir}/arrow/0.parquet'])"),
        form.formatted(twice));
    isAs(form.formatted("'{dir}/arrow/0.parquet'"), form.formatted("stored"));
    isAs(form.formatted("'{dir}/own.parquet'"), form.formatted("stored"));
  }

  /** Its upper bounds go on skipping row groups. */
  @Test
  void duckDbsOwnFilesAreTrusted() {
    var scan =
        planned
            .plan("SELECT sum(x) FROM '{dir}/own.parquet'")
            .stages()
            .getFirst()
            .inputs()
            .getFirst();

    assertThat(((StageInput.Scan) scan).options()).doesNotContain("can_have_nan");
  }

  /** DuckDB would otherwise read the holes in an object's copy, and the task would begin again. */
  @ParameterizedTest
  @CsvSource({
    "GREATER, true, false",
    "GREATER, false, true",
    "LESS, true, true",
    "EQUAL, true, true"
  })
  void rowGroupsThatMayHaveANanAreFetched(
      ComparisonOperator operator, boolean mayHideNan, boolean skips) {
    Expression condition =
        Formulas.compare(
            new Expression.Column(0, Types.DOUBLE),
            operator,
            new Expression.Constant("CAST('5.0' AS DOUBLE)", Types.DOUBLE));
    var scan = new Relation.Scan("t", List.of("x"), List.of(Types.DOUBLE), List.of(condition));

    assertThat(ScanDemands.of(scan, "t", mayHideNan).filters().getFirst()).hasSize(skips ? 1 : 0);
  }

  private static void isAs(String sql, String overTable) throws SQLException, IOException {
    QueryPlan plan = planned.plan(sql);
    assertThat(plan.fallback()).isNull();
    assertThat(
            new StageRunner(planned.plain(), Files.createTempDirectory(work, "job"), false)
                .run(plan))
        .as(sql)
        .isEqualTo(planned.plain().rows(overTable));
  }

  private static void bound(ColumnMetaData chunk) {
    Footers.statistics(chunk).unsetNan_count();
    Footers.statistics(chunk)
        .setMin_value(bytes(chunk, 1))
        .setMax_value(bytes(chunk, 3))
        .setIs_min_value_exact(true)
        .setIs_max_value_exact(true);
  }

  private static byte[] bytes(ColumnMetaData chunk, float value) {
    return chunk.getType() == Type.FLOAT
        ? ByteBuffer.allocate(Float.BYTES).order(ByteOrder.LITTLE_ENDIAN).putFloat(value).array()
        : ByteBuffer.allocate(Double.BYTES).order(ByteOrder.LITTLE_ENDIAN).putDouble(value).array();
  }
}
