package io.mangonel.planner.distribute;

import io.mangonel.planner.carrier.ClientType;
import io.mangonel.planner.cost.Cardinality;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.split.Colocation;
import io.mangonel.planner.split.FirstGroups;
import io.mangonel.planner.split.ScanDemands;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.QueryPlan.ResultColumn;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** A bound relation to stages: distributed bottom-up, cut at the exchanges, written as SQL. */
public final class QueryDistributor {
  private static final double FETCHED_BYTES_PER_TASK = 2e9;
  private static final double SLICED_FILES_PER_TASK = 10_000;

  private QueryDistributor() {}

  public static DistributeOutcome distribute(DistributeRequest request) {
    DistributeOutcome outcome = forAllSlots(request);
    OptionalInt fewer =
        outcome instanceof DistributeOutcome.Stages(QueryPlan plan)
            ? WideShuffles.fewerSlots(plan, request.slots())
            : OptionalInt.empty();
    return fewer.isPresent() ? distribute(request.onSlots(fewer.getAsInt())) : outcome;
  }

  private static DistributeOutcome forAllSlots(DistributeRequest asked) {
    Relation limited = LimitedWindows.in(asked).relation();
    DistributeRequest request = asked.of(FirstGroups.aheadOfProjections(limited));
    try {
      ScanTimes scans = ScanTimes.of(request);
      int tasksToFetch = tasksToFetch(request);
      int tasksMax = tasksMax(request, tasksToFetch);
      Optional<QueryPlan> ofPart =
          TablePage.of(request)
              .filter(page -> page.suitsOneOf(tasksMax))
              .map(page -> ofPage(request, page))
              .or(() ->
                  EndFirst.of(request)
                      .map(end -> ofSmallTask(request, end.statement(), (double) end.rows())))
              .or(() ->
                  ExtremesFirst.of(request.relation().unprojected(), request)
                      .map(_ -> ofSmallTask(request, request.relation(), 1)));
      if (ofPart.isPresent()) {
        return new DistributeOutcome.Stages(ofPart.get());
      }
      if (tasksMax > 1 && JoinPreview.isQuickAlone(request)) {
        return new DistributeOutcome.Stages(
            ofSmallTask(request, request.relation(), scans.largestRows()));
      }
      boolean cheap =
          request.joinMode() == JoinMode.AUTO
              && scans.ms() < request.oneStageBelowMs()
              && tasksToFetch <= 1;
      int tasks = cheap ? 1 : tasksMax;
      List<StagePlan> stages =
          request.hasRunOutOfMemory()
              ? stages(request, TaskRounds.smallest(request, Math.max(tasks, request.slots())))
              : byEstimates(request, scans, tasks, tasksMax);
      return new DistributeOutcome.Stages(
          QueryPlan.of(stages, columns(request), null, stages.size() == 1 && scans.areSmall()));
    } catch (Undistributable e) {
      return new DistributeOutcome.Unsupported(e.reason());
    }
  }

  /**
   * Returns the stages that are estimated to be quickest.
   *
   * @param tasks as many as its scans are worth
   */
  private static List<StagePlan> byEstimates(
      DistributeRequest request, ScanTimes scans, int tasks, int tasksMax) {
    Optional<AnswerCut> cut = AnswerCut.of(request, tasks);
    if (cut.isPresent()) {
      return inParts(request, cut.get(), tasks);
    }
    if (tasks > 1) {
      Distributed usual = cut(request, tasks);
      Distributed divided = TaskRounds.insteadOf(request, usual).orElse(usual);
      return joinsQuickerAlone(request, scans, divided)
          ? oneStage(request, scans)
          : stages(request, divided);
    }
    return forItsOperators(request, scans, tasksMax)
        .or(() -> TaskRounds.insteadOfOneTask(request, scans).map(more -> stages(request, more)))
        .orElseGet(() -> oneStage(request, scans));
  }

