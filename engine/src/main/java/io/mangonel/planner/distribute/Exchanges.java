package io.mangonel.planner.distribute;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.planner.cost.CallCost;
import io.mangonel.planner.cost.CostModel;
import io.mangonel.planner.cost.Estimate;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.cost.Tables;
import io.mangonel.planner.distribute.StageDraft.Reading;
import io.mangonel.planner.ir.Columns;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Expression.Column;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.ir.Relation.JoinType;
import io.mangonel.planner.split.ReplicatedScans;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Moves relations from one distribution to another, which cuts the plan into stages. */
final class Exchanges {
  private final Tables tables;
  private final CostModel cost;
  private final List<StageDraft> drafts = new ArrayList<>();

  /** All that decides which rows a deterministic stage gives, and to whom. */
  private record Output(Relation relation, Distribution distribution, Reading reading) {}

  /** A view or a self-join asks for the same rows twice. One stage then serves both readers. */
  private final Map<Output, StageDraft> outputs = new HashMap<>();

  /** The rows that {@link #gatherTotals} gave, so that equal totals are computed once. */
  private final Map<Relation, Located> totals = new HashMap<>();

  /** The stage that further totals may join, once it has some. */
  private int totalsStage;

  private int totalsInStage;
  private final Set<Integer> largeCommons = new HashSet<>();
  private final StageWork work;
  private final boolean savesStages;
  private final boolean hasAllSlots;
  private final boolean sampled;
  private int commons;
  private int rangedWindows;

  private boolean unbounded;

  /**
   * @param savesStages whether cheap work stays in the stage that reads it
   */
  Exchanges(DistributeRequest request, CostModel cost, boolean savesStages) {
    this.tables = request.tables();
    this.work = new StageWork(tables);
    this.savesStages = savesStages;
    this.hasAllSlots = cost.tasks() == request.slots();
    this.sampled = request.isSampled();
    this.cost = cost;
  }

  Tables tables() {
    return tables;
  }

  /** The stages cut so far, producers first. */
  List<StageDraft> drafts() {
    return List.copyOf(drafts);
  }

  StageWork.Effort effort(Located rows) {
    unbounded |=
        rows.relation() instanceof Relation.Unnest || rows.relation() instanceof Relation.Recursive;
    return work.of(rows);
  }

  /**
   * Returns whether lists were unnested or a query recursed, after which no estimate bounds the
   * rows.
   */
  boolean hasUnboundedRows() {
    return unbounded;
  }

  /** Returns whether the estimated numbers of different values are more than guesses. */
  boolean knowsValues() {
    return sampled && !unbounded;
  }

  void noteRangedWindow() {
    rangedWindows++;
  }

  int rangedWindows() {
    return rangedWindows;
  }

  Optional<Located> located(Relation relation) {
    return work.located(relation);
  }

  /** Returns an id that no other common relation of the statement's stages has. */
  int newCommonId() {
    return ++commons;
  }

  /** Returns rows that one task computes in this time, from as much of the tables as it likes. */
  Located alone(Relation relation, Estimate estimate, double ns) {
    var rows = new Located(ReplicatedScans.in(relation), new Distribution.Single(), estimate);
    work.alone(rows, ns);
    return rows;
  }

  /** Brings all rows to one task. */
  Located gather(Located rows) {
    return switch (rows.distribution()) {
      case Distribution.Single _ -> rows;
      case Distribution.Broadcast _ -> single(rows);
      case Distribution.Ordered _ -> throw new IllegalStateException("rows would lose their order");
      case Distribution.Random _, Distribution.Hash _ ->
          isQuickerAlone(rows) || isQuickerToScan(rows)
              ? undivided(rows, new Distribution.Single())
              : gatheredOnce(rows);
    };
  }

  /**
   * Gathers an aggregate of which each task has exactly one row. Cheap ones share a stage, whose
   * row has their columns side by side, because a stage for each would mostly start and end tasks.
   */
  Located gatherTotals(Located rows) {
    if (isQuickerAlone(rows) || !readsOnlyLocalParquet(rows.relation())) {
      return gather(rows);
    }
    return Determinism.isDeterministic(rows.relation())
        ? totals.computeIfAbsent(rows.relation(), _ -> withOtherTotals(rows))
        : withOtherTotals(rows);
  }

