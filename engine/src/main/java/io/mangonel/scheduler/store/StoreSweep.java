package io.mangonel.scheduler.store;

import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend.CommitOutcome;
import io.mangonel.state.StateBackend.Operation;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Deletes what is behind ended jobs: plan, log and snapshot when the core has forgotten the job;
 * record, request and idempotency key once enough newer jobs have ended; wishes to cancel what is
 * no longer there.
 */
public final class StoreSweep {
  private static final List<Keyspace> ENDED =
      List.of(Keyspace.COMPLETED_JOBS, Keyspace.FAILED_JOBS);

  private final StoredState state;
  private final FencedStore store;
  private final UnaryOperator<Set<JobId>> kept;
  private final Predicate<StoredState.LastOwner> mine;
  private final Consumer<JobId> forgotten;

  /**
   * The last owners of ended jobs that have details. Each is read only once, because there are
   * many.
   */
  private final Map<JobId, StoredState.LastOwner> owners = new HashMap<>();

  /**
   * Older than the history, and kept for their idempotency keys: sent again, they are not to write
   * again.
   */
  private final SortedSet<JobId> writes = new TreeSet<>();

  /** Makes the sweep of a scheduler that does not share its store. */
  public StoreSweep(StoredState state, FencedStore store, UnaryOperator<Set<JobId>> kept) {
    this(state, store, kept, _ -> true, _ -> {});
  }

  /**
   * @param kept selects the ended jobs whose details the core still keeps
   * @param mine whether an ended job is this scheduler's to keep
   * @param forgotten receives the jobs whose details were deleted
   */
  public StoreSweep(
      StoredState state,
      FencedStore store,
      UnaryOperator<Set<JobId>> kept,
      Predicate<StoredState.LastOwner> mine,
      Consumer<JobId> forgotten) {
    this.state = state;
    this.store = store;
    this.kept = kept;
    this.mine = mine;
    this.forgotten = forgotten;
  }

  /** Sweeps once. The next sweep does whatever is left. */
  public void run() {
    run(ShellLimits.HISTORY_JOBS_MAX);
  }

  /**
   * Works like {@link #run} but keeps less history, because the store is short of space (rule D10).
   */
  public void runPressed() {
    run(ShellLimits.HISTORY_JOBS_PRESSED_MAX);
  }

  /** Two threads may want it: the second finds little to do. */
  private synchronized void run(int historyMax) {
    Map<Keyspace, List<JobId>> ended = new EnumMap<>(Keyspace.class);
    for (Keyspace keyspace : ENDED) {
      List<JobId> jobs = new ArrayList<>();
      state.forEachKey(keyspace, "", key -> jobs.add(new JobId(key)));
      ended.put(keyspace, jobs);
    }
    // This is read second, because nothing more is written for a job that has ended.
    Map<JobId, List<String>> details = details();
    Set<JobId> others = sweepDetails(ended, details);
    ended.forEach((keyspace, jobs) -> {
      jobs.removeAll(writes);
      int over = Math.max(0, jobs.size() - historyMax);
      Set<JobId> old = new LinkedHashSet<>(jobs.subList(0, over));
      old.removeAll(others);
      old.removeAll(kept.apply(Set.copyOf(old))); // Their results can still be read.
      sweepHistory(keyspace, old, details);
    });
    sweepCancels();
  }

  /** The keys of plans, logs and snapshots; one that a sweep left over shows that again. */
  private Map<JobId, List<String>> details() {
    Map<JobId, List<String>> details = new HashMap<>();
    state.forEachKey(
        Keyspace.ACTIVE_JOBS,
        "",
        key ->
            Keys.jobOfDetail(key)
                .ifPresent(job -> details.computeIfAbsent(job, _ -> new ArrayList<>()).add(key)));
    return details;
  }