  /**
   * Returns false if the statement is one task whatever its samples show, and has no joins to
   * order. A task's DuckDB does not undo every bad order.
   */
  public static boolean needsSamples(DistributeRequest request) {
    // The files of a snapshot are listed later, so its size is not certain.
    boolean unlisted =
        request.tables().sources().values().stream().anyMatch(table -> table.files().isEmpty());
    ScanTimes scans = ScanTimes.of(request);
    return unlisted
        || request.relation().joins() > 1
        || request.joinMode() != JoinMode.AUTO
        || scans.areWorthEstimates(request)
        || TaskRounds.mayOverflowAlone(request, scans)
        || OneStageGroups.arePossible(request, scans)
        || ScannedWindows.dependOnSamples(request)
        || tasksToFetch(request) > 1
        || AnswerCut.isPossible(request);
  }

  /** Returns whether the statement is one small task over one table, whatever its filters keep. */
  public static boolean isSmallForAnyFilter(DistributeRequest request) {
    return request.relation().scans().size() == 1
        && request.relation().joins() == 0
        && ScanTimes.of(request).areSmallUnskipped(request.oneStageBelowMs())
        && !needsSamples(request);
  }

  /**
   * Returns stages for a statement whose scans are cheap, if its operators, functions or texts are
   * not.
   */
  private static Optional<List<StagePlan>> forItsOperators(
      DistributeRequest request, ScanTimes scans, int tasks) {
    boolean longTexts = scans.readLongTexts(request.oneStageBelowMs());
    boolean works =
        longTexts
            || scans.feedCostlyCalls(request.oneStageBelowMs())
            || request.relation().joinsOrGroups()
            || FirstGroups.areIn(request.relation())
            || (request.relation().hasWindowOrDistinct()
                && CostModel.takeLongToHash(scans.largestRows(), request.oneStageBelowMs()));
    if (tasks == 1 || !scans.areWorthEstimates(request) || !(works || request.relation().sorts())) {
      return Optional.empty();
    }
    try {
      return Optional.of(cut(request, tasks))
          .filter(cut ->
              cut.answer().distribution() instanceof Distribution.Ordered
                  || (works && cut.time().isWorthStages(request.oneStageBelowMs(), longTexts)))
          .filter(cut -> !joinsQuickerAlone(request, scans, cut))
          .map(cut -> stages(request, TaskRounds.insteadOf(request, cut).orElse(cut)));
    } catch (Undistributable onlyInOneStage) {
      return Optional.empty();
    }
  }

  /**
   * Returns whether the joins of a short statement take less time in one stage. The estimates know
   * neither the time to fetch or parse files nor that to deliver many rows, so those stay divided.
   */
  private static boolean joinsQuickerAlone(
      DistributeRequest request, ScanTimes scans, Distributed cut) {
    if (request.joinMode() != JoinMode.AUTO
        || request.relation().joins() == 0
        || scans.withTextsMs() >= request.oneStageBelowMs() * CostModel.ALWAYS_DIVIDED_FACTOR
        || cut.answer().isPartitioned()
        || cut.joinsOnlyOneOutput()
        || !request.tables().sources().values().stream().allMatch(TableSource::isLocalParquet)) {
      return false;
    }
    double readShare =
        ScanTimes.of(request, cut.colocation().joined()::share).ms() / Math.max(1, scans.ms());
    return !CostModel.paysForJoinStages(
        cut.time().savedNs(request.oneStageBelowMs()) * readShare,
        cut.stages().size() + 1,
        request.relation().joins());
  }

  /**
   * A stage has the same number of tasks for each slot, but no more tasks than the largest table
   * has parts.
   */
  private static int tasksMax(DistributeRequest request, int tasksToFetch) {
    int rounds =
        Math.clamp(
            Math.ceilDiv(tasksToFetch, request.slots()),
            1,
            Math.max(1, AnswerCut.PARTS_MAX / request.slots()));
    return Math.min(rounds * request.slots(), request.largestParts());
  }

