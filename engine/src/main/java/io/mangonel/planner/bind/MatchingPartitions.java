package io.mangonel.planner.bind;

import static io.mangonel.planner.ir.Types.BOOLEAN;

import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Operation;
import io.mangonel.planner.ir.Expression.Operator;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.ScanFilters;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.print.ExpressionPrinter;
import io.mangonel.planner.source.ListedPartitions;
import io.mangonel.planner.table.PartitionRows.Partition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Evaluates the conditions that compute with the partition values of an Iceberg or Delta table,
 * such as {@code day::DATE > today() - 7} for a text. The table's formats prune only by
 * comparisons, so the values that match become lists of {@code IN}. Those serve the listing, and no
 * stage has them.
 *
 * @param ask runs a query in the session's settings, which gives one text. It is empty on an error
 */
record MatchingPartitions(
    String table, Supplier<ListedPartitions> listed, Function<String, Optional<String>> ask) {
  Relation addedTo(Relation relation) {
    return ScanFilters.added(relation, this::lists);
  }

  private List<Expression> lists(Relation.Scan scan, List<Expression> all) {
    List<Expression> computed =
        all.stream()
            .filter(each -> each.isStable() && !Barrier.isIn(each) && !Barrier.cannotFail(each))
            .toList();
    if (!scan.table().equals(table) || computed.isEmpty()) {
      return List.of();
    }
    ListedPartitions partitions = listed.get();
    List<Expression> conditions =
        computed.stream()
            .filter(each -> partitions.by(scan, Columns.read(each)).isPresent())
            .toList();
    List<Integer> columns = List.copyOf(Columns.read(conditions));
    List<Partition> values = partitions.by(scan, columns).orElseThrow();
    if (values.size() < 2) {
      return List.of();
    }
    List<Expression> filters = new ArrayList<>();
    ask.apply(query(scan, columns, values, conditions))
        .map(kept -> Stream.of(kept.split(" ", -1)).map(Integer::valueOf).map(values::get).toList())
        .ifPresent(kept -> {
          for (int i = 0; i < columns.size(); i++) {
            int column = columns.get(i);
            // A list costs a second listing.
            if (different(kept, i) < different(values, i)) {
              filters.add(among(new Expression.Column(column, scan.types().get(column)), kept, i));
            }
          }
        });
    return Collections.unmodifiableList(filters);
  }

  private static long different(List<Partition> partitions, int place) {
    return partitions.stream().map(each -> each.values().get(place)).distinct().count();
  }

  /** The query gives the numbers of the partitions that match, or else that of the first. */
  private static String query(
      Relation.Scan scan,
      List<Integer> columns,
      List<Partition> values,
      List<Expression> conditions) {
    String lists =
        IntStream.range(0, columns.size())
            .mapToObj(i ->
                "CAST(unnest([%s]) AS %s) AS c%s"
                    .formatted(
                        texts(values, i), scan.types().get(columns.get(i)).sql(), columns.get(i)))
            .collect(Collectors.joining(", "));
    var printer = new ExpressionPrinter(column -> "c" + column);
    String all =
        conditions.stream()
            .map(each -> "(" + printer.print(each) + ")")
            .collect(Collectors.joining(" AND "));
    return """
    SELECT coalesce(string_agg(n, ' ' ORDER BY n), '0')
    FROM (SELECT unnest(range(%s)) AS n, %s) WHERE %s\
    """
        .formatted(values.size(), lists, all);
  }

  private static String texts(List<Partition> partitions, int place) {
    return partitions.stream()
        .map(each -> Optional.ofNullable(each.values().get(place)).map(Sql::literal).orElse("NULL"))
        .collect(Collectors.joining(", "));
  }

  private static Expression among(Expression column, List<Partition> kept, int place) {
    List<Expression> list = new ArrayList<>(List.of(column));
    kept.stream()
        .map(each -> each.values().get(place))
        .filter(Objects::nonNull)
        .distinct()
        .forEach(text -> list.add(ListedPartitions.constant(text, column.type())));
    Expression in = new Operation(Operator.IN, list, BOOLEAN);
    Expression isNull = new Operation(Operator.IS_NULL, List.of(column), BOOLEAN);
    if (kept.stream().allMatch(each -> each.values().get(place) != null)) {
      return in;
    }
    return list.size() == 1
        ? isNull
        : new Expression.Conjunction(false, List.of(in, isNull), BOOLEAN);
  }
}
