package io.mangonel.planner.distribute;

import io.mangonel.input.FilePin;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.TableNames;
import io.mangonel.planner.prune.ColumnPruning;
import io.mangonel.planner.prune.NearTime;
import io.mangonel.planner.split.KeyLimits;
import io.mangonel.planner.split.KeyLimits.Bound;
import io.mangonel.planner.split.KnownSpans;
import io.mangonel.planner.split.ReplicatedScans;
import io.mangonel.planner.split.ScanKey;
import io.mangonel.planner.stage.DynamicFilters;
import io.mangonel.planner.stage.DynamicFilters.FileSpans;
import io.mangonel.planner.stage.DynamicFilters.Query;
import io.mangonel.planner.stage.StageInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Writes the {@link DynamicFilters} of one stage, for the {@link KeyLimits} that may pay for
 * theirs.
 */
final class DynamicFilterWriter {
  /** A filter's query takes about as long as fetching one file or row group. */
  private static final int FETCHED_PIECES_MIN = 8;

  /** DuckDB skips the row groups of a local snapshot by itself, but it opens all files. */
  private static final int LOCAL_FILES_MIN = 32;

  private static final int JOINS_MAX = 8;
  private static final int ENDS_MAX = 4;

  private final DistributeRequest request;
  private final Relation stage;
  private final int tasks;
  private final List<StageDraft> drafts;
  private final ScanNames names;
  private final Function<Relation, String> printer;
  private final KeyLimits limits;
  private final Optional<Duration> offsetMax;

  /**
   * @param printer gives the SQL for rows that are made of the stage's inputs
   */
  DynamicFilterWriter(
      DistributeRequest request,
      Relation stage,
      int tasks,
      List<StageDraft> drafts,
      ScanNames names,
      Function<Relation, String> printer) {
    this.request = request;
    this.stage = stage;
    this.tasks = tasks;
    this.drafts = drafts;
    this.names = names;
    this.printer = printer;
    this.limits = KeyLimits.in(stage);
    this.offsetMax = NearTime.offsetMax(request.prelude());
  }

  /** Returns whether leaving out some of a table may save more than a filter costs. */
  static boolean mayPay(TableSource table) {
    return table.files().stream().anyMatch(file -> file.pin().needsCopy())
        ? new KnownSpans(table).pieces() >= FETCHED_PIECES_MIN
        : table.table() != null && table.fileCount() >= LOCAL_FILES_MIN;
  }

  /**
   * Returns a stage in which the scans of such a table have an input each, because filters are for
   * a whole input. One scan often finds the latest day for another.
   *
   * @param readWhole tells whether each task reads all of a table that is not marked as replicated
   */
  static Relation withOwnInputs(
      Relation stage, Function<String, TableSource> sources, Predicate<String> readWhole) {
    List<String> scans = stage.scans().stream().map(Relation.Scan::table).toList();
    Set<String> shared = new HashSet<>();
    for (String table : Set.copyOf(scans)) {
      int count = Collections.frequency(scans, table);
      if (count > 1
          && (ReplicatedScans.isReplicated(table) || readWhole.test(table))
          && (long) count * sources.apply(table).fileCount() <= PlannerLimits.TABLE_FILES_MAX
          && mayPay(sources.apply(table))
          && !KeyLimits.in(stage).columnsOf(table).isEmpty()) {
        shared.add(table);
      }
    }
    var numbers = new AtomicInteger();
    return shared.isEmpty()
        ? stage
        : TableNames.replaced(
            stage,
            table ->
                shared.contains(table)
                    ? ReplicatedScans.numbered(table, numbers.incrementAndGet())
                    : table);
  }

  /** Returns the filters for the input that has a table's rows, if there are any. */
  Optional<DynamicFilters> of(String table, StageInput.Scan input) {
    if (stage.scans().stream().filter(scan -> scan.table().equals(table)).count() > 1) {
      return Optional.empty();
    }
    var spans = new KnownSpans(source(table));
    Predicate<ScanKey> usable =
        key -> key.scan().table().equals(table) && key.slack(offsetMax).isPresent();
    List<ScanKey> keys = new ArrayList<>();

    List<Query> joins = new ArrayList<>();
    for (KeyLimits.Joined join : limits.joins()) {
      if (joins.size() < JOINS_MAX
          && join.bounds().stream().map(Bound::key).allMatch(usable)
          && (input.slices() != null || spans.areApart(join.key().column(), join.key().type()))) {
        query(join)
            .ifPresent(
                query -> {
                  joins.add(query);
                  keys.add(join.key());
                });
      }
    }

    List<DynamicFilters.End> ends = new ArrayList<>();
    for (List<KeyLimits.End> ofOperator : limits.ends()) {
      List<DynamicFilters.End> all =
          ofOperator.stream()
              .filter(end -> usable.test(end.key()) && mayDiffer(source(table), end.key()))
              .limit(ENDS_MAX)
              .flatMap(end -> query(end).stream())
              .toList();
      if (all.size() == ofOperator.size()) {
        ends.addAll(all);
        ofOperator.forEach(end -> keys.add(end.key()));
      }
    }
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    Map<String, FileSpans> known = spans.of(keys);
    return Optional.of(
        new DynamicFilters(
            joins,
            ends,
            input.files().stream()
                .map(FilePin::path)
                .map(path -> known.getOrDefault(path, FileSpans.UNKNOWN))
                .toList()));
  }

