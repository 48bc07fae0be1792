package io.mangonel.planner.distribute;

import io.mangonel.planner.carrier.ColumnCarrier;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Expression.ComparisonOperator;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.Aggregate;
import io.mangonel.planner.ir.Relation.Common;
import io.mangonel.planner.ir.Relation.CommonReference;
import io.mangonel.planner.ir.Relation.Filter;
import io.mangonel.planner.ir.Relation.Join;
import io.mangonel.planner.ir.Relation.JoinCondition;
import io.mangonel.planner.ir.Relation.JoinType;
import io.mangonel.planner.ir.Relation.Project;
import io.mangonel.planner.ir.Relation.Scan;
import io.mangonel.planner.print.SqlPrinter;
import io.mangonel.planner.prune.ColumnPruning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table once for a query and its correlated subquery, as in "the last order of each of
 * these customers". The subquery keeps only orders whose customer is among the query's rows, and
 * those have been joined with the customers. The orders of these customers therefore serve both.
 */
final class SharedScans {
  /**
   * A join that drops all rows of a scan whose key is not in another relation.
   *
   * @param scanIsLeft the side that has the scan, maybe under other inner joins
   * @param key the scan's column
   * @param otherKey the column of the other side
   */
  private record Match(Join join, boolean scanIsLeft, Scan scan, int key, int otherKey) {
    Relation other() {
      return scanIsLeft ? join.right() : join.left();
    }

    boolean hasKeyOf(Match match) {
      return scan.table().equals(match.scan.table())
          && Objects.equals(scan.columns().get(key), match.scan.columns().get(match.key));
    }

    /** Returns the join with other rows in the places of the scan and of the other side. */
    Join over(Relation rows, Relation other) {
      return join.over(
          scanIsLeft ? replaced(join.left(), scan, rows) : other,
          scanIsLeft ? other : replaced(join.right(), scan, rows));
    }
  }

  /** A column of a relation. */
  private record Place(Relation relation, int column) {
    /** Returns the input's column that this one repeats, for rows that are only kept or dropped. */
    Optional<Place> below() {
      return Optional.ofNullable(
          switch (relation) {
            case Filter filter -> new Place(filter.input(), column);
            case Project project when project.expressions().get(column) instanceof Column read ->
                new Place(project.input(), read.index());
            case Join join when join.joinType() == JoinType.INNER -> {
              int leftWidth = join.left().types().size();
              yield column < leftWidth
                  ? new Place(join.left(), column)
                  : new Place(join.right(), column - leftWidth);
            }
            case Relation _ -> null;
          });
    }

    /** Returns this place and all below it. */
    List<Place> path() {
      List<Place> path = new ArrayList<>();
      for (var place = Optional.of(this); place.isPresent(); place = place.get().below()) {
        path.add(place.get());
      }
      return path;
    }

    /** Returns where its values come from, also if they are the keys of groups. */
    Place ofValues() {
      Place last = path().getLast();
      return last.relation instanceof Aggregate aggregate
              && last.column < aggregate.groups().size()
              && aggregate.groups().get(last.column) instanceof Column key
          ? new Place(aggregate.input(), key.index()).ofValues()
          : last;
    }
  }

  /** Keys are followed through this many other common relations, as a counting subquery needs. */
  private static final int COMMONS_BETWEEN_MAX = 1;

  private final Map<Integer, Relation> definitions = new HashMap<>();
  private int lastId;
  private boolean changed;

  private SharedScans(Relation statement) {
    lastId = statement.lastCommonId();
  }

  /**
   * Returns the statement with such tables read once, or empty if it has none. One with a {@link
   * Barrier} is left alone, because DuckDB may push filters into a common relation.
   */
  static Optional<Relation> in(Relation statement) {
    var scans = new SharedScans(statement);
    Relation shared = scans.rewritten(statement);
    return scans.changed && !SqlPrinter.hasBarrier(statement)
        ? Optional.of(ColumnPruning.prune(shared))
        : Optional.empty();
  }

  private static List<Relation> operators(Relation relation) {
    List<Relation> all = new ArrayList<>(List.of(relation));
    for (int i = 0; i < all.size(); i++) {
      all.addAll(all.get(i).inputs());
    }
    return all;
  }

  private Relation rewritten(Relation original) {
    Relation relation = Inputs.replaced(original, this::rewritten);
    if (!(relation instanceof Common common)) {
      return relation;
    }
    for (Match inner : matchesIn(common.input())) {
      Optional<Relation> shared =
          columnOf(common, new Place(inner.other(), inner.otherKey), COMMONS_BETWEEN_MAX)
              .flatMap(keys -> passed(keys).filter(inner::hasKeyOf).findFirst())
              .flatMap(outer -> shared(common, outer, inner));
      if (shared.isPresent()) {
        changed = true;
        return shared.get();
      }
    }
    definitions.put(common.id(), common.definition());
    return common;
  }

  /**
   * Returns the column of a common relation that has all of these values.
   *
   * @param between how many other common relations they may pass through
   */
  private Optional<Place> columnOf(Common common, Place values, int between) {
    Place place = values.ofValues();
    if (!(place.relation instanceof CommonReference reference)) {
      return Optional.empty();
    }
    if (reference.id() == common.id()) {
      return Optional.of(new Place(common.definition(), place.column));
    }
    return Optional.ofNullable(between > 0 ? definitions.get(reference.id()) : null)
        .flatMap(other -> columnOf(common, new Place(other, place.column), between - 1));
  }

