package io.mangonel.core.suspicion;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects evidence that other schedulers are dead (rules T1, T2). A peer counts as dead when its
 * stream has broken, two new connections are refused or another incarnation answers, and a witness
 * sees the same. Its key is then deleted, and its jobs are taken over. If it was alive after all,
 * suspicion between the two is switched off for a while.
 *
 * <p>Evidence is forgotten after half a second, or the signs of two past faults could add up
 * against a living scheduler. A sign of life voids the evidence but leaves the case open, because a
 * stopping process is often seen alive once. A suspect's lease is not revoked: no transaction could
 * guard that call.
 */
public final class Suspicions {
  /** One peer whose stream broke. */
  private static final class Case {
    final long sinceMs;
    long inquiry;
    int refusals;
    boolean replaced;
    boolean witnessed;
    boolean trying;
    long triedAtMs;
    long askedAtMs = NEVER;
    long removedAtMs = NEVER;
    long removeSentAtMs;

    Case(long sinceMs, long inquiry) {
      this.sinceMs = sinceMs;
      this.inquiry = inquiry;
    }

    /** Discards the evidence so far, and the answers that are still to come. */
    void beginAnew(long newInquiry) {
      inquiry = newInquiry;
      trying = false;
      fade();
    }

    /** Discards evidence that is too old to be combined with new evidence. */
    void fade() {
      refusals = 0;
      replaced = false;
      witnessed = false;
      askedAtMs = NEVER;
    }

    boolean removed() {
      return removedAtMs != NEVER;
    }
  }

  private static final long NEVER = -1;

  private final Incarnation self;
  private final Map<Incarnation, Case> cases = new TreeMap<>();
  private final TreeSet<Incarnation> connected = new TreeSet<>();
  private final TreeSet<Incarnation> present = new TreeSet<>();
  private final TreeSet<Incarnation> successors = new TreeSet<>();

  /** All incarnations of this process. */
  private final TreeSet<Incarnation> names = new TreeSet<>();

  private final Map<Incarnation, Long> offUntilMs = new TreeMap<>();
  private final List<PeerEffect> effects = new ArrayList<>();
  private long inquiries;

  public Suspicions(Incarnation self) {
    this.self = self;
    names.add(self);
  }

  /** Takes the schedulers that have a key, with their earlier incarnations. */
  public void listed(List<Incarnation> now, List<Succession> successions, long nowMs) {
    present.clear();
    present.addAll(now);
    connected.removeIf(peer -> !present.contains(peer));
    successors.retainAll(present);
    var fresh = successions.stream().filter(one -> successors.add(one.to())).toList();
    fresh.forEach(succession -> erred(succession, nowMs));
    fresh.forEach(this::succeeded); // The pair of an error goes on under the new name.
  }

  /** Short-lived incarnations of the peer may never have been seen here. */
  private void succeeded(Succession succession) {
    for (Incarnation name : succession.was().names()) {
      Long before = offUntilMs.get(name);
      if (before != null) {
        offUntilMs.merge(succession.to(), before, Math::max);
      }
    }
  }

  private void erred(Succession succession, long nowMs) {
    if (succession.to().equals(self)) {
      succession.was().off().forEach(other -> off(other, nowMs));
    } else if (succession.was().off().stream().anyMatch(names::contains)) {
      off(succession.to(), nowMs);
    }
  }

  /** Returns until when suspicion is off with each peer, for the next incarnation to inherit. */
  public Map<Incarnation, Long> offUntilMs() {
    return new TreeMap<>(offUntilMs);
  }

  /**
   * Takes over the false alarms of the previous incarnation. Call it first.
   *
   * @param before the earlier incarnations of this process
   */
  public void inherit(Map<Incarnation, Long> offUntilMsBefore, List<Incarnation> before) {
    offUntilMs.putAll(offUntilMsBefore);
    names.addAll(before);
  }

  /**
   * Notes a peer that wrongly took this process for dead, without waiting for a list to show it.
   */
  public void cameBack(Incarnation suspectedBy, long nowMs) {
    off(suspectedBy, nowMs);
  }

