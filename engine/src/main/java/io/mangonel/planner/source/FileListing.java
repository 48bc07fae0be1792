package io.mangonel.planner.source;

import io.mangonel.input.FilePin;
import io.mangonel.input.LocalPins;
import io.mangonel.input.ParquetCopies;
import io.mangonel.input.RemoteNames;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.Wildcards;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Which files a path or glob means, and their size and age now. Globs are DuckDB's, apart from a
 * {@link FlatGlob}; the answer for a glob is remembered as long as its directories do not change.
 */
public final class FileListing {
  /** With fewer, a tree may take longer by its directories than page by page. */
  private static final int REQUESTS_OF_GLOB_MIN = 4;

  /** A file as it is now; {@code modifiedMs} in milliseconds since 1970. */
  public record Stamp(String path, long bytes, long modifiedMs) {}

  private record Listing(GlobDirectories directories, List<String> paths) {}

  private final LruCache<String, Listing> listings =
      new LruCache<>(
          PlannerLimits.CACHE_ENTRIES_MAX,
          4L * PlannerLimits.TABLE_FILES_MAX,
          listing -> (long) listing.paths.size() + listing.directories.versions().size());

  private final DataDirectories dataDirectories;

  FileListing(DataDirectories dataDirectories) {
    this.dataDirectories = dataDirectories;
  }

  /**
   * The files of all patterns in order; a file that two patterns mean is there twice, as in DuckDB.
   *
   * @throws RejectedException when a pattern means no file, naming it
   */
  List<FilePin> list(PlanningConnection connection, ObjectStores stores, FileCall call)
      throws RejectedException, SQLException {
    var stamps = new ArrayList<FilePin>();
    boolean allowEmpty = call.allowsEmpty();
    Iterator<List<FilePin>> objects =
        sideBySide(
                call.patterns().stream().filter(ObjectUrl::isUrl).toList(),
                (url, room, atOnce) -> objectsOrFolder(stores, call.function(), url, room, atOnce))
            .iterator();
    for (String pattern : call.patterns()) {
      int before = stamps.size();
      stamps.addAll(ObjectUrl.isUrl(pattern) ? objects.next() : files(connection, pattern));
      if (stamps.size() == before && !allowEmpty) {
        throw noFiles(pattern);
      }
      requireFew(pattern, stamps.size());
    }
    if (stamps.isEmpty()) {
      throw noFiles(call.patterns().getFirst());
    }
    return stamps;
  }

  private static List<FilePin> objectsOrFolder(
      ObjectStores stores, String function, String url, AtomicInteger room, int atOnce)
      throws IOException {
    List<FilePin> found = RemoteNames.list(stores, url, room, atOnce);
    Optional<String> below = FileFormats.inDirectory(function, url);
    return found.isEmpty()
            && below.isPresent()
            && !ObjectUrl.parse(url).isWeb()
            && !FileFormats.isGlob(url)
        ? RemoteNames.list(stores, below.get(), room, atOnce)
        : found;
  }

  /** Returns the paths of a reader, with a glob for each local directory. */
  public static List<String> belowDirectories(String function, List<String> paths) {
    return paths.stream()
        .map(
            path -> isDirectory(path) ? FileFormats.inDirectory(function, path).orElse(path) : path)
        .toList();
  }

  /** Refuses a glob that DuckDB is to expand by itself, if it leads into something unreadable. */
  public static void requireReadable(String pattern, DataDirectories directories)
      throws RejectedException {
    if (FileFormats.isGlob(pattern) && directories.placeOf(pattern).isPresent()) {
      var _ = GlobAccess.require(DataDirectories.resolved(pattern, "/"), List.of(), directories);
    }
  }

  private static RejectedException noFiles(String pattern) {
    return new RejectedException(
        "IO Error: No files found that match the pattern \""
            + RemoteNames.withoutQuery(pattern)
            + "\"");
  }

  static void requireFew(String pattern, int files) throws RejectedException {
    if (files > PlannerLimits.TABLE_FILES_MAX) {
      throw new RejectedException(
          "'" + pattern + "' means more than " + PlannerLimits.TABLE_FILES_MAX + " files");
    }
  }

  /**
   * Returns pins that let text files grow. Of very many files only the newest are opened for that.
   */
  static List<FilePin> withLogs(FileCall call, List<FilePin> files) {
    if (call.function().equals(FileFormats.PARQUET) || call.namesCompression()) {
      return files;
    }
    Map<FilePin, FilePin> logs = new HashMap<>();
    files.stream()
        .filter(FilePin.Fixed.class::isInstance)
        .map(FilePin.Fixed.class::cast)
        .sorted(Comparator.comparingLong(FilePin.Fixed::modifiedMs).reversed())
        .limit(PlannerLimits.GROWING_FILES_MAX)
        .forEach(file -> logs.put(file, log(file)));
    return files.stream().map(file -> logs.getOrDefault(file, file)).toList();
  }

  /** Returns the objects of each URL. */
  static List<List<FilePin>> objects(ObjectStores stores, List<String> urls)
      throws RejectedException {
    return sideBySide(urls, (url, room, atOnce) -> RemoteNames.list(stores, url, room, atOnce));
  }

