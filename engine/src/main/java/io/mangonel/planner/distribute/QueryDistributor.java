package io.mangonel.planner.distribute;

import io.mangonel.planner.carrier.ClientType;
import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Cast;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.split.Colocation;
import io.mangonel.planner.split.ScanDemands;
import io.mangonel.planner.split.ScanSplits;
import io.mangonel.planner.split.ScannedRows;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.QueryPlan.ResultColumn;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleBiFunction;

/** A bound relation to stages: distributed bottom-up, cut at the exchanges, written as SQL. */
public final class QueryDistributor {
  private static final double NS_PER_MS = 1e6;
  private static final double FETCHED_BYTES_PER_TASK = 2e9;
  private static final double SLICED_FILES_PER_TASK = 10_000;

  /**
   * Scans below this share of those that are always divided are not worth an estimate of the
   * operators.
   */
  private static final double ESTIMATED_FROM_SHARE = 0.1;

  /** The length of texts is a rough estimate, so it counts only well above the threshold. */
  private static final double LONG_TEXTS_FACTOR = 2;

  private QueryDistributor() {}

  public static DistributeOutcome distribute(DistributeRequest request) {
    try {
      int tasksToFetch = tasksToFetch(request);
      int tasksMax = tasksMax(request, tasksToFetch);
      boolean cheap =
          request.joinMode() == JoinMode.AUTO
              && scanMs(request) < request.oneStageBelowMs()
              && tasksToFetch <= 1;
      int tasks = cheap ? 1 : tasksMax;
      Optional<AnswerCut> cut = AnswerCut.of(request, tasks);
      if (cut.isPresent()) {
        return new DistributeOutcome.Stages(inParts(request, cut.get(), tasks));
      }
      if (tasks > 1) {
        return new DistributeOutcome.Stages(stages(request, cut(request, tasks), tasks));
      }
      return new DistributeOutcome.Stages(
          forItsOperators(request, tasksMax).orElseGet(() -> oneStage(request)));
    } catch (Undistributable e) {
      return new DistributeOutcome.Unsupported(e.reason());
    }
  }

  /**
   * Returns false if the statement is one task whatever its samples show, and has no joins to
   * order. A task's DuckDB does not undo every bad order.
   */
  public static boolean needsSamples(DistributeRequest request) {
    // The files of a snapshot are listed later, so its size is not certain.
    boolean unlisted =
        request.tables().sources().values().stream().anyMatch(table -> table.files().isEmpty());
    return unlisted
        || request.relation().joins() > 1
        || request.joinMode() != JoinMode.AUTO
        || isWorthEstimates(request)
        || tasksToFetch(request) > 1
        || AnswerCut.isPossible(request);
  }

  /**
   * Returns stages for a statement whose scans are cheap, if its joins, groups or texts are not.
   */
  private static Optional<QueryPlan> forItsOperators(DistributeRequest request, int tasks) {
    if (tasks == 1 || !isWorthEstimates(request) || !request.relation().joinsOrGroups()) {
      return Optional.empty();
    }
    try {
      return Optional.of(cut(request, tasks))
          .filter(
              cut -> cut.time().isWorthStages(request.oneStageBelowMs(), joinsLongTexts(request)))
          .map(cut -> stages(request, cut, tasks));
    } catch (Undistributable onlyInOneStage) {
      return Optional.empty();
    }
  }

  /**
   * A stage has the same number of tasks for each slot, but no more tasks than the largest table
   * has parts.
   */
  private static int tasksMax(DistributeRequest request, int tasksToFetch) {
    int parts = 1;
    for (Relation.Scan scan : request.relation().scans()) {
      TableSource source = request.tables().sources().get(scan.table());
      if (source != null) {
        parts = Math.max(parts, ScanSplits.parts(source));
      }
    }
    int rounds =
        Math.clamp(
            Math.ceilDiv(tasksToFetch, request.slots()),
            1,
            Math.max(1, AnswerCut.PARTS_MAX / request.slots()));
    return Math.min(rounds * request.slots(), parts);
  }