  private void off(Incarnation peer, long nowMs) {
    offUntilMs.put(peer, nowMs + SuspicionLimits.OFF_MS);
    cases.remove(peer);
  }

  private boolean isOff(Incarnation peer, long nowMs) {
    return nowMs < offUntilMs.getOrDefault(peer, 0L);
  }

  /**
   * Takes news about a peer.
   *
   * @param executors the reachable executors, which can be witnesses
   */
  public void take(PeerEvent event, Supplier<List<ExecutorId>> executors, long nowMs) {
    switch (event) {
      case PeerEvent.Heard(var peer, int _) -> {
        connected.add(peer);
        alive(peer, nowMs);
      }
      case PeerEvent.Broke(var peer) -> {
        if (connected.remove(peer) && !cases.containsKey(peer) && !isOff(peer, nowMs)) {
          var opened = new Case(nowMs, ++inquiries);
          cases.put(peer, opened);
          tryPeer(peer, opened, nowMs);
        }
      }
      case PeerEvent.Tried(var peer, long inquiry, var sighting) -> {
        Case open = about(peer, inquiry, sighting);
        if (open != null) {
          open.trying = false;
          tried(peer, open, sighting, nowMs);
          askIfDue(peer, open, executors, nowMs);
        }
      }
      case PeerEvent.Witnessed(var peer, long inquiry, var sighting) -> {
        Case open = about(peer, inquiry, sighting);
        if (open != null && sighting == Sighting.ALIVE) {
          seenAlive(peer, open, nowMs);
        } else if (open != null && sighting.isEvidence()) {
          open.witnessed = true;
          judge(peer, open, nowMs);
        }
      }
    }
  }

  /**
   * Returns the case that an answer belongs to. A sign of life counts even from an earlier inquiry.
   */
  private @Nullable Case about(Incarnation peer, long inquiry, Sighting sighting) {
    Case open = cases.get(peer);
    boolean counts = open != null && (open.inquiry == inquiry || sighting == Sighting.ALIVE);
    return counts ? open : null;
  }

  private void tried(Incarnation peer, Case open, Sighting sighting, long nowMs) {
    switch (sighting) {
      case ALIVE -> seenAlive(peer, open, nowMs);
      case REPLACED -> open.replaced = true;
      case REFUSED -> open.refusals++;
      case SILENT -> {}
    }
    judge(peer, open, nowMs);
  }

  /**
   * Discards all evidence, because the peer was just seen alive. The case stays open: its stream is
   * still broken, and it may be stopping.
   */
  private void seenAlive(Incarnation peer, Case open, long nowMs) {
    if (open.removed()) {
      alive(peer, nowMs);
    } else {
      open.beginAnew(++inquiries);
    }
  }

  /** Closes the case of a living peer. If its key was deleted, that was a false alarm (rule T2). */
  private void alive(Incarnation peer, long nowMs) {
    Case closed = cases.remove(peer);
    if (closed != null && closed.removed()) {
      off(peer, nowMs);
    }
  }

  private boolean proven(Case open) {
    return open.replaced || open.refusals >= SuspicionLimits.REFUSALS_MIN;
  }

  private void judge(Incarnation peer, Case open, long nowMs) {
    if (cases.get(peer) == open
        && !open.removed()
        && proven(open)
        && open.witnessed
        && present.contains(peer)) {
      open.removedAtMs = nowMs;
      remove(peer, open, nowMs);
    }
  }

  private void remove(Incarnation peer, Case open, long nowMs) {
    open.removeSentAtMs = nowMs;
    effects.add(new PeerEffect.RemoveKey(peer));
  }

  private void tryPeer(Incarnation peer, Case open, long nowMs) {
    open.trying = true;
    open.triedAtMs = nowMs;
    effects.add(new PeerEffect.TryPeer(peer, open.inquiry));
  }

