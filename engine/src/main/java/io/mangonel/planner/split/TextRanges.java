package io.mangonel.planner.split;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.stage.ScanDemand;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.StageInput.Scan;
import io.mangonel.planner.stage.TextDivision;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which slices of a scan are read in sections. */
public final class TextRanges {
  private TextRanges() {}

  /** Returns the scan with its table's division, if any of its slices needs that. */
  public static Scan of(Scan scan, TableSource table, ScanDemand demand) {
    TextDivision division = table.division().orElseThrow();
    Map<String, SourceFile> files =
        table.files().stream()
            .filter(file -> file.division() != null)
            .collect(Collectors.toMap(SourceFile::path, file -> file, (first, _) -> first));
    // As one pipe, JSON would stay in memory, and a single CSV object would get one thread.
    boolean wholeObjects =
        demand.once()
            && !demand.firstRows()
            && (division.syntax().ofJson() || table.fileCount() == 1);
    List<List<FileSlice>> splits =
        scan.splits().stream()
            .map(task ->
                task.stream()
                    .flatMap(slice -> settled(slice, files.get(slice.path()), demand, wholeObjects))
                    .toList())
            .toList();
    Scan whole = scan.withSplits(splits, null);
    return whole.hasRanges() ? scan.withSplits(splits, division).withDemand(demand) : whole;
  }

  /**
   * Returns what a task reads in place of a slice.
   *
   * @param file null if it has no division
   */
  private static Stream<FileSlice> settled(
      FileSlice slice, @Nullable SourceFile file, ScanDemand demand, boolean wholeObjects) {
    if (file == null) {
      return Stream.of(slice);
    }
    var whole = new FileSlice(slice.path(), null);
    RowRange range = Objects.requireNonNullElse(slice.range(), new RowRange(0, file.bytes() - 1));
    if (range.length() == file.bytes()) {
      boolean sections = file.pin().needsCopy() && wholeObjects;
      return Stream.of(sections ? new FileSlice(slice.path(), range) : whole);
    }
    if (demand.once() || file.pin().needsCopy()) {
      return Stream.of(slice);
    }
    // Several readers would need copies of the sections, for which the disks may lack room.
    return range.first() == 0 ? Stream.of(whole) : Stream.empty();
  }
}
