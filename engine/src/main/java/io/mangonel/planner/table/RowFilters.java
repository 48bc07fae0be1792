package io.mangonel.planner.table;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.table.RowFilter.Kind;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link RowFilter} of a table in a statement. What it does not understand excludes
 * nothing.
 */
public final class RowFilters {
  private static final Pattern PLAIN = Pattern.compile("\\(?(-?\\d+|true|false)\\)?");

  /** Every file is compared with each alternative, so a longer list costs more than it saves. */
  private static final int ALTERNATIVES_MAX = 1_000;

  private final Relation.Scan scan;
  private final List<TableField> fields;

  private RowFilters(Relation.Scan scan, List<TableField> fields) {
    this.scan = scan;
    this.fields = fields;
  }

  public static RowFilter of(Relation statement, String table, List<TableField> fields) {
    return any(ofScans(statement, List.of(), table, fields));
  }

  private static Stream<RowFilter> ofScans(
      Relation relation, List<Expression> above, String table, List<TableField> fields) {
    return switch (relation) {
      case Relation.Filter filter ->
          ofScans(filter.input(), Lists.concat(above, filter.conditions()), table, fields);
      case Relation.Project project
          when project.expressions().stream().allMatch(Expression.Column.class::isInstance) ->
          ofScans(
              project.input(),
              above.stream()
                  .map(condition ->
                      Columns.replace(
                          condition, column -> project.expressions().get(column.index())))
                  .toList(),
              table,
              fields);
      case Relation.Scan read when read.table().equals(table) ->
          Stream.of(
              all(
                  Stream.concat(above.stream(), read.filters().stream())
                      .map(new RowFilters(read, fields)::filter)));
      case Relation other ->
          other.inputs().stream().flatMap(input -> ofScans(input, List.of(), table, fields));
    };
  }

  private static RowFilter all(Stream<RowFilter> filters) {
    return new RowFilter.All(
        filters.filter(filter -> !filter.equals(RowFilter.everything())).toList());
  }

  private static RowFilter any(Stream<RowFilter> filters) {
    List<RowFilter> some = filters.toList();
    return some.isEmpty() || some.size() > ALTERNATIVES_MAX || some.contains(RowFilter.everything())
        ? RowFilter.everything()
        : new RowFilter.Any(some);
  }

  private RowFilter filter(Expression condition) {
    return switch (condition) {
      case Expression.Conjunction(boolean and, var operands, var _) ->
          and ? all(operands.stream().map(this::filter)) : any(operands.stream().map(this::filter));
      case Expression.Between range ->
          all(
              Stream.of(
                  compare(
                      range.operand(),
                      range.lowerInclusive() ? Kind.AT_LEAST : Kind.GREATER,
                      range.lower()),
                  compare(
                      range.operand(),
                      range.upperInclusive() ? Kind.AT_MOST : Kind.LESS,
                      range.upper())));
      case Expression.Comparison comparison -> comparison(comparison.constantLast());
      case Expression.Operation(var operator, var operands, var _) ->
          switch (operator) {
            case IS_NULL -> check(operands.getFirst(), Kind.NULL, "");
            case IS_NOT_NULL -> check(operands.getFirst(), Kind.NOT_NULL, "");
            case IN ->
                any(
                    operands.stream()
                        .skip(1)
                        .map(value -> compare(operands.getFirst(), Kind.EQUAL, value)));
            case NOT -> check(operands.getFirst(), Kind.EQUAL, false);
            case NOT_IN, COALESCE, TRY -> RowFilter.everything();
          };
      case Expression.Call call when List.of("prefix", "starts_with").contains(call.name()) ->
          compare(call.arguments().getFirst(), Kind.PREFIX, call.arguments().getLast());
      case Expression other -> check(other, Kind.EQUAL, true);
    };
  }

  private RowFilter comparison(Expression.Comparison comparison) {
    Expression column = comparison.left();
    Expression value = comparison.right();
    return switch (comparison.operator()) {
      case EQUAL, NOT_DISTINCT -> compare(column, Kind.EQUAL, value);
      case NOT_EQUAL -> compare(column, Kind.NOT_EQUAL, value);
      case LESS -> compare(column, Kind.LESS, value);
      case LESS_OR_EQUAL -> compare(column, Kind.AT_MOST, value);
      case GREATER -> compare(column, Kind.GREATER, value);
      case GREATER_OR_EQUAL -> compare(column, Kind.AT_LEAST, value);
      case DISTINCT -> RowFilter.everything();
    };
  }

  private RowFilter compare(Expression column, Kind kind, Expression constant) {
    String text = column.type().equals(constant.type()) ? text(constant) : null;
    Object value = text == null ? null : TableValues.parse(column.type().sql(), text);
    // NaN is above all numbers in DuckDB, and is left out of the bounds of files.
    boolean keepsNan =
        (value instanceof Double || value instanceof Float)
            && List.of(Kind.GREATER, Kind.AT_LEAST, Kind.NOT_EQUAL).contains(kind);
    return value == null || keepsNan ? RowFilter.everything() : check(column, kind, value);
  }

  private static @Nullable String text(Expression expression) {
    return expression instanceof Expression.Constant(String sql, var _) ? literal(sql) : null;
  }

  /**
   * Returns the value in the SQL of a constant, without its quotes and type; null if that is not
   * plain.
   */
  public static @Nullable String literal(String sql) {
    Matcher plain = PLAIN.matcher(sql);
    if (plain.matches()) {
      return plain.group(1);
    }
    List<Token> strings =
        Tokens.of(sql).stream().filter(token -> token.kind() == Token.Kind.STRING).toList();
    // The token of a string like E'a\n' keeps its escapes.
    return strings.size() == 1 && sql.charAt(strings.getFirst().start()) == '\''
        ? strings.getFirst().value()
        : null;
  }

  private RowFilter check(Expression column, Kind kind, Object value) {
    List<TableField> path = path(column);
    return path.isEmpty()
            || !path.getLast().type().equals(column.type().sql())
            || path.getLast().type().equals("VARIANT")
        ? RowFilter.everything()
        : new RowFilter.Check(path, kind, value);
  }

  /** Returns no fields if the expression is neither a column nor a field of one. */
  private List<TableField> path(Expression expression) {
    if (expression instanceof Expression.Column(int index, var _)) {
      return fields.stream()
          .filter(field -> field.name().equals(scan.columns().get(index)))
          .toList();
    }
    if (expression instanceof Expression.Call call && call.name().equals("struct_extract")) {
      List<TableField> outer = path(call.arguments().getFirst());
      for (TableField field : outer.isEmpty() ? outer : outer.getLast().children()) {
        if (field.name().equals(text(call.arguments().getLast()))) {
          return Stream.concat(outer.stream(), Stream.of(field)).toList();
        }
      }
    }
    return List.of();
  }
}
