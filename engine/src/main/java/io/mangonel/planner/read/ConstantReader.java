package io.mangonel.planner.read;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.DataType.Field;
import io.mangonel.planner.ir.Expression.Constant;
import io.mangonel.planner.ir.Sql;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Turns a constant, {@code {"type": ..., "is_null": false, "value": ...}}, into SQL. */
final class ConstantReader {
  /** Each zero byte of a text makes its expression two levels deeper. */
  private static final int ZERO_BYTES_MAX = 16;

  private ConstantReader() {}

  static Constant read(@Nullable JsonNode json) {
    JsonObject constant = new JsonObject("constant", json);
    DataType type = TypeReader.read(constant.get("type"));
    boolean isNull = constant.bool("is_null");
    JsonNode value = constant.optional("value");
    constant.end();
    return new Constant(sql(type, isNull ? null : value), type);
  }

  /**
   * Reads an operand of a comparison. Only that may be NaN, because a plan does not tell its sign.
   */
  static Constant compared(JsonNode json) {
    if (!Double.isNaN(json.path("value").doubleValue())) {
      return read(json);
    }
    DataType type = TypeReader.read(json.get("type"));
    return new Constant(cast("'NaN'", type), type);
  }

  /** The number that a DECIMAL constant stands for. */
  static BigDecimal decimal(JsonNode json, DataType.Decimal type) {
    return new BigDecimal(integer(json.get("value")), type.scale());
  }

  private static String sql(DataType type, @Nullable JsonNode value) {
    if (value == null) {
      return type.equals(new DataType.Simple("NULL")) ? "NULL" : cast("NULL", type);
    }
    String text = text(type, value);
    if (text != null) {
      return switch (type.sql()) {
        case "VARCHAR" -> Sql.literal(text);
        case "DATE" -> "DATE " + Sql.literal(text);
        default -> cast(Sql.literal(text), type);
      };
    }
    return switch (type) {
      case DataType.Simple simple -> simple(simple, value);
      case DataType.ListOf(var element) -> cast(list(element, children(value)), type);
      case DataType.ArrayOf(var element, var size) -> cast(list(element, children(value)), type);
      case DataType.Struct(var fields) -> struct(fields, value);
      case DataType.MapOf map -> map(map, value);
      case DataType.Decimal _, DataType.EnumOf _, DataType.Union _ ->
          throw new UnsupportedPlan("constant of " + type.sql());
    };
  }

  /** Returns the text that a cast turns into the value, or null if the value needs other SQL. */
  private static @Nullable String text(DataType type, JsonNode value) {
    return switch (type) {
      case DataType.Simple simple -> text(simple, value);
      case DataType.Decimal(var _, var scale) ->
          new BigDecimal(integer(value), scale).toPlainString();
      case DataType.EnumOf(var values) -> {
        int index = integer(value).intValueExact();
        if (index < 0 || index >= values.size()) {
          throw new UnsupportedPlan("constant of " + type.sql());
        }
        yield values.get(index);
      }
      case DataType.ListOf _,
          DataType.ArrayOf _,
          DataType.Struct _,
          DataType.MapOf _,
          DataType.Union _ ->
          null;
    };
  }

  private static @Nullable String text(DataType.Simple type, JsonNode value) {
    return switch (type.name()) {
      case "TINYINT",
          "SMALLINT",
          "BIGINT",
          "HUGEINT",
          "UTINYINT",
          "USMALLINT",
          "UINTEGER",
          "UBIGINT",
          "UHUGEINT" ->
          integer(value).toString();
      case "FLOAT", "DOUBLE" -> floating(value);
      case "VARCHAR", "JSON", "BLOB" -> string(value);
      case "UUID" -> uuid(value);
      case "DATE" -> TemporalConstant.date(value.longValue());
      case "TIME" -> TemporalConstant.time(value.longValue());
      case "TIME_NS" -> TemporalConstant.timeNs(value.longValue());
      case "TIME WITH TIME ZONE" -> TemporalConstant.timeWithZone(value.longValue());
      case "TIMESTAMP" -> TemporalConstant.timestamp(value.longValue());
      case "TIMESTAMP_S" -> TemporalConstant.timestampSeconds(value.longValue());
      case "TIMESTAMP_MS" -> TemporalConstant.timestampMillis(value.longValue());
      case "TIMESTAMP_NS" -> TemporalConstant.timestampNanos(value.longValue());
      case "TIMESTAMP WITH TIME ZONE" -> TemporalConstant.timestampWithZone(value.longValue());
      case "TIMESTAMPTZ_NS" -> TemporalConstant.timestampNanosWithZone(value.longValue());
      default -> null;
    };
  }

