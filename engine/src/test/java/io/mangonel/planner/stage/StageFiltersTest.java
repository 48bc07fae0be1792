package io.mangonel.planner.stage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.mangonel.input.FilePin;
import io.mangonel.planner.stage.DynamicFilters.FileSpans;
import io.mangonel.planner.stage.DynamicFilters.Query;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.Scan;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Dynamic filters outlive a takeover, and an older server reads the same plan without them. */
class StageFiltersTest {
  private static final Query QUERY = new Query("SELECT 1, 2", List.of("log"), List.of("day"));

  private static final DynamicFilters FILTERS =
      new DynamicFilters(
          List.of(new DynamicFilters.Join("label", QUERY)),
          List.of(new DynamicFilters.End("day", true, QUERY)),
          null,
          new DynamicFilters.Matches(QUERY, 10),
          List.of(
              new FileSpans(
                  List.of(5L, 7L),
                  Map.of(
                      "label", List.of(ValueSpan.ofText("ü\"")),
                      "day", List.of(ValueSpan.ofDays(-1, 0), ValueSpan.of(1, Long.MAX_VALUE))),
                  List.of(1))));

  private static final Scan SCAN =
      new Scan(
              "log",
              TaskSql.READ_PARQUET,
              "",
              List.of(new Column("day", "DATE")),
              List.of(List.of(new FileSlice("s3://b/log", null))),
              List.of(new FilePin.Remote("s3://b/log", 9, "tag", 1)),
              null)
          .withDemand(new ScanDemand(List.of("day"), ScanDemand.UNFILTERED, false, true));

  private static QueryPlan plan(Scan scan) {
    var result = new StageOutput.Result();
    var stage = new StagePlan(0, 1, List.of(), "FROM log", List.of(scan), result, true, 1);
    return QueryPlan.of(List.of(stage), List.of(), null, false);
  }

  @Test
  void theyAreStoredAndSent() {
    QueryPlan plan = plan(SCAN.withDynamicFilters(FILTERS));
    StagePlan stage = plan.stages().getFirst();

    assertThat(StagePlanCodec.decodeQuery(StagePlanCodec.encode(plan))).isEqualTo(plan);
    assertThat(StagePlanCodec.decodeStage(StagePlanCodec.encode(stage))).isEqualTo(stage);
  }

  @Test
  void theFirstValueIsThatOfThePlanWithoutThem() throws IOException {
    var json = new ObjectMapper();

    assertThat(json.readTree(StagePlanCodec.encode(plan(SCAN.withDynamicFilters(FILTERS)))))
        .isEqualTo(json.readTree(StagePlanCodec.encode(plan(SCAN))));
  }
}
