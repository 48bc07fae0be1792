package io.mangonel.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.PlanText;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The planner finds hot join keys in its own samples of files. */
class SkewedPlansTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"hot, true", "missing, true", "even, false"})
  void onlyAJoinWithAHotKeyCopiesPartners(String key, boolean copies) throws Exception {
    PlannerFiles.execute(
        ("COPY (SELECT i, (hash(i) %% 200000)::BIGINT AS even, if(i %% 2 = 0, 7, even) AS hot,"
                + " nullif(hot, 7) AS missing FROM range(1000000) r(i)) TO '%s/visits.parquet'")
            .formatted(directory));
    PlannerFiles.execute(
        "COPY (SELECT i * 7919 %% 200000 AS id, i AS n FROM range(200000) r(i)) TO '%s/users.parquet'"
            .formatted(directory));
    String sql = "SELECT sum(i + n) FROM 'visits.parquet' LEFT JOIN 'users.parquet' ON id = " + key;
    var settings = new TreeMap<>(Map.of("mangonel_join_mode", "hash"));

    try (var planner = Planner.open(List.of(directory))) {
      var request = new PlanRequest(sql, settings, List.of(), directory.toString(), 8, 8);
      String plan = PlanText.of(((PlanResult.Query) planner.plan(request)).plan());

      assertThat(plan.contains("unnest(")).as(plan).isEqualTo(copies);
    }
  }
}
