package io.mangonel.executor.task;

import com.google.common.collect.Streams;
import io.mangonel.core.task.Failure;
import io.mangonel.files.FileProblem;
import io.mangonel.input.Compressed;
import io.mangonel.input.FilePin;
import io.mangonel.input.RemoteNames;
import io.mangonel.input.ZstdFrames;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Fails a task whose Zstandard text is cut off, of which DuckDB gives the first rows. */
final class ZstdInputs {
  private static final long SEARCH_NS_MIN = TimeUnit.MILLISECONDS.toNanos(200);

  private static final Pattern ZSTD = Pattern.compile("(?i)\\bzstd\\b");
  private static final Pattern KEY = Pattern.compile("/([^/=]++)=[^/]*+(?=/)");
  private static final Pattern BLOB = Pattern.compile("(?i)\\bread_blob\\b");
  private static final Pattern LIMIT = Pattern.compile("(?i)\\b(limit|exists)\\b");
  private static final Pattern IGNORING =
      Pattern.compile("(?i)\\bignore_errors\"?\\s*+[:=>]++\\s*+(CAST\\()?'?[t1]");

  private ZstdInputs() {}

  /**
   * Checks the files of a task that has succeeded. A task with a limit may have read only the head
   * of a huge file. Its search is given up after the task's own time, which is ample if the task
   * has parsed everything.
   *
   * @param place where the task has read a file
   * @param ranNs how long that took
   */
  static Optional<Failure> cutOff(
      StagePlan plan, int task, Function<FilePin, String> place, long ranNs, TaskStop stop) {
    List<FilePin> files = texts(plan, task);
    if (files.isEmpty()) {
      return Optional.empty();
    }
    boolean limited = mentions(plan, LIMIT);
    long endNs = System.nanoTime() + Math.max(ranNs, SEARCH_NS_MIN);
    BooleanSupplier givenUp =
        () -> stop.reason().isPresent() || (limited && System.nanoTime() - endNs > 0);
    for (FilePin file : files) {
      String named = "input file " + RemoteNames.withoutQuery(file.path());
      Path path = Path.of(place.apply(file));
      try {
        // Other inputs of the statement may be pipes.
        if (Files.isRegularFile(path) && ZstdFrames.isCutOff(path, givenUp)) {
          return Optional.of(
              new Failure.UserError(
                  named
                      + " ends in the middle of its zstd data: get all of it, or say ignore_errors = true"));
        }
      } catch (IOException failed) {
        return Optional.of(
            new Failure.Io(named + " cannot be read: " + FileProblem.reason(path, failed)));
      }
    }
    return stop.reason();
  }

  private static List<FilePin> texts(StagePlan plan, int task) {
    List<FilePin> found = new ArrayList<>();
    for (StageInput input : plan.inputs()) {
      switch (input) {
        case StageInput.Scan scan
            when !scan.function().equals(TaskSql.READ_PARQUET)
                && !IGNORING.matcher(scan.options()).find() -> {
          boolean told = ZSTD.matcher(scan.options()).find();
          Set<String> read =
              scan.splits().get(task).stream()
                  .map(StageInput.FileSlice::path)
                  .filter(path -> told || Compressed.isOpaque(path))
                  .collect(Collectors.toSet());
          scan.files().stream().filter(file -> read.contains(file.path())).forEach(found::add);
        }
        case StageInput.Files whole -> found.addAll(texts(plan, whole));
        case StageInput.Scan _, StageInput.Exchange _ -> {}
      }
    }
    return found;
  }

  /**
   * The plan of a whole statement says neither how a file is read, nor whether a filter leaves its
   * partition out. A file that may be cut off without harm is therefore not checked.
   */
  private static List<FilePin> texts(StagePlan plan, StageInput.Files whole) {
    boolean told = mentions(plan, ZSTD);
    List<FilePin> files =
        whole.files().stream().filter(file -> told || Compressed.isOpaque(file.path())).toList();
    if (files.isEmpty() || mentions(plan, BLOB) || mentions(plan, IGNORING)) {
      return List.of();
    }
    Map<String, Boolean> named = new HashMap<>();
    Predicate<String> isNamed =
        key ->
            named.computeIfAbsent(
                key,
                _ ->
                    mentions(
                        plan, Pattern.compile("(?i)(?<![\\w/])" + Pattern.quote(key) + "(?!\\w)")));
    return files.stream()
        .filter(
            file -> KEY.matcher(file.path()).results().map(key -> key.group(1)).noneMatch(isNamed))
        .toList();
  }

  private static boolean mentions(StagePlan plan, Pattern word) {
    Stream<String> options =
        plan.inputs().stream()
            .flatMap(input ->
                switch (input) {
                  case StageInput.Scan scan -> Stream.of(scan.options());
                  case StageInput.Files whole ->
                      whole.views().stream().map(StageInput.FileView::options);
                  case StageInput.Exchange _ -> Stream.empty();
                });
    return Streams.concat(Stream.of(plan.sql()), plan.catalog().stream(), options)
        .anyMatch(sql -> word.matcher(sql).find());
  }
}
