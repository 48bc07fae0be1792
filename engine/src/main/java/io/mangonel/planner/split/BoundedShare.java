package io.mangonel.planner.split;

import io.mangonel.planner.cost.KeySpan;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.TableSource.KeyBounds;
import io.mangonel.planner.cost.TableSource.SourceFile;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import java.util.List;
import java.util.Optional;

/**
 * What the footers say of the share of a table's rows that conditions on one column keep.
 *
 * @param least lies in row groups of which all values are kept
 * @param likely is kept if the values of each row group are spread evenly between its bounds
 * @param most lies in row groups that may have a value which is kept
 */
public record BoundedShare(double least, double likely, double most) {
  /**
   * The row groups that a condition divides may hold this share of the rows. With more, the
   * estimate would rest on an even spread, which a single date in the year 9999 upsets.
   */
  private static final double DIVIDED_SHARE_MAX = 0.25;

  /** A value at which two row groups meet is likely a frequent one, with this share of both. */
  private static final double MEETING_SHARE = 0.25;

  /** Returns whether a condition compares a column with constants that bounds can be held to. */
  public static boolean canJudge(Expression condition, Relation.Scan scan) {
    return KeptKeys.of(condition, scan).findAny().isPresent();
  }

  /**
   * Returns nothing if the rows of some file are not known.
   *
   * @param conditions at least one, all on the same column and as {@link #canJudge} wants them
   */
  public static Optional<BoundedShare> of(
      TableSource table, Relation.Scan scan, List<Expression> conditions) {
    KeptKeys kept =
        conditions.stream()
            .flatMap(condition -> KeptKeys.of(condition, scan))
            .reduce(KeptKeys::and)
            .orElseThrow();
    double all = 0;
    double least = 0;
    double likely = 0;
    double most = 0;
    double meeting = 0;
    int meetings = 0;
    for (SourceFile file : table.files()) {
      for (int group = 0; group < file.rowGroups().size(); group++) {
        double rows = (double) file.rowGroups().get(group);
        KeyBounds bounds = file.boundsOf(kept.column(), group);
        double share = bounds == null ? 1 : within(kept.spans(), bounds);
        all += rows;
        least += share == 1 && bounds != null ? rows : 0;
        likely += share * rows;
        most += share > 0 ? rows : 0;
        if (bounds != null && share < 1 && namesEnd(kept.spans(), bounds)) {
          meeting += rows;
          meetings++;
        }
      }
    }
    likely = Math.min(most, likely + (meetings > 1 ? MEETING_SHARE * meeting : 0));
    // An empty file has no row groups either.
    return all > 0 && all >= table.statistics().rows()
        ? Optional.of(new BoundedShare(least / all, likely / all, most / all))
        : Optional.empty();
  }

  /** Returns whether the bounds leave so little open that a sample has nothing to add. */
  public boolean isNarrow() {
    return most - least <= DIVIDED_SHARE_MAX;
  }

  private static double within(List<KeySpan> spans, KeyBounds bounds) {
    var values = new KeySpan(bounds.smallest(), bounds.largest());
    double kept = 0;
    for (KeySpan span : spans) {
      kept += span.and(values).width();
    }
    return kept == 0 ? 0 : Math.min(1, kept / values.width());
  }

  private static boolean namesEnd(List<KeySpan> spans, KeyBounds bounds) {
    return spans.stream()
        .anyMatch(span ->
            span.smallest() == span.largest()
                && (span.smallest() == bounds.smallest() || span.smallest() == bounds.largest()));
  }
}
