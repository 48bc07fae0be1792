package io.mangonel.shuffle;

import io.mangonel.core.Bytes;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.shuffle.FetchCache.Fetched;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.executor.ExecutorClient;
import io.mangonel.wire.executor.ExecutorMessages.ShuffleDescription;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Brings a task's input files to paths that its DuckDB may open. This executor's own files are read
 * in place, those of an executor on the same machine get a hard link, and all others are fetched.
 */
public final class ShuffleReader {
  /** How a failure begins that this process has met itself, and has not heard of from a peer. */
  public static final String UNREADABLE = "cannot read ";

  private final ExecutorId self;
  private final ShuffleDirectory own;
  private final FetchCache cache;
  private final ExchangeStore exchange;
  private final ExecutorClient client;
  private final LongSupplier clockMs;
  private final boolean inPlace;
  private final Checksums checksums;

  /** The map is its own lock. */
  private final Map<HostPort, Neighbour> neighbours = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * @param directory the peer's directory, or empty if it is on another machine or unreadable
   */
  private record Neighbour(Optional<Path> directory, long askedAtMs) {}

  /**
   * @param inPlace whether files of executors on the same machine are linked instead of fetched
   */
  public ShuffleReader(
      ExecutorId self,
      ShuffleDirectory own,
      FetchCache cache,
      ExchangeStore exchange,
      ExecutorClient client,
      LongSupplier clockMs,
      Checksums checksums,
      boolean inPlace) {
    this.self = self;
    this.own = own;
    this.cache = cache;
    this.exchange = exchange;
    this.client = client;
    this.clockMs = clockMs;
    this.checksums = checksums;
    this.inPlace = inPlace;
  }

  /** Returns the exchange from which it reads. */
  public ExchangeStore exchange() {
    return exchange;
  }

  /** Deletes the files that were fetched. A running task keeps those that it has. */
  public void clearCache() {
    cache.clear();
  }

  /** A file of a producer, on this machine. */
  public record LocalInput(TaskAttemptId producer, OutputFile file, Path path) {}

  public sealed interface Located {
    /** All inputs are on this machine. They are listed in the order of their locations. */
    record Here(List<LocalInput> inputs) implements Located {
      public Here {
        inputs = List.copyOf(inputs);
      }
    }

    record Failed(Failure failure) implements Located {}
  }

  /**
   * Brings every input file to this machine, and blocks until the last one has arrived or one has
   * failed.
   *
   * @param peers addresses of the executors named in the locations
   * @param copies of small outputs, by their attempts. One that is intact spares a fetch
   * @param links the caller deletes them, also after a failure
   */
  public Located locate(
      List<InputLocation> locations,
      Map<ExecutorId, HostPort> peers,
      Map<TaskAttemptId, Bytes> copies,
      InputLinks links) {
    try (ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor()) {
      var ended = new ExecutorCompletionService<One>(workers);
      List<Future<One>> futures = new ArrayList<>();
      int started = 0;
      for (InputLocation location : locations) {
        HostPort peer = peers.get(location.executor());
        for (OutputFile file : location.files()) {
          Path link = links.add(file);
          Optional<One> near =
              futures.size() < ShuffleLimits.NEAR_FILES_MAX
                  ? near(location, peer, file, link)
                  : Optional.empty();
          Bytes copy = copies.get(location.producer());
          if (near.isEmpty() && copy != null) {
            near = written(copy, new LocalInput(location.producer(), file, link));
          }
          if (near.isEmpty()) {
            futures.add(ended.submit(() -> one(location, peer, file, link)));
            started++;
          } else if (near.get() instanceof One.Failed(Failure failure)) {
            workers.shutdownNow();
            return new Located.Failed(failure);
          } else {
            futures.add(CompletableFuture.completedFuture(near.get()));
          }
        }
      }
      // Each further file of a dead holder would take its tries, in a place that other jobs need.
      Optional<Failure> failure = firstFailure(ended, started);
      workers.shutdownNow();
      return failure.<Located>map(Located.Failed::new).orElseGet(() -> located(futures));
    }
  }

  /** Writes a copy to the input's path. Returns nothing if the copy is damaged. */
  private static Optional<One> written(Bytes copy, LocalInput input) {
    byte[] content = copy.toByteArray();
    if (content.length != input.file().bytes()
        || Checksums.of(content) != input.file().checksum()) {
      return Optional.empty();
    }
    try {
      Files.write(input.path(), content);
      return Optional.of(new One.Here(input));
    } catch (IOException failed) {
      return Optional.of(
          new One.Failed(new Failure.Io("cannot write an input: " + failed.getMessage())));
    }
  }

  /** Returns a small file of this machine, if that takes no call to a peer. */
  private Optional<One> near(
      InputLocation location, @Nullable HostPort peer, OutputFile file, Path link) {
    if (file.inExchange() || file.bytes() > ShuffleLimits.NEAR_FILE_BYTES_MAX) {
      return Optional.empty();
    }
    return location.executor().equals(self)
        ? Optional.of(one(location, peer, file, link))
        : Optional.ofNullable(peer)
            .flatMap(this::recentNeighbour)
            .flatMap(Neighbour::directory)
            .flatMap(directory -> link(directory, file, link))
            .map(source -> checked(location.producer(), file, source, link));
  }

