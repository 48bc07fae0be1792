package io.mangonel.executor.task;

import io.mangonel.core.task.Failure;
import io.mangonel.input.Copies;
import io.mangonel.input.FilePin;
import io.mangonel.objectstore.ObjectStoreException;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.ColumnChunks;
import io.mangonel.planner.source.ColumnChunks.Demand;
import io.mangonel.planner.source.SnapshotShadows;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.RowHints;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.stage.WantedValues;
import io.mangonel.planner.table.TableCache;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableFiles;
import io.mangonel.planner.table.TableSql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The Iceberg and Delta tables of one attempt: it fetches their files, and writes the queries for
 * them.
 */
final class TableInputs {
  private record Input(
      String name,
      TableRead table,
      List<TableField> fields,
      List<TableSql.Piece> pieces,
      StageInput source) {
    boolean hasPlaces() {
      return source instanceof StageInput.Scan scan && scan.hasPlaces();
    }

    List<FilePin> files() {
      return pieces.stream().map(TableSql.Piece::file).distinct().toList();
    }
  }

  private final List<Input> inputs = new ArrayList<>();
  private final TableCache cache;
  private boolean sparse;
  private final boolean joins;

  TableInputs(StagePlan plan, int task, TableCache cache) {
    this.joins = RowHints.matterTo(plan);
    this.cache = cache;
    for (StageInput input : plan.inputs()) {
      if (input instanceof StageInput.Scan scan && scan.table() != null) {
        add(scan, scan.table(), task);
      } else if (input instanceof StageInput.Files whole) {
        for (StageInput.FileView view : whole.views()) {
          if (view.table() != null) {
            inputs.add(
                new Input(
                    view.name(),
                    view.table(),
                    view.table().fields(),
                    view.files().stream().map(file -> new TableSql.Piece(file, null, "")).toList(),
                    new StageInput.Files(List.of(), List.of(view), null)));
          }
        }
      }
    }
  }

  private void add(StageInput.Scan scan, TableRead table, int task) {
    Map<String, FilePin> pins = scan.pinsByPath();
    Set<String> columns =
        new HashSet<>(scan.columns().stream().map(StageInput.Column::name).toList());
    StageInput.KeyCut cut = scan.cut();
    if (cut != null) {
      columns.add(cut.column());
    }
    inputs.add(
        new Input(
            scan.name(),
            table,
            table.fields().stream().filter(field -> columns.contains(field.name())).toList(),
            scan.splits().get(task).stream()
                .map(slice ->
                    new TableSql.Piece(
                        Objects.requireNonNull(pins.get(slice.path())),
                        slice.range(),
                        slice.cut() && cut != null
                            ? cut.ranges().condition(Sql.identifier(cut.column()), task)
                            : ""))
                .toList(),
            scan));
  }

  /** Returns whether DuckDB reads copies that have holes. */
  boolean isSparse() {
    return sparse;
  }

  /** Returns the places of the other inputs together with those of the tables. */
  FilePlaces place(
      FilePlaces others, ObjectDemands demands, Copies copies, DuckDbEngine engine, TaskStop stop)
      throws IOException, SQLException {
    Map<String, String> selects = new HashMap<>();
    sparse = false;
    try (Connection connection = engine.connectUnmeasured()) {

      var files =
          new TableFiles(
              () -> stop.statement(connection), SnapshotShadows.fetcher(copies), copies, cache);
      var sql = new TableSql(files, others.parquet(), joins);
      for (Input input : inputs) {
        try {
          files.open(input.files());
          fetch(input, demands.of(input.source), files, copies);
          selects.put(
              input.name, sql.select(input.table, input.fields, input.hasPlaces(), input.pieces));
        } catch (IOException failed) {
          throw explained(input.table, failed);
        }
      }
      return new FilePlaces(
          others.copies(),
          others.prefixPattern(),
          selects,
          sql.masks(),
          others.leading(),
          others.sections(),
          others.runs(),
          others.parquet());
    } finally {
      stop.runs(null);
    }
  }

  private void fetch(Input input, List<Demand> demands, TableFiles files, Copies copies)
      throws IOException {
    if (demands.isEmpty()) {
      Map<FilePin, String> whole = new ConcurrentHashMap<>();
      ParallelCalls.each(
          input.files().stream().filter(FilePin::needsCopy).toList(),
          file -> whole.put(file, copies.of(file, Copies.Extent.WHOLE)));
      files.use(whole);
      return;
    }
    List<Demand> stored = new ArrayList<>();
    for (Demand demand : demands) {
      List<TableField> fields =
          input.fields.stream()
              .filter(field -> demand.columns().contains(field.name().toLowerCase(Locale.ROOT)))
              .toList();
      Map<String, String> names = files.storedNames(input.table, demand.file(), fields);
      var filters = demand.filters().stream().map(scan -> renamed(scan, names)).toList();
      stored.add(
          new Demand(
              demand.file(),
              files.storedColumns(input.table, demand.file(), fields),
              demand.rows(),
              filters));
    }
    ColumnChunks.fetch(copies, stored, Long.MAX_VALUE);
    sparse = true;
  }

  private static List<WantedValues> renamed(List<WantedValues> filters, Map<String, String> names) {
    return filters.stream()
        .map(wanted -> wanted.named(names.getOrDefault(wanted.column(), "")))
        .toList();
  }

  /** A file that is gone must not lead to a new plan, which would read another snapshot. */
  static IOException explained(TableRead table, IOException failed) {
    ObjectStoreException.Kind kind =
        failed instanceof ObjectStoreException store ? store.kind() : null;
    if (TableException.isMissing(failed)) {
      throw TableException.of(table.title(), failed);
    }
    if (kind == ObjectStoreException.Kind.CHANGED) {
      throw new TableException(
          "a file of "
              + table.title()
              + " has another size than its metadata says: "
              + failed.getMessage());
    }
    // Vended credentials may expire while a task fetches. Its next attempt gets new ones.
    return kind == ObjectStoreException.Kind.DENIED && table.vending() != null
        ? new ObjectStoreException(
            ObjectStoreException.Kind.UNAVAILABLE,
            "the store refuses the credentials that were vended for "
                + table.title()
                + ": "
                + failed.getMessage())
        : failed;
  }

  /** Returns the failure for a local file that was removed while DuckDB ran. */
  Optional<Failure> expired() {
    return inputs.stream()
        .flatMap(input ->
            input.files().stream()
                .filter(file -> !file.needsCopy() && Files.notExists(Path.of(file.path())))
                .map(file ->
                    TableRead.expired(input.table.title(), file.path() + " does not exist")))
        .findFirst()
        .map(Failure.Inaccessible::new);
  }
}
