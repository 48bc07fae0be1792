package io.mangonel.planner.pivot;

import io.mangonel.planner.bind.Inspection;
import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.guard.StatementReads;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.TextEdits.Range;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Finds an {@link OpenPivot} in a statement. DuckDB gives no syntax tree for such a statement, so
 * tokens tell where its parts end, and DuckDB's parser tells what each part is.
 */
public final class PivotFinder {
  private static final List<String> AFTER_PIVOT =
      List.of("UNION", "EXCEPT", "INTERSECT", "ORDER", "LIMIT", "OFFSET", "FETCH");
  private static final List<String> BEFORE_QUERY =
      List.of("EXPLAIN", "ANALYZE", "ANALYSE", "DESCRIBE", "DESC", "SHOW", "SUMMARIZE");

  private static final List<String> QUERY_STARTS = List.of("SELECT", "FROM", "PIVOT", "UNPIVOT");

  /** It explains the query in lists of jobs. */
  private static final String TITLE = "/* the values of a PIVOT */ ";

  /** One of the rows may be NULL. */
  private static final String LIMIT = " LIMIT " + (OpenPivot.TOO_MANY_VALUES + 1);

  private static final String ANY_PIVOT = "PIVOT t ON ";

  private final Inspection inspection;
  private final String sql;
  private final List<Token> tokens;

  /** For each bracket the index of its partner, and for any other token its own. */
  private final int[] partners;

  private PivotFinder(Inspection inspection, String sql) {
    this.inspection = inspection;
    this.sql = sql;
    this.tokens = Tokens.of(sql);
    this.partners = IntStream.range(0, tokens.size()).toArray();
    var open = new ArrayDeque<Integer>();
    for (int i = 0; i < tokens.size(); i++) {
      if (tokens.get(i).opens()) {
        open.push(i);
      } else if (tokens.get(i).closes() && !open.isEmpty()) {
        partners[i] = open.pop();
        partners[partners[i]] = i;
      }
    }
  }

  /** Returns one whose values depend on no other. A statement that does not parse has none. */
  public static Optional<OpenPivot> first(StatementBinder binder, String sql) {
    if (!OpenPivot.mayBeIn(sql) || !readsRows(sql)) {
      return Optional.empty();
    }
    try {
      return Inspection.run(binder, inspection -> new PivotFinder(inspection, sql).first());
    } catch (RejectedException reportedByPlanning) {
      return Optional.empty();
    }
  }

  private Optional<OpenPivot> first() throws RejectedException, SQLException {
    if (!isOpen(StatementReads.queryOf(sql).orElseThrow())) {
      return Optional.empty();
    }
    // What a PIVOT reads ends ahead of it. A later keyword with the same end begins a table's
    // clause.
    var startsByEnd = new TreeMap<Integer, Integer>();
    for (int i = 0; i < tokens.size(); i++) {
      if (OpenPivot.isKeyword(tokens.get(i)) && !isName(i)) {
        startsByEnd.putIfAbsent(next(i, AFTER_PIVOT), i);
      }
    }
    for (var pivot : startsByEnd.entrySet()) {
      if (isOpen(text(pivot.getValue(), pivot.getKey()))) {
        return firstColumn(pivot.getValue(), pivot.getKey());
      }
    }
    return Optional.empty();
  }

  private static boolean readsRows(String sql) {
    StatementHead head = StatementHead.of(sql);
    if (head instanceof StatementHead.Explain explain && !explain.options()) {
      head = StatementHead.of(sql.substring(explain.start()));
    }
    return head instanceof StatementHead.Query || head instanceof StatementHead.Copy;
  }

  private Optional<OpenPivot> firstColumn(int pivot, int end)
      throws RejectedException, SQLException {
    // Any earlier ON belongs to a join.
    int on = end - 1;
    while (on > pivot && !isKeyword(on, List.of("ON"))) {
      on = partners[on] - 1;
    }
    int columnsEnd = Math.min(end, next(on, List.of("USING", "GROUP")));
    int start = on + 1;
    while (on > pivot && start < columnsEnd) {
      int comma = start;
      while (comma < columnsEnd && !tokens.get(comma).isSymbol(',')) {
        comma = partners[comma] + 1;
      }
      if (isOpen(ANY_PIVOT + text(start, comma))) {
        return Optional.of(
            hasSubquery(start, comma)
                ? ofSubquery(start, comma)
                : ofSource(pivot, on, range(start, comma)));
      }
      start = comma + 1;
    }
    return Optional.empty();
  }

