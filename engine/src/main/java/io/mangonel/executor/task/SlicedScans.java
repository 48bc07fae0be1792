package io.mangonel.executor.task;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.mangonel.planner.iceberg.SliceReader;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.stage.DynamicFilters;
import io.mangonel.planner.stage.DynamicFilters.FileSpans;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.stage.TableSlices;
import io.mangonel.planner.table.TableCache;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableSnapshot;
import io.mangonel.planner.table.TableStorage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/** Replaces the slices of manifests in a stage with the files that one task reads of them. */
record SlicedScans(DataDirectories directories, TableCache cache, int task) {
  StagePlan expand(StagePlan plan) throws IOException {
    List<StageInput> inputs = new ArrayList<>();
    for (StageInput input : plan.inputs()) {
      inputs.add(
          input instanceof StageInput.Scan scan && scan.slices() != null ? expand(scan) : input);
    }
    return plan.withInputs(inputs);
  }

  private StageInput expand(StageInput.Scan scan) throws IOException {
    TableRead table = Objects.requireNonNull(scan.table());
    List<String> keys = scan.dynamicFilters().map(DynamicFilters::keys).orElse(List.of());
    TableSnapshot.Listing own =
        list(
            table,
            scan.splits().get(task),
            table.fields().stream().filter(field -> keys.contains(field.name())).toList());
    List<List<FileSlice>> splits =
        new ArrayList<>(Collections.nCopies(scan.splits().size(), List.of()));
    splits.set(task, own.files().stream().map(file -> new FileSlice(file.path(), null)).toList());
    var listed =
        new StageInput.Scan(
            scan.name(),
            scan.function(),
            scan.options(),
            scan.columns(),
            splits,
            own.files(),
            scan.cut(),
            scan.demand(),
            own.read(),
            null);
    return scan.dynamicFilters()
        .map(filters -> listed.withDynamicFilters(filters.withFiles(spans(own))))
        .orElse(listed);
  }

  private static List<FileSpans> spans(TableSnapshot.Listing listing) {
    return listing.files().stream()
        .map(file -> FileSpans.ofWholeFile(Maps.transformValues(listing.spansOf(file), List::of)))
        .toList();
  }

  private TableSnapshot.Listing list(
      TableRead table, List<FileSlice> split, List<TableField> ranged) throws IOException {
    TableSlices slices = Objects.requireNonNull(table.slices());
    // The planner has checked the user's right to each of these files.
    var storage =
        new TableStorage(
            slices.locations().root(),
            slices.locations().workingDirectory(),
            directories.stores(),
            cache,
            directories::ofTable,
            _ -> {},
            false);
    try {
      return SliceReader.list(
          table, split.stream().map(each -> slices.slice(each.path())).toList(), ranged, storage);
    } catch (IOException | RuntimeException failed) {
      // iceberg-core wraps the failures of the store, after which another attempt may succeed.
      for (Throwable cause : Throwables.getCausalChain(failed)) {
        if (cause instanceof IOException unread) {
          throw TableInputs.explained(table, unread);
        }
      }
      throw TableException.of(table.title(), failed);
    }
  }
}
