package io.mangonel.executor.task;

import com.google.common.collect.Range;
import io.mangonel.planner.stage.ValueSpan;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.Optional;

/**
 * A value of a dynamic filter or of a span, in DuckDB's order. It is a number or a text.
 *
 * @param bytes the text in UTF-8, with one character for each byte
 */
record FilterValue(long number, String bytes) implements Comparable<FilterValue> {
  private static final Comparator<FilterValue> ORDER =
      Comparator.comparingLong(FilterValue::number).thenComparing(FilterValue::bytes);

  static Range<FilterValue> within(ValueSpan span) {
    if (span.text() != null) {
      return Range.singleton(of(span.text()));
    }
    // The metadata of a table may be in disorder.
    return span.least() > span.greatest()
        ? Range.all()
        : Range.closed(new FilterValue(span.least(), ""), new FilterValue(span.greatest(), ""));
  }

  /** Returns the values between the ends in a row of a filter's query, if there are any. */
  static Optional<Range<FilterValue>> between(ResultSet row) throws SQLException {
    Object lower = row.getObject(1);
    Object upper = row.getObject(2);
    Range<FilterValue> from = lower == null ? Range.all() : Range.atLeast(of(lower));
    Range<FilterValue> to = upper == null ? Range.all() : Range.atMost(of(upper));
    return from.isConnected(to) ? Optional.of(from.intersection(to)) : Optional.empty();
  }

  /** A number beyond a long counts as the last one, which a span of such values has too. */
  private static FilterValue of(Object value) {
    if (value instanceof BigInteger number) {
      long last = number.signum() < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
      return new FilterValue(number.bitLength() < Long.SIZE ? number.longValue() : last, "");
    }
    byte[] text = ((String) value).getBytes(StandardCharsets.UTF_8);
    return new FilterValue(0, new String(text, StandardCharsets.ISO_8859_1));
  }

  @Override
  public int compareTo(FilterValue other) {
    return ORDER.compare(this, other);
  }
}
