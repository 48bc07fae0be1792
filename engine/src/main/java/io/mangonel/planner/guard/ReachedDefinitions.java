package io.mangonel.planner.guard;

import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.ViewRestriction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The views and macros that a statement was found to need. The binder gets no others. */
final class ReachedDefinitions {
  final Map<Definition, Map<ViewRestriction, ViewVersion>> views = new LinkedHashMap<>();
  final Set<Definition> macros = new LinkedHashSet<>();

  /** The common table expressions of texts whose readers are not admins. */
  final Set<String> commons = new HashSet<>();

  private final Set<Use> ofSharedViews = new HashSet<>();

  private record Use(NameLookup names, List<String> path, DefinitionKind kind) {
    @Override
    public int hashCode() {
      return path.hashCode(); // That of all definitions would take long.
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Use use
          && names.schema().equals(use.names.schema())
          && path.equals(use.path)
          && kind == use.kind;
    }
  }

  /** Looks a name up, and remembers it if nothing of the session may take its place. */
  Optional<Definition> find(NameLookup names, List<String> path, DefinitionKind kind) {
    if (names.shared()) {
      ofSharedViews.add(new Use(names, path, kind));
    }
    return names.find(path, kind);
  }

  /** Returns the reached definitions, after those that need no right. */
  Definitions permitted(Definitions all, String currentSchema) {
    var permitted = new ArrayList<>(all);
    permitted.removeIf(each -> isGuarded(each) && !macros.contains(each));
    views.forEach((view, versions) -> name(view, List.copyOf(versions.values())));
    views
        .values()
        .forEach(
            versions -> versions.values().forEach(version -> permitted.add(version.definition())));
    Definitions found = Definitions.of(permitted);
    ofSharedViews.forEach(use -> requireUnshadowed(use, found, currentSchema));
    return found;
  }

  static boolean isGuarded(Definition definition) {
    return List.of(DefinitionKind.VIEW, DefinitionKind.MACRO, DefinitionKind.TABLE_MACRO)
        .contains(definition.kind());
  }

  private void name(Definition view, List<ViewVersion> versions) {
    if (versions.stream().filter(version -> version.keepsName).count() > 1) {
      throw DeniedException.because(
          NameLookup.securable(view)
              + " is read with the rights of two users, once by a macro or a PIVOT: use two statements");
    }
    // If DuckDB did not take a name for a common table expression, it must not find a view.
    boolean contested = versions.size() > 1 || commons.contains(TextUses.folded(view.name()));
    for (int i = 0; i < versions.size(); i++) {
      if (contested && !versions.get(i).keepsName) {
        versions.get(i).name = view.name() + "#" + i;
      }
    }
  }

  /** DuckDB looks for a view's names in its reader's search path, too. */
  private static void requireUnshadowed(Use use, Definitions permitted, String currentSchema) {
    Optional<Definition> meant = use.names.find(use.path, use.kind);
    boolean certain =
        meant
            .filter(
                found -> use.path.size() > 1 || found.schema().equalsIgnoreCase(use.names.schema()))
            .isPresent();
    boolean outsideMain =
        certain && use.path.size() > 1 && !meant.orElseThrow().schema().equals(Definition.MAIN);
    for (Definition other : permitted.named(use.path.getLast())) {
      boolean inPath =
          other.temporary()
              ? !outsideMain
              : !certain
                  && other.schema().equalsIgnoreCase(currentSchema)
                  && !other.schema().equals(Definition.MAIN)
                  && !other.schema().equalsIgnoreCase(use.names.schema());
      if (inPath && other.kind() == use.kind) {
        throw DeniedException.because(
            "the session's "
                + other.kind().title()
                + " \""
                + other.name()
                + "\" would replace a name that a shared view uses: rename it, or USE another schema");
      }
    }
  }
}
