package io.mangonel.scheduler.query;

import io.mangonel.scheduler.limits.ShellLimits;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bounds the memory and the calls with which files are fetched ahead of their clients, who may keep
 * any number of cursors open. Without room, a fetch takes the place of one whose client has paused,
 * or that has had its turn. That one goes on from its client's position at the next read. It is
 * thread-safe.
 */
final class ReadAhead {
  private static final Logger LOG = LoggerFactory.getLogger(ReadAhead.class);
  private static final long LOOK_MS = 20;

  /** Begins to fetch a file. */
  interface Source {
    InputStream from(long bytes) throws IOException;
  }

  private final long bytesMax;
  private final long pauseNs;
  private final long turnNs;

  /** Those who wait for room get it in the order of their arrival. */
  private final Lock queue = new ReentrantLock(true);

  /** Oldest first. Guarded by this, as is the next field. */
  private final Set<Reader> fetching = new LinkedHashSet<>();

  private long heldBytes;

  /**
   * @param pauseMs a client that has read nothing for so long has paused
   * @param turnMs how long the fetch of a client that reads keeps its place while others wait
   */
  ReadAhead(long bytesMax, long pauseMs, long turnMs) {
    this.bytesMax = bytesMax;
    this.pauseNs = TimeUnit.MILLISECONDS.toNanos(pauseMs);
    this.turnNs = TimeUnit.MILLISECONDS.toNanos(turnMs);
  }

  static ReadAhead ofThisProcess() {
    return new ReadAhead(
        Runtime.getRuntime().maxMemory() / ShellLimits.READ_AHEAD_HEAP_DIVISOR,
        ShellLimits.READ_AHEAD_PAUSE_MS,
        ShellLimits.READ_AHEAD_TURN_MS);
  }

  /**
   * Returns a file's bytes, which one thread reads.
   *
   * @param aheadBytes the most that a fetch of it holds
   * @param stallsEmpty whether it holds none of that while its client waits for bytes
   */
  InputStream open(Source source, long fromBytes, long aheadBytes, boolean stallsEmpty) {
    long leastBytes = bytesMax / ShellLimits.READ_AHEAD_FILES_MAX;
    return new Reader(source, fromBytes, Math.clamp(aheadBytes, leastBytes, bytesMax), stallsEmpty);
  }

  private void admit(Reader reader) throws InterruptedIOException {
    try {
      queue.lockInterruptibly();
      try {
        while (!tryToAdmit(reader)) {
          if (!displaceOne()) {
            awaitRoom(reader);
          }
        }
      } finally {
        queue.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while reading a result");
    }
  }

  private synchronized boolean tryToAdmit(Reader reader) {
    boolean fits = fits(reader);
    if (fits) {
      fetching.add(reader);
      heldBytes += reader.aheadBytes;
      reader.admittedNs = System.nanoTime();
      reader.displaced = false;
    }
    return fits;
  }

  private synchronized boolean fits(Reader reader) {
    return heldBytes + reader.aheadBytes <= bytesMax;
  }

  /** The wait is short, because nothing announces that a client has paused. */
  @SuppressWarnings("WaitNotInLoop") // The caller has the loop.
  private synchronized void awaitRoom(Reader reader) throws InterruptedException {
    if (!fits(reader)) {
      wait(LOOK_MS);
    }
  }

  private synchronized void release(Reader reader) {
    if (fetching.remove(reader)) {
      heldBytes -= reader.aheadBytes;
      notifyAll();
    }
  }

  private synchronized List<Reader> fetching() {
    return List.copyOf(fetching);
  }

  private boolean displaceOne() {
    List<Reader> all = fetching();
    long nowNs = System.nanoTime();
    return all.stream().anyMatch(one -> nowNs - one.readNs >= pauseNs && one.giveWay())
        || all.stream().anyMatch(one -> nowNs - one.admittedNs >= turnNs && one.endTurn());
  }

  private final class Reader extends InputStream {
    private final Source source;
    private final long aheadBytes;
    private final boolean stallsEmpty;

    /** It is held during a read, and guards the next three fields. */
    private final Lock use = new ReentrantLock();

    private @Nullable InputStream fetch;
    private long positionBytes;
    private boolean closed;
    private volatile long admittedNs;
    private volatile long readNs;

    /** Whether it has lost its room during a read, at whose end its fetch must end. */
    private volatile boolean displaced;

    Reader(Source source, long fromBytes, long aheadBytes, boolean stallsEmpty) {
      this.stallsEmpty = stallsEmpty;
      this.source = source;
      this.positionBytes = fromBytes;
      this.aheadBytes = aheadBytes;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      use.lock();
      try {
        int count = (fetch == null ? begin() : fetch).read(target, offset, length);
        positionBytes += Math.max(count, 0);
        return count;
      } finally {
        readNs = System.nanoTime();
        use.unlock();
        if (displaced) {
          var _ = giveWay();
        }
      }
    }

    private InputStream begin() throws IOException {
      if (closed) {
        throw new IOException("the client has stopped reading the result");
      }
      admit(this);
      try {
        fetch = source.from(positionBytes);
        return fetch;
      } finally {
        if (fetch == null) {
          release(this);
        }
      }
    }

    /** Frees its room if it can, so that an executor that is away holds up no other's results. */
    boolean endTurn() {
      if (stallsEmpty) {
        displaced = true;
        release(this);
      }
      return giveWay() || stallsEmpty;
    }

    /** Ends the fetch, unless its client is within a read. */
    boolean giveWay() {
      if (!use.tryLock()) {
        return false;
      }
      try {
        end();
        return true;
      } finally {
        use.unlock();
      }
    }

    private void end() {
      try (InputStream _ = fetch) {
        fetch = null;
      } catch (IOException e) {
        LOG.debug("the fetch of a result did not close", e);
      } finally {
        release(this);
      }
    }

    @Override
    public void close() {
      use.lock();
      try {
        closed = true;
        end();
      } finally {
        use.unlock();
      }
    }
  }
}
