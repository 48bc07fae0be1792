package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.DOUBLE;
import static io.mangonel.planner.ir.Types.INTEGER;
import static io.mangonel.planner.ir.Types.UBIGINT;
import static io.mangonel.planner.ir.Types.VARCHAR;

import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Call;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Sql;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The expressions that divide the order of a sort into one range for each task.
 *
 * <p>A row's place is DuckDB's own sort key of its keys and its lot, so places compare as the sort
 * does. The lot is a hash of the row. It spreads rows with equal keys, and the lowest lots are a
 * sample that is the same in every attempt (rule T7). The sample's quantiles bound the ranges.
 *
 * @param lot over the columns of the sort's input, like the keys
 * @param splitsTies false if places leave the lot out, which then only draws the sample
 */
record SortRanges(List<SortKey> keys, Expression lot, boolean splitsTies, int tasks) {
  static final DataType TASK = INTEGER;

  private static final DataType BLOB = new DataType.Simple("BLOB");

  /** The types beside the exact ones that ORDER BY compares as they are, without a collation. */
  private static final Set<String> PLAIN =
      Set.of(
          "VARCHAR",
          "BLOB",
          "FLOAT",
          "DOUBLE",
          "HUGEINT",
          "UHUGEINT",
          "TIME",
          "TIMESTAMP_S",
          "TIMESTAMP_MS",
          "TIMESTAMP_NS",
          "TIMESTAMP WITH TIME ZONE",
          "TIMESTAMPTZ_NS");

  /** Ranges then differ by about 3 %. */
  private static final int SAMPLED_ROWS_PER_TASK = 1_000;

  /** Each task sends this many candidates to one task. */
  private static final int SAMPLED_ROWS_MAX = 20_000;

  /** A filter drops the other lots, because DuckDB is slow with so large a limit over all rows. */
  private static final double CANDIDATES_PER_SAMPLED_ROW = 8;

  /** A million rows then give a good sample, however many more were estimated. */
  private static final double CANDIDATES_SHARE_MIN = 0.01;

  /** Estimates of values may be this much too high, and lots still tell the rows apart. */
  private static final double COMBINATIONS_PER_ROW = 100;

  SortRanges {
    keys = List.copyOf(keys);
  }

  /** Returns whether the places of the rows are certain to follow the sort. */
  static boolean canDivide(Relation.Sort sort) {
    return sort.keys().stream()
        .map(SortKey::expression)
        .allMatch(key -> key instanceof Column && isPlain(key.type()));
  }

  static SortRanges of(Relation.Sort sort, Estimate rows, int tasks) {
    return new SortRanges(sort.keys(), lot(sort, rows), true, tasks);
  }

  /**
   * Returns ranges that keep rows of equal keys together. A window's few columns may repeat often,
   * so that the lowest hashes would be copies of one row. The lots are random instead, and attempts
   * differ.
   */
  static SortRanges ofWindow(List<SortKey> keys, int tasks) {
    return new SortRanges(keys, Formulas.RANDOM, false, tasks);
  }

  static boolean isPlain(DataType type) {
    return Arithmetic.isExact(type) || PLAIN.contains(type.sql());
  }

  /** Hashes the keys, and as few further columns as tell the rows apart, because all are read. */
  private static Expression lot(Relation.Sort sort, Estimate rows) {
    Set<Integer> hashed = Columns.read(sort.keys().stream().map(SortKey::expression).toList());
    List<DataType> types = sort.types();
    List<Integer> others =
        IntStream.range(0, types.size())
            .filter(column -> !hashed.contains(column) && isPlain(types.get(column)))
            .boxed()
            .sorted(
                Comparator.<Integer, Boolean>comparing(column -> types.get(column).equals(VARCHAR))
                    .thenComparingDouble(column -> -rows.distinct(column)))
            .toList();
    double combinations = hashed.stream().mapToDouble(rows::distinct).max().orElse(1);
    for (int column : others) {
      if (combinations < rows.rows() * COMBINATIONS_PER_ROW) {
        hashed.add(column);
        combinations *= rows.distinct(column);
      }
    }
    return call("hash", hashed.stream().map(Columns.all(types)::get).toList(), UBIGINT);
  }

