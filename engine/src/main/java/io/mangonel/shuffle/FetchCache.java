package io.mangonel.shuffle;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.executor.ExecutorClient;
import io.mangonel.wire.executor.ExecutorMessages.FileRequest;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files of other executors and of the exchange, fetched once and kept for their job while there is
 * room. A reader gets a hard link of its own, so an entry that is dropped stays readable to whoever
 * uses it.
 */
public final class FetchCache implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FetchCache.class);
  private static final byte[] PARQUET_MAGIC = "PAR1".getBytes(StandardCharsets.US_ASCII);

  private final Path directory;
  private final long bytesMax;
  private final ExecutorClient client;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Semaphore fetches = new Semaphore(ShuffleLimits.FETCHES_MAX);
  private final Semaphore smallObjects = new Semaphore(ShuffleLimits.SMALL_OBJECTS_MAX);

  /** The cached files, least recently used first. The map is guarded by this. */
  private final Map<String, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  /** The fetches in progress, for which a second reader waits. The map is guarded by this. */
  private final Map<String, CompletableFuture<Fetched>> underWay = new HashMap<>();

  /** The keys of each job's entries. The map is guarded by this. */
  private final SetMultimap<JobId, String> keys = HashMultimap.create();

  private long bytes;
  private long fileNumber;

  private record Entry(JobId job, Path file, long bytes) {}

  /** Downloads a file. It returns the failure, or empty on success. */
  private interface Download {
    Optional<Fetched> to(Path target) throws IOException, InterruptedException;
  }

  /** The outcome of a fetch. */
  sealed interface Fetched {
    record Here() implements Fetched {}

    /** The producer's file cannot be had. */
    record Lost(String message) implements Fetched {}

    /** The executor that holds the file does not answer. */
    record Unreachable(String message) implements Fetched {}

    /** The reader who fetched was interrupted: another one has to fetch it. */
    record Interrupted() implements Fetched {}

    /** This executor's disk failed, or the exchange did not serve it. */
    record Broken(String message) implements Fetched {}
  }

  /**
   * @param directory the cache's directory. It is emptied, because the index of an earlier run is
   *     lost
   */
  public FetchCache(Path directory, long bytesMax, ExecutorClient client) throws IOException {
    ShuffleDirectory.delete(directory);
    this.directory = Files.createDirectories(directory);
    this.bytesMax = bytesMax;
    this.client = client;
  }

  /** Nobody tries a fetch again. */
  @Override
  public void close() {
    closed.countDown();
  }

  /** Bytes kept now. */
  public synchronized long bytes() {
    return bytes;
  }

  /** Deletes the files of a job that is over. */
  public void removeJob(JobId job) {
    drop(job).forEach(FetchCache::deleteQuietly);
  }

  /** Deletes all files, because their space is needed. */
  public void clear() {
    dropAbove(0).forEach(FetchCache::deleteQuietly);
  }

  /**
   * Makes {@code link} the holder's file.
   *
   * @param peer the holder's last known address
   */
  Fetched get(JobId job, ExecutorId holder, HostPort peer, OutputFile file, Path link) {
    return get(
        job,
        holder + "/" + file.path(),
        link,
        fetches,
        target -> download(holder, peer, file, target));
  }

  /** Makes {@code link} a file of the exchange. */
  Fetched get(JobId job, ExchangeStore exchange, OutputFile file, Path link) {
    Semaphore turns = file.bytes() <= ShuffleLimits.SMALL_OBJECT_BYTES_MAX ? smallObjects : fetches;
    return get(job, file.path(), link, turns, target -> download(exchange, file, target));
  }

  /**
   * @param key a name of the file that is unique in the cluster
   */
  private Fetched get(JobId job, String key, Path link, Semaphore turns, Download download) {
    while (true) {
      CompletableFuture<Fetched> mine = new CompletableFuture<>();
      CompletableFuture<Fetched> other;
      try {
        synchronized (this) {
          Entry entry = entries.get(key);
          if (entry != null && Files.exists(entry.file())) {
            Files.createLink(link, entry.file());
            return new Fetched.Here();
          }
          if (entry != null) {
            drop(key); // Somebody has freed space on the disk.
          }
          other = underWay.putIfAbsent(key, mine);
        }
      } catch (IOException failed) {
        return new Fetched.Broken("cannot link a fetched file: " + failed.getMessage());
      }
      if (other != null) {
        Fetched ended = awaited(other);
        boolean mineToDo =
            ended instanceof Fetched.Interrupted && !Thread.currentThread().isInterrupted();
        if (!(ended instanceof Fetched.Here) && !mineToDo) {
          return ended;
        }
        continue;
      }
      Fetched ended = new Fetched.Broken("the fetch of " + key + " ended early");
      try {
        Fetched fetched = fetch(job, key, link, turns, download);
        // An interrupt also breaks calls and files, for which other readers must blame nobody.
        boolean interrupted = Thread.currentThread().isInterrupted();
        ended =
            interrupted && !(fetched instanceof Fetched.Here) ? new Fetched.Interrupted() : fetched;
      } finally {
        end(key);
        mine.complete(ended);
      }
      return ended;
    }
  }

  private static Fetched awaited(CompletableFuture<Fetched> other) {
    try {
      return other.get();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return new Fetched.Interrupted();
    } catch (ExecutionException bug) {
      throw new IllegalStateException("nobody fails a fetch", bug);
    }
  }

  private synchronized void end(String key) {
    underWay.remove(key);
  }

  private synchronized Path newFile() {
    // A cleaner may have removed it while it was empty. If this fails, so does the download.
    var _ = directory.toFile().mkdir();
    fileNumber++;
    return directory.resolve("file-" + fileNumber);
  }

  private Fetched fetch(JobId job, String key, Path link, Semaphore turns, Download download) {
    Path target = newFile();
    Path partial = target.resolveSibling(target.getFileName() + ".partial");
    try {
      turns.acquire();
      try {
        Optional<Fetched> failure = download.to(partial);
        if (failure.isPresent()) {
          return failure.get();
        }
      } finally {
        turns.release();
      }
      Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
      Files.createLink(link, target);
      keep(key, new Entry(job, target, Files.size(target)));
      dropAbove(bytesMax).forEach(FetchCache::deleteQuietly);
      return new Fetched.Here();
    } catch (IOException failed) {
      deleteQuietly(target);
      return new Fetched.Broken("cannot keep a fetched file: " + failed.getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return new Fetched.Interrupted();
    } finally {
      deleteQuietly(partial);
    }
  }

  private static void deleteQuietly(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException leftForTheNextStart) {
      LOG.debug("cannot delete {}: {}", file, leftForTheNextStart.getMessage());
    }
  }

  private static Optional<Fetched> download(ExchangeStore exchange, OutputFile file, Path target) {
    CRC32C checksum = new CRC32C();
    try (InputStream in = exchange.open(file, 0);
        OutputStream out = new CheckedOutputStream(Files.newOutputStream(target), checksum)) {
      long fetchedBytes = in.transferTo(out);
      return wrong(file, fetchedBytes, checksum.getValue(), target)
          .map(why -> new Fetched.Lost("cannot fetch " + file.path() + ": " + why));
    } catch (LostObjectException lost) {
      return Optional.of(new Fetched.Lost(String.valueOf(lost.getMessage())));
    } catch (IOException failed) {
      return Optional.of(
          Thread.currentThread().isInterrupted()
              ? new Fetched.Interrupted()
              : new Fetched.Broken("cannot read from the exchange: " + failed.getMessage()));
    }
  }

  private Optional<Fetched> download(ExecutorId holder, HostPort peer, OutputFile file, Path target)
      throws IOException, InterruptedException {
    long pauseMs = ShuffleLimits.FETCH_RETRY_MS;
    CRC32C checksum = new CRC32C();
    Files.write(target, new byte[0]);
    for (int tries = 1; ; tries++) {
      long offset = Files.size(target);
      Reply<Long> reply;
      try (OutputStream out =
          new CheckedOutputStream(
              new BufferedOutputStream(Files.newOutputStream(target, StandardOpenOption.APPEND)),
              checksum)) {
        reply =
            client.fetchPartition(
                peer, new FileRequest(holder, file.path(), OutputFile.NO_CHECKSUM, offset), out);
      }
      String failure =
          switch (reply) {
            case Reply.Answered<Long> answered -> {
              Optional<String> wrong =
                  wrong(file, offset + answered.value(), checksum.getValue(), target);
              if (wrong.isEmpty()) {
                yield "";
              }
              yield wrong.get();
            }
            case Reply.Unreachable<Long> unreachable -> unreachable.message();
            case Reply.TimedOut<Long> timedOut -> timedOut.message();
            case Reply.NotFound<Long> notFound -> notFound.message();
            case Reply.Rejected<Long> rejected -> rejected.message();
            case Reply.Broken<Long> broken -> broken.message();
          };
      if (failure.isEmpty()) {
        return Optional.empty();
      }
      String message = "cannot fetch " + file.path() + ": " + failure;
      if (reply
          instanceof
          Reply.Rejected) { // Another executor has the port, which says nothing about the file.
        return Optional.of(new Fetched.Unreachable(message));
      }
      if (!(reply instanceof Reply.Unreachable || reply instanceof Reply.TimedOut)) {
        return Optional.of(new Fetched.Lost(message));
      }
      if (Files.size(target) > offset) {
        // A large file may outlast any number of calls, each of which goes on where the last ended.
        tries = 1;
        pauseMs = ShuffleLimits.FETCH_RETRY_MS;
      }
      if (tries == ShuffleLimits.FETCH_TRIES || closed.await(pauseMs, TimeUnit.MILLISECONDS)) {
        return Optional.of(new Fetched.Unreachable(message));
      }
      pauseMs *= 2;
    }
  }

  private static Optional<String> wrong(
      OutputFile file, long fetchedBytes, long checksum, Path target) throws IOException {
    if (fetchedBytes != file.bytes()) {
      return Optional.of("it has " + fetchedBytes + " bytes instead of " + file.bytes());
    }
    if (file.checksum() != OutputFile.NO_CHECKSUM && file.checksum() != checksum) {
      return Optional.of("it does not match its checksum");
    }
    return file.path().endsWith(".parquet") && !isWholeParquet(target)
        ? Optional.of("it is not a whole Parquet file")
        : Optional.empty();
  }

  /** Whether both ends carry Parquet's mark: a writer that was killed leaves none at the end. */
  static boolean isWholeParquet(Path file) throws IOException {
    try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "r")) {
      byte[] mark = new byte[PARQUET_MAGIC.length];
      if (content.length() < 3L * mark.length) {
        return false;
      }
      content.readFully(mark);
      boolean begins = Arrays.equals(mark, PARQUET_MAGIC);
      content.seek(content.length() - mark.length);
      content.readFully(mark);
      return begins && Arrays.equals(mark, PARQUET_MAGIC);
    }
  }

  private synchronized void keep(String key, Entry entry) {
    entries.put(key, entry);
    keys.put(entry.job(), key);
    bytes += entry.bytes();
  }

  /** Forgets the oldest entries until the others fit, and returns their files. */
  private synchronized List<Path> dropAbove(long keptBytes) {
    List<Path> files = new ArrayList<>();
    while (bytes > keptBytes) {
      files.add(drop(entries.keySet().iterator().next()));
    }
    return files;
  }

  private synchronized List<Path> drop(JobId job) {
    return List.copyOf(keys.get(job)).stream().map(this::drop).toList();
  }

  private synchronized Path drop(String key) {
    Entry entry = Objects.requireNonNull(entries.remove(key));
    keys.remove(entry.job(), key);
    bytes -= entry.bytes();
    return entry.file();
  }
}
