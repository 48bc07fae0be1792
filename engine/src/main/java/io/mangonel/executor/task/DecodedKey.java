package io.mangonel.executor.task;

import io.mangonel.input.FilePin;
import io.mangonel.input.LocalPins;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Everything that decides the rows of a call of a reader.
 *
 * @param versions of the local files; the pin of an object is its version
 * @param settings the session's SET statements, which casts between the files' types depend on
 */
record DecodedKey(
    String call, List<FilePin> files, List<FileVersion> versions, List<String> settings) {
  /** Returns empty if a local file has no {@link FileVersion#settled settled} version. */
  static Optional<DecodedKey> of(String call, List<FilePin> files, List<String> settings) {
    return versions(files)
        .map(versions -> new DecodedKey(call, List.copyOf(files), versions, settings));
  }

  private static Optional<List<FileVersion>> versions(List<FilePin> files) {
    List<FileVersion> versions = new ArrayList<>();
    for (FilePin file : files) {
      if (FileVersion.existsFor(file)) {
        Optional<FileVersion> version = FileVersion.settled(file.path());
        if (version.isEmpty()) {
          return Optional.empty();
        }
        versions.add(version.get());
      }
    }
    return Optional.of(versions);
  }

  /** Returns whether its local files are unchanged. */
  boolean isCurrent() {
    return versions(files).equals(Optional.of(versions))
        && files.stream().allMatch(file -> LocalPins.change(file).isEmpty());
  }

  long bytes() {
    return files.stream().mapToLong(FilePin::bytes).sum();
  }
}
