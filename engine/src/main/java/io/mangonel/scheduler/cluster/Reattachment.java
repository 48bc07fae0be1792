package io.mangonel.scheduler.cluster;

import io.mangonel.core.record.JobRequest;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.wire.Reply;
import io.mangonel.wire.peer.PeerClient;
import io.mangonel.wire.peer.PeerEndpoint.Reattached;
import io.mangonel.wire.peer.PeerEndpoint.Resent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the job of a statement that a session sends again because its scheduler died. After a
 * search that finds nothing, a session's reads are not searched for until another scheduler goes.
 * It is thread-safe.
 */
public final class Reattachment {
  private static final Logger LOG = LoggerFactory.getLogger(Reattachment.class);

  private record Session(String principal, String id) {}

  private final Incarnation self;
  private final Members members;
  private final StoredState stored;
  private final LostClients lost;
  private final PeerClient client;
  private final Clock clock;

  /** Sessions with nothing to find, with how many schedulers had gone by then. */
  private final Map<Session, Long> settled = bounded();

  private final Map<JobId, Resent> requests = bounded();

  public Reattachment(
      Incarnation self,
      Members members,
      StoredState stored,
      LostClients lost,
      PeerClient client,
      Clock clock) {
    this.self = self;
    this.members = members;
    this.stored = stored;
    this.lost = lost;
    this.client = client;
    this.clock = clock;
  }

  private static <K, V> Map<K, V> bounded() {
    return Collections.synchronizedMap(
        new LinkedHashMap<K, V>() {
          private static final long serialVersionUID = 1L;

          @Override
          protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
            return size() > ShellLimits.LOST_CLIENTS_MAX;
          }
        });
  }

  /** What is known of an earlier sending of a statement. */
  public sealed interface Earlier {
    record None() implements Earlier {}

    record Found(JobId job) implements Earlier {}

    /** The client has left. A job is handed out only once, so it waits for the next sending. */
    record Unwanted() implements Earlier {}

    /** It writes, and its job has lost its first owner and has been handed out by no other. */
    record Unsettled(JobId job) implements Earlier {}
  }

  /**
   * Finds the job that the statement started when it was sent before. While its owner may be dead,
   * and nobody has taken it over, this waits for a bounded time.
   */
  public Earlier find(JobRequest request, BooleanSupplier hasLeft) {
    if (request.session().isEmpty() || !request.idempotencyKey().isEmpty()) {
      return new Earlier.None();
    }
    var session = new Session(request.principal(), request.session());
    long gone = members.gone();
    Long settledAt = settled.get(session);
    // A write must find its job even if nobody has noticed yet that its scheduler is gone.
    boolean writes = StatementHead.writes(request.sql());
    if (settledAt != null && settledAt == gone && !writes) {
      return new Earlier.None();
    }
    Resent resent = LostClients.resent(request);
    long deadlineMs = clock.nowMs() + ShellLimits.REATTACH_WAIT_MS;
    boolean hasWaited = false;
    for (int inVain = 0; inVain < ShellLimits.REATTACH_SEARCHES_MAX; inVain++) {
      if (hasLeft.getAsBoolean()) {
        return new Earlier.Unwanted();
      }
      // A job can be taken over, and end, while the search waits for its silent owner.
      List<StoredState.Header> ahead = writes ? stored.headers() : List.of();
      Search search = search(resent, writes);
      if (search.job.isPresent()) {
        LOG.info("job {} is its client's again: the statement was sent again", search.job.get());
        return new Earlier.Found(search.job.get());
      }
      boolean unsure = !search.silent.isEmpty() || members.isOneJustGone();
      List<StoredState.Header> open =
          Stream.concat(ahead.stream(), unsure ? stored.headers().stream() : Stream.empty())
              .filter(
                  header -> unsure || header.epoch() > 1 || isAway(header.owner(), search.silent))
              .filter(header -> resent.equals(request(header.job())))
              .toList();
      if (open.isEmpty()) {
        if (!unsure && !search.more) {
          settled.put(session, gone);
        }
        return new Earlier.None();
      }
      // A new owner hands the job out once it has loaded it.
      Optional<StoredState.Header> awaited =
          open.stream()
              .filter(
                  header -> isAway(header.owner(), search.silent) || (writes && header.epoch() > 1))
              .findFirst();
      if (awaited.isPresent()) {
        inVain = 0;
      }
      // Silent schedulers can make the first search outlast the wait.
      if ((hasWaited && clock.nowMs() > deadlineMs) || Thread.currentThread().isInterrupted()) {
        return writes && awaited.isPresent()
            ? new Earlier.Unsettled(awaited.get().job())
            : new Earlier.None();
      }
      LockSupport.parkNanos(ShellLimits.REATTACH_EVERY_MS * 1_000_000);
      hasWaited = true;
    }
    return new Earlier.None();
  }

  /**
   * @param more whether the session has others somewhere
   * @param silent schedulers that did not answer: they may be dead, and a job still theirs
   */
  private record Search(Optional<JobId> job, boolean more, List<Incarnation> silent) {}

  private Search search(Resent resent, boolean writes) {
    Reattached here = lost.reattach(resent);
    boolean more = here.more();
    List<Incarnation> silent = new ArrayList<>();
    if (here.job().isPresent()) {
      return new Search(here.job(), more, silent);
    }
    for (Members.Other other : members.others(self)) {
      if (client.reattach(other.address(), resent, writes)
          instanceof Reply.Answered<Reattached>(var found)) {
        more |= found.more();
        if (found.job().isPresent()) {
          return new Search(found.job(), more, silent);
        }
      } else {
        silent.add(other.incarnation());
      }
    }
    return new Search(Optional.empty(), more, silent);
  }

  private boolean isAway(Incarnation owner, List<Incarnation> silent) {
    return silent.contains(owner) || !(owner.equals(self) || members.isPresent(owner));
  }

  private Resent request(JobId job) {
    return requests.computeIfAbsent(
        job,
        _ ->
            stored
                .request(job)
                .filter(request -> request.idempotencyKey().isEmpty())
                .map(LostClients::resent)
                .orElse(new Resent("", "", "")));
  }

  /**
   * Tells every scheduler that the session has changed something, so that its later statements
   * start new jobs.
   */
  public void moveOn(JobRequest request) {
    // Also a session with nothing to find may have a running read, which is taken over later.
    if (!request.session().isEmpty()) {
      moveOn(request.principal(), request.session());
    }
  }

  /** Does so for another session than a request's, such as one that several clients share. */
  public void moveOn(String principal, String id) {
    lost.moveOn(principal, id);
    for (Members.Other other : members.others(self)) {
      var _ = client.moveOn(other.address(), principal, id);
    }
  }
}
