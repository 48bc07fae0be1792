package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.StageInput;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** DuckDB's plans have the names and details by which a write knows whether it may begin early. */
class ThreadWaitsTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2 | NONE     | FROM files WHERE k % 3 = 0 UNION ALL FROM decoded UNION ALL SELECT 1
          2 | NONE     | SELECT unnest([k, k]) AS k FROM large
          1 | NONE     | FROM large FULL JOIN files USING (k)
          2 | UNLIKELY | FROM large JOIN files USING (k) LEFT JOIN decoded USING (k)
          2 | NONE     | FROM large WHERE k % 99 IN (1, 3, 5, 7, 11, 13, 17, 19)
          2 | UNLIKELY | SELECT k, row_number() OVER () FROM large
          2 | UNLIKELY | FROM large ORDER BY -k
          2 | UNLIKELY | SELECT k, count(*) FROM large FULL JOIN files USING (k) GROUP BY k
          2 | POSSIBLE | FROM large FULL JOIN files USING (k)
          2 | POSSIBLE | FROM files LEFT JOIN large USING (k)
          2 | POSSIBLE | FROM large JOIN text USING (k)
          2 | POSSIBLE | FROM large JOIN files USING (k) WHERE files.k > 5
          2 | POSSIBLE | FROM large a JOIN large b USING (k)
          2 | POSSIBLE | FROM large JOIN (SELECT unnest(range(k)) AS k FROM files) USING (k)
          2 | POSSIBLE | FROM files UNION ALL SELECT k FROM large ASOF JOIN files USING (k)
          2 | POSSIBLE | SELECT k, rank() OVER (PARTITION BY k % 9 ORDER BY k) FROM large
          2 | POSSIBLE | WITH m AS MATERIALIZED (FROM large) FROM m UNION ALL FROM m
          """)
  void onlyKnownOperatorsAreTrusted(int threads, ThreadWaits expected, String select)
      throws Exception {
    try (var harness = new TaskHarness(directory, threads, 1L << 30, 0);
        var session = harness.engine.connect(IdleConnections.Setup.PLAIN)) {
      var stop = new TaskStop();
      stop.execute(
          session.connection(),
          """
          CREATE TABLE decoded AS FROM range(1000) t(k);
          COPY decoded TO '%1$s/t.parquet';
          CREATE VIEW files AS FROM read_parquet('%1$s/t.parquet');
          COPY decoded TO '%1$s/t.csv';
          CREATE VIEW text AS FROM read_csv('%1$s/t.csv', auto_detect = false, columns = {k: 'BIGINT'});
          CREATE VIEW large AS FROM range(100000000) t(k)
          """
              .formatted(harness.data));
      Path target = harness.data.resolve("out");
      String copy =
          "COPY (SELECT *, k %% 2 AS p FROM (%s)) TO '%s' (FORMAT parquet, PARTITION_BY p, RETURN_FILES)"
              .formatted(select, target);

      assertThat(ThreadWaits.of(session, copy, 50_000, stop)).isEqualTo(expected);
      assertThat(target).doesNotExist();
    }
  }

  /** A statement that runs whole gets no hints, so a table that seems small may be of any size. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJoinHoldsItsRowsIfItRunsWhole(boolean whole) throws Exception {
    try (var harness = new TaskHarness(directory, 2, 1L << 30, 0);
        var session = harness.engine.connect(IdleConnections.Setup.PLAIN);
        var statement = session.connection().createStatement()) {
      Path file = harness.data.resolve("t.parquet");
      statement.execute("COPY (SELECT 1::BIGINT AS k, 2 AS p) TO '%s'".formatted(file));
      String select = "FROM range(100000000) r(k) JOIN '%s' USING (k)".formatted(file);
      StageInput input = whole ? new StageInput.Files(List.of()) : Plans.scan(file, 1);

      new WriteTiming(session, Plans.result(select, input), 0, new TaskStop())
          .prepareFiles(
              "COPY (%s) TO '%s/out' (FORMAT parquet, PARTITION_BY p)"
                  .formatted(select, harness.data));

      try (var holds =
          statement.executeQuery(
              "SELECT current_setting('partitioned_write_flush_threshold') > 1e12")) {
        assertThat(holds.next()).isTrue();
        assertThat(holds.getBoolean(1)).isEqualTo(whole);
      }
    }
  }
}
