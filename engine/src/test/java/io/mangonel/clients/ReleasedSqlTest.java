package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.cluster.Rows;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Expressions that worked in the release, and fail in DuckDB 2.0.1.0. Other tests compare with the
 * DuckDB of the build, and so cannot notice that it has changed.
 */
class ReleasedSqlTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          avg(day)                    | 9999-12-31 00:00:00
          epoch_ms(nanos)             | 1577934245678
          nanos + INTERVAL 300 YEARS  | 2320-01-02 03:04:05.678
          """)
  void duckDbStillComputesIt(String expression, String value) throws Exception {
    String row = "(DATE '9999-12-31', TIMESTAMP_NS '2020-01-02 03:04:05.678')";
    String sql = "SELECT (%s)::VARCHAR FROM (VALUES %s) t(day, nanos)".formatted(expression, row);
    assertThat(Rows.ofPlainDuckDb(sql).values()).hasToString("[[%s]]", value);
  }
}
