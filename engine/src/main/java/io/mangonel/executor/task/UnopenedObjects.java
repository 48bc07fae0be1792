package io.mangonel.executor.task;

import io.mangonel.input.Copies;
import io.mangonel.input.CopyCache;
import io.mangonel.input.FilePin;
import io.mangonel.input.ParquetCopies;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.parquet.ParquetLayout;
import io.mangonel.planner.source.ManyFiles;
import io.mangonel.planner.source.OldWriters;
import io.mangonel.planner.source.ParquetFooters;
import io.mangonel.planner.source.ParquetFooters.Footer;
import io.mangonel.planner.split.KnownSpans;
import io.mangonel.planner.stage.DynamicFilters.FileSpans;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.Scan;
import io.mangonel.planner.stage.ValueSpan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * A task's share of {@link ManyFiles} in an object store. The planner has opened only its first
 * file, by which DuckDB reads all others. What holds for that file holds for those that are like
 * it.
 */
final class UnopenedObjects {
  private final Scan scan;
  private final int task;
  private final CopyCache cache;
  private final TaskStop stop;
  private final Map<String, FilePin> pins;
  private final FileSlice first;
  private Optional<ParquetLayout> firstLayout = Optional.empty();

  private UnopenedObjects(Scan scan, int task, CopyCache cache, TaskStop stop) {
    this.scan = scan;
    this.task = task;
    this.cache = cache;
    this.stop = stop;
    this.pins = scan.pinsByPath();
    this.first = scan.splits().get(task).getFirst();
  }

  static Optional<UnopenedObjects> of(Scan scan, int task, CopyCache cache, TaskStop stop)
      throws IOException {
    if (!ManyFiles.areReadByFirst(scan) || scan.splits().get(task).isEmpty()) {
      return Optional.empty();
    }
    var objects = new UnopenedObjects(scan, task, cache, stop);
    objects.forEachLayout(
        List.of(objects.first), (_, layout) -> objects.firstLayout = Optional.of(layout));
    return Optional.of(objects);
  }

  /** Returns false if DuckDB would believe wrong counts of NULLs in a call of a single file. */
  boolean mayBeReadAlone() {
    return !OldWriters.mayMislead(scan) || firstLayout.filter(OldWriters::wrote).isEmpty();
  }

  /**
   * Returns whether the files may have a column that the planner has not seen in its own first one.
   */
  boolean storesAny(List<String> names) {
    return firstLayout.isEmpty()
        || firstLayout.get().groups().isEmpty()
        || firstLayout.get().groups().getFirst().chunks().stream()
            .anyMatch(chunk -> names.stream().anyMatch(chunk.column().name()::equalsIgnoreCase));
  }

  /** Returns a part of the scan, with the first file ahead of it unless it begins like that. */
  Scan begunAlike(Scan part) throws IOException {
    List<FileSlice> slices = part.splits().get(task);
    if (slices.isEmpty() || slices.getFirst().equals(first)) {
      return part;
    }
    List<FilePin> alike = new ArrayList<>();
    forEachAlike(slices.subList(0, 1), (file, _) -> alike.add(file));
    return alike.isEmpty() ? part.withSplit(task, Lists.concat(List.of(first), slices)) : part;
  }

  /**
   * Returns the spans of the scan's files, with those that the footers of a part of it tell.
   *
   * @param known an entry for each file
   */
  List<FileSpans> withFooters(List<FileSpans> known, Scan part, List<String> keys)
      throws IOException {
    List<Column> columns =
        scan.columns().stream().filter(column -> keys.contains(column.name())).toList();
    if (!ParquetFooters.boundColumnsUnder(scan.options())) {
      return known;
    }
    Map<FilePin, Map<String, List<ValueSpan>>> stored = new HashMap<>();
    forEachAlike(
        part.splits().get(task),
        (file, footer) -> stored.put(file, spans(Footer.sourceFile(file, footer, true), columns)));
    List<FileSpans> all = new ArrayList<>();
    for (int i = 0; i < known.size(); i++) {
      var spans = new HashMap<>(stored.getOrDefault(scan.files().get(i), Map.of()));
      spans.putAll(known.get(i).columns());
      all.add(FileSpans.ofWholeFile(spans));
    }
    return all;
  }

  private static Map<String, List<ValueSpan>> spans(SourceFile file, List<Column> columns) {
    Map<String, List<ValueSpan>> spans = new HashMap<>();
    for (Column column : columns) {
      if (!file.mayHaveInPath(column.name())) {
        spans.put(column.name(), KnownSpans.stored(file, column.name(), column.type()));
      }
    }
    return spans;
  }

  /** Shows the footers of those files that are like the first one. */
  private void forEachAlike(List<FileSlice> slices, BiConsumer<FilePin, Footer> action)
      throws IOException {
    Optional<String> wanted = firstLayout.map(ParquetLayout::signature);
    forEachLayout(
        slices,
        (file, layout) -> {
          if (wanted.equals(Optional.of(layout.signature()))) {
            action.accept(file, ParquetFooters.of(layout));
          }
        });
  }

  /** Fetches the footers of some files, and shows those that are understood. */
  private void forEachLayout(List<FileSlice> slices, BiConsumer<FilePin, ParquetLayout> action)
      throws IOException {
    List<FilePin> files =
        slices.stream().map(slice -> Objects.requireNonNull(pins.get(slice.path()))).toList();
    stop.waits();
    try (var copies = new Copies(cache)) {
      Map<FilePin, String> paths = new ParquetCopies(copies).withFooters(files);
      for (FilePin file : files) {
        ParquetLayout.read(Path.of(Objects.requireNonNull(paths.get(file))))
            .ifPresent(layout -> action.accept(file, layout));
      }
    } finally {
      stop.waited();
    }
  }
}
