package io.mangonel.planner.postgres;

import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.TypeText;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * A type as PostgreSQL's clients know it.
 *
 * @param modifier the precision and scale of a numeric, or -1
 */
public record PgType(Scalar scalar, boolean array, int modifier) {
  public static final PgType TEXT = Scalar.TEXT.type();

  /** A type that is no array, with its number, its array's number, its size and DuckDB's name. */
  public enum Scalar {
    BOOL(16, 1000, 1, "BOOLEAN"),
    BYTEA(17, 1001, -1, "BLOB"),
    INT2(21, 1005, 2, "SMALLINT"),
    INT4(23, 1007, 4, "INTEGER"),
    INT8(20, 1016, 8, "BIGINT"),
    TEXT(25, 1009, -1, "VARCHAR"),
    CHAR(18, 1002, 1, "VARCHAR"),
    NAME(19, 1003, 64, "VARCHAR"),
    BPCHAR(1042, 1014, -1, "VARCHAR"),
    VARCHAR(1043, 1015, -1, "VARCHAR"),
    OID(26, 1028, 4, "UINTEGER"),
    INT2VECTOR(22, 1006, -1, "SMALLINT[]"),
    OIDVECTOR(30, 1013, -1, "UINTEGER[]"),
    JSON(114, 199, -1, "JSON"),
    JSONB(3802, 3807, -1, "JSON"),
    FLOAT4(700, 1021, 4, "REAL"),
    FLOAT8(701, 1022, 8, "DOUBLE"),
    DATE(1082, 1182, 4, "DATE"),
    TIME(1083, 1183, 8, "TIME"),
    TIMETZ(1266, 1270, 12, "TIME WITH TIME ZONE"),
    TIMESTAMP(1114, 1115, 8, "TIMESTAMP"),
    TIMESTAMPTZ(1184, 1185, 8, "TIMESTAMP WITH TIME ZONE"),
    INTERVAL(1186, 1187, 16, "INTERVAL"),
    VARBIT(1562, 1563, -1, "BIT"),
    NUMERIC(1700, 1231, -1, "DECIMAL"),
    UUID(2950, 2951, 16, "UUID");

    private final int oid;
    private final int arrayOid;
    private final int bytes;
    private final String sql;

    Scalar(int oid, int arrayOid, int bytes, String sql) {
      this.oid = oid;
      this.arrayOid = arrayOid;
      this.bytes = bytes;
      this.sql = sql;
    }

    public PgType type() {
      return new PgType(this, false, -1);
    }
  }

  public static Optional<PgType> ofOid(int oid) {
    return Arrays.stream(Scalar.values())
        .filter(scalar -> scalar.oid == oid || scalar.arrayOid == oid)
        .findFirst()
        .map(scalar -> new PgType(scalar, scalar.arrayOid == oid, -1));
  }

  /** Finds a type by PostgreSQL's or DuckDB's name. */
  static Optional<PgType> named(String written) {
    String name =
        written
            .toUpperCase(Locale.ROOT)
            .replaceFirst("[(\\[].*| PRECISION", "")
            .replaceFirst("^INT$", "INT4")
            .replaceFirst("^FLOAT$", "FLOAT8");
    return Arrays.stream(Scalar.values())
        .filter(scalar ->
            scalar != Scalar.CHAR && (scalar.name().equals(name) || scalar.sql.equals(name)))
        .findFirst()
        .map(scalar -> new PgType(scalar, written.endsWith("]"), -1));
  }

  /** Returns the type by which values of a DuckDB type travel. */
  public static PgType of(String duckDbType) {
    return of(TypeText.parse(duckDbType));
  }

  private static PgType of(DataType type) {
    return switch (type) {
      case DataType.Simple(String name) -> simple(name);
      case DataType.Decimal(int width, int scale) -> numeric(width, scale);
      case DataType.ListOf list -> listOf(list.element());
      case DataType.ArrayOf list -> listOf(list.element());
      case DataType.Struct _, DataType.MapOf _ -> Scalar.JSON.type();
      case DataType.EnumOf _, DataType.Union _ -> TEXT;
    };
  }

  /** PostgreSQL's arrays are rectangular, so a list of nested values is JSON. */
  private static PgType listOf(DataType element) {
    PgType type = of(element);
    return type.array || (type.scalar == Scalar.JSON && !(element instanceof DataType.Simple))
        ? Scalar.JSON.type()
        : new PgType(type.scalar, true, type.modifier);
  }

  private static PgType simple(String name) {
    return switch (name.split("\\(", 2)[0]) {
      case "TINYINT", "UTINYINT" -> Scalar.INT2.type();
      case "FLOAT" -> Scalar.FLOAT4.type();
      case "USMALLINT" -> Scalar.INT4.type();
      case "UINTEGER" -> Scalar.INT8.type();
      case "UBIGINT" -> numeric(20, 0);
      case "HUGEINT" -> numeric(38, 0);
      case "UHUGEINT" -> numeric(39, 0);
      case "TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP_NS" -> Scalar.TIMESTAMP.type();
      case "TIMESTAMPTZ", "TIMESTAMPTZ_NS" -> Scalar.TIMESTAMPTZ.type();
      case "TIME_NS" -> Scalar.TIME.type();
      case "GEOMETRY" -> Scalar.BYTEA.type();
      case "TUPLE" -> Scalar.JSON.type();
      default ->
          Arrays.stream(Scalar.values())
              .filter(scalar -> scalar.sql.equals(name))
              .findFirst()
              .orElse(Scalar.TEXT)
              .type();
    };
  }

  private static PgType numeric(int precision, int scale) {
    return new PgType(Scalar.NUMERIC, false, ((precision << 16) | scale) + 4);
  }

  public int oid() {
    return array ? scalar.arrayOid : scalar.oid;
  }

  /** Returns the size of a value, or -1 if it varies. */
  public int bytes() {
    return array ? -1 : scalar.bytes;
  }

  /** Returns DuckDB's name of the type, without the modifier. */
  public String sql() {
    return scalar.sql + (array ? "[]" : "");
  }
}
