package io.mangonel.planner.ir;

/** The types of the expressions that the planner writes itself. */
public final class Types {
  public static final DataType BOOLEAN = new DataType.Simple("BOOLEAN");
  public static final DataType INTEGER = new DataType.Simple("INTEGER");
  public static final DataType BIGINT = new DataType.Simple("BIGINT");
  public static final DataType UBIGINT = new DataType.Simple("UBIGINT");
  public static final DataType HUGEINT = new DataType.Simple("HUGEINT");
  public static final DataType DOUBLE = new DataType.Simple("DOUBLE");
  public static final DataType VARCHAR = new DataType.Simple("VARCHAR");

  private Types() {}
}
