package io.mangonel.planner.database;

import com.google.common.base.Ascii;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.List;
import java.util.SortedMap;

/** The values of a session's variables, which it keeps as SQL. */
public final class Variables {
  /**
   * The text of an instant in the session's zone has no seconds in its offset, and may be of
   * another calendar.
   */
  private static final String TEXT_OF_V =
      "coalesce(CASE WHEN t = 'TIMESTAMP WITH TIME ZONE' THEN system.main.make_timestamp("
          + "system.main.epoch_us(TRY_CAST(v AS TIMESTAMPTZ)))::VARCHAR || '+00' END, v::VARCHAR)";

  private static final String FROM_VALUE =
      " FROM (SELECT v, system.main.typeof(v) AS t FROM (SELECT ";

  /** With an expression and {@link #LITERAL_END}, the query of a variable's value as a literal. */
  public static final String LITERAL_OF =
      "SELECT CASE WHEN t = system.main.typeof(NULL) THEN 'NULL'"
          + " WHEN v IS NULL THEN 'CAST(NULL AS ' || t || ')'"
          + " ELSE 'CAST(''' || system.main.replace("
          + TEXT_OF_V
          + ", '''', '''''') || ''' AS ' || t || ')' END"
          + FROM_VALUE;

  public static final String LITERAL_END = "\n) AS computed(v) LIMIT 1)";

  private Variables() {}

  /** Returns the query of an expression's values as texts that no setting changes. */
  public static String textsOf(String expression) {
    return "SELECT " + TEXT_OF_V + FROM_VALUE + "(" + expression + "\n)) AS computed(v))";
  }

  /** Returns a text with the value of each {@code getvariable('name')} in its place. */
  public static String inlined(String sql, SortedMap<String, String> settings) {
    List<Token> tokens = Tokens.of(sql);
    var edits = new TextEdits(sql);
    for (int i = 0; i + 3 < tokens.size(); i++) {
      if (tokens.get(i).isIdentifier()
          && tokens.get(i).value().equalsIgnoreCase("getvariable")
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
