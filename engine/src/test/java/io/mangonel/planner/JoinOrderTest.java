package io.mangonel.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.objectstore.ParallelCalls;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Joins are ordered by estimates also for one executor, and for statements that arrive together.
 */
class JoinOrderTest {
  private static final String SQL =
      "SELECT count(*) FROM 'a.parquet' a JOIN 'b.parquet' b ON a.x = b.x JOIN 'c.parquet' c ON b.y = c.y";

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"a, c", "c, a"})
  void theSmallTableIsJoinedAheadOfTheOneThatMultipliesRows(String small, String large)
      throws Exception {
    String copy =
        "COPY (SELECT range %% 100 AS x, range // 100 AS y FROM range(%s)) TO '%s/%s.parquet'";
    PlannerFiles.execute(copy.formatted(1, directory, small));
    PlannerFiles.execute(copy.formatted(10_000, directory, "b"));
    PlannerFiles.execute(copy.formatted(10_000, directory, large));
    var request = new PlanRequest(SQL, new TreeMap<>(), List.of(), directory.toString(), 1, 1);
    try (var planner = Planner.open(List.of(directory))) {
      for (PlanResult result : ParallelCalls.map(Collections.nCopies(4, request), planner::plan)) {
        String sql = ((PlanResult.Query) result).plan().stages().getLast().sql();

        assertThat(sql.substring(sql.indexOf(" ON ")))
            .as(sql)
            .matches("(?s) ON t\\d\\.\"" + (small.equals("a") ? "x" : "y") + "\" .*");
      }
    }
  }
}
