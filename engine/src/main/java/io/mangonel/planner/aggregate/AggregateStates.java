package io.mangonel.planner.aggregate;

import static io.mangonel.planner.ir.Types.BIGINT;
import static io.mangonel.planner.ir.Types.DOUBLE;
import static io.mangonel.planner.ir.Types.HUGEINT;
import static io.mangonel.planner.ir.Types.UBIGINT;

import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.DataType.Field;
import io.mangonel.planner.ir.DataType.Struct;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The STRUCT types of the states that DuckDB 2.0 exports for aggregates over DOUBLE, for averages
 * of times, and for its sketches of distinct values and quantiles. Only states that an exchange
 * keeps exactly are listed. A test compares the table with the pinned DuckDB.
 */
final class AggregateStates {

  /** Sketches of parts combine to exactly the sketch of all rows. */
  static final String SKETCHED = "approx_count_distinct";

  static final int SKETCH_REGISTERS = 1_024;

  private static final DataType UTINYINT = new DataType.Simple("UTINYINT");
  private static final Struct SKETCH =
      struct(part("precision", UTINYINT), part("registers", new DataType.ListOf(UTINYINT)));

  /** Digests of parts combine to one that is as accurate as that of all rows, but not the same. */
  static final String DIGESTED = "approx_quantile";

  /** A digest has up to 200 centroids of two numbers. */
  static final int DIGEST_VALUES = 400;

  private static final Struct DIGEST =
      struct(
          count(),
          real("min"),
          real("max"),
          part("centroids", new DataType.ListOf(struct(real("mean"), real("weight")))));

  private static final Struct DEVIATION = struct(count(), real("mean"), real("dsquared"));
  private static final Struct COVARIANCE =
      struct(count(), real("meanx"), real("meany"), real("co_moment"));
  private static final Struct CORRELATION =
      struct(
          part("cov_pop", COVARIANCE), part("dev_pop_x", DEVIATION), part("dev_pop_y", DEVIATION));
  private static final Struct SLOPE =
      struct(part("cov_pop", COVARIANCE), part("var_pop", DEVIATION));
  private static final Struct KAHAN = struct(real("value"), real("err"));
  private static final Struct KURTOSIS =
      struct(part("n", UBIGINT), real("mean"), real("m2"), real("m3"), real("m4"));
  private static final Struct MEAN = struct(real("sum"), count());

  private static final Map<String, Struct> STATES =
      Map.ofEntries(
          Map.entry("stddev", DEVIATION),
          Map.entry("stddev_samp", DEVIATION),
          Map.entry("stddev_pop", DEVIATION),
          Map.entry("variance", DEVIATION),
          Map.entry("var_samp", DEVIATION),
          Map.entry("var_pop", DEVIATION),
          Map.entry("sem", DEVIATION),
          Map.entry("skewness", struct(part("n", UBIGINT), real("mean"), real("m2"), real("m3"))),
          Map.entry("kurtosis", KURTOSIS),
          Map.entry("kurtosis_pop", KURTOSIS),
          Map.entry("kahan_sum", KAHAN),
          Map.entry("fsum", KAHAN),
          Map.entry("sumkahan", KAHAN),
          Map.entry("favg", struct(count(), real("value"), real("err"))),
          Map.entry("corr", CORRELATION),
          Map.entry("covar_pop", COVARIANCE),
          Map.entry("covar_samp", COVARIANCE),
          Map.entry("regr_avgx", MEAN),
          Map.entry("regr_avgy", MEAN),
          Map.entry("regr_slope", SLOPE),
          Map.entry(
              "regr_intercept",
              struct(count(), real("sum_x"), real("sum_y"), part("slope", SLOPE))),
          Map.entry(
              "regr_r2",
              struct(
                  part("corr", CORRELATION),
                  part("var_pop_x", DEVIATION),
                  part("var_pop_y", DEVIATION))),
          Map.entry("regr_sxx", struct(count(), part("var_pop", DEVIATION))),
          Map.entry("regr_syy", struct(count(), part("var_pop", DEVIATION))),
          Map.entry("regr_sxy", struct(count(), part("cov_pop", COVARIANCE))));

  private AggregateStates() {}

  /** The names in the table. */
  static List<String> names() {
    return STATES.keySet().stream().sorted().toList();
  }

  /** The state's type; empty when states of this aggregate do not travel. */
  static Optional<Struct> of(String aggregate, List<DataType> arguments) {
    if (aggregate.equals(SKETCHED) || aggregate.equals(DIGESTED)) {
      return Optional.of(aggregate.equals(SKETCHED) ? SKETCH : DIGEST)
          .filter(_ -> aggregate.equals(SKETCHED) || arguments.getFirst().isScalar());
    }
    return arguments.stream().allMatch(DOUBLE::equals)
        ? Optional.ofNullable(STATES.get(aggregate))
        : Optional.empty();
  }

  /** Returns the state of an average of times or intervals, whose sum no function gives. */
  static Optional<Struct> ofAverage(DataType argument) {
    return switch (argument.sql()) {
      case "TIMESTAMP", "TIMESTAMP WITH TIME ZONE", "TIME", "TIME WITH TIME ZONE" ->
          Optional.of(struct(count(), part("value", HUGEINT)));
      case "INTERVAL" -> Optional.of(struct(part("count", BIGINT), part("value", argument)));
      default -> Optional.empty();
    };
  }

  private static Struct struct(Field... fields) {
    return new Struct(List.of(fields));
  }

  private static Field count() {
    return part("count", UBIGINT);
  }

  private static Field real(String name) {
    return part(name, DOUBLE);
  }

  private static Field part(String name, DataType type) {
    return new Field(name, type);
  }
}
