package io.mangonel.planner.distribute;

import com.google.common.base.Suppliers;
import com.google.common.collect.Iterables;
import io.mangonel.core.graph.EdgeKind;
import io.mangonel.input.FilePin;
import io.mangonel.planner.carrier.ColumnCarrier;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.distribute.StageDraft.Reading;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.Expression;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.print.ExpressionPrinter;
import io.mangonel.planner.print.ListForm;
import io.mangonel.planner.print.SqlPrinter;
import io.mangonel.planner.split.Colocation;
import io.mangonel.planner.split.DealtScans;
import io.mangonel.planner.split.EvenRuns;
import io.mangonel.planner.split.FilterChances;
import io.mangonel.planner.split.GroupRanges;
import io.mangonel.planner.split.GrowingParts;
import io.mangonel.planner.split.RangeSplit;
import io.mangonel.planner.split.ReplicatedScans;
import io.mangonel.planner.split.ScanDemands;
import io.mangonel.planner.split.ScanSplits;
import io.mangonel.planner.split.TextRanges;
import io.mangonel.planner.stage.DynamicFilters;
import io.mangonel.planner.stage.PositionFilters;
import io.mangonel.planner.stage.SourceMap;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.KeyCut;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StageOutput.Carrier;
import io.mangonel.planner.stage.StageOutput.Partitioning;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TableSlices;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes drafts as stages: SQL, inputs with their carriers and splits, output. */
final class StageWriter {
  private final DistributeRequest request;
  private final Colocation colocation;
  private final ScanNames names;
  private final List<StageDraft> drafts;

  private final StageWidths widths;

  /** The casts that were printed for the stage that is being written. */
  private final Map<Integer, Expression.Origin> casts = new TreeMap<>();

  StageWriter(
      DistributeRequest request,
      Colocation colocation,
      List<StageDraft> drafts,
      StageWidths widths) {
    this.request = request;
    this.colocation = colocation;
    this.names = new ScanNames(request.tables().sources().keySet());
    this.drafts = drafts;

    this.widths = widths;
  }

  /**
   * @param pieces into how many tasks each is cut, if its files allow: see {@link LongScans}
   */
  StagePlan shuffle(StageDraft draft, int pieces) {
    List<Carrier> carrier = new ArrayList<>();
    for (ColumnCarrier column : carriers(draft)) {
      column.columns().forEach(file -> carrier.add(new Carrier(file.name(), file.write())));
    }
    int partitions = widths.of(draft.id()).partitions();
    Partitioning partitioning =
        draft.kind() == EdgeKind.HASH
            ? new Partitioning.ByExpression(
                partition(draft.readings().getFirst(), partitions), partitions)
            : new Partitioning.None();
    var output = new StageOutput.Shuffle(carrier, partitioning);
    return pieces == 1 ? stage(draft.id(), draft.rows(), output) : inPieces(draft, output, pieces);
  }

  private StagePlan inPieces(StageDraft draft, StageOutput output, int pieces) {
    Relation rows = draft.rows().relation();
    TableSource table = source(Iterables.getOnlyElement(ReplicatedScans.others(rows)));
    List<List<FileSlice>> usual = divided(table, rows, output, widths.of(draft.id()).tasks());
    List<List<FileSlice>> tasks =
        EvenRuns.inPieces(table, rows, colocation.joined(), usual, pieces);
    return stage(draft.id(), draft.rows(), output, tasks.size(), (_, _) -> tasks);
  }

  /** The last stage, whose rows are the answer, or what the statement writes. */
  StagePlan root(int id, Located rows, StageOutput output) {
    return stage(id, rows, output);
  }

  /**
   * The last stage, each of whose tasks gives a part of the answer.
   *
   * @param parts what each task reads of the tables that it does not read whole
   */
  StagePlan parts(int id, Located rows, List<GrowingParts.Part> parts) {
    return stage(
        id,
        rows,
        new StageOutput.Result(),
        parts.size(),
        (table, _) -> parts.stream().map(part -> part.of(table)).toList());
  }

  /** The only stage, whose one task reads these slices of its table. */
  StagePlan only(List<FileSlice> slices, Located rows, StageOutput output) {
    return stage(0, rows, output, 1, (_, _) -> List.of(slices));
  }

  private StagePlan stage(int id, Located shared, StageOutput output) {
    Located rows =
        shared.below(
            DynamicFilterWriter.withOwnInputs(
                shared.relation(),
                this::source,
                table -> !shared.isPartitioned() && colocation.of(table).isEmpty()));
    return stage(
        id,
        rows,
        output,
        rows.isPartitioned() ? widths.of(id).tasks() : 1,
        (table, count) -> divided(table, rows.relation(), output, count));
  }

