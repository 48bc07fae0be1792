package io.mangonel.planner.guard;

import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.rights.Securable;
import java.util.List;
import java.util.Optional;

/**
 * Finds what a name means in one text.
 *
 * @param schema where a name without a schema is looked for before {@code main}
 * @param shared whether the text is below a shared view, which must not find temporary definitions
 */
record NameLookup(Definitions definitions, String schema, boolean shared) {
  private static final String TEMPORARY = "temp";

  NameLookup in(String other) {
    return new NameLookup(definitions, other, shared);
  }

  Optional<Definition> find(List<String> path, DefinitionKind kind) {
    List<String> parts = path.stream().map(TextUses::folded).toList();
    List<String> qualifier = parts.subList(0, parts.size() - 1);
    List<Definition> named =
        definitions.named(path.getLast()).stream()
            .filter(
                each -> each.kind() == kind && TextUses.folded(each.name()).equals(parts.getLast()))
            .toList();
    Optional<Definition> temporary =
        named.stream().filter(each -> each.temporary() && !shared).findAny();
    if (qualifier.isEmpty()) {
      return temporary.or(() -> inSchema(named, schema)).or(() -> inSchema(named, Definition.MAIN));
    }
    if (List.of(List.of(TEMPORARY), List.of(TEMPORARY, Definition.MAIN)).contains(qualifier)) {
      return temporary;
    }
    boolean database = qualifier.getFirst().equals(Definition.DATABASE);
    if (qualifier.size() > (database ? 2 : 1)) {
      return Optional.empty();
    }
    String in = database && qualifier.size() == 1 ? Definition.MAIN : qualifier.getLast();
    return temporary
        .filter(_ -> !database && in.equals(Definition.MAIN))
        .or(() -> inSchema(named, in));
  }

  private static Optional<Definition> inSchema(List<Definition> named, String schema) {
    return named.stream()
        .filter(each ->
            !each.temporary() && TextUses.folded(each.schema()).equals(TextUses.folded(schema)))
        .findAny();
  }

  static Securable securable(Definition definition) {
    return definition.isAttached()
        ? Securable.of(Securable.Kind.DATABASE, definition.name())
        : Securable.defined(definition.kind(), definition.schema(), definition.name());
  }
}
