package io.mangonel.planner.database;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;

/** A bounded map that forgets the least recently used entries. Thread-safe. */
public final class LruCache<K, V> {
  private final LinkedHashMap<K, V> entries = new LinkedHashMap<>(16, 0.75f, true);
  private final int entriesMax;
  private final long weightMax;
  private final ToLongBiFunction<K, V> weigher;
  private long weight;

  public LruCache(int entriesMax) {
    this(entriesMax, 0, _ -> 0);
  }

  /**
   * @param weightMax of all values together; the newest one stays whatever it weighs
   */
  public LruCache(int entriesMax, long weightMax, ToLongFunction<V> weigher) {
    this(entriesMax, weightMax, (_, value) -> weigher.applyAsLong(value));
  }

  private LruCache(int entriesMax, long weightMax, ToLongBiFunction<K, V> weigher) {
    this.entriesMax = entriesMax;
    this.weightMax = weightMax;
    this.weigher = weigher;
  }

  /**
   * Returns a cache of what is known of statements, whose texts and columns may be large.
   *
   * @param bytes estimates the heap of a key and its value
   */
  public static <K, V> LruCache<K, V> ofStatements(ToLongBiFunction<K, V> bytes) {
    return new LruCache<>(PlannerLimits.CACHE_ENTRIES_MAX, PlannerLimits.CACHE_BYTES_MAX, bytes);
  }

  /** Returns such a cache for values that take no more heap than their statements' texts. */
  public static <V> LruCache<String, V> byText() {
    return ofStatements((sql, _) -> 2L * sql.length());
  }

  public synchronized Optional<V> get(K key) {
    return Optional.ofNullable(entries.get(key));
  }

  /** Returns the values that were forgotten or replaced. */
  public synchronized List<V> put(K key, V value) {
    var gone = new ArrayList<V>();
    V replaced = entries.put(key, value);
    weight += weigher.applyAsLong(key, value);
    if (replaced != null) {
      gone.add(replaced);
      weight -= weigher.applyAsLong(key, replaced);
    }
    while (entries.size() > entriesMax || (weight > weightMax && entries.size() > 1)) {
      Map.Entry<K, V> eldest = entries.pollFirstEntry();
      gone.add(eldest.getValue());
      weight -= weigher.applyAsLong(eldest.getKey(), eldest.getValue());
    }
    return gone;
  }
}
