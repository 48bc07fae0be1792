package io.mangonel.planner.stage;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.mangonel.planner.stage.StageInput.Scan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The dynamic filters of a stage's scans. They are stored apart from the stage, so that a version
 * without them still runs the plan, over all its files.
 *
 * @param byScan by the names of the scans that have any
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record StageFilters(Map<String, DynamicFilters> byScan) {
  static final StageFilters NONE = new StageFilters(Map.of());

  static StageFilters of(StagePlan stage) {
    Map<String, DynamicFilters> byScan = new TreeMap<>();
    for (StageInput input : stage.inputs()) {
      if (input instanceof Scan scan) {
        scan.dynamicFilters().ifPresent(filters -> byScan.put(scan.name(), filters));
      }
    }
    return new StageFilters(byScan);
  }

  StagePlan addTo(StagePlan stage) {
    List<StageInput> inputs = new ArrayList<>();
    for (StageInput input : stage.inputs()) {
      inputs.add(
          input instanceof Scan scan && byScan.containsKey(scan.name())
              ? scan.withDynamicFilters(byScan.get(scan.name()))
              : input);
    }
    return stage.withInputs(inputs);
  }
}
