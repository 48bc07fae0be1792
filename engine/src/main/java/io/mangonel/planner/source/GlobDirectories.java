package io.mangonel.planner.source;

import io.mangonel.planner.database.PlannerLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The versions of all directories that a glob may look into. While they stay, it finds the same
 * files.
 */
record GlobDirectories(List<Version> versions) {
  /** A larger tree may cost more to watch than a selective glob costs to list. */
  private static final int ENTRIES_MAX = 4_000;

  /**
   * @param identity tells a directory from another that has taken its name
   * @param changed tells a change after which a tool such as rsync has restored the other time
   */
  record Version(Path path, @Nullable Object identity, long modifiedMs, Object changed) {}

  /** Returns empty if the directories cannot be watched, or one of them has only just changed. */
  static Optional<GlobDirectories> of(String pattern) {
    if (pattern.contains("**") || pattern.contains("\\")) {
      return Optional.empty();
    }
    String fixed = DataDirectories.fixedPart(pattern);
    long settledMs = System.currentTimeMillis() - PlannerLimits.LISTING_SETTLED_MS;
    List<Version> versions = new ArrayList<>();
    List<Path> level = List.of(Path.of(fixed));
    try {
      for (int depth = Path.of(pattern).getNameCount() - Path.of(fixed).getNameCount();
          depth > 0;
          depth--) {
        List<Path> below = new ArrayList<>();
        for (Path path : level) {
          var attributes = Files.readAttributes(path, BasicFileAttributes.class);
          if (!attributes.isDirectory()) {
            continue;
          }
          long modifiedMs = attributes.lastModifiedTime().toMillis();
          versions.add(
              new Version(
                  path, attributes.fileKey(), modifiedMs, Files.getAttribute(path, "unix:ctime")));
          if (depth > 1) {
            try (Stream<Path> entries = Files.list(path)) {
              entries.limit(ENTRIES_MAX).forEach(below::add);
            }
          }
          if (modifiedMs <= 0 || modifiedMs >= settledMs || below.size() >= ENTRIES_MAX) {
            return Optional.empty();
          }
        }
        level = below;
      }
    } catch (IOException | UncheckedIOException unreadable) {
      return Optional.empty(); // The listing decides whether that is an error.
    }
    return Optional.of(new GlobDirectories(versions));
  }
}
