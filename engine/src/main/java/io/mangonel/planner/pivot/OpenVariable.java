package io.mangonel.planner.pivot;

import io.mangonel.planner.database.Variables;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A {@code SET VARIABLE} whose expression reads rows or definitions, so that a job finds its value.
 *
 * @param query makes of the statement the query of the value, as a literal
 * @param namesDefinition whether it may need a view, macro, type, the current schema or the user,
 *     which only a query sees
 */
public record OpenVariable(String name, TextEdits query, boolean namesDefinition) {
  /** It explains the query in lists of jobs. */
  private static final String TITLE = "/* the value of a variable */ ";

  /** Only a query knows where names are looked up. */
  private static final List<String> SESSION =
      List.of("CURRENT_SCHEMA", "CURRENT_SCHEMAS", "CURRENT_DATABASE", "CURRENT_CATALOG");

  /** Behind a login, these are macros that only a query gets. */
  private static final List<String> USER =
      List.of("CURRENT_USER", "SESSION_USER", "CURRENT_ROLE", "USER", "HAS_ROLE", "PG_HAS_ROLE");

  private static final Pattern KEYWORD =
      Pattern.compile("\\bvariable\\b", Pattern.CASE_INSENSITIVE);

  /** Returns false for most other statements, and reads no tokens. */
  public static boolean mayBe(String sql) {
    return KEYWORD.matcher(sql).find();
  }

  /**
   * @param login whether the statement has a user
   */
  public static Optional<OpenVariable> of(String sql, List<Definition> definitions, boolean login) {
    if (!mayBe(sql) || !(StatementHead.of(sql) instanceof StatementHead.Setting set)) {
      return Optional.empty();
    }
    String value = set.value();
    if (value == null || !set.variable() || set.global()) {
      return Optional.empty();
    }
    List<Token> tokens = Tokens.of(value);
    Definitions known = Definitions.of(definitions);
    boolean asksSession =
        tokens.stream().anyMatch(token -> SESSION.stream().anyMatch(token::is))
            || (login && tokens.stream().anyMatch(token -> USER.stream().anyMatch(token::is)));
    boolean names =
        tokens.size() > 1
            && tokens.stream()
                .anyMatch(token ->
                    token.isIdentifier()
                        && known.named(token.value()).stream().anyMatch(OpenVariable::hasContent));
    if (!names && !asksSession && tokens.stream().noneMatch(token -> token.is("FROM"))) {
      return Optional.empty();
    }
    int start = sql.lastIndexOf(value);
    var query = new TextEdits(sql);
    query.replace(0, start, TITLE + Variables.LITERAL_OF);
    query.replace(start + value.length(), sql.length(), Variables.LITERAL_END);
    return Optional.of(new OpenVariable(set.name(), query, names || asksSession));
  }

  private static boolean hasContent(Definition named) {
    return named.kind() != DefinitionKind.SCHEMA || named.isAttached();
  }

  /** Returns the statement with the value that was found. */
  public String withValue(String literal) {
    return "SET VARIABLE " + Sql.identifier(name) + " = " + literal;
  }
}
