package io.mangonel.planner.prune;

import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.table.RowFilters;
import io.mangonel.planner.table.TableValues;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a scan the bounds that its conditions on converted times imply. In {@code at > now() -
 * INTERVAL 7 DAY} and {@code at::DATE = '2026-01-31'} a time zone stands between the column and the
 * constant, so no file or row group would be skipped, and every row would be converted. The
 * conditions themselves stay, and decide about the rows within the bounds.
 */
public final class ImpliedTimes {
  private static final String DATE = "DATE";
  private static final String ZONED = "TIMESTAMP WITH TIME ZONE";
  private static final Set<String> TIMES = Set.of(DATE, "TIMESTAMP", ZONED);
  private static final Set<String> UTC = Set.of("UTC", "Etc/UTC", "GMT");

  /** No zone is or was this far from UTC. */
  private static final Duration OFFSET_MAX = Duration.ofDays(1);

  /** Other years are rare, and have other spellings or calendars. */
  private static final int YEAR_MIN = 1800;

  private static final int YEAR_MAX = 9000;

  /**
   * An expression that differs little from a column, if both are read as times of UTC.
   *
   * @param earlier by how much it may be earlier than the column
   * @param later by how much it may be later
   */
  private record Near(Column column, Duration earlier, Duration later) {
    Near shifted(Duration back, Duration forth) {
      return new Near(column, earlier.plus(back), later.plus(forth));
    }
  }

  /** The first and the last time that a constant stands for. */
  private record Span(Instant first, Instant last) {}

  private final Duration sessionOffsetMax;

  private ImpliedTimes(Duration sessionOffsetMax) {
    this.sessionOffsetMax = sessionOffsetMax;
  }

  /**
   * @param settings those of the session, by DuckDB's names
   */
  public static Relation addedTo(Relation statement, Map<String, String> settings) {
    // Another calendar has other years.
    if (!settings.getOrDefault("Calendar", "gregorian").equals("gregorian")) {
      return statement;
    }
    boolean utc = UTC.contains(settings.getOrDefault(SessionSettings.TIME_ZONE, ""));
    return new ImpliedTimes(utc ? Duration.ZERO : OFFSET_MAX).rewritten(statement);
  }

  private Relation rewritten(Relation relation) {
    return switch (relation) {
      case Relation.Scan scan -> bounded(scan, scan.filters());
      case Relation.Filter(Relation.Scan scan, var conditions) ->
          new Relation.Filter(bounded(scan, Lists.concat(scan.filters(), conditions)), conditions);
      case Relation other -> Inputs.replaced(other, this::rewritten);
    };
  }

  private Relation bounded(Relation.Scan scan, List<Expression> conditions) {
    List<Expression> bounds = conditions.stream().flatMap(this::implied).distinct().toList();
    return bounds.isEmpty()
        ? scan
        : new Relation.Scan(
            scan.table(), scan.columns(), scan.types(), Lists.concat(bounds, scan.filters()));
  }

  private Stream<Expression> implied(Expression condition) {
    return switch (condition) {
      case Expression.Conjunction(boolean and, var operands, var _) when and ->
          operands.stream().flatMap(this::implied);
      case Expression.Between range ->
          Stream.concat(
              bounds(range.operand(), List.of(range.lower()), true, false),
              bounds(range.operand(), List.of(range.upper()), false, true));
      case Expression.Operation(var operator, var operands, var _)
          when operator == Expression.Operator.IN ->
          bounds(operands.getFirst(), operands.subList(1, operands.size()), true, true);
      case Expression.Comparison(var operator, var left, var right, var _) -> {
        boolean turned = left instanceof Constant;
        boolean above =
            operator == ComparisonOperator.GREATER
                || operator == ComparisonOperator.GREATER_OR_EQUAL;
        boolean below =
            operator == ComparisonOperator.LESS || operator == ComparisonOperator.LESS_OR_EQUAL;
        boolean equal = operator == ComparisonOperator.EQUAL;
        yield bounds(
            turned ? right : left,
            List.of(turned ? left : right),
            equal || (turned ? below : above),
            equal || (turned ? above : below));
      }
      default -> Stream.empty();
    };
  }

