package io.mangonel.planner.split;

import io.mangonel.planner.ir.Relation;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds the tables whose rows a statement picks or numbers by their position. Tasks must read those
 * in the order of the files, which need not be that of a key.
 */
final class CountedScans {
  private CountedScans() {}

  static Set<String> tablesOf(Relation statement) {
    Set<String> tables = new HashSet<>();
    collect(statement, false, tables);
    return tables;
  }

  private static void collect(Relation relation, boolean counted, Set<String> tables) {
    if (counted && relation instanceof Relation.Scan scan) {
      tables.add(scan.table());
    }
    boolean below =
        switch (relation) {
          case Relation.Filter _, Relation.Project _, Relation.Unnest _ -> counted;
          case Relation.Limit _ -> true;
          case Relation.Join join -> join.joinType() == Relation.JoinType.POSITIONAL;
          case Relation.Window window ->
              window.calls().stream()
                  .anyMatch(call -> call.partitionBy().isEmpty() && call.orderBy().isEmpty());
          case Relation _ -> false;
        };
    relation.inputs().forEach(input -> collect(input, below, tables));
  }
}
