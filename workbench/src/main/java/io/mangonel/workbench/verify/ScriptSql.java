package io.mangonel.workbench.verify;

import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** One statement of a script, without its semicolon. */
record ScriptSql(String text, List<Token> tokens) {
  /** The table that {@link #overRows} reads. */
  static final String ROWS = "CREATE TABLE some_rows AS FROM range(3) t(some_row)";

  private static final Set<String> QUERIES =
      Set.of("select", "from", "with", "values", "pivot", "unpivot", "(");

  private static final Pattern DEFINITION =
      Pattern.compile(
          "(?i)^create\\s+(or\\s+replace\\s+)?(temp\\w*\\s+)?(?=(view|macro|function|type)\\b)");

  private static final Pattern OF_SESSION =
      Pattern.compile("(?i)^(drop\\s+(view|macro|function|type)|set|reset)\\b");

  /** Two runs of DuckDB itself would differ, or the answer describes the process. */
  private static final Pattern VARIES =
      Pattern.compile(
          "(?i)\\b((random|\\w*uuid\\w*|now|today|stats|vector_type|pragma_\\w+|\\w*sleep\\w*)\\s*\\("
              + "|(get_)?current_\\w+|duckdb_\\w+|(table)?sample\\b|localtime"
              + "|information_schema|sqlite_|pg_)");

  static List<ScriptSql> split(String text) {
    List<ScriptSql> statements = new ArrayList<>();
    List<Token> all = Tokens.of(text);
    int first = 0;
    for (int at = 0; at <= all.size(); at++) {
      if (at == all.size() || all.get(at).isSymbol(';')) {
        if (at > first) {
          String one = text.substring(all.get(first).start(), all.get(at - 1).end());
          statements.add(new ScriptSql(one, Tokens.of(one)));
        }
        first = at + 1;
      }
    }
    return statements;
  }

  boolean isQuery() {
    return QUERIES.contains(tokens.getFirst().value().toLowerCase(Locale.ROOT));
  }

  boolean mayChangeTables() {
    return Stream.of("CREATE", "DROP", "ALTER", "INSERT", "UPDATE", "DELETE", "TRUNCATE")
        .anyMatch(tokens.getFirst()::is);
  }

  boolean varies() {
    return VARIES.matcher(text).find();
  }

  /** Returns a setting or a definition in the form that lasts for one session. */
  Optional<String> forSession() {
    Matcher definition = DEFINITION.matcher(text);
    return definition.find()
        ? Optional.of(definition.replaceFirst("CREATE OR REPLACE TEMP "))
        : Optional.of(text).filter(OF_SESSION.asPredicate());
  }

  boolean isOrdered() {
    return hasOutermost("ORDER");
  }

  private boolean hasOutermost(String keyword) {
    int depth = 0;
    for (Token token : tokens) {
      depth += token.opens() ? 1 : token.closes() ? -1 : 0;
      if (depth == 0 && token.is(keyword)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Turns a query without a table into one whose first arguments depend on a row. DuckDB would fold
   * its calls otherwise, and no stage would have them.
   */
  Optional<String> overRows() {
    if (hasOutermost("FROM") || isOrdered()) {
      return Optional.empty();
    }
    StringBuilder sql = new StringBuilder();
    int copied = 0;
    for (int at = 1; at < tokens.size(); at++) {
      Token token = tokens.get(at);
      if (isFirstValue(at)) {
        sql.append(text, copied, token.start()).append("(CASE WHEN some_row < 2 THEN ");
        sql.append(text, token.start(), token.end()).append(" END)");
        copied = token.end();
      }
    }
    return Optional.of(sql + text.substring(copied) + " FROM some_rows ORDER BY some_row");
  }

  private boolean isFirstValue(int at) {
    Token.Kind kind = tokens.get(at).kind();
    Token previous = tokens.get(at - 1);
    boolean ofType =
        at > 1
            && tokens.get(at - 2).isName()
            && (previous.isSymbol('[')
                ? !tokens.get(at - 2).is("SELECT")
                : tokens.get(at - 2).is("DECIMAL"));
    return (kind == Token.Kind.STRING || kind == Token.Kind.NUMBER)
        && !ofType
        && (previous.is("SELECT")
            || previous.isSymbol('(')
            || previous.isSymbol('[')
            || previous.isSymbol(':'));
  }
}
