package io.mangonel.planner;

import com.google.common.base.Suppliers;
import io.mangonel.planner.bind.Binding.Bound;
import io.mangonel.planner.bind.ConstantQueries;
import io.mangonel.planner.bind.PartitionPruning;
import io.mangonel.planner.bind.Sampling;
import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.cost.CallCost;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.HotKey;
import io.mangonel.planner.cost.KeySpan;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.database.PlanningDatabase;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.distribute.CountedPartitions;
import io.mangonel.planner.distribute.DistributeOutcome;
import io.mangonel.planner.distribute.DistributeRequest;
import io.mangonel.planner.distribute.ImpliedDays;
import io.mangonel.planner.distribute.JoinMode;
import io.mangonel.planner.distribute.PartitionFilter;
import io.mangonel.planner.distribute.QueryDistributor;
import io.mangonel.planner.distribute.WholeStatement;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.TypeText;
import io.mangonel.planner.print.SqlPrinter;
import io.mangonel.planner.prune.ColumnPruning;
import io.mangonel.planner.prune.ImpliedTimes;
import io.mangonel.planner.prune.NearTime;
import io.mangonel.planner.read.FunctionStability;
import io.mangonel.planner.read.PlanReader;
import io.mangonel.planner.read.ReadOutcome;
import io.mangonel.planner.source.KeptShare;
import io.mangonel.planner.source.LargeTextFiles;
import io.mangonel.planner.source.ShadowTables.Shadow;
import io.mangonel.planner.source.SnapshotShadows;
import io.mangonel.planner.split.ScanDemands;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.SecondScans;
import io.mangonel.planner.stage.SourceMap;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.write.PartitionColumns;
import io.mangonel.rights.DeniedException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Cuts a bound statement into stages, or plans it as one task if it cannot be distributed. */
final class StagePlanner {
  private static final Logger LOG = LoggerFactory.getLogger(StagePlanner.class);

  /** Functions that take this long for a row would hold a planner for 50 ms of each sample. */
  private static final double SAMPLED_ROW_NS_MAX = 1_000;

  /** Constants of fewer characters are written out whatever the statement's length ... */
  private static final int CONSTANTS_MIN = 64 * 1024;

  /** ... and so are those of a statement that is not this many times shorter. */
  private static final int CONSTANTS_SHARE = 8;

  private final StatementBinder binder;
  private final PlanReader reader;
  private final ConstantQueries constants;
  private final StageCache cache = new StageCache();

  StagePlanner(StatementBinder binder) {
    this.binder = binder;
    this.constants = new ConstantQueries(binder);
    this.reader =
        new PlanReader(new FunctionStability(new HashSet<>(binder.ask(FunctionStability.QUERY))));
  }

  /**
   * @param root what becomes of its rows
   */
  QueryPlan plan(PlanRequest request, Bound bound, StageOutput root) {
    return plan(request, bound, root, false).withNotices(bound.notices());
  }

  /**
   * @param sampled whether it was bound over the samples that it needs
   */
  private QueryPlan plan(PlanRequest request, Bound bound, StageOutput root, boolean sampled) {
    String reason = bound.whole();
    if (reason != null) {
      return whole(request, bound, reason, root);
    }
    Optional<QueryPlan> known = cache.find(request, bound, root);
    if (known.isPresent()) {
      return withSources(known.get(), bound);
    }
    if (hasLongConstants(bound)) {
      return whole(request, bound, "its constants are far longer than its text", root);
    }
    try {
      return switch (reader.read(bound.planJson())) {
        case ReadOutcome.Plan plan -> {
          Relation relation =
              counted(
                  withBounds(ColumnPruning.prune(plan.relation()), request, bound), request, bound);
          Optional<Bound> better =
              sampled
                      || !QueryDistributor.needsSamples(
                          wanted(request, bound, relation, root, bound.tables()))
                  ? Optional.empty()
                  : Sampling.improve(
                      binder,
                      bound,
                      relation,
                      PartitionColumns.of(root),
                      Planner.context(request, request.definitions()));
          Bound best = better.orElse(bound);
          yield Objects.equals(best.planJson(), bound.planJson())
              ? distribute(request, best, relation, root)
              : plan(request, best, root, true);
        }
        case ReadOutcome.Unsupported unsupported ->
            whole(request, bound, unsupported.reason(), root);
        case ReadOutcome.NoPlan none -> whole(request, bound, none.message(), root);
      };
    } catch (TableException | DeniedException ofUser) {
      throw ofUser;
    } catch (RuntimeException | StackOverflowError e) {
      // A bug of ours must not cost the user the answer, which the whole statement still gives.
      // The statement may hold what is not for a log.
      LOG.warn("a statement cannot be planned in stages", e);
      LOG.debug("that statement is: {}", request.sql());
      return whole(request, bound, "a defect of the planner: " + e, root);
    }
  }

