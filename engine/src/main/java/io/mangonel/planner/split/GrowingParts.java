package io.mangonel.planner.split;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.TaskSql;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Divides files into parts that keep their order: a few small ones, so that the first rows are
 * there at once, then larger ones, because each costs some milliseconds. A part is whole files, or
 * a range of one file.
 */
public final class GrowingParts {
  /** Two parts have the same size, then it doubles: two executors have as much to do. */
  private static final int PARTS_OF_A_SIZE = 2;

  /** Parts grow up to this size, and beyond only to keep their number small. */
  private static final double LARGE_BYTES = 64 << 20;

  private static final int LARGE_PARTS_MAX = 48;

  /** The rows of the first part of a text file. */
  private static final long TEXT_FIRST_ROWS = 100_000;

  /**
   * Without a division, a part of a text file parses all rows in front of it, too, so these parts
   * grow quickly.
   */
  private static final int TEXT_GROWTH = 8;

  /**
   * What one task reads.
   *
   * @param slices by the name of their table
   */
  public record Part(Map<String, List<FileSlice>> slices, double bytes) {
    public List<FileSlice> of(TableSource table) {
      return slices.getOrDefault(table.name(), List.of());
    }
  }

  private final double largestBytes;
  private final List<Part> parts = new ArrayList<>();
  private final List<FileSlice> whole = new ArrayList<>();
  private double wholeBytes;
  private double wantedBytes;

  private GrowingParts(List<TableSource> tables) {
    double all = tables.stream().mapToDouble(GrowingParts::bytes).sum();
    this.largestBytes = Math.max(LARGE_BYTES, all / LARGE_PARTS_MAX);
  }

  /** Each row of the tables in one part, in the order of tables and files. */
  public static List<Part> of(List<TableSource> tables) {
    var growing = new GrowingParts(tables);
    tables.forEach(growing::addTable);
    return growing.parts;
  }

  /**
   * The same rows in fewer parts: the first stays small, the others get about equal sizes.
   *
   * @param partsMax at least 2
   */
  public static List<Part> merged(List<Part> parts, int partsMax) {
    if (parts.size() <= partsMax) {
      return parts;
    }
    List<Part> rest = parts.subList(1, parts.size());
    double all = rest.stream().mapToDouble(Part::bytes).sum();
    SortedMap<Integer, List<Part>> groups = new TreeMap<>();
    double bytes = 0;
    for (Part part : rest) {
      int group = (int) ((bytes + part.bytes / 2) / (all + 1) * (partsMax - 1));
      groups.computeIfAbsent(group, _ -> new ArrayList<>()).add(part);
      bytes += part.bytes;
    }
    return Stream.concat(
            Stream.of(parts.getFirst()), groups.values().stream().map(GrowingParts::together))
        .toList();
  }

  private static Part together(List<Part> parts) {
    Map<String, List<FileSlice>> slices = new TreeMap<>();
    for (Part part : parts) {
      part.slices.forEach(
          (table, more) -> slices.computeIfAbsent(table, _ -> new ArrayList<>()).addAll(more));
    }
    return new Part(slices, parts.stream().mapToDouble(Part::bytes).sum());
  }

  private static double bytes(TableSource table) {
    return table.files().stream().mapToDouble(SourceFile::bytes).sum();
  }

  private void addTable(TableSource table) {
    if (ScanSplits.isIndivisible(table)) {
      add(table, ScanSplits.replicated(table, 1).getFirst(), bytes(table));
      return;
    }
    // Each part sniffs the leading files again.
    double leastBytes = table.leadingWeight();
    for (SourceFile file : table.files()) {
      if (parts.isEmpty()
          && !table.function().equals(TaskSql.READ_PARQUET)
          && table.division().isEmpty()) {
        addText(table, file);
      } else if (file.units().size() > 1
          && rows(file) > 0
          && file.bytes() > wantedBytes - wholeBytes) {
        end(table);
        addRanges(table, file);
      } else {
        whole.add(new FileSlice(file.path(), null));
        wholeBytes += file.bytes();
        if (wholeBytes >= Math.max(wantedBytes, leastBytes)) {
          end(table);
        }
      }
    }
    end(table);
  }

  private void end(TableSource table) {
    if (!whole.isEmpty()) {
      add(table, List.copyOf(whole), wholeBytes);
      whole.clear();
      wholeBytes = 0;
    }
  }

  /** The number of rows of a text file is an estimate, so its last part has no end. */
  private void addText(TableSource table, SourceFile file) {
    double rowBytes = bytes(table) / Math.max(1, table.statistics().rows());
    long first = 0;
    for (long end = TEXT_FIRST_ROWS; end * rowBytes < file.bytes() / 4.0; end *= TEXT_GROWTH) {
      add(
          table,
          List.of(new FileSlice(file.path(), new RowRange(first, end - 1))),
          (end - first) * rowBytes);
      first = end;
    }
    RowRange rest = first == 0 ? null : new RowRange(first, RowRange.NO_END);
    add(table, List.of(new FileSlice(file.path(), rest)), file.bytes() - first * rowBytes);
  }

  private static long rows(SourceFile file) {
    return file.units().stream().mapToLong(Long::longValue).sum();
  }

  private void addRanges(TableSource table, SourceFile file) {
    List<Long> units = file.units();
    long rows = rows(file);
    long first = 0;
    long end = 0;
    for (int group = 0; group < units.size(); group++) {
      end += units.get(group);
      double bytes = (double) file.bytes() * (end - first) / rows;
      if (end > first && (bytes >= wantedBytes || group == units.size() - 1)) {
        add(table, List.of(new FileSlice(file.path(), new RowRange(first, end - 1))), bytes);
        first = end;
      }
    }
  }

  private void add(TableSource table, List<FileSlice> slices, double bytes) {
    parts.add(new Part(Map.of(table.name(), slices), bytes));
    double last = Math.max(bytes, wantedBytes);
    wantedBytes = Math.min(largestBytes, parts.size() % PARTS_OF_A_SIZE == 0 ? 2 * last : last);
  }
}