  /**
   * Time passed.
   *
   * @param executors the reachable executors, which can be witnesses
   */
  public void tick(Supplier<List<ExecutorId>> executors, long nowMs) {
    offUntilMs.values().removeIf(untilMs -> nowMs >= untilMs);
    for (Incarnation peer : List.copyOf(cases.keySet())) {
      Optional.ofNullable(cases.get(peer))
          .ifPresent(open -> {
            if (open.removed()) {
              watch(peer, open, executors, nowMs);
            } else if (nowMs - open.sinceMs >= SuspicionLimits.CASE_MS) {
              cases.remove(peer);
            } else {
              pursue(peer, open, executors, nowMs);
            }
          });
    }
  }

  /** Asks for the missing evidence, and starts over if that does not come. */
  private void pursue(
      Incarnation peer, Case open, Supplier<List<ExecutorId>> executors, long nowMs) {
    if (open.askedAtMs != NEVER && nowMs - open.askedAtMs >= SuspicionLimits.ASK_PAUSE_MS) {
      open.fade();
    }
    if (!proven(open) && due(open, SuspicionLimits.TRY_PAUSE_MS, nowMs)) {
      tryPeer(peer, open, nowMs);
    }
    askIfDue(peer, open, executors, nowMs);
    judge(peer, open, nowMs); // It may not have been listed before.
  }

  /** Asks witnesses at the first sign, so that they probe at the same time as this scheduler. */
  private void askIfDue(
      Incarnation peer, Case open, Supplier<List<ExecutorId>> executors, long nowMs) {
    boolean begun = open.replaced || open.refusals > 0;
    if (cases.get(peer) == open && begun && open.askedAtMs == NEVER) {
      ask(peer, open, executors, nowMs);
    }
  }

  /** Watches whether a peer whose key is being deleted turns out to be alive. */
  private void watch(
      Incarnation peer, Case open, Supplier<List<ExecutorId>> executors, long nowMs) {
    if (nowMs - open.removedAtMs >= SuspicionLimits.WATCH_MS) {
      cases.remove(peer);
    } else if (due(open, SuspicionLimits.WATCH_PAUSE_MS, nowMs)) {
      tryPeer(peer, open, nowMs);
      ask(peer, open, executors, nowMs);
    }
    if (present.contains(peer) && nowMs - open.removeSentAtMs >= SuspicionLimits.REMOVE_RETRY_MS) {
      remove(peer, open, nowMs);
    }
  }

  private boolean due(Case open, long pauseMs, long nowMs) {
    long sinceMs = nowMs - open.triedAtMs;
    return open.trying ? sinceMs >= SuspicionLimits.TRY_LOST_MS : sinceMs >= pauseMs;
  }

  private void ask(Incarnation peer, Case open, Supplier<List<ExecutorId>> executors, long nowMs) {
    open.askedAtMs = nowMs;
    var schedulers =
        connected.stream()
            .filter(other -> !other.equals(peer) && !other.equals(self))
            .limit(SuspicionLimits.SCHEDULER_WITNESSES_MAX)
            .toList();
    var asked = executors.get().stream().limit(SuspicionLimits.EXECUTOR_WITNESSES_MAX).toList();
    if (!asked.isEmpty() || !schedulers.isEmpty()) {
      effects.add(new PeerEffect.AskWitnesses(peer, open.inquiry, asked, schedulers));
    }
  }

  /** Drains the effects. */
  public List<PeerEffect> takeEffects() {
    var taken = List.copyOf(effects);
    effects.clear();
    return taken;
  }

  public void encode(RecordWriter out) {
    out.list(present, (o, one) -> o.text(one.value()));
    out.list(connected, (o, one) -> o.text(one.value()));
    out.list(successors, (o, one) -> o.text(one.value()));
    out.list(names, (o, one) -> o.text(one.value()));
    out.list(offUntilMs.entrySet(), (o, e) -> o.text(e.getKey().value()).number(e.getValue()));
    out.list(
        cases.entrySet(),
        (o, e) -> {
          Case open = e.getValue();
          o.text(e.getKey().value())
              .number(open.sinceMs)
              .number(open.inquiry)
              .number(open.refusals);
          o.flag(open.replaced).flag(open.witnessed).flag(open.trying);
          o.number(open.triedAtMs).number(open.askedAtMs);
          o.number(open.removedAtMs).number(open.removeSentAtMs);
        });
  }
}
