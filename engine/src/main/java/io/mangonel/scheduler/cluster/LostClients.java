package io.mangonel.scheduler.cluster;

import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.JobId;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.store.SubmitRecord;
import io.mangonel.wire.peer.PeerEndpoint.Reattached;
import io.mangonel.wire.peer.PeerEndpoint.Resent;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Lists the jobs that were taken over and whose clients lost their scheduler. A client without an
 * idempotency key finds its job by sending the statement again in its session. A job is handed out
 * once, and never after its ticket was used. The list is not stored, and it is thread-safe.
 */
public final class LostClients {
  private final JobDirectory jobs;
  private final Clock clock;

  /** When sessions last changed something. A read that began earlier may be taken over later. */
  private LruCache<List<String>, Long> movedOnMs = new LruCache<>(ShellLimits.LOST_CLIENTS_MAX);

  private final LruCache<String, Reattached> handedOut =
      new LruCache<>(ShellLimits.LOST_CLIENTS_MAX);

  /**
   * @param end is kept here, because a busy scheduler soon drops an ended job from its memory
   */
  private record Waiting(Resent resent, CompletableFuture<TerminalRecord> end) {}

  private final Map<JobId, Waiting> waiting = new TreeMap<>();

  public LostClients(JobDirectory jobs, Clock clock) {
    this.jobs = jobs;
    this.clock = clock;
  }

  /** A job of a scheduler that is gone, which had not ended. */
  public synchronized void add(JobId job, JobRequest request) {
    boolean outdated =
        request.submittedAtMs()
                < movedOnMs.get(List.of(request.principal(), request.session())).orElse(0L)
            && !StatementHead.writes(request.sql());
    if (!outdated && !request.session().isEmpty() && request.idempotencyKey().isEmpty()) {
      jobs.inMemory(job)
          .ifPresent(known -> waiting.put(job, new Waiting(resent(request), known.end())));
      if (waiting.size() > ShellLimits.LOST_CLIENTS_MAX) {
        waiting.remove(waiting.keySet().iterator().next());
      }
    }
  }

  /**
   * Keeps the changes of which this process's last incarnation has heard. Its jobs are not listed
   * again, because their sessions may have gone on while it was no member.
   */
  public synchronized void inherit(LostClients closed) {
    movedOnMs = closed.movedOnMs;
  }

  /** Returns the parts of a request by which a resent statement is recognized. */
  static Resent resent(JobRequest request) {
    return new Resent(request.principal(), request.session(), SubmitRecord.hash(request));
  }

  /**
   * Works like {@link #reattach(Resent)} for another scheduler, which may miss the answer.
   *
   * @param question gets the same job when it is repeated, unless it is empty
   */
  public synchronized Reattached reattach(Resent resent, String question) {
    Reattached answer = handedOut.get(question).orElseGet(() -> reattach(resent));
    if (!question.isEmpty() && answer.job().isPresent()) {
      handedOut.put(question, answer);
    }
    return answer;
  }

  /** Hands out the oldest job of this statement, which no other client then gets. */
  public synchronized Reattached reattach(Resent resent) {
    waiting.values().removeIf(one -> !isWorthWaitingFor(one.end));
    Optional<JobId> found = Optional.empty();
    boolean more = false;
    for (Iterator<Map.Entry<JobId, Waiting>> each = waiting.entrySet().iterator();
        each.hasNext(); ) {
      Map.Entry<JobId, Waiting> one = each.next();
      if (found.isEmpty() && one.getValue().resent.equals(resent)) {
        found = Optional.of(one.getKey());
        each.remove();
      } else {
        more |= isOf(one.getValue().resent, resent.principal(), resent.session());
      }
    }
    return new Reattached(found, more);
  }

  /** Whether the job runs or has finished recently. A failed job is better run again. */
  private boolean isWorthWaitingFor(CompletableFuture<TerminalRecord> end) {
    return !end.isDone()
        || (end.join() instanceof TerminalRecord.Finished(var _, long endedAtMs)
            && clock.nowMs() - endedAtMs < ShellLimits.LOST_CLIENT_MAX_MS);
  }

  /** Somebody came with the job's ticket. */
  public synchronized void found(JobId job) {
    waiting.remove(job);
  }

  /** Notes that the session has changed something, so that its later statements start new jobs. */
  public synchronized void moveOn(String principal, String session) {
    movedOnMs.put(List.of(principal, session), clock.nowMs());
    waiting.values().removeIf(one -> isOf(one.resent, principal, session));
  }

  private static boolean isOf(Resent one, String principal, String session) {
    return one.principal().equals(principal) && one.session().equals(session);
  }
}
