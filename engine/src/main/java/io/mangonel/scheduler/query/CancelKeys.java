package io.mangonel.scheduler.query;

import com.google.common.util.concurrent.Uninterruptibles;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.peer.PeerClient;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * The keys by which PostgreSQL's clients cancel a statement over a new connection, perhaps at
 * another scheduler. A key has 11 bits that name its scheduler and 52 random ones. It is
 * thread-safe.
 */
public final class CancelKeys {
  private static final int RANDOM_BITS = 52;
  private static final int TAGS = 2_047;

  /** Cancel requests need no login, so only a few at a time may cost a read of the store. */
  private final Semaphore forwarding = new Semaphore(4);

  private final SecureRandom random = new SecureRandom();
  private final Map<Long, Runnable> connections = new ConcurrentHashMap<>();
  private final QueryService queries;
  private final PeerClient peers;
  private volatile long ownTag;

  public CancelKeys(QueryService queries, PeerClient peers) {
    this.queries = queries;
    this.peers = peers;
  }

  /** Returns a new key, which runs {@code cancel} until it is forgotten. */
  public long register(Runnable cancel) {
    if (ownTag == 0) {
      schedulers().filter(SchedulerSummary::self).forEach(self -> ownTag = tag(self));
    }
    while (true) {
      long key = (ownTag << RANDOM_BITS) | random.nextLong(1L << RANDOM_BITS);
      if (connections.putIfAbsent(key, cancel) == null) {
        return key;
      }
    }
  }

  public void forget(long key) {
    connections.remove(key);
  }

  /** Cancels here, or at the schedulers that the key may name. An unknown key does nothing. */
  public void cancel(long key) {
    if (!cancelHere(key)
        && Uninterruptibles.tryAcquireUninterruptibly(forwarding, Duration.ofSeconds(5))) {
      try {
        long tag = key >>> RANDOM_BITS;
        schedulers()
            .filter(other -> !other.self() && (tag == 0 || tag == tag(other)))
            .flatMap(other -> HostPort.parse(other.address()).stream())
            .forEach(address -> peers.cancelByKey(address, key));
      } finally {
        forwarding.release();
      }
    }
  }

  /** Returns whether the key is of a connection to this scheduler. */
  public boolean cancelHere(long key) {
    Runnable cancel = connections.get(key);
    if (cancel != null) {
      cancel.run();
    }
    return cancel != null;
  }

  private Stream<SchedulerSummary> schedulers() {
    return queries.schedulers() instanceof Answer.Ok<List<SchedulerSummary>>(var all)
        ? all.stream()
        : Stream.empty();
  }

  private static long tag(SchedulerSummary scheduler) {
    return 1L + Math.floorMod(scheduler.address().hashCode(), TAGS);
  }
}
