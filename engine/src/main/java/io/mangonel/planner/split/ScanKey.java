package io.mangonel.planner.split;

import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.JoinType;
import io.mangonel.planner.prune.NearTime;
import io.mangonel.planner.stage.ValueSpan.Kind;
import io.mangonel.planner.table.RowFilters;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A value that is made of one column of a scan, and differs little from it. Without the scan's rows
 * of some such value, an operator above lacks only rows of that value, and has no others.
 *
 * @param value over the scan's columns
 * @param byRows whether a part of the scan's rows gives a part of the operator's rows
 */
public record ScanKey(Relation.Scan scan, Expression value, boolean byRows) {
  private static final DataType TIMESTAMP = new DataType.Simple("TIMESTAMP");

  /** Casts round these types, and a span counts in microseconds. */
  private static final Set<String> OTHER_PRECISIONS =
      Set.of("TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP_NS");

  private static final Map<String, Duration> TRUNCATED =
      Map.of(
          "hour", Duration.ofHours(1),
          "day", Duration.ofDays(1),
          "week", Duration.ofDays(7),
          "month", Duration.ofDays(31),
          "quarter", Duration.ofDays(92),
          "year", Duration.ofDays(366));

  /**
   * By how much a column may be below and above its value, in the units of its spans.
   *
   * @param below at least 0, as is {@code above}
   */
  public record Slack(long below, long above) {
    private static final Slack NONE = new Slack(0, 0);
  }

  /** Returns the keys that an expression over an operator's rows is made of: one for each scan. */
  static Stream<ScanKey> of(Relation rows, Expression value) {
    return of(rows, value, true);
  }

  private static Stream<ScanKey> of(Relation rows, Expression value, boolean byRows) {
    if (slack(value, Optional.of(Duration.ZERO)).isEmpty()) {
      return Stream.empty();
    }
    int index = Columns.read(value).first();
    return switch (rows) {
      case Relation.Scan scan ->
          scan.columns().get(index) == null
              ? Stream.empty()
              : Stream.of(new ScanKey(scan, value, byRows));
      case Relation.Filter filter -> of(filter.input(), value, byRows);
      case Relation.Project(var input, var outputs) ->
          of(input, Columns.replace(value, _ -> unbarred(outputs.get(index))), byRows);
      case Relation.Unnest unnest when index < unnest.input().types().size() ->
          of(unnest.input(), value, byRows);
      case Relation.Join join -> ofJoin(join, value, index, byRows);
      case Relation.Aggregate groups
          when index < groups.groups().size()
              && groups.groupingSets().stream().allMatch(set -> set.contains(index)) ->
          of(groups.input(), Columns.replace(value, _ -> groups.groups().get(index)), false);
      case Relation.Distinct distinct when distinct.on().isEmpty() ->
          of(distinct.input(), value, false);
      case Relation.SetOperation union when union.kind() == Relation.SetKind.UNION ->
          union.inputs().stream()
              .filter(input -> input.types().get(index).equals(union.types().get(index)))
              .flatMap(input -> of(input, value, false));
      case Relation _ -> Stream.empty();
    };
  }

  /**
   * A barrier guards a row policy's hidden rows from expressions. A file that is left out meets
   * none.
   */
  private static Expression unbarred(Expression value) {
    return value instanceof Expression.Call call && call.name().equals(Barrier.FUNCTION)
        ? unbarred(call.arguments().getFirst())
        : value;
  }

  /**
   * Returns whether each row of a join's side gives rows of its own, and decides about no others.
   */
  public static boolean follows(JoinType type, boolean left) {
    return switch (type) {
      case INNER -> true;
      case LEFT, SINGLE, SEMI, ANTI, MARK, ASOF, ASOF_LEFT -> left;
      case RIGHT, RIGHT_SEMI, RIGHT_ANTI -> !left;
      case FULL, POSITIONAL -> false;
    };
  }

  /** Returns whether a join gives the same without those rows of a side that have no partner. */
  public static boolean needsPartner(JoinType type, boolean left) {
    return switch (type) {
      case INNER, SEMI, RIGHT_SEMI -> true;
      case LEFT, SINGLE, ANTI -> !left;
      case RIGHT, RIGHT_ANTI -> left;
      case FULL, MARK, ASOF, ASOF_LEFT, POSITIONAL -> false;
    };
  }

  private static Stream<ScanKey> ofJoin(
      Relation.Join join, Expression value, int index, boolean byRows) {
    JoinType type = join.joinType();
    int left = type.keepsLeft() ? join.left().types().size() : 0;
    if (!follows(type, index < left)) {
      return Stream.empty();
    }
    return index < left
        ? of(join.left(), value, byRows)
        : of(join.right(), Columns.remap(value, each -> each - left), byRows);
  }

  public String column() {
    return Objects.requireNonNull(scan.columns().get(Columns.read(value).first()));
  }

  public DataType type() {
    return scan.types().get(Columns.read(value).first());
  }

  /**
   * Returns empty if the session's calendar may convert the column.
   *
   * @param offsetMax see {@link NearTime#offsetMax(List)}
   */
  public Optional<Slack> slack(Optional<Duration> offsetMax) {
    return slack(value, offsetMax);
  }

  private static Optional<Slack> slack(Expression value, Optional<Duration> offsetMax) {
    return Kind.of(value.type().sql())
        .flatMap(kind ->
            switch (kind) {
              case INTEGER -> Optional.of(Slack.NONE).filter(_ -> isCastInteger(value));
              case TEXT -> Optional.of(Slack.NONE).filter(_ -> value instanceof Column);
              case TIME ->
                  value instanceof Column
                      ? ofTime(value, Duration.ZERO)
                      : offsetMax.flatMap(offset -> ofTime(value, offset));
            });
  }

  private static boolean isCastInteger(Expression value) {
    return Kind.of(value.type().sql()).equals(Optional.of(Kind.INTEGER))
        && (value instanceof Column
            || (value instanceof Expression.Cast cast && isCastInteger(cast.operand())));
  }

  private static Optional<Slack> ofTime(Expression value, Duration offsetMax) {
    Expression inMicros =
        Columns.replace(
            value,
            column ->
                OTHER_PRECISIONS.contains(column.type().sql())
                    ? new Column(column.index(), TIMESTAMP)
                    : column);
    Duration rounded = inMicros.equals(value) ? Duration.ZERO : Duration.ofSeconds(1);
    return Optional.ofNullable(near(inMicros, offsetMax))
        .map(near -> near.shifted(rounded, rounded))
        .map(near -> new Slack(lastMicro(near.later()), lastMicro(near.earlier())));
  }

  private static @Nullable NearTime near(Expression value, Duration offsetMax) {
    if (value instanceof Expression.Call call
        && call.name().equals("date_trunc")
        && call.arguments().size() == 2
        && call.arguments().getFirst() instanceof Expression.Constant(String unit, var _)) {
      Duration cut =
          TRUNCATED.get(
              Objects.requireNonNullElse(RowFilters.literal(unit), "").toLowerCase(Locale.ROOT));
      NearTime time = NearTime.onClock(call.arguments().getLast(), offsetMax);
      return cut == null || time == null ? null : time.shifted(cut.plus(offsetMax), offsetMax);
    }
    return NearTime.of(value, offsetMax);
  }

  private static long lastMicro(Duration difference) {
    return Math.max(0, difference.toNanos() / 1_000 - 1);
  }
}
