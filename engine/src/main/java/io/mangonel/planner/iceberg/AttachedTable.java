package io.mangonel.planner.iceberg;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.text.DefinitionKind;
import java.util.List;

/**
 * A table that a catalogue lists.
 *
 * @param namespace with dots between its levels
 * @param columns none if they were not asked for, or if the table cannot be read
 */
public record AttachedTable(
    String catalog, String namespace, String name, List<StageInput.Column> columns) {
  /**
   * Returns it as a view of a schema such as {@code lake.sales}, for those who see one database.
   */
  public Definition asView() {
    return new Definition(DefinitionKind.VIEW, catalog + "." + namespace, name, "", false);
  }

  /** Returns the name by which a statement reads it. */
  public String sql() {
    return Sql.identifier(catalog) + "." + Sql.identifier(namespace) + "." + Sql.identifier(name);
  }
}
