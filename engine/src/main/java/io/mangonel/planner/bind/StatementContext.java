package io.mangonel.planner.bind;

import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.DefinitionSet;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.names.NeededDefinition;
import io.mangonel.planner.source.ShadowTables.Shadow;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.rights.Access;
import java.util.List;
import java.util.SortedMap;

/**
 * All that the meaning of a statement depends on, but its text and the files.
 *
 * @param definitions what names mean, in order of creation; schemas have no commas and no quotes in
 *     their names
 * @param workingDirectory absolute; what relative paths are relative to
 * @param submittedAtMs what {@code now()} is, in milliseconds since 1970
 * @param tables those that an earlier binding of the same statement has found
 */
public record StatementContext(
    SortedMap<String, String> settings,
    Definitions definitions,
    String workingDirectory,
    long submittedAtMs,
    Access access,
    List<Shadow> tables) {
  public StatementContext(
      SortedMap<String, String> settings,
      Definitions definitions,
      String workingDirectory,
      long submittedAtMs,
      Access access) {
    this(settings, definitions, workingDirectory, submittedAtMs, access, List.of());
  }

  StatementContext over(List<Shadow> found) {
    return new StatementContext(
        settings, definitions, workingDirectory, submittedAtMs, access, found);
  }

  /** Where names without a schema are looked up, as its creator wrote it. */
  String currentSchema() {
    String named = settings.getOrDefault(SessionSettings.SCHEMA, Definition.MAIN);
    return named.equalsIgnoreCase(Definition.MAIN)
        ? Definition.MAIN
        : definitions.named(named).stream()
            .filter(each -> each.kind() == DefinitionKind.SCHEMA)
            .map(Definition::name)
            .findFirst()
            .orElse(named);
  }

  Prepared.Names names(DefinitionSet all, List<NeededDefinition> needed) {
    return new Prepared.Names(all, currentSchema(), needed, submittedAtMs);
  }
}
