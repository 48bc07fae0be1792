package io.mangonel.planner.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.cost.TableSource.KeyBounds;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The bounds of a footer are read from DuckDB's texts, which must mean the numbers that it computes
 * with.
 */
class ParquetFootersTest {
  @TempDir Path directory;

  private ParquetFooters.Footer footer(PlanningConnection duckDb, String value)
      throws SQLException {
    String path = directory.resolve("one.parquet").toString();
    duckDb.execute("COPY (SELECT " + value + " AS k) TO " + Sql.literal(path));
    return ParquetFooters.parse(duckDb.rows(ParquetFooters.query(List.of(path))))
        .values()
        .iterator()
        .next();
  }

  @Test
  void aDateIsItsNumberOfDays() throws SQLException {
    int[] edges = {0, -1, -719_162, -719_163, -719_469, 2_932_897, 2_147_483_646, -2_147_483_646};
    try (var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      for (int days :
          IntStream.concat(IntStream.of(edges), new Random(1).ints(40, -2_000_000, 2_000_000))
              .toArray()) {
        assertThat(footer(duckDb, "DATE '1970-01-01' + " + days).keys())
            .containsEntry("k", List.of(new KeyBounds(days, days, 0)));
      }
    }
  }

  @Test
  void otherValuesAreNoKeys() throws SQLException {
    try (var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      for (String value :
          List.of(
              "'12'",
              "1.50",
              "3::DOUBLE",
              "DATE 'infinity'",
              "TIMESTAMP '2020-01-01'",
              "18446744073709551615::UBIGINT",
              "{a: 1}")) {
        assertThat(footer(duckDb, value).keys()).as(value).isEmpty();
      }
    }
  }
}
