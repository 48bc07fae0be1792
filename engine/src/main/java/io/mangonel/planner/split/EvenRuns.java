package io.mangonel.planner.split;

import com.google.common.collect.Lists;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.TaskSql;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleToIntFunction;
import java.util.function.ToDoubleFunction;

/**
 * Divides a table into runs of row groups of which a stage reads equally much. Division by the
 * sizes of files can leave most work to one task: a filter on a sorted column, such as the time,
 * keeps neighbouring row groups, and three equal files do not halve.
 *
 * <p>Row groups without partners in a dimension are shared out in runs of their own. DuckDB usually
 * skips them, but no plan can be sure of it.
 */
public final class EvenRuns {
  /**
   * Runs must shorten the longest task to this share. Otherwise a table is divided as for other
   * statements, which finds its objects where they are cached.
   */
  private static final double LONGEST_SHARE_MAX = 0.85;

  /** Opening a file takes as long as reading this much of it. */
  private static final double OPEN_BYTES = 64 << 10;

  /** For an object it takes a round trip. */
  private static final double OPEN_OBJECT_BYTES = 1 << 20;

  /** A piece that begins late delays its stage, so none may have more than this share of a task. */
  private static final double PIECE_SHARE_MAX = 0.3;

  /** A file of up to this many times a piece is not cut. */
  private static final double UNCUT_FACTOR_MAX = 1.1;

  /**
   * A row group, a block of text, or a file that has neither, with the bytes that are read of it.
   *
   * @param open what a task pays for the file, once, if it has any of its units
   * @param unmatched whether it is read although none of its rows may find a partner
   */
  private record Unit(long firstRow, long rows, double bytes, double open, boolean unmatched) {
    int kind() {
      return unmatched ? 1 : 0;
    }

    double matchedBytes() {
      return unmatched ? 0 : bytes;
    }

    RowRange through(Unit last) {
      return new RowRange(firstRow, last.firstRow + last.rows - 1);
    }

    double weight() {
      return bytes + (firstRow == 0 ? open : 0);
    }
  }

  private final TableSource source;
  private final JoinedKeys joined;
  private final Map<String, List<Unit>> units = new HashMap<>();

  private EvenRuns(TableSource source, Relation stage, JoinedKeys joined) {
    this.source = source;
    this.joined = stage.joins() > 0 ? joined : JoinedKeys.none();
    var filter = new RowGroupFilter(stage);
    double columns = Math.max(1, ScanDemands.of(stage, source.name()).columns().size());
    double share =
        source.function().equals(TaskSql.READ_PARQUET) ? columns / source.columns().size() : 1;
    source.files().forEach(file -> units.put(file.path(), units(file, filter, share)));
  }

  /**
   * Returns runs if they are much better balanced than the usual division, and else that one. Each
   * row is in one run whether the stage's filters keep it or not. In a stage without joins the runs
   * are in the order of the files.
   */
  public static List<List<FileSlice>> orUsual(
      TableSource source, Relation stage, JoinedKeys joined, List<List<FileSlice>> usual) {
    if (usual.size() == 1 || !isDivisible(source)) {
      return usual;
    }
    var table = new EvenRuns(source, stage, joined);
    List<List<FileSlice>> runs = table.runs(usual.size());
    return longest(runs, table::bytes) <= longest(usual, table::bytes) * LONGEST_SHARE_MAX
        ? runs
        : usual;
  }

  /**
   * Cuts each task into up to so many neighbouring ones, which keeps the order of the rows. The
   * tasks stay as they are if the files are too coarse for that.
   */
  public static List<List<FileSlice>> inPieces(
      TableSource source,
      Relation stage,
      JoinedKeys joined,
      List<List<FileSlice>> tasks,
      int pieces) {
    if (!isDivisible(source)) {
      return tasks;
    }
    var table = new EvenRuns(source, stage, joined);
    List<List<FileSlice>> all =
        tasks.stream().flatMap(task -> table.pieces(task, pieces).stream()).toList();
    return longest(all, table::matchedBytes) < longest(tasks, table::matchedBytes) * PIECE_SHARE_MAX
        ? all
        : tasks;
  }

  private static boolean isDivisible(TableSource source) {
    return source.slices() == null && !ScanSplits.isIndivisible(source);
  }

