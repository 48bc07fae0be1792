package io.mangonel.web;

import java.io.IOException;
import java.math.BigDecimal;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.IntervalMonthDayNanoVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Finds values that DuckDB would write unchecked into a Parquet file that cannot hold them. Arrow
 * carries a HUGEINT of 39 digits as a decimal of 38, and Parquet has intervals of whole
 * milliseconds.
 */
final class ParquetMisfits {
  private static final int DIGITS_MAX = 38;
  private static final long NANOS_PER_MS = 1_000_000;

  /** A value does not fit. */
  static final class FoundException extends IOException {
    private static final long serialVersionUID = 1;

    private FoundException(String message) {
      super(message);
    }
  }

  private ParquetMisfits() {}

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
          throw new FoundException(value + " has more than " + DIGITS_MAX + " digits");
        }
      }
    }
    if (vector instanceof IntervalMonthDayNanoVector intervals) {
      for (int i = 0; i < intervals.getValueCount(); i++) {
        long nanos =
            intervals.isNull(i)
                ? 0
                : IntervalMonthDayNanoVector.getNanoseconds(intervals.getDataBuffer(), i);
        if (nanos % NANOS_PER_MS != 0) {
          throw new FoundException("an interval has microseconds");
        }
      }
    }
    for (FieldVector child : vector.getChildrenFromFields()) {
      refuse(child);
    }
  }
}
