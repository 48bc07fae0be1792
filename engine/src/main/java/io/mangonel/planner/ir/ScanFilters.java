package io.mangonel.planner.ir;

import java.util.List;
import java.util.function.BiFunction;

/** Gives scans further filters, which their own conditions imply. */
public final class ScanFilters {
  private ScanFilters() {}

  /**
   * @param implied gets a scan with all conditions that it or a filter on top of it has
   */
  public static Relation added(
      Relation relation, BiFunction<Relation.Scan, List<Expression>, List<Expression>> implied) {
    return switch (relation) {
      case Relation.Scan scan -> with(scan, implied.apply(scan, conjuncts(scan.filters())));
      case Relation.Filter(Relation.Scan scan, var conditions) -> {
        List<Expression> all = conjuncts(Lists.concat(scan.filters(), conditions));
        yield new Relation.Filter(with(scan, implied.apply(scan, all)), conditions);
      }
      case Relation other -> Inputs.replaced(other, input -> added(input, implied));
    };
  }

  private static List<Expression> conjuncts(List<Expression> conditions) {
    return conditions.stream().flatMap(Expression.Conjunction::conjuncts).toList();
  }

  private static Relation with(Relation.Scan scan, List<Expression> further) {
    return further.isEmpty()
        ? scan
        : new Relation.Scan(
            scan.table(), scan.columns(), scan.types(), Lists.concat(further, scan.filters()));
  }
}
