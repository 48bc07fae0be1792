package io.mangonel.planner.iceberg;

import io.mangonel.planner.table.RowFilter;
import java.time.Instant;
import java.util.List;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;

/** Translates filters for iceberg-core, which prunes manifests and files by them. */
record IcebergFilters(TableMetadata metadata) {
  Expression of(RowFilter filter) {
    return switch (filter) {
      case RowFilter.All(var filters) ->
          filters.stream().map(this::of).reduce(Expressions.alwaysTrue(), Expressions::and);
      case RowFilter.Any(var filters) -> any(filters);
      case RowFilter.Check check -> check(check);
    };
  }

  /** The tree is balanced, because iceberg-core walks it recursively. */
  private Expression any(List<RowFilter> filters) {
    int half = filters.size() / 2;
    return half == 0
        ? of(filters.getFirst())
        : Expressions.or(any(filters.subList(0, half)), any(filters.subList(half, filters.size())));
  }

  private Expression check(RowFilter.Check check) {
    int id = check.path().getLast().id();
    // The scan binds names in the current schema, whichever snapshot it reads.
    String name = metadata.schema().findColumnName(id);
    // Writers differ in whether they count a field of a NULL struct as NULL.
    if (name == null
        || wasDate(metadata, id)
        || (check.path().size() > 1 && check.kind() == RowFilter.Kind.NULL)) {
      return Expressions.alwaysTrue();
    }
    Type type = metadata.schema().findType(id);
    Object value =
        type.typeId() == Type.TypeID.TIMESTAMP_NANO && check.value() instanceof Long nanos
            ? Instant.EPOCH
                .plusNanos(nanos)
                .toString()
                .replace("Z", ((Types.TimestampNanoType) type).shouldAdjustToUTC() ? "+00:00" : "")
            : check.value();
    return switch (check.kind()) {
      case EQUAL -> Expressions.equal(name, value);
      case NOT_EQUAL -> Expressions.notEqual(name, value);
      case LESS -> Expressions.lessThan(name, value);
      case AT_MOST -> Expressions.lessThanOrEqual(name, value);
      case GREATER -> Expressions.greaterThan(name, value);
      case AT_LEAST -> Expressions.greaterThanOrEqual(name, value);
      case PREFIX -> Expressions.startsWith(name, value.toString());
      // A column that is required today may have NULLs in an older snapshot.
      case NULL ->
          metadata.schema().findField(id).isRequired()
              ? Expressions.alwaysTrue()
              : Expressions.isNull(name);
      case NOT_NULL -> Expressions.notNull(name);
    };
  }

  /**
   * Returns whether a date became a timestamp. iceberg-core would take its old bounds for
   * microseconds.
   */
  private static boolean wasDate(TableMetadata metadata, int id) {
    Type date = Types.DateType.get();
    return !date.equals(metadata.schema().findType(id))
        && metadata.schemas().stream().anyMatch(schema -> date.equals(schema.findType(id)));
  }
}
