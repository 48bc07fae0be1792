package io.mangonel.executor.task;

import com.google.common.collect.Sets;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.input.Copies;
import io.mangonel.input.CopyCache;
import io.mangonel.input.FilePin;
import io.mangonel.input.LocalPins;
import io.mangonel.input.TextPipes;
import io.mangonel.input.TextSection;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.planner.source.ColumnChunks;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.InspectingFunction;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.table.TableCache;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The input files of one attempt: it compares them with their pins, and holds their copies. */
final class PinnedInputs implements AutoCloseable {
  private final Set<FilePin> files = new LinkedHashSet<>();
  private final Map<FilePin, String> paths = new ConcurrentHashMap<>();
  private final CopyCache cache;
  private final Copies copies;

  private final StagePlan plan;
  private final int task;
  private final ObjectDemands objects;
  private final @Nullable TableInputs tables;
  private Set<FilePin> sparse = Set.of();
  private final Set<FilePin> streamable = new HashSet<>();
  private final Set<TextSection> sections = new HashSet<>();
  private final Set<TextSection> pipedSections = new HashSet<>();
  private final Map<TextSection, String> sectionPaths = new ConcurrentHashMap<>();

  /** The inputs that are read whole as JSON. DuckDB keeps all of such a pipe in memory. */
  private final Set<FilePin> json = new HashSet<>();

  private @Nullable TextPipes pipes;
  private boolean madeRoom;
  private int rounds;
  private boolean placed;

  PinnedInputs(StagePlan plan, int task, CopyCache cache, TableCache known) {
    this.plan = plan;
    this.task = task;
    this.cache = cache;
    this.objects = new ObjectDemands(plan, task);
    this.copies = new Copies(cache);
    for (StageInput input : plan.inputs()) {
      switch (input) {
        case StageInput.Scan scan -> {
          Set<String> read =
              scan.splits().get(task).stream()
                  .filter(slice -> !scan.isInSections(slice))
                  .map(StageInput.FileSlice::path)
                  .collect(Collectors.toSet());
          scan.files().stream().filter(file -> read.contains(file.path())).forEach(files::add);
          scan.sniffed().stream().filter(file -> !file.needsCopy()).forEach(files::add);
          addSections(scan);
        }
        case StageInput.Files whole ->
            whole.files().forEach(pin -> files.add(whole.grown() == null ? pin.frozen() : pin));
        case StageInput.Exchange _ -> {}
      }
    }
    this.tables =
        plan.inputs().stream().allMatch(input -> input.tables().isEmpty())
            ? null
            : new TableInputs(plan, task, known);
    if (tables != null) {
      files.removeIf(FilePin.Committed.class::isInstance);
    }
    if (files.stream().anyMatch(FilePin::needsCopy)) {
      findStreamable();
    }
  }

  /** Two readers of one pipe would each get a part of it. */
  private void findStreamable() {
    Map<String, Integer> readers = new HashMap<>();
    for (StageInput input : plan.inputs()) {
      if (input instanceof StageInput.Scan scan) {
        boolean once = hasOneReader(scan) && canStream(scan.function(), scan.options());
        scan.splits().get(task).stream()
            .filter(slice -> !scan.isInSections(slice))
            .forEach(slice -> readers.merge(slice.path(), once ? 1 : 2, Integer::sum));
        noteJson(scan.function(), scan.files());
      } else if (input instanceof StageInput.Files whole) {
        for (StageInput.FileView view : whole.views()) {
          boolean once = view.once() && canStream(view.function(), view.options());
          view.files().forEach(pin -> readers.merge(pin.path(), once ? 1 : 2, Integer::sum));
          noteJson(view.function(), view.files());
        }
      }
    }
    files.stream()
        .filter(file -> file.needsCopy() && readers.getOrDefault(file.path(), 0) == 1)
        .forEach(streamable::add);
  }

  private void addSections(StageInput.Scan scan) {
    for (TextSection section : scan.sections(task, scan.splits().get(task))) {
      if (sections.add(section) && hasOneReader(scan)) {
        pipedSections.add(section);
      } else {
        pipedSections.remove(section);
      }
    }
  }

  private static boolean hasOneReader(StageInput.Scan scan) {
    return scan.demand() != null && scan.demand().once();
  }

  private void noteJson(String function, List<FilePin> read) {
    if (function.contains("json")) {
      read.stream().filter(TextPipes::suit).forEach(json::add);
    }
  }

  /** DuckDB keeps all that it sniffs of a pipe in memory, and gets its text decompressed. */
  private static boolean canStream(String function, String options) {
    return !function.equals(TaskSql.READ_PARQUET)
        && InspectingFunction.of(function).isEmpty()
        && Stream.of("compression", "sample_", "_sniff", "union_by_name")
            .noneMatch(options.toLowerCase(Locale.ROOT)::contains);
  }

  private void openPipes(DuckDbEngine engine, TaskStop stop) throws IOException, SQLException {
    if (pipes != null || (streamable.isEmpty() && pipedSections.isEmpty())) {
      return;
    }
    for (CsvHeaders call : plan.inputs().stream().flatMap(CsvHeaders::of).toList()) {
      call.unlikeTheFirst(streamable, engine, copies, stop).forEach(streamable::remove);
    }
    var opened = new TextPipes(copies);
    pipes = opened;
    stop.alsoStops(opened::stop);
    for (FilePin file : streamable) {
      opened.open(file).ifPresent(path -> paths.put(file, path));
    }
    for (TextSection section : pipedSections) {
      opened.open(section).ifPresent(path -> sectionPaths.put(section, path));
    }
  }

