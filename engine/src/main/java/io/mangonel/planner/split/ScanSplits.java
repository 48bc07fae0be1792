package io.mangonel.planner.split;

import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.TableSlices;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * Divides the files of a table among tasks, balanced by bytes: whole files, or ranges of a file
 * that is too big for one task.
 */
public final class ScanSplits {
  private static final double UNEVEN_MAX = 1.02;

  /** Each range of a file has its footer parsed, which takes as long as reading this much of it. */
  private static final double FOOTER_SHARE = 0.01;

  private ScanSplits() {}

  /**
   * A file, or a part of one.
   *
   * @param order its place among all parts
   * @param footerBytes what it costs beside its bytes, unless it continues another part of its task
   */
  private record Part(int order, FileSlice slice, double bytes, double footerBytes) {
    Part(int order, FileSlice slice, double bytes) {
      this(order, slice, bytes, 0);
    }

    /** Returns one part for both, if the next one begins where this one ends. */
    Optional<Part> with(Part next) {
      RowRange mine = slice.range();
      RowRange other = next.slice.range();
      if (mine == null
          || other == null
          || !slice.path().equals(next.slice.path())
          || mine.last() + 1 != other.first()) {
        return Optional.empty();
      }
      var both = new FileSlice(slice.path(), new RowRange(mine.first(), other.last()));
      return Optional.of(new Part(order, both, bytes + next.bytes, footerBytes));
    }
  }

  private record Load(int task, double bytes) {}

  /** Every task reads everything. */
  public static List<List<FileSlice>> replicated(TableSource source, int tasks) {
    List<FileSlice> all =
        source.files().stream().map(file -> new FileSlice(file.path(), null)).toList();
    return Collections.nCopies(tasks, all);
  }

  /**
   * Each row in one task. The order of the files is kept if that is about as even, because
   * executors cache what they read, and other stages divide the table in its order.
   */
  public static List<List<FileSlice>> divided(TableSource source, int tasks) {
    if (source.slices() != null) {
      return inOrder(source, tasks); // Each task then reads few manifests.
    }
    List<Part> parts = parts(source, tasks);
    if (source.files().size() == 1 && source.division().isPresent() && parts.size() <= tasks) {
      // Functions such as first and last then see the rows of a log in their order.
      return IntStream.range(0, tasks)
          .mapToObj(
              task -> task < parts.size() ? List.of(parts.get(task).slice) : List.<FileSlice>of())
          .toList();
    }
    List<List<Part>> inOrder = inOrder(parts, tasks);
    List<List<Part>> even = even(parts, tasks);
    return slices(largestBytes(inOrder) <= largestBytes(even) * UNEVEN_MAX ? inOrder : even);
  }

  private static List<List<Part>> even(List<Part> inOrder, int tasks) {
    List<Part> parts = new ArrayList<>(inOrder);
    parts.sort(Comparator.comparingDouble(Part::bytes).reversed().thenComparingInt(Part::order));
    return dealt(parts, tasks);
  }

  /**
   * Each row in one task, so that the tasks share any long run of neighbouring rows evenly.
   *
   * @param pieces into how many a file is cut at most
   */
  static List<List<FileSlice>> dealt(
      TableSource source, int tasks, ToIntFunction<SourceFile> pieces) {
    List<Part> parts = new ArrayList<>();
    source.files().forEach(file -> add(file, pieces.applyAsInt(file), parts));
    return slices(dealt(parts, tasks));
  }

  /** Gives each part in turn to the task that has least so far. */
  private static List<List<Part>> dealt(List<Part> parts, int tasks) {
    List<List<Part>> assigned = new ArrayList<>();
    var loads =
        new PriorityQueue<>(Comparator.comparingDouble(Load::bytes).thenComparingInt(Load::task));
    for (int task = 0; task < tasks; task++) {
      assigned.add(new ArrayList<>());
      loads.add(new Load(task, 0));
    }
    for (Part part : parts) {
      Load least = loads.remove();
      assigned.get(least.task).add(part);
      loads.add(new Load(least.task, least.bytes + part.bytes));
    }
    return assigned.stream().map(ScanSplits::joined).toList();
  }

