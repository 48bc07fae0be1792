package io.mangonel.planner.bind;

import io.mangonel.planner.database.Variables;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Makes the options of a file reader mean the same outside their statement. Shadow tables are
 * described on connections of their own, and all sessions find them by the text of the options.
 */
final class ReaderOptions {
  private static final String GET_VARIABLE = "getvariable";
  private static final Pattern MAY_VARY = Pattern.compile("(?i)\\(|current_|localtime");

  private ReaderOptions() {}

  /**
   * Returns the options with the values of their variables and of the clock, or nothing if only
   * their statement can tell what they are.
   *
   * @param parameters of the macro in which they stand, in lower case
   */
  static Optional<String> alone(String options, Set<String> parameters, StatementContext context) {
    if (parameters.isEmpty() && areConstant(options)) {
      return Optional.of(options);
    }
    String known = withTime(Variables.inlined(options, context.settings()), parameters, context);
    List<Token> tokens = Tokens.of(known + ",,");
    for (int i = 0; i < tokens.size(); i++) {
      String name = tokens.get(i).value().toLowerCase(Locale.ROOT);
      if (tokens.get(i).isIdentifier()
          && (tokens.get(i + 1).isSymbol('(')
              ? name.equals(GET_VARIABLE) || isMacro(name, context) || SubmitTime.isClock(name)
              : parameters.contains(name) && !isLabel(tokens, i))) {
        return Optional.empty();
      }
    }
    return Optional.of(known);
  }

  static boolean hasSubquery(List<Token> value) {
    return IntStream.range(0, value.size())
        .filter(at -> at == 0 || value.get(at - 1).isSymbol('('))
        .anyMatch(at -> StatementHead.QUERY_KEYWORDS.stream().anyMatch(value.get(at)::is));
  }

  /** Returns false also for some that are. */
  static boolean areConstant(String options) {
    return !MAY_VARY.matcher(options).find();
  }

  private static String withTime(String options, Set<String> parameters, StatementContext context) {
    List<Token> tokens = Tokens.of(options + "\n,,");
    var edits = new TextEdits(options);
    for (int i = 1; i < tokens.size() - 2; i++) {
      Token token = tokens.get(i);
      String name = token.value().toLowerCase(Locale.ROOT);
      if (!token.isIdentifier() || tokens.get(i - 1).isSymbol('.') || !SubmitTime.isClock(name)) {
        continue;
      }
      Token close = tokens.get(i + 2);
      if (tokens.get(i + 1).isSymbol('(')) {
        SubmitTime.ofCall(name, context.submittedAtMs())
            .filter(_ -> close.isSymbol(')') && !isMacro(name, context))
            .ifPresent(value -> edits.replace(token.start(), close.end(), value));
      } else if (!parameters.contains(name) && !isLabel(tokens, i)) {
        SubmitTime.ofWord(name, context.submittedAtMs())
            .ifPresent(value -> edits.replace(token.start(), token.end(), value));
      }
    }
    return edits.edited();
  }

  private static boolean isMacro(String name, StatementContext context) {
    return context.definitions().named(name).stream()
        .anyMatch(each -> each.kind() == DefinitionKind.MACRO);
  }

  /** Returns whether a name is that of an option or a field. */
  private static boolean isLabel(List<Token> tokens, int at) {
    Token second = tokens.get(at + 2);
    return tokens.get(at + 1).isSymbol(':')
        ? !second.isSymbol(':') && !tokens.get(at - 1).isSymbol('[')
        : tokens.get(at + 1).isSymbol('=') && (second.isSymbol('>') || beginsOption(tokens, at));
  }

  private static boolean beginsOption(List<Token> tokens, int at) {
    List<Token> ahead = tokens.subList(0, at);
    return ahead.getLast().isSymbol(',')
        && ahead.stream().filter(Token::opens).count()
            == ahead.stream().filter(Token::closes).count();
  }
}