  /**
   * An IN may also be part of the expression: {@code k + 1 IN (2, 3)} has the values true and
   * false.
   */
  private boolean hasSubquery(int start, int end) throws RejectedException, SQLException {
    int in = partners[end - 1] - 1;
    return in > start
        && tokens.get(end - 1).isSymbol(')')
        && isKeyword(in, List.of("IN"))
        && !isOpen(ANY_PIVOT + text(start, in + 1) + " (1)");
  }

  /** In DuckDB such a subquery sees no WITH clause around it. */
  private OpenPivot ofSubquery(int start, int end) {
    int bracket = partners[end - 1];
    Range subquery = range(bracket, end);
    var query = new TextEdits(sql);
    query.replace(
        0,
        subquery.start(),
        TITLE
            + "SELECT * EXCLUDE (mangonel_row) FROM (SELECT CAST(COLUMNS(*) AS VARCHAR),"
            + " system.main.row_number() OVER () AS mangonel_row FROM ");
    query.replace(
        subquery.end(),
        sql.length(),
        ") GROUP BY ALL ORDER BY system.main.min(mangonel_row) ASC" + LIMIT);
    return new OpenPivot(query, range(start, bracket - 1), subquery.end());
  }

  /**
   * FROM stands first, so that the query keeps the order of the text and its errors find their
   * place.
   */
  private OpenPivot ofSource(int pivot, int on, Range expression) {
    var query = new TextEdits(sql);
    List<Range> clauses = withClauses(pivot);
    int at = 0;
    String before = TITLE + "FROM (";
    for (Range clause : clauses) {
      query.replace(at, clause.start(), before);
      at = clause.end();
      before = " FROM (";
    }
    Range source = range(pivot + 1, on);
    query.replace(at, source.start(), before + "FROM ");
    query.replace(source.end(), expression.start(), " SELECT DISTINCT CAST(");
    query.replace(
        expression.end(),
        sql.length(),
        " AS VARCHAR) AS mangonel_value"
            + ")".repeat(clauses.size() + 1)
            + " ORDER BY 1 ASC"
            + LIMIT);
    return new OpenPivot(query, expression, expression.end());
  }

  /**
   * Returns the WITH clauses around a token, from the outermost, as far as they stand ahead of it.
   */
  private List<Range> withClauses(int token) {
    List<Range> clauses = new ArrayList<>();
    for (int i = token - 1; i >= 0; i = Math.min(i, partners[i]) - 1) {
      if (tokens.get(i).is("WITH")
          && (i == 0
              || tokens.get(i - 1).opens()
              || tokens.get(i - 1).isSymbol(';')
              || isKeyword(i - (tokens.get(i - 1).closes() ? 2 : 1), BEFORE_QUERY))) {
        int end = endOfDefinitions(i, token);
        if (end > i) {
          clauses.addFirst(range(i, end));
        }
      }
    }
    return clauses;
  }

  private int endOfDefinitions(int with, int limit) {
    int end = with;
    // The last definition may have a comma, too.
    while (end == with || (tokens.get(end).isSymbol(',') && !isKeyword(end + 1, QUERY_STARTS))) {
      int body = next(end, List.of("AS"));
      while (body < limit && !tokens.get(body).opens()) {
        body++;
      }
      if (body >= limit || partners[body] >= limit) {
        break;
      }
      end = partners[body] + 1;
    }
    return end;
  }

  /** Returns the next of these keywords within the same brackets, or the end of those. */
  private int next(int start, List<String> keywords) {
    int i = start;
    while (i < tokens.size()
        && !tokens.get(i).closes()
        && !tokens.get(i).isSymbol(';')
        && !isKeyword(i, keywords)) {
      i = partners[i] + 1;
    }
    return i;
  }

  private boolean isKeyword(int i, List<String> keywords) {
    return keywords.stream().anyMatch(tokens.get(i)::is) && !isName(i);
  }

  /** In these places a reserved word is a name. */
  private boolean isName(int i) {
    return i > 0 && (isField(i) || isType(i) || isKeyword(i - 1, List.of("AS")));
  }

  /** The point of {@code 100.} belongs to the number. */
  private boolean isField(int i) {
    return i > 1
        && tokens.get(i - 1).isSymbol('.')
        && tokens.get(i - 2).kind() != Token.Kind.NUMBER;
  }

  private boolean isType(int i) {
    return i > 1 && tokens.get(i - 1).isSymbol(':') && tokens.get(i - 2).isSymbol(':');
  }

  private boolean isOpen(String query) throws RejectedException, SQLException {
    return !inspection.parse(query).serializable();
  }

  private Range range(int start, int end) {
    return new Range(tokens.get(start).start(), tokens.get(end - 1).end());
  }

  private String text(int start, int end) {
    Range range = range(start, end);
    return sql.substring(range.start(), range.end());
  }
}
