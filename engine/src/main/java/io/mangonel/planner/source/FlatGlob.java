package io.mangonel.planner.source;

import com.google.common.base.CharMatcher;
import io.mangonel.input.FilePin;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Lists the most common glob, which has one star in its last segment. DuckDB resolves each
 * directory of each path that it finds, and tells no sizes; this takes one system call per file.
 */
final class FlatGlob {
  /** Java orders other names in another way, and DuckDB takes a backslash for a separator. */
  private static final CharMatcher PLAIN = CharMatcher.ascii().and(CharMatcher.isNot('\\'));

  private FlatGlob() {}

  /**
   * Returns the files in DuckDB's order. It is empty where DuckDB has to decide: for any other
   * pattern, for links and special files, for unusual names, and after an error.
   *
   * @param allowed whether a directory may be read without DuckDB, which guards them itself
   */
  static Optional<List<FilePin>> list(String pattern, Predicate<Path> allowed, int filesMax) {
    int slash = pattern.lastIndexOf('/');
    int star = pattern.indexOf('*');
    if (slash <= 0
        || star < slash
        || star != pattern.lastIndexOf('*')
        || CharMatcher.anyOf("?[\\\0").matchesAnyOf(pattern)) {
      return Optional.empty();
    }
    String prefix = pattern.substring(0, star);
    String suffix = pattern.substring(star + 1);
    Path directory = Path.of(pattern.substring(0, slash));
    if (!allowed.test(directory) || pattern.contains("//")) {
      return Optional.empty();
    }
    List<FilePin> files = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        String path = entry.toString();
        if (!PLAIN.matchesAllOf(path.substring(slash))) {
          return Optional.empty();
        }
        if (path.length() < pattern.length() - 1
            || !path.startsWith(prefix)
            || !path.endsWith(suffix)) {
          continue;
        }
        var file =
            Files.readAttributes(entry, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (file.isSymbolicLink() || file.isOther() || files.size() == filesMax) {
          return Optional.empty();
        }
        if (file.isRegularFile()) {
          files.add(new FilePin.Fixed(path, file.size(), file.lastModifiedTime().toMillis()));
        }
      }
    } catch (IOException | DirectoryIteratorException unreadable) {
      return Optional.empty();
    }
    files.sort(Comparator.comparing(FilePin::path));
    return Optional.of(files);
  }
}
