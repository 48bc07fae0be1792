package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the random keys of joins columns of their sides. Such a key is drawn once for a row, and
 * not by every task that has a copy of the row.
 */
final class RandomKeys {
  private RandomKeys() {}

  static Relation drawnAhead(Relation original) {
    Relation rows = Inputs.replaced(original, RandomKeys::drawnAhead);
    return rows instanceof Join join && !Determinism.hasStableKeys(join) ? byColumns(join) : rows;
  }

  private static Relation byColumns(Join join) {
    var left = new Side(join.left());
    var right = new Side(join.right());
    List<JoinCondition> keys = new ArrayList<>();
    for (JoinCondition key : join.conditions()) {
      keys.add(new JoinCondition(key.operator(), left.drawn(key.left()), right.drawn(key.right())));
    }
    List<DataType> types = new ArrayList<>();
    List<Expression> shown = new ArrayList<>();
    if (join.joinType().keepsLeft()) {
      left.appendTo(types, shown);
    }
    if (join.joinType().keepsRight()) {
      right.appendTo(types, shown);
    }
    for (DataType mark : join.types().subList(shown.size(), join.types().size())) {
      shown.add(new Expression.Column(types.size(), mark));
      types.add(mark);
    }
    Expression residual = join.residual();
    if (residual != null) {
      int added = left.columns.size() - left.width();
      residual = Columns.remap(residual, column -> column < left.width() ? column : column + added);
    }
    return new Relation.Project(
        new Join(
            left.rows(), right.rows(), join.joinType(), keys, join.correlated(), residual, types),
        shown);
  }

  /**
   * @param columns those of the input, followed by the keys that were drawn
   */
  private record Side(Relation input, List<Expression> columns) {
    Side(Relation input) {
      this(input, new ArrayList<>(Columns.all(input.types())));
    }

    int width() {
      return input.types().size();
    }

    Expression drawn(Expression key) {
      if (key.isStable()) {
        return key;
      }
      columns.add(key);
      return new Expression.Column(columns.size() - 1, key.type());
    }

    Relation rows() {
      return columns.size() == width() ? input : new Relation.Project(input, List.copyOf(columns));
    }

    void appendTo(List<DataType> types, List<Expression> shown) {
      for (int i = 0; i < width(); i++) {
        shown.add(new Expression.Column(types.size() + i, columns.get(i).type()));
      }
      columns.forEach(column -> types.add(column.type()));
    }
  }
}
