package io.mangonel.planner.distribute;

import io.mangonel.planner.carrier.ColumnCarrier;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.HotKey;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.write.PartitionColumns;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Brings the rows of each partition of a COPY to one task. A task writes a file for each partition
 * that it has rows of, so every slot would otherwise add a small file to each. Which task writes a
 * row does not matter to the result.
 */
final class PartitionFiles {
  /** The CPU for making, syncing and publishing one more file. */
  private static final double FILE_NS = 1.2e6;

  /** With fewer, the busiest task would write far more than its share. */
  private static final int VALUES_PER_TASK_MIN = 4;

  /** A partition with this share of a task's rows is written by all tasks. */
  private static final double HOT_SHARE_OF_TASK = 0.25;

  /** Above this one task comes near the number of files that it can report. */
  private static final double FILES_OF_TASK_MAX = 3_000;

  /** Above this all tasks together do. */
  private static final double FILES_MAX = 100_000;

  /** A constant or a flag would not spread the rows of a frequent partition. */
  private static final double SPREADING_VALUES_MIN = 16;

  private static final double JOINED_FACTOR_MAX = 2;

  /** A key that each of several views recodes grows exponentially when it is written out. */
  private static final int KEY_NODES_MAX = 200;

  private PartitionFiles() {}

  /** Returns the rows of a statement in the tasks that are to write them. */
  static Located inTheirTasks(
      DistributeRequest request, Exchanges exchanges, CostModel cost, Located rows) {
    List<Integer> indexes = PartitionColumns.of(request.root());
    if (indexes.isEmpty()
        || !rows.isPartitioned()
        || rows.distribution() instanceof Distribution.Ordered
        || rows.distribution().isTogether(Set.copyOf(indexes))
        || rows.types().stream().anyMatch(type -> ColumnCarrier.of("c", type).isEmpty())) {
      return rows;
    }
    Expression key =
        Unsigned.hashModulo(
            indexes.stream().map(Columns.all(rows.types())::get).toList(), HotKey.FINGERPRINTS);
    Tables tables = request.tables();
    int tasks = cost.tasks();
    Relation.Project keys =
        inScan(key, request.relation())
            .filter(all -> sampleTellsOf(all, request, rows))
            .orElse(null);
    if (keys == null || !pays(tables.sampledValues().applyAsDouble(keys), cost, rows)) {
      return rows;
    }
    List<HotKey> hot = tables.hotKeys().apply(keys, HOT_SHARE_OF_TASK / tasks);
    Expression byKey = Unsigned.taskOf(List.of(key), tasks);
    List<Expression> others =
        SkewedJoin.spreading(rows, key).stream()
            .filter(other ->
                rows.estimate().distinct(Columns.read(other).first()) >= SPREADING_VALUES_MIN)
            .toList();
    boolean mayHaveMore = hot.size() == HotKey.KEYS_MAX && hot.getLast().share() * tasks > 1;
    if (mayHaveMore || (!hot.isEmpty() && others.isEmpty())) {
      return rows;
    }
    Expression task =
        hot.isEmpty()
            ? byKey
            : Formulas.choose(SkewedJoin.isAmong(key, hot), Unsigned.taskOf(others, tasks), byKey);
    return exchanges.partition(rows, new PartitionFunction.NamedTask(), List.of(task));
  }

  private static Optional<Relation.Project> inScan(Expression key, Relation relation) {
    if (nodes(key) > KEY_NODES_MAX) {
      return Optional.empty();
    }
    return relation instanceof Relation.Project(var input, var outputs)
        ? inScan(Columns.replace(key, column -> outputs.get(column.index())), input)
        : SkewedJoin.inScan(key, relation);
  }

  private static long nodes(Expression expression) {
    return 1 + Columns.children(expression).stream().mapToLong(PartitionFiles::nodes).sum();
  }

  /** Returns whether a sample of the keys shows the partitions that each task would write. */
  private static boolean sampleTellsOf(
      Relation.Project keys, DistributeRequest request, Located rows) {
    Tables tables = request.tables();
    TableSource table = tables.sources().get(keys.scans().getFirst().table());
    if (table == null || isClustered(keys, table)) {
      return false;
    }
    if (request.relation().joins() == 0) {
      return true;
    }
    // A join that drops or repeats many rows may leave most of them to a few partitions.
    double scanned = table.statistics().rows() * tables.selectivity().applyAsDouble(keys.input());
    double written = rows.estimate().rows();
    return written <= scanned * JOINED_FACTOR_MAX && scanned <= written * JOINED_FACTOR_MAX;
  }

  /** Each task has few of the days of a log, however many a sample shows. */
  private static boolean isClustered(Relation.Project keys, TableSource table) {
    return Columns.read(keys.expressions()).stream()
        .map(keys.scans().getFirst().columns()::get)
        .filter(Objects::nonNull)
        .anyMatch(table::isClusteredBy);
  }

  private static boolean pays(double sampledValues, CostModel cost, Located rows) {
    double values = Math.min(sampledValues, rows.estimate().rows());
    double files = Math.min(values * cost.tasks(), rows.estimate().rows());
    double shuffled = cost.writesFileForEachPartition() ? (double) cost.tasks() * cost.tasks() : 0;
    return values >= VALUES_PER_TASK_MIN * cost.tasks()
        && (values > FILES_OF_TASK_MAX
            || files > FILES_MAX
            || (files - values - shuffled) * FILE_NS > cost.hash(rows.estimate()));
  }
}