  private Located withOtherTotals(Located rows) {
    StageDraft stage = totalsInStage == 0 ? null : drafts.get(totalsStage);
    if (stage == null
        || !cost.mayShareStage(
            totalsInStage + 1, work.of(stage.rows()).ns() + work.of(rows).ns())) {
      StageDraft own = cut(rows, EdgeKind.ALL);
      totalsStage = own.id();
      totalsInStage = 1;
      return read(own, new Distribution.Single());
    }
    // The stage's earlier readers name only their own columns, which stay the first ones.
    Located earlier = stage.rows();
    List<DataType> types = Lists.concat(earlier.types(), rows.types());
    var both =
        new Located(
            new Relation.Join(
                earlier.relation(), rows.relation(), JoinType.INNER, List.of(), 0, null, types),
            new Distribution.Random(),
            earlier.estimate().append(rows.estimate().columns()));
    var widened = new StageDraft(stage.id(), both, stage.readings());
    drafts.set(stage.id(), widened);
    totalsInStage++;
    return new Located(
        new Relation.Project(
            read(widened, new Distribution.Single()).relation(),
            Columns.all(types).subList(earlier.width(), types.size())),
        new Distribution.Single(),
        rows.estimate());
  }

  /**
   * An input from a stage could come from the shared one itself. A text that is read twice cannot
   * be streamed, and of an object a stage fetches all scans' columns in all scans' row groups.
   */
  boolean readsOnlyLocalParquet(Relation relation) {
    return switch (relation) {
      case Relation.Input _ -> false;
      case Relation.Scan scan -> {
        TableSource source = tables.sources().get(ReplicatedScans.table(scan.table()));
        yield source != null && source.isLocalParquet();
      }
      default -> relation.inputs().stream().allMatch(this::readsOnlyLocalParquet);
    };
  }

  /** Brings all rows to every task. */
  Located broadcast(Located rows) {
    if (rows.distribution() instanceof Distribution.Broadcast) {
      return rows;
    }
    if (readWhole(rows.relation()).isPresent()) {
      return new Located(rows.relation(), new Distribution.Broadcast(), rows.estimate());
    }
    if (replicationCost(rows) < cost.broadcast(rows.estimate())) {
      return undivided(rows, new Distribution.Broadcast());
    }
    return read(cut(rows, EdgeKind.ALL), new Distribution.Broadcast());
  }

  /** Rows of equal keys in one task. */
  Located hash(Located rows, List<? extends Expression> keys) {
    return partition(rows, new PartitionFunction.HashOfKeys(), keys);
  }

  /**
   * Brings each row to the task that the function names. The resulting distribution is known only
   * if all keys are columns.
   */
  Located partition(Located rows, PartitionFunction function, List<? extends Expression> keys) {
    if (rows.distribution().isBy(function, keys)) {
      return rows;
    }
    var reading = new Reading(EdgeKind.HASH, function, List.copyOf(keys));
    Optional<Relation> filtered =
        areFew(rows) && !rows.isPartitioned()
            ? partitionOf(rows.relation(), reading)
            : Optional.empty();
    if (filtered.isPresent()) {
      var own = new Located(filtered.get(), Distribution.by(function, keys), rows.estimate());
      work.input(own, false);
      return own;
    }

    Located source = rows.distribution() instanceof Distribution.Broadcast ? single(rows) : rows;
    return read(cut(source, reading), Distribution.by(function, keys));
  }

  /**
   * Works like {@link #hash}, but each task may scan all rows and keep its {@link OwnPartition}.
   * Groups, windows and full joins gain by that, and other joins do not.
   */
  Located together(Located rows, List<Expression> keys) {
    return rows.isPartitioned() && !keys.isEmpty() && isQuickerToScan(rows)
        ? scannedByEachTask(rows, keys)
        : hash(rows, keys);
  }

  /** The cost of {@link #together}, whichever way it goes. */
  double togetherCost(Located rows) {
    return rows.isPartitioned() && isQuickerToScan(rows)
        ? scanByAllCost(rows)
        : cost.hash(rows.estimate());
  }

  /** Returns whether the tasks are so few that each may scan all of these rows. */
  boolean mayBeScannedByAll(Located rows) {
    return hasAllSlots && !cost.writesFileForEachPartition() && mayBeScannedWhole(rows);
  }

  /** What it costs that each task scans all rows, and drops those of the other tasks. */
  double scanByAllCost(Located rows) {
    return (cost.tasks() - 1) * (work.of(rows).ns() + CostModel.findPartition(rows.estimate()));
  }

  /**
   * Returns whether a task has these rows sooner from their table than from a stage. A cut for some
   * of the slots keeps its stages, because {@link NarrowStages} knows the price of large groups
   * only behind a shuffle.
   */
  private boolean isQuickerToScan(Located rows) {
    return hasAllSlots
        && mayBeScannedWhole(rows)
        && cost.isQuickerToScan(work.of(rows).ns(), rows.estimate());
  }

