package io.mangonel.planner.read;

import static io.mangonel.planner.ir.Types.BIGINT;

import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * What a lateral join adds to each row: the elements of a list, or the rows of a table function.
 */
sealed interface LateralRows {
  Expression ONE = new Expression.Constant("CAST(1 AS BIGINT)", BIGINT);

  /**
   * Returns the rows with further columns.
   *
   * @param arguments columns of the rows
   * @param padded whether a row that gets nothing stays, with NULLs
   */
  Relation.Unnest appended(Relation rows, List<Expression> arguments, boolean padded);

  /** Returns the condition that a row is not a padded one. */
  Expression found(List<Expression> arguments, List<Expression> appended);

  /** The element of a list and, if wanted, its position. */
  record Elements(boolean positions) implements LateralRows {
    @Override
    public Relation.Unnest appended(Relation rows, List<Expression> arguments, boolean padded) {
      Expression list = arguments.getFirst();
      DataType element =
          switch (list.type()) {
            case DataType.ListOf(var type) -> type;
            case DataType.ArrayOf(var type, var _) -> type;
            default -> throw new UnsupportedPlan("unnest of " + list.type().sql());
          };
      List<Expression> calls = new ArrayList<>(List.of(new Expression.UnnestCall(list, element)));
      if (positions) {
        calls.add(countTo(length(list)));
      }
      // Shorter lists are filled up with NULL, so a further list of one element pads.
      if (padded) {
        calls.add(countTo(ONE));
      }
      return new Relation.Unnest(rows, calls);
    }

    @Override
    public Expression found(List<Expression> arguments, List<Expression> appended) {
      return ExpressionReader.compare(
          Expression.ComparisonOperator.GREATER_OR_EQUAL, length(arguments.getFirst()), ONE);
    }

    private static Expression countTo(Expression last) {
      return new Expression.UnnestCall(
          new Expression.Call(
              "generate_series", List.of(ONE, last), List.of(), true, new DataType.ListOf(BIGINT)),
          BIGINT);
    }

    private static Expression length(Expression list) {
      return new Expression.Call("len", List.of(list), List.of(), true, BIGINT);
    }
  }

  /**
   * The columns of a table function.
   *
   * @param positions whether the last one is that of WITH ORDINALITY
   */
  record OfFunction(String name, List<DataType> types, boolean positions) implements LateralRows {
    /**
     * The functions whose rows depend only on their arguments, each with a column that is never
     * NULL.
     */
    static final Map<String, Integer> KNOWN =
        Map.of("range", 0, "generate_series", 0, "json_each", 4, "json_tree", 4);

    @Override
    public Relation.Unnest appended(Relation rows, List<Expression> arguments, boolean padded) {
      return new Relation.Unnest(
          rows,
          types.stream()
              .<Expression>map(
                  type -> new Expression.TableColumn(name, arguments, positions, padded, type))
              .toList());
    }

    @Override
    public Expression found(List<Expression> arguments, List<Expression> appended) {
      return Expression.Operation.isNotNull(appended.get(Objects.requireNonNull(KNOWN.get(name))));
    }
  }
}