  /**
   * A task holds the chunks of its objects on disk while it runs, and the files of its manifest
   * slices in memory, so very large tables need more tasks.
   */
  static int tasksToFetch(DistributeRequest request) {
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

  /**
   * Its rows are taken for those of the largest scan. A proper estimate would double the planning
   * time of a look-up, for a figure that only EXPLAIN shows.
   */
  private static List<StagePlan> oneStage(DistributeRequest request, ScanTimes scans) {
    Located all =
        inOneTask(request, OneStageGroups.of(withSharedScans(request), scans), scans.largestRows());
    return List.of(writerOfOneTask(request).root(0, all, request.root()));
  }

  private static QueryPlan ofPage(DistributeRequest request, TablePage page) {
    Located rows = inOneTask(request, page.unlimited(), (double) page.rows());
    StagePlan stage = writerOfOneTask(request).only(page.slices(), rows, request.root());
    return QueryPlan.of(List.of(stage), columns(request), null, page.isSmall());
  }

  /**
   * It counts as small, so that rule D17 divides it if it does not find its rows as soon as
   * expected.
   */
  private static QueryPlan ofSmallTask(DistributeRequest request, Relation statement, double rows) {
    StagePlan stage =
        writerOfOneTask(request).root(0, inOneTask(request, statement, rows), request.root());
    return QueryPlan.of(List.of(stage), columns(request), null, true);
  }

  private static Located inOneTask(DistributeRequest request, Relation statement, double rows) {
    return forRoot(
        request,
        new Located(
            ExtremesFirst.in(statement, request),
            new Distribution.Single(),
            Cardinality.unknown(rows, statement.types().size())));
  }

  private static StageWriter writerOfOneTask(DistributeRequest request) {
    return new StageWriter(request, Colocation.none(), List.of(), StageWidths.all(1));
  }

  /** Returns a statement of one stage with {@link SharedScans}, if they clearly save work. */
  private static DistributeRequest withSharedScans(DistributeRequest request) {
    Optional<DistributeRequest> shared =
        request.relation().joins() > 1 && !FixedScans.areIn(request)
            ? SharedScans.in(request.relation()).map(request::of)
            : Optional.empty();
    try {
      return shared
          .filter(
              other -> cutByKeys(other, 2).time().worksClearlyLess(cutByKeys(request, 2).time()))
          .orElse(request);
    } catch (Undistributable noEstimate) {
      return request;
    }
  }

  /** Each task has a part of the answer, and a client reads them one after the other. */
  private static List<StagePlan> inParts(DistributeRequest request, AnswerCut cut, int tasks) {
    StageWriter writer =
        new StageWriter(request, Colocation.none(), cut.stages(), StageWidths.all(tasks));

    List<StagePlan> stages =
        new ArrayList<>(cut.stages().stream().map(draft -> writer.shuffle(draft, 1)).toList());
    stages.add(writer.parts(stages.size(), forRoot(request, cut.answer()), cut.parts()));
    return stages;
  }

  /**
   * A relation distributed and cut, and not yet written.
   *
   * @param exchanges have the stages before the last
   * @param answer what the last stage computes
   * @param colocation how the tables that it reads are divided
   * @param tasks of each stage whose rows are divided
   */
  record Distributed(
      Exchanges exchanges,
      Located answer,
      Colocation colocation,
      int tasks,
      PlanTime time,
      TotalWork work,
      StatementEstimates estimates) {
    /** Returns the stages before the last, producers first. */
    List<StageDraft> stages() {
      return exchanges.drafts();
    }

    StreamingWriters writers(DistributeRequest request) {
      return new StreamingWriters(request, exchanges, colocation, tasks);
    }

    /**
     * Returns whether its only joins are among the rows of one stage, so that none could filter a
     * scan.
     */
    boolean joinsOnlyOneOutput() {
      return stages().size() == 1
          && stages().getFirst().rows().relation().joins() == 0
          && answer.relation().scans().isEmpty();
    }

    List<StageShape> shapes() {
      return StageShape.all(exchanges, answer, colocation);
    }

    /**
     * Returns the cut of a rewritten statement if it pays, and otherwise this one. Both read the
     * same files, so the time of the scans says nothing about the choice.
     */
    Distributed orQuicker(Optional<Distributed> rewritten) {
      double scansNs = time.scansNs() / tasks;
      return rewritten
          .filter(cut -> cut.paysBeside(this, scansNs))
          .map(cut -> cut.insteadOf(this))
          .orElse(this);
    }

    /**
     * Returns whether this cut, which has one more join, is clearly quicker than another.
     *
     * @param commonNs a time that both take, which does not count
     */
    boolean paysBeside(Distributed usual, double commonNs) {
      return CostModel.paysForOneMoreJoin(
          time.elapsedNs() - commonNs,
          usual.time.elapsedNs() - commonNs,
          Math.max(0, stages().size() - usual.stages().size()));
    }

    /** Returns this cut with the usual one's work, by which the time of one stage is estimated. */
    Distributed insteadOf(Distributed usual) {
      var times = new PlanTime(usual.time.scansNs(), usual.time.operatorsNs(), time.elapsedNs());
      return new Distributed(exchanges, answer, colocation, tasks, times, work, estimates);
    }
  }

  /**
   * Cuts the relation, without its {@link UnusedSorts} unless they cost little. Small sorts stay,
   * because people may be used to the order that they happen to give.
   *
   * @throws Undistributable when it has to run whole
   */
  static Distributed cut(DistributeRequest asked, int tasks) {
    if (tasks == 1) {
      return cutWithRewrites(asked, tasks);
    }
    Relation drawn = RandomKeys.drawnAhead(asked.relation());
    Relation early = EarlyValues.in(ImpliedKeys.droppedFrom(drawn));
    DistributeRequest request = asked.of(FixedScans.areKeptBy(early, asked) ? early : drawn);
    Optional<Distributed> unsorted =
        UnusedSorts.removedFrom(request.relation())
            .filter(rows -> FixedScans.areKeptBy(rows, request))
            .map(rows -> cutWithRewrites(request.of(rows), tasks));
    return unsorted
        .filter(_ -> !request.savesStages() || request.hasRunOutOfMemory())
        .orElseGet(() -> cutWithRewrites(request, tasks).orQuicker(unsorted));
  }

  /**
   * Cuts with those of {@link SharedScans}, {@link AlignedJoins}, {@link RepeatedCommons}, {@link
   * OuterJoins}, {@link KeyFilters} and {@link LimitedJoins} that are estimated to be clearly
   * quicker.
   */
  private static Distributed cutWithRewrites(DistributeRequest request, int tasks) {
    Distributed usual = cutByKeys(request, tasks);
    if (FixedScans.areIn(request)) {
      return usual;
    }
    Distributed best =
        SharedScans.in(request.relation())
            .map(shared -> cutByKeys(request.of(shared), tasks))
            .filter(shared -> shared.paysBeside(usual, 0))
            .map(shared -> shared.insteadOf(usual))
            .orElse(usual);
    // The keys are broadcast, so their number must be known.
    if (request.hasRunOutOfMemory() || usual.exchanges().hasUnboundedRows() || tasks == 1) {
      return best;
    }
    best =
        best.orQuicker(best.estimates().withAlignedJoins().map(moved -> cutByKeys(moved, tasks)));
    if (request.savesStages()) {
      best =
          orScanningAgain(
              best, RepeatedCommons.in(request.relation(), usual.exchanges()).map(request::of));
    }
    best =
        best.orQuicker(withKeyFilters(best))
            .orQuicker(
                LimitedJoins.in(request.relation(), request.tables())
                    .flatMap(limited -> withKeyFilters(cutByKeys(request.of(limited), tasks))));
    return request.savesStages()
        ? orScanningAgain(best, OuterJoins.in(request, usual.exchanges()).map(request::of))
        : best;
  }

  /**
   * Returns the cut of a statement that scans more and writes less, if it pays. Only its work
   * counts written texts.
   */
  private static Distributed orScanningAgain(
      Distributed best, Optional<DistributeRequest> rewritten) {
    return rewritten
        .map(request -> cutByKeys(request, best.tasks()))
        .filter(cut ->
            CostModel.paysForOneMoreJoin(cut.work().ns(), best.work().ns(), 0)
                || cut.paysBeside(best, 0))
        .map(cut -> cut.insteadOf(best))
        .orElse(best);
  }

  private static Optional<Distributed> withKeyFilters(Distributed cut) {
    return cut.estimates().withKeyFilters().map(filtered -> cutByKeys(filtered, cut.tasks()));
  }

  /**
   * Cuts by the ranges of sorted tables, but pays for reading rows twice only if that saves time.
   */
  private static Distributed cutByKeys(DistributeRequest request, int tasks) {
    Colocation colocation = Colocation.of(request.relation(), request.tables(), tasks);
    Distributed usual = cutByKeys(request, tasks, colocation);
    return colocation
        .withoutRereading()
        .map(once -> cutByKeys(request, tasks, once))
        .filter(cut -> cut.time().elapsedNs() <= usual.time().elapsedNs())
        .orElse(usual);
  }

  /** Cuts with and without regard to the keys of later operators, and returns the quicker cut. */
  private static Distributed cutByKeys(
      DistributeRequest request, int tasks, Colocation colocation) {
    Distributed plain = cut(request, tasks, colocation, LaterKeys.none());
    LaterKeys later = LaterKeys.of(request.relation());
    if (later.isEmpty()) {
      return plain;
    }
    Distributed advised = cut(request, tasks, colocation, later);
    return advised.time().elapsedNs() < plain.time().elapsedNs() ? advised : plain;
  }

  static Distributed cut(
      DistributeRequest request, int tasks, Colocation colocation, LaterKeys later) {
    CostModel cost = request.cost(tasks);
    Exchanges exchanges = new Exchanges(request, cost, request.savesStages());
    var cardinality = new Cardinality(request.tables());
    Distributor distributor =
        new Distributor(exchanges, cardinality, cost, request, colocation, later, List.of());
    Located rows = distributor.statement(request.relation());
    Located answer =
        rows.isPartitioned() && request.mayStayApart(rows.estimate(), tasks)
            ? PartitionFiles.inTheirTasks(request, exchanges, cost, rows)
            : exchanges.gather(rows);
    return new Distributed(
        exchanges,
        answer,
        colocation,
        tasks,
        PlanTime.of(cost, exchanges, answer),
        TotalWork.of(
            cost,
            new StreamingWriters(request, exchanges, colocation, tasks),
            answer,
            cardinality.trust()),
        distributor.estimates(request));
  }

  private static List<StagePlan> stages(DistributeRequest request, Distributed usual) {
    FewerTasks.Sized sized = FewerTasks.of(request, usual);
    Distributed distributed = sized.cut();
    List<StageDraft> drafts = distributed.stages();
    Located answer = distributed.answer();
    StageWriter writer = new StageWriter(request, distributed.colocation(), drafts, sized.widths());
    List<StagePlan> stages = new ArrayList<>();
    var scans = new LongScans(request, distributed, sized.widths());
    drafts.forEach(draft -> stages.add(writer.shuffle(draft, scans.pieces(draft, stages))));
    stages.add(writer.root(drafts.size(), forRoot(request, answer), request.root()));
    return stages;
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
      columns.add(
          client.equals(LongIntervals.INTERVAL)
              ? LongIntervals.exportable(column)
              : Formulas.cast(column, client));
      changed |= !columns.getLast().equals(column);
    }
    return changed ? new Relation.Project(relation, columns) : relation;
  }

  private static List<ResultColumn> columns(DistributeRequest request) {
    List<DataType> types = request.relation().types();
    List<ResultColumn> columns = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      columns.add(
          new ResultColumn(
              request.columnNames().get(i), types.get(i).sql(), ClientType.of(types.get(i)).sql()));
    }
    return columns;
  }
}
