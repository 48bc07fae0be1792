package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Compares answers in any order, in linear time. AssertJ needs minutes for 20,000 rows. */
final class SameRows {
  private SameRows() {}

  /** Returns the requirement that each row occurs as often as in {@code expected}. */
  static Consumer<List<? extends List<String>>> as(List<List<String>> expected) {
    return actual -> {
      Map<List<String>, Integer> surplus = new HashMap<>();
      actual.forEach(row -> surplus.merge(row, 1, Integer::sum));
      expected.forEach(row -> surplus.merge(row, -1, Integer::sum));
      surplus.values().removeIf(count -> count == 0);
      assertThat(surplus).as("rows that are too many, or missing (-)").isEmpty();
    };
  }
}
