package io.mangonel.planner.guard;

import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import io.mangonel.rights.DeniedException;
import java.util.List;
import java.util.Set;

/** Checks the parts of a statement that are cut out by tokens, and that no syntax tree covers. */
final class TokenCheck {
  private static final String OPERATORS = "+-*/<>=~!@#%^&|`?:";
  private static final List<String> TYPES =
      List.of(
          "DECIMAL",
          "NUMERIC",
          "VARCHAR",
          "STRUCT",
          "MAP",
          "ENUM",
          "UNION",
          "CHAR",
          "TIMESTAMP",
          "CAST",
          "AS");

  private TokenCheck() {}

  /** Refuses the few spellings that DuckDB's lexer and {@link Tokens} might cut differently. */
  static void requireUnambiguous(String sql) {
    List<Token> tokens = Tokens.of(sql);
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      boolean continued = i + 1 < tokens.size() && tokens.get(i + 1).kind() == Token.Kind.STRING;
      boolean doubtful =
          switch (token.kind()) {
            case WORD -> token.value().chars().anyMatch(TokenCheck::isInvisible);
            case NUMBER ->
                token.value().chars().anyMatch(c -> c == '$' || c >= 0x80)
                    || sql.startsWith("'", token.end());
            case STRING ->
                Character.isLetter(sql.charAt(token.start()))
                    && (continued || token.value().replace("\\\\", "").contains("\\'"));
            case SYMBOL ->
                OPERATORS.contains(token.value())
                    && (sql.startsWith("--", token.end()) || sql.startsWith("/*", token.end()));
            case QUOTED_IDENTIFIER -> false;
          };
      if (doubtful) {
        throw DeniedException.because(
            "rights cannot be checked at character "
                + (token.start() + 1)
                + ": put plain spaces around words and comments, and write a quote in a string as ''");
      }
    }
    if (sql.contains("\0")) {
      throw DeniedException.because("rights cannot be checked in a text with a NUL character");
    }
  }

  /** Refuses a macro whose caller could choose the name of a file reader's option. */
  static void requireNoParameter(Set<String> options, String createMacro) {
    var head = (StatementHead.CreateMacro) StatementHead.of(createMacro);
    int at = head.parametersStart();
    for (TextEdits.Range body : head.bodies()) {
      for (Token token : Tokens.of(createMacro.substring(at, body.start()))) {
        if (options.contains(TextUses.folded(token.value()))) {
          throw DeniedException.because(
              token.value()
                  + " is both a parameter of a macro and an option: write the option with :=");
        }
      }
      at = body.end();
    }
  }

  private static boolean isInvisible(int character) {
    return Character.isSpaceChar(character) || Character.getType(character) == Character.FORMAT;
  }

  /** Refuses a query or a call in a place that needs only names and constants. */
  static void requireConstant(String text, String place) {
    List<Token> tokens = Tokens.of(text);
    for (int i = 0; i + 1 < tokens.size(); i++) {
      Token token = tokens.get(i);
      Token next = tokens.get(i + 1);
      boolean call = token.isName() && next.isSymbol('(') && TYPES.stream().noneMatch(token::is);
      boolean query =
          token.isSymbol('(') && StatementHead.QUERY_KEYWORDS.stream().anyMatch(next::is);
      if (call || query) {
        throw DeniedException.because("only an admin may use a query or a function in " + place);
      }
    }
  }
}
