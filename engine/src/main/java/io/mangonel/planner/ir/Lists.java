package io.mangonel.planner.ir;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Operations on the lists of columns, types and expressions that plans are made of. */
public final class Lists {
  private Lists() {}

  /** Returns the elements of the first list, followed by those of the second. */
  public static <T> List<T> concat(List<? extends T> first, List<? extends T> second) {
    return Stream.<T>concat(first.stream(), second.stream()).toList();
  }

  /** Returns up to so many elements at even distances, beginning with the first. */
  public static <T> List<T> spread(List<T> all, int countMax) {
    int count = Math.min(countMax, all.size());
    return IntStream.range(0, count)
        .mapToObj(i -> all.get((int) ((long) i * all.size() / count)))
        .toList();
  }
}