  private static List<Match> matchesIn(Relation relation) {
    List<Match> matches = new ArrayList<>();
    for (Relation operator : operators(relation)) {
      if (operator instanceof Join join) {
        join.conditions().forEach(condition -> matches(join, condition).forEach(matches::add));
      }
    }
    return matches;
  }

  /** Returns the joins in which each value of a column has been the key. */
  private static Stream<Match> passed(Place values) {
    List<Match> passed = new ArrayList<>();
    for (Place place : values.path()) {
      if (place.relation instanceof Join join && join.joinType() == JoinType.INNER) {
        int leftWidth = join.left().types().size();
        join.conditions().stream()
            .filter(condition ->
                isColumn(condition.left(), place.column)
                    || isColumn(condition.right(), place.column - leftWidth))
            .flatMap(condition -> matches(join, condition))
            .forEach(passed::add);
      }
    }
    return passed.stream();
  }

  private static boolean isColumn(Expression expression, int index) {
    return expression instanceof Column column && column.index() == index;
  }

  /** Casts and collations are calls in a plan, so plain columns of one type are equal or not. */
  private static Stream<Match> matches(Join join, JoinCondition condition) {
    if (!(condition instanceof JoinCondition(var operator, Column left, Column right))
        || operator != ComparisonOperator.EQUAL
        || !left.type().equals(right.type())) {
      return Stream.empty();
    }
    return filteredSides(join.joinType())
        .flatMap(isLeft -> {
          Place side =
              isLeft
                  ? new Place(join.left(), left.index())
                  : new Place(join.right(), right.index());
          Place key = side.path().getLast();
          return key.relation instanceof Scan scan
                  && scan.columns().stream().allMatch(Objects::nonNull)
                  && scan.filters().stream().allMatch(Expression::isStable)
              ? Stream.of(
                  new Match(join, isLeft, scan, key.column, (isLeft ? right : left).index()))
              : Stream.empty();
        });
  }

  /** Returns true for the left side, and false for the right. */
  private static Stream<Boolean> filteredSides(JoinType type) {
    return switch (type) {
      case INNER -> Stream.of(true, false);
      case SEMI -> Stream.of(true);
      case RIGHT_SEMI -> Stream.of(false);
      case LEFT, RIGHT, FULL, SINGLE, ANTI, RIGHT_ANTI, MARK, ASOF, ASOF_LEFT, POSITIONAL ->
          Stream.empty();
    };
  }

  /** Returns empty if each scan has a filter of its own, by which it may skip most of the table. */
  private Optional<Relation> shared(Common common, Match outer, Match inner) {
    List<@Nullable String> names = new ArrayList<>(outer.scan.columns());
    List<DataType> types = new ArrayList<>(outer.scan.types());
    for (int i = 0; i < inner.scan.columns().size(); i++) {
      if (!names.contains(inner.scan.columns().get(i))) {
        names.add(inner.scan.columns().get(i));
        types.add(inner.scan.types().get(i));
      }
    }
    List<Expression> ofOuter = filters(outer.scan, names);
    List<Expression> ofInner = filters(inner.scan, names);
    if (!(ofOuter.containsAll(ofInner) || ofInner.containsAll(ofOuter))
        || !ColumnCarrier.existsForAll(types)
        || !ColumnCarrier.existsForAll(outer.other().types())) {
      return Optional.empty();
    }
    var scan =
        new Scan(
            outer.scan.table(), names, types, ofOuter.stream().filter(ofInner::contains).toList());
    var others = new CommonReference(++lastId, outer.other().types());
    var rows = new CommonReference(++lastId, types);
    DataType keyType = types.get(outer.key);
    var partnered =
        new Join(
            scan,
            others,
            JoinType.SEMI,
            List.of(
                new JoinCondition(
                    ComparisonOperator.EQUAL,
                    new Column(outer.key, keyType),
                    new Column(outer.otherKey, keyType))),
            0,
            null,
            types);
    Relation query =
        replaced(common.definition(), outer.join, outer.over(over(outer.scan, scan, rows), others));
    Relation rest =
        replaced(
            common.input(), inner.join, inner.over(over(inner.scan, scan, rows), inner.other()));
    return Optional.of(
        new Common(
            others.id(),
            outer.other(),
            new Common(rows.id(), partnered, new Common(common.id(), query, rest))));
  }

  private static List<Expression> filters(Scan scan, List<@Nullable String> names) {
    return Columns.remap(scan.filters(), column -> names.indexOf(scan.columns().get(column)));
  }

  /** Returns the rows of a scan, taken from {@code rows} of the shared one. */
  private static Relation over(Scan scan, Scan shared, Relation rows) {
    List<Expression> own = new ArrayList<>(filters(scan, shared.columns()));
    own.removeAll(shared.filters());
    return new Project(
        own.isEmpty() ? rows : new Filter(rows, own),
        IntStream.range(0, scan.columns().size())
            .<Expression>mapToObj(i ->
                new Column(shared.columns().indexOf(scan.columns().get(i)), scan.types().get(i)))
            .toList());
  }

  /** Replaces this very operator, and not one that is equal to it. */
  @SuppressWarnings("ReferenceEquality")
  private static Relation replaced(Relation relation, Relation old, Relation by) {
    return relation == old ? by : Inputs.replaced(relation, input -> replaced(input, old, by));
  }
}
