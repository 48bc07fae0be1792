package io.mangonel.planner.ir;

import static io.mangonel.planner.ir.Types.BOOLEAN;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bound expression over the columns of one relation, or of two (a join's: the left columns, then
 * the right ones). Functions and casts are those the binder chose: nothing is left to infer.
 */
public sealed interface Expression {
  DataType type();

  /** Returns whether two evaluations on the same row give the same value. */
  default boolean isStable() {
    return !(this instanceof Call call && !call.stable())
        && Columns.children(this).stream().allMatch(Expression::isStable);
  }

  /** Column {@code index} of the relation below, counted from 0. */
  record Column(int index, DataType type) implements Expression {}

  /** A literal, as the SQL that makes exactly this value of exactly this type. */
  record Constant(String sql, DataType type) implements Expression {}

  /**
   * @param origin null for a cast that the planner added. It is only for error messages: casts from
   *     different places are equal
   */
  record Cast(Expression operand, boolean tryCast, DataType type, @Nullable Origin origin)
      implements Expression {
    public Cast(Expression operand, boolean tryCast, DataType type) {
      this(operand, tryCast, type, null);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Cast cast
          && tryCast == cast.tryCast
          && type.equals(cast.type)
          && operand.equals(cast.operand);
    }

    @Override
    public int hashCode() {
      return Objects.hash(operand, tryCast, type);
    }
  }

  /**
   * The place of a cast in the text that DuckDB planned.
   *
   * @param startBytes negative when DuckDB does not tell it
   * @param column the user's name of the operand; empty when the operand is no column
   */
  record Origin(int startBytes, int lengthBytes, String column) {}

  record Case(List<When> whens, Expression otherwise, DataType type) implements Expression {
    public Case {
      whens = List.copyOf(whens);
    }

    /** Returns the value where the condition holds, and NULL elsewhere. */
    public static Case orNull(Expression condition, Expression value) {
      var none = new Constant("CAST(NULL AS " + value.type().sql() + ")", value.type());
      return new Case(List.of(new When(condition, value)), none, value.type());
    }
  }

  record When(Expression condition, Expression result) {}

  /** AND or OR of two or more. */
  record Conjunction(boolean and, List<Expression> operands, DataType type) implements Expression {
    public Conjunction {
      operands = List.copyOf(operands);
    }

    /** Returns the parts of a condition that must all hold. */
    public static Stream<Expression> conjuncts(Expression condition) {
      return condition instanceof Conjunction all && all.and
          ? all.operands.stream().flatMap(Conjunction::conjuncts)
          : Stream.of(condition);
    }
  }

  record Comparison(ComparisonOperator operator, Expression left, Expression right, DataType type)
      implements Expression {
    /** Returns the same condition, turned around if its left side is a constant. */
    public Comparison constantLast() {
      return left instanceof Constant
          ? new Comparison(operator.turned(), /* left= */ right, /* right= */ left, type)
          : this;
    }
  }

  record Between(
      Expression operand,
      Expression lower,
      boolean lowerInclusive,
      Expression upper,
      boolean upperInclusive,
      DataType type)
      implements Expression {}

  /** NOT, IS NULL, IN and the like. */
  record Operation(Operator operator, List<Expression> operands, DataType type)
      implements Expression {
    public Operation {
      operands = List.copyOf(operands);
    }

    public static Operation isNotNull(Expression value) {
      return new Operation(Operator.IS_NOT_NULL, List.of(value), BOOLEAN);
    }
  }

  /**
   * A scalar function or a symbolic operator of that name.
   *
   * @param name the name in DuckDB's catalogue, such as {@code substring} or {@code +}
   * @param argumentNames a name for each argument of functions like {@code struct_pack}, and
   *     otherwise empty
   * @param stable whether two evaluations on the same row give the same value
   */
  record Call(
      String name,
      List<Expression> arguments,
      List<String> argumentNames,
      boolean stable,
      DataType type)
      implements Expression {
    public Call {
      arguments = List.copyOf(arguments);
      argumentNames = List.copyOf(argumentNames);
    }
  }

  /**
   * A function of a list's elements, only as an argument of a {@link Call}. Its body is evaluated
   * for each element, and may read the columns of the row.
   *
   * @param first the number of its first parameter, which is above those of the lambdas in its body
   */
  record Lambda(int first, int parameters, Expression body) implements Expression {
    @Override
    public DataType type() {
      return body.type();
    }
  }

  /** A parameter of the nearest {@link Lambda} that has one of this number. */
  record Parameter(int index, DataType type) implements Expression {}

  /** {@code unnest(x)}, only in {@link Relation.Unnest}. */
  record UnnestCall(Expression operand, DataType type) implements Expression {}

  /**
   * A column of a table function that is called for each row. A {@link Relation.Unnest} has all
   * columns of one such call, in their order, and nothing else.
   *
   * @param positions whether the call is WITH ORDINALITY
   * @param padded whether a row for which the call gives nothing stays, with NULLs
   */
  record TableColumn(
      String function, List<Expression> arguments, boolean positions, boolean padded, DataType type)
      implements Expression {}

