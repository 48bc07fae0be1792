package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.UBIGINT;

import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Constant;
import java.util.List;

/** Expressions of the type that hashes have. */
final class Unsigned {
  static final DataType TYPE = UBIGINT;

  private Unsigned() {}

  static Constant of(long number) {
    return new Constant("CAST('" + number + "' AS UBIGINT)", TYPE);
  }

  static Expression hashModulo(List<Expression> values, long modulus) {
    return remainder(call("hash", values), modulus);
  }

  /**
   * Returns the number of the task that has the rows of these keys. DuckDB takes the slots of its
   * hash tables and Bloom filters from the low bits of the keys' hash. A task whose keys agreed in
   * those bits would crowd a few slots, so the hash is hashed again.
   */
  static Expression taskOf(List<Expression> keys, int tasks) {
    return hashModulo(List.of(call("hash", keys)), tasks);
  }

  /** A division takes several times as long as the hashing, so a mask replaces it where it can. */
  private static Expression remainder(Expression hash, long modulus) {
    boolean masks = Long.bitCount(modulus) == 1;
    // A bare number takes the type of the hash.
    var number = new Constant(Long.toString(masks ? modulus - 1 : modulus), TYPE);
    return call(masks ? "&" : "%", List.of(hash, number));
  }

  private static Expression call(String name, List<Expression> arguments) {
    return new Expression.Call(name, arguments, List.of(), true, TYPE);
  }
}
