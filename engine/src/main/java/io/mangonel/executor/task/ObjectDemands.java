package io.mangonel.executor.task;

import com.google.common.base.Suppliers;
import io.mangonel.core.task.Failure;
import io.mangonel.input.FilePin;
import io.mangonel.planner.source.ColumnChunks.Demand;
import io.mangonel.planner.split.ScanDemands;
import io.mangonel.planner.stage.InspectingFunction;
import io.mangonel.planner.stage.ScanDemand;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what an attempt fetches of its Parquet objects. It starts with what the plan expects to
 * be read, and asks for more each time that DuckDB meets a hole.
 */
final class ObjectDemands {
  /** Under a LIMIT the first round fetches the row groups of this many rows of the first file. */
  private static final long FIRST_ROWS = 20_000;

  /** Each further round fetches this many times the rows, of this many times the files. */
  private static final int GROWTH = 8;

  private static final int FIRST_ROUNDS = 4;

  private enum Reach {
    FIRST_ROWS,
    EXPECTED,

    /** DuckDB has skipped less than was foreseen, which is no reason to fetch other tasks' rows. */
    OWN_ROW_GROUPS,
    ALL_ROW_GROUPS,
    WHOLE_FILES
  }

  private final StagePlan plan;
  private final int task;
  private final Supplier<Set<String>> words;
  private Reach reach;
  private int round;

  ObjectDemands(StagePlan plan, int task) {
    this.plan = plan;
    this.task = task;
    this.words = Suppliers.memoize(() -> wordsOf(plan));
    boolean limited =
        plan.inputs().stream()
            .anyMatch(input ->
                input instanceof StageInput.Scan scan
                    && scan.demand() != null
                    && scan.demand().firstRows());
    this.reach = limited ? Reach.FIRST_ROWS : Reach.EXPECTED;
  }

  /** Returns whether the failure is one that a hole causes. */
  static boolean mayBeHole(Failure failure) {
    return failure.message().contains("TProtocolException");
  }

  void widen() {
    reach =
        switch (reach) {
          case FIRST_ROWS -> ++round < FIRST_ROUNDS ? Reach.FIRST_ROWS : Reach.EXPECTED;
          case EXPECTED -> hasRanges() ? Reach.OWN_ROW_GROUPS : Reach.ALL_ROW_GROUPS;
          case OWN_ROW_GROUPS -> Reach.ALL_ROW_GROUPS;
          case ALL_ROW_GROUPS, WHOLE_FILES -> Reach.WHOLE_FILES;
        };
  }

  private boolean hasRanges() {
    return plan.inputs().stream()
        .anyMatch(input ->
            input instanceof StageInput.Scan scan
                && scan.splits().get(task).stream().anyMatch(slice -> slice.range() != null));
  }

  /** Returns the demands of this round. An object that has none is fetched whole. */
  List<Demand> current() {
    Set<FilePin> whole = readWhole();
    return plan.inputs().stream()
        .flatMap(input -> of(input).stream())
        .filter(demand -> demand.file() instanceof FilePin.Remote && !whole.contains(demand.file()))
        .toList();
  }

  /**
   * Only readers of Parquet notice a hole, so these objects get none even if they are that, too.
   */
  private Set<FilePin> readWhole() {
    Set<FilePin> whole = new HashSet<>();
    for (StageInput input : plan.inputs()) {
      if (input instanceof StageInput.Files files) {
        files.views().stream()
            .filter(view -> !view.function().equals(TaskSql.READ_PARQUET) && !readsFooters(view))
            .forEach(view -> whole.addAll(view.files()));
      }
    }
    return whole;
  }

  private static boolean readsFooters(StageInput.FileView view) {
    return InspectingFunction.of(view.function())
        .filter(InspectingFunction::readsFooter)
        .isPresent();
  }

  /** Returns this round's demands for one input, in which columns have the names of its table. */
  List<Demand> of(StageInput input) {
    List<Demand> demands = new ArrayList<>();
    if (reach != Reach.WHOLE_FILES) {
      switch (input) {
        case StageInput.Scan scan -> addScan(scan, demands);
        case StageInput.Files files -> files.views().forEach(view -> addView(view, demands));
        case StageInput.Exchange _ -> {}
      }
    }
    demands.removeIf(demand -> !demand.file().needsCopy());
    return demands;
  }

  private void addScan(StageInput.Scan scan, List<Demand> demands) {
    ScanDemand wanted = scan.demand();
    if (wanted == null || !scan.function().equals(TaskSql.READ_PARQUET)) {
      return;
    }
    Map<String, FilePin> pins = scan.pinsByPath();
    Set<String> columns = new HashSet<>(wanted.columns());
    StageInput.KeyCut cut = scan.cut();
    if (cut != null) {
      columns.add(cut.column().toLowerCase(Locale.ROOT));
    }
    long factor = Math.powExact(GROWTH, round);
    int place = 0;
    for (StageInput.FileSlice slice : scan.splits().get(task)) {
      FilePin pin = Objects.requireNonNull(pins.get(slice.path()));
      var filters =
          slice.cut() && cut != null ? ScanDemands.within(wanted, cut, task) : wanted.filters();
      StageInput.RowRange rows = slice.range();
      if (reach == Reach.OWN_ROW_GROUPS || reach == Reach.ALL_ROW_GROUPS) {
        demands.add(new Demand(pin, columns, reach == Reach.OWN_ROW_GROUPS ? rows : null));
      } else if (reach == Reach.FIRST_ROWS && wanted.firstRows()) {
        long first = rows == null ? 0 : rows.first();
        long last =
            Math.min(first + FIRST_ROWS * factor, rows == null ? Long.MAX_VALUE : rows.last());
        demands.add(
            new Demand(
                pin,
                place++ < factor ? columns : Set.of(),
                new StageInput.RowRange(first, last),
                filters));
      } else {
        demands.add(new Demand(pin, columns, rows, filters));
      }
    }
  }

  /** A statement that runs whole is expected to read the columns that it names. */
  private void addView(StageInput.FileView view, List<Demand> demands) {
    if (reach == Reach.EXPECTED && view.function().equals(TaskSql.READ_PARQUET)) {
      view.files().forEach(pin -> demands.add(new Demand(pin, words.get(), null)));
    } else if (reach == Reach.EXPECTED && readsFooters(view)) {
      view.files().forEach(pin -> demands.add(new Demand(pin, Set.of(), null)));
    }
  }

  private static Set<String> wordsOf(StagePlan plan) {
    return Stream.concat(Stream.of(plan.sql()), plan.catalog().stream())
        .flatMap(sql -> Tokens.of(sql).stream())
        .filter(Token::isName)
        .map(token -> token.value().toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }
}
