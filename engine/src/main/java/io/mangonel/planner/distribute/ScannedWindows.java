package io.mangonel.planner.distribute;

import static io.mangonel.planner.ir.Types.DOUBLE;

import io.mangonel.planner.cost.CallCost;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Expression.SortKey;
import io.mangonel.planner.ir.Expression.WindowCall;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.NanKeys;
import io.mangonel.planner.ir.Relation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Spares a task the sort of many rows for a window, by grouping them or a second reading of them.
 * DuckDB has optimizers for this, which give wrong rows and are turned off.
 */
final class ScannedWindows {
  /** The join costs more than it saves if a larger share of the rows is still ranked. */
  private static final double KEPT_SHARE_MAX = 0.125;

  /** Wide rows take longer to sort. */
  private static final double KEPT_WIDE_SHARE_MAX = 0.4;

  /** So many columns are picked more quickly by an aggregate for each. */
  private static final int PICKED_COLUMNS_MAX = 2;

  /** About what an aggregate holds for a value with its key, and cannot spill. */
  private static final double STATE_BYTES = 64;

  private static final Pattern EXACT =
      Pattern.compile(
          "U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|(DECIMAL|TIMESTAMP)[^\\[]*|DATE|VARCHAR|UUID|BOOLEAN");

  private final RowEstimates estimates;
  private final SecondReadings readings;
  private final double statesMax;

  /**
   * Each reader of a common relation may bring its definition along, which is computed once only if
   * they stay equal.
   */
  private final Map<Map.Entry<Integer, Relation>, Relation> definitions = new HashMap<>();

  private ScannedWindows(Relation stage, DistributeRequest request, List<StageDraft> drafts) {
    this.estimates = new RowEstimates(stage, request.tables(), drafts);
    this.readings = new SecondReadings(stage, request.tables(), estimates, this::rewritten);
    this.statesMax = request.taskMemoryBytes() * request.slots() / 2 / STATE_BYTES;
  }

  /** Returns the same rows. A plan after a lack of memory keeps its windows, which spill. */
  static Relation in(Relation stage, DistributeRequest request, List<StageDraft> drafts) {
    return stage.hasWindowOrDistinct() && !request.hasRunOutOfMemory()
        ? new ScannedWindows(stage, request, drafts).rewritten(stage)
        : stage;
  }

  /** Returns whether the number of groups decides how a statement finds their first rows. */
  static boolean dependOnSamples(DistributeRequest request) {
    return request
        .relation()
        .has(each -> hasGroups(each) && request.largestRows(each) >= SecondReadings.ROWS_MIN);
  }

  private static boolean hasGroups(Relation operator) {
    Optional<FirstOfGroups> first =
        switch (operator) {
          case Relation.Filter filter -> fromFirst(filter).flatMap(FirstOfGroups::of);
          case Relation.Distinct distinct -> ofWideRows(distinct);
          case Relation _ -> Optional.empty();
        };
    return first.filter(each -> !each.groups().isEmpty() && hasBounds(each)).isPresent();
  }

  private Relation rewritten(Relation relation) {
    Optional<Relation> changed =
        switch (relation) {
          case Relation.Common(int id, var definition, var input) -> {
            var key = Map.entry(id, definition);
            Relation same =
                Objects.requireNonNullElseGet(definitions.get(key), () -> rewritten(definition));
            definitions.put(key, same);
            yield Optional.of(new Relation.Common(id, same, rewritten(input)));
          }
          case Relation.Window window -> withTotals(window);
          // Below a join, DuckDB would also parse the texts that a condition on the totals drops.
          case Relation.Filter filter
              when parses(filter)
                  && filter.source() instanceof Relation.Window window
                  && WindowTotals.of(window).isPresent() ->
              Optional.of(belowWindow(filter));
          case Relation.Filter filter ->
              fromFirst(filter)
                  .flatMap(ranks -> picked(ranks).or(() -> overCandidates(ranks)))
                  .map(window ->
                      Inputs.replaced(filter, rows -> Inputs.underProjections(rows, window)));
          case Relation.Distinct distinct ->
              ofWideRows(distinct)
                  .flatMap(first -> candidates(first, distinct.input()))
                  .map(rows -> new Relation.Distinct(rows, distinct.on(), distinct.order()));
          case Relation _ -> Optional.empty();
        };
    return changed.orElseGet(() -> Inputs.replaced(relation, this::rewritten));
  }

  /** Rewrites only the input of the window that lies below some filters and projections. */
  private Relation belowWindow(Relation rows) {
    return Inputs.replaced(
        rows, rows instanceof Relation.Window ? this::rewritten : this::belowWindow);
  }

  private static boolean parses(Relation rows) {
    return (rows instanceof Relation.Filter || rows instanceof Relation.Project)
        && (CallCost.isCostly(rows) || rows.inputs().stream().anyMatch(ScannedWindows::parses));
  }

