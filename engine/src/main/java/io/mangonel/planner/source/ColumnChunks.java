package io.mangonel.planner.source;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.math.LongMath;
import io.mangonel.input.Copies;
import io.mangonel.input.FilePin;
import io.mangonel.input.ParquetCopies;
import io.mangonel.input.ParquetCopies.Span;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.planner.parquet.BloomFilters;
import io.mangonel.planner.parquet.ParquetChunk;
import io.mangonel.planner.parquet.ParquetLayout;
import io.mangonel.planner.parquet.ParquetLayout.Group;
import io.mangonel.planner.stage.ScanDemand;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.WantedValues;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the chunks of Parquet objects that DuckDB is expected to read. The expectation decides
 * only what is fetched: if it is wrong, DuckDB fails on a hole, and the caller fetches more.
 */
public final class ColumnChunks {
  /** Its key is random, so that nobody can make a demand pass for another. */
  private static final HashFunction DIGEST =
      Hashing.sipHash24(new SecureRandom().nextLong(), new SecureRandom().nextLong());

  /**
   * What is read of one file.
   *
   * @param columns their names in lower case
   * @param rows null for all
   * @param filters as in {@link ScanDemand}
   */
  public record Demand(
      FilePin file,
      Set<String> columns,
      StageInput.@Nullable RowRange rows,
      List<List<WantedValues>> filters) {
    /** All row groups that have some of these rows are read. */
    public Demand(FilePin file, Set<String> columns, StageInput.@Nullable RowRange rows) {
      this(file, columns, rows, ScanDemand.UNFILTERED);
    }

    /** Each copy remembers its demands by this, because their columns and values may be many. */
    long digest() {
      Hasher hasher = DIGEST.newHasher().putInt(columns.size());
      columns.forEach(column -> put(hasher, column));
      hasher.putLong(rows == null ? -1 : rows.first()).putLong(rows == null ? -1 : rows.last());
      for (List<WantedValues> scan : filters) {
        hasher.putInt(scan.size());
        for (WantedValues wanted : scan) {
          put(hasher, wanted.column());
          hasher.putBoolean(wanted.text()).putBoolean(wanted.nulls());
          hasher.putInt(wanted.intervals().size());
          for (WantedValues.Between interval : wanted.intervals()) {
            put(hasher, interval.from());
            put(hasher, interval.to());
          }
        }
      }
      return hasher.hash().asLong();
    }

    private static void put(Hasher hasher, WantedValues.@Nullable Edge edge) {
      hasher.putBoolean(edge != null);
      if (edge != null) {
        put(hasher.putBoolean(edge.included()), edge.value());
      }
    }

    private static void put(Hasher hasher, String text) {
      hasher.putInt(text.length()).putUnencodedChars(text);
    }
  }

  private ColumnChunks() {}

  /**
   * Returns the paths of the files' copies.
   *
   * @param bytesMax more than this is not fetched for one demand, so reading it will fail
   */
  public static Map<FilePin, String> fetch(Copies copies, List<Demand> demands, long bytesMax)
      throws IOException {
    var parquet = new ParquetCopies(copies);
    Map<FilePin, String> sparse = parquet.withFooters(demands.stream().map(Demand::file).toList());
    Map<FilePin, String> paths = new ConcurrentHashMap<>(sparse);
    List<Demand> open = new ArrayList<>();
    for (Demand demand : demands) {
      if (!demand.columns.isEmpty() && !parquet.has(demand.file, demand.digest())) {
        open.add(demand);
      }
    }
    ParallelCalls.each(
        open,
        ParquetCopies.FILES_AT_ONCE,
        demand -> {
          Path copy = Path.of(Objects.requireNonNull(sparse.get(demand.file)));
          var layout = ParquetLayout.read(copy);
          if (layout.isEmpty()) {
            // DuckDB reads some footers that tell nothing here about the places of the chunks.
            if (demand.file.bytes() <= bytesMax) {
              paths.put(demand.file, copies.of(demand.file, Copies.Extent.WHOLE));
            }
            return;
          }
          Predicate<Group> read = group -> !demand.filters.stream().allMatch(group::excludes);
          if (hasTellingBlooms(demand, layout.get())) {
            // The Bloom filters alone do not meet the demand, so they go under another digest.
            parquet.fetch(demand.file, spans(demand, layout.get(), _ -> false), ~demand.digest());
            var blooms = new BloomFilters(copy);
            read =
                group ->
                    !demand.filters.stream()
                        .allMatch(scan -> group.excludes(scan) || blooms.exclude(group, scan));
          }
          List<Span> spans = spans(demand, layout.get(), read);
          if (spans.stream().mapToLong(span -> span.end() - span.start()).sum() <= bytesMax) {
            parquet.fetch(demand.file, spans, demand.digest());
          }
        });
    return paths;
  }

  /** Returns whether Bloom filters may rule out a row group that its bounds do not. */
  private static boolean hasTellingBlooms(Demand demand, ParquetLayout layout) {
    return layout.groups().stream()
        .anyMatch(group ->
            demand.filters.stream()
                .anyMatch(scan -> !group.excludes(scan) && BloomFilters.mayExclude(group, scan)));
  }

  /** A span reaches to the next start, because old writers gave their chunks too small a size. */
  private static List<Span> spans(Demand demand, ParquetLayout layout, Predicate<Group> mayMatch) {
    NavigableSet<Long> starts = new TreeSet<>();
    for (Group group : layout.groups()) {
      group.chunks().forEach(chunk -> Collections.addAll(starts, chunk.start(), chunk.bloom()));
    }
    SortedSet<Long> wanted = new TreeSet<>();
    long end = 0;
    for (Group group : layout.groups()) {
      end += group.rows();
      boolean read =
          (demand.rows == null
                  || (demand.rows.first() < end && demand.rows.last() >= end - group.rows()))
              && mayMatch.test(group);
      for (ParquetChunk chunk : group.chunks()) {
        if (demand.columns.contains(chunk.column().name().toLowerCase(Locale.ROOT))) {
          // DuckDB probes the Bloom filters of row groups that it goes on to skip, too.
          wanted.add(chunk.bloom());
          if (read) {
            wanted.addAll(
                starts.subSet(chunk.start(), LongMath.saturatedAdd(chunk.start(), chunk.bytes())));
          }
        }
      }
    }
    wanted.remove(0L);
    return wanted.stream()
        .map(start ->
            new Span(start, Objects.requireNonNullElse(starts.higher(start), demand.file.bytes())))
        .toList();
  }
}