  private StagePlan stage(
      int id,
      Located rows,
      StageOutput output,
      int stageTasks,
      BiFunction<TableSource, Integer, List<List<FileSlice>>> divided) {
    boolean inParts = output instanceof StageOutput.Result && stageTasks > 1;
    SortedMap<String, SortedSet<String>> scanned = new TreeMap<>();
    collect(rows.relation(), scanned);
    Supplier<DynamicFilterWriter> filters =
        Suppliers.memoize(() ->
            new DynamicFilterWriter(
                request,
                rows.relation(),
                stageTasks,
                drafts,
                names,
                part -> SqlPrinter.print(names.renamed(aroundFaults(part)))));
    List<StageInput> inputs = new ArrayList<>();
    scanned.forEach((table, columns) -> {
      StageInput.Scan scan = scan(table, columns, stageTasks, divided);
      if (source(table).division().isPresent()) {
        scan = TextRanges.of(scan, source(table), ScanDemands.of(rows.relation(), table));
      }
      inputs.add(demanded(scan, table, rows.relation(), stageTasks, filters));
    });
    for (ReadOutput read : ReadOutput.in(rows.relation(), drafts)) {
      inputs.add(exchange(read.producer(), read.reading(), stageTasks));
    }
    boolean ordered =
        !(output instanceof StageOutput.Shuffle(var _, Partitioning.ByExpression _))
            && Determinism.hasFixedOrder(rows.relation());
    var plan =
        new StagePlan(
            id,
            stageTasks,
            request.prelude(),
            SqlPrinter.print(
                names.renamed(aroundFaults(rows.relation())),
                this::printed,
                ordered ? ListForm.COMPARED : ListForm.PLAIN),
            inputs,
            output,
            Determinism.isDeterministic(rows.relation())
                && (!inParts || (ordered && inputs.stream().noneMatch(StageWriter::mayRegroup))),
            rows.estimate().rows());
    SourceMap source = SourceMap.ofCasts(casts);
    casts.clear();
    return plan.withSource(source);
  }

  /**
   * A task reads the like files of a snapshot together, so their order depends on which of them its
   * dynamic filters leave. Another attempt may go without those filters.
   */
  private static boolean mayRegroup(StageInput input) {
    return input instanceof StageInput.Scan scan
        && scan.table() != null
        && scan.dynamicFilters().isPresent();
  }

  /** Adds to a table's scan what its tasks need in order to fetch and open little of it. */
  private StageInput.Scan demanded(
      StageInput.Scan scan,
      String table,
      Relation stage,
      int tasks,
      Supplier<DynamicFilterWriter> writer) {
    TableSource source = source(table);
    Optional<DynamicFilters> filters =
        FilterChances.exist(source, stage, table, ReplicatedScans.isReplicated(table) ? 1 : tasks)
            ? writer.get().of(table, scan)
            : Optional.empty();
    if (filters.isEmpty() && scan.files().stream().noneMatch(FilePin::needsCopy)) {
      return scan;
    }
    StageInput.Scan demanded = scan.withDemand(ScanDemands.of(stage, table, source.mayHideNan()));
    return filters.map(demanded::withDynamicFilters).orElse(demanded);
  }

  /** Returns the same rows, in a form that avoids the known faults of DuckDB's optimizers. */
  private Relation aroundFaults(Relation rows) {
    return RandomConditions.pinned(
        FieldFilters.inOneScan(
            PartitionExtremes.fromRows(ScannedWindows.in(rows, request, drafts), this::source)));
  }

  private List<List<FileSlice>> divided(
      TableSource table, Relation rows, StageOutput output, int tasks) {
    var estimates = new RowEstimates(rows, request.tables(), drafts);
    return EvenRuns.orUsual(
        table,
        rows,
        colocation.joined(),
        hasOrderOfFiles(rows, output)
            ? ScanSplits.inOrder(table, tasks)
            : new DealtScans(table, colocation.joined(), estimates::rowsOfAny)
                .in(rows, tasks)
                .orElseGet(() -> ScanSplits.divided(table, tasks)));
  }

  private void printed(String cast, Expression.Origin origin) {
    casts.putIfAbsent(SourceMap.key(cast), origin);
  }

  /**
   * Whether the stage hands on rows as it reads them, to readers that see their order: LIMIT and
   * OFFSET over files then give the pages that one DuckDB gives.
   */
  private static boolean hasOrderOfFiles(Relation relation, StageOutput output) {
    Relation below = relation;
    while (below instanceof Relation.Filter
        || below instanceof Relation.Project
        || below instanceof Relation.Limit
        || (below instanceof Relation.Unnest unnest && !unnest.isLateralJoin())) {
      below = below.inputs().getFirst();
    }
    return below instanceof Relation.Scan
        && (output instanceof StageOutput.Result
            || output instanceof StageOutput.Shuffle(var _, Partitioning.None _));
  }