  private static String simple(DataType.Simple type, JsonNode value) {
    return switch (type.name()) {
      case "BOOLEAN" -> value.booleanValue() ? "true" : "false";
      case "INTEGER" -> integerSql(integer(value));
      case "INTERVAL" -> interval(value);
      default -> throw new UnsupportedPlan("constant of " + type.sql());
    };
  }

  static String cast(String operand, DataType type) {
    return "CAST(" + operand + " AS " + type.sql() + ")";
  }

  private static String integerSql(BigInteger value) {
    return value.signum() < 0 ? "(" + value + ")" : value.toString();
  }

  private static String string(JsonNode value) {
    if (!value.isTextual()) {
      throw new UnsupportedPlan("constant text " + value);
    }
    if (value.textValue().chars().filter(character -> character == 0).count() > ZERO_BYTES_MAX) {
      throw new UnsupportedPlan("constant text with many zero bytes");
    }
    return value.textValue();
  }

  private static String floating(JsonNode value) {
    if (!value.isNumber() || Double.isNaN(value.doubleValue())) {
      throw new UnsupportedPlan("constant number " + value);
    }
    return value.asText();
  }

  /** Reads an integer of up to 64 bits, or one of 128 bits from its two halves. */
  private static BigInteger integer(JsonNode value) {
    if (value.isIntegralNumber()) {
      return value.bigIntegerValue();
    }
    JsonObject halves = new JsonObject("constant integer", value);
    BigInteger upper = halves.get("upper").bigIntegerValue();
    BigInteger lower = halves.get("lower").bigIntegerValue();
    halves.end();
    return upper.shiftLeft(Long.SIZE).add(lower);
  }

  /** DuckDB keeps the top bit flipped, so that values sort. */
  private static String uuid(JsonNode value) {
    BigInteger bits = integer(value);
    long high = bits.shiftRight(Long.SIZE).longValue() ^ Long.MIN_VALUE;
    return new UUID(high, bits.longValue()).toString();
  }

  private static String interval(JsonNode value) {
    JsonObject parts = new JsonObject("constant interval", value);
    List<String> terms = new ArrayList<>();
    addTerm(terms, "to_months", parts.number("months"));
    addTerm(terms, "to_days", parts.number("days"));
    addTerm(terms, "to_microseconds", parts.number("micros"));
    parts.end();
    return terms.isEmpty() ? "to_days(0)" : terms.size() == 1 ? terms.getFirst() : sum(terms);
  }

  private static void addTerm(List<String> terms, String function, long amount) {
    if (amount != 0) {
      terms.add(function + "(" + amount + ")");
    }
  }

  private static String sum(List<String> terms) {
    return "(" + String.join(" + ", terms) + ")";
  }

  private static List<@Nullable JsonNode> children(JsonNode value) {
    JsonObject parent = new JsonObject("constant", value);
    List<@Nullable JsonNode> children = new ArrayList<>();
    for (JsonNode node : parent.elements("children")) {
      JsonObject child = new JsonObject("constant", node);
      children.add(child.bool("is_null") ? null : child.get("value"));
      child.ignore("value").end();
    }
    parent.end();
    return children;
  }

  /**
   * Prints the elements without casts. The caller casts the whole list, which is ten times faster
   * in DuckDB.
   */
  private static String list(DataType type, List<@Nullable JsonNode> elements) {
    StringJoiner list = new StringJoiner(", ", "[", "]");
    for (@Nullable JsonNode element : elements) {
      String text = element == null ? null : text(type, element);
      list.add(element == null ? "NULL" : text == null ? sql(type, element) : Sql.literal(text));
    }
    return list.toString();
  }

  private static String struct(List<Field> fields, JsonNode value) {
    List<@Nullable JsonNode> children = children(value);
    if (children.size() != fields.size()) {
      throw new UnsupportedPlan("constant struct of other fields");
    }
    List<String> parts = new ArrayList<>();
    boolean named = fields.isEmpty();
    for (int i = 0; i < fields.size(); i++) {
      Field field = fields.get(i);
      named |= !field.name().isEmpty();
      String name = field.name().isEmpty() ? "" : Sql.identifier(field.name()) + " := ";
      parts.add(name + sql(field.type(), children.get(i)));
    }
    return (named ? "struct_pack(" : "row(") + String.join(", ", parts) + ")";
  }

  private static String map(DataType.MapOf type, JsonNode value) {
    List<@Nullable JsonNode> keys = new ArrayList<>();
    List<@Nullable JsonNode> values = new ArrayList<>();
    for (JsonNode entry : children(value)) {
      List<@Nullable JsonNode> pair = entry == null ? List.of() : children(entry);
      if (pair.size() != 2) {
        throw new UnsupportedPlan("constant of " + type.sql());
      }
      keys.add(pair.get(0));
      values.add(pair.get(1));
    }
    return cast("MAP(" + list(type.key(), keys) + ", " + list(type.value(), values) + ")", type);
  }
}
