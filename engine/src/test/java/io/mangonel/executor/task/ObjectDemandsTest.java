package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.input.FilePin;
import io.mangonel.planner.source.ColumnChunks.Demand;
import io.mangonel.planner.stage.ScanDemand;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.StageInput.Scan;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.stage.WantedValues;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ObjectDemandsTest {
  @Test
  void aWrongForecastCostsATaskItsOwnRowsFirst() {
    var file = new FilePin.Remote("s3://b/log", 9, "tag", 1);
    var own = new RowRange(10, 19);
    var seven = new WantedValues.Edge("7", true);
    var filters =
        List.of(
            List.of(
                new WantedValues(
                    "id", false, List.of(new WantedValues.Between(seven, seven)), false)));
    Scan scan =
        new Scan(
                "log",
                TaskSql.READ_PARQUET,
                "",
                List.of(new Column("id", "BIGINT")),
                List.of(List.of(new FileSlice(file.path(), own))),
                List.of(file),
                null)
            .withDemand(new ScanDemand(List.of("id"), filters, false, true));
    var demands =
        new ObjectDemands(
            new StagePlan(
                0, 1, List.of(), "FROM log", List.of(scan), new StageOutput.Result(), true, 1),
            0);

    assertThat(demands.current()).containsExactly(new Demand(file, Set.of("id"), own, filters));
    demands.widen();
    assertThat(demands.current()).containsExactly(new Demand(file, Set.of("id"), own));
    demands.widen();
    assertThat(demands.current()).containsExactly(new Demand(file, Set.of("id"), null));
    demands.widen();
    assertThat(demands.current()).isEmpty();
  }
}
