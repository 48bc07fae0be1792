package io.mangonel.planner.names;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import io.mangonel.planner.text.UserNames;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A definition that a statement needs, in pieces.
 *
 * @param end what follows the last body
 */
public record NeededDefinition(Definition definition, List<Body> bodies, String end) {
  /** Where what is temporary is, in the databases that are made for statements. */
  public static final String TEMPORARY_SCHEMA = UserNames.TEMPORARY_SCHEMA;

  public NeededDefinition {
    bodies = List.copyOf(bodies);
  }

  /**
   * A part that can name tables and files.
   *
   * @param before what stands between it and the part before
   * @param text what was parsed
   * @param prefix what was put in front of it to parse it
   */
  public record Body(String before, String text, String prefix, ParsedStatement parsed) {}

  /** For messages. */
  public String title() {
    return definition.kind().title() + " \"" + definition.name() + "\"";
  }

  /**
   * Returns whether its names are looked up in the current schema. A type is fixed as it is made.
   */
  public boolean followsUse() {
    return definition.followsUse();
  }

  public String schema() {
    return definition.temporary() ? TEMPORARY_SCHEMA : definition.schema();
  }

  /**
   * The statement that makes it.
   *
   * @param edited the bodies' texts, with their prefixes
   */
  public String createSql(List<String> edited) {
    var sql = new StringBuilder("CREATE OR REPLACE ");
    sql.append(
        switch (definition.kind()) {
          case SCHEMA -> "SCHEMA ";
          case VIEW -> "VIEW ";
          case MACRO, TABLE_MACRO -> "MACRO ";
          case TYPE -> "TYPE ";
        });
    sql.append(Sql.identifier(schema())).append('.').append(Sql.identifier(definition.name()));
    for (int i = 0; i < bodies.size(); i++) {
      Body body = bodies.get(i);
      sql.append(body.before).append(edited.get(i).substring(body.prefix.length()));
    }
    return sql.append(end).toString();
  }

  /** Returns the names of a macro's parameters in all its overloads, in lower case. */
  public Set<String> parameters() {
    Set<String> names = new HashSet<>();
    for (Body body : definition.kind() == DefinitionKind.VIEW ? List.<Body>of() : bodies) {
      List<Token> tokens = Tokens.of(body.before);
      for (int i = 1; i < tokens.size(); i++) {
        if (tokens.get(i).isIdentifier()
            && (tokens.get(i - 1).isSymbol('(') || tokens.get(i - 1).isSymbol(','))) {
          names.add(tokens.get(i).value().toLowerCase(Locale.ROOT));
        }
      }
    }
    return names;
  }
}
