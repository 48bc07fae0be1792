package io.mangonel.planner.bind;

import com.google.common.base.Ascii;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Makes the options of a file reader mean the same outside their statement. Shadow tables are
 * described on connections of their own, and all sessions find them by the text of the options.
 */
final class ReaderOptions {
  private static final String GET_VARIABLE = "getvariable";

  private ReaderOptions() {}

  /**
   * Returns the options with the values of their variables, or nothing if only their statement can
   * tell what they are.
   *
   * @param parameters of the macro in which they stand, in lower case
   */
  static Optional<String> alone(String options, Set<String> parameters, StatementContext context) {
    if (parameters.isEmpty() && options.indexOf('(') < 0) {
      return Optional.of(options);
    }
    List<Token> tokens = Tokens.of(options + ",");
    var edits = new TextEdits(options);
    for (int i = 0; i < tokens.size() - 1; i++) {
      if (!tokens.get(i).isName()) {
        continue;
      }
      String name = tokens.get(i).value().toLowerCase(Locale.ROOT);
      boolean called = tokens.get(i + 1).isSymbol('(');
      if (called ? isMacro(name, context) : parameters.contains(name) && !isLabel(tokens, i)) {
        return Optional.empty();
      }
      if (called && name.equals(GET_VARIABLE)) {
        if (tokens.get(i - 1).isSymbol('.')
            || tokens.get(i + 2).kind() != Token.Kind.STRING
            || !tokens.get(i + 3).isSymbol(')')) {
          return Optional.empty();
        }
        edits.replace(
            tokens.get(i).start(),
            tokens.get(i + 3).end(),
            value(tokens.get(i + 2).value(), context));
      }
    }
    return Optional.of(edits.edited());
  }

  private static boolean isMacro(String name, StatementContext context) {
    return context.definitions().named(name).stream()
        .anyMatch(each -> each.kind() == DefinitionKind.MACRO);
  }

  /** Returns whether a name is that of a struct's field. */
  private static boolean isLabel(List<Token> tokens, int at) {
    return (tokens.get(at - 1).isSymbol('{') || tokens.get(at - 1).isSymbol(','))
        && tokens.get(at + 1).isSymbol(':')
        && !tokens.get(at + 2).isSymbol(':');
  }

  private static String value(String variable, StatementContext context) {
    return context.settings().entrySet().stream()
        .filter(
            each ->
                Ascii.equalsIgnoreCase(each.getKey(), SessionSettings.VARIABLE_PREFIX + variable))
        .map(each -> "(" + each.getValue() + "\n)")
        .reduce((_, later) -> later)
        .orElse("NULL");
  }
}
