package io.mangonel.rights;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What one reader sees of a view.
 *
 * @param filters a row must meet one of them; empty if all rows are seen
 * @param masks the expressions that replace columns
 * @param columns the granted columns in lower case; empty if all are granted
 */
public record ViewRestriction(
    List<String> filters, SortedMap<String, String> masks, SortedSet<String> columns) {
  public static final ViewRestriction NONE =
      new ViewRestriction(List.of(), new TreeMap<>(), new TreeSet<>());
}