  private interface Lister {
    List<FilePin> list(String url, AtomicInteger room, int atOnce) throws IOException;
  }

  /** The lists are cut short once they have more objects together than a table may have. */
  private static List<List<FilePin>> sideBySide(List<String> urls, Lister lister)
      throws RejectedException {
    var room = new AtomicInteger(PlannerLimits.TABLE_FILES_MAX);
    int atOnce =
        Math.max(REQUESTS_OF_GLOB_MIN, ParquetCopies.FILES_AT_ONCE / Math.max(1, urls.size()));
    try {
      return ParallelCalls.map(
          urls, ParquetCopies.FILES_AT_ONCE, url -> lister.list(url, room, atOnce));
    } catch (IOException e) {
      throw new RejectedException("IO Error: " + e.getMessage());
    }
  }

  private static FilePin log(FilePin.Fixed file) {
    try {
      return LocalPins.ofLines(file);
    } catch (IOException unreadable) {
      return file; // DuckDB reports it when it opens the file.
    }
  }

  /** Whether a path without wildcards is a directory. */
  public static boolean isDirectory(String path) {
    return path.startsWith("/")
        && Wildcards.literal(path).map(Path::of).filter(Files::isDirectory).isPresent();
  }

  private List<FilePin> files(PlanningConnection connection, String pattern)
      throws RejectedException, SQLException {
    if (!FileFormats.isGlob(pattern)) {
      return stamps(List.of(pattern));
    }
    // DuckDB takes a glob for a name only if it matches nothing.
    List<FilePin> matched = matching(connection, pattern);
    return matched.isEmpty() && Files.exists(Path.of(pattern)) ? stamps(List.of(pattern)) : matched;
  }

  private List<FilePin> matching(PlanningConnection connection, String pattern)
      throws RejectedException, SQLException {
    Optional<GlobDirectories> directories = GlobDirectories.of(pattern);
    Optional<Listing> known = listings.get(pattern);
    if (known.isPresent() && known.map(Listing::directories).equals(directories)) {
      return stamps(known.get().paths);
    }
    Optional<List<FilePin>> flat =
        FlatGlob.list(pattern, dataDirectories::isReallyInside, PlannerLimits.TABLE_FILES_MAX);
    if (flat.isPresent()) {
      List<String> paths = flat.get().stream().map(FilePin::path).toList();
      directories.ifPresent(watched -> listings.put(pattern, new Listing(watched, paths)));
      return flat.get();
    }
    List<String> paths = glob(connection, pattern);
    GlobAccess access = GlobAccess.require(pattern, paths, dataDirectories);
    if (access.hasMissedFile()) {
      return stamps(glob(connection, pattern));
    }
    // The target of a link can appear without a change of the link's directory.
    if (!access.hasDanglingLink()) {
      directories.ifPresent(watched -> listings.put(pattern, new Listing(watched, paths)));
    }
    return stamps(paths);
  }

  private static List<String> glob(PlanningConnection connection, String pattern)
      throws SQLException {
    return connection
        .rows("SELECT file FROM system.main.glob(" + Sql.literal(pattern) + ")")
        .stream()
        .map(row -> String.valueOf(row.getFirst()))
        .filter(path -> !ObjectUrl.isHidden(path) || ObjectUrl.isHidden(pattern))
        .toList();
  }

  /**
   * Returns whether DuckDB might find the files of a write that are not published (rule T16). That
   * takes a glob of directories, without an ending.
   */
  public static boolean mayMeanStaged(List<String> patterns) {
    return patterns.stream().anyMatch(FileListing::mayMeanStaged);
  }

  private static boolean mayMeanStaged(String pattern) {
    return pattern.endsWith("**")
        || (pattern.endsWith("*")
            && FileFormats.isGlob(pattern.substring(0, pattern.lastIndexOf('/') + 1)));
  }

  /** Returns the patterns, or else the names of their files if {@link #mayMeanStaged} holds. */
  public static List<String> withoutStaged(List<String> patterns, List<FilePin> files) {
    return mayMeanStaged(patterns)
        ? files.stream().map(file -> Wildcards.escaped(file.path())).toList()
        : patterns;
  }

  private static List<FilePin> stamps(List<String> paths) throws RejectedException {
    List<FilePin> stamps = new ArrayList<>();
    for (String path : paths) {
      stamp(path).ifPresent(stamps::add);
    }
    return stamps;
  }

  private static Optional<FilePin> stamp(String path) throws RejectedException {
    try {
      var attributes = Files.readAttributes(Path.of(path), BasicFileAttributes.class);
      if (attributes.isOther()) {
        throw new RejectedException(
            path + " is a pipe or device, which can be read only once: copy it to a file");
      }
      long modifiedMs = attributes.lastModifiedTime().toMillis();
      return Optional.of(new FilePin.Fixed(path, attributes.size(), modifiedMs));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw new RejectedException("the file " + path + " cannot be read: " + e);
    }
  }
}
