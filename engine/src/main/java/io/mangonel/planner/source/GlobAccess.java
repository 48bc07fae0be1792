package io.mangonel.planner.source;

import io.mangonel.files.FileProblem;
import io.mangonel.input.RemoteNames;
import io.mangonel.planner.database.RejectedException;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Refuses a glob that leads into something unreadable. DuckDB leaves that out without a word, so a
 * table would lack the rows of a partition that has the wrong owner, or is on a failing disk.
 */
final class GlobAccess {
  private static final String ANY_DEPTH = "**";

  private final String pattern;
  private final List<String> segments;
  private final List<Predicate<String>> matchers;
  private final Set<String> found;
  private final DataDirectories directories;
  private final Deque<Step> left = new ArrayDeque<>();
  private boolean danglingLink;
  private boolean missedFile;

  /** A directory, and the number of the segment that its entries are to match. */
  private record Step(Path directory, int segment) {}

  private GlobAccess(
      String pattern, String fixed, List<String> found, DataDirectories directories) {
    this.found = new HashSet<>(found);
    this.directories = directories;
    this.pattern = pattern;
    this.segments =
        Stream.of(pattern.split("/", -1)).skip(1L + Path.of(fixed).getNameCount()).toList();
    this.matchers =
        segments.stream().map(one -> RemoteNames.pattern(one).asMatchPredicate()).toList();
  }

  /**
   * @param pattern an absolute glob
   * @param found the files that DuckDB has found, which need no second look
   */
  static GlobAccess require(String pattern, List<String> found, DataDirectories directories)
      throws RejectedException {
    String fixed = DataDirectories.fixedPart(pattern);
    var access = new GlobAccess(pattern, fixed, found, directories);
    Path root = Path.of(fixed);
    // A path below a file is missing, though the system has another error for it.
    if (Stream.iterate(root, Objects::nonNull, Path::getParent).noneMatch(Files::isRegularFile)) {
      var _ = access.visit(root, 0);
    }
    while (!access.left.isEmpty()) {
      access.enter(access.left.pop());
    }
    return access;
  }

  boolean hasDanglingLink() {
    return danglingLink;
  }

  /**
   * Returns whether a file matches that DuckDB has not found: it is new, or an error has passed.
   */
  boolean hasMissedFile() {
    return missedFile;
  }

  private void enter(Step step) throws RejectedException {
    String segment = segments.get(step.segment);
    int next = step.segment + 1;
    if (!FileFormats.isGlob(segment)) {
      missedFile |= visit(step.directory.resolve(segment), next) && next == segments.size();
      return;
    }
    boolean anyDepth = segment.equals(ANY_DEPTH);
    // A search at any depth looks at every entry, and so at all that a last segment can mean.
    if (anyDepth && next < segments.size() - 1) {
      left.push(new Step(step.directory, next));
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(step.directory)) {
      for (Path entry : entries) {
        String name = String.valueOf(entry.getFileName());
        if (isOfSystem(name) || !matchers.get(step.segment).test(name)) {
          continue;
        }
        if (name.indexOf('\\') >= 0 && mayBeMeant(entry, anyDepth, next)) {
          throw withBackslash(entry);
        }
        if (anyDepth) {
          missedFile |=
              visit(entry, step.segment, LinkOption.NOFOLLOW_LINKS)
                  && mayBeMeant(entry, true, next);
        } else {
          missedFile |= visit(entry, next) && next == segments.size();
        }
      }
    } catch (NoSuchFileException removed) {
      // It holds no files any more.
    } catch (IOException failed) {
      throw unreadable(step.directory, failed);
    } catch (DirectoryIteratorException failed) {
      throw unreadable(step.directory, Objects.requireNonNull(failed.getCause()));
    }
  }

  /** Returns whether the entry is a file that was not found. */
  private boolean visit(Path entry, int segment, LinkOption... links) throws RejectedException {
    if (found.contains(entry.toString())) {
      return false;
    }
    try {
      var attributes = Files.readAttributes(entry, BasicFileAttributes.class, links);
      if (attributes.isDirectory() && segment < segments.size()) {
        left.push(new Step(entry, segment));
      }
      return attributes.isRegularFile();
    } catch (NoSuchFileException absent) {
      danglingLink |= Files.isSymbolicLink(entry);
      return false;
    } catch (IOException failed) {
      throw unreadable(entry, failed);
    }
  }

  private boolean mayBeMeant(Path entry, boolean anyDepth, int next) {
    if (Files.isDirectory(entry)) {
      return anyDepth || next < segments.size();
    }
    return anyDepth
        ? next >= segments.size() - 1
            && matchers.getLast().test(String.valueOf(entry.getFileName()))
        : next == segments.size();
  }

  private RejectedException withBackslash(Path entry) throws RejectedException {
    directories.requireInside(entry);
    return new RejectedException(
        "IO Error: \"%s\" leads to '%s', which DuckDB would leave out for its backslash: rename it"
            .formatted(pattern, entry));
  }

  /** Volumes have such directories, as for trash and snapshots, which only their owner may open. */
  private static boolean isOfSystem(String name) {
    return name.startsWith(".") || name.equals("lost+found");
  }

  private RejectedException unreadable(Path path, IOException failed) throws RejectedException {
    directories.requireInside(path); // Nothing is named behind a link that leads out.
    return new RejectedException(
        "IO Error: \"%s\" leads to '%s', which cannot be read (%s): repair it, or narrow the pattern"
            .formatted(pattern, path, FileProblem.reason(path, failed)));
  }
}
