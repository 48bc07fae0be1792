package io.mangonel.state;

import io.mangonel.state.StateBackend.Entry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Remembers the first row under a prefix until its keyspace is written. Each statement asks for
 * three such rows, which rarely change. Readers are concurrent, and there is one writer at a time.
 */
final class FirstRows {
  static final int PAGES_MAX = 1_000;
  private static final int PAGE_BYTES_MAX = 1_024;

  /** A keyspace has no map while it is written. */
  private final Map<Keyspace, Map<String, List<Entry>>> known = new ConcurrentHashMap<>();

  FirstRows() {
    for (Keyspace keyspace : Keyspace.values()) {
      known.put(keyspace, new ConcurrentHashMap<>());
    }
  }

  List<Entry> get(Keyspace keyspace, String prefix, Supplier<List<Entry>> read) {
    // The map is taken ahead of the read, so a row that a write overtakes goes to a discarded map.
    Map<String, List<Entry>> pages = known.get(keyspace);
    if (pages == null) {
      return read.get();
    }
    List<Entry> page = pages.get(prefix);
    if (page == null) {
      page = List.copyOf(read.get());
      if (pages.size() >= PAGES_MAX) {
        pages.clear();
      }
      if (bytes(prefix, page) <= PAGE_BYTES_MAX) {
        pages.put(prefix, page);
      }
    }
    return page;
  }

  private static int bytes(String prefix, List<Entry> page) {
    return prefix.length()
        + page.stream().mapToInt(row -> row.key().length() + row.value().length()).sum();
  }

  /** Runs a write that changes only these keyspaces. */
  void write(Set<Keyspace> changed, Runnable write) {
    changed.forEach(known::remove);
    try {
      write.run();
    } finally {
      changed.forEach(keyspace -> known.put(keyspace, new ConcurrentHashMap<>()));
    }
  }
}
