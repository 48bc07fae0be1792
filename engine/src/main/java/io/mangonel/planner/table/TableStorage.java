package io.mangonel.planner.table;

import io.mangonel.core.Texts;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.StoredObject;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The files of one table, as far as one statement may read them. */
public final class TableStorage {
  private static final long FILE_BYTES_MAX = 1L << 30;
  private static final int REMEMBERED_PATHS_MAX = 200_000;

  private final String root;
  private final String workingDirectory;
  private final ObjectStores stores;
  private final TableCache cache;
  private final BinaryOperator<String> allowed;
  private final Consumer<String> outside;
  private final boolean checksLinks;
  private final Set<Path> plainDirectories = ConcurrentHashMap.newKeySet();
  private final Set<String> foreign = ConcurrentHashMap.newKeySet();

  /**
   * @param root the table's directory, which the statement may read
   * @param allowed makes a location absolute by the working directory, and throws if it is not in
   *     the data directories
   * @param outside throws unless the statement may read this file outside the root
   * @param restricted whether a file behind a symbolic link counts as outside the root
   */
  public TableStorage(
      String root,
      String workingDirectory,
      ObjectStores stores,
      TableCache cache,
      BinaryOperator<String> allowed,
      Consumer<String> outside,
      boolean restricted) {
    this.root = Texts.withoutLastSlashes(root) + "/";
    this.workingDirectory = workingDirectory;
    this.stores = stores;
    this.cache = cache;
    this.allowed = allowed;
    this.outside = outside;
    this.checksLinks = restricted && root.startsWith("/");
  }

  /**
   * Returns whether the files below the root are checked, too, and so are among {@link #foreign}.
   */
  public boolean checksLinks() {
    return checksLinks;
  }

  /** Returns the table's directory with a final slash. */
  public String root() {
    return root;
  }

  public String workingDirectory() {
    return workingDirectory;
  }

  /**
   * Returns the files located so far that another reader of the table may have no right to, unless
   * they were too many to remember.
   */
  public Optional<List<String>> foreign() {
    return foreign.size() < REMEMBERED_PATHS_MAX
        ? Optional.of(List.copyOf(foreign))
        : Optional.empty();
  }

  private static <T> void remember(Set<T> paths, T path) {
    if (paths.size() < REMEMBERED_PATHS_MAX) {
      paths.add(path);
    }
  }

  /** Returns the path of a location in the metadata, if the statement may read it. */
  public String locate(String location) {
    return admitted(allowed.apply(plain(location), workingDirectory));
  }

  private String admitted(String path) {
    boolean inside = path.startsWith(root);
    if ((!inside || checksLinks) && !foreign.contains(path)) {
      // DuckDB's globs take a backslash for a separator.
      if (!inside || path.contains("\\") || isLinked(Path.of(path))) {
        outside.accept(path);
      }
      remember(foreign, path);
    }
    return path;
  }

  /** Returns whether there is a symbolic link between the root and a path below it. */
  private boolean isLinked(Path path) {
    Path parent = path.getParent();
    if (parent == null || path.toString().length() < root.length()) {
      return false;
    }
    if (!plainDirectories.contains(parent) && isLinked(parent)) {
      return true;
    }
    remember(plainDirectories, parent);
    return Files.isSymbolicLink(path);
  }

  /**
   * As {@link #locate}, for a file that only DuckDB opens, which refuses by itself a link out of
   * the data directories.
   */
  public String locateParquet(String location) {
    String path = plain(location);
    return path.startsWith(root) && !path.contains("/..") ? admitted(path) : locate(location);
  }

  private String plain(String location) {
    if (location.startsWith("file:")) {
      return location.substring(
          location.startsWith("file://") ? "file://".length() : "file:".length());
    }
    // Hadoop has several names for S3.
    return location.startsWith("s3a://")
            || location.startsWith("s3n://")
            || location.startsWith("s3://")
        ? (root.startsWith("s3a:") ? "s3a" : "s3") + location.substring(location.indexOf(':'))
        : location;
  }

  /** Returns a file's size and version, or is empty if it does not exist. */
  public Optional<StoredObject> find(String location) throws IOException {
    String path = locate(location);
    return path.startsWith("/") ? local(Path.of(path)) : stores.head(path);
  }

  public StoredObject require(String location) throws IOException {
    return find(location)
        .orElseThrow(() -> new FileNotFoundException(location + " does not exist"));
  }

  private static Optional<StoredObject> local(Path path) throws IOException {
    try {
      var file = Files.readAttributes(path, BasicFileAttributes.class);
      return file.isRegularFile()
          ? Optional.of(
              new StoredObject(
                  path.toString(),
                  file.size(),
                  file.lastModifiedTime().toString(),
                  file.lastModifiedTime().toMillis()))
          : Optional.empty();
    } catch (NoSuchFileException missing) {
      return Optional.empty();
    }
  }

  /**
   * Returns the files in a directory, which ends with a slash, in the order of their names.
   *
   * @param from the least name that is wanted, in ASCII; empty for all
   */
  public List<StoredObject> list(String directory, String from) throws IOException {
    String path = checksLinks ? locate(directory) : allowed.apply(directory, workingDirectory);
    Predicate<String> wanted =
        file -> file.substring(file.lastIndexOf('/') + 1).compareTo(from) >= 0;
    List<StoredObject> found = new ArrayList<>();
    if (!path.startsWith("/")) {
      String after = from.substring(0, Math.max(0, from.length() - 1));
      stores.list(directory, false, after, found::add);
      found.removeIf(file -> !wanted.test(file.url()));
    } else if (Files.isDirectory(Path.of(path))) {
      try (Stream<Path> entries = Files.list(Path.of(path))) {
        for (Path entry : entries.filter(file -> wanted.test(file.toString())).toList()) {
          local(entry).ifPresent(found::add);
        }
      }
    }
    // A directory bucket of S3 lists in no order either.
    found.sort(Comparator.comparing(StoredObject::url));
    return found;
  }

  /** Returns the content of a file of metadata. */
  public byte[] read(String location) throws IOException {
    return read(metadata(location));
  }

  /** Returns the content of a file that {@link #list} or {@link #find} has given. */
  public byte[] read(StoredObject file) throws IOException {
    try (InputStream in =
        file.url().startsWith("/")
            ? Files.newInputStream(Path.of(file.url()))
            : stores.open(file, 0, file.bytes())) {
      return in.readAllBytes();
    }
  }

  /**
   * Returns the content of a file of metadata that no commit changes, which the caller must not
   * change either. An object is downloaded once for each version. The request for its version has
   * the store check this statement's credentials.
   */
  public byte[] readWrittenOnce(String location) throws IOException {
    StoredObject file = metadata(location);
    if (file.url().startsWith("/")
        || file.etag().isEmpty()
        || file.bytes() > TableCache.DOWNLOAD_BYTES_MAX / 4) {
      return read(file);
    }
    byte[] content = cache.downloads.get(file).orElse(null);
    if (content == null) {
      content = read(file);
      cache.downloads.put(file, content);
    }
    return content;
  }

  private StoredObject metadata(String location) throws IOException {
    StoredObject file = require(location);
    if (file.bytes() > FILE_BYTES_MAX) {
      throw TableException.unsupported(location, "more than 1 GiB of metadata");
    }
    return file;
  }
}
