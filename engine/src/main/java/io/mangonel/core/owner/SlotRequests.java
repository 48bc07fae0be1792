package io.mangonel.core.owner;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.message.ToExecutor.ReserveSlots;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * This scheduler's requests for slots, at most one for each executor. A request is open until it
 * expires, or until the executor has answered and none of the wanted slots is still waited for.
 */
final class SlotRequests {
  private static final class Ask {
    final ExecutorInfo executor;
    final long request;
    final int wanted;
    final long firstSentMs;
    long sentAtMs;
    boolean answered;

    /** How many of its calls have failed, and whether the last one has. */
    int failures;

    boolean failed;

    /** Whether no waiting task could use the answer. The request is then open until a tick. */
    boolean inVain;

    /** How many slots the executor will offer when they become free. */
    int waiting;

    Ask(ExecutorInfo executor, long request, int wanted, long nowMs) {
      this.executor = executor;
      this.request = request;
      this.wanted = wanted;
      this.firstSentMs = nowMs;
    }

    boolean isOpen(long nowMs) {
      return nowMs - firstSentMs < OwnerLimits.RESERVATION_TTL_MS
          && (!answered || waiting > 0 || inVain);
    }
  }

  private final Incarnation self;
  private final List<Effect> effects;
  private final Map<ExecutorId, Ask> asks = new TreeMap<>();
  private long requests;

  SlotRequests(Incarnation self, List<Effect> effects) {
    this.self = self;
    this.effects = effects;
  }

  /** Returns whether a request is open that is more than a {@link #probe}. */
  boolean wantsSlots(ExecutorId id, long nowMs) {
    Ask ask = asks.get(id);
    return ask != null && ask.isOpen(nowMs) && ask.wanted > 0;
  }

  /**
   * Requests slots until the unanswered requests cover {@code demand} tasks.
   *
   * @param idle executors without an open request, which get one slot each in turn
   * @param avoided how many of the tasks avoid each executor
   */
  void spread(int demand, List<ExecutorInfo> idle, Map<ExecutorId, Integer> avoided, long nowMs) {
    int need = demand;
    for (Ask ask : asks.values()) {
      if (ask.isOpen(nowMs) && !ask.answered) {
        need -= ask.wanted;
      }
    }
    var wanted = new int[idle.size()];
    boolean spread = true;
    while (need > 0 && spread) {
      spread = false;
      for (int i = 0; i < wanted.length && need > 0; i++) {
        ExecutorInfo info = idle.get(i);
        if (wanted[i] < Math.min(info.slots(), demand - avoided.getOrDefault(info.id(), 0))) {
          wanted[i]++;
          need--;
          spread = true;
        }
      }
    }
    for (int i = 0; i < wanted.length; i++) {
      if (wanted[i] > 0) {
        var ask = new Ask(idle.get(i), ++requests, wanted[i], nowMs);
        asks.put(ask.executor.id(), ask);
        send(ask, nowMs);
      }
    }
  }

  private void send(Ask ask, long nowMs) {
    ask.sentAtMs = nowMs;
    ask.failed = false;
    var message =
        new ReserveSlots(
            ask.executor.incarnation(),
            self,
            ask.request,
            ask.wanted,
            OwnerLimits.RESERVATION_TTL_MS);
    effects.add(new Effect.Send(ask.executor.id(), message));
  }

  /** Ends all waits for slots, because nothing is left to launch. */
  void stopWaiting(long nowMs) {
    for (var all = asks.values().iterator(); all.hasNext(); ) {
      Ask ask = all.next();
      if (ask.isOpen(nowMs) && ask.waiting > 0) {
        all.remove();
        send(new Ask(ask.executor, ++requests, 0, nowMs), nowMs);
      }
    }
  }

  void answered(ExecutorId id, long request, int waiting) {
    Ask ask = asks.get(id);
    if (ask != null && ask.request == request) {
      ask.answered = true;
      ask.waiting = waiting;
    }
  }

  /** Keeps the next request from following at once, as it would get the same answer. */
  void wasInVain(ExecutorId id, long request) {
    Ask ask = asks.get(id);
    if (ask != null && ask.request == request && ask.wanted > 0) {
      ask.inVain = true;
    }
  }

  /** Asks for no slots, only to learn whether the executor can be called. */
  void probe(ExecutorInfo executor, long nowMs) {
    Ask last = asks.get(executor.id());
    if (last == null || !last.isOpen(nowMs)) {
      var ask = new Ask(executor, ++requests, 0, nowMs);
      asks.put(executor.id(), ask);
      send(ask, nowMs);
    }
  }

  /** An offer takes its slots out of the wait. */
  void offered(ExecutorId id, int count) {
    Ask ask = asks.get(id);
    if (ask != null && ask.answered) {
      ask.waiting = Math.max(0, ask.waiting - count);
    }
  }

  /**
   * Repeats a request whose call has failed. From its second failure on it waits for a tick,
   * because calls that fail at once would otherwise keep both processes busy.
   */
  void unanswered(ExecutorId id, long request, long nowMs) {
    Ask ask = asks.get(id);
    if (ask != null && ask.request == request && ask.wanted > 0) {
      ask.failed = true;
      if (ask.failures++ == 0) {
        repeat(ask, nowMs);
      }
    }
  }

  /** Repeats a request whose call has failed, or whose answer is overdue. */
  void tick(ExecutorId id, long nowMs) {
    Ask ask = asks.get(id);
    if (ask == null) {
      return;
    }
    ask.inVain = false;
    if (ask.failed || nowMs - ask.sentAtMs >= OwnerLimits.ASK_MS) {
      repeat(ask, nowMs);
    }
  }

  /** A repetition keeps its number, so that slots that were granted already are not lost. */
  private void repeat(Ask ask, long nowMs) {
    if (!ask.answered && ask.isOpen(nowMs)) {
      send(ask, nowMs);
    }
  }

  /** Drops the request to an executor that was lost or has restarted. */
  void forget(ExecutorId id) {
    asks.remove(id);
  }

  void encode(RecordWriter out) {
    out.number(requests);
    out.list(
        asks.values(),
        (o, ask) -> {
          o.text(ask.executor.id().value()).number(ask.request).number(ask.wanted);
          o.number(ask.firstSentMs).number(ask.sentAtMs).flag(ask.answered).number(ask.waiting);
          o.number(ask.failures).flag(ask.failed).flag(ask.inVain);
        });
  }
}
