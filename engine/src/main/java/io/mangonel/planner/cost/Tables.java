package io.mangonel.planner.cost;

import io.mangonel.planner.ir.Relation;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * The tables a plan may read.
 *
 * @param sources by their name in the planning database
 * @param selectivity the fraction, from 0 to 1, of the table's rows that a filtered scan keeps. It
 *     is asked only about a {@link Relation.Scan} or {@link Relation.Filter}s on one; the answer
 *     may come from counting on a sample
 * @param hotKeys the values, most frequent first, that have at least a given share of the one
 *     column of a projection. It is asked only about projections of such filtered scans
 * @param keySpan where the values of the one column of such a projection lie, an integer or a date
 * @param sampledValues how many different values a sample shows in such a column; 0 without one
 */
public record Tables(
    Map<String, TableSource> sources,
    ToDoubleFunction<Relation> selectivity,
    BiFunction<Relation.Project, Double, List<HotKey>> hotKeys,
    Function<Relation.Project, KeySpan> keySpan,
    ToDoubleFunction<Relation.Project> sampledValues) {
  /** Tables of whose keys nothing is known. */
  public Tables(Map<String, TableSource> sources, ToDoubleFunction<Relation> selectivity) {
    this(sources, selectivity, (_, _) -> List.of(), _ -> KeySpan.ALL, _ -> 0);
  }

  public Tables {
    sources = new TreeMap<>(sources);
  }
}
