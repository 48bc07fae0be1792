package io.mangonel.planner.source;

import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.table.PartitionRows;
import io.mangonel.planner.table.PartitionRows.Partition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The partitions that a statement's plain conditions leave of an Iceberg or Delta table. */
public record ListedPartitions(List<TableField> fields, PartitionRows rows) {
  /**
   * Returns them by some columns of a scan, if the table is partitioned by all of those.
   *
   * @param columns their indexes, in the order of the values
   */
  public Optional<List<Partition>> by(Relation.Scan scan, Collection<Integer> columns) {
    List<TableField> wanted = new ArrayList<>();
    for (int column : columns) {
      fields.stream()
          .filter(field -> field.name().equals(scan.columns().get(column)))
          .filter(field -> field.type().equals(scan.types().get(column).sql()))
          .forEach(wanted::add);
    }
    return wanted.size() == columns.size() ? rows.by(wanted) : Optional.empty();
  }

  /** Returns the value of a partition, as a task gives it to the rows of its files. */
  public static Expression constant(@Nullable String text, DataType type) {
    return new Expression.Constant(
        "CAST(%s AS %s)".formatted(text == null ? "NULL" : Sql.literal(text), type.sql()), type);
  }
}
