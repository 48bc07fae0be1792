package io.mangonel.planner.carrier;

import static io.mangonel.planner.ir.Types.HUGEINT;

import io.mangonel.planner.ir.DataType;
import java.util.List;
import java.util.Optional;

/**
 * How one column travels through a Parquet file: exact value and exact type.
 *
 * @param columns what the file holds for it, one or two columns
 * @param read an expression over the file's columns that gives the column back
 */
public record ColumnCarrier(List<FileColumn> columns, String read) {
  /** Of the second file column: what did not fit the first. */
  private static final String WIDE_SUFFIX = "_wide";

  private static final int MANY_HUGEINTS = 64;
  private static final double TEXT_ROWS_PER_HUGEINT = 10;

  public ColumnCarrier {
    columns = List.copyOf(columns);
  }

  /**
   * @param type in the file, as SQL
   * @param write an expression over the original column that gives the file's
   */
  public record FileColumn(String name, String type, String write) {}

  /**
   * The carrier of a column.
   *
   * @param name a plain identifier: the column's name, and the start of its file columns' names
   * @return empty for a type that no carrier is known for
   */
  public static Optional<ColumnCarrier> of(String name, DataType type) {
    if (type.equals(HUGEINT)) {
      return Optional.of(hugeint(name));
    }
    return inOneColumn(name, type);
  }

  /** Works like {@link #of}, but a HUGEINT travels as text. */
  public static Optional<ColumnCarrier> inOneColumn(String name, DataType type) {
    return CarrierType.of(type)
        .map(carrier ->
            new ColumnCarrier(
                List.of(new FileColumn(name, carrier.sql(), carrier.write(name))),
                carrier.read(name)));
  }

  /**
   * Returns whether so many rows are quicker {@link #inOneColumn}. The time in which DuckDB plans
   * the two columns of each HUGEINT grows with the square of their number, to 4 s for 2,000 sums.
   */
  public static boolean prefersOneColumn(List<DataType> types, double rows) {
    long hugeints = types.stream().filter(HUGEINT::equals).count();
    return hugeints >= MANY_HUGEINTS && rows <= hugeints * TEXT_ROWS_PER_HUGEINT;
  }

  /** Nearly every value fits a BIGINT, which costs a third of a DECIMAL(38,0) to read. */
  private static ColumnCarrier hugeint(String name) {
    String wide = name + WIDE_SUFFIX;
    String narrow = "TRY_CAST(" + name + " AS BIGINT)";
    return new ColumnCarrier(
        List.of(
            new FileColumn(name, "BIGINT", narrow),
            new FileColumn(
                wide,
                "VARCHAR",
                "CASE WHEN " + narrow + " IS NULL THEN CAST(" + name + " AS VARCHAR) END")),
        "COALESCE(CAST(" + name + " AS HUGEINT), CAST(" + wide + " AS HUGEINT))");
  }

  /** Returns whether rows of these types can pass from one stage to another. */
  public static boolean existsForAll(List<DataType> types) {
    return types.stream().allMatch(type -> of("c0", type).isPresent());
  }
}
