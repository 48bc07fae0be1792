package io.mangonel.executor.task;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hasher;
import io.mangonel.core.Bytes;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.input.FilePin;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.source.ManyFiles;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.shuffle.ShuffleDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers the small outputs of tasks over very many local files. DuckDB spends most of such a
 * task on opening them, also when it has their footers cached.
 */
final class RepeatedScans {
  private static final int OUTPUTS_MAX = 1_000;
  private static final long OUTPUT_BYTES_MAX = 1 << 20;
  private static final long ALL_BYTES_MAX = 32 << 20;

  /**
   * @param content the output's only file; empty if it has none
   */
  private record Kept(TaskOutput output, Bytes content) {}

  private final LruCache<HashCode, Kept> outputs =
      new LruCache<>(OUTPUTS_MAX, ALL_BYTES_MAX, kept -> kept.output.bytes());
  private final ShuffleDirectory shuffle;

  RepeatedScans(ShuffleDirectory shuffle) {
    this.shuffle = shuffle;
  }

  /**
   * Returns a digest of all that decides the task's output, or empty if it is not to be remembered.
   */
  static Optional<HashCode> key(StagePlan plan, int task) {
    if (!plan.deterministic()
        || plan.output() instanceof StageOutput.Write
        || !ManyFiles.areReadBy(plan)
        || plan.prelude().containsAll(EngineSettings.MEASURING)) {
      return Optional.empty();
    }
    Hasher digest = QuickDigest.FUNCTION.newHasher();
    Map<String, List<String>> sniffed = new HashMap<>();
    for (StageInput input : plan.inputs()) {
      if (!(input instanceof StageInput.Scan scan)
          || scan.table() != null
          || scan.division() != null
          || !scan.files().stream().allMatch(file -> addLength(file, digest))
          || !scan.sniffed().stream().allMatch(file -> addVersion(file.path(), digest))
          || !scan.splits().get(task).stream()
              .allMatch(slice -> addVersion(slice.path(), digest))) {
        return Optional.empty();
      }
      sniffed.put(scan.name(), scan.sniffed().stream().map(FilePin::path).toList());
    }
    digest.putInt(plan.tasks()).putUnencodedChars(plan.prelude() + " " + plan.output());
    String select = TaskSql.select(plan, task, Map.of(), FilePlaces.IN_PLACE.withLeading(sniffed));
    return Optional.of(digest.putString(select, StandardCharsets.UTF_8).hash());
  }

  /** Two plans may pin different lengths of one version of a log. */
  private static boolean addLength(FilePin file, Hasher digest) {
    if (file instanceof FilePin.Growing) {
      digest.putLong(file.bytes());
    }
    return file instanceof FilePin.Fixed || file instanceof FilePin.Growing;
  }

  private static boolean addVersion(String path, Hasher digest) {
    Optional<FileVersion> version = FileVersion.settled(path);
    version.ifPresent(known -> digest.putLong(known.changedMs()).putLong(known.inode()));
    return version.isPresent();
  }

  void remember(HashCode key, TaskOutput output) throws IOException {
    if (output.bytes() <= OUTPUT_BYTES_MAX && output.files().size() <= 1) {
      Bytes content =
          output.files().isEmpty()
              ? Bytes.EMPTY
              : Bytes.of(
                  Files.readAllBytes(shuffle.root().resolve(output.files().getFirst().path())));
      outputs.put(key, new Kept(output, content));
    }
  }

  /** Returns a remembered output as that of this attempt. */
  Optional<TaskOutput> recall(HashCode key, TaskAttemptId id) throws IOException {
    Kept kept = outputs.get(key).orElse(null);
    if (kept == null) {
      return Optional.empty();
    }
    List<OutputFile> files = new ArrayList<>();
    for (OutputFile old : kept.output.files()) {
      Path file =
          shuffle.createAttempt(id).resolve(String.valueOf(Path.of(old.path()).getFileName()));
      Files.write(file, kept.content.toByteArray());
      files.add(
          new OutputFile(
              old.partition(), shuffle.relative(file), old.rows(), old.bytes(), old.checksum()));
    }
    return Optional.of(
        new TaskOutput(files, kept.output.inline(), kept.output.rows(), kept.output.bytes()));
  }
}
