package io.mangonel.planner.guard;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Privileges;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The macros by which queries and policies ask who the statement's user is. */
final class UserMacros {
  static final String HAS_ROLE = "has_role";

  private static final List<String> OF_USER =
      List.of("current_user", "session_user", "current_role", "user");
  private static final String PG_HAS_ROLE = "pg_has_role";
  private static final Pattern OF_PRIVILEGE =
      Pattern.compile(
          "has_(any_column|column|database|foreign_data_wrapper|function|language|schema|sequence"
              + "|server|table|tablespace)_privilege");

  private UserMacros() {}

  /** Refuses a call of DuckDB's own macros, which know no users and would open any policy. */
  static void requireNoConstant(List<String> path) {
    String name = TextUses.folded(path.getLast());
    if (OF_PRIVILEGE.matcher(name).matches()) {
      throw DeniedException.because(name + " is always true in DuckDB: use has_role('name')");
    }
    if (path.size() > 1
        && !TextUses.folded(String.join(".", path)).matches("(mangonel\\.)?main\\.\\w+")
        && (OF_USER.contains(name) || name.equals(PG_HAS_ROLE))) {
      throw DeniedException.because("write " + name + " without a schema");
    }
  }

  /** Adds them, except for those that an admin has defined in another way. */
  static Definitions addedTo(Definitions others, Privileges user, boolean question) {
    var macros = new ArrayList<Definition>();
    String self = Sql.literal(user.self().name());
    for (String name : OF_USER) {
      macros.add(macro(name, "() AS " + self));
    }
    String member =
        user.isAdmin()
            ? "true"
            : user.roles().stream()
                .map(Sql::literal)
                .collect(Collectors.joining(", ", "lower(role_name) IN (", ")"));
    macros.add(macro(HAS_ROLE, "(role_name) AS " + member));
    if (!question && !user.isAdmin()) {
      // DuckDB's own is always true, which would open a policy that was written for PostgreSQL.
      macros.add(
          macro(
              PG_HAS_ROLE,
              "(role_name, how) AS %s, (user_name, role_name, how) AS user_name = %s AND %1$s"
                  .formatted(member, self)));
    }
    macros.removeIf(macro ->
        new NameLookup(others, Definition.MAIN, true)
            .find(List.of(macro.name()), macro.kind())
            .isPresent());
    return others.and(macros);
  }

  private static Definition macro(String name, String rest) {
    return new Definition(
        DefinitionKind.MACRO,
        Definition.MAIN,
        name,
        "CREATE MACRO " + Sql.identifier(name) + rest,
        false);
  }
}
