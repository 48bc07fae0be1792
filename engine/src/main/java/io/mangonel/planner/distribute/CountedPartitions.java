package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BIGINT;
import static io.mangonel.planner.ir.Types.HUGEINT;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.print.SqlPrinter;
import io.mangonel.planner.source.ListedPartitions;
import io.mangonel.planner.table.PartitionRows.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Answers counts, extremes and different values from the metadata of an Iceberg or Delta table, if
 * they read no other columns than those of its partitions. One row stands for each partition.
 */
public final class CountedPartitions {
  /** Each is a row of constants in a stage's SQL, for each scan that it stands in for. */
  private static final int PARTITIONS_MAX = 5_000;

  private static final String COUNT = "count_star";

  private final String table;
  private final Supplier<ListedPartitions> listed;
  private int partitionsLeft = PARTITIONS_MAX;
  private boolean used;

  public CountedPartitions(String table, Supplier<ListedPartitions> listed) {
    this.table = table;
    this.listed = listed;
  }

  /** Returns whether the metadata has taken the place of any scan. */
  public boolean areUsed() {
    return used;
  }

  public Relation in(Relation relation) {
    Optional<Relation> counted =
        switch (relation) {
          case Relation.Aggregate groups
              when Determinism.areStable(groups.groups())
                  && groups.aggregates().stream().allMatch(CountedPartitions::needsOnlyCounts) ->
              weighted(groups, groups.input()).map(rows -> summed(groups, rows));
          case Relation.Distinct(var input, var on, var order) when on.isEmpty() ->
              weighted(relation, input)
                  .map(rows -> new Relation.Project(rows, Columns.all(input.types())))
                  .map(rows -> new Relation.Distinct(rows, on, order));
          case Relation _ -> Optional.empty();
        };
    return counted.orElseGet(() -> Inputs.replaced(relation, this::in));
  }

  private static boolean needsOnlyCounts(AggregateCall call) {
    boolean byCounts =
        switch (call.name()) {
          case COUNT -> true;
          case "min", "max" -> call.arguments().size() == 1;
          case "count" -> call.distinct();
          default -> false;
        };
    return byCounts && call.isStable() && !call.exportState();
  }

  /** The constants of a row policy's hidden partitions might be computed ahead of its barrier. */
  private Optional<Relation> weighted(Relation operator, Relation input) {
    return input.source() instanceof Relation.Scan scan
            && scan.table().equals(table)
            && !SqlPrinter.hasBarrier(operator)
            && Determinism.isDeterministic(input)
        ? weighted(input)
        : Optional.empty();
  }

  /** Returns the different rows, with a last column that says how often each occurs. */
  private Optional<Relation> weighted(Relation rows) {
    return switch (rows) {
      case Relation.Filter(var input, var conditions) ->
          weighted(input).map(below -> new Relation.Filter(below, conditions));
      case Relation.Project(var input, var outputs) ->
          weighted(input)
              .map(below ->
                  new Relation.Project(below, Lists.concat(outputs, List.of(weight(below)))));
      case Relation.Scan scan ->
          values(scan)
              .map(
                  all -> scan.filters().isEmpty() ? all : new Relation.Filter(all, scan.filters()));
      case Relation _ -> Optional.empty();
    };
  }

  private Optional<Relation> values(Relation.Scan scan) {
    List<Integer> named =
        IntStream.range(0, scan.columns().size())
            .filter(column -> scan.columns().get(column) != null)
            .boxed()
            .toList();
    List<Partition> partitions =
        listed.get().rows().areCounted() ? listed.get().by(scan, named).orElse(null) : null;
    if (partitions == null || partitions.size() > partitionsLeft) {
      return Optional.empty();
    }
    partitionsLeft -= partitions.size();
    used = true;
    return Optional.of(
        new Relation.Values(
            partitions.stream()
                .filter(partition -> partition.rows() > 0)
                .map(partition -> row(scan.types(), named, partition))
                .toList(),
            Lists.concat(scan.types(), List.of(BIGINT))));
  }

  private static List<Expression> row(
      List<DataType> types, List<Integer> named, Partition partition) {
    List<Expression> row = new ArrayList<>();
    for (int column = 0; column < types.size(); column++) {
      int place = named.indexOf(column);
      row.add(
          ListedPartitions.constant(
              place < 0 ? null : partition.values().get(place), types.get(column)));
    }
    row.add(Formulas.number(partition.rows()));
    return row;
  }

  private static Expression weight(Relation weighted) {
    return Columns.all(weighted.types()).getLast();
  }

  private static Relation summed(Relation.Aggregate groups, Relation weighted) {
    List<AggregateCall> calls = new ArrayList<>(groups.aggregates());
    List<DataType> types = new ArrayList<>(groups.types());
    List<Expression> outputs = new ArrayList<>(Columns.all(types));
    for (int i = 0; i < calls.size(); i++) {
      if (calls.get(i).name().equals(COUNT)) {
        int column = groups.groups().size() + i;
        List<Expression> weight = List.of(weight(weighted));
        calls.set(
            i,
            new AggregateCall(
                "sum",
                weight,
                List.of(BIGINT),
                false,
                calls.get(i).filter(),
                List.of(),
                false,
                HUGEINT));
        types.set(column, HUGEINT);
        Expression sum = Formulas.cast(new Expression.Column(column, HUGEINT), BIGINT);
        outputs.set(column, Formulas.coalesce(sum, Formulas.number(0)));
      }
    }
    return new Relation.Project(
        new Relation.Aggregate(
            weighted,
            groups.groups(),
            groups.groupingSets(),
            calls,
            groups.groupingFunctions(),
            types),
        outputs);
  }
}
