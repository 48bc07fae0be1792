package io.mangonel.planner.split;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.KeyBounds;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.DynamicFilters.FileSpans;
import io.mangonel.planner.stage.PositionFilters;
import io.mangonel.planner.stage.ValueSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The spans of a table's columns, as partitions, a table's metadata and footers tell them. */
public record KnownSpans(TableSource table) {
  /** A plan has the spans of so many row groups. Of a larger table it has those of the files. */
  private static final int ROW_GROUPS_MAX = 100_000;

  private static final ValueSpan ANY = ValueSpan.of(Long.MIN_VALUE, Long.MAX_VALUE);

  /** Returns whether two files or row groups have no value in common. */
  public boolean areApart(String column, DataType type) {
    List<ValueSpan> all = all(column, type);
    return all.stream().map(ValueSpan::text).distinct().count() > 1
        || all.stream().mapToLong(ValueSpan::greatest).min().orElse(0)
            < all.stream().mapToLong(ValueSpan::least).max().orElse(0);
  }

  /** Returns whether the files or row groups differ at all. */
  public boolean differ(ScanKey key) {
    return all(key.column(), key.type()).stream().distinct().count() > 1;
  }

  private List<ValueSpan> all(String column, DataType type) {
    return table.files().stream().flatMap(file -> of(file, column, type).stream()).toList();
  }

  /** Returns the number of files and row groups that a task can leave out. */
  public int pieces() {
    return table.slices() == null
        ? table.files().stream().mapToInt(file -> Math.max(1, file.rowGroups().size())).sum()
        : table.fileCount();
  }

  /**
   * Returns the spans of some keys, by the paths of the files.
   *
   * @param scanned the name by which the stage reads the table
   * @param matched whether row groups may be left out, too, whose keys do not differ
   */
  public Map<String, FileSpans> of(
      List<ScanKey> keys, Relation stage, String scanned, boolean matched) {
    var constants = new RowGroupFilter(stage);
    boolean byGroups =
        pieces() <= ROW_GROUPS_MAX
            && GroupRanges.arePossible(table)
            && !table.hasStoredColumn(PositionFilters.ROW_NUMBER);
    Map<String, FileSpans> files = new TreeMap<>();
    for (SourceFile file : table.files()) {
      Map<String, List<ValueSpan>> columns = new TreeMap<>();
      for (ScanKey key : keys) {
        List<ValueSpan> spans = of(file, key.column(), key.type());
        if (!spans.isEmpty()) {
          columns.put(
              key.column(),
              byGroups ? spans : List.of(spans.stream().reduce(ValueSpan::and).orElseThrow()));
        }
      }
      boolean divided =
          (matched && byGroups && file.rowGroups().size() > 1)
              || columns.values().stream().anyMatch(spans -> spans.size() > 1);
      List<Integer> skipped =
          IntStream.range(0, file.rowGroups().size())
              .filter(group -> !constants.reads(scanned, file, group))
              .boxed()
              .toList();
      boolean all = !skipped.isEmpty() && skipped.size() == file.rowGroups().size();
      files.put(
          file.path(),
          divided
              ? new FileSpans(file.rowGroups(), columns, skipped)
              : new FileSpans(List.of(), columns, all ? List.of(0) : List.of()));
    }
    return files;
  }

  /** Returns one span for the file, one for each of its row groups, or none. */
  private List<ValueSpan> of(SourceFile file, String column, DataType type) {
    boolean trusted =
        !table.irregular().contains(column)
            && (table.table() != null || !file.mayHaveInPath(column));
    List<ValueSpan> stored = trusted ? stored(file, column, type.sql()) : List.of();
    return stored.isEmpty()
        ? Optional.ofNullable(file.listed().get(column)).stream().toList()
        : stored;
  }

  /**
   * Returns the same, as far as the file's footer tells. The column must be stored with this type.
   */
  public static List<ValueSpan> stored(SourceFile file, String column, String type) {
    List<ValueSpan> spans = new ArrayList<>();
    for (int group = 0; group < file.rowGroups().size(); group++) {
      KeyBounds bounds = file.boundsOf(column, group);
      if (bounds == null || type.equals("VARCHAR")) {
        return List.of();
      }
      spans.add(span(bounds, type));
    }
    return spans.stream().distinct().count() == 1 ? List.of(spans.getFirst()) : spans;
  }

  private static ValueSpan span(KeyBounds bounds, String type) {
    if (bounds.isAllNull()) {
      return ANY;
    }
    return switch (type) {
      case "DATE" -> ValueSpan.ofDays(bounds.smallest(), bounds.largest());
      case String time when time.startsWith("TIMESTAMP") ->
          ValueSpan.ofSeconds(bounds.smallest(), bounds.largest());
      default -> ValueSpan.of(bounds.smallest(), bounds.largest());
    };
  }
}
