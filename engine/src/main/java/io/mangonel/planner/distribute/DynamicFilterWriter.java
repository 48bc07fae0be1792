package io.mangonel.planner.distribute;

import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Inputs;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.TableNames;
import io.mangonel.planner.prune.ColumnPruning;
import io.mangonel.planner.prune.NearTime;
import io.mangonel.planner.source.ManyFiles;
import io.mangonel.planner.source.TextOptions;
import io.mangonel.planner.split.FilterChances;
import io.mangonel.planner.split.KeyLimits;
import io.mangonel.planner.split.KeyLimits.Bound;
import io.mangonel.planner.split.KnownSpans;
import io.mangonel.planner.split.ReplicatedScans;
import io.mangonel.planner.split.ScanKey;
import io.mangonel.planner.stage.DynamicFilters;
import io.mangonel.planner.stage.DynamicFilters.FileSpans;
import io.mangonel.planner.stage.DynamicFilters.Query;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.TaskSql;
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
import java.util.function.UnaryOperator;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Writes the {@link DynamicFilters} of one stage, for the {@link KeyLimits} that may pay for
 * theirs.
 */
final class DynamicFilterWriter {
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

  /**
   * Returns a stage in which the scans of a table that may get filters have an input each, because
   * filters are for a whole input. One scan often finds the latest day for another.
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
          && hasChances(stage, table, sources.apply(table))) {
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

  /** The ends of a local table are left to {@link EndFirst}, whose scans share an input. */
  private static boolean hasChances(Relation stage, String table, TableSource source) {
    if (!FilterChances.exist(source, stage, table, 1)) {
      return false;
    }
    KeyLimits limits = KeyLimits.in(stage);
    return FilterChances.costsAhead(source)
        ? !limits.columnsOf(table).isEmpty()
        : limits.joins().stream()
            .anyMatch(
                join -> join.key().scan().table().equals(table) && chances(source).ofJoin(join));
  }

  /** Returns the filters for the input that has a table's rows, if there are any. */
  Optional<DynamicFilters> of(String table, StageInput.Scan input) {
    if (stage.scans().stream().filter(scan -> scan.table().equals(table)).count() > 1) {
      return Optional.empty();
    }
    FilterChances chances = chances(source(table));
    Predicate<ScanKey> usable =
        key -> key.scan().table().equals(table) && key.slack(offsetMax).isPresent();
    List<ScanKey> keys = new ArrayList<>();

    List<DynamicFilters.Join> joins = new ArrayList<>();
    for (KeyLimits.Joined join : limits.joins()) {
      if (joins.size() < JOINS_MAX
          && join.bounds().stream().map(Bound::key).allMatch(usable)
          && chances.ofJoin(join)) {
        ofPartners(join)
            .ifPresent(query -> {
              joins.add(new DynamicFilters.Join(join.key().column(), query));
              keys.add(join.key());
            });
      }
    }

    List<DynamicFilters.End> ends = new ArrayList<>();
    for (List<KeyLimits.End> ofOperator : limits.ends()) {
      List<DynamicFilters.End> all =
          ofOperator.stream()
              .filter(end -> usable.test(end.key()) && chances.ofEnd(end))
              .limit(ENDS_MAX)
              .flatMap(end -> ofEnd(end).stream())
              .toList();
      if (all.size() == ofOperator.size()) {
        ends.addAll(all);
        ofOperator.forEach(end -> keys.add(end.key()));
      }
    }

    Optional<Query> head =
        limits.heads().stream()
            .filter(limit -> limit.scans().getFirst().table().equals(table))
            .filter(_ -> chances.ofHead())
            .findFirst()
            .flatMap(this::ofHead);
    Optional<DynamicFilters.Matches> matches = ofMatches(table, chances);
    if (keys.isEmpty() && head.isEmpty() && matches.isEmpty()) {
      return Optional.empty();
    }
    Map<String, FileSpans> known =
        new KnownSpans(source(table)).of(keys, stage, table, matches.isPresent());
    return Optional.of(
        new DynamicFilters(
            joins,
            ends,
            head.orElse(null),
            matches.orElse(null),
            input.files().stream()
                .map(file -> known.getOrDefault(file.path(), FileSpans.UNKNOWN))
                .toList()));
  }

  private static FilterChances chances(TableSource source) {
    return new FilterChances(source, ManyFiles.are(source.function(), source.pins()));
  }

  private Optional<Query> ofPartners(KeyLimits.Joined join) {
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
    Relation.Scan scan = join.key().scan();
    return repeatable(new Relation.Project(join.partners(), values), scan)
        .filter(rows -> rows.scans().stream().noneMatch(read -> read.table().equals(scan.table())))
        .map(rows ->
            query(rows, scan, sql -> DynamicFilterSql.ofPartners(sql, values.size(), from, to)));
  }

  private Optional<DynamicFilters.End> ofEnd(KeyLimits.End end) {
    ScanKey key = end.key();
    Expression value = end.order().expression();
    boolean greatest = end.order().descending();
    var order = new Expression.SortKey(new Expression.Column(0, value.type()), greatest, false);
    String from = greatest ? DynamicFilterSql.lower("c0", key, offsetMax) : null;
    String to = greatest ? null : DynamicFilterSql.upper("c0", key, offsetMax);
    return repeatable(new Relation.Project(end.input(), List.of(value)), key.scan())
        .map(values -> new Relation.TopN(values, List.of(order), 1, end.rows() - 1))
        .map(last -> query(last, key.scan(), sql -> DynamicFilterSql.ofEnd(sql, from, to)))
        .map(query -> new DynamicFilters.End(key.column(), greatest, query));
  }