  /**
   * Returns the failure for the first file that no longer has the pinned bytes, or did not deliver
   * them.
   */
  Optional<Failure> changed() {
    Set<FilePin> divided = sections.stream().map(TextSection::file).collect(Collectors.toSet());
    for (FilePin file : Sets.union(files, divided)) {
      Optional<String> change =
          paths.containsKey(file) && !streamable.contains(file) && !divided.contains(file)
              ? Optional.empty()
              : LocalPins.change(file);
      if (change.isPresent()) {
        return Optional.of(new Failure.InputChanged(file.path(), change.get()));
      }
    }
    return Optional.ofNullable(pipes)
        .flatMap(TextPipes::failure)
        .map(FailureClassifier::ofInput)
        .or(() -> tables != null && placed ? tables.expired() : Optional.empty());
  }

  /**
   * Copies what cannot be read in place. The third call copies every log, so that logs which take
   * turns at growing cannot keep the task going.
   *
   * @param decoded adds the decoded tables
   */
  FilePlaces place(DuckDbEngine engine, TaskStop stop, UnaryOperator<FilePlaces> decoded)
      throws IOException, SQLException {
    rounds++;

    placed = false;
    sparse.forEach(paths::remove);
    sparse = Set.of();
    openPipes(engine, stop);
    var demands = objects.current();
    if (!demands.isEmpty()) {
      Map<FilePin, String> fetched = ColumnChunks.fetch(copies, demands, Long.MAX_VALUE);
      paths.putAll(fetched);
      sparse = fetched.keySet();
    }
    List<FilePin> whole = new ArrayList<>();
    for (FilePin file : files) {
      if (!paths.containsKey(file)
          && (file.needsCopy()
              || LocalPins.hasGrown(file)
              || (rounds > 2 && file instanceof FilePin.Growing))) {
        whole.add(file);
      }
    }
    ParallelCalls.each(
        whole, Copies.atOnce(whole), file -> paths.put(file, copies.of(file, Copies.Extent.WHOLE)));
    ParallelCalls.each(
        List.copyOf(Sets.difference(sections, sectionPaths.keySet())),
        section -> sectionPaths.put(section, copies.of(section)));
    placed = true;
    var places =
        decoded.apply(
            (paths.isEmpty() && sections.isEmpty()
                    ? FilePlaces.IN_PLACE
                    : new FilePlaces(paths, cache.prefixPattern()))
                .withSections(sectionPaths)
                .withLeading(plan, task, copies));
    return tables == null ? places : tables.place(places, objects, copies, engine, stop);
  }

  /** Returns the failure for a compressed file of which DuckDB has read only a part. */
  Optional<Failure> cutOff(long ranNs, TaskStop stop) {
    return ZstdInputs.cutOff(
        plan, task, file -> paths.getOrDefault(file, file.path()), ranNs, stop);
  }

  /** Returns the stage in the form that reads the copies made so far. */
  StagePlan stage() {
    return paths.keySet().stream().anyMatch(FilePin.Growing.class::isInstance)
        ? plan.overGrownLogs().orElseThrow()
        : plan;
  }

  /**
   * Returns whether the outcome is due to how the inputs were placed, so that another round is
   * needed.
   */
  boolean mustRepeat(TaskOutcome outcome, DecodedReads decoded) {
    if (outcome instanceof TaskOutcome.Failed(Failure failure)) {
      if ((!sparse.isEmpty() || (tables != null && tables.isSparse()))
          && ObjectDemands.mayBeHole(failure)) {
        objects.widen();
        return true;
      }
      if (FailureClassifier.cachesMayHelp(failure, plan, cache.root())
          && !madeRoom
          && makeRoom(decoded)) {
        madeRoom = true;
        return true;
      }
      if (turnToCopies(failure) || decoded.turnToFiles(failure)) {
        return true;
      }
    }
    return grewInPlace();
  }

  /**
   * Returns whether pipes of JSON may have filled the memory. Copies, which need less, then replace
   * them.
   */
  private boolean turnToCopies(Failure failure) {
    if (!(failure instanceof Failure.ResourceExhausted) || FailureClassifier.isFullDisk(failure)) {
      return false;
    }
    Set<FilePin> piped = Set.copyOf(Sets.intersection(json, streamable));
    piped.forEach(paths::remove);
    boolean anyFile = streamable.removeAll(piped);
    List<TextSection> kept = pipedSections.stream().filter(each -> each.syntax().ofJson()).toList();
    if (kept.isEmpty()
        || !cache.hasRoomFor(kept.stream().mapToLong(each -> each.to() - each.from()).sum())) {
      return anyFile;
    }
    kept.forEach(pipedSections::remove);
    kept.forEach(sectionPaths::remove);
    return true;
  }

  private boolean makeRoom(DecodedReads decoded) {
    boolean hadTables = decoded.makeRoom();
    return cache.clear() || hadTables;
  }

  /** Returns whether DuckDB may have read lines that were appended after the plan was made. */
  boolean grewInPlace() {
    return placed
        && files.stream().anyMatch(file -> !paths.containsKey(file) && LocalPins.hasGrown(file));
  }

  @Override
  public void close() {
    if (pipes != null) {
      pipes.stop();
    }
    copies.close();
  }
}
