package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.JoinCondition;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The keys by which later operators want an operator's rows divided. An operator that shuffles by
 * some of its own keys is as correct as with all of them, and may spare those operators a shuffle.
 * The keys are only advice, so a wrong one costs time and never changes an answer.
 */
final class LaterKeys {
  private final IdentityHashMap<Relation, List<Integer>> advice = new IdentityHashMap<>();

  /** The definitions of common relations. The first reader of each decides for all. */
  private final Map<Integer, Relation> unread = new HashMap<>();

  private final Map<Integer, List<Integer>> ofCommons = new HashMap<>();

  private LaterKeys() {}

  static LaterKeys none() {
    return new LaterKeys();
  }

  static LaterKeys of(Relation statement) {
    var keys = new LaterKeys();
    var _ = keys.pass(statement, List.of());
    return keys;
  }

  boolean isEmpty() {
    return advice.isEmpty();
  }

  /** Returns the output columns by which the operator should shuffle, or none if it is free. */
  List<Integer> advisedFor(Relation operator) {
    return advice.getOrDefault(operator, List.of());
  }

  /**
   * Passes a wish down.
   *
   * @param wanted columns of the relation, in the order of the hash function's arguments
   * @return those of them that the operators below have agreed on, or all if none had a say
   */
  private List<Integer> pass(Relation relation, List<Integer> wanted) {
    return switch (relation) {
      case Relation.Filter filter -> pass(filter.input(), wanted);
      case Relation.Project(var input, var expressions) -> through(expressions, input, wanted);
      case Relation.Aggregate aggregate when aggregate.isPlain() -> {
        List<Expression> groups = aggregate.groups();
        yield shuffling(
            aggregate,
            indexes(Columns.all(aggregate.types().subList(0, groups.size()))),
            wanted,
            own -> through(groups, aggregate.input(), own));
      }
      case Relation.Window window ->
          shuffling(
              window,
              indexes(WindowDistribution.commonPartition(window.calls())),
              wanted,
              own -> pass(window.input(), own));
      case Relation.Distinct(var input, var on, var _) when on.isEmpty() ->
          shuffling(relation, all(relation), wanted, own -> pass(input, own));
      case Relation.SetOperation union when union.kind() == Relation.SetKind.UNION && union.all() ->
          passToAll(union, wanted);
      case Relation.SetOperation operation ->
          shuffling(operation, all(operation), wanted, own -> passToAll(operation, own));
      case Relation.Join join -> join(join, wanted);
      case Relation.Common common -> {
        unread.put(common.id(), common.definition());
        yield pass(common.input(), wanted);
      }
      case Relation.CommonReference(int id, var _) -> {
        Relation definition = unread.remove(id);
        if (definition != null) {
          ofCommons.put(id, pass(definition, wanted));
        }
        yield narrowed(wanted, ofCommons.getOrDefault(id, List.of()));
      }
      case Relation.Aggregate _,
          Relation.Distinct _,
          Relation.Scan _,
          Relation.Input _,
          Relation.Values _,
          Relation.Series _,
          Relation.Recursive _,
          Relation.Sort _,
          Relation.TopN _,
          Relation.Limit _,
          Relation.Unnest _,
          Relation.Sample _ -> {
        relation.inputs().forEach(input -> pass(input, List.of()));
        yield wanted;
      }
    };
  }

  /** Advises an operator that needs rows of equal {@code keys} together. */
  private List<Integer> shuffling(
      Relation operator,
      List<Integer> keys,
      List<Integer> wanted,
      UnaryOperator<List<Integer>> toInput) {
    List<Integer> shared = wanted.stream().filter(keys::contains).toList();
    List<Integer> agreed = toInput.apply(shared.isEmpty() ? keys : shared);
    if (shared.isEmpty()) {
      return wanted;
    }
    advice.put(operator, agreed);
    return agreed;
  }

  /** Passes a wish to the input columns that some expressions name. */
  private List<Integer> through(List<Expression> outputs, Relation input, List<Integer> wanted) {
    List<Integer> agreed = pass(input, indexes(wanted.stream().map(outputs::get).toList()));
    return narrowed(
        wanted,
        wanted.stream()
            .filter(i -> outputs.get(i) instanceof Column(int at, var _) && agreed.contains(at))
            .toList());
  }

  private List<Integer> passToAll(Relation.SetOperation operation, List<Integer> wanted) {
    List<Integer> agreed = wanted;
    for (Relation input : operation.inputs()) {
      agreed = pass(input, agreed);
    }
    return agreed;
  }

  /** The right side follows what the left side agrees on. */
  private List<Integer> join(Relation.Join join, List<Integer> wanted) {
    int rightFrom = join.joinType().keepsLeft() ? join.left().types().size() : 0;
    List<Pair> pairs = JoinDistribution.keys(join).stream().flatMap(LaterKeys::ofColumns).toList();
    List<Pair> shared =
        wanted.stream()
            .flatMap(i -> pairs.stream().filter(pair -> pair.has(i, join, rightFrom)).limit(1))
            .distinct()
            .toList();
    List<Pair> own = shared.isEmpty() ? pairs : shared;
    List<Integer> left = pass(join.left(), own.stream().map(Pair::left).distinct().toList());
    List<Pair> agreed =
        left.stream().flatMap(i -> own.stream().filter(pair -> pair.left == i).limit(1)).toList();
    var _ = pass(join.right(), agreed.stream().map(Pair::right).distinct().toList());
    return narrowed(
        wanted,
        wanted.stream()
            .filter(i -> agreed.stream().anyMatch(pair -> pair.has(i, join, rightFrom)))
            .toList());
  }

  /** A column of each side of a join, which must be equal. */
  private record Pair(int left, int right) {
    boolean has(int output, Relation.Join join, int rightFrom) {
      return (join.joinType().keepsLeft() && output == left)
          || (join.joinType().keepsRight() && output == rightFrom + right);
    }
  }

  private static Stream<Pair> ofColumns(JoinCondition condition) {
    return condition.left() instanceof Column(int left, var _)
            && condition.right() instanceof Column(int right, var _)
        ? Stream.of(new Pair(left, right))
        : Stream.empty();
  }

  /** Returns the wanted columns that are among {@code some}, or all of them if none is. */
  private static List<Integer> narrowed(List<Integer> wanted, List<Integer> some) {
    List<Integer> both = wanted.stream().filter(some::contains).toList();
    return both.isEmpty() ? wanted : both;
  }

  private static List<Integer> all(Relation relation) {
    return indexes(Columns.all(relation.types()));
  }

  /** Returns the positions of those expressions that are columns. */
  static List<Integer> indexes(Collection<Expression> expressions) {
    return expressions.stream()
        .filter(Column.class::isInstance)
        .map(column -> ((Column) column).index())
        .distinct()
        .toList();
  }
}
