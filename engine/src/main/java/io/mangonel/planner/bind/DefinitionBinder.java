package io.mangonel.planner.bind;

import io.mangonel.planner.bind.Binding.Invalid;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.DefinitionSet;
import io.mangonel.planner.names.ParsedStatement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Checks definitions, and finds out which statements are about definitions. Thread-safe. */
public final class DefinitionBinder {
  /** A statement that is there for the definitions it is given. */
  private static final String NOTHING = "SELECT 1";

  private final StatementBinder binder;

  public DefinitionBinder(StatementBinder binder) {
    this.binder = binder;
  }

  /**
   * @param asksCatalog whether it reads what is in the catalogue
   * @param statement as users write it, without their database's name
   * @param reads what else it reads, or null
   */
  public record Question(boolean asksCatalog, String statement, @Nullable String reads) {}

  /** Whether a statement is about the catalogue; one that does not parse is not. */
  public Question question(String sql, StatementContext context) {
    try {
      return binder.with((here, connection) -> {
        ParsedStatement parsed = here.parser.parse(connection, sql);
        var definitions =
            new DefinitionSet(
                here.parser, connection, context.definitions(), context.currentSchema());
        return definitions.asksCatalog(parsed)
            ? new Question(true, sql, definitions.rowsOf(parsed))
            : new Question(false, sql, null);
      });
    } catch (RejectedException e) {
      return new Question(false, sql, null);
    }
  }

  /**
   * A query with absolute paths.
   *
   * @param text of the query
   * @param invalid why there is none, or null
   */
  public record Absolute(String text, @Nullable Invalid invalid) {}

  /** The text of a macro's query with absolute paths; its parameters have no values here. */
  public Absolute absolute(String sql, StatementContext context) {
    try {
      return binder.with((here, connection) -> {
        ParsedStatement parsed = here.parser.parse(connection, sql);
        if (parsed.error() != null) {
          throw new RejectedException(parsed.error(), parsed.errorRange());
        }
        var definitions =
            new DefinitionSet(
                here.parser, connection, context.definitions(), context.currentSchema());
        var rewriting =
            new Rewriting(
                binder.directories(),
                here,
                connection,
                definitions,
                context,
                new ArrayList<>(),
                new SeenVersions());
        return new Absolute(
            rewriting.withAbsolutePaths(sql, parsed, context.workingDirectory()).edited(), null);
      });
    } catch (RejectedException e) {
      return new Absolute("", new Invalid(e.text(), e.range()));
    }
  }

  /**
   * The types that are made of a type, by their names.
   *
   * @param schema empty where none is named
   * @throws RejectedException if the planner cannot tell, as when it is busy
   */
  public List<String> typesMadeOf(String schema, String name, StatementContext context)
      throws RejectedException {
    return binder.with((here, connection) -> {
      try {
        var definitions =
            new DefinitionSet(
                here.parser, connection, context.definitions(), context.currentSchema());
        var names = new ArrayList<String>();
        var type = definitions.type(schema, name);
        if (type.isPresent()) {
          definitions.madeOf(type.get()).forEach(each -> names.add(each.name()));
        }
        return Collections.unmodifiableList(names);
      } catch (RejectedException broken) {
        return List.<String>of(); // A definition that cannot be read must not keep a type.
      }
    });
  }

  /** What is wrong with a definition; empty when it can be made. */
  public Optional<Invalid> check(Definition definition, StatementContext context) {
    try {
      return binder.with((here, connection) -> {
        ParsedStatement nothing = here.parser.parse(connection, NOTHING);
        Prepared prepared =
            binder.prepare(here, connection, nothing.naming(definition), NOTHING, context);
        connection.apply(context.settings());
        StatementBinder.enter(here, prepared.planningScope(), context);
        return Optional.<Invalid>empty();
      });
    } catch (RejectedException e) {
      return Optional.of(new Invalid(e.text(), e.range()));
    }
  }
}
