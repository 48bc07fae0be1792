package io.mangonel.planner.carrier;

import static io.mangonel.planner.ir.Types.INTEGER;
import static io.mangonel.planner.ir.Types.VARCHAR;

import io.mangonel.planner.ir.DataType;
import java.util.List;
import java.util.Set;

/**
 * The type by which a result column reaches a client: the column's own, where Arrow can carry it.
 */
public final class ClientType {
  /**
   * Arrow has no such type, or DuckDB's export changes the value: UHUGEINT does not fit Arrow's
   * 128-bit decimal, TIME WITH TIME ZONE loses its offset, BIT, BIGNUM and VARIANT become DuckDB's
   * internal bytes. The name AGGREGATE_STATE does not tell the fields of a state. A HUGEINT keeps
   * its value as a DECIMAL(38,0), even with 39 digits, and stays.
   */
  private static final Set<String> AS_TEXT =
      Set.of(
          "UHUGEINT", "BIGNUM", "BIT", "VARIANT", "TIME WITH TIME ZONE", "AGGREGATE_STATE", "TYPE");

  private ClientType() {}

  /** The type that {@code type} is cast to for clients; {@code type} itself when none is needed. */
  public static DataType of(DataType type) {
    return switch (type) {
      case DataType.Simple(var name) when AS_TEXT.contains(name) -> text();
      case DataType.Simple(var name) when name.equals("NULL") -> INTEGER;
      // The type of row(), by which no cast can name it.
      case DataType.Simple(var name) when name.equals("TUPLE") -> new DataType.Struct(List.of());
      // DuckDB cannot export a coordinate system without its extension for them.
      case DataType.Simple(var name) when name.startsWith("GEOMETRY(") ->
          new DataType.Simple("GEOMETRY");
      case DataType.Simple simple -> simple;
      case DataType.Decimal decimal -> decimal;
      // Dictionaries and unions are the two corners of Arrow that clients lack.
      case DataType.EnumOf _, DataType.Union _ -> text();
      case DataType.ListOf list -> new DataType.ListOf(of(list.element()));
      case DataType.ArrayOf array -> new DataType.ArrayOf(of(array.element()), array.size());
      case DataType.MapOf map -> new DataType.MapOf(of(map.key()), of(map.value()));
      case DataType.Struct struct -> new DataType.Struct(fields(struct.fields()));
    };
  }

  private static List<DataType.Field> fields(List<DataType.Field> fields) {
    return fields.stream()
        .map(field -> new DataType.Field(field.name(), of(field.type())))
        .toList();
  }

  private static DataType text() {
    return VARCHAR;
  }
}
