package io.mangonel.planner.delta;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.input.FilePin;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.table.RowFilter;
import io.mangonel.planner.table.TableValues;
import io.mangonel.planner.table.ValueRanges;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What the log says of the values in one data file: its partition values, and its statistics.
 *
 * @param parsed the partition values that were compared, as a list may have a thousand checks
 */
record DeltaBounds(
    Map<Integer, @Nullable String> constants, JsonNode statistics, Map<Integer, Object> parsed) {
  /**
   * Some writers pass decimals through doubles, and others let NaN into the bounds of
   * floating-point numbers. Bounds of binary values have no agreed form.
   */
  private static final Pattern INEXACT =
      Pattern.compile("BLOB|FLOAT|DOUBLE|DECIMAL\\((1[6-9]|[23]\\d),.*");

  /** The statistics have timestamps in milliseconds. */
  private static final long TRUNCATED_MICROS = 1_000;

  /** Spark writes a zone's offset without its seconds. */
  private static final long OFFSET_MICROS = 60_000_000;

  /** From 1973 on, every zone's offset is whole minutes. */
  private static final long WHOLE_OFFSETS_MICROS = 94_694_400_000_000L;

  DeltaBounds(Map<Integer, @Nullable String> constants, JsonNode statistics) {
    this(constants, statistics, new HashMap<>());
  }

  boolean mayMatch(RowFilter filter) {
    return switch (filter) {
      case RowFilter.All(var filters) -> filters.stream().allMatch(this::mayMatch);
      case RowFilter.Any(var filters) -> filters.stream().anyMatch(this::mayMatch);
      case RowFilter.Check check ->
          constants.containsKey(check.path().getLast().id())
              ? byPartition(check)
              : byStatistics(check);
    };
  }

  void addTo(ValueRanges ranges, FilePin file, TableField column) {
    List<TableField> path = List.of(column);
    String constant = constants.get(column.id());
    if (constant != null) {
      ranges.addConstant(file, column, constant);
    } else if (!constants.containsKey(column.id())
        && !column.type().equals("VARCHAR")
        && statistic("nullCount", path).asLong(0) != statistics.path("numRecords").asLong(-1)) {
      ranges.add(file, column, widened("minValues", path, -1), widened("maxValues", path, 1));
    }
  }

  private boolean byPartition(RowFilter.Check check) {
    TableField field = check.path().getLast();
    String text = constants.get(field.id());
    if (text == null || check.kind() == RowFilter.Kind.NULL) {
      return text == null && check.kind() == RowFilter.Kind.NULL;
    }
    Object value = parsed.computeIfAbsent(field.id(), _ -> TableValues.parse(field.type(), text));
    return value == null || overlaps(check, value, value);
  }

  private boolean byStatistics(RowFilter.Check check) {
    if (check.kind() == RowFilter.Kind.NULL) {
      // delta-rs counts no NULLs in a column for which it keeps no statistics.
      return check.path().size() > 1
          || statistic("minValues", check.path()).isMissingNode()
          || statistic("minValues", check.path()).isNull()
          || statistic("nullCount", check.path()).asLong(-1) != 0;
    }
    String type = check.path().getLast().type();
    Object low = widened("minValues", check.path(), -1);
    Object high = widened("maxValues", check.path(), 1);
    if (low == null || high == null || INEXACT.matcher(type).matches()) {
      return true;
    }
    if (high instanceof String text) {
      // The largest text may be cut off, and may end with a mark that is not above every character.
      // Spark writes a question mark for a character that it has cut in half.
      String kept = text.replaceFirst("(?:\\?|(?<![\\x{FFFD}\\x{7F}]))[\\x{FFFD}\\x{7F}]*+\\z", "");
      return overlaps(
          check,
          low,
          kept
              + Character.toString(Character.MAX_CODE_POINT)
                  .repeat(check.value().toString().length() + 1));
    }
    return overlaps(check, low, high);
  }

  /**
   * @param direction -1 for a lower bound, and 1 for an upper one
   */
  private @Nullable Object widened(String name, List<TableField> path, int direction) {
    Object bound = bound(name, path);
    return bound instanceof Long micros && path.getLast().type().startsWith("TIMESTAMP")
        ? Long.valueOf(micros + direction * errorMicros(micros))
        : bound;
  }

  private static long errorMicros(long micros) {
    return TRUNCATED_MICROS + (micros < WHOLE_OFFSETS_MICROS ? OFFSET_MICROS : 0);
  }

  private @Nullable Object bound(String name, List<TableField> path) {
    JsonNode value = statistic(name, path);
    return value.isValueNode() && !value.isNull()
        ? TableValues.parse(path.getLast().type(), value.asText())
        : null;
  }

  private JsonNode statistic(String name, List<TableField> path) {
    JsonNode value = statistics.path(name);
    for (TableField field : path) {
      value = value.path(field.storedNames().getFirst());
    }
    return value;
  }

  private static boolean overlaps(RowFilter.Check check, Object low, Object high) {
    Object value = check.value();
    return switch (check.kind()) {
      case EQUAL -> compare(low, value) <= 0 && compare(high, value) >= 0;
      case NOT_EQUAL -> compare(low, value) != 0 || compare(high, value) != 0;
      case LESS -> compare(low, value) < 0;
      case AT_MOST -> compare(low, value) <= 0;
      case GREATER -> compare(high, value) > 0;
      case AT_LEAST -> compare(high, value) >= 0;
      case PREFIX ->
          compare(high, value) >= 0
              && (compare(low, value) <= 0 || low.toString().startsWith(value.toString()));
      case NULL, NOT_NULL -> true;
    };
  }

  private static byte[] array(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  private static int compare(Object left, Object right) {
    return switch (left) {
      case Long number -> number.compareTo((Long) right);
      case Double number -> number.compareTo((Double) right);
      case Float number -> number.compareTo((Float) right);
      case ByteBuffer bytes -> Arrays.compareUnsigned(array(bytes), array((ByteBuffer) right));
      case BigDecimal number -> number.compareTo((BigDecimal) right);
      case Boolean truth -> truth.compareTo((Boolean) right);
      default ->
          Arrays.compareUnsigned(
              left.toString().getBytes(StandardCharsets.UTF_8),
              right.toString().getBytes(StandardCharsets.UTF_8));
    };
  }
}
