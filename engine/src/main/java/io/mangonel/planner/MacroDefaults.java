package io.mangonel.planner;

import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Puts values in the place of the defaults of a macro's parameters. DuckDB computes those when the
 * macro is made, and here that happens again for statements of other times and time zones.
 */
final class MacroDefaults {
  private MacroDefaults() {}

  /**
   * @param text has one list of parameters in parentheses
   * @param literal gives the value of an expression as SQL, if it can
   */
  static String computed(String text, Function<String, Optional<String>> literal) {
    var edits = new TextEdits(text);
    List<Token> tokens = Tokens.of(text);
    int depth = 0;
    int first = -1;
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (depth == 1 && (token.isSymbol(',') || token.closes())) {
        // A plain constant keeps its text, which takes the type that its place needs.
        if (first >= 0 && isComputed(tokens.subList(first, i))) {
          int start = tokens.get(first).start();
          int end = tokens.get(i - 1).end();
          literal
              .apply(text.substring(start, end))
              .ifPresent(value -> edits.replace(start, end, value));
        }
        first = -1;
      } else if (depth == 1 && first < 0 && isAssignment(tokens.get(i - 1), token)) {
        first = i + 1;
      }
      depth += token.opens() ? 1 : token.closes() ? -1 : 0;
    }
    return edits.edited();
  }

  private static boolean isAssignment(Token one, Token other) {
    return (one.isSymbol(':') && other.isSymbol('=')) || (one.isSymbol('=') && other.isSymbol('>'));
  }

  /** Settings decide what a division by zero gives. */
  private static boolean isComputed(List<Token> expression) {
    return expression.stream()
        .anyMatch(token ->
            token.isIdentifier() ? !token.is("NULL") : token.isSymbol('/') || token.isSymbol('%'));
  }
}
