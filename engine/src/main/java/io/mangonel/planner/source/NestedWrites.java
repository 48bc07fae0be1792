package io.mangonel.planner.source;

import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.text.Token;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Refuses a writing statement in or behind a WITH clause. It looks like a query, but a query may
 * run twice, and its files would not be published (rule T16). The check reads tokens, because
 * DuckDB gives no syntax tree for some statements.
 */
public final class NestedWrites {
  /**
   * Unlike {@code query}, this function runs its text as a statement of its own, which may write.
   */
  public static final String EXECUTING = "json_execute_serialized_sql";

  private static final List<String> WRITING =
      List.of("COPY", "INSERT", "UPDATE", "DELETE", "TRUNCATE", "MERGE");

  private NestedWrites() {}

  public static void refuse(List<Token> tokens) throws RejectedException {
    var bodies = new ArrayDeque<Boolean>(); // Whether each open bracket holds a WITH query.
    boolean with = false;
    boolean startsStatement = false;
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (startsStatement && WRITING.stream().anyMatch(token::is)) {
        throw refusal(token.is("COPY"));
      }
      with |= token.value().equalsIgnoreCase("WITH");
      if (token.isSymbol('(')) {
        startsStatement = with && opensBody(tokens, i);
        bodies.push(startsStatement);
      } else {
        startsStatement = token.isSymbol(')') && !bodies.isEmpty() && bodies.pop();
      }
    }
  }

  private static boolean opensBody(List<Token> tokens, int at) {
    return at >= 3
        && !tokens.get(at - 3).is("WINDOW")
        && (tokens.get(at - 1).is("AS") || tokens.get(at - 1).is("MATERIALIZED"));
  }

  static RejectedException refusal(boolean copy) {
    return new RejectedException(
        "a query cannot write, because "
            + (copy ? "it may run more than once" : "tables are read-only")
            + ": run COPY (SELECT ...) TO 'file' as a statement of its own");
  }
}
