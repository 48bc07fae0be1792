package io.mangonel.executor.task;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.mangonel.core.task.JobId;
import io.mangonel.input.CopyCache;
import io.mangonel.input.FilePin;
import io.mangonel.objectstore.ScopedKeys;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.stage.StageInput.Column;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which parts of CSV and JSON files are read often enough to be decoded, by the rules of
 * {@link DecodingDemand}. Each part has its own count, which therefore outlasts the growth of a
 * glob. Thread-safe.
 */
final class TextDemand {
  private static final int PARTS_MAX = 50_000;

  /** A table is seldom smaller than this share of its text. */
  private static final double TABLE_SHARE = 0.05;

  /**
   * A task that has parsed text.
   *
   * @param startNs its {@link System#nanoTime}
   * @param keys its credentials, with which the decoder reads the same objects
   */
  record Reader(JobId job, long startNs, CopyCache copies, List<ScopedKeys> keys) {}

  /**
   * @param share that of the last task; a table without its columns is not made
   * @param columns those of all tasks
   * @param takesUnread false after a failure, which a column that nobody reads may have caused
   */
  record Order(
      TextShare share,
      List<TextPart> parts,
      List<Column> columns,
      boolean takesUnread,
      Reader reader)
      implements DecodingOrder {
    @Override
    public DecodedKey key() {
      DecodedKey reading = share.reading();
      Map<FilePin, TextPart> own = new LinkedHashMap<>();
      parts.forEach(part -> own.putIfAbsent(part.file(), part));
      return new DecodedKey(
          reading.call() + " " + parts.hashCode(),
          Stream.concat(own.keySet().stream(), reading.files().stream()).toList(),
          Stream.concat(
                  own.values().stream().flatMap(part -> Stream.ofNullable(part.version())),
                  reading.versions().stream())
              .toList(),
          reading.settings());
    }

    @Override
    public Set<String> read() {
      return columns.stream().map(Column::name).collect(Collectors.toSet());
    }

    @Override
    public long expectedBytes() {
      return (long) ((double) TextPart.bytesOf(parts) * TABLE_SHARE);
    }
  }

  private record Counted(DecodedKey reading, TextPart part) {}

  /** A part, whatever its version. */
  private record Place(String path, long block) {
    static Place of(TextPart part) {
      return new Place(part.file().path(), part.division() == null ? -1 : part.from());
    }
  }

  private static final class Count {
    /** The first that has parsed it after its last table. */
    private @Nullable JobId firstJob;

    /** Tasks that began earlier could not know of its last table. */
    private OptionalLong decodedNs = OptionalLong.empty();

    private List<Column> columns = List.of();
    private double tasksNs;
    private double patience = 1;
    private boolean ordered;

    /** Whether tasks have read further columns after its last table. */
    private boolean widens;
  }

  // Each version of a log has a count, and each task its own long options and columns.
  private final Interner<DecodedKey> readings = Interners.newWeakInterner();
  private final Interner<List<Column>> columnLists = Interners.newWeakInterner();

  private final LruCache<Counted, Count> counts = new LruCache<>(PARTS_MAX);
  private final LruCache<Place, Integer> tablesOfPlace = new LruCache<>(PARTS_MAX);

  /**
   * Counts the parts that a task has parsed.
   *
   * @param queue takes an order that is due, and returns false if it has no room
   */
  synchronized void count(
      TextShare share, List<TextPart> parsed, Reader reader, long taskNs, Predicate<Order> queue) {
    double byteNs = (double) taskNs / (double) Math.max(1, TextPart.bytesOf(parsed));
    List<Column> needed = share.scan().columns();
    DecodedKey reading = readings.intern(share.reading());
    // Thousands of parts share each list.
    var widened = new IdentityHashMap<List<Column>, List<Column>>();
    Map<TextPart, Count> due = new LinkedHashMap<>();
    for (TextPart part :
        parsed.stream().filter(each -> TextDecoder.takes(share.scan(), each)).toList()) {
      var counted = new Counted(reading, part);
      Count count = counts.get(counted).orElseGet(Count::new);
      var _ = counts.put(counted, count);
      if (count.ordered || reader.startNs - count.decodedNs.orElse(reader.startNs) < 0) {
        continue;
      }
      List<Column> columns =
          widened.computeIfAbsent(
              count.columns, old -> columnLists.intern(union(needed, Stream.of(old))));
      count.widens |= count.decodedNs.isPresent() && columns.size() > count.columns.size();
      count.columns = columns;
      count.tasksNs += byteNs * (double) part.bytes();
      count.firstJob = Objects.requireNonNullElse(count.firstJob, reader.job);
      if (count.widens || !reader.job.equals(count.firstJob)) {
        due.put(part, count);
      }
    }
    if (areWorthDecoding(due)) {
      boolean ordered =
          queue.test(
              new Order(
                  share,
                  List.copyOf(due.keySet()),
                  union(needed, widened.values().stream()),
                  due.values().stream().allMatch(count -> count.patience == 1),
                  reader));
      due.values().forEach(count -> count.ordered = ordered);
    }
  }

  /** The type of a key may change as a glob grows. The last task's then counts. */
  private static List<Column> union(List<Column> needed, Stream<List<Column>> others) {
    Map<String, Column> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    Stream.concat(needed.stream(), others.flatMap(List::stream))
        .forEach(column -> all.putIfAbsent(column.name(), column));
    return List.copyOf(all.values());
  }

  private boolean areWorthDecoding(Map<TextPart, Count> parts) {
    long bytes = 0;
    long doubted = 0;
    double tasksNs = 0;
    for (var each : parts.entrySet()) {
      TextPart part = each.getKey();
      Count count = each.getValue();
      bytes += part.bytes();
      doubted +=
          !count.widens && tablesOf(part) >= DecodingDemand.TRUSTED_TABLES ? part.bytes() : 0;
      tasksNs += count.tasksNs / count.patience;
    }
    return bytes > 0
        && DecodingDemand.isWorthDecoding(bytes, (double) doubted / (double) bytes, tasksNs);
  }

  private int tablesOf(TextPart part) {
    return tablesOfPlace.get(Place.of(part)).orElse(0);
  }

  /** Starts the counts anew, after an order has given a table. */
  synchronized void made(Order order) {
    restart(
        order.share.reading(),
        order.parts,
        (part, count) -> {
          count.decodedNs = OptionalLong.of(System.nanoTime());
          count.firstJob = null;
          var _ = tablesOfPlace.put(Place.of(part), tablesOf(part) + (count.widens ? 0 : 1));
        });
  }

  /** Starts longer counts, after an order has given no table or a table has failed. */
  synchronized void failed(DecodedKey reading, Collection<TextPart> parts) {
    restart(
        reading,
        parts,
        (_, count) -> {
          count.columns = List.of();
          count.patience =
              Math.min(DecodingDemand.PATIENCE_MAX, count.patience * DecodingDemand.BACKOFF);
        });
  }

  private void restart(
      DecodedKey reading, Collection<TextPart> parts, BiConsumer<TextPart, Count> change) {
    for (TextPart part : parts) {
      counts
          .get(new Counted(reading, part))
          .ifPresent(count -> {
            change.accept(part, count);
            count.ordered = false;
            count.widens = false;
            count.tasksNs = 0;
          });
    }
  }
}