  /** Takes what it can from the metadata of tables, unless a join mode is forced. */
  private Relation counted(Relation statement, PlanRequest request, Bound bound) {
    Relation counted = statement;
    for (Shadow table : bound.shadows()) {
      if (table.reading().snapshot() != null && joinMode(request) == JoinMode.AUTO) {
        SnapshotShadows snapshots = binder.opener().shadows();
        var partitions =
            new CountedPartitions(
                table.source().name(),
                Suppliers.memoize(() -> snapshots.partitions(table, statement, true)));
        counted = partitions.in(counted);
        if (partitions.areUsed()) {
          snapshots.requireAccess(table, statement);
        }
      }
    }
    return counted;
  }

  /** Adds to its scans the bounds that their conditions on times imply. */
  private Relation withBounds(Relation statement, PlanRequest request, Bound bound) {
    Relation withDays =
        NearTime.offsetMax(request.settings())
            .map(offset ->
                new ImpliedDays(bound.tables(), offset, constants.forPlan(request.settings())))
            .map(implied -> implied.addedTo(statement))
            .orElse(statement);
    return ImpliedTimes.addedTo(withDays, request.settings());
  }

  /**
   * Whether the plan is much longer than the statement because DuckDB has folded calls to lists or
   * texts: each stage would have them in its SQL.
   */
  private static boolean hasLongConstants(Bound bound) {
    String json = bound.planJson();
    long written = bound.executable().edited().length();
    for (String definition : bound.catalog()) {
      written += definition.length();
    }
    return json != null
        && json.length() > CONSTANTS_MIN
        && PlanReader.constantCharacters(json) > Math.max(CONSTANTS_MIN, written * CONSTANTS_SHARE);
  }

  private QueryPlan distribute(
      PlanRequest request, Bound bound, Relation relation, StageOutput root) {
    Map<String, TableSource> tables;
    try {
      tables =
          new PartitionPruning(
                  binder,
                  constants.forPlan(request.settings()),
                  request.settings(),
                  table -> PartitionFilter.of(relation, table),
                  () -> Optional.of(relation))
              .tables(bound);
    } catch (RejectedException unreadable) {
      // The task names the file if it cannot read it either.
      return whole(request, bound, "the footers of its files could not be read", root);
    }
    var wanted = wanted(request, bound, relation, root, tables);
    return switch (QueryDistributor.distribute(wanted)) {
      case DistributeOutcome.Stages stages
          when !PartitionPruning.tasksAgree(binder, stages.plan()) ->
          whole(request, bound, "its files differ in their columns", root);
      // This setting gives the plans for a cluster with older servers.
      case DistributeOutcome.Stages stages
          when !SessionSettings.looksAtFiles(request.settings())
              && stages.plan().stages().stream().anyMatch(StagePlan::unitesFiles) ->
          whole(request, bound, "its files differ in their columns", root);
      case DistributeOutcome.Stages stages when namesShadowTable(stages.plan()) ->
          whole(request, bound, "the text of a subquery is one of its values", root);
      case DistributeOutcome.Stages stages -> {
        cache.keep(
            request,
            bound,
            root,
            stages.plan(),
            () -> QueryDistributor.isSmallForAnyFilter(wanted));
        yield withSources(stages.plan(), bound);
      }
      case DistributeOutcome.Unsupported unsupported ->
          whole(request, bound, unsupported.reason(), root);
    };
  }

  /**
   * SUMMARIZE and UNPIVOT make values of names, and a column without an alias is named by its text.
   */
  private static boolean namesShadowTable(QueryPlan plan) {
    return plan.stages().stream()
        .anyMatch(stage -> stage.sql().contains(PlanningDatabase.FILES + ".\""));
  }

  private static QueryPlan withSources(QueryPlan plan, Bound bound) {
    return plan.withSources(stage ->
        stage.source().casts().isEmpty()
            ? SourceMap.NONE
            : stage.source().in(bound.planned(), bound.plannedStartBytes()));
  }

  private static JoinMode joinMode(PlanRequest request) {
    return switch (SessionSettings.joinMode(request.settings())) {
      case "hash" -> JoinMode.HASH;
      case "broadcast" -> JoinMode.BROADCAST;
      default -> JoinMode.AUTO;
    };
  }

  private DistributeRequest wanted(
      PlanRequest request,
      Bound bound,
      Relation relation,
      StageOutput root,
      Map<String, TableSource> tables) {
    return new DistributeRequest(
        relation,
        bound.columns().stream().map(Column::name).toList(),
        new Tables(
            LargeTextFiles.forStatement(relation, tables),
            scan -> isQuick(request, scan) ? selectivity(bound, tables, scan) : 1,
            (keys, shareMin) -> isQuick(request, keys) ? hotKeys(bound, keys, shareMin) : List.of(),
            keys -> isQuick(request, keys) ? keySpan(bound, keys) : KeySpan.ALL,
            keys -> isQuick(request, keys) ? sampledValues(bound, keys) : 0),
        SessionSettings.forPrintedSql(request.settings()),
        request.slots(),
        joinMode(request),
        request.isDivided() ? 0 : CostModel.oneStageBelowMs(request.slots(), request.executors()),
        root,
        request.parted() ? DistributeRequest.PARTS_FROM_ROWS : Double.POSITIVE_INFINITY,
        (double) request.taskMemoryBytes());
  }