  /** Returns the lot and the keys of the rows with the lowest lots. */
  Relation.TopN sample(Relation rows, double estimatedRows) {
    List<Expression> values = new ArrayList<>(List.of(lot));
    keys.forEach(key -> values.add(key.expression()));
    Relation lots = new Relation.Project(rows, values);
    int wanted = Math.min(SAMPLED_ROWS_MAX, SAMPLED_ROWS_PER_TASK * tasks);
    double share =
        Math.max(CANDIDATES_SHARE_MIN, CANDIDATES_PER_SAMPLED_ROW * wanted / estimatedRows);
    if (share < 1) {
      double bound = lot.type().equals(UBIGINT) ? Math.scalb(share, Long.SIZE) : share;
      var highest = new Constant("CAST('" + bound + "' AS " + lot.type().sql() + ")", lot.type());
      // The keys may fail on the rows that the statement's own filters drop.
      Expression drawn = Barrier.over(new Column(0, lot.type()));
      lots =
          new Relation.Filter(
              lots, List.of(Formulas.compare(drawn, Expression.ComparisonOperator.LESS, highest)));
    }
    return new Relation.TopN(
        lots,
        Columns.all(lots.types()).stream().map(value -> new SortKey(value, false, false)).toList(),
        wanted,
        0);
  }

  /**
   * Returns one row with the first place of each range but the first, or NULLs without a sample.
   */
  Relation bounds(Relation sample) {
    List<Expression> values = Columns.all(sample.types());
    String shares =
        IntStream.range(1, tasks)
            .mapToObj(task -> Double.toString((double) task / tasks))
            .collect(Collectors.joining(", ", "CAST([", "] AS DOUBLE[])"));
    List<Expression> arguments =
        List.of(
            place(values.subList(1, values.size()), values.getFirst()),
            new Constant(shares, new DataType.ListOf(DOUBLE)));
    var all = new Column(0, new DataType.ListOf(BLOB));
    var quantiles = Formulas.aggregate("quantile_disc", arguments, all.type());
    return new Relation.Project(
        new Relation.Aggregate(
            sample,
            List.of(),
            List.of(List.of()),
            List.of(quantiles),
            List.of(),
            List.of(all.type())),
        IntStream.range(1, tasks)
            .mapToObj(task -> call("list_extract", List.of(all, number(task)), BLOB))
            .toList());
  }

  /** Returns a row's place. */
  Expression place() {
    return place(keys.stream().map(SortKey::expression).toList(), lot);
  }

  /** With the lot's nine bytes the key is always a BLOB. A shorter one would be a BIGINT. */
  private Expression place(List<Expression> values, Expression ofLot) {
    List<Expression> arguments = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      arguments.addAll(List.of(values.get(i), text(keys.get(i).direction())));
    }
    // The sample has only low lots, which would bound equal keys unevenly.
    Expression tie = splitsTies ? call("hash", List.of(ofLot), UBIGINT) : Unsigned.of(0);
    arguments.addAll(List.of(tie, text(new SortKey(tie, false, false).direction())));
    return call("create_sort_key", arguments, BLOB);
  }

  /**
   * Returns the number of the task whose range has a place.
   *
   * @param place the column that has it, which those of {@link #bounds} follow
   */
  Expression task(int place) {
    return task(place, 0, tasks - 1);
  }

  private Expression task(int place, int first, int last) {
    if (first == last) {
      return number(first);
    }
    int middle = (first + last + 1) / 2;
    Expression isLater =
        Formulas.compare(
            new Column(place, BLOB),
            Expression.ComparisonOperator.GREATER_OR_EQUAL,
            new Column(place + middle, BLOB));
    return Formulas.choose(isLater, task(place, middle, last), task(place, first, middle - 1));
  }

  private static Expression call(String name, List<Expression> arguments, DataType type) {
    return new Call(name, arguments, List.of(), true, type);
  }

  private static Constant number(int value) {
    return new Constant(Integer.toString(value), TASK);
  }

  private static Constant text(String value) {
    return new Constant(Sql.literal(value), VARCHAR);
  }
}