  /** Returns the parts of a task in the order of the files, with neighbouring ranges as one. */
  private static List<Part> joined(List<Part> ofTask) {
    List<Part> joined = new ArrayList<>();
    for (Part part : ofTask.stream().sorted(Comparator.comparingInt(Part::order)).toList()) {
      Optional<Part> both = joined.isEmpty() ? Optional.empty() : joined.getLast().with(part);
      if (both.isPresent()) {
        joined.removeLast();
      }
      joined.add(both.orElse(part));
    }
    return joined;
  }

  private static double largestBytes(List<List<Part>> assigned) {
    return assigned.stream()
        .mapToDouble(each -> each.stream().mapToDouble(part -> part.bytes + part.footerBytes).sum())
        .max()
        .orElse(0);
  }

  private static List<List<FileSlice>> slices(List<List<Part>> assigned) {
    return assigned.stream().map(each -> each.stream().map(Part::slice).toList()).toList();
  }

  /**
   * Each row in one task, and each task's rows behind those of the task before it: all together, in
   * order of their tasks, they are in the order of the files. Less balanced than {@link #divided}.
   */
  public static List<List<FileSlice>> inOrder(TableSource source, int tasks) {
    return slices(inOrder(parts(source, tasks), tasks));
  }

  private static List<List<Part>> inOrder(List<Part> parts, int tasks) {
    double all = parts.stream().mapToDouble(Part::bytes).sum();
    List<List<Part>> assigned = new ArrayList<>();
    for (int task = 0; task < tasks; task++) {
      assigned.add(new ArrayList<>());
    }
    double bytes = 0;
    for (Part part : parts) {
      double middle = bytes + part.bytes() / 2;
      int task = all == 0 ? 0 : Math.min(tasks - 1, (int) (middle * tasks / all));
      assigned.get(task).add(part);
      bytes += part.bytes();
    }
    return assigned.stream().map(ScanSplits::joined).toList();
  }

  /** Into how many parts at most the table can be divided. */
  public static int parts(TableSource source) {
    if (isIndivisible(source)) {
      return 1;
    }
    return source.files().stream().mapToInt(file -> Math.max(1, file.units().size())).sum();
  }

  private static List<Part> parts(TableSource source, int tasks) {
    List<Part> parts = new ArrayList<>();
    double all = source.files().stream().mapToDouble(SourceFile::bytes).sum();
    if (isIndivisible(source)) {
      // One list in one call: its order and its columns are those of the whole.
      for (SourceFile file : source.files()) {
        parts.add(new Part(parts.size(), new FileSlice(file.path(), null), 0));
      }
      return parts;
    }
    TableSlices slices = source.slices();
    if (slices != null) {
      // Files weigh as much as bytes, so a task gets at most about twice its share of either.
      double meanBytes = Math.max(1, all / slices.fileCount());
      for (SourceFile slice : source.files()) {
        double weight = (double) slice.bytes() + slices.slice(slice.path()).count() * meanBytes;
        parts.add(new Part(parts.size(), new FileSlice(slice.path(), null), weight));
      }
      return parts;
    }
    for (SourceFile file : source.files()) {
      add(file, file.bytes() > all / tasks ? tasks : 1, parts);
    }
    return parts;
  }

  /** Adds a file, cut between its units into up to so many parts of about equal length. */
  private static void add(SourceFile file, int piecesMax, List<Part> parts) {
    List<Long> units = piecesMax == 1 ? List.of() : file.units();
    int pieces = Math.min(piecesMax, units.size());
    if (pieces <= 1) {
      parts.add(new Part(parts.size(), new FileSlice(file.path(), null), file.bytes()));
      return;
    }
    long rows = units.stream().mapToLong(Long::longValue).sum();
    long first = 0;
    long end = 0;
    int piece = 1;
    for (int group = 0; group < units.size(); group++) {
      end += units.get(group);
      boolean last = group == units.size() - 1;
      if (last || end * pieces >= rows * piece) {
        if (end > first) {
          double bytes = (double) file.bytes() * (end - first) / rows;
          FileSlice slice = new FileSlice(file.path(), new RowRange(first, end - 1));
          parts.add(new Part(parts.size(), slice, bytes, FOOTER_SHARE * (double) file.bytes()));
        }
        first = end;
        piece = (int) Math.max(piece + 1, end * pieces / Math.max(1, rows) + 1);
      }
    }
  }

  /** Files with different columns: only together do they have the columns of the table. */
  public static boolean isIndivisible(TableSource source) {
    return source.options().toLowerCase(Locale.ROOT).contains("union_by_name");
  }
}
