package io.mangonel.core.agent;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds jobs that no scheduler knows (rule T13). It asks the schedulers in turn about a batch of
 * jobs, and drops a job only if it is still unknown after a grace period.
 */
final class JobSweep {
  private final AgentLimits limits;
  private @Nullable Incarnation askedLast;
  private @Nullable JobId askedUpTo;

  /** The last job of a pass. Ids rise, so a pass that took up new jobs might never end. */
  private @Nullable JobId passEnd;

  private long nextAtMs;

  JobSweep(AgentLimits limits) {
    this.limits = limits;
    this.nextAtMs = limits.sweepMs();
  }

  /** Returns the next question if one is due. */
  Optional<AgentEffect.AskJobs> tick(
      NavigableMap<JobId, AgentJob> jobs, NavigableSet<Incarnation> schedulers, long nowMs) {
    if (nowMs < nextAtMs || schedulers.isEmpty()) {
      return Optional.empty();
    }
    nextAtMs = nowMs + limits.sweepMs();
    var window = new ArrayList<JobId>();
    for (var entry : restOfPass(jobs).entrySet()) {
      if (!entry.getValue().removed && window.size() < AgentLimits.SWEEP_JOBS_MAX) {
        window.add(entry.getKey());
      }
    }
    askedUpTo = window.size() < AgentLimits.SWEEP_JOBS_MAX ? null : window.getLast();
    if (window.isEmpty()) {
      return Optional.empty();
    }
    Incarnation next = askedLast == null ? null : schedulers.higher(askedLast);
    askedLast = next == null ? schedulers.first() : next;
    return Optional.of(new AgentEffect.AskJobs(askedLast, window));
  }

  private NavigableMap<JobId, AgentJob> restOfPass(NavigableMap<JobId, AgentJob> jobs) {
    if (askedUpTo != null && passEnd != null) {
      var rest = jobs.subMap(askedUpTo, false, passEnd, true);
      if (!rest.isEmpty()) {
        return rest;
      }
    }
    passEnd = jobs.isEmpty() ? null : jobs.lastKey();
    return jobs;
  }

  /** Takes an answer and returns the jobs to drop. */
  List<JobId> answered(
      List<JobId> asked, List<JobId> known, NavigableMap<JobId, AgentJob> jobs, long nowMs) {
    var knownSet = new TreeSet<>(known);
    var drop = new ArrayList<JobId>();
    for (JobId id : asked) {
      AgentJob job = jobs.get(id);
      if (job == null || job.removed) {
        continue;
      }
      if (knownSet.contains(id)) {
        job.unknownSinceMs = AgentJob.KNOWN;
      } else if (job.unknownSinceMs == AgentJob.KNOWN) {
        job.unknownSinceMs = nowMs;
      } else if (nowMs - job.unknownSinceMs >= limits.sweepGraceMs()) {
        drop.add(id);
      }
    }
    return drop;
  }

  void encode(RecordWriter out) {
    out.text(askedLast == null ? "" : askedLast.value());
    out.text(askedUpTo == null ? "" : askedUpTo.value()).number(nextAtMs);
    out.text(askedUpTo == null || passEnd == null ? "" : passEnd.value());
  }
}
