package io.mangonel.planner.ir;

import java.util.function.UnaryOperator;

/** Renames the tables that a relation scans. */
public final class TableNames {
  private TableNames() {}

  public static Relation replaced(Relation relation, UnaryOperator<String> names) {
    return relation instanceof Relation.Scan scan
        ? new Relation.Scan(names.apply(scan.table()), scan.columns(), scan.types(), scan.filters())
        : Inputs.replaced(relation, input -> replaced(input, names));
  }
}
