package io.mangonel.planner.iceberg;

import com.google.common.hash.Hashing;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.table.RowFilter;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableSnapshot;
import io.mangonel.planner.table.TableStorage;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.StaticTableOperations;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableScan;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of an Iceberg table. iceberg-core reads its manifests and matches deletes with data
 * files.
 */
public final class IcebergSnapshot implements TableSnapshot {
  private static final int MANIFESTS_AT_ONCE = 8;

  private final IcebergTable table;
  private final @Nullable Snapshot snapshot;
  private final IcebergFields types;
  private final List<TableField> fields;
  private final String identity;

  /** The snapshot is null for a table to which nothing was ever written. */
  IcebergSnapshot(IcebergTable table, @Nullable Snapshot snapshot) {
    this.table = table;
    this.snapshot = snapshot;
    this.types = IcebergFields.of(table.name, table.metadata);
    this.fields = table.metadata.schema().columns().stream().map(types::field).toList();
    String version =
        snapshot == null ? "" : snapshot.snapshotId() + " " + snapshot.manifestListLocation();
    this.identity =
        Hashing.sha256()
            .hashUnencodedChars(
                Arrays.asList(
                        table.name,
                        storage().root(),
                        table.io.movedFrom(),
                        table.metadata.uuid(),
                        version,
                        fields,
                        table.vending)
                    .toString())
            .toString();
    if (snapshot != null && snapshot.keyId() != null) {
      throw TableException.unsupported(table.name, "encryption");
    }
    if (snapshot != null && snapshot.manifestListLocation() != null) {
      // iceberg-core remembers the list, which another user may have read.
      storage().locate(table.io.moved(snapshot.manifestListLocation()));
    }
  }

  @Override
  public String identity() {
    return identity;
  }

  @Override
  public List<TableField> fields() {
    return fields;
  }

  @Override
  public TableStorage storage() {
    return table.io.storage();
  }

  private String title() {
    return (snapshot == null ? "" : "snapshot " + snapshot.snapshotId() + " of ") + table.name;
  }

  private List<ManifestFile> manifests() {
    try {
      return snapshot == null ? List.of() : snapshot.allManifests(table.io);
    } catch (RuntimeException failed) {
      throw TableException.of(title(), failed);
    }
  }

  @Override
  public double rows() {
    return (double)
        manifests().stream()
            .filter(manifest -> manifest.content() == ManifestContent.DATA)
            .mapToLong(
                manifest ->
                    Objects.requireNonNullElse(manifest.addedRowsCount(), 0L)
                        + Objects.requireNonNullElse(manifest.existingRowsCount(), 0L))
            .sum();
  }

  @Override
  public Listing list(RowFilter filter, List<TableField> ranged, int filesMax) {
    var listing = new IcebergListing(title(), table.metadata, table.io, types, ranged);
    if (snapshot == null) {
      return listing.finish(this, table.vending);
    }
    TableScan scan = pinned(snapshot).newScan();
    if (!ranged.isEmpty()) {
      scan = scan.includeColumnStats(ranged.stream().map(TableField::name).toList());
    }
    var filters = new IcebergFilters(table.metadata);
    // Threads of its own inherit the statement's credentials.
    ExecutorService threads =
        Executors.newFixedThreadPool(
            MANIFESTS_AT_ONCE, Thread.ofPlatform().daemon().name("manifests").factory());
    // With residuals, iceberg-core would prune equality deletes by columns that are not their keys.
    try (var tasks =
        scan.filter(filters.of(filter)).ignoreResiduals().planWith(threads).planFiles()) {
      Predicate<DataFile> inPartition = filters.byUuids(filter);
      for (var next = tasks.iterator(); listing.size() < filesMax && next.hasNext(); ) {
        FileScanTask task = next.next();
        if (inPartition.test(task.file())) {
          listing.add(task);
        }
      }
      return listing.finish(this, table.vending);
    } catch (IOException | RuntimeException failed) {
      throw TableException.of(title(), failed);
    } finally {
      threads.shutdownNow();
    }
  }

  /** Returns the table with this as its current snapshot, so that a scan uses the chosen schema. */
  private Table pinned(Snapshot current) {
    return new BaseTable(new StaticTableOperations(table.metadata, table.io), table.name, _ -> {}) {
      @Override
      public Snapshot currentSnapshot() {
        return current;
      }
    };
  }

  /** Returns the query that {@code iceberg_metadata} stands for. */
  public String entriesSql() {
    try {
      return IcebergReports.entries(manifests(), table.io);
    } catch (IOException | RuntimeException failed) {
      throw TableException.of(title(), failed);
    }
  }
}
