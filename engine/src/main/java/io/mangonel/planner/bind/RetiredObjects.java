package io.mangonel.planner.bind;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.TreeSet;

/**
 * The replaced tables and scopes of a planning database. Each is dropped once all statements that
 * began before it was replaced are planned, however busy the planner stays. It is thread-safe.
 */
final class RetiredObjects {
  private record Retired(long afterUse, String drop) {}

  private final TreeSet<Long> uses = new TreeSet<>();
  private final Queue<Retired> retired = new ArrayDeque<>();
  private final Multiset<String> held = HashMultiset.create();
  private long lastUse;

  /** Begins a use, and returns its number for {@link #end}. */
  synchronized long begin() {
    uses.add(++lastUse);
    return lastUse;
  }

  synchronized void end(long use) {
    uses.remove(use);
  }

  /**
   * @param drop the statement that drops an object which no new use can find
   */
  synchronized void add(String drop) {
    retired.add(new Retired(lastUse, drop));
  }

  /**
   * Keeps one object beyond the present use, until {@link #release}. All others can go meanwhile.
   */
  synchronized void hold(String drop) {
    held.add(drop);
  }

  synchronized void release(String drop) {
    held.remove(drop);
  }

  /** Removes and returns the statements that drop what nobody can be using. */
  synchronized List<String> takeUnused() {
    List<String> drops = new ArrayList<>();
    while (!retired.isEmpty() && (uses.isEmpty() || retired.element().afterUse < uses.first())) {
      drops.add(retired.remove().drop);
    }
    drops.stream().filter(held::contains).forEach(this::add);
    drops.removeIf(held::contains);
    return drops;
  }
}
