package io.mangonel.planner.stage;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.google.common.math.LongMath;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Bounds that hold all values of a column in a file or row group, except NULL. Dates and timestamps
 * count in microseconds since 1970.
 *
 * @param text the only value of a column of texts, or null
 */
@JsonFormat(shape = JsonFormat.Shape.ARRAY)
public record ValueSpan(long least, long greatest, @Nullable String text) {
  private static final long SECOND_MICROS = 1_000_000;

  private static final long DAY_MICROS = 86_400 * SECOND_MICROS;

  /** The types whose values have spans. */
  public enum Kind {
    INTEGER("U?(TINYINT|SMALLINT|INTEGER|BIGINT|HUGEINT)"),
    TIME("DATE|TIMESTAMP(_S|_MS|_NS| WITH TIME ZONE)?"),
    TEXT("VARCHAR");

    private final Pattern types;

    Kind(String types) {
      this.types = Pattern.compile(types);
    }

    public static Optional<Kind> of(String type) {
      for (Kind kind : values()) {
        if (kind.types.matcher(type).matches()) {
          return Optional.of(kind);
        }
      }
      return Optional.empty();
    }
  }

  public static ValueSpan of(long least, long greatest) {
    return new ValueSpan(least, greatest, null);
  }

  /** Returns the span of the numbers of both. */
  public ValueSpan and(ValueSpan other) {
    return of(Math.min(least, other.least), Math.max(greatest, other.greatest));
  }

  public static ValueSpan ofText(String text) {
    return new ValueSpan(0, 0, text);
  }

  public static ValueSpan ofDays(long first, long last) {
    return of(
        LongMath.saturatedMultiply(first, DAY_MICROS),
        LongMath.saturatedMultiply(last, DAY_MICROS));
  }

  /** Returns the span from the beginning of one second to the end of another. */
  public static ValueSpan ofSeconds(long first, long last) {
    return of(
        LongMath.saturatedMultiply(first, SECOND_MICROS),
        LongMath.saturatedAdd(LongMath.saturatedMultiply(last, SECOND_MICROS), SECOND_MICROS - 1));
  }
}