  private Optional<Query> ofHead(Relation.Limit limit) {
    Relation.Scan scan = limit.scans().getFirst();
    String skipped = Long.toString(limit.needed().orElseThrow() - 1);
    return repeatable(new Relation.Project(limit.input(), List.of(Formulas.number(1))), scan)
        .map(rows -> query(new Relation.Limit(rows, "1", skipped), scan, DynamicFilterSql::ofHead));
  }

  private Optional<DynamicFilters.Matches> ofMatches(String table, FilterChances chances) {
    double rowsMax = chances.matchesMax(stage, table);
    if (rowsMax == 0) {
      return Optional.empty();
    }
    Relation.Scan scan = scanOf(table, stage);
    int sharing = ReplicatedScans.isReplicated(table) ? 1 : tasks;
    var estimates = new RowEstimates(stage, request.tables(), drafts);
    Predicate<Relation> areFew =
        rows -> {
          double estimated = estimates.of(rows).rows();
          return !rows.isWholeTable()
              && (estimated <= rowsMax || chances.areSearched(rows, estimated));
        };
    return MatchingRows.of(stage, scan, areFew)
        .flatMap(found ->
            repeatable(found.rows(), scan)
                .filter(
                    rows -> chances.ofMatches(scan, scanOf(table, rows), found.first(), sharing))
                .map(rows -> query(found.among(rows), scan, DynamicFilterSql::ofMatches))
                .map(query -> new DynamicFilters.Matches(query, found.first())));
  }

  private static Relation.Scan scanOf(String table, Relation rows) {
    return rows.scans().stream().filter(scan -> scan.table().equals(table)).findAny().orElseThrow();
  }

  /**
   * @param around makes the query of the SQL for the rows
   */
  private Query query(Relation rows, Relation.Scan filtered, UnaryOperator<String> around) {
    return new Query(
        around.apply(printer.apply(rows)),
        Stream.concat(
                rows.scans().stream().map(scan -> names.name(scan.table())),
                ReadOutput.in(rows, drafts).stream()
                    .map(read -> read.producer().name(read.reading())))
            .distinct()
            .toList(),
        rows.scans().stream()
            .filter(scan -> scan.table().equals(filtered.table()))
            .flatMap(scan -> scan.columns().stream())
            .filter(Objects::nonNull)
            .toList());
  }

  /**
   * Returns some rows of the stage as a query of their own, if that is sure to give the same rows,
   * and is quick beside the filtered scan.
   */
  private Optional<Relation> repeatable(Relation rows, Relation.Scan filtered) {
    Relation alone = rows.has(Relation.CommonReference.class::isInstance) ? inlined(rows) : rows;
    if (alone.has(Relation.CommonReference.class::isInstance)
        || !Determinism.isDeterministic(alone)) {
      return Optional.empty();
    }
    Relation pruned = ColumnPruning.prune(alone);
    // Text that the stage scans once may come through a pipe.
    List<String> texts =
        pruned.scans().stream()
            .map(Relation.Scan::table)
            .filter(table -> !source(table).function().equals(TaskSql.READ_PARQUET))
            .toList();
    if (Set.copyOf(texts).size() < texts.size()
        || texts.stream().map(this::source).anyMatch(TextOptions::dependOnColumns)) {
      return Optional.empty();
    }
    double readNs =
        otherScansNs(pruned, filtered)
            + CostModel.madeForDynamicFilter(madeRows(pruned))
            + ReadOutput.in(pruned, drafts).stream()
                .mapToDouble(
                    read -> CostModel.read(read.estimate()) / (read.isDivided() ? tasks : 1))
                .sum();
    return Optional.of(pruned)
        .filter(_ -> CostModel.paysForDynamicFilter(readNs, scanNs(filtered, stage)));
  }

  /** Returns the most rows that series may give, which joins can multiply. */
  private static double madeRows(Relation rows) {
    if (rows instanceof Relation.Series series) {
      return Math.max(1, series.rows());
    }
    DoubleStream each = rows.inputs().stream().mapToDouble(DynamicFilterWriter::madeRows);
    return rows instanceof Relation.Join
        ? each.reduce(1, (some, more) -> some * more)
        : Math.max(1, each.sum());
  }

  private double otherScansNs(Relation rows, Relation.Scan filtered) {
    if (rows.unfiltered() instanceof Relation.Scan scan) {
      return scan.table().equals(filtered.table()) || isCutToItsEnds(scan) ? 0 : scanNs(scan, rows);
    }
    List<Relation> read = EndFirst.isLastResort(rows) ? rows.inputs().subList(1, 2) : rows.inputs();
    return read.stream().mapToDouble(input -> otherScansNs(input, filtered)).sum();
  }

  /** Returns whether a scan is expected to read only a few pieces, such as that for a maximum. */
  private boolean isCutToItsEnds(Relation.Scan scan) {
    TableSource table = source(scan.table());
    return FilterChances.costsAhead(table)
        && limits.ends().stream()
            .flatMap(List::stream)
            .anyMatch(
                end -> end.key().scan().table().equals(scan.table()) && chances(table).ofEnd(end));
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
  private double scanNs(Relation.Scan scan, Relation above) {
    return FilterChances.scanNs(source(scan.table()), scan, above)
        / (ReplicatedScans.isReplicated(scan.table()) ? 1 : tasks);
  }

  private TableSource source(String table) {
    return Objects.requireNonNull(request.tables().sources().get(ReplicatedScans.table(table)));
  }
}
