package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.PlannerFiles;
import io.mangonel.planner.database.SessionSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rows of 6 KB pass through an executor that could not hold one of DuckDB's row groups of them. */
class WideRowsTest {
  private static final long ROWS = 100_000;
  private static final String DOCUMENTS =
      "SELECT i, repeat(md5(i::VARCHAR), 192) AS text FROM 't.parquet'";

  @TempDir Path data;
  @TempDir Path work;

  @Test
  void theyAreExchangedAndWritten() throws IOException, SQLException {
    PlannerFiles.execute(
        "COPY (FROM range(%d) r(i)) TO '%s/t.parquet' (ROW_GROUP_SIZE 90000)"
            .formatted(ROWS, data));
    try (var cluster = new TestCluster(work, data, "memory", 0)) {
      cluster.addExecutor("small", 512L << 20);

      assertThat(
              cluster
                  .rows(
                      "COPY (" + DOCUMENTS + ") TO 'all.parquet'",
                      Map.of(SessionSettings.JOIN_MODE, "hash"))
                  .values())
          .containsExactly(List.of(ROWS));
    }
  }
}
