package io.mangonel.core.script;

import io.mangonel.catalog.Catalog;
import io.mangonel.catalog.CatalogOutcome;
import io.mangonel.catalog.Sessions;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Grant;
import io.mangonel.rights.Grantee;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Securable;
import io.mangonel.rights.ViewPolicy;
import io.mangonel.state.StateBackend;
import java.util.ArrayDeque;
import java.util.List;

/** Drives the catalogue by text. Each command runs as another scheduler on the same store. */
final class CatalogScript {
  private final StateBackend store;

  CatalogScript(StateBackend store) {
    this.store = store;
  }

  /** In {@code A meanwhile B}, B commits after A has read the rights and before A commits. */
  String apply(String line) {
    var commands = new ArrayDeque<>(List.of(line.split(" meanwhile ", -1)));
    String[] words = commands.remove().split(" ", -1);
    if (words[0].equals("temporary")) {
      return temporary(words[1], words[2]);
    }
    String view = words[1];
    var catalog = new Catalog(store, "duckdb");
    CatalogOutcome outcome =
        switch (words[0]) {
          case "create" ->
              catalog.create(
                  Definition.view(view, "CREATE VIEW " + view + " AS SELECT 1"),
                  "root",
                  "",
                  false,
                  false);
          case "drop" ->
              catalog.drop(
                  DefinitionKind.VIEW, "main", view, new Catalog.Dropper("root", ""), false, false);
          case "macro", "table-macro" ->
              catalog.create(macro(words[0], view), "root", "", false, false);
          case "drop-macro", "drop-table-macro" ->
              catalog.drop(
                  macro(words[0], view).kind(),
                  "main",
                  view,
                  new Catalog.Dropper("root", words[2]),
                  false,
                  false);
          case "filter" -> catalog.amend(known -> filtering(known, view, words[2]));
          case "grant", "revoke" ->
              catalog.amend(known -> {
                if (!commands.isEmpty()) {
                  apply(commands.remove());
                }
                return amendment(known, view, words[0].equals("grant"));
              });
          default -> throw new IllegalArgumentException("unknown command: " + line);
        };
    return outcome
        + ", granted "
        + catalog.known().rights().grants().stream().map(grant -> grant.on().name()).toList();
  }

  /** Creates a view of a session, by the statement with the given id. */
  private String temporary(String view, String statement) {
    var definition =
        new Definition(
            DefinitionKind.VIEW, "main", view, "CREATE TEMP VIEW " + view + " AS SELECT 1", true);
    var sessions = new Sessions(store, "duckdb");
    return sessions.once(statement).create("s", "root", definition, false, false, 1).toString();
  }

  private static Catalog.Amendment amendment(Catalog.Known known, String view, boolean grants) {
    if (known.definitions().named(view).isEmpty()) {
      throw new DeniedException("the view is gone");
    }
    var grant =
        new Grant(
            Grantee.PUBLIC, Privilege.SELECT, Securable.defined(DefinitionKind.VIEW, "main", view));
    return new Catalog.Amendment(
        known.rights().withGrants(grant::equals, grants ? List.of(grant) : List.of()));
  }

  private static Definition macro(String command, String name) {
    boolean table = command.contains("table");
    return new Definition(
        table ? DefinitionKind.TABLE_MACRO : DefinitionKind.MACRO,
        "main",
        name,
        "CREATE MACRO " + name + "() AS " + (table ? "TABLE SELECT 1" : "1"),
        false);
  }

  /** Gives a view a row filter that reads another view. */
  private static Catalog.Amendment filtering(Catalog.Known known, String view, String read) {
    var policy =
        new ViewPolicy(
            Securable.defined(DefinitionKind.VIEW, "main", view),
            "p",
            "",
            "EXISTS (FROM " + read + ")",
            List.of(Grantee.PUBLIC),
            List.of());
    return new Catalog.Amendment(known.rights().withPolicies(_ -> false, List.of(policy)));
  }
}
