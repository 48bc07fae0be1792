package io.mangonel.planner.iceberg;

import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.table.RowFilter;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.StaticTableOperations;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableScan;

/** Has iceberg-core read the manifests of a snapshot, and match deletes with data files. */
record ManifestScan(TableMetadata metadata, IcebergIo io, Snapshot snapshot) {
  static {
    // Whichever pool it has, a scan submits twice this many manifests, and looks for more every
    // 10 ms. The default is the number of processors.
    System.getProperties().putIfAbsent("iceberg.worker.num-threads", "128");
  }

  /**
   * Shows a visitor the files that may have rows for a filter, until it returns false.
   *
   * @param ranged the columns whose bounds the visitor needs
   */
  void visit(RowFilter filter, List<TableField> ranged, Predicate<FileScanTask> visitor)
      throws IOException {
    TableScan scan = pinned().newScan();
    if (!ranged.isEmpty()) {
      scan = scan.includeColumnStats(ranged.stream().map(TableField::name).toList());
    }
    var filters = new IcebergFilters(metadata);
    // Threads of its own inherit the statement's credentials.
    ExecutorService threads =
        Executors.newFixedThreadPool(
            io.atOnce(snapshot.allManifests(io)),
            Thread.ofPlatform().daemon().name("manifests").factory());
    // With residuals, iceberg-core would prune equality deletes by columns that are not their keys.
    try (var tasks =
        scan.filter(filters.of(filter)).ignoreResiduals().planWith(threads).planFiles()) {
      Predicate<DataFile> inPartition = filters.byUuids(filter);
      for (FileScanTask task : tasks) {
        if (inPartition.test(task.file()) && !visitor.test(task)) {
          return;
        }
      }
    } finally {
      threads.shutdownNow();
    }
  }

  /** Returns the table with this as its current snapshot, so that a scan uses the chosen schema. */
  private Table pinned() {
    var files = io.withoutDeleteStatistics(new IcebergFilters(metadata).misjudgedKeys());
    return new BaseTable(new StaticTableOperations(metadata, files), metadata.location(), _ -> {}) {
      @Override
      public Snapshot currentSnapshot() {
        return snapshot;
      }
    };
  }
}
