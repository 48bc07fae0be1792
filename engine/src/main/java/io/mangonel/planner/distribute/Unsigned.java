package io.mangonel.planner.distribute;

import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Constant;
import java.util.List;

/** Expressions of the type that hashes have. */
final class Unsigned {
  static final DataType TYPE = new DataType.Simple("UBIGINT");

  private Unsigned() {}

  static Constant of(long number) {
    return new Constant("CAST('" + number + "' AS UBIGINT)", TYPE);
  }

  static Expression hashModulo(List<Expression> values, long modulus) {
    var hash = new Expression.Call("hash", values, List.of(), true, TYPE);
    return new Expression.Call("%", List.of(hash, of(modulus)), List.of(), true, TYPE);
  }
}
