package io.mangonel.cli.options;

import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.objectstore.StoreSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Which input files statements may read. */
public final class DataOptions {
  @Option(
      names = "--data-dirs",
      split = ",",
      paramLabel = "DIR",
      description =
          "Directories and URL prefixes (s3://bucket/path) whose files statements may use; the same"
              + " for schedulers and executors.")
  private List<String> directories = List.of();

  @Mixin private StoreOptions store = new StoreOptions();

  /** The settings of the object stores, which allow only the prefixes that are named. */
  public StoreSettings stores() {
    return store.settings(directories.stream().filter(ObjectUrl::isUrl).toList());
  }

  /** As {@link #stores}, but allows all buckets when no prefix is named. */
  public StoreSettings storesOrAllBuckets() {
    StoreSettings named = stores();
    return named.prefixes().isEmpty() ? named.withPrefixes(List.of("s3://", "gs://")) : named;
  }

  /** Absolute; refuses one that is not there. */
  public List<Path> checked() {
    List<Path> absolute = local(directories);
    for (Path path : absolute) {
      if (!Files.isDirectory(path)) {
        throw CommandFailure.usage("--data-dirs: there is no directory " + path);
      }
    }
    return absolute;
  }

  /** Returns the absolute paths in the option's value, which was split at each comma. */
  public static List<Path> local(List<String> directories) {
    List<Path> absolute = new ArrayList<>();
    int next = 0;
    while (next < directories.size()) {
      if (ObjectUrl.isUrl(directories.get(next))) {
        next++;
        continue;
      }
      if (directories.size() > 1 && directories.get(next).isBlank()) {
        throw CommandFailure.usage(
            "--data-dirs has an empty entry: write . for the current directory");
      }
      int end = endOfName(directories, next);
      absolute.add(absolute(String.join(",", directories.subList(next, end))));
      next = end;
    }
    return absolute;
  }

  /** A name may have commas itself: what is no directory alone may be one with what follows. */
  private static int endOfName(List<String> directories, int start) {
    for (int end = start + 1; end <= directories.size(); end++) {
      if (Files.isDirectory(absolute(String.join(",", directories.subList(start, end))))) {
        return end;
      }
    }
    return start + 1;
  }

  private static Path absolute(String directory) {
    return Path.of(directory).toAbsolutePath().normalize();
  }

  /** As {@link #checked}, or the current directory when none was given. */
  public List<Path> checkedOrCurrent() {
    List<Path> given = checked();
    return given.isEmpty() ? List.of(Path.of("").toAbsolutePath()) : given;
  }
}
