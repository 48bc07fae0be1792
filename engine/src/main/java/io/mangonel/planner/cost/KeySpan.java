package io.mangonel.planner.cost;

import com.google.common.primitives.UnsignedLong;
import io.mangonel.planner.ir.Relation;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * The part of a key's values in which a filter may keep rows, both ends included. Dates count as
 * days, as in {@link TableSource.KeyBounds}.
 */
public record KeySpan(long smallest, long largest) {
  public static final KeySpan ALL = new KeySpan(Long.MIN_VALUE, Long.MAX_VALUE);

  /**
   * An end counts if a filter that has nothing to do with the key would have kept this many rows of
   * the sample beyond it. Chance then makes fewer than one end in a hundred.
   */
  private static final int EXPECTED_BEYOND_MIN = 5;

  /**
   * Returns the span that a sample shows.
   *
   * @param keys the key of each row of a filtered scan
   * @param print gives the query for a relation
   * @param number runs a query that gives one number, or returns NaN if it fails
   */
  public static KeySpan in(
      Relation.Project keys, Function<Relation, String> print, ToDoubleFunction<String> number) {
    Relation.Scan scan = keys.scans().getFirst();
    var unfiltered = new Relation.Scan(scan.table(), scan.columns(), scan.types(), List.of());
    String all = print.apply(new Relation.Project(unfiltered, keys.expressions()));
    String kept = print.apply(keys);
    boolean date = keys.types().getFirst().sql().equals("DATE");
    String value = date ? "epoch(bound) / 86400" : "bound";
    String question =
        """
        SELECT coalesce(any_value(%s) FILTER (beyond * kept >= %s * sampled), %s)
        FROM (SELECT bound, kept, count(*) AS sampled, count(*) FILTER (c0 %s bound) AS beyond
          FROM (%s
        ), (SELECT %s(c0) AS bound, count(*) AS kept FROM (%s
        )) GROUP BY ALL)\
        """;
    double smallest =
        number.applyAsDouble(
            question.formatted(value, EXPECTED_BEYOND_MIN, "-1e19", "<", all, "min", kept));
    double largest =
        number.applyAsDouble(
            question.formatted(value, EXPECTED_BEYOND_MIN, "1e19", ">", all, "max", kept));
    // The conversion turns what no long holds into the nearest one.
    return smallest <= largest ? new KeySpan((long) smallest, (long) largest) : ALL;
  }

  /** Returns the narrowest span that holds both. */
  public KeySpan or(KeySpan other) {
    return new KeySpan(Math.min(smallest, other.smallest), Math.max(largest, other.largest));
  }

  /** Returns the values that both hold. If there are none, its smallest is above its largest. */
  public KeySpan and(KeySpan other) {
    return new KeySpan(Math.max(smallest, other.smallest), Math.min(largest, other.largest));
  }

  /** Returns how many values it holds. */
  public double width() {
    // The difference of two large keys is lost in doubles, and may not fit a signed long.
    return smallest > largest ? 0 : UnsignedLong.fromLongBits(largest - smallest).doubleValue() + 1;
  }

  public boolean meets(TableSource.KeyBounds bounds) {
    return bounds.smallest() <= largest && bounds.largest() >= smallest;
  }
}