  /** Collects the columns of tables that a relation reads. */
  private void collect(Relation relation, SortedMap<String, SortedSet<String>> scanned) {
    if (relation instanceof Relation.Scan scan) {
      SortedSet<String> columns = scanned.computeIfAbsent(scan.table(), _ -> new TreeSet<>());
      for (@Nullable String column : scan.columns()) {
        if (column != null) {
          columns.add(column);
        }
      }
    }
    relation.inputs().forEach(below -> collect(below, scanned));
  }

  private StageInput.Scan scan(
      String table,
      SortedSet<String> columns,
      int stageTasks,
      BiFunction<TableSource, Integer, List<List<FileSlice>>> divided) {
    TableSource source = source(table);
    List<Column> read =
        source.columns().stream().filter(column -> columns.contains(column.name())).toList();
    if (read.size() < columns.size()) {
      throw new Undistributable("columns of table " + source.name() + " that are in no file");
    }
    if (read.isEmpty()) {
      read =
          List.of(
              source.columns().stream()
                  .filter(column -> !source.irregular().contains(column.name()))
                  .findFirst()
                  .orElse(source.columns().getFirst()));
    }
    List<String> unlike =
        read.stream().map(Column::name).filter(source.irregular()::contains).toList();
    for (String column : unlike) {
      if (!source.irregular().united().contains(column)) {
        throw new Undistributable("its files differ in the column " + column);
      }
    }
    Optional<RangeSplit> ranges = colocation.of(table);
    List<List<FileSlice>> splits =
        ReplicatedScans.isReplicated(table)
            ? ScanSplits.replicated(source, stageTasks)
            : ranges.map(RangeSplit::slices).orElseGet(() -> divided.apply(source, stageTasks));
    TableSlices slices = source.slices();
    if (slices != null
        && splits.stream()
            .anyMatch(split -> slices.fileCount(split) > PlannerLimits.TABLE_FILES_MAX)) {
      throw new Undistributable("one task would read too many files");
    }
    StageInput.Scan scan =
        new StageInput.Scan(
                names.name(table),
                source.function(),
                source.options() + (unlike.isEmpty() ? "" : StageInput.Scan.UNITED),
                read,
                splits,
                source.pinsWithSniffed(),
                ranges.map(split -> new KeyCut(split.column(), split.ranges())).orElse(null))
            .withTable(source.table());
    if (scan.hasRanges()
        && source.irregular().all().stream()
            .anyMatch(PositionFilters.ROW_NUMBER::equalsIgnoreCase)) {
      throw new Undistributable("a file's column file_row_number hides the numbers of its rows");
    }
    return GroupRanges.in(scan, source);
  }

  private TableSource source(String table) {
    TableSource source = request.tables().sources().get(ReplicatedScans.table(table));
    if (source == null) {
      throw new Undistributable("table " + ReplicatedScans.table(table) + " has no files");
    }
    return source;
  }

  private StageInput exchange(StageDraft producer, Reading reading, int tasks) {
    List<Column> columns = new ArrayList<>();
    List<String> read = new ArrayList<>();
    for (ColumnCarrier carrier : carriers(producer)) {
      carrier.columns().forEach(file -> columns.add(new Column(file.name(), file.type())));
      read.add(carrier.read());
    }
    return new StageInput.Exchange(
        producer.name(reading),
        producer.id(),
        reading.kind(),
        columns,
        read,
        carried(producer).stream().map(DataType::sql).toList(),
        reading.kind() == EdgeKind.HASH ? partition(reading, tasks) : null);
  }

  /** A file needs a column even where only the number of its rows counts. */
  private static List<DataType> carried(StageDraft draft) {
    List<DataType> types = draft.rows().types();
    return types.isEmpty() ? List.of(new DataType.Simple("NULL")) : types;
  }

  private String partition(Reading reading, int tasks) {
    if (reading.keys().isEmpty()) {
      return "0";
    }
    List<Expression> keys = reading.keys();
    return switch (reading.function()) {
      case PartitionFunction.HashOfKeys _ -> expression(Unsigned.taskOf(keys, tasks));
      case PartitionFunction.NamedTask _ -> "(" + expression(keys.getFirst()) + ")";
      case PartitionFunction.RangesOfKey(var ranges) ->
          ranges.partition(expression(keys.getFirst()));
    };
  }

  private String expression(Expression expression) {
    return new ExpressionPrinter(index -> "c" + index, this::printed).print(expression);
  }

  private static List<ColumnCarrier> carriers(StageDraft draft) {
    List<DataType> types = carried(draft);
    boolean single = ColumnCarrier.prefersOneColumn(types, draft.rows().estimate().rows());
    List<ColumnCarrier> carriers = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      DataType type = types.get(i);
      carriers.add(
          (single ? ColumnCarrier.inOneColumn("c" + i, type) : ColumnCarrier.of("c" + i, type))
              .orElseThrow(() -> new Undistributable("no carrier for type " + type.sql())));
    }
    return carriers;
  }
}
