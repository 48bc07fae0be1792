package io.mangonel.planner.bind;

import com.google.common.base.Suppliers;
import io.mangonel.input.FilePin;
import io.mangonel.planner.cost.TableSource;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.ir.Relation;
import io.mangonel.planner.source.HivePartitions;
import io.mangonel.planner.source.ManyFiles;
import io.mangonel.planner.source.ShadowTables;
import io.mangonel.planner.stage.LeadingFiles;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StagePlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Leaves out the partitions, and the files of Iceberg and Delta tables, that a statement's filters
 * exclude.
 *
 * @param ask see {@link ConstantQueries#forPlan}
 * @param conditions gives the statement's condition on a table's partition columns
 * @param statement gives what is understood of the statement
 */
public record PartitionPruning(
    StatementBinder binder,
    Function<String, Optional<String>> ask,
    SortedMap<String, String> settings,
    Function<TableSource, String> conditions,
    Supplier<Optional<Relation>> statement) {
  /** Returns the tables for a plan in stages, which knows all their files from inside. */
  public Map<String, TableSource> tables(Binding.Bound bound) throws RejectedException {
    Map<String, TableSource> tables = withSnapshots(bound, true);
    for (TableSource table : bound.tables().values()) {
      if (!table.partitions().isEmpty()) {
        List<FilePin> kept = kept(table, false);
        tables.put(
            table.name(),
            binder.with((here, connection) -> {
              connection.apply(new TreeMap<>());
              return here.tables.narrowed(connection, table, kept);
            }));
      }
    }
    return tables;
  }

  private Map<String, TableSource> withSnapshots(Binding.Bound bound, boolean divided) {
    Map<String, TableSource> tables = new TreeMap<>(bound.tables());
    for (ShadowTables.Shadow shadow : bound.shadows()) {
      if (shadow.reading().snapshot() == null) {
        continue;
      }
      String name = shadow.source().name();
      Optional<Relation> all = statement.get();
      if (divided && !all.orElseThrow().reads(name)) {
        tables.remove(name);
      } else {
        Relation listed = all.map(known -> withPartitions(known, shadow, divided)).orElse(null);
        tables.put(name, binder.opener().shadows.listed(shadow, listed, divided));
      }
    }
    return tables;
  }

  private Relation withPartitions(Relation all, ShadowTables.Shadow table, boolean divided) {
    return new MatchingPartitions(
            table.source().name(),
            Suppliers.memoize(() -> binder.opener().shadows.partitions(table, all, divided)),
            ask)
        .addedTo(all);
  }

  /** Returns whether the plan's tasks read files whose footers are unknown as one DuckDB would. */
  public static boolean tasksAgree(StatementBinder binder, QueryPlan plan) {
    try {
      for (StagePlan stage : plan.stages()) {
        for (StageInput input : stage.inputs()) {
          if (input instanceof StageInput.Scan scan
              && ManyFiles.areReadByFirst(scan)
              && !binder.with(
                  (here, connection) -> ManyFiles.beginAlike(connection, scan, here.copies))) {
            return false;
          }
        }
      }
      return true;
    } catch (RejectedException unreadable) {
      return false;
    }
  }

  /**
   * Returns what the statement reads if it runs whole.
   *
   * @param once tells by its name whether a table has one reader
   */
  public StageInput.Files files(Binding.Bound bound, Predicate<String> once) {
    StageInput.Files all = bound.files().get();
    Map<String, StageInput.FileView> narrowed = new HashMap<>();
    Set<FilePin> pins = new HashSet<>();
    Map<String, TableSource> tables = withSnapshots(bound, false);
    List<FilePin> known = new ArrayList<>(all.files());
    for (StageInput.FileView view : all.views()) {
      TableSource table = Objects.requireNonNull(tables.get(view.name()));
      if (table.table() != null) {
        known.addAll(table.pins());
      }
      boolean plain = table.partitions().isEmpty();
      List<FilePin> files = plain ? table.pins() : kept(table, true);
      narrowed.put(
          view.name(),
          new StageInput.FileView(
              view.name(),
              table.function(),
              plain
                  ? view.options()
                  : table.leading().map(LeadingFiles::options).orElse(table.options()),
              view.nameColumn(),
              files,
              once.test(view.name()),
              table.table()));
      pins.addAll(files);
    }
    UnaryOperator<List<StageInput.FileView>> narrow =
        views -> views.stream().map(view -> narrowed.getOrDefault(view.name(), view)).toList();
    StageInput.OverLogs grown = all.grown();
    return new StageInput.Files(
        known.stream().filter(pin -> !pin.needsCopy() || pins.contains(pin)).toList(),
        narrow.apply(all.views()),
        grown == null
            ? null
            : new StageInput.OverLogs(grown.sql(), grown.catalog(), narrow.apply(grown.views())));
  }

  private List<FilePin> kept(TableSource table, boolean withFirst) {
    try {
      return binder.with((_, connection) -> {
        connection.apply(SessionSettings.ofPrintedSql(settings));
        connection.limitTime(settings);
        return HivePartitions.matching(connection, table, conditions.apply(table), withFirst);
      });
    } catch (RejectedException failedForSomeValue) {
      return table.pins();
    }
  }
}