  /**
   * A task holds the chunks of its objects on disk while it runs, and the files of its manifest
   * slices in memory, so very large tables need more tasks.
   */
  private static int tasksToFetch(DistributeRequest request) {
    double bytes =
        request.tables().sources().values().stream()
            .mapToDouble(table -> ScanDemands.fetchedBytes(request.relation(), table))
            .sum();
    double tasks = bytes / FETCHED_BYTES_PER_TASK;
    for (TableSource table : request.tables().sources().values()) {
      if (table.slices() != null) {
        tasks = Math.max(tasks, table.fileCount() / SLICED_FILES_PER_TASK);
      }
    }
    return (int) Math.min(AnswerCut.PARTS_MAX, Math.ceil(tasks));
  }

  /** A join can make much work of a few row groups, so its tables count whole. */
  private static boolean isWorthEstimates(DistributeRequest request) {
    double ms =
        request.relation().joins() == 0
            ? scanMs(request)
            : sumMs(request, (source, scan) -> scanNs(source, scan, source.statistics().rows()));
    return ms >= request.oneStageBelowMs() * ESTIMATED_FROM_SHARE;
  }

  /** Returns whether a join's scans are cheap by their number of values only. */
  private static boolean joinsLongTexts(DistributeRequest request) {
    if (request.relation().joins() == 0) {
      return false;
    }
    var scanned = new ScannedRows(request.relation());
    double ms =
        sumMs(
            request,
            (source, scan) ->
                CostModel.scan(source, scan)
                    * scanned.of(source)
                    / Math.max(1, source.statistics().rows()));
    return ms >= request.oneStageBelowMs() * LONG_TEXTS_FACTOR;
  }

  /** Estimated CPU time of all scans. */
  private static double scanMs(DistributeRequest request) {
    var scanned = new ScannedRows(request.relation());
    return sumMs(request, (source, scan) -> scanNs(source, scan, scanned.of(source)));
  }

  private static double scanNs(TableSource source, Relation.Scan scan, double rows) {
    return Math.max(CostModel.scan(rows, scan.columns().size()), CostModel.footers(source))
        + CostModel.open(source.fileCount());
  }

  private static double sumMs(
      DistributeRequest request, ToDoubleBiFunction<TableSource, Relation.Scan> scanNs) {
    double ns = 0;
    for (Relation.Scan scan : request.relation().scans()) {
      TableSource source = request.tables().sources().get(scan.table());
      if (source != null) {
        ns += scanNs.applyAsDouble(source, scan);
      }
    }
    return ns / NS_PER_MS;
  }

  /**
   * Returns the rows of the largest scan. A proper estimate for a plan of one stage would double
   * the planning time of a look-up, for a figure that only EXPLAIN shows.
   */
  private static double scannedRows(DistributeRequest request) {
    var scanned = new ScannedRows(request.relation());
    return request.relation().scans().stream()
        .map(scan -> request.tables().sources().get(scan.table()))
        .mapToDouble(source -> source == null ? 1 : scanned.of(source))
        .max()
        .orElse(1);
  }

  private static QueryPlan oneStage(DistributeRequest request) {
    StageWriter writer =
        new StageWriter(request.tables(), Colocation.none(), List.of(), request.prelude(), 1);
    return plan(request, List.of(writer.root(0, forRoot(request, all(request)), request.root())));
  }

  /** Each task has a part of the answer, and a client reads them one after the other. */
  private static QueryPlan inParts(DistributeRequest request, AnswerCut cut, int tasks) {
    StageWriter writer =
        new StageWriter(
            request.tables(), Colocation.none(), cut.stages(), request.prelude(), tasks);
    List<StagePlan> stages = new ArrayList<>(cut.stages().stream().map(writer::shuffle).toList());
    stages.add(writer.parts(stages.size(), forRoot(request, cut.answer()), cut.parts()));
    return plan(request, stages);
  }

