package io.mangonel.planner.prune;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Call;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.table.RowFilters;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A condition that depends only on the day of one time, such as {@code month(at) = 3}.
 *
 * @param time a column of dates, or a timestamp that is {@linkplain NearTime near} a column
 * @param condition reads that time as column 0. It is quick for any day, and has no side effects
 */
public record DayCondition(Expression time, Expression condition) {
  /** These give the same for all times of a day, on the session's clock. */
  private static final Set<String> OF_DAY =
      Set.of(
          "year",
          "isoyear",
          "quarter",
          "month",
          "monthname",
          "week",
          "weekofyear",
          "yearweek",
          "day",
          "dayofmonth",
          "dayofyear",
          "dayofweek",
          "weekday",
          "isodow",
          "dayname",
          "last_day");

  private static final Set<String> UNITS = Set.of("year", "quarter", "month", "week", "day");

  private static final Pattern DAY_FORMAT = Pattern.compile("([^%]|%-?[mdj]|%[YybBaAuwGVUW])*+");

  /** None of these gives much more than it gets. */
  private static final Set<String> QUICK =
      Set.of(
          "+",
          "-",
          "*",
          "/",
          "//",
          "%",
          "||",
          "~~",
          "abs",
          "prefix",
          "suffix",
          "contains",
          "left",
          "substr",
          "substring",
          "lower",
          "upper",
          "concat",
          "date_part",
          "date_trunc",
          "date_diff",
          "datediff",
          "strftime",
          "make_date",
          "epoch",
          "timezone");

  /** The constants of a longer condition would be compared with each of many days. */
  private static final int CHARACTERS_MAX = 2_000;

  /**
   * @param offsetMax see {@link NearTime#offsetMax(List)}
   */
  public static Optional<DayCondition> of(Expression condition, Duration offsetMax) {
    Set<Expression> times = new HashSet<>();
    if (!isQuick(condition)
        || characters(condition) > CHARACTERS_MAX
        || !collect(condition, offsetMax, times)
        || times.size() != 1) {
      return Optional.empty();
    }
    Expression time = times.iterator().next();
    var day = new Column(0, time.type());
    return Optional.of(
        new DayCondition(time, Columns.rewrite(condition, part -> part.equals(time) ? day : null)));
  }

  /** Returns whether it calls a function of the time, or converts it to something else. */
  public boolean isComputed() {
    return isComputed(condition);
  }

  private static boolean isComputed(Expression part) {
    return part instanceof Call
        || (part instanceof Expression.Cast cast && !NearTime.isTime(cast.type()))
        || Columns.children(part).stream().anyMatch(DayCondition::isComputed);
  }

  /**
   * Adds the times that an expression reads, and returns false if it reads more than their days.
   */
  private static boolean collect(Expression part, Duration offsetMax, Set<Expression> times) {
    NearTime near = NearTime.of(part, offsetMax);
    if (near != null) {
      // All that is computed of a date is a function of its day.
      Expression time = NearTime.isDate(near.column().type()) ? near.column() : part;
      times.add(time);
      return NearTime.isDate(time.type());
    }
    boolean ofDay = part instanceof Call call && readsOnlyDays(call);
    for (Expression inner : Columns.children(part)) {
      if (!collect(inner, offsetMax, times) && !(ofDay && NearTime.of(inner, offsetMax) != null)) {
        return false;
      }
    }
    return !(part instanceof Column);
  }

  private static boolean readsOnlyDays(Call call) {
    List<Expression> arguments = call.arguments();
    return switch (call.name()) {
      case "date_trunc", "date_part" ->
          arguments.size() == 2
              && UNITS.contains(text(arguments.getFirst()).toLowerCase(Locale.ROOT));
      case "date_diff", "datediff" -> text(arguments.getFirst()).equalsIgnoreCase("day");
      case "strftime" -> DAY_FORMAT.matcher(text(arguments.getLast())).matches();
      default -> OF_DAY.contains(call.name());
    };
  }

  /** Returns a text that is no unit or format, unless the value is a plain constant. */
  private static String text(Expression value) {
    return Objects.requireNonNullElse(
        value instanceof Constant(String sql, var _) ? RowFilters.literal(sql) : null, "%");
  }

  private static boolean isQuick(Expression part) {
    return (!(part instanceof Call call)
            || OF_DAY.contains(call.name())
            || QUICK.contains(call.name()))
        && Columns.children(part).stream().allMatch(DayCondition::isQuick);
  }

  private static long characters(Expression part) {
    return part instanceof Constant(String sql, var _)
        ? sql.length()
        : 1 + Columns.children(part).stream().mapToLong(DayCondition::characters).sum();
  }
}