  private QueryPlan whole(PlanRequest request, Bound bound, String reason, StageOutput root) {
    var catalog = bound.catalog();
    List<String> prelude = new ArrayList<>(SessionSettings.statements(request.settings()));
    if (SecondScans.mayFail(bound.executable().edited() + catalog, bound.mayHaveFields())) {
      prelude.add(SecondScans.NONE);
    }
    List<String> names = bound.columns().stream().map(Column::name).toList();
    List<DataType> types =
        bound.columns().stream().map(column -> TypeText.parse(column.type())).toList();

    var relation =
        Suppliers.memoize(() -> relation(bound).map(all -> withBounds(all, request, bound)));
    return WholeStatement.plan(
            new WholeStatement.Text(bound.executable().edited(), prelude, catalog),
            names,
            types,
            new PartitionPruning(
                    binder,
                    constants.forPlan(request.settings()),
                    request.settings(),
                    table -> relation.get().map(all -> PartitionFilter.of(all, table)).orElse(""),
                    relation)
                .files(
                    bound,
                    table ->
                        relation
                            .get()
                            .filter(all -> ScanDemands.isScannedOnceAsWritten(all, table))
                            .isPresent()),
            oneLine(reason),
            root)
        .withSources(
            stage -> stage.id() == 0 ? SourceMap.NONE.in(bound.executable(), 0) : SourceMap.NONE);
  }

  /** Returns what is understood of a statement that runs whole. */
  private Optional<Relation> relation(Bound bound) {
    try {
      return bound.planJson() != null
              && reader.read(bound.planJson()) instanceof ReadOutcome.Plan plan
          ? Optional.of(plan.relation())
          : Optional.empty();
    } catch (RuntimeException | StackOverflowError e) {
      LOG.warn("the plan of a statement cannot be read", e);
      return Optional.empty();
    }
  }

  private static String oneLine(String reason) {
    String line = reason.strip().lines().findFirst().orElse("");
    return line.length() > 1
            && Character.isUpperCase(line.charAt(0))
            && Character.isLowerCase(line.charAt(1))
        ? line.substring(0, 1).toLowerCase(Locale.ROOT) + line.substring(1)
        : line;
  }

  /**
   * Returns whether the planner may compute these rows of a sample. Of a statement that had to be
   * divided, any expression may be what took so long.
   */
  private static boolean isQuick(PlanRequest request, Relation rows) {
    return !request.isDivided() && CallCost.ofAll(rows) < SAMPLED_ROW_NS_MAX;
  }

  /**
   * Returns the share of the rows in a table's listed files that its filters keep, judged by its
   * sample and its footers.
   */
  private double selectivity(Bound bound, Map<String, TableSource> tables, Relation relation) {
    if (!(relation.unfiltered() instanceof Relation.Scan scan)) {
      return 1;
    }
    TableSource source = bound.tables().get(scan.table());
    if (source == null) {
      return 1;
    }
    return new KeptShare(
            source,
            tables.getOrDefault(scan.table(), source),
            (double) bound.sampledRows(scan.table()),
            rows ->
                binder.count(
                    bound,
                    "SELECT count(*) FROM (" + SqlPrinter.printForSample(rows) + "\n) AS kept"))
        .of(relation);
  }

  private List<HotKey> hotKeys(Bound bound, Relation.Project keys, double shareMin) {
    return isSampled(bound, keys)
        ? HotKey.in(SqlPrinter.printForSample(keys), shareMin, sql -> binder.count(bound, sql))
        : List.of();
  }

  private KeySpan keySpan(Bound bound, Relation.Project keys) {
    return isSampled(bound, keys)
        ? KeySpan.in(keys, SqlPrinter::printForSample, sql -> binder.count(bound, sql))
        : KeySpan.ALL;
  }

  private double sampledValues(Bound bound, Relation.Project keys) {
    if (!isSampled(bound, keys)) {
      return 0;
    }
    String sql = "SELECT count(DISTINCT c0) FROM (" + SqlPrinter.printForSample(keys) + "\n)";
    double values = binder.count(bound, sql);
    return Double.isNaN(values) ? 0 : values;
  }

  private static boolean isSampled(Bound bound, Relation.Project keys) {
    TableSource source = bound.tables().get(keys.scans().getFirst().table());
    return source != null && source.hasSampleOf(ColumnPruning.prune(keys).scans().getFirst());
  }
}
