package io.mangonel.input;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.hash.Hashing;
import io.mangonel.files.ScratchDirectory;
import io.mangonel.files.Shortage;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.ObjectUrl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of local copies. A copy is named by the version of its input, so it is never out of
 * date. The least recently used copies go when the bound on disk or heap is reached; those in use
 * stay, even beyond it. This class is thread-safe.
 */
public final class CopyCache {
  private static final Logger LOG = LoggerFactory.getLogger(CopyCache.class);

  static final int REQUESTS_MAX = 32;

  private static final int ID_BYTES = 16;

  /** Every copy has directories of its own, of a block each. */
  private static final long DIRECTORY_BYTES = 4 << 10;

  private static final int NAME_BYTES_MAX = 255;

  /** The heap of an entry without its texts and its spans. */
  private static final int ENTRY_HEAP_BYTES = 1 << 10;

  /** Millions of small copies may fit on a disk. */
  private static final long HEAP_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

  /** One copy. Whoever fills it holds {@link #filling}. */
  static final class Entry {
    final FilePin pin;

    /** It ends in the input's own path, from which DuckDB reads partitions and compression. */
    final String path;

    final ReentrantLock filling = new ReentrantLock();
    volatile boolean filled;

    /** Whether it has only the head of its input. */
    boolean cut;

    /** What a copy of parts of a Parquet file has. */
    final ParquetCopies.Content content = new ParquetCopies.Content();

    private final String id;
    private int users;
    private long bytes;
    private long heapBytes;

    private Entry(FilePin pin, String id, String path) {
      this.pin = pin;
      this.id = id;
      this.path = path;
    }
  }

  private final ObjectStores stores;

  /** An entry goes when no request holds it. */
  private final LoadingCache<String, Semaphore> requests =
      CacheBuilder.newBuilder()
          .weakValues()
          .build(CacheLoader.from(() -> new Semaphore(REQUESTS_MAX, true)));

  /** The buffers of requests. A new one for each would be most of what an executor allocates. */
  final Deque<byte[]> buffers = new ConcurrentLinkedDeque<>();

  private final Path directory;

  /** The directory, or a link to it if its own path would mislead DuckDB. */
  private final Path root;

  private final long bytesMax;
  private final long heapBytesMax;
  private final boolean temporary;
  private final Map<String, Entry> entries = new HashMap<>();
  private final ListMultimap<String, Entry> byInput = ArrayListMultimap.create(0, 1);

  /** The entries that nobody uses, the least recently used first. */
  private final Set<Entry> idle = new LinkedHashSet<>();

  private long bytes;
  private long heapBytes;

  /**
   * @param root an absolute directory that is empty or missing
   */
  public CopyCache(Path root, long bytesMax, ObjectStores stores) {
    this(root, bytesMax, HEAP_BYTES_MAX, stores, false);
  }

  CopyCache(Path root, long bytesMax, long heapBytesMax, ObjectStores stores, boolean temporary) {
    this.heapBytesMax = heapBytesMax;
    this.stores = stores;
    this.temporary = temporary;
    this.directory = root;
    this.root =
        misleads(root) && !temporary ? ScratchDirectory.name("copies").resolve("link") : root;
    this.bytesMax = bytesMax;
  }

  /** Returns a cache in the temporary directory, for a process that has no work directory. */
  public static CopyCache temporary(long bytesMax, ObjectStores stores) {
    return new CopyCache(ScratchDirectory.name("copies"), bytesMax, HEAP_BYTES_MAX, stores, true);
  }

  public Path root() {
    return root;
  }

  /** Deletes the directory of a temporary cache. */
  public void discard() {
    try {
      ScratchDirectory.release(root);
    } catch (IOException failed) {
      LOG.warn("{} cannot be deleted: {}", root, failed.toString());
    }
  }

  /**
   * Returns the bound on the requests of all tasks to an input's bucket or web server. Each has its
   * own, so that one which is away holds up no others.
   */
  Semaphore requests(FilePin input) {
    return requests.getUnchecked(
        ObjectUrl.isUrl(input.path()) ? ObjectUrl.parse(input.path()).bucket() : "");
  }

  public ObjectStores stores() {
    return stores;
  }

  /** Returns the expression that matches what a copy's path has in front of its input's. */
  public String prefixPattern() {
    return Pattern.quote(root + "/") + "[0-9a-f]{" + 2 * ID_BYTES + "}/";
  }

  /** Returns a message with the names of inputs in place of those of their copies. */
  public String withOriginalNames(String message) {
    return message.replaceAll(prefixPattern(), "");
  }

  public boolean hasRoomFor(long more) {
    return more <= bytesMax;
  }

  /** Returns the bytes that all copies take. */
  public synchronized long bytes() {
    return bytes;
  }