  /**
   * An aggregate function, only in {@link Relation.Aggregate}.
   *
   * @param arguments the arguments, already cast to {@code argumentTypes}
   * @param order its own ORDER BY; empty for none
   * @param exportState whether it gives its state, to be combined and finalised elsewhere, instead
   *     of its value
   */
  record AggregateCall(
      String name,
      List<Expression> arguments,
      List<DataType> argumentTypes,
      boolean distinct,
      @Nullable Expression filter,
      List<SortKey> order,
      boolean exportState,
      DataType type)
      implements Expression {
    public AggregateCall {
      arguments = List.copyOf(arguments);
      argumentTypes = List.copyOf(argumentTypes);
      order = List.copyOf(order);
    }

    /** Returns the smallest value, which is the same in every attempt. */
    public static AggregateCall least(Expression value, @Nullable Expression filter) {
      return new AggregateCall(
          "min",
          List.of(value),
          List.of(value.type()),
          false,
          filter,
          List.of(),
          false,
          value.type());
    }

    /**
     * Returns the arguments without the casts that DuckDB has added to those that are sort keys. It
     * accepts a DISTINCT aggregate only if its sort keys are among its arguments.
     */
    public List<Expression> argumentsAsSorted() {
      List<Expression> keys = order.stream().map(SortKey::expression).toList();
      return arguments.stream()
          .map(argument ->
              argument instanceof Cast cast
                      && !keys.contains(cast)
                      && keys.contains(cast.operand())
                      && !arguments.contains(cast.operand())
                  ? cast.operand()
                  : argument)
          .toList();
    }
  }

  /**
   * A window function, only in {@link Relation.Window}.
   *
   * @param name the aggregate's or window function's name as SQL writes it
   * @param frame the frame clause as SQL, with its own constants; empty for the default frame
   */
  record WindowCall(
      String name,
      List<Expression> arguments,
      boolean distinct,
      boolean ignoreNulls,
      @Nullable Expression filter,
      List<SortKey> argumentOrder,
      List<Expression> partitionBy,
      List<SortKey> orderBy,
      WindowFrame frame,
      DataType type)
      implements Expression {
    public WindowCall {
      arguments = List.copyOf(arguments);
      argumentOrder = List.copyOf(argumentOrder);
      partitionBy = List.copyOf(partitionBy);
      orderBy = List.copyOf(orderBy);
    }

    /** Returns another function over the same partitions and order, with the default frame. */
    public WindowCall sibling(String function, List<Expression> values, DataType result) {
      return new WindowCall(
          function,
          values,
          false,
          false,
          null,
          List.of(),
          partitionBy,
          orderBy,
          WindowFrame.DEFAULT,
          result);
    }

    /** Returns the same call in another order and frame. */
    public WindowCall over(List<SortKey> order, WindowFrame rows) {
      return new WindowCall(
          name,
          arguments,
          distinct,
          ignoreNulls,
          filter,
          argumentOrder,
          partitionBy,
          order,
          rows,
          type);
    }

    /** Returns another function with the same filter, frame and treatment of NULLs. */
    public WindowCall calling(String function, List<Expression> values, DataType result) {
      return new WindowCall(
          function,
          values,
          distinct,
          ignoreNulls,
          filter,
          argumentOrder,
          partitionBy,
          orderBy,
          frame,
          result);
    }
  }

  /**
   * @param unit ROWS, RANGE or GROUPS; empty when the default frame applies
   */
  record WindowFrame(String unit, FrameBound start, FrameBound end, String exclude) {
    public static final WindowFrame DEFAULT =
        new WindowFrame(
            "",
            new FrameBound("UNBOUNDED PRECEDING", null),
            new FrameBound("CURRENT ROW", null),
            "");

    /** All rows of the partition. */
    public static final WindowFrame ALL =
        new WindowFrame("ROWS", DEFAULT.start, new FrameBound("UNBOUNDED FOLLOWING", null), "");
  }

  /**
   * @param offset null unless {@code keyword} is PRECEDING or FOLLOWING
   */
  record FrameBound(String keyword, @Nullable Expression offset) {}

  record SortKey(Expression expression, boolean descending, boolean nullsFirst) {
    /** Returns the text after the key, such as {@code ASC NULLS LAST}. */
    public String direction() {
      return (descending ? "DESC" : "ASC") + (nullsFirst ? " NULLS FIRST" : " NULLS LAST");
    }
  }

  enum ComparisonOperator {
    EQUAL("="),
    NOT_EQUAL("<>"),
    LESS("<"),
    GREATER(">"),
    LESS_OR_EQUAL("<="),
    GREATER_OR_EQUAL(">="),
    NOT_DISTINCT("IS NOT DISTINCT FROM"),
    DISTINCT("IS DISTINCT FROM");

    private final String sql;

    ComparisonOperator(String sql) {
      this.sql = sql;
    }

    public String sql() {
      return sql;
    }

    ComparisonOperator turned() {
      return switch (this) {
        case LESS -> GREATER;
        case GREATER -> LESS;
        case LESS_OR_EQUAL -> GREATER_OR_EQUAL;
        case GREATER_OR_EQUAL -> LESS_OR_EQUAL;
        case EQUAL, NOT_EQUAL, NOT_DISTINCT, DISTINCT -> this;
      };
    }
  }

  enum Operator {
    NOT,
    IS_NULL,
    IS_NOT_NULL,
    IN,
    NOT_IN,
    COALESCE,
    TRY
  }
}
