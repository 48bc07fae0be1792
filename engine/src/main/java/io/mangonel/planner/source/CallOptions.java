package io.mangonel.planner.source;

import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The options of a reader, each as its user wrote it. */
record CallOptions(List<Written> all) {
  /**
   * @param name in lower case
   * @param text the value if it is one string or the word auto, or null
   * @param sql the whole option with its leading comma
   */
  record Written(String name, @Nullable String text, String sql) {}

  static CallOptions of(String options) {
    var all = new ArrayList<Written>();
    List<Token> tokens = Tokens.of(options + "\n,");
    int depth = 0;
    int start = 0;
    for (int i = 1; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      depth += token.opens() ? 1 : token.closes() ? -1 : 0;
      if (depth == 0 && token.isSymbol(',')) {
        Token last = tokens.get(i - 1);
        all.add(
            new Written(
                tokens.get(start + 1).value().toLowerCase(Locale.ROOT),
                text(tokens.subList(start + 1, i)),
                options.substring(tokens.get(start).start(), last.end())));
        start = i;
      }
    }
    return new CallOptions(all);
  }

  private static @Nullable String text(List<Token> option) {
    List<Token> value =
        option.stream()
            .skip(1)
            .dropWhile(token -> token.kind() == Token.Kind.SYMBOL && ":=>".contains(token.value()))
            .toList();
    return Tokens.constant(value)
        .filter(token -> token.kind() == Token.Kind.STRING || token.is("AUTO"))
        .map(Token::value)
        .orElse(null);
  }

  CallOptions only(Set<String> names) {
    return new CallOptions(all.stream().filter(option -> names.contains(option.name)).toList());
  }

  CallOptions without(Set<String> names) {
    return new CallOptions(all.stream().filter(option -> !names.contains(option.name)).toList());
  }

  Optional<String> text(String name) {
    return only(Set.of(name)).all.stream().findFirst().map(Written::text);
  }

  /** Returns whether a switch is given, and not as false or 0. */
  boolean isOn(String name) {
    return only(Set.of(name)).all.stream()
        .anyMatch(option -> !option.sql.matches("(?is).*\\b(false|f|0)\\b.*"));
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  String sql() {
    return all.stream().map(Written::sql).collect(Collectors.joining());
  }
}
