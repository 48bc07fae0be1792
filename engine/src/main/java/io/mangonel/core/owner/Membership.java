package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the living schedulers, and decides which jobs of dead ones this one claims (rules D3, T4).
 * Its lists may be stale, so only the claim's transaction proves ownership.
 */
final class Membership {
  /** A running claim, with the former owner and the time when it began. */
  private record Claiming(Incarnation owner, long sinceMs) {}

  private final Incarnation self;
  private final TreeSet<Incarnation> present = new TreeSet<>();
  private final Map<JobId, Long> orphanSinceMs = new TreeMap<>();
  private final Map<JobId, Claiming> claiming = new TreeMap<>();
  private boolean listed;
  private boolean wantsOrphans;
  private boolean unreadable;
  private long orphansAskedMs;
  private boolean orphansUnderWay;

  Membership(Incarnation self) {
    this.self = self;
  }

  /** Whether other schedulers may own jobs, which holds once a shared store has been listed. */
  boolean shared() {
    return listed;
  }

  /** Returns whether no other scheduler has a key. */
  boolean isAlone() {
    return present.size() <= 1;
  }

  /** Returns whether this scheduler does the cluster-wide chores, such as compaction. */
  boolean isFirst() {
    return present.isEmpty() || present.first().equals(self);
  }

  /**
   * Takes the list of schedulers that have a key. The first list, and each death, start a search
   * for orphans.
   */
  void listed(List<Incarnation> now) {
    var before = new TreeSet<>(present);
    present.clear();
    present.addAll(now);
    present.add(self);
    before.removeAll(present);
    wantsOrphans |= !listed || !before.isEmpty();
    listed = true;
  }

  /** Whether the headers of all jobs are to be read now. */
  boolean takeListOrphans(long nowMs) {
    if (!listed) {
      return false;
    }
    boolean lost = orphansUnderWay && nowMs - orphansAskedMs >= OwnerLimits.ORPHANS_LOST_MS;
    long sinceMs = nowMs - orphansAskedMs;
    boolean due =
        sinceMs >= pauseMs() || (wantsOrphans && (!unreadable || sinceMs >= OwnerLimits.ASK_MS));
    if ((orphansUnderWay && !lost) || !due) {
      return false;
    }
    wantsOrphans = false;
    unreadable = false;
    orphansUnderWay = true;
    orphansAskedMs = nowMs;
    return true;
  }

  /**
   * Returns the pause between searches. It is shorter while another scheduler is late with its
   * claims.
   */
  private long pauseMs() {
    return orphanSinceMs.isEmpty() ? OwnerLimits.ORPHANS_EVERY_MS : OwnerLimits.CLAIM_GRACE_MS;
  }

  /**
   * Decides which jobs of dead owners to claim. The list may be stale.
   *
   * @param all whether the list is complete
   * @param known jobs that this core has
   * @param blind whether this scheduler reaches too few executors and leaves the jobs to others
   *     (rule T3)
   * @return the claims to make, each for one former owner, with planned jobs first
   */
  List<Effect.ClaimJobs> orphans(
      List<Event.Orphan> orphans, boolean all, Predicate<JobId> known, boolean blind, long nowMs) {
    claiming.values().removeIf(claim -> nowMs - claim.sinceMs >= OwnerLimits.ORPHANS_LOST_MS);
    var mine = new ArrayList<Event.Orphan>();
    var still = new TreeMap<JobId, Long>();
    for (Event.Orphan orphan : orphans) {
      boolean claimable =
          orphan.owner().equals(self)
              ? !known.test(
                  orphan.job()) // An earlier claim of ours was done, but its answer was lost.
              : !present.contains(orphan.owner());
      if (!claimable || claiming.containsKey(orphan.job())) {
        continue;
      }
      long sinceMs = Optional.ofNullable(orphanSinceMs.get(orphan.job())).orElse(nowMs);
      still.put(orphan.job(), sinceMs);
      boolean wanted =
          !blind
              && (nowMs - sinceMs >= OwnerLimits.CLAIM_GRACE_MS
                  || newOwner(orphan.job()).equals(self));
      if (wanted || orphan.owner().equals(self)) {
        mine.add(orphan);
      }
    }
    if (all) {
      orphansUnderWay = false;
      orphanSinceMs.clear();
    }
    orphanSinceMs.putAll(still);
    return claims(mine, nowMs);
  }

  private List<Effect.ClaimJobs> claims(List<Event.Orphan> mine, long nowMs) {
    mine.sort(
        Comparator.comparing((Event.Orphan orphan) -> !orphan.planned())
            .thenComparing(Event.Orphan::owner)
            .thenComparing(Event.Orphan::job));
    var claims = new ArrayList<Effect.ClaimJobs>();
    var batch = new ArrayList<JobId>();
    for (int i = 0; i < mine.size(); i++) {
      Event.Orphan orphan = mine.get(i);
      batch.add(orphan.job());
      claiming.put(orphan.job(), new Claiming(orphan.owner(), nowMs));
      boolean last = i + 1 == mine.size() || !sameBatch(orphan, mine.get(i + 1));
      if (last || batch.size() == OwnerLimits.CLAIM_JOBS_MAX) {
        claims.add(new Effect.ClaimJobs(orphan.owner(), batch));
        batch.clear();
      }
    }
    return claims;
  }

  private static boolean sameBatch(Event.Orphan one, Event.Orphan next) {
    return one.owner().equals(next.owner()) && one.planned() == next.planned();
  }

  /**
   * Records the end of a claim. The claimed jobs have been loaded, and the next list shows any that
   * remain.
   */
  void claimed(List<JobId> jobs) {
    jobs.forEach(claiming::remove);
    jobs.forEach(orphanSinceMs::remove);
  }

  /**
   * Returns the previous owner of a job that is being claimed, or null if it is unknown or this
   * scheduler.
   */
  @Nullable Incarnation ownerBefore(JobId job) {
    Claiming claim = claiming.get(job);
    return claim == null || claim.owner.equals(self) ? null : claim.owner;
  }

  /** Whether claims are under way. */
  boolean claims() {
    return !claiming.isEmpty();
  }

  /** The store did not answer: it is asked again after a pause. */
  void orphansUnreadable() {
    orphansUnderWay = false;
    wantsOrphans = true;
    unreadable = true;
  }

  /**
   * Returns the living scheduler that should claim a job: the one with the highest hash of job and
   * scheduler. All schedulers compute the same, and a dead scheduler's jobs are spread over them.
   */
  private Incarnation newOwner(JobId job) {
    return present.stream()
        .max(
            Comparator.comparingLong((Incarnation one) -> weight(job, one))
                .thenComparing(Comparator.naturalOrder()))
        .orElse(self);
  }

  /** Hashes job and scheduler with FNV-1a, and mixes the result so that similar ids spread well. */
  private static long weight(JobId job, Incarnation scheduler) {
    long hash = 0xcbf29ce484222325L;
    String text = job.value() + '\0' + scheduler.value();
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
    }
    hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
    return (hash ^ (hash >>> 33)) >>> 1;
  }

  void encode(RecordWriter out) {
    out.flag(listed)
        .flag(wantsOrphans)
        .flag(orphansUnderWay)
        .flag(unreadable)
        .number(orphansAskedMs);
    out.list(present, (o, one) -> o.text(one.value()));
    out.list(orphanSinceMs.entrySet(), (o, e) -> o.text(e.getKey().value()).number(e.getValue()));
    out.list(
        claiming.entrySet(), (o, e) -> o.text(e.getKey().value()).number(e.getValue().sinceMs));
  }
}
