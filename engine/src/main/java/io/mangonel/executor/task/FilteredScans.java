package io.mangonel.executor.task;

import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.mangonel.input.CopyCache;
import io.mangonel.input.FilePin;
import io.mangonel.planner.ir.Lists;
import io.mangonel.planner.source.TextOptions;
import io.mangonel.planner.stage.DynamicFilters;
import io.mangonel.planner.stage.DynamicFilters.End;
import io.mangonel.planner.stage.DynamicFilters.Join;
import io.mangonel.planner.stage.DynamicFilters.Matches;
import io.mangonel.planner.stage.DynamicFilters.Query;
import io.mangonel.planner.stage.RowPlaces;
import io.mangonel.planner.stage.SecondScans;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageInput.Named;
import io.mangonel.planner.stage.StageInput.Scan;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.table.TableFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Leaves out of a task's scans what their {@link DynamicFilters} show to be of no use. Each step
 * keeps the rows of the stage, so a later query may read what an earlier one has left.
 */
record FilteredScans(FilterQueries queries, CopyCache copies, int task, TaskStop stop) {
  /** Other slices are another call to DuckDB, for which the decoded table is missing. */
  private static final double KEPT_SHARE_MAX = 0.75;

  /** For plain local files there is no fetching or opening to make up for that. */
  private static final double LOCAL_KEPT_SHARE_MAX = 0.3;

  /** Each search for first rows reads this many times the pieces, up to a share of all. */
  private static final int GROWTH = 4;

  private static final double SEARCHED_SHARE_MAX = 0.25;

  /** What a search has fetched serves the stage, but one of local files is lost if it fails. */
  private static final double LOCAL_SEARCHED_SHARE_MAX = 1.0 / 16;

  /** Among fewer pieces, looking for the matching rows takes longer than it saves. */
  private static final int MATCHED_PIECES_MIN = 8;

  /** One of so many pieces is tried ahead of the others, and at least a few. */
  private static final int TRIED_PART = 8;

  private static final int TRIED_PIECES_MIN = 3;

  /** Pieces that have enough first rows, and the values from the last of those to the end. */
  private record Found(ScanPieces pieces, RangeSet<FilterValue> values) {}

  StagePlan narrowed(StagePlan plan) throws IOException {
    List<Scan> scans = new ArrayList<>();
    for (StageInput input : plan.inputs()) {
      if (input instanceof Scan scan && scan.dynamicFilters().isPresent()) {
        scans.add(scan);
      }
    }
    // A scan for a maximum may give the keys for another.
    scans.sort(Comparator.comparing(scan -> scan.dynamicFilters().orElseThrow().ends().isEmpty()));
    StagePlan narrowed = plan;
    for (Scan scan : scans) {
      narrowed = new OneScan(narrowed, scan).narrowed();
    }
    return narrowed;
  }

  private final class OneScan {
    private final StagePlan plan;
    private final Scan scan;
    private final DynamicFilters filters;
    private final Optional<UnopenedObjects> unopened;
    private final boolean local;
    private ScanPieces kept;
    private boolean hasFooters;

    OneScan(StagePlan plan, Scan scan) throws IOException {
      this.plan = plan;
      this.scan = scan;
      this.filters = scan.dynamicFilters().orElseThrow();
      this.unopened = UnopenedObjects.of(scan, task, copies, stop);
      this.local = scan.table() == null && !scan.files().getFirst().needsCopy();
      this.kept = ScanPieces.of(scan, task, filters.files());
    }

    StagePlan narrowed() throws IOException {
      double allBytes = kept.read().bytes();
      if (allBytes == 0 || (unopened.isPresent() && !unopened.get().mayBeReadAlone())) {
        return plan;
      }
      // Partitions come first, so that the footers of fewer files are fetched.
      List<Join> joins = new ArrayList<>(filters.joins());
      joins.sort(Comparator.comparing(join -> !kept.knows(join.column())));
      for (Join join : joins) {
        if (hasBounds(join.column())) {
          run(plan, join.query())
              .ifPresent(partners -> kept = kept.meeting(Map.of(join.column(), partners)));
        }
      }
      keepEnds();
      if (filters.head() != null) {
        search(filters.head(), kept.size(), count -> kept.head(count))
            .map(Found::pieces)
            .filter(this::comeFirst)
            .ifPresent(head -> kept = head);
      }
      if (filters.matches() != null) {
        keepMatches(filters.matches());
      }
      return kept.read().bytes() <= allBytes * (local ? LOCAL_KEPT_SHARE_MAX : KEPT_SHARE_MAX)
          ? with(scanOf(kept))
          : plan;
    }

    /**
     * The like files of a snapshot are read together, so a later file may come ahead of some of its
     * first pieces. Pages that were cut from different pieces would not fit together.
     */
    private boolean comeFirst(ScanPieces head) {
      TableRead table = scan.table();
      if (table == null) {
        return true;
      }
      Map<String, FilePin> pins = scan.pinsByPath();
      List<FilePin> files =
          head.scan().splits().get(task).stream()
              .map(slice -> Objects.requireNonNull(pins.get(slice.path())))
              .toList();
      return TableFiles.areAlike(table, files, queries.tables());
    }

    /** Reads the footers if only they may have the bounds of a column. */
    private boolean hasBounds(String column) throws IOException {
      if (!kept.knows(column) && !hasFooters && unopened.isPresent()) {
        hasFooters = true;
        Scan part = kept.scan();
        kept =
            ScanPieces.of(
                part, task, unopened.get().withFooters(filters.files(), part, filters.keys()));
      }
      return kept.knows(column);
    }

