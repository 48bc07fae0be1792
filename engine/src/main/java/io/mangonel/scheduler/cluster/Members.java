package io.mangonel.scheduler.cluster;

import io.mangonel.core.owner.Event;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.scheduler.store.Look;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.scheduler.store.Survey;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateException;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.scheduler.LeftJob;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the core which schedulers have a key and which jobs have a cancel mark. A watch wakes it,
 * and it also lists periodically, because watches lose events.
 */
public final class Members implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Members.class);

  private final StateBackend backend;
  private final StoredState stored;
  private final EventQueue events;
  private final Consumer<List<StoredState.Scheduler>> listener;
  private final Consumer<Throwable> onFatal;
  private final Semaphore wake = new Semaphore(0);
  private final CountDownLatch stop = new CountDownLatch(1);
  private final List<StateBackend.Watch> watches = new ArrayList<>();

  /** The schedulers whose keys are known to be deleted, so that no read is needed. */
  private final Queue<Incarnation> removed = new ConcurrentLinkedQueue<>();

  private volatile List<StoredState.Scheduler> present = List.of();
  private volatile Survey lately = Survey.NOTHING;

  /** Notes of suspicion since then. */
  private final Set<Incarnation> suspected = ConcurrentHashMap.newKeySet();

  /** The jobs that stopping schedulers have announced, kept until their keys are gone. */
  private final Map<Incarnation, List<StoredState.Header>> left = new ConcurrentHashMap<>();

  private volatile Supplier<List<Event.Orphan>> knownOrphans = List::of;
  private final AtomicLong gone = new AtomicLong();
  private volatile long goneAtNs;
  private volatile long listedAtNs = System.nanoTime();

  /** A scheduler that is registered, and where it listens. */
  public record Other(Incarnation incarnation, HostPort address) {}

  /**
   * @param listener hears each list before the core does
   * @param onFatal receives unexpected errors
   */
  public Members(
      StateBackend backend,
      StoredState stored,
      EventQueue events,
      Consumer<List<StoredState.Scheduler>> listener,
      Consumer<Throwable> onFatal) {
    this.listener = listener;
    this.onFatal = onFatal;
    this.backend = backend;
    this.stored = stored;
    this.events = events;
  }

  /**
   * Lists for the first time, then watches.
   *
   * @param known finds the jobs of dead schedulers without reading the store
   */
  public void start(Supplier<List<Event.Orphan>> known) {
    knownOrphans = known;
    list();
    Thread.ofPlatform().daemon().name("scheduler-members").start(this::run);
  }

  private void run() {
    boolean watching = false;
    while (stop.getCount() > 0) {
      try {
        if (!watching) {
          watch(
              Keyspace.SCHEDULERS,
              change -> {
                if (change instanceof StateBackend.Change.Deleted(var key)) {
                  removed.add(new Incarnation(key));
                }
              });
          watch(
              Keyspace.SUSPICIONS,
              change -> {
                if (change instanceof StateBackend.Change.Put(var note)) {
                  suspected.add(new Incarnation(note.key()));
                }
              });
          watch(Keyspace.CANCELS, _ -> {});
          watching = true;
        }
        dropRemoved();
        list();
      } catch (StateException e) {
        if (stop.getCount() > 0) {
          LOG.warn("the list of schedulers is as it was: {}", e.getMessage());
        }
      } catch (RuntimeException | Error bug) {
        if (stop.getCount() > 0) { // Otherwise the error comes from closing the store.
          onFatal.accept(bug);
        }
        return;
      }
      try {
        if (wake.tryAcquire(ShellLimits.MEMBERS_LIST_MS, TimeUnit.MILLISECONDS)) {
          wake.drainPermits();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  /**
   * Watches for created and deleted keys. Updates do not matter, because every commit changes its
   * scheduler's key.
   */
  private void watch(Keyspace keyspace, Consumer<StateBackend.Change> hear) {
    StateBackend.Watch watch =
        backend.watch(
            keyspace,
            "",
            change -> {
              hear.accept(change);
              boolean counts =
                  switch (change) {
                    case StateBackend.Change.Put(var entry) ->
                        entry.createRevision() == entry.modifyRevision();
                    case StateBackend.Change.Deleted _, StateBackend.Change.Lost _ -> true;
                  };
              if (counts) {
                wake.release();
              }
            });
    synchronized (watches) {
      watches.add(watch);
    }
  }

  private void list() {
    Set<Incarnation> noted = Set.copyOf(suspected);
    Look look = stored.look();
    listedAtNs = System.nanoTime();
    lately = look.survey();
    suspected.removeAll(noted); // It shows them, or their notes are gone.
    publish(look.schedulers());
    // A mark is repeated while it stays, because the core ignores one for a job that is being
    // loaded.
    for (JobId job : look.cancelMarks()) {
      events.put(new Event.CancelRequested(job, "cancelled on request"));
    }
  }

  /** Returns for how long the store has not answered a list. */
  public Duration silence() {
    return Duration.ofNanos(System.nanoTime() - listedAtNs);
  }

  /**
   * Drops schedulers whose keys were deleted. Their jobs can be claimed at once, because
   * incarnations are never reused.
   */
  private void dropRemoved() {
    Set<Incarnation> drained = new HashSet<>();
    for (Incarnation one = removed.poll(); one != null; one = removed.poll()) {
      drained.add(one);
    }
    List<StoredState.Scheduler> rest =
        present.stream().filter(one -> !drained.contains(one.incarnation())).toList();
    if (rest.size() < present.size()) {
      publish(rest);
    }
  }

  /**
   * This must not overlap with {@link #left}, because the core ignores a scheduler's jobs until it
   * has heard of its end.
   */
  private synchronized void publish(List<StoredState.Scheduler> now) {
    List<StoredState.Scheduler> before = present;
    present = now;
    listener.accept(now);
    long missing = before.stream().filter(one -> !isPresent(one.incarnation())).count();
    if (missing > 0) {
      goneAtNs = System.nanoTime();
      gone.addAndGet(missing);
    }
    // Read before, so that the loop finds both at once and claims before it does anything else.
    List<Event.Orphan> orphans = missing > 0 ? knownOrphans.get() : List.of();
    events.put(
        new Event.SchedulersListed(
            now.stream().map(StoredState.Scheduler::incarnation).toList(),
            now.stream().flatMap(one -> one.succession().stream()).toList()));
    if (!orphans.isEmpty()) {
      events.put(new Event.OrphansKnown(orphans));
    }
    left.keySet().removeIf(scheduler -> !isPresent(scheduler));
  }

  /** Takes the jobs that a stopping scheduler has announced. Its key may be gone already. */
  synchronized void left(Incarnation scheduler, List<LeftJob> jobs) {
    left.put(
        scheduler,
        jobs.stream()
            .map(job -> new StoredState.Header(job.job(), scheduler, job.epoch(), job.planned()))
            .toList());
    if (!isPresent(scheduler)) {
      List<Event.Orphan> orphans = knownOrphans.get();
      left.remove(scheduler);
      if (!orphans.isEmpty()) {
        events.put(new Event.OrphansKnown(orphans));
      }
    }
  }

  /** Stops listing, without blocking. {@link #close} must still be called. */
  public void leave() {
    stop.countDown();
  }

  /** Reports that this scheduler has deleted a peer's key, and lists again. It does not block. */
  public void removed(Incarnation scheduler) {
    removed.add(scheduler);
    wake.release();
  }

  /** Lists again after a peer's key could not be deleted. It does not block. */
  public void listNow() {
    wake.release();
  }

  /** Returns the owners of jobs by the last list and by later announcements. */
  public Survey lately() {
    return lately
        .withSuspected(Set.copyOf(suspected))
        .withHeaders(left.values().stream().flatMap(List::stream).toList());
  }

  /** Counts the schedulers that have gone since this scheduler started. */
  public long gone() {
    return gone.get();
  }

  /** Whether a scheduler went so recently that its jobs may have no owner yet. */
  public boolean isOneJustGone() {
    return gone.get() > 0
        && System.nanoTime() - goneAtNs
            < TimeUnit.MILLISECONDS.toNanos(ShellLimits.REATTACH_WAIT_MS);
  }

  /** Returns the schedulers of the last list, except {@code self}. */
  public List<Other> others(Incarnation self) {
    return present.stream()
        .filter(one -> !one.incarnation().equals(self))
        .flatMap(one ->
            HostPort.parse(one.record().address()).stream()
                .map(address -> new Other(one.incarnation(), address)))
        .toList();
  }

  /** Returns a scheduler's address, or nothing if it is gone. */
  public Optional<HostPort> address(Incarnation scheduler) {
    return present.stream()
        .filter(one -> one.incarnation().equals(scheduler))
        .findFirst()
        .flatMap(one -> HostPort.parse(one.record().address()));
  }

  /** Returns the addresses of all schedulers in the last list. */
  public List<HostPort> addresses() {
    return present.stream().flatMap(one -> one.address().stream()).toList();
  }

  /** Whether this scheduler does the cluster-wide chores, such as compaction. */
  public boolean isFirst(Incarnation self) {
    return present.stream()
        .map(StoredState.Scheduler::incarnation)
        .min(Comparator.naturalOrder())
        .filter(self::equals)
        .isPresent();
  }

  public boolean isPresent(Incarnation scheduler) {
    return present.stream().anyMatch(one -> one.incarnation().equals(scheduler));
  }

  @Override
  public void close() {
    leave();
    wake.release();
    synchronized (watches) {
      watches.forEach(StateBackend.Watch::close);
    }
  }
}
