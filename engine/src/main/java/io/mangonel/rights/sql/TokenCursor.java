package io.mangonel.rights.sql;

import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import io.mangonel.rights.DeniedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads the tokens of one statement. Its errors never quote the text, which may hold a password.
 */
final class TokenCursor {
  private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(.)");

  private final String sql;
  private final List<Token> tokens;
  private final boolean closed;
  private int at;

  TokenCursor(String sql) {
    Tokens.Scan scan = Tokens.scan(sql);
    this.sql = sql;
    this.tokens = scan.tokens();
    this.closed = scan.open() == Tokens.Open.NOTHING;
    skipSemicolons();
  }

  private void skipSemicolons() {
    while (sees(";")) {
      at++;
    }
  }

  /** Returns whether these keywords or symbols come next. */
  boolean sees(String... words) {
    for (int i = 0; i < words.length; i++) {
      if (at + i >= tokens.size()
          || !(tokens.get(at + i).is(words[i])
              || tokens.get(at + i).isSymbol(words[i].charAt(0)))) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether one of these keywords or symbols follows the next token. */
  boolean seesSecond(String... choices) {
    at++;
    boolean found = Stream.of(choices).anyMatch(this::sees);
    at--;
    return found;
  }

  boolean accept(String... words) {
    boolean found = sees(words);
    at += found ? words.length : 0;
    return found;
  }

  void expect(String... words) {
    if (!accept(words)) {
      throw expected(String.join(" ", words));
    }
  }

  <E extends Enum<E>> Optional<E> oneOf(List<E> choices) {
    Optional<E> found = choices.stream().filter(choice -> sees(choice.name())).findFirst();
    at += found.isPresent() ? 1 : 0;
    return found;
  }

  /** Returns whether these keywords stand together anywhere. */
  boolean contains(String... keywords) {
    return IntStream.rangeClosed(0, tokens.size() - keywords.length)
        .anyMatch(start ->
            IntStream.range(0, keywords.length)
                .allMatch(i -> tokens.get(start + i).is(keywords[i])));
  }

  boolean atEnd() {
    return at == tokens.size() || sees(";");
  }

  void end() {
    skipSemicolons();
    if (at < tokens.size() || !closed) {
      throw expected(closed ? "the end of the statement" : "the end of a quote or comment");
    }
  }

  private boolean isAt(Token.Kind kind) {
    return at < tokens.size() && tokens.get(at).kind() == kind;
  }

  /** Reads an identifier. As in PostgreSQL, one without quotes is in lower case. */
  String name() {
    boolean quoted = !isAt(Token.Kind.WORD);
    String name = nameInDuckDb();
    return quoted ? name : name.toLowerCase(Locale.ROOT);
  }

  /** Reads the name of a column or a view as it is written, because DuckDB keeps its capitals. */
  String nameInDuckDb() {
    if (isAt(Token.Kind.WORD)) {
      return tokens.get(at++).value();
    }
    if (!isAt(Token.Kind.QUOTED_IDENTIFIER) || tokens.get(at).value().isEmpty()) {
      throw expected("a name");
    }
    return tokens.get(at++).value();
  }

  /** Reads a string, which may be the value of a parameter. */
  String string() {
    if (accept("CAST", "(")) {
      String text = literal();
      expect("AS", "VARCHAR", ")");
      return text;
    }
    return literal();
  }

  private String literal() {
    if (!isAt(Token.Kind.STRING)) {
      throw expected("a string in single quotes");
    }
    Token token = tokens.get(at++);
    if (!Character.isLetter(sql.charAt(token.start()))) {
      return token.value();
    }
    return ESCAPE
        .matcher(token.value())
        .replaceAll(escape ->
            switch (escape.group(1)) {
              case "n" -> "\n";
              case "r" -> "\r";
              case "t" -> "\t";
              case "\\", "'" -> escape.group();
              default -> throw expected("a string without numeric escapes");
            });
  }

  /** Reads a string, a number or a word, as it is written. */
  String value() {
    return !sees("CAST", "(") && (isAt(Token.Kind.WORD) || isAt(Token.Kind.NUMBER))
        ? tokens.get(at++).value()
        : string();
  }

  <T> List<T> list(String separator, Supplier<T> element) {
    var all = new ArrayList<T>();
    do {
      all.add(element.get());
    } while (accept(separator));
    return all;
  }

  /** Returns the text between a pair of parentheses. */
  String parenthesized() {
    expect("(");
    int first = at;
    int depth = 0;
    while (!atEnd() && (depth > 0 || !sees(")"))) {
      depth += sees("(") ? 1 : sees(")") ? -1 : 0;
      at++;
    }
    if (at == first) {
      throw expected("an expression");
    }
    expect(")");
    return sql.substring(tokens.get(first).start(), tokens.get(at - 2).end());
  }

  DeniedException expected(String what) {
    return new DeniedException(
        "Parser Error: expected "
            + what
            + (at < tokens.size()
                ? " at character " + (tokens.get(at).start() + 1)
                : " at the end"));
  }
}
