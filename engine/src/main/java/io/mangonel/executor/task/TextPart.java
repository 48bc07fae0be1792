package io.mangonel.executor.task;

import io.mangonel.input.FilePin;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.StageInput.Scan;
import io.mangonel.planner.stage.TextDivision;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A CSV or JSON file, or a block of one. It has the same rows in whatever task it is read, so one
 * decoded table serves every division of its files.
 *
 * @param version null for an object, and for a file that has just changed
 * @param division null for a whole file
 * @param from its first byte
 */
record TextPart(
    FilePin file, @Nullable FileVersion version, @Nullable TextDivision division, long from) {
  /** Returns the parts that have the rows of a slice. */
  static List<TextPart> of(Scan scan, FileSlice slice, FilePin file) {
    FileVersion version =
        FileVersion.existsFor(file) ? FileVersion.settled(file.path()).orElse(null) : null;
    TextDivision division = scan.division();
    RowRange range = slice.range();
    if (division == null || range == null) {
      return List.of(new TextPart(file, version, null, 0));
    }
    return LongStream.iterate(
            range.first(), from -> from <= range.last(), from -> from + division.blockBytes())
        .mapToObj(from -> new TextPart(file, version, division, from))
        .toList();
  }

  static long bytesOf(List<TextPart> parts) {
    return parts.stream().mapToLong(TextPart::bytes).sum();
  }

  boolean isSettled() {
    return version != null || !FileVersion.existsFor(file);
  }

  long bytes() {
    return division == null ? file.bytes() : Math.min(division.blockBytes(), file.bytes() - from);
  }

  FileSlice slice() {
    return new FileSlice(
        file.path(), division == null ? null : new RowRange(from, from + bytes() - 1));
  }
}
