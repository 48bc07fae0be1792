package io.mangonel.planner.stage;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The values of a column that a filter may keep. They decide only what is fetched ahead of DuckDB.
 *
 * @param text whether the values are texts. Else they are decimal numbers, with dates and
 *     timestamps as seconds since 1970
 * @param nulls whether NULL is kept as well
 */
public record WantedValues(String column, boolean text, List<Between> intervals, boolean nulls) {
  /** An interval. A null end is open. */
  public record Between(@Nullable Edge from, @Nullable Edge to) {}

  /** One end of an interval. */
  public record Edge(String value, boolean included) {}

  /** Returns the same for a file in which the column has another name. */
  public WantedValues named(String other) {
    return new WantedValues(other, text, intervals, nulls);
  }
}