  /** The opening of files does not count, so that the pieces are the same for any columns. */
  private Collection<List<FileSlice>> pieces(List<FileSlice> task, int count) {
    double each = matchedBytes(task) / count;
    DoubleToIntFunction pieceAt =
        place -> each == 0 ? 0 : Math.min(count - 1, (int) (place / each));
    Map<Integer, List<FileSlice>> pieces = new TreeMap<>();
    double before = 0;
    for (FileSlice slice : task) {
      double bytes = matchedBytes(slice);
      double middle = before + bytes / 2;
      Map<Integer, List<Unit>> runs = new TreeMap<>();
      for (Unit unit : units(slice)) {
        double place = bytes <= each * UNCUT_FACTOR_MAX ? middle : before + unit.matchedBytes() / 2;
        runs.computeIfAbsent(pieceAt.applyAsInt(place), _ -> new ArrayList<>()).add(unit);
        before += unit.matchedBytes();
      }
      runs.forEach((piece, run) ->
          pieces
              .computeIfAbsent(piece, _ -> new ArrayList<>())
              .add(
                  runs.size() == 1
                      ? slice
                      : new FileSlice(slice.path(), run.getFirst().through(run.getLast()))));
    }
    return pieces.values();
  }

  /**
   * @param share of the table's columns that the stage reads
   */
  private List<Unit> units(SourceFile file, RowGroupFilter filter, double share) {
    List<Long> lengths = file.units();
    double open = file.pin().needsCopy() ? OPEN_OBJECT_BYTES : OPEN_BYTES;
    long rows = lengths.stream().mapToLong(Long::longValue).sum();
    if (rows == 0) {
      return List.of(new Unit(0, 0, share * (double) file.bytes(), open, false));
    }
    List<Unit> all = new ArrayList<>();
    long first = 0;
    for (int group = 0; group < lengths.size(); group++) {
      long count = lengths.get(group);
      if (count > 0) {
        double read =
            filter.reads(source.name(), file, group)
                ? share * (double) file.bytes() * count / rows
                : 0;
        boolean unmatched = read > 0 && !joined.matches(source.name(), file, group);
        all.add(new Unit(first, count, read, open, unmatched));
        first += count;
      }
    }
    return Collections.unmodifiableList(all);
  }

  private List<Unit> units(String path) {
    return units.getOrDefault(path, List.of());
  }

  /** Returns the units that begin in the slice. Thousands of tasks may share one file. */
  private List<Unit> units(FileSlice slice) {
    List<Unit> all = units(slice.path());
    RowRange range = slice.range();
    return range == null
        ? all
        : all.subList(beginningUpTo(all, range.first() - 1), beginningUpTo(all, range.last()));
  }

  /** Returns how many of a file's units begin at this row or earlier. */
  private static int beginningUpTo(List<Unit> ofFile, long row) {
    int found = Collections.binarySearch(Lists.transform(ofFile, Unit::firstRow), row);
    return found >= 0 ? found + 1 : -found - 1;
  }

  private List<List<FileSlice>> runs(int tasks) {
    // The first figure is for the units with partners, the second for the others.
    double[] all = new double[2];
    double[] before = new double[2];
    for (SourceFile file : source.files()) {
      units(file.path()).forEach(unit -> all[unit.kind()] += unit.weight());
    }
    List<List<FileSlice>> runs = new ArrayList<>();
    for (int task = 0; task < tasks; task++) {
      runs.add(new ArrayList<>());
    }
    for (SourceFile file : source.files()) {
      List<Unit> ofFile = units(file.path());
      int[] taskOf = new int[ofFile.size()];
      for (int i = 0; i < taskOf.length; i++) {
        Unit unit = ofFile.get(i);
        double middle = before[unit.kind()] + unit.weight() / 2;
        taskOf[i] = Math.min(tasks - 1, (int) (middle * tasks / all[unit.kind()]));
        before[unit.kind()] += unit.weight();
      }
      int from = 0;
      for (int to = 1; to <= taskOf.length; to++) {
        if (to == taskOf.length || taskOf[to] != taskOf[from]) {
          RowRange range =
              to - from == taskOf.length ? null : ofFile.get(from).through(ofFile.get(to - 1));
          runs.get(taskOf[from]).add(new FileSlice(file.path(), range));
          from = to;
        }
      }
    }
    return runs;
  }

  private static double longest(
      List<List<FileSlice>> tasks, ToDoubleFunction<List<FileSlice>> bytes) {
    return tasks.stream().mapToDouble(bytes).max().orElse(0);
  }

  private double bytes(List<FileSlice> task) {
    return matchedBytes(task)
        + task.stream()
            .map(FileSlice::path)
            .distinct()
            .mapToDouble(path -> units(path).getFirst().open)
            .sum();
  }

  private double matchedBytes(List<FileSlice> task) {
    return task.stream().mapToDouble(this::matchedBytes).sum();
  }

  private double matchedBytes(FileSlice slice) {
    return units(slice).stream().mapToDouble(Unit::matchedBytes).sum();
  }
}
