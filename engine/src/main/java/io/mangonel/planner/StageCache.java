package io.mangonel.planner;

import io.mangonel.input.FilePin;
import io.mangonel.planner.bind.Binding.Bound;
import io.mangonel.planner.bind.Binding.SharedPlan;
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
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The stages of recent queries, which a dashboard asks again and again. Look-ups in a small table
 * share a {@link StageTemplate}. This class is thread-safe.
 */
final class StageCache {
  private static final long BYTES_MAX = PlannerLimits.planShare(32L << 20);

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
    Key(@Nullable String planJson, PlanRequest request, Bound bound, StageOutput root) {
      this(
          planJson,
          bound.columns(),
          new TreeMap<>(request.settings()),
          request.executors(),
          request.slots(),
          request.parted(),
          root);
    }
  }

  private record Kept<T>(Map<String, TableSource> tables, T value, long bytes, long madeNs) {}

  private final LruCache<Key, Kept<QueryPlan>> plans =
      new LruCache<>(PlannerLimits.CACHED_PLANS_MAX, BYTES_MAX, Kept::bytes);

  private final LruCache<Key, Kept<StageTemplate>> templates =
      new LruCache<>(PlannerLimits.CACHED_PLANS_MAX, BYTES_MAX / 4, Kept::bytes);

  /**
   * Returns the stages of a statement that was just bound, with its user's rights and its present
   * files.
   */
  Optional<QueryPlan> find(PlanRequest request, Bound bound, StageOutput root) {
    SharedPlan shared = bound.shared();
    Optional<QueryPlan> filled =
        shared == null
            ? Optional.empty()
            : current(templates, new Key(shared.json(), request, bound, root), bound)
                .flatMap(template -> template.filled(shared.keys()));
    return filled.or(() -> current(plans, new Key(bound.planJson(), request, bound, root), bound));
  }

  private static <T> Optional<T> current(LruCache<Key, Kept<T>> cache, Key key, Bound bound) {
    return cache
        .get(key)
        .filter(kept -> System.nanoTime() - kept.madeNs < AGE_NS_MAX)
        .filter(kept -> kept.tables.equals(bound.tables()))
        .map(Kept::value);
  }

  /**
   * Keeps the stages, unless they name files that were chosen after binding.
   *
   * @param smallForAnyKeys whether a look-up with other keys would be one small task, too
   */
  void keep(
      PlanRequest request,
      Bound bound,
      StageOutput root,
      QueryPlan plan,
      BooleanSupplier smallForAnyKeys) {
    long bytes = bytes(request, bound);
    if (bytes > BYTES_MAX / 4 || bound.shadows().stream().anyMatch(StageCache::isPruned)) {
      return;
    }
    plans.put(
        new Key(bound.planJson(), request, bound, root),
        new Kept<>(bound.tables(), plan, bytes, System.nanoTime()));
    SharedPlan shared = bound.shared();
    if (shared != null && smallForAnyKeys.getAsBoolean()) {
      var key = new Key(shared.json(), request, bound, root);
      List<FilePin> files =
          bound.tables().values().stream().flatMap(table -> table.pins().stream()).toList();
      current(templates, key, bound)
          .flatMap(template -> template.provenBy(plan, shared.keys()))
          .or(() -> StageTemplate.of(plan, files, shared.keys()))
          .ifPresent(template ->
              templates.put(key, new Kept<>(bound.tables(), template, bytes, System.nanoTime())));
    }
  }

  private static boolean isPruned(Shadow table) {
    return table.reading().snapshot() != null || !table.source().partitions().isEmpty();
  }

  private static long bytes(PlanRequest request, Bound bound) {
    long bytes = String.valueOf(bound.planJson()).length() * BYTES_PER_PLAN_CHARACTER;
    for (var setting : request.settings().entrySet()) {
      // A variable is in the key and in the stages' prelude.
      bytes += 2L * Character.BYTES * (setting.getKey().length() + setting.getValue().length());
    }
    for (Shadow table : bound.shadows()) {
      for (TableSource.SourceFile file : table.source().files()) {
        bytes += FILE_BYTES + file.rowGroups().size() * ROW_GROUP_BYTES;
      }
    }
    return bytes;
  }
}
