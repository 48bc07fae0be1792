package io.mangonel.planner.print;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A SELECT under construction. Operators are added from the bottom up. If an operator's clause is
 * evaluated before one that is already there, the block becomes its subquery.
 */
final class Block {
  /** The last clause that was added, in SQL's order of evaluation. */
  enum Phase {
    /** The block has only FROM and WHERE. */
    ROWS,
    GROUPED,
    /** The block has window functions. */
    WINDOWED,
    DISTINCT,
    ORDERED,
    LIMITED,
    /** Nothing can be added. */
    CLOSED
  }

  /** The kind of a column's SQL, which decides whether it may be moved or repeated. */
  enum Kind {
    /**
     * A column of a source. It may be repeated, and is NULL in the unmatched rows of an outer join.
     */
    COLUMN,
    /** A constant, which may be repeated. */
    CONSTANT,
    /** An expression that costs time but always gives the same value. */
    COMPUTED,
    /** A subquery, which only WHERE and the SELECT list take. */
    SUBQUERY,
    /** An expression that may differ from one evaluation to the next. */
    VOLATILE
  }

  /**
   * A column of the result.
   *
   * @param sql an expression over the sources of FROM that is safe to use as an operand
   * @param aggregated whether an aggregate function is in it
   */
  record Output(String sql, Kind kind, boolean aggregated) {
    Output(String sql, Kind kind) {
      this(sql, kind, false);
    }
  }

  /**
   * @param direction the text after the key, such as {@code ASC NULLS LAST}
   */
  record Order(Output key, String direction) {}

  /** The FROM clause, or empty if there is none. */
  String from;

  List<Output> outputs;
  Phase phase = Phase.ROWS;
  final List<String> where = new ArrayList<>();
  final List<String> having = new ArrayList<>();
  final List<Order> orderBy = new ArrayList<>();

  /** The grouping keys, or empty if all rows form one group. */
  @Nullable String groupBy;

  @Nullable String distinct;
  @Nullable String limit;
  @Nullable String sample;

  /** Whether FROM is one table or subquery. */
  boolean soleSource;

  /**
   * Whether WHERE has a subquery, which DuckDB applies after the joins and the other conditions.
   */
  boolean filtersLate;

  /** Whether WHERE has a cast or a call, which DuckDB may test after a later one. */
  boolean filtersByCalls;

  /** Whether WHERE has a random condition, which a join would draw again for each partner. */
  boolean filtersByChance;

  /** A query that the block only passes on: a UNION needs no SELECT around it. */
  private @Nullable String body;

  private int bodyWidth;

  Block(String from, List<Output> outputs) {
    this.from = from;
    this.outputs = List.copyOf(outputs);
  }

  /** Selects some or all columns of a table. */
  static Block table(String table, String alias, List<String> columns) {
    Block block =
        new Block(
            table + " AS " + alias,
            columns.stream().map(column -> new Output(alias + "." + column, Kind.COLUMN)).toList());
    block.soleSource = true;
    return block;
  }

  /** Selects from a query whose columns are {@code c0, c1, ...}. */
  static Block subquery(String sql, String alias, int width) {
    Block block = table(Layout.subquery(sql), alias, columnNames(width));
    block.body = sql;
    block.bodyWidth = width;
    return block;
  }

  static List<String> columnNames(int width) {
    return IntStream.range(0, width).mapToObj(i -> "c" + i).toList();
  }

  /** Whether the block has only FROM and outputs, so that a join can use its source directly. */
  boolean isBare() {
    return soleSource && phase == Phase.ROWS && where.isEmpty() && hasOnlyColumns();
  }

  boolean hasOnlyColumns() {
    return outputs.stream().allMatch(output -> output.kind() == Kind.COLUMN);
  }

  /** Whether a row stays the same if it is evaluated several times, as in a join. */
  boolean isStable() {
    return outputs.stream().noneMatch(output -> output.kind() == Kind.VOLATILE);
  }

  /**
   * Whether its columns cost nothing behind a join, a window or an unnest. A computed one would be
   * computed for each row that those give, and its sources would have to pass through them.
   */
  boolean computesNothing() {
    return outputs.stream().allMatch(output -> output.kind().compareTo(Kind.CONSTANT) <= 0);
  }

  /** Whether the block can be an operand of a set operation without parentheses. */
  boolean isSimpleSelect() {
    return !passesOn() && orderBy.isEmpty() && limit == null && sample == null;
  }

  /** Prints the SELECT. Its first line is not indented. */
  String render() {
    if (body != null && passesOn()) {
      return body;
    }
    StringBuilder sql = new StringBuilder("SELECT");
    sql.append(distinct == null ? "" : " " + distinct);
    String list = Layout.list(selectList());
    sql.append(list.startsWith("\n") ? "" : " ").append(list);
    if (!from.isEmpty()) {
      sql.append("\nFROM ").append(from);
    }
    if (!where.isEmpty()) {
      sql.append("\nWHERE ").append(Layout.conjunction(where));
    }
    clause(sql, "GROUP BY ", groups());
    if (!having.isEmpty()) {
      sql.append("\nHAVING ").append(Layout.conjunction(having));
    }
    clause(sql, "ORDER BY ", orders());
    clause(sql, "", limit);
    clause(sql, "USING SAMPLE ", sample);
    return sql.toString();
  }

  private boolean passesOn() {
    return body != null
        && soleSource
        && phase == Phase.ROWS
        && where.isEmpty()
        && outputs.size() == bodyWidth
        && IntStream.range(0, bodyWidth)
            .allMatch(i -> outputs.get(i).sql().matches("t\\d+\\.c" + i));
  }

  /** A single group of all rows needs no GROUP BY if an aggregate is selected. */
  private @Nullable String groups() {
    if (groupBy == null || !groupBy.isEmpty()) {
      return groupBy;
    }
    return outputs.stream().anyMatch(Output::aggregated) ? null : "()";
  }

  private static void clause(StringBuilder sql, String keyword, @Nullable String text) {
    if (text != null) {
      sql.append('\n').append(keyword).append(text);
    }
  }

  private List<String> selectList() {
    List<String> items = new ArrayList<>();
    for (int i = 0; i < outputs.size(); i++) {
      items.add(Layout.open(outputs.get(i).sql()) + " AS c" + i);
    }
    return items.isEmpty() ? List.of("NULL AS c0") : items;
  }

  /**
   * A key that is a result column is printed by name, because ORDER BY resolves those names first.
   */
  private @Nullable String orders() {
    List<String> keys = new ArrayList<>();
    for (Order order : orderBy) {
      int column = outputs.indexOf(order.key());
      keys.add((column < 0 ? order.key().sql() : "c" + column) + " " + order.direction());
    }
    return keys.isEmpty() ? null : String.join(", ", keys);
  }
}