  /**
   * Returns whether one task may read a whole table for these rows. Their number must be no guess,
   * and a filter that seems to keep every row is mostly one that no sample has answered.
   */
  boolean mayBeScannedWhole(Located rows) {
    if (!savesStages || !areScannedCheaply(rows)) {
      return false;
    }
    TableSource table = tables.sources().get(rows.relation().scans().getFirst().table());
    return table != null
        && (rows.relation().isWholeTable()
            || (rows.relation().unprojected().unfiltered() instanceof Relation.Scan
                && rows.estimate().rows() < table.statistics().rows()));
  }

  private Located scannedByEachTask(Located rows, List<Expression> keys) {
    Located numbers = OwnPartition.numbers(cost.tasks());
    Located own =
        partition(numbers, new PartitionFunction.NamedTask(), Columns.all(numbers.types()));
    var kept =
        new Located(
            OwnPartition.of(inEachTask(rows).relation(), keys, cost.tasks(), own.relation()),
            Distribution.by(new PartitionFunction.HashOfKeys(), keys),
            rows.estimate());
    work.insteadOfShuffle(rows, kept);
    return kept;
  }

  /**
   * Lets each task filter its partition out of an output that it could read whole, which spares a
   * stage that only divides it. Returns nothing if the rows are made in another way.
   */
  private Optional<Relation> partitionOf(Relation relation, Reading reading) {
    return switch (relation) {
      // The keys are then computed also for rows that the filter drops.
      case Relation.Filter(var input, var conditions)
          when reading.keys().stream().allMatch(Arithmetic::neverFails) ->
          partitionOf(input, reading).map(rows -> new Relation.Filter(rows, conditions));
      case Relation.Project(var input, var outputs)
          when Columns.read(reading.keys()).stream()
              .allMatch(column -> outputs.get(column) instanceof Column) -> {
        var keys = Columns.remap(reading.keys(), column -> ((Column) outputs.get(column)).index());
        yield partitionOf(input, new Reading(EdgeKind.HASH, reading.function(), keys))
            .map(rows -> new Relation.Project(rows, outputs));
      }
      default ->
          readWhole(relation)
              .map(producer -> {
                StageDraft both = producer.alsoRead(reading);
                drafts.set(both.id(), both);
                return new Relation.Input(both.name(reading), relation.types());
              });
    };
  }

  /** Returns the advised columns as keys, if they have enough values to divide the rows evenly. */
  Optional<List<Expression>> advisedKeys(Located rows, List<Integer> advised) {
    double values =
        advised.stream()
            .filter(column -> !rows.estimate().columns().get(column).atMost())
            .mapToDouble(rows.estimate()::distinct)
            .max()
            .orElse(0);
    return cost.dividesEvenly(values)
        ? Optional.of(advised.stream().map(Columns.all(rows.types())::get).toList())
        : Optional.empty();
  }

  Located hashOfAll(Located rows) {
    return hash(rows, Columns.all(rows.types()));
  }

  /**
   * Computes rows for several readers. Cheap rows are computed by each task that reads them, and
   * few rows go to all tasks. Others are {@link #written}.
   */
  Located share(Located rows) {
    if (isQuickerAlone(rows) && Determinism.isDeterministic(rows.relation())) {
      int id = newCommonId();
      // The rows stay materialised, so that their readers' expressions see no others.
      var common =
          new Relation.Common(
              id,
              ReplicatedScans.in(rows.relation()),
              new Relation.CommonReference(id, rows.types()));
      work.undivided(rows, common);
      return new Located(common, new Distribution.Broadcast(), rows.estimate());
    }
    if (areFew(rows)) {
      return read(cut(rows, EdgeKind.ALL), new Distribution.Broadcast());
    }
    return written(rows);
  }

  /**
   * Notes one of the statement's common relations whose many rows are {@linkplain #share shared}.
   */
  void noteLargeCommon(int id) {
    largeCommons.add(id);
  }

  Set<Integer> largeCommons() {
    return Set.copyOf(largeCommons);
  }

  /** Gathers rows by a stage of their own, so that several readers get the same. */
  Located gatheredOnce(Located rows) {
    return read(cut(rows, EdgeKind.ALL), new Distribution.Single());
  }

  /** Works like {@link #share}, but lets each reader scan rows that are cheap to scan. */
  Located scanAgainOrShare(Located rows) {
    return areScannedCheaply(rows) ? rows : share(rows);
  }

  /** Has a stage write the rows. Task p of each reader reads the output of task p. */
  Located written(Located rows) {
    Located source = rows.distribution() instanceof Distribution.Broadcast ? single(rows) : rows;
    EdgeKind kind = source.isPartitioned() ? EdgeKind.SAME : EdgeKind.ALL;
    return read(cut(source, kind), source.distribution());
  }

