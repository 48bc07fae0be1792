package io.mangonel.scheduler.cluster;

import io.mangonel.core.owner.Effect;
import io.mangonel.core.owner.Event;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.store.FencedStore;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.scheduler.store.Survey;
import io.mangonel.state.StateException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds and claims jobs of schedulers that are gone. Decides nothing. */
public final class Takeovers {
  private static final Logger LOG = LoggerFactory.getLogger(Takeovers.class);

  private final FencedStore store;
  private final StoredState stored;

  /** The last survey, which saves the next claim a read. */
  private volatile Survey seen = Survey.NOTHING;

  public Takeovers(FencedStore store, StoredState stored) {
    this.store = store;
    this.stored = stored;
  }

  /**
   * Lists the jobs whose owner has no key, and those whose headers name this scheduler.
   *
   * @throws StateException when the store does not answer
   */
  public List<Event.Orphan> orphans() {
    Survey survey = stored.survey();
    seen = survey;
    List<Event.Orphan> orphans = new ArrayList<>();
    for (StoredState.Header header : new TreeMap<>(survey.headers()).values()) {
      boolean ours = header.owner().equals(store.self());
      if (ours || !survey.present().contains(header.owner())) {
        orphans.add(new Event.Orphan(header.job(), header.owner(), header.planned()));
      }
    }
    return orphans;
  }

  /**
   * Lists the jobs of dead schedulers from an earlier survey, so that claiming can begin at once.
   * The list may be incomplete, and the claim detects stale entries.
   *
   * @param lately the earlier survey
   * @param present the schedulers that have a key
   */
  public List<Event.Orphan> known(Survey lately, Predicate<Incarnation> present) {
    List<Event.Orphan> orphans = new ArrayList<>();
    for (StoredState.Header header : new TreeMap<>(lately.headers()).values()) {
      if (!header.owner().equals(store.self()) && !present.test(header.owner())) {
        orphans.add(new Event.Orphan(header.job(), header.owner(), header.planned()));
      }
    }
    if (!orphans.isEmpty()) {
      seen = lately;
    }
    return orphans;
  }

  /**
   * Returns whether the key of a scheduler was deleted by suspicion, for the log and the metrics.
   * It may read the store, because the news of the deleted key can overtake that of the note.
   */
  public boolean suspected(Incarnation scheduler) {
    try {
      return seen.suspected().contains(scheduler) || store.suspected(scheduler);
    } catch (StateException away) {
      return false;
    }
  }

  /**
   * Returns the jobs that are ours now, as they are stored. One that ended, or cannot be read, is
   * not among them.
   *
   * @throws StateException if the store does not answer, in which case some jobs may have been
   *     claimed
   */
  public List<StoredState.Claimable> claim(Effect.ClaimJobs claim, long nowMs) {
    List<StoredState.Claimable> claimed = new ArrayList<>();
    FencedStore.Claimed ours = store.claim(claim.owner(), claim.jobs(), seen, nowMs);
    for (var one : stored.claimable(ours).entrySet()) {
      JobId job = one.getKey();
      switch (one.getValue()) {
        case StoredState.Claim.Found(var claimable) -> {
          if (claimable.planned()) {
            store.loadPlanned(job);
          }
          claimed.add(claimable);
        }
        case StoredState.Claim.Unreadable(String why) ->
            LOG.error("job {} is claimed and left alone, because it cannot be read: {}", job, why);
        case StoredState.Claim.Gone() -> {} // It had ended.
      }
    }
    return claimed;
  }
}
