package io.mangonel.executor.work;

import io.mangonel.core.task.ExecutorId;
import io.mangonel.files.Disks;
import io.mangonel.files.Durable;
import io.mangonel.files.FileProblem;
import io.mangonel.shuffle.ShuffleDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory that belongs to one executor: node id, lock, shuffle files (which outlive a
 * restart), and what does not: inputs of running tasks, fetched files, spilled data.
 */
public final class WorkDirectory implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WorkDirectory.class);

  /** The directories that each start deletes. */
  private static final List<String> TRANSIENT =
      List.of("inputs", "copies", "decoded", "fetched", "spill");

  /** The directories in which an executor deletes what it does not know. */
  private static final List<String> OWN =
      Stream.concat(TRANSIENT.stream(), Stream.of("shuffle", "discarded")).toList();

  /** The open ones on a tmpfs. The executors of one process share its memory. */
  private static final Set<Path> IN_MEMORY = ConcurrentHashMap.newKeySet();

  private final Path root;
  private final FileChannel lock;
  private final ExecutorId executor;
  private final ShuffleDirectory shuffle;
  private final AttemptRecords records;

  private WorkDirectory(
      Path root, FileChannel lock, ExecutorId executor, ShuffleDirectory shuffle) {
    this.root = root;
    this.lock = lock;
    this.executor = executor;
    this.shuffle = shuffle;
    this.records = new AttemptRecords(executor, shuffle);
    if (Disks.isMemory(root)) {
      IN_MEMORY.add(root);
    }
  }

  /**
   * @throws IOException when it cannot be written, has files of somebody else where an executor
   *     deletes, or another executor runs on it; the message is for a person
   */
  public static WorkDirectory open(Path directory) throws IOException {
    Path root;
    try {
      root = Files.createDirectories(directory).toRealPath();
    } catch (IOException unwritable) {
      throw new IOException(
          "cannot make the work directory "
              + directory
              + ": "
              + FileProblem.reason(directory, unwritable),
          unwritable);
    }
    refuseForeignFiles(root);
    FileChannel lock = lock(root);
    try {
      for (String leftover : TRANSIENT) {
        if (Files.isSymbolicLink(root.resolve(leftover))) {
          LOG.warn(
              "the link {} is removed: to use another disk, put all of --work-dir there",
              root.resolve(leftover));
        }
        ShuffleDirectory.delete(root.resolve(leftover));
      }
      Files.createDirectories(root.resolve("inputs"));
      Files.createDirectories(root.resolve("spill"));
      return new WorkDirectory(
          root, lock, nodeId(root), ShuffleDirectory.open(root.resolve("shuffle")));
    } catch (IOException failed) {
      lock.close();
      throw new IOException(
          "cannot use the work directory " + root + ": " + FileProblem.reason(root, failed),
          failed);
    }
  }

  private static void refuseForeignFiles(Path root) throws IOException {
    Optional<String> used = OWN.stream().filter(name -> hasFiles(root.resolve(name))).findFirst();
    // An executor writes its id ahead of any file in those. A copied directory may have lost it.
    if (used.isPresent()
        && Stream.of("node-id", "shuffle/token").map(root::resolve).noneMatch(Files::exists)) {
      throw new IOException(
          "the work directory "
              + root
              + " is new to executors, and one would delete what is in "
              + root.resolve(used.get())
              + "; give it a directory of its own");
    }
  }

  private static boolean hasFiles(Path path) {
    String[] names = path.toFile().list();
    return names == null
        ? Files.exists(path)
        : Stream.of(names).anyMatch(name -> !name.equals("lost+found"));
  }

  private static FileChannel lock(Path root) throws IOException {
    FileChannel channel;
    try {
      channel =
          FileChannel.open(
              root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    } catch (IOException unwritable) {
      throw new IOException(
          "cannot write to the work directory "
              + root
              + ": "
              + FileProblem.reason(root, unwritable),
          unwritable);
    }
    if (tryLock(channel) == null) {
      channel.close();
      throw new IOException(
          "the work directory "
              + root
              + " belongs to an executor that is running; give each its own");
    }
    return channel;
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException inThisProcess) {
      return null;
    }
  }

  private static ExecutorId nodeId(Path root) throws IOException {
    Path file = root.resolve("node-id");
    if (!Files.exists(file)) {
      Path fresh = root.resolve("node-id.new");
      Files.writeString(fresh, "executor-" + UUID.randomUUID().toString().substring(0, 8));
      Durable.force(fresh);
      Files.move(fresh, file);
      Durable.forceName(file);
    }
    // Unlike strip, trim also removes the zeros that a power cut can leave.
    String id = Files.readString(file).trim();
    if (id.isEmpty()) {
      throw new IOException("the file node-id in it is empty: delete it");
    }
    return new ExecutorId(id);
  }

  /** Returns the size of the outputs in a work directory, which need not exist. */
  public static long outputBytes(Path directory) {
    return Disks.bytesBelow(directory.resolve("shuffle"));
  }

  /**
   * Returns the memory that the files of this process's executors take, if it is on a tmpfs.
   *
   * @param harmlessBytes up to this size, the files of others on the tmpfs may be counted, too
   */
  public long memoryBytes(long harmlessBytes) {
    if (!IN_MEMORY.contains(root)) {
      return 0;
    }
    long allBytes = root.toFile().getTotalSpace() - root.toFile().getFreeSpace();
    if (allBytes <= harmlessBytes) {
      return allBytes;
    }
    // Inputs are links. A copy with holes takes less than its size, which the whole tmpfs bounds.
    return Math.min(
        allBytes,
        OWN.stream()
            .filter(name -> !name.equals("inputs"))
            .flatMap(name -> IN_MEMORY.stream().map(each -> each.resolve(name)))
            .mapToLong(Disks::bytesBelow)
            .sum());
  }

  /** Absolute, without links. */
  public Path root() {
    return root;
  }

  /** The stable node id. */
  public ExecutorId executor() {
    return executor;
  }

  public ShuffleDirectory shuffle() {
    return shuffle;
  }

  /** What is known of finished attempts, also by the next run. */
  public AttemptRecords records() {
    return records;
  }

  /** The links to what running tasks read. */
  public Path inputs() {
    return root.resolve("inputs");
  }

  /** The copies of inputs that DuckDB cannot read in place. */
  public Path copies() {
    return root.resolve("copies");
  }

  /** The tables that were decoded of Parquet files. */
  public Path decoded() {
    return root.resolve("decoded");
  }

  public Path fetched() {
    return root.resolve("fetched");
  }

  public Path spill() {
    return root.resolve("spill");
  }

  @Override
  public void close() throws IOException {
    IN_MEMORY.remove(root);
    lock.close();
  }
}
