package io.mangonel.rights;

import io.mangonel.objectstore.ObjectUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Granted directories, files and URL prefixes. Only whole segments match. */
public final class PathPrefixes {
  private final List<String> urls;
  private final List<Path> written;

  /** Only the prefixes that are needed are looked up on disk. */
  private final Map<Path, Path> real = new ConcurrentHashMap<>();

  PathPrefixes(List<String> prefixes) {
    this.urls = prefixes.stream().filter(ObjectUrl::isUrl).toList();
    this.written =
        prefixes.stream().filter(prefix -> !ObjectUrl.isUrl(prefix)).map(Path::of).toList();
  }

  /**
   * Returns whether a URL or an absolute path is below one of them, also when symbolic links are
   * followed.
   */
  public boolean cover(String path) {
    if (ObjectUrl.isUrl(path)) {
      return ObjectUrl.parse(path).defect().isEmpty()
          && urls.stream().anyMatch(prefix -> ObjectUrl.covers(prefix, path));
    }
    // DuckDB's globs take a backslash for a separator.
    if (path.contains("\0") || path.contains("\\")) {
      return false;
    }
    Path file = Path.of(path.replaceFirst("^file:(//)?", ""));
    List<Path> above = written.stream().filter(file::startsWith).toList();
    return file.equals(file.normalize())
        && !above.isEmpty()
        && Stream.concat(above.stream(), written.stream())
            .map(prefix -> real.computeIfAbsent(prefix, PathPrefixes::real))
            .anyMatch(real(file)::startsWith);
  }

  /** Returns whether one granted prefix lies below another, by their texts alone. */
  public static boolean isWrittenBelow(String path, String prefix) {
    return (ObjectUrl.isUrl(path) || ObjectUrl.isUrl(prefix))
        ? ObjectUrl.covers(prefix, path)
        : Path.of(path).startsWith(prefix);
  }

  /** Follows the symbolic links of a path, as far as it exists. */
  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException missing) {
      Path parent = path.getParent();
      return parent == null ? path : real(parent).resolve(String.valueOf(path.getFileName()));
    }
  }
}
