package io.mangonel.planner.cost;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * A key value that a large share of a table's rows have. It is named by its hash, which works for
 * every type and for NULL, and puts no value of the data into a plan.
 *
 * @param fingerprint DuckDB's hash of the value, modulo {@link #FINGERPRINTS}
 */
public record HotKey(long fingerprint, double share) {
  /** Few enough to be exact in a double, and enough to leave nearly all other values out. */
  public static final long FINGERPRINTS = 1L << 40;

  public static final int KEYS_MAX = 8;

  /** A value must be this frequent in the sample, so that chance does not make it hot. */
  private static final int SAMPLED_ROWS_MIN = 100;

  /**
   * Returns the most frequent values of a sample that have at least a share of its rows.
   *
   * @param sample a query whose column {@code c0} is the key
   * @param number runs a query that gives one number, or returns NaN if it fails
   */
  public static List<HotKey> in(String sample, double shareMin, ToDoubleFunction<String> number) {
    String ranked =
        "FROM (SELECT hash(c0) % "
            + FINGERPRINTS
            + " AS f, count(*) AS n FROM ("
            + sample
            + "\n) GROUP BY f)";
    double all = number.applyAsDouble("SELECT sum(n) " + ranked);
    List<HotKey> hot = new ArrayList<>();
    while (hot.size() < KEYS_MAX) {
      String next = ranked + " ORDER BY n DESC, f LIMIT 1 OFFSET " + hot.size();
      double rows = number.applyAsDouble("SELECT (SELECT n " + next + ")");
      if (!(rows >= Math.max(SAMPLED_ROWS_MIN, all * shareMin))) {
        break;
      }
      hot.add(new HotKey((long) number.applyAsDouble("SELECT f " + next), rows / all));
    }
    return hot;
  }
}
