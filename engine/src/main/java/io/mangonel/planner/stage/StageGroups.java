package io.mangonel.planner.stage;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowGroups;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.StageInput.Scan;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The row groups of a stage's ranges. They are stored apart from the stage, so that a version
 * without them still runs the plan, and finds the same rows by their numbers.
 *
 * @param ofRanges an entry for each range, in the order of the stage; or none at all
 */
@JsonIgnoreProperties(ignoreUnknown = true)
record StageGroups(List<@Nullable RowGroups> ofRanges) {
  static final StageGroups NONE = new StageGroups(List.of());

  static StageGroups of(StagePlan stage) {
    List<@Nullable RowGroups> all = new ArrayList<>();
    for (StageInput input : stage.inputs()) {
      if (input instanceof Scan scan) {
        scan.splits().stream()
            .flatMap(List::stream)
            .map(FileSlice::range)
            .filter(Objects::nonNull)
            .forEach(range -> all.add(range.groups()));
      }
    }
    return all.stream().allMatch(Objects::isNull) ? NONE : new StageGroups(all);
  }

  StagePlan addTo(StagePlan stage) {
    if (ofRanges.isEmpty()) {
      return stage;
    }
    Iterator<@Nullable RowGroups> next = ofRanges.iterator();
    List<StageInput> inputs = new ArrayList<>();
    for (StageInput input : stage.inputs()) {
      inputs.add(
          input instanceof Scan scan
              ? scan.withRanges(
                  (_, range) -> new RowRange(range.first(), range.last(), next.next()))
              : input);
    }
    return stage.withInputs(inputs);
  }
}
