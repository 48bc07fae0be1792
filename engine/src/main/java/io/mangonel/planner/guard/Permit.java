package io.mangonel.planner.guard;

import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.stage.TaskTerms;
import io.mangonel.rights.Privileges;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The outcome of a check that has passed.
 *
 * @param definitions the only ones with which the statement may be bound
 * @param secrets the names of those that its readers may use for its files
 * @param concealed whether it reads rows or columns that its user must not see
 * @param question whether it is about the catalogue
 * @param untrusted whether somebody who is no admin has written a part of it
 * @param tableReaders who reads each Iceberg or Delta table, by its path or the parts of its name
 */
public record Permit(
    Definitions definitions,
    Set<String> secrets,
    boolean concealed,
    boolean question,
    boolean untrusted,
    Map<List<String>, List<Privileges>> tableReaders) {
  /** Makes the permit of a statement in which nothing needs a check. */
  public Permit(Definitions definitions) {
    this(definitions, Set.of(), false, false, false, Map.of());
  }

  /** The errors that quote only names, types and the user's own text. */
  private static final Pattern HARMLESS =
      Pattern.compile("(view \"[^\"]*\": )?(Binder|Parser|Catalog) Error: (?![^\n]*read_)");

  private static final Pattern OF_DATA =
      Pattern.compile("(view|macro|table macro) \"|[A-Z][A-Za-z ]{1,30} Error: ");

  /** DuckDB also suggests the macros and types that other users' statements have bound. */
  private static final Pattern FOREIGN_SUGGESTION =
      Pattern.compile("(?<=does not exist!)\nDid you mean [^\n]*\\.[^\n]*");

  Permit with(Definitions others) {
    return new Permit(others, secrets, concealed, question, untrusted, tableReaders);
  }

  /** Returns an error of planning as the user may read it. */
  public String told(String error) {
    String message = untrusted ? FOREIGN_SUGGESTION.matcher(error).replaceAll("") : error;
    if (!concealed || !OF_DATA.matcher(message).lookingAt()) {
      return message;
    }
    boolean ofView = Character.isLowerCase(message.charAt(0));
    if (HARMLESS.matcher(message).lookingAt()) {
      return ofView ? message.lines().findFirst().orElse("") : message;
    }
    return ofView ? "a view cannot be read: " + TaskTerms.WITHHELD : TaskTerms.withheld(message);
  }
}
