package io.mangonel.planner;

import io.mangonel.planner.bind.Binding.Bound;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.source.ShadowTables.Shadow;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageOutput;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The stages of recent queries, which a dashboard asks again and again. This class is thread-safe.
 */
final class StageCache {
  private static final long BYTES_MAX = 32L << 20;

  /** A plan may have been made while a sample could not be read. */
  private static final long AGE_NS_MAX = TimeUnit.MINUTES.toNanos(5);

  /** Estimates of the heap that an entry holds on to. */
  private static final long FILE_BYTES = 1_024;

  private static final long ROW_GROUP_BYTES = 128;
  private static final long BYTES_PER_PLAN_CHARACTER = 2;

  /** All that stages depend on, apart from the tables, which would take long to hash. */
  private record Key(
      @Nullable String planJson,
      List<StageInput.Column> columns,
      SortedMap<String, String> settings,
      int executors,
      int slots,
      boolean parted,
      StageOutput root) {
    Key(PlanRequest request, Bound bound, StageOutput root) {
      this(
          bound.planJson(),
          bound.columns(),
          new TreeMap<>(request.settings()),
          request.executors(),
          request.slots(),
          request.parted(),
          root);
    }
  }

  private record Kept(Map<String, TableSource> tables, QueryPlan plan, long bytes, long madeNs) {}

  private final LruCache<Key, Kept> plans =
      new LruCache<>(PlannerLimits.CACHED_PLANS_MAX, BYTES_MAX, Kept::bytes);

  /**
   * Returns the stages of a statement that was just bound, with its user's rights and its present
   * files.
   */
  Optional<QueryPlan> find(PlanRequest request, Bound bound, StageOutput root) {
    return plans
        .get(new Key(request, bound, root))
        .filter(kept -> System.nanoTime() - kept.madeNs < AGE_NS_MAX)
        .filter(kept -> kept.tables.equals(bound.tables()))
        .map(Kept::plan);
  }

  /** Keeps the stages, unless they name files that were chosen after binding. */
  void keep(PlanRequest request, Bound bound, StageOutput root, QueryPlan plan) {
    long bytes = String.valueOf(bound.planJson()).length() * BYTES_PER_PLAN_CHARACTER;
    for (var setting : request.settings().entrySet()) {
      // A variable is in the key and in the stages' prelude.
      bytes += 2L * Character.BYTES * (setting.getKey().length() + setting.getValue().length());
    }
    for (Shadow table : bound.shadows()) {
      if (table.reading().snapshot() != null || !table.source().partitions().isEmpty()) {
        return;
      }
      for (TableSource.SourceFile file : table.source().files()) {
        bytes += FILE_BYTES + file.rowGroups().size() * ROW_GROUP_BYTES;
      }
    }
    if (bytes <= BYTES_MAX / 4) {
      plans.put(
          new Key(request, bound, root), new Kept(bound.tables(), plan, bytes, System.nanoTime()));
    }
  }
}