  private sealed interface One {
    record Here(LocalInput input) implements One {}

    record Failed(Failure failure) implements One {}
  }

  private static Optional<Failure> firstFailure(CompletionService<One> ended, int started) {
    try {
      for (int i = 0; i < started; i++) {
        if (ended.take().get() instanceof One.Failed(Failure failure)) {
          return Optional.of(failure);
        }
      }
      return Optional.empty();
    } catch (ExecutionException bug) {
      throw new IllegalStateException("locating an input failed", bug.getCause());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return Optional.of(new Failure.Killed("interrupted while inputs were fetched"));
    }
  }

  private static Located located(List<Future<One>> succeeded) {
    return new Located.Here(
        succeeded.stream().map(each -> ((One.Here) each.resultNow()).input()).toList());
  }

  private One one(InputLocation location, @Nullable HostPort peer, OutputFile file, Path link) {
    TaskAttemptId producer = location.producer();
    if (file.inExchange()) {
      // The writer's own copy saves the download while it is intact.
      return own.file(ExchangeStore.localPath(file))
          .map(path -> checked(producer, file, path, path))
          .filter(One.Here.class::isInstance)
          .orElseGet(
              () -> fetched(cache.get(producer.job(), exchange, file, link), producer, file, link));
    }
    if (location.executor().equals(self)) {
      return own.file(file.path())
          .map(path -> checked(producer, file, path, path))
          .orElseGet(() -> lost(producer, "the file " + file.path() + " is gone from " + self));
    }
    if (peer == null) {
      return lost(producer, "the address of executor " + location.executor() + " is unknown");
    }
    Optional<Path> neighbours =
        inPlace
            ? neighbour(peer).flatMap(directory -> link(directory, file, link))
            : Optional.empty();
    if (neighbours.isPresent()) {
      return checked(producer, file, neighbours.get(), link);
    }
    return fetched(
        cache.get(producer.job(), location.executor(), peer, file, link), producer, file, link);
  }

  private static One fetched(Fetched fetched, TaskAttemptId producer, OutputFile file, Path link) {
    return switch (fetched) {
      case Fetched.Here _ -> new One.Here(new LocalInput(producer, file, link));
      case Fetched.Lost lost -> lost(producer, lost.message());
      case Fetched.Unreachable silent ->
          new One.Failed(new Failure.HolderUnreachable(producer, silent.message()));
      case Fetched.Interrupted _ ->
          new One.Failed(new Failure.Killed("interrupted while inputs were fetched"));
      case Fetched.Broken broken -> new One.Failed(new Failure.Io(broken.message()));
    };
  }

  /**
   * Verifies a file. A damaged one would give wrong rows, or an error that blames the statement.
   */
  private One checked(TaskAttemptId producer, OutputFile file, Path source, Path readAt) {
    try {
      return checksums.isIntact(source, file)
          ? new One.Here(new LocalInput(producer, file, readAt))
          : lost(producer, "the file " + file.path() + " does not match its checksum");
    } catch (IOException unreadable) {
      return lost(producer, UNREADABLE + file.path() + ": " + unreadable.getMessage());
    }
  }

  private static One lost(TaskAttemptId producer, String message) {
    return new One.Failed(new Failure.FetchFailed(producer, message));
  }

  /** Makes the link and returns what it links to; empty when the file has to be fetched. */
  private static Optional<Path> link(Path directory, OutputFile file, Path link) {
    try {
      Path source = directory.resolve(file.path()).normalize();
      if (!source.startsWith(directory) || Files.size(source) != file.bytes()) {
        return Optional.empty();
      }
      Files.createLink(link, source);
      return Optional.of(source);
    } catch (FileAlreadyExistsException bug) {
      throw new IllegalStateException("two inputs have the same link", bug);
    } catch (IOException otherFileSystem) {
      // The file is fetched instead, and that reports any real problem.
      return Optional.empty();
    }
  }

  private Optional<Neighbour> recentNeighbour(HostPort peer) {
    synchronized (neighbours) {
      return Optional.ofNullable(neighbours.get(peer))
          .filter(known -> clockMs.getAsLong() - known.askedAtMs() < ShuffleLimits.NEIGHBOUR_MS);
    }
  }

  private Optional<Path> neighbour(HostPort peer) {
    Optional<Neighbour> known = recentNeighbour(peer);
    if (known.isPresent()) {
      return known.get().directory();
    }
    long nowMs = clockMs.getAsLong();
    if (!(client.describeShuffle(peer) instanceof Reply.Answered<ShuffleDescription> answered)) {
      return Optional.empty(); // The answer is not cached, so the next file asks again.
    }
    Optional<Path> directory =
        ShuffleDirectory.isHere(answered.value().directory(), answered.value().token())
            ? Optional.of(Path.of(answered.value().directory()))
            : Optional.empty();
    synchronized (neighbours) {
      neighbours.put(peer, new Neighbour(directory, nowMs));
      if (neighbours.size() > ShuffleLimits.NEIGHBOURS_MAX) {
        neighbours.remove(neighbours.keySet().iterator().next());
      }
    }
    return directory;
  }
}