  private static Located all(DistributeRequest request) {
    return new Located(
        request.relation(),
        new Distribution.Single(),
        Cardinality.unknown(scannedRows(request), request.relation().types().size()));
  }

  /**
   * A relation distributed and cut, and not yet written.
   *
   * @param stages the stages before the last, producers first
   * @param answer what the last stage computes
   * @param colocation how the tables that it reads are divided
   */
  record Distributed(
      List<StageDraft> stages, Located answer, Colocation colocation, PlanTime time) {
    Distributed {
      stages = List.copyOf(stages);
    }
  }

  /**
   * Cuts the relation with and without regard to the keys of later operators, and returns the cut
   * that is estimated to be quicker.
   *
   * @throws Undistributable when it has to run whole
   */
  static Distributed cut(DistributeRequest request, int tasks) {
    Colocation colocation = Colocation.of(request.relation(), request.tables(), tasks);
    Distributed plain = cut(request, tasks, colocation, LaterKeys.none());
    LaterKeys later = LaterKeys.of(request.relation());
    if (later.isEmpty()) {
      return plain;
    }
    Distributed advised = cut(request, tasks, colocation, later);
    return advised.time().elapsedNs() < plain.time().elapsedNs() ? advised : plain;
  }

  private static Distributed cut(
      DistributeRequest request, int tasks, Colocation colocation, LaterKeys later) {
    CostModel cost = new CostModel(tasks);
    Exchanges exchanges = new Exchanges(request.tables(), cost, request.savesStages());
    Distributor distributor =
        new Distributor(
            exchanges,
            new Cardinality(request.tables()),
            cost,
            request.joinMode(),
            colocation,
            later,
            List.of());
    Located rows = distributor.distribute(request.relation());
    boolean apart =
        request.apart()
            || (request.wantsParts(rows.estimate().rows()) && tasks <= AnswerCut.PARTS_MAX);
    Located answer = apart && rows.isPartitioned() ? rows : exchanges.gather(rows);
    return new Distributed(
        exchanges.drafts(), answer, colocation, PlanTime.of(cost, exchanges, answer));
  }

  private static QueryPlan stages(DistributeRequest request, Distributed distributed, int tasks) {
    List<StageDraft> drafts = distributed.stages();
    Located answer = distributed.answer();
    StageWriter writer =
        new StageWriter(
            request.tables(), distributed.colocation(), drafts, request.prelude(), tasks);
    List<StagePlan> stages = new ArrayList<>();
    drafts.forEach(draft -> stages.add(writer.shuffle(draft)));
    stages.add(writer.root(drafts.size(), forRoot(request, answer), request.root()));
    return plan(request, stages);
  }

  /** Files get the types that the statement has. */
  private static Located forRoot(DistributeRequest request, Located rows) {
    return request.root() instanceof StageOutput.Result
        ? new Located(forClients(rows.relation()), rows.distribution(), rows.estimate())
        : rows;
  }

  /** Casts the columns that do not reach a client as they are. */
  private static Relation forClients(Relation relation) {
    List<DataType> types = relation.types();
    List<Expression> columns = new ArrayList<>();
    boolean changed = false;
    for (int i = 0; i < types.size(); i++) {
      Column column = new Column(i, types.get(i));
      DataType client = ClientType.of(types.get(i));
      boolean same = client.equals(types.get(i));
      columns.add(same ? column : new Cast(column, false, client));
      changed |= !same;
    }
    return changed ? new Relation.Project(relation, columns) : relation;
  }

  private static QueryPlan plan(DistributeRequest request, List<StagePlan> stages) {
    List<DataType> types = request.relation().types();
    List<ResultColumn> columns = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      columns.add(
          new ResultColumn(
              request.columnNames().get(i), types.get(i).sql(), ClientType.of(types.get(i)).sql()));
    }
    boolean small = stages.size() == 1 && scanMs(request) < CostModel.ONE_STAGE_BELOW_MS;
    return QueryPlan.of(stages, columns, null, small);
  }
}
