package io.mangonel.executor.task;

import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.planner.stage.DynamicFilters;
import io.mangonel.planner.stage.DynamicFilters.End;
import io.mangonel.planner.stage.DynamicFilters.Query;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageInput.Named;
import io.mangonel.planner.stage.StageInput.Scan;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.shuffle.ShuffleReader.LocalInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Leaves out of a task's scans what their {@link DynamicFilters} show to be of no use. Each step
 * keeps the rows of the stage, so a later query may read what an earlier one has left.
 */
record FilteredScans(
    FilterQueries queries, TaskAttemptId id, List<LocalInput> exchanged, TaskStop stop) {
  /** Other slices are another call to DuckDB, for which the decoded table is missing. */
  private static final double KEPT_SHARE_MAX = 0.75;

  /** Each round for an end reads this many times the pieces, up to a share of all. */
  private static final int GROWTH = 4;

  private static final double END_SHARE_MAX = 0.25;

  StagePlan narrowed(StagePlan plan) throws IOException {
    List<Scan> scans = new ArrayList<>();
    for (StageInput input : plan.inputs()) {
      if (input instanceof Scan scan && scan.dynamicFilters().isPresent()) {
        scans.add(scan);
      }
    }
    // A scan for a maximum may give the keys for another.
    scans.sort(Comparator.comparing(scan -> scan.dynamicFilters().orElseThrow().ends().isEmpty()));
    StagePlan narrowed = plan;
    for (Scan scan : scans) {
      narrowed = narrowed(narrowed, scan);
    }
    return narrowed;
  }

  private StagePlan narrowed(StagePlan plan, Scan scan) throws IOException {
    DynamicFilters filters = scan.dynamicFilters().orElseThrow();
    ScanPieces all = ScanPieces.of(scan, id.partition(), filters.files());
    ScanPieces kept = all;
    for (Query join : filters.joins()) {
      Optional<RangeSet<FilterValue>> partners =
          kept.knows(join.column()) ? run(plan, join) : Optional.empty();
      if (partners.isPresent()) {
        kept = kept.meeting(Map.of(join.column(), partners.get()));
      }
    }
    kept = atEnds(plan, kept, filters.ends());
    return kept.bytes() <= all.bytes() * KEPT_SHARE_MAX ? with(plan, kept.scan()) : plan;
  }

  private ScanPieces atEnds(StagePlan plan, ScanPieces pieces, List<End> ends) throws IOException {
    Map<String, RangeSet<FilterValue>> wanted = new HashMap<>();
    for (End end : ends) {
      Optional<RangeSet<FilterValue>> first = firstValues(plan, pieces, end);
      if (first.isEmpty()) {
        return pieces;
      }
      wanted.computeIfAbsent(end.query().column(), _ -> TreeRangeSet.create()).addAll(first.get());
    }
    return ends.isEmpty() ? pieces : pieces.meeting(wanted);
  }

  /** The first rows of some pieces reach at least as far from the end as those of all do. */
  private Optional<RangeSet<FilterValue>> firstValues(StagePlan plan, ScanPieces pieces, End end)
      throws IOException {
    String column = end.query().column();
    if (pieces.size() < 2 || !pieces.knows(column)) {
      return Optional.empty();
    }
    for (int count = 1; count == 1 || count <= pieces.size() * END_SHARE_MAX; count *= GROWTH) {
      Scan some = pieces.atEnd(column, end.greatest(), count).scan().withColumns(end.columns());
      Optional<RangeSet<FilterValue>> values = run(with(plan, some), end.query());
      if (values.isEmpty() || !values.get().isEmpty()) {
        return values;
      }
    }
    return Optional.empty();
  }

  private Optional<RangeSet<FilterValue>> run(StagePlan plan, Query query) throws IOException {
    return queries.run(
        new StagePlan(
            plan.id(),
            plan.tasks(),
            plan.prelude(),
            query.sql(),
            plan.inputs().stream()
                .filter(input -> input instanceof Named one && query.inputs().contains(one.name()))
                .toList(),
            new StageOutput.Result(),
            true,
            0),
        id,
        exchanged,
        stop);
  }

  private static StagePlan with(StagePlan plan, Scan scan) {
    return plan.withInputs(
        plan.inputs().stream()
            .map(
                input -> input instanceof Scan old && old.name().equals(scan.name()) ? scan : input)
            .toList());
  }
}
