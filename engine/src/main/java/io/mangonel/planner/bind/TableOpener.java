package io.mangonel.planner.bind;

import io.mangonel.planner.delta.CheckpointReader;
import io.mangonel.planner.delta.DeltaSnapshot;
import io.mangonel.planner.iceberg.Attachment;
import io.mangonel.planner.iceberg.IcebergPaths;
import io.mangonel.planner.iceberg.IcebergSnapshot;
import io.mangonel.planner.iceberg.IcebergTable;
import io.mangonel.planner.iceberg.LoadedTable;
import io.mangonel.planner.iceberg.RestCatalogs;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.source.FileCall;
import io.mangonel.planner.source.SnapshotShadows;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableSnapshot;
import io.mangonel.planner.table.TableStorage;
import io.mangonel.planner.table.TableValues;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Finds the snapshot that a statement means by a path or a name. It is thread-safe. */
public final class TableOpener {
  static final String ICEBERG = "iceberg_scan";

  private static final List<String> OF_SNAPSHOT =
      List.of(TableOptions.SNAPSHOT, TableOptions.TIME, "ref");

  /** The codec is accepted for DuckDB's sake; a file's name tells it. */
  private static final List<String> OF_PATH =
      List.of(
          TableOptions.SNAPSHOT,
          TableOptions.TIME,
          "ref",
          "version",
          "allow_moved_paths",
          "metadata_compression_codec");

  final SnapshotShadows shadows;
  private final Workspace here;
  private final DataDirectories directories;
  private final IcebergPaths paths = new IcebergPaths();
  private final RestCatalogs catalogs = new RestCatalogs();

  TableOpener(Workspace here, DataDirectories directories) {
    this.here = here;
    this.directories = directories;
    this.shadows = new SnapshotShadows(here.tables, here.database, here.copies);
  }

  public SnapshotShadows shadows() {
    return shadows;
  }

  public RestCatalogs catalogs() {
    return catalogs;
  }

  TableSnapshot snapshot(FileCall call, StatementContext context, SeenVersions seen) {
    try {
      if (call.function().equals(ICEBERG)) {
        TableOptions options = icebergOptions(call, context);
        return chosen(
            iceberg(call, options, context)
                .asFirstSeen(seen.iceberg(), options.get("version").orElse("")),
            options);
      }
      var options = TableOptions.of(call, List.of("version", "timestamp"), here.database, context);
      options.requireAtMostOne("version", "timestamp");
      if (!options.get("version").orElse("0").matches("\\d{1,18}")) {
        throw new TableException("the version of a Delta table is a number from 0 on");
      }
      DeltaSnapshot opened =
          DeltaSnapshot.open(
              storageByPath(call.patterns().getFirst(), call, context),
              new CheckpointReader(here.database, here.copies),
              options.get("version").map(Long::valueOf).orElse(seen.delta().get(call)),
              options.get("timestamp").map(TableValues::instant).orElse(null));
      seen.delta().put(call, opened.version());
      return opened;
    } catch (IOException | RuntimeException failed) {
      throw TableException.of(String.join(".", call.patterns()), failed);
    }
  }

  /** Returns the query for a call of {@code iceberg_snapshots} or {@code iceberg_metadata}. */
  String report(FileCall call, StatementContext context, SeenVersions seen) {
    try {
      TableOptions options = icebergOptions(call, context);
      boolean listsAll = call.function().equals("iceberg_snapshots");
      if (listsAll && OF_SNAPSHOT.stream().anyMatch(options.values()::containsKey)) {
        throw new TableException(
            "iceberg_snapshots lists all snapshots: choose among them by WHERE");
      }
      IcebergTable table =
          iceberg(call, options, context)
              .asFirstSeen(seen.iceberg(), options.get("version").orElse(""));
      return listsAll ? table.snapshotsSql() : chosen(table, options).entriesSql();
    } catch (IOException | RuntimeException failed) {
      throw TableException.of(String.join(".", call.patterns()), failed);
    }
  }

  private TableOptions icebergOptions(FileCall call, StatementContext context) {
    return TableOptions.of(
        call, call.patterns().size() > 1 ? OF_SNAPSHOT : OF_PATH, here.database, context);
  }

  private static IcebergSnapshot chosen(IcebergTable table, TableOptions options) {
    options.requireAtMostOne(TableOptions.SNAPSHOT, TableOptions.TIME, "ref");
    return options
        .get(TableOptions.SNAPSHOT)
        .or(() -> options.get("ref"))
        .map(table::atVersion)
        .or(() -> options.get(TableOptions.TIME).map(TableValues::instant).map(table::atTime))
        .orElseGet(table::current);
  }

  private IcebergTable iceberg(FileCall call, TableOptions options, StatementContext context)
      throws IOException {
    List<String> name = call.patterns();
    String path = name.getFirst();
    if (name.size() > 1) {
      var attachment =
          Attachment.parse(context.definitions().attached(path).orElseThrow().createSql());
      LoadedTable table =
          catalogs
              .of(attachment, context.access())
              .find(name.get(1), name.get(2), !context.access().privileges().isAdmin());
      if (table.lacksKeys()) {
        // The catalogue may have withheld them from this user.
        context.access().outsideFilesOf(name).accept(table.location());
      }
      directories.stores().add(table.keys());
      return table.open(
          storage(
              directories.ofTable(table.location(), context.workingDirectory()),
              context,
              table.keys().isEmpty()
                  ? context.access().outsideFilesOf(call.patterns())
                  : table::requireVended,
              false));
    }
    String root = root(path);
    return paths.open(
        path,
        storageByPath(root, call, context),
        options.get("version").orElse(""),
        options.isOn("allow_moved_paths"));
  }

  /**
   * Returns the directory of a table that is named by its path or by a file of metadata. Its reader
   * needs a right to all of it.
   */
  public static String root(String path) {
    return IcebergPaths.isMetadata(path) ? path.replaceFirst("(/metadata)?/[^/]*$", "") : path;
  }

  private TableStorage storageByPath(String root, FileCall call, StatementContext context) {
    List<String> table = call.patterns();
    return storage(
        root, context, context.access().outsideFilesOf(table), context.access().restricts(table));
  }

  private TableStorage storage(
      String root, StatementContext context, Consumer<String> outside, boolean restricted) {
    return new TableStorage(
        root,
        context.workingDirectory(),
        directories.stores(),
        shadows.contents(),
        directories::ofTable,
        outside,
        restricted);
  }
}