  /** Returns whether two stages can each read these rows from their files, and get the same. */
  boolean areScannedCheaply(Located rows) {
    return isScannedCheaply(rows.relation());
  }

  boolean isScannedCheaply(Relation rows) {
    return rows.source() instanceof Relation.Scan
        && readsOnlyLocalParquet(rows)
        && CallCost.isWorthRepeating(rows)
        && Determinism.isDeterministic(rows);
  }

  /** Lets each task read all rows, which must be {@link #areScannedCheaply scanned cheaply}. */
  Located inEachTask(Located rows) {
    return undivided(rows, new Distribution.Broadcast());
  }

  /** Returns whether a stage of their own would take longer than these rows do in one task. */
  boolean areFew(Located rows) {
    return savesStages && !unbounded && CostModel.isSmall(rows.estimate());
  }

  /** Returns whether many rows would have to move to meet those with the same keys. */
  boolean movesMany(Located rows, List<Expression> keys) {
    return rows.isPartitioned()
        && !areFew(rows)
        && (keys.isEmpty() || !rows.distribution().isTogether(Set.copyOf(LaterKeys.indexes(keys))));
  }

  /** The cost of {@link #broadcast}, whichever way it goes. */
  double broadcastCost(Located rows) {
    if (rows.distribution() instanceof Distribution.Broadcast
        || readWhole(rows.relation()).isPresent()) {
      return cost.buildEverywhere(rows.estimate());
    }
    return Math.min(replicationCost(rows), cost.broadcast(rows.estimate()));
  }

  /** Returns the cost for one more task to join with rows that {@link #broadcast} gave. */
  double rebuildCost(Located rows) {
    TableSource source =
        rows.relation().source() instanceof Relation.Scan scan
            ? tables.sources().get(ReplicatedScans.table(scan.table()))
            : null;
    return cost.rebuild(
        source == null ? rows.estimate().rows() : source.statistics().rows(), rows.estimate());
  }

  /** Returns the stage whose output this is, if its readers get all rows anyway. */
  private Optional<StageDraft> readWhole(Relation relation) {
    return relation instanceof Relation.Input(var name, var _)
        ? drafts.stream()
            .filter(draft -> draft.name().equals(name) && draft.kind() == EdgeKind.ALL)
            .findFirst()
        : Optional.empty();
  }

  boolean isQuickerAlone(Located rows) {
    return savesStages
        && work.of(rows).movable()
        && cost.isQuickerAlone(work.of(rows).ns(), rows.estimate());
  }

  /** What is right for any number of tasks is right for one that reads all files. */
  private Located undivided(Located rows, Distribution distribution) {
    Relation relation = ReplicatedScans.in(rows.relation());
    work.undivided(rows, relation);
    return new Located(relation, distribution, rows.estimate());
  }

  private static Located single(Located rows) {
    return new Located(rows.relation(), new Distribution.Single(), rows.estimate());
  }

  private StageDraft cut(Located rows, EdgeKind kind) {
    return cut(rows, new Reading(kind, new PartitionFunction.HashOfKeys(), List.of()));
  }

  private StageDraft cut(Located rows, Reading reading) {
    StageDraft draft = new StageDraft(drafts.size(), rows, List.of(reading));
    if (Determinism.isDeterministic(rows.relation())) {
      var output = new Output(rows.relation(), rows.distribution(), reading);
      StageDraft earlier = outputs.putIfAbsent(output, draft);
      if (earlier != null) {
        return earlier;
      }
    }
    drafts.add(draft);
    return draft;
  }

  private Located read(StageDraft draft, Distribution distribution) {
    Estimate estimate = draft.rows().estimate();
    var rows =
        new Located(new Relation.Input(draft.name(), draft.rows().types()), distribution, estimate);
    work.input(rows, draft.kind() == EdgeKind.ALL);
    return rows;
  }

  /**
   * Returns the cost for every task to compute the rows from the input files, or infinity if it
   * cannot.
   */
  private double replicationCost(Located rows) {
    Relation relation = rows.relation().source();
    if (!Determinism.isDeterministic(rows.relation())) {
      return Double.POSITIVE_INFINITY;
    }
    if (relation instanceof Relation.Values || relation instanceof Relation.Series) {
      return 0;
    }
    return work.of(rows).movable() && (savesStages || relation instanceof Relation.Scan)
        ? cost.replicate(work.of(rows).ns(), rows.estimate())
        : Double.POSITIVE_INFINITY;
  }
}
