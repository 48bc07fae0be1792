package io.mangonel.planner.database;

import com.google.common.base.Ascii;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.List;
import java.util.SortedMap;

/** The values of a session's variables, which it keeps as SQL. */
public final class Variables {
  /** With an expression and {@link #LITERAL_END}, the query of a variable's value as a literal. */
  public static final String LITERAL_OF =
      "SELECT CASE WHEN typeof(v) = typeof(NULL) THEN 'NULL'"
          + " WHEN v IS NULL THEN 'CAST(NULL AS ' || typeof(v) || ')'"
          + " ELSE 'CAST(' || chr(39) ||"
          + " replace(v::VARCHAR, chr(39), chr(39) || chr(39)) || chr(39) ||"
          + " ' AS ' || typeof(v) || ')' END FROM (SELECT ";

  public static final String LITERAL_END = "\n) AS t(v) LIMIT 1";

  private Variables() {}

  /** Returns a text with the value of each {@code getvariable('name')} in its place. */
  public static String inlined(String sql, SortedMap<String, String> settings) {
    List<Token> tokens = Tokens.of(sql);
    var edits = new TextEdits(sql);
    for (int i = 0; i + 3 < tokens.size(); i++) {
      if (tokens.get(i).is("GETVARIABLE")
          && (i == 0 || !tokens.get(i - 1).isSymbol('.'))
          && tokens.get(i + 1).isSymbol('(')
          && tokens.get(i + 2).kind() == Token.Kind.STRING
          && tokens.get(i + 3).isSymbol(')')) {
        edits.replace(
            tokens.get(i).start(),
            tokens.get(i + 3).end(),
            value(tokens.get(i + 2).value(), settings));
      }
    }
    return edits.edited();
  }

  /** A value that a client has sent may end with a comment. */
  private static String value(String name, SortedMap<String, String> settings) {
    return settings.entrySet().stream()
        .filter(
            each -> Ascii.equalsIgnoreCase(each.getKey(), SessionSettings.VARIABLE_PREFIX + name))
        .map(each -> "(" + each.getValue() + "\n)")
        .reduce((_, later) -> later)
        .orElse("NULL");
  }
}
