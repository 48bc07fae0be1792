package io.mangonel.planner.prune;

import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Types;
import io.mangonel.planner.table.TableValues;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An expression that differs little from a column, if both are read as times of UTC. A difference
 * that is not zero is never quite reached.
 *
 * @param earlier by how much it may be earlier than the column
 * @param later by how much it may be later
 */
public record NearTime(Column column, Duration earlier, Duration later) {
  private static final String DATE = "DATE";

  private static final Set<String> TIMES = Set.of(DATE, "TIMESTAMP", TableValues.ZONED);
  private static final Set<String> UTC = Set.of("UTC", "Etc/UTC", "GMT");
  private static final String CALENDAR = "Calendar";
  private static final String GREGORIAN = "gregorian";

  /** No zone is or was this far from UTC. */
  private static final Duration OFFSET_MAX = Duration.ofDays(1);

  /**
   * Returns how far a session's clock may be from UTC. It is empty for another calendar, which has
   * other years.
   *
   * @param settings by DuckDB's names
   */
  public static Optional<Duration> offsetMax(Map<String, String> settings) {
    return offsetMax(
        settings.getOrDefault(CALENDAR, GREGORIAN).equals(GREGORIAN),
        UTC.contains(settings.getOrDefault(SessionSettings.TIME_ZONE, "")));
  }

  /** Returns the same for the settings in a stage's prelude. */
  public static Optional<Duration> offsetMax(List<String> prelude) {
    return offsetMax(
        prelude.contains(SessionSettings.setStatement(CALENDAR, GREGORIAN))
            || prelude.stream().noneMatch(statement -> statement.contains(CALENDAR)),
        UTC.stream()
            .map(zone -> SessionSettings.setStatement(SessionSettings.TIME_ZONE, zone))
            .anyMatch(prelude::contains));
  }

  private static Optional<Duration> offsetMax(boolean gregorian, boolean utc) {
    return gregorian ? Optional.of(utc ? Duration.ZERO : OFFSET_MAX) : Optional.empty();
  }

  /** Returns null unless the value is a column of dates or times, or is converted from one. */
  public static @Nullable NearTime of(Expression value, Duration sessionOffsetMax) {
    if (!isTime(value.type())) {
      return null;
    }
    NearTime operand;
    Duration offset;
    switch (value) {
      case Column column -> {
        return new NearTime(column, Duration.ZERO, Duration.ZERO);
      }
      case Expression.Cast cast when !cast.tryCast() -> {
        operand = of(cast.operand(), sessionOffsetMax);
        offset =
            isZoned(cast.type()) == isZoned(cast.operand().type())
                ? Duration.ZERO
                : sessionOffsetMax;
      }
      case Expression.Call call
          when call.name().equals("timezone")
              && call.arguments().size() == 2
              && call.arguments().getFirst() instanceof Constant(var _, var type)
              && type.sql().equals("VARCHAR") -> {
        operand = of(call.arguments().getLast(), sessionOffsetMax);
        offset = OFFSET_MAX;
      }
      default -> {
        return null;
      }
    }
    Duration cut = isDate(value.type()) ? Duration.ofDays(1) : Duration.ZERO;
    return operand == null ? null : operand.shifted(offset.plus(cut), offset);
  }

  /** As {@link #of}, for what the session's clock shows at a time. */
  public static @Nullable NearTime onClock(Expression time, Duration sessionOffsetMax) {
    NearTime near = of(time, sessionOffsetMax);
    return near != null && isZoned(time.type())
        ? near.shifted(sessionOffsetMax, sessionOffsetMax)
        : near;
  }

  public NearTime shifted(Duration back, Duration forth) {
    return new NearTime(column, earlier.plus(back), later.plus(forth));
  }

  /** Returns a comparison of the column with a time. */
  public Expression compared(ComparisonOperator operator, Instant bound) {
    DataType type = column.type();
    String sql =
        isDate(type)
            ? "DATE '" + TableValues.text(LocalDate.ofInstant(bound, ZoneOffset.UTC)) + "'"
            : "CAST('" + TableValues.text(bound, isZoned(type)) + "' AS " + type.sql() + ")";
    return new Expression.Comparison(operator, column, new Constant(sql, type), Types.BOOLEAN);
  }

  static boolean isTime(DataType type) {
    return TIMES.contains(type.sql());
  }

  public static boolean isDate(DataType type) {
    return type.sql().equals(DATE);
  }

  static boolean isZoned(DataType type) {
    return type.sql().equals(TableValues.ZONED);
  }
}
