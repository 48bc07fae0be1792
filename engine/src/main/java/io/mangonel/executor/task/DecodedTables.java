package io.mangonel.executor.task;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The decoded tables that an executor keeps, within a number of bytes. Thread-safe. */
final class DecodedTables {
  /** Each is an open file. */
  private static final int TABLES_MAX = 512;

  /** The keys hold the names of their files in the heap. */
  private static final int FILES_MAX = 100_000;

  /** A table that was read this recently makes no room, so a full cache does not keep decoding. */
  static final long RECENT_MS = 600_000;

  /** The rows of deleted files stay on the disk no longer than this. */
  static final long UNUSED_MS_MAX = 3_600_000;

  /** The least recently read is the first. */
  private final LinkedHashMap<DecodedKey, DecodedTable> tables = new LinkedHashMap<>();

  private final long bytesMax;
  private final LongSupplier clockMs;

  DecodedTables(long bytesMax, LongSupplier clockMs) {
    this.bytesMax = bytesMax;
    this.clockMs = clockMs;
  }

  /** Returns a table with these columns, which the caller must release. */
  synchronized Optional<DecodedTable> hold(DecodedKey key, Set<String> columns) {
    DecodedTable table = tables.get(key);
    if (table == null || !table.has(columns)) {
      return Optional.empty();
    }
    hold(table);
    return Optional.of(table);
  }

  /** Returns the spans of a share. The caller must release the table of each. */
  List<TextShare.Span> hold(TextShare share) {
    List<TextShare.Span> spans;
    do {
      spans = share.spans(suiting(share));
    } while (!holdAll(spans.stream().flatMap(span -> Stream.ofNullable(span.table())).toList()));
    return spans;
  }

  /** The widest table comes first, so that those which it has replaced expire. */
  private synchronized List<DecodedTable> suiting(TextShare share) {
    return tables.values().stream()
        .filter(table -> table.suits(share))
        .sorted(
            Comparator.comparingInt((DecodedTable table) -> table.content().columns().size())
                .thenComparingLong(DecodedTable::bytes)
                .reversed())
        .toList();
  }

  /** Holds none, and returns false, if one has been removed. */
  private synchronized boolean holdAll(List<DecodedTable> wanted) {
    if (!wanted.stream().allMatch(table -> table.equals(tables.get(table.key())))) {
      return false;
    }
    wanted.forEach(this::hold);
    return true;
  }

  private void hold(DecodedTable table) {
    table.hold(clockMs.getAsLong());
    tables.putLast(table.key(), table);
  }

  synchronized boolean has(DecodedKey key, Set<String> columns) {
    DecodedTable table = tables.get(key);
    return table != null && table.has(columns);
  }

  void add(DecodedTable table) {
    DecodedTable replaced;
    synchronized (this) {
      replaced = tables.putLast(table.key(), table);
    }
    if (replaced != null) {
      replaced.release();
    }
  }

  /** Returns whether one more table of this size fits. It removes tables only if that is enough. */
  boolean makeRoom(long wantedBytes) {
    List<DecodedTable> removed = new ArrayList<>();
    synchronized (this) {
      long freeBytes = bytesMax - bytes();
      int files = tables.values().stream().mapToInt(DecodedTable::entries).sum();
      var oldest = tables.entrySet().iterator();
      while (freeBytes < wantedBytes
          || files >= FILES_MAX
          || tables.size() - removed.size() >= TABLES_MAX) {
        var next = oldest.hasNext() ? oldest.next() : null;
        if (next == null || unusedMs(next.getValue()) < RECENT_MS) {
          return false;
        }
        removed.add(next.getValue());
        freeBytes += next.getValue().bytes();
        files -= next.getValue().entries();
      }
      tables.values().removeAll(removed);
    }
    removed.forEach(DecodedTable::release);
    return true;
  }

  void remove(DecodedTable table) {
    boolean removed;
    synchronized (this) {
      removed = tables.remove(table.key(), table);
    }
    if (removed) {
      table.release();
    }
  }

  /** Removes the tables that no task has read for so long, and returns whether there were any. */
  boolean removeUnused(long forMs) {
    List<DecodedTable> removed;
    synchronized (this) {
      removed = tables.values().stream().filter(table -> unusedMs(table) >= forMs).toList();
      tables.values().removeAll(removed);
    }
    removed.forEach(DecodedTable::release);
    return !removed.isEmpty();
  }

  synchronized long bytes() {
    return tables.values().stream().mapToLong(DecodedTable::bytes).sum();
  }

  private long unusedMs(DecodedTable table) {
    return clockMs.getAsLong() - table.usedMs();
  }
}
