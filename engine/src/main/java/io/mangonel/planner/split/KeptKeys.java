package io.mangonel.planner.split;

import io.mangonel.planner.cost.KeySpan;
import io.mangonel.planner.cost.TableSource.KeyBounds;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Between;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Comparison;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.Conjunction;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Expression.Operation;
import io.mangonel.planner.ir.Expression.Operator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.table.RowFilters;
import io.mangonel.planner.table.TableValues;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values of a column that a condition keeps, in the unit of {@link KeyBounds}. They serve only
 * estimates: a fraction of a second is lost.
 */
public record KeptKeys(String column, List<KeySpan> spans) {
  private static final Pattern DATE = Pattern.compile("(?<![0-9])([0-9]{4}-[0-9]{2}-[0-9]{2})'");
  private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,18}");
  private static final Pattern QUOTED_INTEGER = Pattern.compile("CAST\\('(-?[0-9]{1,18})' AS .*");

  /** Returns a span of about all values of a column that some conditions keep. */
  public static KeySpan spanOf(String column, List<Expression> conditions, Relation.Scan scan) {
    return conditions.stream()
        .flatMap(condition -> of(condition, scan))
        .filter(kept -> kept.column.equals(column))
        .flatMap(kept -> kept.spans.stream().reduce(KeySpan::or).stream())
        .reduce(KeySpan.ALL, KeySpan::and);
  }

  /** Returns what the parts of a condition keep that compare a column with constants. */
  static Stream<KeptKeys> of(Expression condition, Relation.Scan scan) {
    return switch (condition) {
      case Conjunction(boolean and, var operands, var _) when and ->
          operands.stream().flatMap(operand -> of(operand, scan));
      case Conjunction any when Columns.read(any).size() == 1 -> ofAny(any.operands(), scan);
      case Between between ->
          of(
              column(between.operand(), scan),
              List.of(
                  new KeySpan(
                      lower(between.lower(), between.lowerInclusive()),
                      upper(between.upper(), between.upperInclusive()))));
      case Operation(var operator, var operands, var _)
          when operator == Operator.IN && operands.size() <= ScanDemands.LIST_VALUES_MAX ->
          of(
              column(operands.getFirst(), scan),
              operands.stream().skip(1).map(each -> span(ComparisonOperator.EQUAL, each)).toList());
      case Comparison either -> {
        Comparison comparison = either.constantLast();
        yield of(
            column(comparison.left(), scan),
            List.of(span(comparison.operator(), comparison.right())));
      }
      default -> Stream.empty();
    };
  }

  private static Stream<KeptKeys> of(@Nullable String column, List<KeySpan> spans) {
    return column == null || spans.contains(KeySpan.ALL)
        ? Stream.empty()
        : Stream.of(new KeptKeys(column, spans));
  }

  private static Stream<KeptKeys> ofAny(List<Expression> alternatives, Relation.Scan scan) {
    List<KeptKeys> each =
        alternatives.stream().flatMap(one -> of(one, scan).reduce(KeptKeys::and).stream()).toList();
    List<KeySpan> spans = each.stream().flatMap(one -> one.spans.stream()).toList();
    return each.size() < alternatives.size() || spans.size() >= ScanDemands.LIST_VALUES_MAX
        ? Stream.empty()
        : of(each.getFirst().column, spans);
  }

  /** Returns the values of this column that another condition keeps, too. */
  KeptKeys and(KeptKeys other) {
    return new KeptKeys(
        column,
        spans.stream()
            .flatMap(span -> other.spans.stream().map(span::and))
            .filter(span -> span.smallest() <= span.largest())
            .distinct()
            .toList());
  }

  private static KeySpan span(ComparisonOperator operator, Expression value) {
    return switch (operator) {
      case EQUAL -> new KeySpan(lower(value, true), upper(value, true));
      case LESS, LESS_OR_EQUAL ->
          new KeySpan(Long.MIN_VALUE, upper(value, operator != ComparisonOperator.LESS));
      case GREATER, GREATER_OR_EQUAL ->
          new KeySpan(lower(value, operator != ComparisonOperator.GREATER), Long.MAX_VALUE);
      case NOT_EQUAL, NOT_DISTINCT, DISTINCT -> KeySpan.ALL;
    };
  }

  private static @Nullable String column(Expression expression, Relation.Scan scan) {
    return expression instanceof Column(int index, var _) ? scan.columns().get(index) : null;
  }

  /** A timestamp's key is its second, in which later ones may follow it. */
  private static long lower(Expression value, boolean inclusive) {
    Long number = number(value);
    if (number == null) {
      return Long.MIN_VALUE;
    }
    return inclusive || value.type().sql().startsWith("TIMESTAMP") ? number : number + 1;
  }

  private static long upper(Expression value, boolean inclusive) {
    Long number = number(value);
    if (number == null) {
      return Long.MAX_VALUE;
    }
    return inclusive ? number : number - 1;
  }

  /** The integer, date or timestamp as {@link KeyBounds} has them; null for anything else. */
  private static @Nullable Long number(Expression expression) {
    if (!(expression instanceof Constant(String sql, DataType type))) {
      return null;
    }
    if (type.sql().equals("DATE")) {
      Matcher date = DATE.matcher(sql);
      return date.find() && !sql.contains("BC")
          ? LocalDate.parse(date.group(1)).toEpochDay()
          : null;
    }
    if (type.sql().startsWith("TIMESTAMP")) {
      return second(RowFilters.literal(sql));
    }
    Matcher quoted = QUOTED_INTEGER.matcher(sql);
    if (quoted.matches() && type.sql().endsWith("INT")) {
      return Long.valueOf(quoted.group(1));
    }
    return INTEGER.matcher(sql).matches() ? Long.valueOf(sql) : null;
  }

  private static @Nullable Long second(@Nullable String timestamp) {
    try {
      return timestamp == null ? null : TableValues.instant(timestamp).getEpochSecond();
    } catch (DateTimeException infinite) {
      return null;
    }
  }
}
