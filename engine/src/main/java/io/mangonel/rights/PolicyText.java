package io.mangonel.rights;

import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The names in a policy's expression. It is bound anew for each statement, so a name that loses its
 * meaning may find another one, and open the view. These questions go by tokens, and err towards
 * yes.
 */
public final class PolicyText {
  private static final Token NONE = new Token(Token.Kind.SYMBOL, 0, 0, " ");

  /** Without a column of this name, DuckDB takes it for a function. */
  private static final List<String> FUNCTIONS =
      List.of("user", "current_user", "current_role", "session_user");

  private final List<Token> tokens;
  private final BitSet inSubquery = new BitSet();

  public PolicyText(String expression) {
    this.tokens = Tokens.of(expression);
    var outer = new ArrayDeque<Boolean>();
    boolean inside = false;
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (token.opens()) {
        outer.push(inside);
      } else if (token.closes() && !outer.isEmpty()) {
        inside = outer.pop();
      } else {
        inside |=
            is(i, "UNION", "EXCEPT", "INTERSECT")
                || ((i == 0 || at(i - 1).opens())
                    && StatementHead.QUERY_KEYWORDS.stream().anyMatch(token::is));
      }
      inSubquery.set(i, inside);
    }
  }

  /**
   * Returns a column of the view whose bare name has a second meaning to fall back on. In a
   * subquery that is the column of the other table.
   */
  public Optional<String> ambiguous(List<String> columns) {
    return columns.stream()
        .filter(
            column ->
                places(column)
                    .filter(
                        i ->
                            inSubquery.get(i)
                                || FUNCTIONS.stream().anyMatch(column::equalsIgnoreCase))
                    .anyMatch(this::isBareColumn))
        .findFirst();
  }

  private boolean isBareColumn(int i) {
    boolean table = is(i - 1, "FROM", "JOIN") && !is(i - 2, "DISTINCT");
    return !table
        && !is(i - 1, "AS")
        && !is(i + 1, "BY")
        && !at(i - 1).isSymbol('.')
        && !at(i + 1).isSymbol('.')
        && !at(i + 1).isSymbol('(')
        && !isDeclared(i);
  }

  /** Returns whether a name stands in the list of a table's alias, as in {@code r(k)}. */
  private boolean isDeclared(int i) {
    int first = i;
    while (at(first - 1).isSymbol(',') && at(first - 2).isIdentifier()) {
      first -= 2;
    }
    return at(first - 1).isSymbol('(') && qualifiesBy(at(first - 2).value());
  }

  /** Returns whether it names columns by this table. */
  public boolean qualifiesBy(String table) {
    return places(table).anyMatch(i -> at(i + 1).isSymbol('.'));
  }

  /** Returns whether it asks for a role by name, as in {@code has_role('name')}. */
  public boolean hasRole(String role) {
    return Stream.of("has_role", "pg_has_role")
        .flatMapToInt(this::places)
        .anyMatch(
            i ->
                tokens.stream()
                    .skip(i)
                    .takeWhile(token -> !token.closes())
                    .anyMatch(
                        token ->
                            token.kind() == Token.Kind.STRING
                                && token.value().equalsIgnoreCase(role)));
  }

  /**
   * Returns whether it reads a view or calls a macro.
   *
   * @param home the schema in which its names are looked up, ahead of {@code main}
   */
  public boolean uses(Securable object, String home) {
    IntStream named = places(object.name());
    return switch (object.kind()) {
      case VIEW -> named.anyMatch(i -> inSubquery.get(i) && isTable(i) && isIn(object, i, home));
      case MACRO, TABLE_MACRO ->
          named.anyMatch(i -> at(i + 1).isSymbol('(') && isIn(object, i, home));
      default -> false;
    };
  }

  private boolean isTable(int i) {
    return is(i - 1, "FROM", "JOIN", "TABLE")
        || Stream.of(',', '.', ':').anyMatch(at(i - 1)::isSymbol);
  }

  private boolean isIn(Securable object, int i, String home) {
    Stream<String> schemas =
        at(i - 1).isSymbol('.') ? Stream.of(at(i - 2).value()) : Stream.of(home, "main");
    return schemas.anyMatch(object.parts().get(1)::equalsIgnoreCase);
  }

  private IntStream places(String name) {
    return IntStream.range(0, tokens.size())
        .filter(i -> at(i).isIdentifier() && at(i).value().equalsIgnoreCase(name));
  }

  private boolean is(int i, String... keywords) {
    return Stream.of(keywords).anyMatch(at(i)::is);
  }

  private Token at(int i) {
    return i >= 0 && i < tokens.size() ? tokens.get(i) : NONE;
  }
}
