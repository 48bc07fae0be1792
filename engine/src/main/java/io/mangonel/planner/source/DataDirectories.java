package io.mangonel.planner.source;

import io.mangonel.files.PathState;
import io.mangonel.input.RemoteNames;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.stage.Wildcards;
import io.mangonel.planner.table.TableException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Where input files may be. */
public final class DataDirectories {
  /** DuckDB's refusal of a path; it follows symbolic links when it opens a file. */
  private static final Pattern REFUSAL =
      Pattern.compile(
          "Permission Error: Cannot access (?:file|directory) \"(.*?)(\" - file system operations"
              + " are disabled by configuration|\\z)",
          Pattern.DOTALL);

  /** The operating system follows no longer path. */
  private static final int PATH_CHARACTERS_MAX = 4_096;

  private final List<Path> directories;
  private final ObjectStores stores;

  /** Allows these directories and no URL. */
  public DataDirectories(List<Path> directories) {
    this(directories, ObjectStores.none());
  }

  public DataDirectories(List<Path> directories, ObjectStores stores) {
    this.stores = stores;
    this.directories = directories.stream().map(path -> path.toAbsolutePath().normalize()).toList();
  }

  public List<Path> all() {
    return directories;
  }

  /** The object stores, which know the allowed URLs. */
  public ObjectStores stores() {
    return stores;
  }

  /**
   * The absolute form of a path or glob. An allowed URL is returned as it is.
   *
   * @throws RejectedException when it is not in a data directory
   */
  public String absolute(String pattern, String workingDirectory) throws RejectedException {
    if (!FileFormats.isGlob(pattern)) {
      requireSameWithoutDots(pattern, workingDirectory);
    } else if (pattern.endsWith("/") && !pattern.endsWith("**/") && !ObjectUrl.isUrl(pattern)) {
      throw new RejectedException(
          "'" + pattern + "' means directories: add a glob of their files, such as *.parquet");
    }
    String absolute = asPattern(pattern, workingDirectory);
    return allowed(pattern, absolute, place(absolute));
  }

  /** As {@link #absolute}, for a path in which no character is a wildcard. */
  public String absoluteName(String path, String workingDirectory) throws RejectedException {
    requireSameWithoutDots(path, workingDirectory);
    String absolute = resolved(path, workingDirectory);
    return allowed(path, absolute, absolute);
  }

  /** Returns a path or glob for a function that DuckDB runs by itself in another directory. */
  public String anchored(String pattern, String workingDirectory) throws RejectedException {
    requireNoHome(pattern);
    String absolute = asPattern(pattern, workingDirectory);
    if (pattern.startsWith("/") && absolute.equals(normalize(pattern))) {
      return pattern;
    }
    if (!FileFormats.isGlob(pattern)) {
      requireSameWithoutDots(pattern, workingDirectory);
    }
    // A glob that ends in a slash means directories.
    return pattern.endsWith("/") && !absolute.endsWith("/") ? absolute + "/" : absolute;
  }

  private static void requireNoHome(String path) throws RejectedException {
    if (path.equals("~") || path.startsWith("~/")) {
      throw new RejectedException(
          "the server does not know your home directory: write its path in place of ~ in '"
              + path
              + "'");
    }
  }

  /** To the operating system, {@code link/..} is the directory above the link's target. */
  private void requireSameWithoutDots(String path, String workingDirectory)
      throws RejectedException {
    String steps = path.length() < PATH_CHARACTERS_MAX ? path + "/" : "";
    for (int at = steps.indexOf("/../"); at > 0; at = steps.indexOf("/../", at + 1)) {
      Optional<Path> link =
          inside(resolved(steps.substring(0, at), workingDirectory))
              .filter(Files::isSymbolicLink)
              .filter(each -> !real(each).resolveSibling("").equals(real(each.resolveSibling(""))));
      if (link.isPresent()) {
        throw new RejectedException(
            "'"
                + path
                + "' has .. behind the symbolic link '"
                + link.get()
                + "': write it without ..");
      }
    }
  }

  /**
   * @param place the file or directory that has to be inside
   */
  private String allowed(String written, String absolute, String place) throws RejectedException {
    requireNoHome(written);
    if (absolute.contains("://")) {
      Optional<String> refusal = stores.refusal(written);
      if (refusal.isPresent()) {
        throw new RejectedException(refusal.get());
      }
      return written;
    }
    Path fixed = Path.of(place);
    if (directories.stream().noneMatch(fixed::startsWith)) {
      String where = absolute.equals(written) ? "" : " (" + absolute + ")";
      throw new RejectedException(outside("'" + written + "'" + where + " is"));
    }
    requireInside(fixed);
    return absolute;
  }

  /** As {@link #absoluteName}, for a location in a table's metadata. */
  public String ofTable(String location, String workingDirectory) {
    try {
      return absoluteName(location, workingDirectory);
    } catch (RejectedException outside) {
      throw new TableException(outside.text());
    }
  }

  /**
   * As {@link #resolved}, for what DuckDB reads as a glob. The names of the working directory and
   * of a data directory stand for themselves, also if one is {@code Reports [2024]}.
   */
  public String asPattern(String pattern, String workingDirectory) {
    String absolute = resolved(pattern, Wildcards.escaped(workingDirectory));
    if (!FileFormats.isGlob(absolute) || placeOf(absolute).isPresent()) {
      return absolute;
    }
    return directories.stream()
        .map(Path::toString)
        .filter(directory -> (absolute + "/").startsWith(directory + "/"))
        .findFirst()
        .map(directory -> Wildcards.escaped(directory) + absolute.substring(directory.length()))
        .orElse(absolute);
  }

