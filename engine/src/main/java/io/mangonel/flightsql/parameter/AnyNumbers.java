package io.mangonel.flightsql.parameter;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.types.FloatingPointPrecision;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;

/**
 * Parameters that take integers and fractions. Arrow's JDBC driver sends both only as doubles. It
 * also sends the field's metadata back, which tells such a value from a double that a program has
 * chosen.
 */
public final class AnyNumbers {
  private static final String MARK = "mangonel:any_number";

  /** Every decimal of so many digits survives as a double. */
  private static final int DIGITS_MAX = 15;

  /** A product of decimals has the places of both, and soon overflows with more. */
  private static final int PLACES_MAX = 4;

  private AnyNumbers() {}

  public static Field field(String name) {
    var type = new ArrowType.FloatingPoint(FloatingPointPrecision.DOUBLE);
    return new Field(name, new FieldType(true, type, null, Map.of(MARK, "true")), List.of());
  }

  public static boolean areIn(FieldVector vector) {
    return vector instanceof Float8Vector && vector.getField().getMetadata().containsKey(MARK);
  }

  /**
   * Returns a value as SQL: an integer, a decimal such as a price, or a double.
   *
   * @param integerType the type that the statement takes for an integer
   * @throws UnsupportedParameterException if it may be a long that has lost digits
   */
  public static String literal(FieldVector vector, int row, String integerType) {
    if (vector.isNull(row)) {
      return "CAST(NULL AS " + integerType + ")";
    }
    double value = ((Float8Vector) vector).get(row);
    if (Math.abs(value) == 0x1p63) {
      // Programs send the ends of a long's range for "no limit".
      return "CAST(" + (long) value + " AS BIGINT)";
    }
    if (Double.isNaN(value) || Math.abs(value) > 0x1p63) {
      return ArrowLiterals.of(vector, row);
    }
    if (Math.abs(value) >= 0x1p53) {
      throw new UnsupportedParameterException(
          "a number as large as " + value + " may have lost digits; write ?::BIGINT or ?::DOUBLE");
    }
    BigDecimal number = BigDecimal.valueOf(value).stripTrailingZeros();
    if (number.scale() <= 0) {
      return "CAST(" + number.toPlainString() + " AS " + integerType + ")";
    }
    return number.scale() <= PLACES_MAX && number.precision() <= DIGITS_MAX
        ? "(" + number.toPlainString() + ")"
        : ArrowLiterals.of(vector, row);
  }
}
