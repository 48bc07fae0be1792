package io.mangonel.planner.print;

import static io.mangonel.planner.ir.Types.BIGINT;

import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.AggregateCall;
import io.mangonel.planner.ir.Expression.Between;
import io.mangonel.planner.ir.Expression.Call;
import io.mangonel.planner.ir.Expression.Case;
import io.mangonel.planner.ir.Expression.Cast;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.Comparison;
import io.mangonel.planner.ir.Expression.Conjunction;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Expression.FrameBound;
import io.mangonel.planner.ir.Expression.Lambda;
import io.mangonel.planner.ir.Expression.Operation;
import io.mangonel.planner.ir.Expression.Parameter;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.UnnestCall;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Expression.WindowFrame;
import io.mangonel.planner.ir.Sql;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Prints expressions as SQL. {@link #print} gives text that stands alone, and {@link #operand} text
 * that is safe beside an operator.
 */
public final class ExpressionPrinter {
  private static final Set<String> INFIX =
      Set.of(
          "+", "-", "*", "/", "//", "%", "**", "^", "||", "&", "|", "<<", ">>", "^@", "@>", "<@",
          "&&", "~", "!~", "<->", "<=>");

  /** These operators are printed as the keywords that people know. */
  private static final Map<String, String> WORDS =
      Map.of(
          "~~", "LIKE",
          "!~~", "NOT LIKE",
          "~~*", "ILIKE",
          "!~~*", "NOT ILIKE",
          "~~~", "GLOB");

  private static final Set<String> PREFIX = Set.of("-", "+", "~");

  /** Function names that are also keywords of the grammar. */
  private static final Set<String> KEYWORDS =
      Set.of("left", "map", "overlay", "position", "right", "row", "substring", "trim");

  private static final Pattern PLAIN_NAME = Pattern.compile("[a-z][a-z0-9_]*");

  private static final String PARAMETERS = "p";

  private static final Pattern LIKE_PARAMETER = Pattern.compile("(?<!p)p++(?=[0-9])");

  private static final Pattern BIGINT_CONSTANT =
      Pattern.compile("CAST\\('(-?[0-9]{1,18})' AS BIGINT\\)");

  private final IntFunction<String> columns;
  private final BiConsumer<String, Expression.Origin> casts;

  /** The name of a lambda's parameters, ahead of their number. */
  private final String parameters;

  private final ListForm lists;

  /**
   * @param columns the SQL of column {@code i}, which must be able to stand beside an operator
   */
  public ExpressionPrinter(IntFunction<String> columns) {
    this(columns, (_, _) -> {});
  }

  /**
   * @param casts receives the SQL and the origin of each printed cast that has an origin
   */
  public ExpressionPrinter(
      IntFunction<String> columns, BiConsumer<String, Expression.Origin> casts) {
    this(columns, casts, PARAMETERS, ListForm.PLAIN);
  }

  private ExpressionPrinter(
      IntFunction<String> columns,
      BiConsumer<String, Expression.Origin> casts,
      String parameters,
      ListForm lists) {
    this.columns = columns;
    this.casts = casts;
    this.parameters = parameters;
    this.lists = lists;
  }

  ExpressionPrinter with(ListForm form) {
    return new ExpressionPrinter(columns, casts, parameters, form);
  }

  /** Prints an expression without outer parentheses. */
  public String print(Expression expression) {
    return switch (expression) {
      case Column column -> columns.apply(column.index());
      case Constant constant -> constant.sql();
      case Cast cast -> printCast(cast);
      case Case when -> printCase(when);
      case Conjunction(var and, var operands, var type) ->
          String.join(and ? " AND " : " OR ", operands.stream().map(this::operand).toList());
      case Comparison(var operator, var left, var right, var type) ->
          operand(left) + " " + operator.sql() + " " + beside(left, right, operand(right));
      case Between between -> printBetween(between);
      case Operation operation -> printOperation(operation);
      case Call call -> printCall(call);
      case Lambda lambda -> printLambda(lambda);
      case Parameter parameter -> parameters + parameter.index();
      case UnnestCall unnest -> "unnest(" + print(unnest.operand()) + ")";
      case Expression.TableColumn call ->
          call.function()
              + "("
              + list(call.arguments())
              + (call.positions() ? ") WITH ORDINALITY" : ")");
      case AggregateCall call -> printAggregate(call);
      case WindowCall call -> printWindow(call);
    };
  }

  /** Prints an expression, in parentheses if an adjacent operator could bind more tightly. */
  public String operand(Expression expression) {
    boolean closed =
        switch (expression) {
          case Column column -> true;
          case Constant constant -> true;
          case Cast cast -> true;
          case Case when -> true;
          case Parameter parameter -> true;
          case UnnestCall _, Expression.TableColumn _ -> true;
          case AggregateCall call -> call.filter() == null && !call.exportState();
          case Call call -> !isOperator(call);
          case Operation operation ->
              switch (operation.operator()) {
                case COALESCE, TRY -> true;
                case NOT, IS_NULL, IS_NOT_NULL, IN, NOT_IN -> false;
              };
          case Conjunction conjunction -> false;
          case Comparison comparison -> false;
          case Between between -> false;
          case Lambda lambda -> false;
          case WindowCall call -> false;
        };
    return closed ? print(expression) : "(" + print(expression) + ")";
  }

  /**
   * Prints keys such as {@code a DESC NULLS LAST}. The order of nulls is explicit, because a
   * session may change its default.
   */
  public String sortKeys(List<SortKey> keys) {
    return String.join(", ", keys.stream().map(this::sortKey).toList());
  }

  private String sortKey(SortKey key) {
    return operand(key.expression()) + " " + key.direction();
  }

  private String printCast(Cast cast) {
    String sql =
        (cast.tryCast() ? "TRY_CAST(" : "CAST(")
            + print(cast.operand())
            + " AS "
            + cast.type().sql()
            + ")";
    if (cast.origin() != null) {
      casts.accept(sql, cast.origin());
    }
    return sql;
  }

  /** Gives the parameters names that hide none of the columns in the body. */
  private String printLambda(Lambda lambda) {
    String read =
        Columns.read(lambda).stream()
            .map(columns::apply)
            .collect(Collectors.joining(" "))
            .toLowerCase(Locale.ROOT);
    String prefix = parameters;
    for (Matcher taken = LIKE_PARAMETER.matcher(read); taken.find(); ) {
      if (taken.group().length() >= prefix.length()) {
        prefix = taken.group() + PARAMETERS;
      }
    }
    var inner = new ExpressionPrinter(columns, casts, prefix, ListForm.PLAIN);
    return IntStream.range(lambda.first(), lambda.first() + lambda.parameters())
        .mapToObj(index -> inner.parameters + index)
        .collect(Collectors.joining(", ", "lambda ", ": " + inner.operand(lambda.body())));
  }

  private String printCase(Case when) {
    StringBuilder sql = new StringBuilder("CASE");
    for (var branch : when.whens()) {
      sql.append(" WHEN ").append(print(branch.condition()));
      sql.append(" THEN ").append(print(branch.result()));
    }
    return sql.append(" ELSE ").append(print(when.otherwise())).append(" END").toString();
  }

  private String printBetween(Between between) {
    String operand = operand(between.operand());
    if (between.lowerInclusive() && between.upperInclusive()) {
      return operand + " BETWEEN " + operand(between.lower()) + " AND " + operand(between.upper());
    }
    return operand
        + (between.lowerInclusive() ? " >= " : " > ")
        + operand(between.lower())
        + " AND "
        + operand
        + (between.upperInclusive() ? " <= " : " < ")
        + operand(between.upper());
  }

  private String printOperation(Operation operation) {
    List<Expression> operands = operation.operands();
    String first = operand(operands.getFirst());
    return switch (operation.operator()) {
      case NOT -> "NOT " + first;
      case IS_NULL -> first + " IS NULL";
      case IS_NOT_NULL -> first + " IS NOT NULL";
      case IN, NOT_IN -> printIn(first, operation);
      case COALESCE -> "coalesce(" + list(operands) + ")";
      case TRY -> "TRY(" + print(operands.getFirst()) + ")";
    };
  }

  private String printIn(String first, Operation in) {
    boolean negated = in.operator() == Expression.Operator.NOT_IN;
    List<Expression> operands = in.operands();
    Expression tested = operands.getFirst();
    List<Expression> members = operands.subList(1, operands.size());
    if (lists.compares(in)) {
      return members.stream()
          .map(member ->
              first + (negated ? " <> " : " = ") + beside(tested, member, operand(member)))
          .collect(Collectors.joining(negated ? " AND " : " OR "));
    }
    String list =
        members.stream()
            .map(member -> beside(tested, member, print(member)))
            .collect(Collectors.joining(", "));
    return first
        + (negated ? " NOT IN (" : " IN (")
        + (lists.joins(members) ? "SELECT unnest([" + list + "])" : list)
        + ")";
  }

  /**
   * Leaves a number bare that is compared with a BIGINT, whose type it then gets. With casts DuckDB
   * takes four times as long for a list, and a fifteenth longer for a look-up.
   *
   * @param sql the printed value
   */
  private static String beside(Expression compared, Expression value, String sql) {
    if (!(value instanceof Constant) || !compared.type().equals(BIGINT)) {
      return sql;
    }
    Matcher number = BIGINT_CONSTANT.matcher(sql);
    return number.matches() ? number.group(1) : sql;
  }

  static boolean isOperator(Call call) {
    return call.argumentNames().isEmpty()
        && switch (call.arguments().size()) {
          case 1 -> PREFIX.contains(call.name());
          case 2 -> INFIX.contains(call.name()) || WORDS.containsKey(call.name());
          default -> false;
        };
  }

  private String printCall(Call call) {
    List<Expression> arguments = call.arguments();
    if (!isOperator(call)) {
      List<String> printed = new ArrayList<>();
      for (int i = 0; i < arguments.size(); i++) {
        String name = call.argumentNames().isEmpty() ? "" : call.argumentNames().get(i);
        printed.add(
            (name.isEmpty() ? "" : Sql.identifier(name) + " := ") + print(arguments.get(i)));
      }
      return function(call.name()) + "(" + String.join(", ", printed) + ")";
    }
    if (arguments.size() == 1) {
      return call.name() + operand(arguments.getFirst());
    }
    String operator = WORDS.getOrDefault(call.name(), call.name());
    return operand(arguments.get(0)) + " " + operator + " " + operand(arguments.get(1));
  }

  private String printAggregate(AggregateCall call) {
    List<Expression> arguments = call.distinct() ? call.argumentsAsSorted() : call.arguments();
    // A constant orders nothing, and DuckDB refuses a bare one.
    List<SortKey> order =
        call.order().stream().filter(key -> !(key.expression() instanceof Constant)).toList();
    String sql = aggregateCall(call.name(), call.distinct(), arguments, order, "");
    return sql + filter(call.filter()) + (call.exportState() ? " EXPORT_STATE" : "");
  }

  private String aggregateCall(
      String name,
      boolean distinct,
      List<Expression> arguments,
      List<SortKey> order,
      String suffix) {
    if (name.equals("count_star")) {
      return "count(*)";
    }
    return function(name)
        + "("
        + (distinct ? "DISTINCT " : "")
        + list(arguments)
        + (order.isEmpty() ? "" : " ORDER BY " + sortKeys(order))
        + suffix
        + ")";
  }

  private String filter(@Nullable Expression filter) {
    return filter == null ? "" : " FILTER (WHERE " + print(filter) + ")";
  }

  private String printWindow(WindowCall call) {
    String suffix = call.ignoreNulls() ? " IGNORE NULLS" : "";
    List<String> over = new ArrayList<>();
    if (!call.partitionBy().isEmpty()) {
      over.add("PARTITION BY " + list(call.partitionBy()));
    }
    if (!call.orderBy().isEmpty()) {
      over.add("ORDER BY " + sortKeys(call.orderBy()));
    }
    if (!call.frame().unit().isEmpty()) {
      over.add(frame(call.frame()));
    }
    return aggregateCall(
            call.name(), call.distinct(), call.arguments(), call.argumentOrder(), suffix)
        + filter(call.filter())
        + " OVER ("
        + String.join(" ", over)
        + ")";
  }

  private String frame(WindowFrame frame) {
    return frame.unit()
        + " BETWEEN "
        + bound(frame.start())
        + " AND "
        + bound(frame.end())
        + (frame.exclude().isEmpty() ? "" : " " + frame.exclude());
  }

  private String bound(FrameBound bound) {
    return bound.offset() == null
        ? bound.keyword()
        : operand(bound.offset()) + " " + bound.keyword();
  }

  private String list(List<Expression> expressions) {
    return String.join(", ", expressions.stream().map(this::print).toList());
  }

  static String function(String name) {
    return PLAIN_NAME.matcher(name).matches() && !KEYWORDS.contains(name)
        ? name
        : Sql.identifier(name);
  }

  /** Prints a typed NULL in place of a value that is never read. */
  static String nullOf(DataType type) {
    return "CAST(NULL AS " + type.sql() + ")";
  }
}