    /** The first rows of some pieces reach at least as far from their end as those of all do. */
    private void keepEnds() throws IOException {
      Map<String, RangeSet<FilterValue>> wanted = new HashMap<>();
      for (End end : filters.ends()) {
        Optional<Found> found =
            hasBounds(end.column())
                ? search(
                    end.query(),
                    kept.read().size(),
                    count -> kept.read().atEnd(end.column(), end.greatest(), count))
                : Optional.empty();
        if (found.isEmpty()) {
          return;
        }
        wanted.computeIfAbsent(end.column(), _ -> TreeRangeSet.create()).addAll(found.get().values);
      }
      if (!wanted.isEmpty()) {
        kept = kept.meeting(wanted);
      }
    }

    /** Runs a query over more and more of all pieces, until it gives a row. */
    private Optional<Found> search(Query query, int all, IntFunction<ScanPieces> pieces)
        throws IOException {
      double share = local ? LOCAL_SEARCHED_SHARE_MAX : SEARCHED_SHARE_MAX;
      double countMax = all < 2 ? 0 : Math.max(1, all * share);
      for (int count = 1; count <= countMax; count *= GROWTH) {
        ScanPieces some = pieces.apply(count);
        Optional<RangeSet<FilterValue>> values =
            run(with(scanOf(some).withColumns(query.columns())), query);
        if (values.isEmpty() || !values.get().isEmpty()) {
          return values.map(found -> new Found(some, found));
        }
      }
      return Optional.empty();
    }

    /** The estimate may be wrong, so a few pieces show first whether most have no match. */
    private void keepMatches(Matches matches) throws IOException {
      int pieces = kept.read().size();
      if (pieces < Math.max(MATCHED_PIECES_MIN, 2 * matches.first())
          || (unopened.isPresent() && unopened.get().storesAny(RowPlaces.NAMES))) {
        return;
      }
      // If many rows match, a LIMIT has enough of them long before that part.
      int part = scan.demand() != null && scan.demand().firstRows() ? 0 : pieces / TRIED_PART;
      int tried = matches.first() > 0 ? 0 : Math.max(TRIED_PIECES_MIN, part);
      ScanPieces head = kept.throughRead(tried);
      Optional<List<MatchedRows>> ofHead =
          tried == 0 ? Optional.of(List.of()) : matched(head, matches);
      if (ofHead.isEmpty() || head.having(ofHead.get()).size() > tried * KEPT_SHARE_MAX) {
        return;
      }
      matched(kept.tail(head.size()), matches)
          .ifPresent(ofTail -> kept = kept.having(Lists.concat(ofHead.get(), ofTail)));
    }

    private Optional<List<MatchedRows>> matched(ScanPieces pieces, Matches matches)
        throws IOException {
      Scan placed = scanOf(pieces).withColumns(matches.query().columns()).withPlaces();
      // A second scan would look for the sorted rows by their places, which may be fatal.
      List<String> settings = matches.first() > 0 ? List.of(SecondScans.NONE) : List.of();
      Optional<StagePlan> query = alone(with(placed), matches.query(), settings);
      Set<String> paths = scan.pinsByPath().keySet();
      return query.isEmpty()
          ? Optional.empty()
          : queries
              .runLong(query.get(), MatchedRows::of)
              .filter(all -> all.stream().allMatch(rows -> paths.contains(rows.path())));
    }

    private Scan scanOf(ScanPieces pieces) throws IOException {
      return unopened.isPresent() ? unopened.get().begunAlike(pieces.scan()) : pieces.scan();
    }

    private StagePlan with(Scan other) {
      return plan.withInputs(
          plan.inputs().stream()
              .map(input ->
                  input instanceof Scan old && old.name().equals(scan.name()) ? other : input)
              .toList());
    }
  }

  /** Returns the values in a query's intervals, or nothing if they are not known. */
  private Optional<RangeSet<FilterValue>> run(StagePlan plan, Query query) throws IOException {
    Optional<StagePlan> alone = alone(plan, query, List.of());
    return alone.isEmpty()
        ? Optional.empty()
        : queries
            .run(alone.get(), FilterValue::between)
            .map(rows -> TreeRangeSet.create(rows.stream().flatMap(Optional::stream).toList()));
  }

  /** Returns a query as a stage, unless its inputs might have other rows for it. */
  private static Optional<StagePlan> alone(StagePlan plan, Query query, List<String> settings) {
    List<StageInput> inputs =
        plan.inputs().stream()
            .filter(input -> input instanceof Named one && query.inputs().contains(one.name()))
            .toList();
    if (!inputs.stream().allMatch(FilteredScans::hasSameRowsForAnyQuery)) {
      return Optional.empty();
    }
    var result = new StageOutput.Result();
    List<String> prelude = Lists.concat(plan.prelude(), settings);
    return Optional.of(
        new StagePlan(plan.id(), plan.tasks(), prelude, query.sql(), inputs, result, true, 0));
  }

  private static boolean hasSameRowsForAnyQuery(StageInput input) {
    return !(input instanceof Scan scan)
        || (scan.function().equals(TaskSql.READ_PARQUET)
            ? !scan.callsInOptions()
            : TextOptions.giveSameRows(scan));
  }
}