  /** DuckDB picks each column of DISTINCT ON by an aggregate. */
  private static Optional<FirstOfGroups> ofWideRows(Relation.Distinct distinct) {
    return FirstOfGroups.of(distinct)
        .filter(_ -> besideKeys(distinct, distinct.on()).size() > PICKED_COLUMNS_MAX);
  }

  /** Later pages number all rows, so that they agree on the order of ties. */
  private static Optional<FirstRanks> fromFirst(Relation.Filter filter) {
    boolean upTo =
        filter.conditions().size() == 1
            && filter.conditions().getFirst() instanceof Expression.Comparison only
            && only.operator() != ComparisonOperator.EQUAL;
    return FirstRanks.of(filter).filter(ranks -> upTo || ranks.last() == 1);
  }

  private Optional<Relation> withTotals(Relation.Window window) {
    List<Expression> keys = window.calls().getFirst().partitionBy();
    if (keys.isEmpty()
        || !areGroups(keys)
        || !window.calls().stream().allMatch(call -> call.partitionBy().equals(keys))) {
      return Optional.empty();
    }
    return WindowTotals.of(window)
        .flatMap(all ->
            readings.of(
                window.input(),
                keys,
                rows -> {
                  var totals =
                      Relation.Aggregate.plain(rows, keys, all.totals().getFirst().aggregates());
                  return new Relation.Project(WindowTotals.join(rows, keys, totals), all.results());
                }));
  }

  /** Returns the window over fewer rows, among which are all that get the first ranks. */
  private Optional<Relation> overCandidates(FirstRanks ranks) {
    Relation rows = ranks.window().input();
    WindowCall call = ranks.window().calls().getFirst();
    Optional<Relation> fewer =
        call.name().equals(FirstRanks.ROW_NUMBER) && call.partitionBy().isEmpty()
            ? top(rows, call.orderBy(), ranks.last())
            : FirstOfGroups.of(ranks).flatMap(first -> candidates(first, rows));
    return fewer.map(input -> new Relation.Window(input, ranks.window().calls()));
  }

  private Optional<Relation> top(Relation rows, List<SortKey> order, long last) {
    return !order.isEmpty()
            && !Columns.read(order.getFirst().expression()).isEmpty()
            && last <= LimitedWindows.NEEDED_MAX
            && readings.largestRows(rows) >= SecondReadings.ROWS_MIN
        ? Optional.of(new Relation.TopN(rewritten(rows), NanKeys.safe(order), last, 0))
        : Optional.empty();
  }

  private Optional<Relation> candidates(FirstOfGroups first, Relation rows) {
    if (!hasBounds(first) || !readings.areMany(rows)) {
      return Optional.empty();
    }
    double kept = estimates.groups(rows, first.groups()) * (double) first.last();
    double share =
        rows.types().size() < SecondReadings.WIDE_COLUMNS_MIN
            ? KEPT_SHARE_MAX
            : KEPT_WIDE_SHARE_MAX;
    return kept <= Math.min(statesMax, share * estimates.of(rows).rows())
        ? readings.of(rows, first.expressions(), first::candidates)
        : Optional.empty();
  }

  /** Returns the rows with the number 1 as groups. Nearly unique keys are sorted more quickly. */
  private Optional<Relation> picked(FirstRanks ranks) {
    Relation rows = ranks.window().input();
    WindowCall call = ranks.window().calls().getFirst();
    List<Expression> keys = call.partitionBy();
    List<Expression> columns = besideKeys(rows, keys);
    boolean pays =
        ranks.last() == 1
            && call.name().equals(FirstRanks.ROW_NUMBER)
            && !keys.isEmpty()
            && areGroups(keys)
            && FirstOfGroups.of(ranks).isPresent()
            && columns.size() <= PICKED_COLUMNS_MAX
            && columns.stream().allMatch(ScannedWindows::isPlain)
            && call.orderBy().stream()
                .allMatch(
                    key -> isPlain(key.expression()) && !Columns.read(key.expression()).isEmpty())
            && !rows.sorts()
            && readings.areMany(rows)
            && estimates.valuesMin(rows, keys) <= estimates.of(rows).rows() / 2
            && estimates.groups(rows, keys) * columns.size() <= statesMax;
    return pays ? Optional.of(ranks.asGroups(rewritten(rows), columns)) : Optional.empty();
  }

  private static List<Expression> besideKeys(Relation rows, List<Expression> keys) {
    return Columns.all(rows.types()).stream().filter(column -> !keys.contains(column)).toList();
  }

  private static boolean isPlain(Expression value) {
    return isExact(value) || value.type().equals(DOUBLE);
  }

  private static boolean hasBounds(FirstOfGroups first) {

    return areGroups(first.groups()) && isPlain(first.key().expression());
  }

  private static boolean areGroups(List<Expression> keys) {
    return keys.stream().allMatch(key -> isExact(key) && !Columns.read(key).isEmpty());
  }

  private static boolean isExact(Expression key) {
    return EXACT.matcher(key.type().sql()).matches();
  }
}