  private Optional<Query> query(KeyLimits.Joined join) {
    Optional<Bound> lower = join.bounds().stream().filter(Bound::isLower).findFirst();
    Optional<Bound> upper = join.bounds().stream().filter(Bound::isUpper).findFirst();
    List<Expression> values =
        Stream.concat(lower.stream(), upper.stream()).map(Bound::value).toList();
    String from =
        lower.map(bound -> DynamicFilterSql.lower("c0", bound.key(), offsetMax)).orElse(null);
    String to =
        upper
            .map(bound -> DynamicFilterSql.upper("c" + (values.size() - 1), bound.key(), offsetMax))
            .orElse(null);
    return repeatable(new Relation.Project(join.partners(), values), join.key())
        .filter(rows -> !reads(rows, join.key()))
        .map(
            rows ->
                query(
                    join.key(),
                    rows,
                    DynamicFilterSql.ofPartners(printer.apply(rows), values.size(), from, to)));
  }

  private Optional<DynamicFilters.End> query(KeyLimits.End end) {
    ScanKey key = end.key();
    Expression value = end.order().expression();
    boolean greatest = end.order().descending();
    var order = new Expression.SortKey(new Expression.Column(0, value.type()), greatest, false);
    return repeatable(new Relation.Project(end.input(), List.of(value)), key)
        .map(values -> new Relation.TopN(values, List.of(order), 1, end.rows() - 1))
        .map(
            last ->
                new DynamicFilters.End(
                    query(
                        key,
                        last,
                        greatest
                            ? DynamicFilterSql.ofEnd(
                                printer.apply(last),
                                DynamicFilterSql.lower("c0", key, offsetMax),
                                null)
                            : DynamicFilterSql.ofEnd(
                                printer.apply(last),
                                null,
                                DynamicFilterSql.upper("c0", key, offsetMax))),
                    greatest,
                    last.scans().stream()
                        .filter(scan -> scan.table().equals(key.scan().table()))
                        .flatMap(scan -> scan.columns().stream())
                        .filter(Objects::nonNull)
                        .toList()));
  }

  private Query query(ScanKey key, Relation rows, String sql) {
    return new Query(
        key.column(),
        sql,
        Stream.concat(
                rows.scans().stream().map(scan -> names.name(scan.table())),
                ReadOutput.in(rows, drafts).stream()
                    .map(read -> read.producer().name(read.reading())))
            .distinct()
            .toList());
  }

  /**
   * Returns some rows of the stage as a query of their own, if that is sure to give the same rows,
   * and is quick beside the key's scan.
   */
  private Optional<Relation> repeatable(Relation rows, ScanKey key) {
    Relation alone = rows.has(Relation.CommonReference.class::isInstance) ? inlined(rows) : rows;
    if (alone.has(Relation.CommonReference.class::isInstance)
        || !Determinism.isDeterministic(alone)) {
      return Optional.empty();
    }
    Relation pruned = ColumnPruning.prune(alone);
    double readNs =
        pruned.scans().stream()
                .filter(scan -> !scan.table().equals(key.scan().table()))
                .mapToDouble(scan -> isCutToItsEnds(scan) ? 0 : scanNs(scan))
                .sum()
            + ReadOutput.in(pruned, drafts).stream()
                .mapToDouble(
                    read -> CostModel.read(read.estimate()) / (read.isDivided() ? tasks : 1))
                .sum();
    return Optional.of(pruned)
        .filter(_ -> CostModel.paysForDynamicFilter(readNs, scanNs(key.scan())));
  }

  /** Returns whether a scan is expected to read only a few pieces, such as that for a maximum. */
  private boolean isCutToItsEnds(Relation.Scan scan) {
    TableSource table = source(scan.table());
    return mayPay(table)
        && limits.ends().stream()
            .flatMap(List::stream)
            .map(KeyLimits.End::key)
            .anyMatch(key -> key.scan().table().equals(scan.table()) && mayDiffer(table, key));
  }

  /** Only its tasks know the files of a sliced table. */
  private static boolean mayDiffer(TableSource table, ScanKey key) {
    return table.slices() != null || new KnownSpans(table).differ(key);
  }

  private static boolean reads(Relation rows, ScanKey key) {
    return rows.scans().stream().anyMatch(scan -> scan.table().equals(key.scan().table()));
  }

  /** Replaces the references to common relations once, so that the query stays small. */
  private Relation inlined(Relation rows) {
    Map<Integer, Relation> definitions = new HashMap<>();
    collect(stage, definitions);
    return inlined(rows, definitions);
  }

  private static Relation inlined(Relation rows, Map<Integer, Relation> definitions) {
    return switch (rows) {
      case Relation.CommonReference reference -> definitions.getOrDefault(reference.id(), rows);
      case Relation.Common common -> inlined(common.input(), definitions);
      case Relation _ -> Inputs.replaced(rows, input -> inlined(input, definitions));
    };
  }

  private static void collect(Relation rows, Map<Integer, Relation> definitions) {
    if (rows instanceof Relation.Common common) {
      // A relation that a rewrite has copied may have been changed since.
      definitions.merge(
          common.id(),
          common.definition(),
          (one, other) ->
              one.equals(other) ? one : new Relation.CommonReference(common.id(), one.types()));
    }
    rows.inputs().forEach(input -> collect(input, definitions));
  }

  /** Returns the time of a scan in one task. */
  private double scanNs(Relation.Scan scan) {
    return CostModel.scan(source(scan.table()), scan)
        / (ReplicatedScans.isReplicated(scan.table()) ? 1 : tasks);
  }

  private TableSource source(String table) {
    return Objects.requireNonNull(request.tables().sources().get(ReplicatedScans.table(table)));
  }
}
