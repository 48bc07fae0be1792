package io.mangonel.planner.source;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.List;
import java.util.Locale;

/**
 * Makes DuckDB itself refuse a write in the argument of {@code json_execute_serialized_sql}. That
 * argument may depend on a macro's parameter or on the executor, so planning cannot check it.
 */
public final class SerializedStatements {
  /**
   * Finds a COPY in the syntax tree, or in a string that the statement passes to another such call.
   */
  private static final String WRITE =
      "(?is)\"type\":\"COPY_QUERY_NODE\"|\"function_name\":\""
          + NestedWrites.EXECUTING
          + "\".*(COPY_QUERY_NODE|\\((\\s|\\\\+[nrt])*COPY\\b)";

  /** The lambda checks and returns one value, even if the argument is volatile. */
  private static final String BEFORE = " system.main.list_transform([CAST((";

  private static final String AFTER =
      ") AS VARCHAR)], lambda mangonel_tree: CASE WHEN"
          + " system.main.regexp_matches(system.main.json_extract(mangonel_tree, '$'), "
          + Sql.literal(WRITE)
          + ") THEN system.main.error("
          + Sql.literal(NestedWrites.refusal(true).text())
          + ") ELSE mangonel_tree END)[1]";

  private SerializedStatements() {}

  /**
   * Returns the text with the check around the argument of each call, also inside {@code query}.
   */
  public static String checked(String sql) {
    if (!sql.toLowerCase(Locale.ROOT).contains(NestedWrites.EXECUTING)) {
      return sql;
    }
    var edits = new TextEdits(sql);
    addChecks(edits);
    List<Token> tokens = Tokens.of(sql);
    for (int i = 2; i < tokens.size(); i++) {
      Token text = tokens.get(i);
      if (text.kind() == Token.Kind.STRING
          && tokens.get(i - 2).is("QUERY")
          && tokens.get(i - 1).isSymbol('(')
          && !Character.isLetter(sql.charAt(text.start()))) {
        edits.replace(text.start(), text.end(), Sql.literal(checked(text.value())));
      }
    }
    return edits.edited();
  }

  /** Adds the check to the calls that stand outside strings. */
  public static void addChecks(TextEdits edits) {
    List<Token> tokens = Tokens.of(edits.original());
    for (int i = 0; i + 3 < tokens.size(); i++) {
      if (tokens.get(i).value().equalsIgnoreCase(NestedWrites.EXECUTING)
          && tokens.get(i + 1).isSymbol('(')
          && !tokens.get(i + 2).closes()
          && !ListingGuard.definesTable(tokens, i + 2)) {
        int start = tokens.get(i + 2).start();
        int end = ListingGuard.argumentEnd(tokens, i + 2);
        edits.replace(start, start, BEFORE);
        edits.replace(end, end, AFTER);
      }
    }
  }
}
