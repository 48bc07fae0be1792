package io.mangonel.scheduler.peer;

import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.planner.database.LruCache;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.wire.HostPort;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The addresses of executors, and the registrations that wait for their answer. It is thread-safe.
 */
public final class ExecutorDirectory {
  private static final int REPLACED_RUNS_MAX = 1_000;

  private record Run(ExecutorId executor, Incarnation incarnation) {}

  private final Map<ExecutorId, ExecutorInfo> infos = new ConcurrentHashMap<>();
  private final Map<ExecutorId, Capacity> capacities = new ConcurrentHashMap<>();
  private final Map<Run, CompletableFuture<Boolean>> registrations = new ConcurrentHashMap<>();
  private final Set<Run> unknown = ConcurrentHashMap.newKeySet();
  private final LruCache<Run, Boolean> replaced = new LruCache<>(REPLACED_RUNS_MAX);
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition registered = lock.newCondition();
  private long registrationsSeen;

  /**
   * The resources that an executor registered with. They are not stored, because it registers with
   * every scheduler.
   *
   * @param memoryBytes DuckDB's limit
   * @param keepsOrder whether a scan gives its rows in the order of its files, each time
   */
  public record Capacity(int threads, long memoryBytes, boolean keepsOrder) {}

  void learn(ExecutorId executor, Capacity capacity) {
    capacities.put(executor, capacity);
  }

  /** Returns the executor's resources, or empty if it has not registered with this scheduler. */
  public Optional<Capacity> capacity(ExecutorId executor) {
    return Optional.ofNullable(capacities.get(executor));
  }

  /**
   * Whether all executors are known to make the same rows in the same order each time: only then
   * can the rest of an answer come from another one. Executors of another engine do not count,
   * because they get no task of a plan that is made for this one.
   */
  public boolean allKeepOrder(String engine) {
    return infos.values().stream()
        .filter(info -> info.fingerprint().equals(engine))
        .map(info -> capacities.get(info.id()))
        .allMatch(capacity -> capacity != null && capacity.keepsOrder());
  }

  /** Returns whether a living executor has registered as one of a version that keeps no order. */
  public boolean anyIsOlder(List<ExecutorInfo.View> executors) {
    return executors.stream()
        .filter(ExecutorInfo.View::alive)
        .flatMap(view -> capacity(view.info().id()).stream())
        .anyMatch(capacity -> !capacity.keepsOrder());
  }

  /** Returns the least memory that one of these executors has for each slot, as far as is known. */
  public long slotBytes(List<ExecutorInfo.View> executors) {
    long least = Long.MAX_VALUE;
    for (ExecutorInfo.View view : executors) {
      Capacity capacity = capacities.get(view.info().id());
      if (capacity != null && capacity.memoryBytes() > 0) {
        least = Math.min(least, capacity.memoryBytes() / Math.max(1, view.info().slots()));
      }
    }
    return least;
  }

  public void learn(ExecutorInfo info) {
    infos.put(info.id(), info);
  }

  /** A run that has registered meanwhile is newer than the stored one. */
  public void learnStored(ExecutorInfo info) {
    infos.putIfAbsent(info.id(), info);
  }

  /**
   * Takes an executor that registers, or returns the twin that has its id. A run that comes back
   * after another has replaced it was not restarted: both live, and would evict each other for
   * ever.
   */
  synchronized Optional<ExecutorInfo> learnUnlessTwin(ExecutorInfo info) {
    ExecutorInfo known = infos.get(info.id());
    if (known != null && !known.incarnation().equals(info.incarnation())) {
      if (replaced.get(new Run(info.id(), info.incarnation())).isPresent()) {
        return Optional.of(known);
      }
      replaced.put(new Run(known.id(), known.incarnation()), true);
    }
    learn(info);
    return Optional.empty();
  }

  /** The latest run of each executor that was ever heard of. */
  List<ExecutorInfo> infos() {
    return List.copyOf(infos.values());
  }

  /** Forgets all executors but these, and those that register just now. */
  public void retain(List<ExecutorInfo.View> registered) {
    Set<ExecutorId> kept = new HashSet<>();
    registered.forEach(view -> kept.add(view.info().id()));
    registrations.keySet().forEach(run -> kept.add(run.executor()));
    infos.keySet().retainAll(kept);
    capacities.keySet().retainAll(kept);
  }

  /** Returns the address of the executor's latest incarnation. */
  public Optional<HostPort> address(ExecutorId executor) {
    return Optional.ofNullable(infos.get(executor))
        .map(info -> new HostPort(info.host(), info.port()));
  }

  /** Returns whether the executor is known to ask for its work. */
  boolean polls(ExecutorId executor) {
    return Optional.ofNullable(infos.get(executor)).filter(ExecutorInfo::pull).isPresent();
  }

  /**
   * Announces a registration. Call it before the loop gets the registration, then call {@link
   * #awaitRegistration}.
   */
  void expectRegistration(ExecutorId executor, Incarnation incarnation) {
    registrations.computeIfAbsent(new Run(executor, incarnation), _ -> new CompletableFuture<>());
  }

  /** Whether the registration became durable in time. */
  boolean awaitRegistration(ExecutorId executor, Incarnation incarnation) {
    var run = new Run(executor, incarnation);
    CompletableFuture<Boolean> accepted = registrations.get(run);
    if (accepted == null) {
      return true;
    }
    try {
      return accepted.get(ShellLimits.REGISTRATION_DEADLINE_MS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException("nobody fails a registration", e);
    } finally {
      registrations.remove(run);
    }
  }

  public void accepted(ExecutorId executor, Incarnation incarnation) {
    CompletableFuture<Boolean> waiting = registrations.get(new Run(executor, incarnation));
    if (waiting != null) {
      waiting.complete(true);
    }
    lock.lock();
    try {
      registrationsSeen++;
      registered.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Counts the registrations that have become durable. */
  public long registrationsSeen() {
    lock.lock();
    try {
      return registrationsSeen;
    } finally {
      lock.unlock();
    }
  }

  /** Waits for more than {@code seen} registrations, or the time; false when interrupted. */
  public boolean awaitNextRegistration(long seen, long waitMs) {
    long leftNs = TimeUnit.MILLISECONDS.toNanos(waitMs);
    lock.lock();
    try {
      while (registrationsSeen == seen && leftNs > 0) {
        leftNs = registered.awaitNanos(leftNs);
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      lock.unlock();
    }
  }

  /** Notes that the core does not know the sender of a heartbeat. */
  public void unknown(ExecutorId executor, Incarnation incarnation) {
    unknown.add(new Run(executor, incarnation));
  }

  /** Whether the heartbeat just taken was of someone unknown. */
  boolean takeUnknown(ExecutorId executor, Incarnation incarnation) {
    return unknown.remove(new Run(executor, incarnation));
  }
}
