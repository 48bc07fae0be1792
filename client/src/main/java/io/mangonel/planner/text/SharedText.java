package io.mangonel.planner.text;

import io.mangonel.planner.text.Token.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The text under which an answer about a statement is kept, so that statements which differ only in
 * numbers or keys share the answer where it does not depend on them. Those become zeros, so that
 * all places stay the same. Whatever is unusual keeps its own text: it is asked about once more.
 *
 * <p>Plans are not shared in this way, because DuckDB folds the numbers and derives types from
 * them. See {@link LookUp} for those that are.
 */
public final class SharedText {
  private static final List<String> COMMENTS = List.of("--", "/*");

  /** Each character is one byte, so that DuckDB's positions stay the same, too. */
  private static final Pattern PLAIN_TEXT = Pattern.compile("'[ -~&&[^']]*'");

  /** A number after one of these says which parameter or which column. */
  private static final List<Character> MARKS = List.of('$', '?', '#');

  /** What follows a filter and has no say in names and types. */
  private static final Set<String> AFTER_FILTER =
      Set.of(
          "GROUP",
          "HAVING",
          "WINDOW",
          "QUALIFY",
          "ORDER",
          "LIMIT",
          "OFFSET",
          "FETCH",
          "USING",
          "SAMPLE",
          "TABLESAMPLE",
          "FOR");

  /** With these there is more than one SELECT that has a say in names and types. */
  private static final Set<String> SEVERAL =
      Set.of(
          "SELECT", "UNION", "INTERSECT", "EXCEPT", "WITH", "VALUES", "TABLE", "PIVOT", "UNPIVOT");

  private SharedText() {}

  /**
   * For what a statement names, and where: without any of its numbers, and without the texts that
   * its outermost filter compares with something.
   */
  public static String ofNames(String sql) {
    List<Token> tokens = certainTokens(sql);
    return withoutKeys(withoutNumbers(sql, tokens), filter(tokens));
  }

  /** A text in brackets stays, because it may be a file's name or a query. */
  private static String withoutKeys(String sql, List<Token> filter) {
    char[] text = sql.toCharArray();
    int depth = 0;
    for (int i = 1; i < filter.size(); i++) {
      Token ahead = filter.get(i - 1);
      depth += ahead.opens() ? 1 : ahead.closes() ? -1 : 0;
      if (depth == 0 && ahead.isSymbol('=')) {
        // The value of a prepared statement is in a cast.
        boolean cast = i + 2 < filter.size() && filter.get(i).is("CAST");
        Token key = filter.get(cast ? i + 2 : i);
        if (PLAIN_TEXT.matcher(sql).region(key.start(), key.end()).matches()) {
          Arrays.fill(text, key.start() + 1, key.end() - 1, '0');
        }
      }
    }
    return new String(text);
  }

  /**
   * For names and types of a statement's columns, once it is known to be right: without the numbers
   * in the filter of its outermost SELECT.
   */
  public static String ofColumns(String sql) {
    return withoutNumbers(sql, outermostFilter(sql));
  }

  /** Returns the tokens of the outermost WHERE clause, or none if there is any doubt. */
  static List<Token> outermostFilter(String sql) {
    return filter(certainTokens(sql));
  }

  /**
   * Returns none if DuckDB's lexer may understand the text in another way than {@link Tokens}: it
   * has a backslash or a comment. The star of a pattern such as {@code 'orders/*.parquet'} is none.
   */
  private static List<Token> certainTokens(String sql) {
    if (sql.contains("\\")) {
      return List.of();
    }
    List<Token> tokens = Tokens.of(sql);
    return hasComment(sql) && hasComment(withoutQuoted(sql, tokens)) ? List.of() : tokens;
  }

  private static boolean hasComment(String sql) {
    return COMMENTS.stream().anyMatch(sql::contains);
  }

  private static String withoutQuoted(String sql, List<Token> tokens) {
    char[] text = sql.toCharArray();
    for (Token token : tokens) {
      if (text[token.start()] == '\'' || text[token.start()] == '"') {
        Arrays.fill(text, token.start(), token.end(), ' ');
      }
    }
    return new String(text);
  }

  private static String withoutNumbers(String sql, List<Token> tokens) {
    char[] text = sql.toCharArray();
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      boolean marked = i > 0 && MARKS.stream().anyMatch(tokens.get(i - 1)::isSymbol);
      if (isPlainNumber(token) && !marked) {
        Arrays.fill(text, token.start(), token.end(), '0');
      }
    }
    return new String(text);
  }

  private static boolean isPlainNumber(Token token) {
    return token.kind() == Kind.NUMBER && token.value().chars().allMatch(c -> c >= '0' && c <= '9');
  }

  /**
   * What is between WHERE and the next clause in {@code SELECT ... FROM ... WHERE ...} or {@code
   * FROM ... WHERE ...}; empty for a statement of another shape.
   */
  private static List<Token> filter(List<Token> tokens) {
    boolean from = false;
    int start = 0;
    int end = tokens.size();
    int depth = 0;
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      depth += token.opens() ? 1 : token.closes() ? -1 : 0;
      if (depth > 0) {
        continue;
      }
      String word = token.kind() == Kind.WORD ? token.value().toUpperCase(Locale.ROOT) : "";
      boolean filters = start > 0 && i < end;
      boolean first = i == 0 && (word.equals("SELECT") || word.equals("FROM"));
      if ((i == 0 && !first)
          || (i > 0 && SEVERAL.contains(word))
          || (filters && (token.isSymbol(',') || word.equals("FROM")))
          || !isPlainWord(token)) {
        return List.of();
      }
      from |= word.equals("FROM");
      if (word.equals("WHERE")) {
        Token before = tokens.get(i - 1);
        if (!from || start > 0 || before.isSymbol('.') || before.is("AS")) {
          return List.of();
        }
        start = i + 1;
      } else if (filters && AFTER_FILTER.contains(word)) {
        end = i;
      }
    }
    return tokens.subList(start, start == 0 ? 0 : end);
  }

  /** Not one with a keyword in it that DuckDB sees, as in {@code 5UNION}, or after a wide space. */
  private static boolean isPlainWord(Token token) {
    return switch (token.kind()) {
      case NUMBER -> isPlainNumber(token);
      case WORD -> token.value().chars().allMatch(c -> c < 0x80 || Character.isLetter(c));
      case SYMBOL, STRING, QUOTED_IDENTIFIER -> true;
    };
  }
}
