package io.mangonel.planner.stage;

import io.mangonel.input.FilePin;
import io.mangonel.input.RowSyntax;
import io.mangonel.input.TextSection;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;

/**
 * How tasks read ranges of bytes of a table's large CSV or JSON files.
 *
 * @param options read any {@link TextSection} as DuckDB reads those rows in their file
 * @param blockBytes ranges begin at its multiples
 */
public record TextDivision(String options, RowSyntax syntax, long blockBytes) {
  /**
   * DuckDB 2.0.0.1 reads a call of one pipe with one thread. In a call of more than two, it may
   * drop all that follows an unclosed quote, without an error.
   */
  public static final int CSV_SECTIONS = 2;

  /** DuckDB keeps all JSON of a pipe in memory, so a range has many. */
  private static final long JSON_SECTION_BYTES = 16 << 20;

  /** A task with more bytes gets larger sections, because it has only so many pipes. */
  private static final long JSON_SECTIONS_MAX = 512;

  /** Returns the lengths of a file's blocks. */
  public List<Long> blocks(long bytes) {
    return LongStream.iterate(bytes, left -> left > 0, left -> left - blockBytes)
        .mapToObj(left -> Math.min(left, blockBytes))
        .toList();
  }

  /**
   * Returns the sections of a range, in order.
   *
   * @param task all that its task reads of the table
   */
  List<TextSection> sections(FilePin file, RowRange range, List<FileSlice> task) {
    long all =
        task.stream()
            .map(FileSlice::range)
            .filter(Objects::nonNull)
            .mapToLong(RowRange::length)
            .sum();
    long wanted =
        syntax.ofJson()
            ? Math.max(JSON_SECTION_BYTES, all / JSON_SECTIONS_MAX)
            : Math.ceilDiv(range.length(), CSV_SECTIONS);
    long step = Math.ceilDiv(wanted, blockBytes) * blockBytes;
    return LongStream.iterate(range.first(), from -> from <= range.last(), from -> from + step)
        .mapToObj(from ->
            new TextSection(
                file, syntax, blockBytes, from, Math.min(from + step, range.last() + 1)))
        .toList();
  }
}
