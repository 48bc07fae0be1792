package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.BOOLEAN;

import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.JoinType;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Lets a task that reads all rows of a table keep those of its partition. All tasks of a stage have
 * the same SQL, so each gets its number as a row of an earlier stage.
 */
final class OwnPartition {

  private OwnPartition() {}

  /** Returns a row for each task, with its number. */
  static Located numbers(int tasks) {
    List<List<Expression>> rows =
        IntStream.range(0, tasks).mapToObj(task -> List.<Expression>of(Unsigned.of(task))).toList();
    return new Located(
        new Relation.Values(rows, List.of(Unsigned.TYPE)),
        new Distribution.Single(),
        Cardinality.unknown(tasks, 1));
  }

  /**
   * Returns exactly the rows that a shuffle by these keys would bring to a task, because they may
   * be joined with rows that were shuffled.
   *
   * @param own its row of the {@link #numbers}
   */
  static Relation of(Relation all, List<Expression> keys, int tasks, Relation own) {
    // DuckDB tests a condition against exactly one row as quickly as a filter, in a nested loop.
    // For an equality it would use a hash table, which doubles the time of a narrow scan.
    var least = AggregateCall.least(new Column(0, Unsigned.TYPE), null);
    var oneRow = Relation.Aggregate.plain(own, List.of(), List.of(least));
    var difference =
        new Expression.Call(
            "xor",
            List.of(Unsigned.taskOf(keys, tasks), new Column(all.types().size(), Unsigned.TYPE)),
            List.of(),
            true,
            Unsigned.TYPE);
    var isOwn =
        new Expression.Comparison(ComparisonOperator.EQUAL, difference, Unsigned.of(0), BOOLEAN);
    List<DataType> types = Stream.concat(all.types().stream(), Stream.of(Unsigned.TYPE)).toList();
    return new Relation.Project(
        new Relation.Join(all, oneRow, JoinType.INNER, List.of(), 0, isOwn, types),
        Columns.all(all.types()));
  }
}
