package io.mangonel.postgres.value;

import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.postgres.frame.PgBuffer;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;

/**
 * PostgreSQL's binary numeric, whose digits have the base 10,000, and its text of floating-point
 * numbers.
 */
final class PgNumbers {
  private static final int NEGATIVE = 0x4000;
  private static final int GROUPS_MAX = 100;
  private static final int SCALE_MAX = 8 * GROUPS_MAX;

  private PgNumbers() {}

  static void write(BigDecimal number, PgBuffer out) {
    int fractionGroups = Math.ceilDiv(number.scale(), 4);
    String digits = number.abs().movePointRight(4 * fractionGroups).toPlainString();
    digits = "0".repeat(Math.floorMod(-digits.length(), 4)) + digits;
    int groups = digits.length() / 4;
    int weight = groups - fractionGroups - 1;
    while (groups > 0 && digits.startsWith("0000", 4 * groups - 4)) {
      groups--;
    }
    out.int16(groups)
        .int16(groups == 0 ? 0 : weight)
        .int16(number.signum() < 0 ? NEGATIVE : 0)
        .int16(number.scale());
    for (int i = 0; i < groups; i++) {
      out.int16(Integer.parseInt(digits, 4 * i, 4 * i + 4, 10));
    }
  }

  static String read(ByteBuffer in) {
    int groups = in.getShort();
    int weight = in.getShort();
    int sign = in.getShort();
    int scale = in.getShort();
    if ((sign != 0 && sign != NEGATIVE)
        || groups > GROUPS_MAX
        || Math.abs(weight) > GROUPS_MAX
        || scale < 0
        || scale > SCALE_MAX) {
      throw new PgException(
          SqlState.OUT_OF_RANGE, "a numeric is finite and has at most 38 digits: send a double");
    }
    BigDecimal number = BigDecimal.ZERO;
    for (int i = 0; i < groups; i++) {
      number = number.add(BigDecimal.valueOf(in.getShort(), 4 * (i - weight)));
    }
    return (sign == 0 ? number : number.negate())
        .setScale(scale, RoundingMode.DOWN)
        .toPlainString();
  }

  /**
   * @param shortest the number as Java writes it
   * @param plainDigits from this many digits before the point on, an exponent is written
   */
  static void floating(String shortest, int plainDigits, PgBuffer out) {
    if (shortest.indexOf('E') < 0 && shortest.indexOf('.') <= plainDigits) {
      out.text(shortest).truncate(out.size() - (shortest.endsWith(".0") ? 2 : 0));
      return;
    }
    BigDecimal digits = new BigDecimal(shortest).stripTrailingZeros();
    int exponent = digits.precision() - digits.scale() - 1;
    if (exponent >= -4 && exponent < plainDigits) {
      out.text(digits.toPlainString());
    } else {
      out.text(digits.scaleByPowerOfTen(-exponent).toPlainString())
          .text(exponent < 0 ? "e" : "e+")
          .digits(exponent, 2);
    }
  }

  /**
   * Writes a double. Most have a few decimal places, and below 16 digits those are its shortest
   * form.
   */
  static void floating(double value, PgBuffer out) {
    double size = Math.abs(value);
    long scaled = Math.round(size * 10_000);
    if (scaled == 0 || size >= 1e10 || (double) scaled / 10_000 != size) {
      floating(Double.toString(value), 15, out);
      return;
    }
    (value < 0 ? out.put('-') : out).digits(scaled / 10_000, 1).fraction(scaled % 10_000, 4);
  }
}
