package io.mangonel.wire;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Things on their way to several receivers. While some calls to one are under way, what comes
 * meanwhile goes together in the next: a call costs more than what it carries. Thread-safe.
 *
 * @param <K> names a receiver
 * @param <T> what it gets
 */
public final class Turns<K, T> {
  private final int callsMax;
  private final int waitingMax;

  /** Of receivers to which calls are under way; guarded by this. */
  private final Map<K, Line<T>> lines = new HashMap<>();

  private static final class Line<T> {
    final List<T> waiting = new ArrayList<>();
    int calls;
  }

  /**
   * @param callsMax calls at once to one receiver
   * @param waitingMax things that wait for the next; what is beyond is dropped, so whoever sends
   *     them does it again in time
   */
  public Turns(int callsMax, int waitingMax) {
    this.callsMax = callsMax;
    this.waitingMax = waitingMax;
  }

  /**
   * Makes the call, and then others for what came meanwhile; or leaves it to one that is under way.
   */
  public void send(K to, List<T> things, Consumer<List<T>> call) {
    List<T> next = begin(to, things);
    while (!next.isEmpty()) {
      boolean returned = false;
      try {
        call.accept(next);
        returned = true;
      } finally {
        if (!returned) {
          end(to);
        }
      }
      next = next(to);
    }
  }

  private synchronized List<T> begin(K to, List<T> things) {
    Line<T> line = lines.computeIfAbsent(to, _ -> new Line<>());
    if (line.calls < callsMax) {
      line.calls++;
      return things;
    }
    if (line.waiting.size() + things.size() <= waitingMax) {
      line.waiting.addAll(things);
    }
    return List.of();
  }

  private synchronized List<T> next(K to) {
    Line<T> line = lines.get(to);
    if (line == null || line.waiting.isEmpty()) {
      end(to);
      return List.of();
    }
    List<T> next = List.copyOf(line.waiting);
    line.waiting.clear();
    return next;
  }

  private synchronized void end(K to) {
    lines.computeIfPresent(
        to,
        (_, line) -> {
          line.calls--;
          return line;
        });
    lines.values().removeIf(line -> line.calls == 0);
  }
}
