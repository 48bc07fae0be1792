package io.mangonel.planner.guard;

import io.mangonel.planner.bind.Inspection;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.source.FileFormats;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.rights.DeniedException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Makes sure that a name means to DuckDB what it meant to the check of rights. The binder creates
 * only the definitions that its own reading of a statement finds. In place of a missing one, DuckDB
 * would take a file, or a definition of that name which is there for another reader.
 */
final class Namesakes {
  private record Use(List<String> path, Definition meant) {
    boolean mayMeanFile() {
      return meant.kind() == DefinitionKind.VIEW && Namesakes.mayMeanFile(path);
    }

    boolean isMeant(Definition other) {
      return other.temporary() == meant.temporary()
          && other.isNamed(meant.kind(), meant.schema(), meant.name());
    }

    /** Inside a temporary view, DuckDB looks for a macro in main before the session's schema. */
    boolean mayYieldToMain(Definitions created) {
      return path.size() == 1
          && meant.kind() != DefinitionKind.VIEW
          && !meant.temporary()
          && created.stream()
              .anyMatch(each -> each.temporary() && each.kind() == DefinitionKind.VIEW)
          && created.stream()
              .anyMatch(each ->
                  each.isNamed(meant.kind(), Definition.MAIN, meant.name()) && !isMeant(each));
    }

    boolean isAmbiguousAmong(Definitions definitions) {
      return mayMeanFile()
          || ((path.size() == 1 || meant.temporary())
              && definitions.named(meant.name()).stream()
                  .anyMatch(other -> other.kind() == meant.kind() && !isMeant(other)));
    }
  }

  private record Text(String sql, String schema) {}

  private final Set<Use> uses = new LinkedHashSet<>();
  private final Set<Text> texts = new LinkedHashSet<>();

  /** Notes the definition on which the rights for a name were checked. */
  void noteUse(List<String> path, Definition meant) {
    uses.add(new Use(path, meant));
  }

  /** Notes a text for which the binder will create definitions. */
  void noteText(String sql, String schema) {
    texts.add(new Text(sql, schema));
  }

  void requireUnmistakable(Definitions permitted, Inspection inspection)
      throws RejectedException, SQLException {
    // A view that has got another name is referred to by that name and its schema.
    List<Use> doubtful =
        uses.stream()
            .filter(
                use -> use.isAmbiguousAmong(permitted) && permitted.stream().anyMatch(use::isMeant))
            .toList();
    if (doubtful.isEmpty()) {
      return;
    }
    var needed = new ArrayList<Definition>();
    for (Text text : texts) {
      inspection
          .needed(text.sql, permitted, text.schema)
          .forEach(each -> needed.add(each.definition()));
    }
    Definitions created = Definitions.of(needed);
    for (Use use : doubtful) {
      if (created.stream().anyMatch(use::isMeant)
          ? use.mayYieldToMain(created)
          : use.isAmbiguousAmong(created)) {
        throw DeniedException.because(
            String.join(".", use.path)
                + " could be mistaken for a file or another definition here:"
                + " name its schema, use it directly in a query, or rename it");
      }
    }
  }

  /** DuckDB joins the parts of an unknown name, and reads a file of that name. */
  static boolean mayMeanFile(List<String> path) {
    return path.size() > 1
        && (FileFormats.functionOf(String.join(".", path)).isPresent()
            || List.of("db", "ddb", "duckdb").contains(TextUses.folded(path.getLast())));
  }
}
