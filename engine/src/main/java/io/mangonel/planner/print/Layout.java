package io.mangonel.planner.print;

import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.List;

/** Breaks and indents the lines of printed SQL. */
final class Layout {
  /** Lists longer than this go on several lines. */
  private static final int LINE_MAX = 100;

  private static final String INDENT = "  ";

  private Layout() {}

  /** Puts the items on one line if they fit, and otherwise one on each line. */
  static String list(List<String> items) {
    String line = String.join(", ", items);
    if (line.length() <= LINE_MAX && line.indexOf('\n') < 0) {
      return line;
    }
    return "\n" + INDENT + String.join(",\n" + INDENT, items.stream().map(Layout::indent).toList());
  }

  static String conjunction(List<String> conditions) {
    if (conditions.size() == 1) {
      return indent(conditions.getFirst());
    }
    return String.join("\n" + INDENT + "AND ", conditions.stream().map(Layout::indent).toList());
  }

  /** A subquery in parentheses, on lines of its own. */
  static String subquery(String sql) {
    return "(\n" + INDENT + indent(sql) + "\n)";
  }

  /**
   * Indents every line but the first. This cannot change a literal, because {@link
   * io.mangonel.planner.ir.Sql#literal} escapes line breaks.
   */
  static String indent(String sql) {
    return sql.replace("\n", "\n" + INDENT);
  }

  /**
   * Removes the parentheses of an operand, unless an AND beside it would then bind more tightly.
   * Only the text tells, because a column or a list may be printed as an OR.
   */
  static String besideAnd(String operand) {
    String open = open(operand);
    int depth = 0;
    for (Token token : open.contains("OR") ? Tokens.of(open) : List.<Token>of()) {
      depth += token.opens() ? 1 : token.closes() ? -1 : 0;
      if (depth == 0 && token.is("OR")) {
        return operand;
      }
    }
    return open;
  }

  /** Removes a pair of parentheses that encloses the whole text, if there is one. */
  static String open(String sql) {
    if (sql.length() < 2 || sql.charAt(0) != '(' || sql.charAt(sql.length() - 1) != ')') {
      return sql;
    }
    int depth = 0;
    char quote = 0;
    for (int i = 0; i < sql.length(); i++) {
      char c = sql.charAt(i);
      if (quote != 0) {
        quote = c == quote ? 0 : quote;
      } else if (c == '\'' || c == '"') {
        quote = c;
      } else if (c == '(') {
        depth++;
      } else if (c == ')') {
        depth--;
        if (depth == 0 && i < sql.length() - 1) {
          return sql;
        }
      }
    }
    return sql.startsWith("(\n") ? sql : sql.substring(1, sql.length() - 1);
  }
}
