package io.mangonel.web;

import java.io.IOException;
import java.math.BigDecimal;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Finds a HUGEINT of 39 digits. Arrow carries it as a decimal of 38, and DuckDB would write it
 * unchecked into a file that other readers refuse or misread.
 */
final class LongDecimals {
  private static final int DIGITS_MAX = 38;

  /** A value has more digits than its type. */
  static final class FoundException extends IOException {
    private static final long serialVersionUID = 1;

    private FoundException(BigDecimal value) {
      super(value + " has more than " + DIGITS_MAX + " digits");
    }
  }

  private LongDecimals() {}

  static void refuse(VectorSchemaRoot batch) throws FoundException {
    for (FieldVector column : batch.getFieldVectors()) {
      refuse(column);
    }
  }

  private static void refuse(FieldVector vector) throws FoundException {
    if (vector instanceof DecimalVector decimals
        && decimals.getPrecision() == DIGITS_MAX
        && decimals.getScale() == 0) {
      for (int i = 0; i < decimals.getValueCount(); i++) {
        BigDecimal value = decimals.getObject(i);
        if (value != null && value.precision() > DIGITS_MAX) {
          throw new FoundException(value);
        }
      }
    }
    for (FieldVector child : vector.getChildrenFromFields()) {
      refuse(child);
    }
  }
}
