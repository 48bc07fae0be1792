package io.mangonel.planner.ir;

import com.google.common.primitives.Longs;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.SortKey;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bound relational operator. Columns are positions: {@link #types} gives their types, and
 * expressions refer to the columns of the inputs by index. A projection on top of an operator is a
 * {@link Project} of its own: no operator carries a projection map.
 */
public sealed interface Relation {
  /** The types of its columns, in order. */
  List<DataType> types();

  List<Relation> inputs();

  /**
   * Rows of a table of the planning database.
   *
   * @param table its name there; {@code planner.source} knows which files it stands for
   * @param columns the names of its columns, in order. Null stands for DuckDB's pseudo column,
   *     which is read when only the number of rows matters
   * @param filters conditions over the given columns, all of which must hold
   */
  record Scan(
      String table, List<@Nullable String> columns, List<DataType> types, List<Expression> filters)
      implements Relation {
    @Override
    public List<Relation> inputs() {
      return List.of();
    }
  }

  /**
   * Rows that the executor defines under a name with columns {@code c0, c1, ...}: the output of
   * another stage. Within the step of a {@link Recursive}, it stands for an input or the previous
   * round.
   */
  record Input(String name, List<DataType> types) implements Relation {
    @Override
    public List<Relation> inputs() {
      return List.of();
    }
  }

  /**
   * Literal rows. No rows: an empty relation. DuckDB's dummy scan is one row of one NULL that
   * nobody reads.
   */
  record Values(List<List<Expression>> rows, List<DataType> types) implements Relation {
    @Override
    public List<Relation> inputs() {
      return List.of();
    }
  }

  /**
   * The values of {@code range}, {@code generate_series} or {@code unnest} for constant arguments.
   *
   * @param rows an estimate of their number
   */
  record Series(String function, List<Expression> arguments, DataType type, double rows)
      implements Relation {
    @Override
    public List<DataType> types() {
      return List.of(type);
    }

    @Override
    public List<Relation> inputs() {
      return List.of();
    }
  }

  record Filter(Relation input, List<Expression> conditions) implements Relation {
    @Override
    public List<DataType> types() {
      return input.types();
    }

    @Override
    public List<Relation> inputs() {
      return List.of(input);
    }
  }

  record Project(Relation input, List<Expression> expressions) implements Relation {
    @Override
    public List<DataType> types() {
      return expressions.stream().map(Expression::type).toList();
    }

    @Override
    public List<Relation> inputs() {
      return List.of(input);
    }
  }

  /**
   * Columns: the groups, the aggregates, then one BIGINT per grouping function.
   *
   * @param groupingSets indexes into {@code groups}; exactly one set with all groups is a plain
   *     GROUP BY
   * @param groupingFunctions the arguments of each {@code grouping(...)}, as indexes into {@code
   *     groups}
   */
  record Aggregate(
      Relation input,
      List<Expression> groups,
      List<List<Integer>> groupingSets,
      List<AggregateCall> aggregates,
      List<List<Integer>> groupingFunctions,
      List<DataType> types)
      implements Relation {
    /** Returns a GROUP BY without grouping sets. */
    public static Aggregate plain(
        Relation input, List<Expression> groups, List<AggregateCall> calls) {
      return new Aggregate(
          input,
          groups,
          List.of(IntStream.range(0, groups.size()).boxed().toList()),
          calls,
          List.of(),
          Stream.concat(groups.stream(), calls.stream()).map(Expression::type).toList());
    }

    /** Returns whether it has one grouping set, of all its groups. */
    public boolean isPlain() {
      return groupingFunctions.isEmpty()
          && groupingSets.size() == 1
          && Set.copyOf(groupingSets.getFirst()).size() == groups.size();
    }

    @Override
    public List<Relation> inputs() {
      return List.of(input);
    }
  }

  /**
   * Columns: INNER, LEFT, RIGHT, FULL, SINGLE: left then right; SEMI, ANTI: left; RIGHT_SEMI,
   * RIGHT_ANTI: right; MARK: left, then one BOOLEAN.
   *
   * @param conditions the conditions that must all hold; a cross product has none
   * @param correlated the number of leading conditions of a MARK join that correlate; the rest are
   *     NULL-aware comparisons
   * @param residual a further condition over left then right columns, or null
   */
  record Join(
      Relation left,
      Relation right,
      JoinType joinType,
      List<JoinCondition> conditions,
      int correlated,
      @Nullable Expression residual,
      List<DataType> types)
      implements Relation {
    @Override
    public List<Relation> inputs() {
      return List.of(left, right);
    }

    /** Returns the same join of other sides, which must have the same columns. */
    public Join over(Relation newLeft, Relation newRight) {
      return new Join(newLeft, newRight, joinType, conditions, correlated, residual, types);
    }
  }

  /**
   * @param left an expression over the left columns; {@code right} is over the right columns,
   *     counted from 0
   */
  record JoinCondition(ComparisonOperator operator, Expression left, Expression right) {
    /** Returns the same condition for a join whose sides have changed places. */
    public JoinCondition turned() {
      return new JoinCondition(operator.turned(), /* left= */ right, /* right= */ left);
    }
  }

  enum JoinType {
    INNER,
    LEFT,
    RIGHT,
    FULL,
    SINGLE,
    SEMI,
    ANTI,
    RIGHT_SEMI,
    RIGHT_ANTI,
    MARK,
    ASOF,
    ASOF_LEFT,
    POSITIONAL;

    /** Whether the join's columns begin with the left side's. */
    public boolean keepsLeft() {
      return this != RIGHT_SEMI && this != RIGHT_ANTI;
    }

    /** Whether the right side's columns are among the join's. */
    public boolean keepsRight() {
      return this != SEMI && this != ANTI && this != MARK;
    }
  }

  record Sort(Relation input, List<SortKey> keys) implements Relation {
    @Override
    public List<DataType> types() {
      return input.types();
    }

    @Override
    public List<Relation> inputs() {
      return List.of(input);
    }
  }

  record TopN(Relation input, List<SortKey> keys, long limit, long offset) implements Relation {
    @Override
    public List<DataType> types() {
      return input.types();
    }

    @Override
    public List<Relation> inputs() {
      return List.of(input);
    }
  }

  /**
   * @param limit the SQL of a number or a percentage, or null
   */
  record Limit(Relation input, @Nullable String limit, @Nullable String offset)
      implements Relation {
    /** Returns how many rows of its input it needs, the skipped ones included, if that is known. */
    public OptionalLong needed() {
      Long kept = limit == null ? null : Longs.tryParse(limit);
      Long skipped = Longs.tryParse(offset == null ? "0" : offset);
      return kept == null || skipped == null || kept > Long.MAX_VALUE - skipped
          ? OptionalLong.empty()
          : OptionalLong.of(kept + skipped);
    }

    @Override
    public List<DataType> types() {
      return input.types();
    }

    @Override
    public List<Relation> inputs() {
      return List.of(input);
    }
  }

  /**
   * @param on the expressions of DISTINCT ON; empty for DISTINCT over all columns
   */
  record Distinct(Relation input, List<Expression> on, List<SortKey> order) implements Relation {
    @Override
    public List<DataType> types() {
      return input.types();
    }

    @Override
    public List<Relation> inputs() {
      return List.of(input);
    }
  }

  /** The input's columns, then one per call. */
  record Window(Relation input, List<Expression.WindowCall> calls) implements Relation {
    @Override
    public List<DataType> types() {
      return Lists.concat(input.types(), calls.stream().map(Expression::type).toList());
    }

    @Override
    public List<Relation> inputs() {
      return List.of(input);
    }
  }

  /** The input's columns, then one per call. */
  record Unnest(Relation input, List<Expression> calls) implements Relation {
    /** Returns whether it calls a table function, which DuckDB joins to the rows in no order. */
    public boolean isLateralJoin() {
      return calls.getFirst() instanceof Expression.TableColumn;
    }

    @Override
    public List<DataType> types() {
      return Lists.concat(input.types(), calls.stream().map(Expression::type).toList());
    }

    @Override
    public List<Relation> inputs() {
      return List.of(input);
    }
  }

  record SetOperation(SetKind kind, boolean all, List<Relation> inputs, List<DataType> types)
      implements Relation {}

  enum SetKind {
    UNION,
    EXCEPT,
    INTERSECT
  }

  /**
   * How a sample is drawn.
   *
   * @param method system, bernoulli or reservoir
   * @param amount a number of rows, or a percentage
   */
  record Draw(String method, String amount, boolean percentage, OptionalLong seed) {
    /** Returns the text after USING SAMPLE. */
    public String sql() {
      return method
          + "("
          + amount
          + (percentage ? "%)" : " ROWS)")
          + (seed.isPresent() ? " REPEATABLE (" + seed.getAsLong() + ")" : "");
    }
  }

  record Sample(Relation input, Draw draw) implements Relation {
    @Override
    public List<DataType> types() {
      return input.types();
    }

    @Override
    public List<Relation> inputs() {
      return List.of(input);
    }
  }

  /** A common sub-plan, computed once and read by {@link CommonReference}s in {@code input}. */
  record Common(int id, Relation definition, Relation input) implements Relation {
    @Override
    public List<DataType> types() {
      return input.types();
    }

    @Override
    public List<Relation> inputs() {
      return List.of(definition, input);
    }
  }

  record CommonReference(int id, List<DataType> types) implements Relation {
    @Override
    public List<Relation> inputs() {
      return List.of();
    }
  }

  /**
   * A recursive query. {@link Recursions} makes it, and gives its whole step back.
   *
   * @param all whether it keeps duplicates
   * @param step the operators that depend on the previous round. It is no input, so no rewrite sees
   *     it
   * @param inputs the first rows, then the relations that the step reads again in every round
   */
  record Recursive(boolean all, Relation step, List<Relation> inputs) implements Relation {
    @Override
    public List<DataType> types() {
      return step.types();
    }
  }

  /** Returns whether it, or an operator below it, passes the test. */
  default boolean has(Predicate<Relation> test) {
    return test.test(this) || inputs().stream().anyMatch(input -> input.has(test));
  }

  /** Returns all scans in this relation, from left to right. */
  default List<Scan> scans() {
    List<Scan> scans = new ArrayList<>();
    collectScans(this, scans);
    return scans;
  }

  /** Returns whether it has a scan of a table. */
  default boolean reads(String table) {
    return has(operator -> operator instanceof Scan scan && scan.table().equals(table));
  }

  private static void collectScans(Relation relation, List<Scan> scans) {
    if (relation instanceof Scan scan) {
      scans.add(scan);
    }
    relation.inputs().forEach(input -> collectScans(input, scans));
  }

  /** Returns the relation below all filters and projections. */
  default Relation source() {
    return this instanceof Filter || this instanceof Project ? inputs().getFirst().source() : this;
  }

  /** Returns the relation below all filters. */
  default Relation unfiltered() {
    return this instanceof Filter filter ? filter.input().unfiltered() : this;
  }

  /** Returns the relation below all projections. */
  default Relation unprojected() {
    return this instanceof Project project ? project.input().unprojected() : this;
  }

  /** Returns whether it only projects all rows of a table. */
  default boolean isWholeTable() {
    return unprojected() instanceof Scan scan && scan.filters().isEmpty();
  }

  /** Returns the number of joins in it. */
  default int joins() {
    return (this instanceof Join ? 1 : 0) + inputs().stream().mapToInt(Relation::joins).sum();
  }

  /** Returns the highest id of its common relations, or 0. */
  default int lastCommonId() {
    return inputs().stream()
        .mapToInt(Relation::lastCommonId)
        .reduce(this instanceof Common common ? common.id() : 0, Math::max);
  }

  /** Returns whether it has a sort. */
  default boolean sorts() {
    return has(Sort.class::isInstance);
  }

  /** Returns whether it has a window, or a DISTINCT of rows or in an aggregate. */
  default boolean hasWindowOrDistinct() {
    return this instanceof Window
        || this instanceof Distinct
        || (this instanceof Aggregate aggregate
            && aggregate.aggregates().stream().anyMatch(AggregateCall::distinct))
        || inputs().stream().anyMatch(Relation::hasWindowOrDistinct);
  }

  /** Returns whether it has a join, or an aggregate with groups. */
  default boolean joinsOrGroups() {
    return this instanceof Join
        || (this instanceof Aggregate aggregate && !aggregate.groups().isEmpty())
        || inputs().stream().anyMatch(Relation::joinsOrGroups);
  }
}