  /** Returns the jobs with details that other schedulers keep. */
  private Set<JobId> sweepDetails(
      Map<Keyspace, List<JobId>> ended, Map<JobId, List<String>> details) {
    Map<JobId, Keyspace> found = new HashMap<>();
    ended.forEach((keyspace, jobs) ->
        jobs.stream().filter(details::containsKey).forEach(job -> found.put(job, keyspace)));
    owners.keySet().retainAll(found.keySet());
    Set<JobId> unkept = new HashSet<>();
    Set<JobId> others = new HashSet<>();
    found.forEach((job, keyspace) ->
        lastOwner(keyspace, job).ifPresent(one -> (mine.test(one) ? unkept : others).add(job)));
    // After all were looked at: some became ours just now, and what is others' hangs on no answer.
    unkept.removeAll(kept.apply(Set.copyOf(unkept)));
    boolean _ = commit(deletesOfDetails(unkept, details));
    unkept.forEach(forgotten);
    return others;
  }

  private Optional<StoredState.LastOwner> lastOwner(Keyspace keyspace, JobId job) {
    StoredState.LastOwner known = owners.get(job);
    if (known != null) {
      return Optional.of(known);
    }
    Optional<StoredState.LastOwner> read = state.lastOwner(keyspace, job);
    read.ifPresent(owner -> owners.put(job, owner));
    return read;
  }

  private static List<Operation> deletesOfDetails(
      Set<JobId> jobs, Map<JobId, List<String>> details) {
    return jobs.stream()
        .flatMap(job -> details.getOrDefault(job, List.of()).stream())
        .<Operation>map(key -> new Operation.Delete(Keyspace.ACTIVE_JOBS, key))
        .toList();
  }

  /**
   * Deletes all that is left of these jobs. Their end records go last, because the other keys are
   * found through them.
   */
  private void sweepHistory(Keyspace keyspace, Set<JobId> old, Map<JobId, List<String>> details) {
    if (old.isEmpty() || !commit(deletesOfDetails(old, details))) {
      return;
    }
    // A job whose request cannot be read stays, because only that names its idempotency key.
    Map<JobId, StoredState.SentUnder> sent = state.sentUnder(old, old::remove);
    if (keyspace == Keyspace.COMPLETED_JOBS) {
      spareWrites(old, sent);
    }
    List<Operation> deletes = new ArrayList<>();
    for (JobId job : old) {
      StoredState.SentUnder under = sent.get(job);
      if (under != null) {
        deletes.add(new Operation.Delete(Keyspace.SUBMITS, under.key()));
      }
      deletes.add(new Operation.Delete(Keyspace.QUEUED_JOBS, Keys.request(job)));
      deletes.add(new Operation.Delete(Keyspace.CANCELS, job.value()));
      deletes.add(new Operation.Delete(keyspace, job.value()));
    }
    boolean _ = commit(deletes);
  }

  /** Takes out of {@code old} what wrote under a key, but for the oldest of very many. */
  private void spareWrites(Set<JobId> old, Map<JobId, StoredState.SentUnder> sent) {
    sent.forEach((job, under) -> {
      if (under.writes()) {
        writes.add(job);
      }
    });
    old.removeAll(writes);
    Set<JobId> surplus = new HashSet<>();
    while (writes.size() > ShellLimits.HISTORY_JOBS_MAX) {
      surplus.add(writes.removeFirst());
    }
    if (!surplus.isEmpty()) {
      sent.putAll(state.sentUnder(surplus, surplus::remove));
      old.addAll(surplus);
    }
  }

  /** A mark may be written after the end of its job, and nobody reads it then. */
  private void sweepCancels() {
    Set<String> marks = new HashSet<>();
    state.forEachKey(Keyspace.CANCELS, "", marks::add);
    List<Operation> deletes =
        marks.stream()
            .filter(job -> !state.open(new JobId(job)))
            .<Operation>map(job -> new Operation.Delete(Keyspace.CANCELS, job))
            .toList();
    boolean _ = commit(deletes);
  }

  /**
   * Whether all of it was done. It stops at a failure, so that the next sweep finds what is left by
   * the keys that come later.
   */
  private boolean commit(List<Operation> deletes) {
    boolean done = true;
    for (int from = 0; done && from < deletes.size(); from += ShellLimits.SWEEP_OPERATIONS_MAX) {
      int to = Math.min(deletes.size(), from + ShellLimits.SWEEP_OPERATIONS_MAX);
      done = store.commitUncounted(deletes.subList(from, to)) instanceof CommitOutcome.Done;
    }
    return done;
  }
}
