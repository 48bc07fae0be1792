package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Statements over TIMESTAMPTZ_NS are divided, and lose no nanosecond. pandas writes that type for a
 * {@code datetime64[ns]} with a zone. The sessions are in Tokyo.
 */
class NanosecondInstantsTest {
  @TempDir static Path directory;
  private static TableCluster lake;

  /** The values are 333 ns apart, around the start of 1970 and two midnights in Tokyo. */
  @BeforeAll
  static void start() throws Exception {
    lake = new TableCluster(directory);
    lake.duckDb.execute(
        """
        COPY (SELECT i AS id, i %% 3 AS part,
            if(i %% 101 > 0, (make_timestamp_ns([0, -32400, 1704034800][1 + i // 3000]::BIGINT * 1000000000
              + (i %% 1500 - 750) * 333) || 'Z')::TIMESTAMPTZ_NS, NULL) AS t,
            t::TIMESTAMPTZ AS micros
          FROM range(9000) r(i)) TO '%s' (FORMAT parquet, PARTITION_BY part)
        """
            .formatted(lake.data.resolve("events")));
  }

  @AfterAll
  static void stop() throws Exception {
    lake.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT t, typeof(t), count(*) FROM $t GROUP BY t",
        "SELECT part, min(t), max(t), count(DISTINCT t), median(epoch_ns(t)) FROM $t GROUP BY 1",
        "SELECT arg_max(t, id), arg_min(id // 1500 // 2, t), first(t) FILTER (id = 8) FROM $t",
        "SELECT t::DATE, hour(t::TIMESTAMPTZ), count(*) FROM $t GROUP BY ALL",
        "SELECT t::TIMESTAMPTZ + INTERVAL 1 DAY, t::TIMESTAMP_NS, t::VARCHAR FROM $t WHERE id % 7 = 0",
        "SELECT id FROM $t WHERE t = '1970-01-01 09:00:00.000000333'",
        "SELECT id FROM $t WHERE t IN ('1969-12-31 23:59:59.999999667Z', '2024-01-01')",
        "SELECT id FROM $t WHERE t BETWEEN '1969-12-31 23:59:59.999999667Z' AND '1970-01-01 09:00'",
        "SELECT count(*) FROM $t WHERE t > '-infinity' AND t < 'infinity'",
        "SELECT count(*) FROM $t WHERE t >= DATE '2024-01-01'",
        "SELECT count(*) FROM $t WHERE t::DATE = DATE '1970-01-01'",
        "SELECT count(*) FROM $t WHERE t::TIMESTAMPTZ <= TIMESTAMPTZ '1970-01-01 00:00:00Z'",
        "SELECT count(*) FROM $t WHERE t::TIMESTAMPTZ = TIMESTAMPTZ '1970-01-01 00:00:00Z'",
        "SELECT count(*) FROM $t WHERE t::TIMESTAMPTZ < now() - INTERVAL 3000 DAY",
        "SELECT count(*), sum(a.id * b.id), max(b.t) FROM $t a JOIN $t b USING (t)",
        "SELECT count(*), sum(a.id * b.id) FROM $t a LEFT JOIN $t b ON a.t = b.micros",
        "SELECT count(*), sum(epoch_ns(a.t) - epoch_ns(b.t)) FROM $t a ASOF JOIN $t b"
            + " ON a.part = b.part AND a.t > b.t",
        "SELECT id, lag(t) OVER (PARTITION BY part ORDER BY t, id) FROM $t",
        "SELECT id, t FROM $t ORDER BY t DESC, id LIMIT 7",
        "SELECT [t], {'at': t}, count(*) FROM $t GROUP BY ALL",
        "SELECT t FROM $t WHERE part = 0 UNION SELECT t FROM $t WHERE part > 0"
      })
  void answersAreDuckDbs(String query) throws Exception {
    String sql = query.replace("$t", "'" + lake.data + "/events/*/*.parquet'");
    List<String> expected = lake.plain(sql);

    assertThat(expected).isNotEmpty();
    assertThat(lake.explain(sql)).contains("stage 0").doesNotContain("runs whole");
    for (String mode : List.of("auto", "hash")) {
      assertThat(lake.rows(sql, mode)).as(mode).isEqualTo(expected);
    }
  }
}
