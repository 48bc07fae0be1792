package io.mangonel.rights;

import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The names in a policy's expression. It is bound anew for each statement, so a name that loses its
 * meaning may find another one, and open the view. These questions go by tokens, and err towards
 * yes.
 */
public final class PolicyText {
  private static final Token NONE = new Token(Token.Kind.SYMBOL, 0, 0, " ");

  /** Without a column of such a name, DuckDB takes it for a function. */
  private static final Pattern FUNCTIONS =
      Pattern.compile(
          "(?i)user|session_user|current_(user|role|date|time|timestamp|schema|catalog)");

  /** The one of them that the tables of a subquery are likely to have, too. */
  private static final String USER = "user";

  /**
   * Where a token stands.
   *
   * @param opening the index of the innermost bracket around it, or -1
   */
  private record Place(boolean inSubquery, int opening) {}

  private final List<Token> tokens;
  private final List<Place> places = new ArrayList<>();

  public PolicyText(String expression) {
    this.tokens = Tokens.of(expression);
    var outer = new ArrayDeque<Place>();
    var place = new Place(false, -1);
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      if (token.opens()) {
        outer.push(place);
        place = new Place(place.inSubquery, i);
      } else if (token.closes() && !outer.isEmpty()) {
        place = outer.pop();
      } else if (is(i, "UNION", "EXCEPT", "INTERSECT")
          || (place.opening == i - 1
              && StatementHead.QUERY_KEYWORDS.stream().anyMatch(token::is))) {
        place = new Place(true, place.opening);
      }
      places.add(place);
    }
  }

  /**
   * Returns a column whose bare name has a second meaning to fall back on: a function, or in a
   * subquery the view's column of that name.
   */
  public Optional<String> ambiguous(List<String> columns) {
    return Stream.concat(columns.stream(), Stream.of(USER))
        .filter(column ->
            find(column)
                .filter(i -> places.get(i).inSubquery || FUNCTIONS.matcher(column).matches())
                .anyMatch(this::isBareColumn))
        .findFirst();
  }

  private boolean isBareColumn(int i) {
    boolean qualifies = at(i + 1).isSymbol('.') && !at(i + 3).isSymbol('(');
    boolean call = at(i + 1).isSymbol('(');
    boolean declared = is(i - 1, "AS") || qualifiesBy(at(places.get(i).opening - 1).value());
    return !(qualifies
        || call
        || declared
        || at(i - 1).isSymbol('.')
        || isFrom(i - 1)
        || isKeyword(i)
        || isWithin(i, "USING"));
  }

  /** A type or a part of a date may be spelt like a column. */
  private boolean isKeyword(int i) {
    return (at(i - 1).isSymbol(':') && at(i - 2).isSymbol(':'))
        || at(i + 1).kind() == Token.Kind.STRING
        || (is(i - 2, "EXTRACT") && at(i - 1).opens())
        || (is(i - 2, "INTERVAL")
            && Set.of(Token.Kind.NUMBER, Token.Kind.STRING).contains(at(i - 1).kind()))
        || is(i + 1, "BY");
  }

  /** Returns whether tables follow. */
  private boolean isFrom(int i) {
    return is(i, "FROM", "JOIN", "TABLE")
        && !is(i - 1, "DISTINCT")
        && !isWithin(i, "EXTRACT", "TRIM", "SUBSTRING", "OVERLAY");
  }

  private boolean isWithin(int i, String... calls) {
    return is(places.get(i).opening - 1, calls);
  }

  /** Returns whether it names columns by this table. */
  public boolean qualifiesBy(String table) {
    return find(table).anyMatch(i -> at(i + 1).isSymbol('.'));
  }

  /** Returns whether it asks for a role by name, as in {@code has_role('name')}. */
  public boolean hasRole(String role) {
    return findText(role)
        .flatMap(text -> IntStream.iterate(text, i -> i >= 0, i -> places.get(i).opening - 1))
        .anyMatch(i -> isWithin(i, "HAS_ROLE", "PG_HAS_ROLE"));
  }

  /**
   * Returns whether it reads a view or calls a macro.
   *
   * @param home the schema in which its names are looked up, ahead of {@code main}
   */
  public boolean uses(Securable object, String home) {
    String name = object.name();
    return switch (object.kind()) {
      case VIEW ->
          IntStream.concat(
                  find(name).filter(this::isTable),
                  findText(name).filter(i -> isWithin(i, "QUERY_TABLE")))
              .anyMatch(i -> isIn(object, i, home));
      case MACRO, TABLE_MACRO ->
          find(name).anyMatch(i -> at(i + 1).isSymbol('(') && isIn(object, i, home));
      default -> false;
    };
  }

  private boolean isTable(int i) {
    return places.get(i).inSubquery
        && (isFrom(at(i - 1).opens() ? i - 2 : i - 1)
            || Stream.of(',', '.', ':').anyMatch(at(i - 1)::isSymbol));
  }

  /** What stands ahead of a call's dot is a schema, or else its first argument. */
  private boolean isIn(Securable object, int i, String home) {
    String schema = object.parts().get(1);
    boolean dotted = at(i - 1).isSymbol('.');
    String written = is(i - 2, "MANGONEL") ? "main" : at(i - 2).value();
    return (dotted && schema.equalsIgnoreCase(written))
        || ((!dotted || at(i + 1).isSymbol('('))
            && Stream.of(home, "main").anyMatch(schema::equalsIgnoreCase));
  }

  private IntStream find(String name) {
    return IntStream.range(0, tokens.size())
        .filter(i -> at(i).isIdentifier() && at(i).value().equalsIgnoreCase(name));
  }

  private IntStream findText(String text) {
    return IntStream.range(0, tokens.size())
        .filter(i -> at(i).kind() == Token.Kind.STRING && at(i).value().equalsIgnoreCase(text));
  }

  private boolean is(int i, String... keywords) {
    return Stream.of(keywords).anyMatch(at(i)::is);
  }

  private Token at(int i) {
    return i >= 0 && i < tokens.size() ? tokens.get(i) : NONE;
  }
}