  /**
   * Returns bounds of the column below a value.
   *
   * @param from whether the value is at least the least of the constants
   * @param upTo whether it is at most the greatest
   */
  private Stream<Expression> bounds(
      Expression value, List<Expression> constants, boolean from, boolean upTo) {
    Expression ofYear = argumentOfYear(value);
    Near near = ofYear == null ? near(value) : local(ofYear);
    if (near == null || value instanceof Column) {
      return Stream.empty();
    }
    List<Instant> ends = new ArrayList<>();
    for (Expression constant : constants) {
      Optional<Span> span = span(constant, ofYear != null);
      if (span.isEmpty()) {
        return Stream.empty();
      }
      Collections.addAll(ends, span.get().first, span.get().last);
    }
    Instant first = Collections.min(ends).minus(near.later);
    Instant last = Collections.max(ends).plus(near.earlier);
    // The year of an instant has no era, so 2026 may also be one before Christ.
    boolean rises = ofYear == null || !isZoned(ofYear.type());
    return Stream.concat(
        Stream.of(compared(near.column, ComparisonOperator.GREATER_OR_EQUAL, first))
            .filter(_ -> from && rises),
        Stream.of(compared(near.column, ComparisonOperator.LESS_OR_EQUAL, last)).filter(_ -> upTo));
  }

  private static @Nullable Expression argumentOfYear(Expression value) {
    return value instanceof Expression.Call call
            && call.name().equals("year")
            && call.arguments().size() == 1
        ? call.arguments().getFirst()
        : null;
  }

  /** As {@link #near}, for what the session's clock shows at a time. */
  private @Nullable Near local(Expression time) {
    Near near = near(time);
    return near != null && isZoned(time.type())
        ? near.shifted(sessionOffsetMax, sessionOffsetMax)
        : near;
  }

  private @Nullable Near near(Expression value) {
    if (!TIMES.contains(value.type().sql())) {
      return null;
    }
    Near operand;
    Duration offset;
    switch (value) {
      case Column column -> {
        return new Near(column, Duration.ZERO, Duration.ZERO);
      }
      case Expression.Cast cast -> {
        operand = near(cast.operand());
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
        operand = near(call.arguments().getLast());
        offset = OFFSET_MAX;
      }
      default -> {
        return null;
      }
    }
    Duration cut = value.type().sql().equals(DATE) ? Duration.ofDays(1) : Duration.ZERO;
    return operand == null ? null : operand.shifted(offset.plus(cut), offset);
  }

  private static Optional<Span> span(Expression constant, boolean isYear) {
    String text = constant instanceof Constant(String sql, var _) ? RowFilters.literal(sql) : null;
    if (text == null) {
      return Optional.empty();
    }
    try {
      Instant first = isYear ? start(Integer.parseInt(text)) : TableValues.instant(text);
      int year = first.atOffset(ZoneOffset.UTC).getYear();
      return Optional.of(new Span(first, isYear ? start(year + 1) : first))
          .filter(_ -> year >= YEAR_MIN && year <= YEAR_MAX);
    } catch (DateTimeException | NumberFormatException otherForm) {
      return Optional.empty();
    }
  }

  private static Instant start(int year) {
    return LocalDate.of(year, 1, 1).atStartOfDay().toInstant(ZoneOffset.UTC);
  }

  private static Expression compared(Column column, ComparisonOperator operator, Instant bound) {
    DataType type = column.type();
    String sql =
        type.sql().equals(DATE)
            ? "DATE '" + TableValues.text(LocalDate.ofInstant(bound, ZoneOffset.UTC)) + "'"
            : "CAST('" + TableValues.text(bound, isZoned(type)) + "' AS " + type.sql() + ")";
    return new Expression.Comparison(
        operator, column, new Constant(sql, type), new DataType.Simple("BOOLEAN"));
  }

  private static boolean isZoned(DataType type) {
    return type.sql().equals(ZONED);
  }
}
