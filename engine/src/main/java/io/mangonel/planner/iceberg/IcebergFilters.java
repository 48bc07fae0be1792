package io.mangonel.planner.iceberg;

import io.mangonel.planner.table.RowFilter;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.Schema;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.expressions.Evaluator;
import org.apache.iceberg.expressions.Expression;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.expressions.Projections;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.types.Types;

/** Translates filters for iceberg-core, which prunes manifests and files by them. */
record IcebergFilters(TableMetadata metadata) {
  Expression of(RowFilter filter) {
    return of(filter, check -> !(check.value() instanceof UUID));
  }

  /**
   * Returns the test of a file's partition for UUIDs. Their bounds are not used, because
   * iceberg-core orders UUIDs as signed numbers and Parquet does not.
   */
  Predicate<DataFile> byUuids(RowFilter filter) {
    Expression equal =
        of(filter, check -> check.value() instanceof UUID && check.kind() == RowFilter.Kind.EQUAL);
    if (equal.op() == Expression.Operation.TRUE) {
      return _ -> true;
    }
    Map<Integer, Evaluator> bySpec = new HashMap<>();
    return file ->
        bySpec
            .computeIfAbsent(
                file.specId(),
                id ->
                    new Evaluator(
                        metadata.spec(id).partitionType(),
                        Projections.inclusive(metadata.spec(id)).project(equal)))
            .eval(file.partition());
  }

  /**
   * Returns the columns by whose statistics iceberg-core would wrongly conclude that an equality
   * delete misses a data file: UUIDs, former dates, and required ones that may be NULL all the
   * same, in an older schema or in a struct that is NULL.
   */
  Set<Integer> misjudgedKeys() {
    Map<Integer, Types.NestedField> first = new HashMap<>();
    Set<Integer> misjudged = new HashSet<>();
    for (Schema schema : metadata.schemas()) {
      Set<Integer> nested = TypeUtil.indexParents(schema.asStruct()).keySet();
      TypeUtil.indexById(schema.asStruct())
          .forEach((id, field) -> {
            Types.NestedField other = first.computeIfAbsent(id, _ -> field);
            if (field.type().typeId() == Type.TypeID.UUID
                || field.isRequired() != other.isRequired()
                || (field.isRequired() && nested.contains(id))
                || mayHaveBeenDate(field.type())
                || isDate(field) != isDate(other)) {
              misjudged.add(id);
            }
          });
    }
    return misjudged;
  }

  /** Format 3 lets a date become a timestamp, and the schema that tells of it may have expired. */
  private boolean mayHaveBeenDate(Type type) {
    return metadata.formatVersion() >= 3
        && (type.equals(Types.TimestampType.withoutZone())
            || type.equals(Types.TimestampNanoType.withoutZone()));
  }

  private static boolean isDate(Types.NestedField field) {
    return field.type().typeId() == Type.TypeID.DATE;
  }

  private Expression of(RowFilter filter, Predicate<RowFilter.Check> used) {
    return switch (filter) {
      case RowFilter.All(var filters) ->
          filters.stream()
              .map(each -> of(each, used))
              .reduce(Expressions.alwaysTrue(), Expressions::and);
      case RowFilter.Any(var filters) -> any(filters.stream().map(each -> of(each, used)).toList());
      case RowFilter.Check check ->
          used.test(check) ? despiteFormerTypes(check) : Expressions.alwaysTrue();
    };
  }

  /** The tree is balanced, because iceberg-core walks it recursively. */
  private static Expression any(List<Expression> filters) {
    int half = filters.size() / 2;
    return half == 0
        ? filters.getFirst()
        : Expressions.or(any(filters.subList(0, half)), any(filters.subList(half, filters.size())));
  }

  /** Also keeps the files whose bounds or partitions were written for a narrower type. */
  private Expression despiteFormerTypes(RowFilter.Check check) {
    Expression plain = despiteWrapping(check);
    if (plain.op() == Expression.Operation.TRUE
        || !(check.value() instanceof Long value)
        || check.kind() == RowFilter.Kind.NULL
        || check.kind() == RowFilter.Kind.NOT_NULL) {
      return plain;
    }
    int id = check.path().getLast().id();
    Type type = metadata.schema().findType(id);
    if (mayHaveBeenDate(type)) {
      // iceberg-core takes the days of a date's bounds for microseconds or nanoseconds.
      return Expressions.or(plain, between(check, Integer.MIN_VALUE, Integer.MAX_VALUE));
    }
    long width = widths(id).max().orElse(0);
    boolean mayMatchLeast =
        check.kind() != RowFilter.Kind.EQUAL || value < Integer.MIN_VALUE + width;
    return type.typeId() == Type.TypeID.LONG && width > 0 && mayMatchLeast
        // The partition of an int near its minimum has wrapped around, and stays there.
        ? Expressions.or(
            plain, between(check, Integer.MAX_VALUE - width, Integer.MAX_VALUE + width))
        : plain;
  }

  private Expression between(RowFilter.Check column, long least, long greatest) {
    return Expressions.and(
        check(new RowFilter.Check(column.path(), RowFilter.Kind.AT_LEAST, least)),
        check(new RowFilter.Check(column.path(), RowFilter.Kind.AT_MOST, greatest)));
  }

  /**
   * Truncating an integer near its type's minimum wraps around. Such a value is no lower bound for
   * partitions, and a row with it lies in the highest one.
   */
  private Expression despiteWrapping(RowFilter.Check check) {
    Expression plain = check(check);
    int id = check.path().getLast().id();
    OptionalLong widest = widths(id).max();
    if (plain.op() == Expression.Operation.TRUE
        || !(check.value() instanceof Long value)
        || widest.isEmpty()) {
      return plain;
    }
    long least =
        metadata.schema().findType(id).typeId() == Type.TypeID.INTEGER
            ? Integer.MIN_VALUE
            : Long.MIN_VALUE;
    return switch (check.kind()) {
      case GREATER, AT_LEAST ->
          value < least + widest.getAsLong() ? Expressions.alwaysTrue() : plain;
      case LESS, AT_MOST ->
          Expressions.or(plain, Expressions.equal(metadata.schema().findColumnName(id), least));
      case EQUAL, NOT_EQUAL, PREFIX, NULL, NOT_NULL -> plain;
    };
  }

  /** Returns the widths to which a column is truncated for partitions. */
  private LongStream widths(int id) {
    return metadata.specs().stream()
        .flatMap(spec -> spec.getFieldsBySourceId(id).stream())
        .map(field -> field.transform().toString())
        .filter(transform -> transform.startsWith("truncate["))
        .mapToLong(transform -> Long.parseLong(transform.replaceAll("\\D", "")));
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
    if (type.typeId() == Type.TypeID.UNKNOWN
        || (type instanceof Types.FixedType fixed
            && check.value() instanceof ByteBuffer bytes
            && bytes.remaining() != fixed.length())) {
      return Expressions.alwaysTrue();
    }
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
      case PREFIX -> startsWith(id, name, value.toString());
      // A column that is required today may have NULLs in an older snapshot.
      case NULL ->
          metadata.schema().findField(id).isRequired()
              ? Expressions.alwaysTrue()
              : Expressions.isNull(name);
      case NOT_NULL -> Expressions.notNull(name);
    };
  }

  /** iceberg-core compares a prefix's UTF-16 length with the code points of a truncation. */
  private Expression startsWith(int id, String name, String prefix) {
    return widths(id).findAny().isPresent()
            && prefix.codePointCount(0, prefix.length()) != prefix.length()
        ? Expressions.alwaysTrue()
        : Expressions.startsWith(name, prefix);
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