  /**
   * Returns a copy, which stays until it is released.
   *
   * @param form tells copies of different parts of one input apart
   */
  synchronized Entry hold(FilePin pin, String form) throws IOException {
    String id = id(pin + form);
    if (!root.equals(directory)) {
      link();
    }
    Entry entry = entries.get(id);
    if (entry != null && entry.users == 0 && !Files.exists(Path.of(entry.path))) {
      remove(entry); // Systems tidy their temporary directories of old files.
      entry = null;
    }
    if (entry == null) {
      if (temporary) {
        ScratchDirectory.claim(root);
      }
      entry = new Entry(pin, id, root.resolve(id) + "/" + localName(pin));
      entries.put(id, entry);
      if (pin instanceof FilePin.Growing) {
        // Each statement over a log pins another length, and would leave another copy behind.
        byInput.get(pin.path()).stream().filter(idle::contains).toList().forEach(this::remove);
      }
      byInput.put(pin.path(), entry);
      growInHeap(entry, ENTRY_HEAP_BYTES + 2L * entry.path.length());
      grow(entry, DIRECTORY_BYTES * Path.of(localName(pin)).getNameCount());
    }
    entry.users++;
    idle.remove(entry);
    return entry;
  }

  /** The link is made again if something has tidied the temporary directory. */
  private void link() throws IOException {
    if (!Files.isSymbolicLink(root) || !Files.readSymbolicLink(root).equals(directory)) {
      ScratchDirectory.release(root.resolveSibling(""));
      ScratchDirectory.claim(root.resolveSibling(""));
      Files.createDirectories(directory);
      Files.createSymbolicLink(root, directory);
    }
  }

  private String localName(FilePin pin) throws InputException {
    if (misleads(root)) {
      throw new InputException(
          pin.path(),
          "cannot be copied to " + root + ": use a directory without = * ? [ in its path",
          null);
    }
    String name = RemoteNames.withoutQuery(pin.path());
    if (!canName(name)) {
      throw new InputException(
          name, "has .., NUL or more than 255 bytes between two slashes: rename it", null);
    }
    return name.endsWith("/") ? name + RemoteNames.NAMELESS : name;
  }

  static boolean canName(String input) {
    return Stream.of(input.split("/", -1))
        .noneMatch(part ->
            part.equals("..")
                || part.indexOf(0) >= 0
                || part.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX);
  }

  /** Returns whether DuckDB would see a partition or a glob in a path. */
  private static boolean misleads(Path directory) {
    return directory.toString().chars().anyMatch(c -> "=*?[".indexOf(c) >= 0);
  }

  /** Counts bytes that are about to be written, and makes room for them. */
  synchronized void grow(Entry entry, long more) {
    entry.bytes += more;
    bytes += more;
    shrinkTo(bytesMax);
  }

  /** Counts what is remembered about a copy. Others make room when it is released. */
  synchronized void growInHeap(Entry entry, long more) {
    entry.heapBytes += more;
    heapBytes += more;
  }

  synchronized void release(Collection<Entry> held) {
    for (Entry entry : held) {
      if (--entry.users == 0) {
        idle.add(entry);
        if (!entry.filled) {
          remove(entry);
        }
      }
    }
    shrinkTo(bytesMax);
  }

  /** Something that writes to copies, and may be repeated. */
  interface Writing {
    void run() throws IOException;
  }

  /**
   * Writes to a copy. If the temporary directory is full, idle copies make room. In a work
   * directory the task does that, because it has further caches.
   */
  void write(Writing writing) throws IOException {
    for (boolean first = true; ; first = false) {
      try {
        writing.run();
        return;
      } catch (IOException failed) {
        if (!temporary || !Shortage.isFullDisk(String.valueOf(failed.getMessage()))) {
          throw failed;
        }
        if (!first || !clear()) {
          throw new IOException(
              "the planner cannot copy a file to " + root + ": " + failed.getMessage(), failed);
        }
      }
    }
  }

  /** Deletes the copies that nobody uses, and returns whether there were any. */
  public synchronized boolean clear() {
    boolean any = !idle.isEmpty();
    shrinkTo(-1);
    return any;
  }

  private void shrinkTo(long limit) {
    while ((bytes > limit || heapBytes > heapBytesMax) && !idle.isEmpty()) {
      remove(idle.iterator().next());
    }
  }

  private void remove(Entry entry) {
    idle.remove(entry);
    entries.remove(entry.id);
    byInput.remove(entry.pin.path(), entry);
    bytes -= entry.bytes;
    heapBytes -= entry.heapBytes;
    try {
      for (Path path = Path.of(entry.path).normalize();
          path != null && !path.equals(root);
          path = path.getParent()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException failed) {
      LOG.warn("the copy {} cannot be deleted: {}", entry.path, failed.toString());
    }
  }

  private static String id(String version) {
    return Hashing.sha256()
        .hashString(version, StandardCharsets.UTF_8)
        .toString()
        .substring(0, 2 * ID_BYTES);
  }
}