  /** Returns a URL as it is, and a path in its absolute form. It checks nothing. */
  public static String resolved(String pattern, String workingDirectory) {
    String path =
        pattern.startsWith("file:")
            ? pattern.replaceFirst("^file:(//(localhost(?=/))?)?", "")
            : pattern;
    return path.contains("://")
        ? pattern
        : normalize(path.startsWith("/") ? path : workingDirectory + "/" + path);
  }

  private String outside(String subject) {
    String allowed = directories.stream().map(Path::toString).collect(Collectors.joining(", "));
    return subject
        + " outside the data directories ("
        + allowed
        + "): start Mangonel with --data-dirs to allow it";
  }

  /** Refuses a path that a symbolic link leads out of the data directories. */
  public void requireInside(Path path) throws RejectedException {
    Optional<String> refusal = linkOut(path);
    if (refusal.isPresent()) {
      throw new RejectedException(refusal.get());
    }
  }

  /**
   * The refusal of a path that a symbolic link leads outside. It names the link, and nothing behind
   * it.
   */
  public Optional<String> linkOut(Path path) {
    Path absolute = path.toAbsolutePath();
    Path link = null;
    for (Path step = absolute;
        step != null && !directories.contains(step);
        step = step.getParent()) {
      if (Files.isSymbolicLink(step) && !isReallyInside(step)) {
        link = step;
      }
    }
    return link == null || isReallyInside(absolute)
        ? Optional.empty()
        : Optional.of(outside("the symbolic link '" + link + "' leads"));
  }

  /** Whether the path is in a data directory once its symbolic links are followed. */
  public boolean isReallyInside(Path path) {
    return directories.stream().map(DataDirectories::real).anyMatch(real(path)::startsWith);
  }

  /** Returns what this machine sees at a path. Outside the data directories it sees nothing. */
  public PathState state(String path) {
    return inside(normalize(path))
        .map(found -> PathState.at(found, ObjectUrl.HIDDEN))
        .orElse(PathState.MISSING);
  }

  /** Returns the part of an absolute pattern without wildcards, if it is in a data directory. */
  public Optional<String> placeOf(String pattern) {
    return pattern.startsWith("/")
        ? inside(place(normalize(pattern))).map(Path::toString)
        : Optional.empty();
  }

  private static String place(String absolute) {
    return Wildcards.literal(absolute).orElseGet(() -> fixedPart(absolute));
  }

  private Optional<Path> inside(String path) {
    try {
      return Optional.of(Path.of(path))
          .filter(found -> directories.stream().anyMatch(found::startsWith));
    } catch (InvalidPathException noPath) {
      return Optional.empty();
    }
  }

  /** The path without symbolic links, as far as it exists. */
  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException missing) {
      Path parent = path.getParent();
      return parent == null ? path : real(parent).resolve(String.valueOf(path.getFileName()));
    }
  }

  /** The message with DuckDB's refusal of a path, if it has one, in words that say what to do. */
  public String explained(String message) {
    return REFUSAL
        .matcher(message)
        .replaceFirst(refusal -> {
          // A quoted value may begin so many times. Its first beginning ends the search.
          if (refusal.group(2).isEmpty()) {
            return "$0";
          }
          String path = refusal.group(1).replace('\0', ' ');
          Optional<String> defect =
              ObjectUrl.isUrl(path) ? ObjectUrl.parse(path).defect() : Optional.empty();
          if (defect.isPresent()) {
            return Matcher.quoteReplacement("Permission Error: " + defect.get());
          }
          if (path.contains("://")) {
            return Matcher.quoteReplacement(
                "Permission Error: '"
                    + RemoteNames.withoutQuery(path)
                    + "' cannot be read here: write a URL as a plain string after FROM, or in"
                    + " read_parquet, read_csv or read_json. It cannot come from a macro");
          }
          return Matcher.quoteReplacement(
              "Permission Error: " + linkOut(Path.of(path)).orElse(outside("'" + path + "' is")));
        });
  }

  /** The directory in front of the first segment with a wildcard; all of a path that is no glob. */
  static String fixedPart(String absolute) {
    if (!FileFormats.isGlob(absolute)) {
      return absolute;
    }
    var fixed = new StringBuilder();
    String[] segments = absolute.split("/", -1);
    for (int i = 1; i < segments.length - 1; i++) {
      Optional<String> name = Wildcards.literal(segments[i]);
      if (name.isEmpty()) {
        break;
      }
      fixed.append('/').append(name.get());
    }
    return fixed.isEmpty() ? "/" : fixed.toString();
  }

  /** Without {@code .} and {@code ..}: a path that climbs out of a directory is seen to do so. */
  private static String normalize(String path) {
    var segments = new ArrayDeque<String>();
    for (String segment : path.split("/", -1)) {
      if (segment.equals("..")) {
        segments.pollLast();
      } else if (!segment.isEmpty() && !segment.equals(".")) {
        segments.addLast(segment);
      }
    }
    return "/" + String.join("/", segments);
  }
}
