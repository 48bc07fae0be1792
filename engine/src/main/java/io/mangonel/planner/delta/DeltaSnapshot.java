package io.mangonel.planner.delta;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.collect.Iterators;
import io.delta.kernel.Snapshot;
import io.delta.kernel.Table;
import io.delta.kernel.data.FilteredColumnarBatch;
import io.delta.kernel.data.Row;
import io.delta.kernel.exceptions.TableNotFoundException;
import io.delta.kernel.internal.ScanImpl;
import io.delta.kernel.internal.SnapshotImpl;
import io.delta.kernel.internal.actions.AddFile;
import io.delta.kernel.internal.actions.DeletionVectorDescriptor;
import io.delta.kernel.internal.deletionvectors.Base85Codec;
import io.delta.kernel.internal.util.VectorUtils;
import io.delta.kernel.types.StructField;
import io.delta.kernel.utils.CloseableIterator;
import io.delta.kernel.utils.FileStatus;
import io.mangonel.input.FilePin;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.objectstore.StoredObject;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.table.PartitionRows;
import io.mangonel.planner.table.RowFilter;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableSnapshot;
import io.mangonel.planner.table.TableSnapshot.Listing;
import io.mangonel.planner.table.TableStorage;
import io.mangonel.planner.table.ValueRanges;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A version of a Delta table. */
public final class DeltaSnapshot implements TableSnapshot {
  /**
   * Kernel accepts features whose handling it leaves to its caller, so a new one must be added
   * here.
   */
  private static final Set<String> FEATURES =
      Set.of(
          "columnMapping",
          "deletionVectors",
          "timestampNtz",
          "typeWidening",
          "v2Checkpoint",
          "vacuumProtocolCheck",
          "variantType",
          "variantShredding");

  private static final Pattern ABSOLUTE = Pattern.compile("(?s)(\\w+:)?/.*");

  /** The size that is assumed of a row in a file without statistics. */
  private static final double ROW_BYTES = 50;

  private final DeltaEngine engine;
  private final SnapshotImpl snapshot;
  private final String title;
  private final List<TableField> fields = new ArrayList<>();
  private final List<TableField> partitions = new ArrayList<>();
  private final Map<String, FilePin> vectorFiles = new HashMap<>();

  private DeltaSnapshot(DeltaEngine engine, SnapshotImpl snapshot, String name) {
    this.engine = engine;
    this.snapshot = snapshot;
    this.title = "version " + snapshot.getVersion() + " of " + name;
    for (String feature : snapshot.getProtocol().getReaderFeatures()) {
      if (!FEATURES.contains(feature.replace("-preview", ""))) {
        throw TableException.unsupported(name, "the feature " + feature);
      }
    }
    var types =
        new DeltaFields(
            name,
            snapshot
                .getTableProperties()
                .getOrDefault("delta.columnMapping.mode", "none")
                .toLowerCase(Locale.ROOT));
    for (StructField column : snapshot.getSchema().fields()) {
      boolean partition =
          snapshot.getPartitionColumnNames().stream().anyMatch(column.getName()::equalsIgnoreCase);
      fields.add(types.field(column, partition));
      if (partition) {
        partitions.add(fields.getLast());
      }
    }
  }

  /** Opens a version, else the version that was current at a time, else the latest. */
  public static DeltaSnapshot open(
      TableStorage storage,
      CheckpointReader checkpoints,
      @Nullable Long version,
      @Nullable Instant time) {
    var engine = new DeltaEngine(storage, checkpoints, new CommitFiles(storage));
    String path = storage.root().substring(0, storage.root().length() - 1);
    try {
      Table table = Table.forPath(engine, storage.root());
      Snapshot chosen =
          version == null
              ? table.getLatestSnapshot(engine)
              : table.getSnapshotAsOfVersion(engine, version);
      if (time != null && time.toEpochMilli() < chosen.getTimestamp(engine)) {
        chosen = table.getSnapshotAsOfTimestamp(engine, time.toEpochMilli());
      }
      return new DeltaSnapshot(engine, (SnapshotImpl) chosen, "'" + path + "'");
    } catch (TableNotFoundException missing) {
      throw new TableException(
          "there is no Delta table at '"
              + path
              + "': name the directory that has _delta_log in it");
    }
  }

  public long version() {
    return snapshot.getVersion();
  }

  /** The size of the log tells a version from what a copy in progress has shown of it. */
  @Override
  public String identity() {
    long logBytes =
        snapshot.getLogSegment().allFilesWithCompactionsReversed().stream()
            .mapToLong(FileStatus::getSize)
            .sum();
    return title
        + " "
        + snapshot.getMetadata().getId()
        + " "
        + snapshot.getTimestamp(engine)
        + " "
        + logBytes;
  }

  @Override
  public List<TableField> fields() {
    return fields;
  }

  @Override
  public TableStorage storage() {
    return engine.storage();
  }

  @Override
  public double rows() {
    double rows = 0;
    try (var batches = filesWithStatistics()) {
      for (Iterator<AddFile> files = files(batches); files.hasNext(); ) {
        AddFile file = files.next();
        rows += rows(file, statistics(file));
      }
      return rows;
    } catch (IOException | RuntimeException failed) {
      throw TableException.of(title, failed);
    }
  }

  /** Kernel's public scan leaves out the statistics. */
  private CloseableIterator<FilteredColumnarBatch> filesWithStatistics() {
    return ((ScanImpl) snapshot.getScanBuilder().build()).getScanFiles(engine, true);
  }

  private static double rows(AddFile file, JsonNode statistics) {
    return statistics.path("numRecords").asDouble(file.getSize() / ROW_BYTES);
  }

  private static Iterator<AddFile> files(CloseableIterator<FilteredColumnarBatch> batches) {
    Iterator<Row> rows = Iterators.concat(batches.map(FilteredColumnarBatch::getRows));
    return Iterators.transform(
        rows, row -> new AddFile(row.getStruct(row.getSchema().indexOf("add"))));
  }

  private static JsonNode statistics(AddFile file) {
    try {
      return DeltaEngine.JSON.readTree(file.getStatsJson().orElse(""));
    } catch (JsonProcessingException malformed) {
      return MissingNode.getInstance(); // The file is then read for every filter.
    }
  }

  @Override
  public Listing list(RowFilter filter, List<TableField> ranged, int filesMax) {
    var ranges = new ValueRanges(ranged);
    List<FilePin> pins = new ArrayList<>();
    Map<String, TableRead.Rules> rules = new HashMap<>();
    Map<String, DeletionVectorDescriptor> vectors = new HashMap<>();
    var counts = new PartitionRows();
    double rows = 0;
    boolean pruned = false;
    try (var batches = filesWithStatistics()) {
      for (Iterator<AddFile> files = files(batches); pins.size() < filesMax && files.hasNext(); ) {
        AddFile file = files.next();
        var bounds = new DeltaBounds(constants(file), statistics(file));
        long deleted =
            file.getDeletionVector().map(DeletionVectorDescriptor::getCardinality).orElse(0L);
        long stored = bounds.statistics().path("numRecords").asLong(-1);
        if (!bounds.mayMatch(filter) || deleted == stored) {
          pruned = true;
          continue;
        }
        var pin =
            new FilePin.Committed(
                storage().locateParquet(location(file.getPath())),
                file.getSize(),
                file.getModificationTime());
        if (rules.put(
                pin.path(), new TableRead.Rules(bounds.constants(), "", List.of(), null, null))
            != null) {
          throw TableException.unsupported(title, pin.path() + " twice");
        }
        if (deleted != 0) {
          vectors.put(pin.path(), file.getDeletionVector().orElseThrow());
        }
        pins.add(pin);
        counts.add(bounds.constants(), stored - deleted);
        ranged.forEach(column -> bounds.addTo(ranges, pin, column));
        rows += rows(file, bounds.statistics());
      }
      findFiles(vectors.values());
      vectors.forEach((path, vector) ->
          rules.computeIfPresent(
              path,
              (_, own) ->
                  new TableRead.Rules(own.constants(), "", List.of(), bitmap(vector), null)));
    } catch (IOException | RuntimeException failed) {
      throw TableException.of(title, failed);
    }
    pins.sort(Comparator.comparing(FilePin::path));
    rules.values().removeIf(TableRead.Rules.NONE::equals);
    return new Listing(
        pins,
        rows,
        pruned || pins.size() == filesMax,
        new TableRead(title, identity(), fields, rules, List.of(), List.of(), null, null),
        ranges.distinctMax(),
        ranges.spans(),
        counts,
        null);
  }

  private String location(String uri) {
    return (ABSOLUTE.matcher(uri).matches() ? "" : storage().root())
        + URLDecoder.decode(uri.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private Map<Integer, @Nullable String> constants(AddFile file) {
    Map<Integer, @Nullable String> constants = new TreeMap<>();
    if (!partitions.isEmpty()) {
      Map<String, String> written = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
      written.putAll(VectorUtils.toJavaMap(file.getPartitionValues()));
      partitions.forEach(field ->
          constants.put(
              field.id(),
              DeltaFields.partitionValue(field, written.get(field.storedNames().getFirst()))));
    }
    return constants;
  }

  private static boolean isInline(DeletionVectorDescriptor vector) {
    return vector.getStorageType().equals(DeletionVectorDescriptor.INLINE_DV_MARKER);
  }

  /** The log does not tell the sizes of the files that hold these vectors. */
  private void findFiles(Collection<DeletionVectorDescriptor> vectors) throws IOException {
    List<String> unknown =
        vectors.stream()
            .filter(vector -> !isInline(vector))
            .map(vector -> vector.getAbsolutePath(storage().root()))
            .distinct()
            .filter(location -> !vectorFiles.containsKey(location))
            .toList();
    // A refusal keeps its type only on this thread.
    unknown.forEach(storage()::locate);
    List<StoredObject> found =
        ParallelCalls.map(unknown, CommitFiles.REQUESTS_AT_ONCE, storage()::require);
    for (int i = 0; i < unknown.size(); i++) {
      StoredObject file = found.get(i);
      vectorFiles.put(
          unknown.get(i), new FilePin.Committed(file.url(), file.bytes(), file.modifiedMs()));
    }
  }

  private TableRead.Bitmap bitmap(DeletionVectorDescriptor vector) {
    if (isInline(vector)) {
      byte[] bytes = Base85Codec.decodeBytes(vector.getPathOrInlineDv(), vector.getSizeInBytes());
      return new TableRead.Bitmap(
          null, 0, 0, Base64.getEncoder().encodeToString(bytes), vector.getCardinality());
    }
    return new TableRead.Bitmap(
        Objects.requireNonNull(vectorFiles.get(vector.getAbsolutePath(storage().root()))),
        vector.getOffset().orElse(0),
        vector.getSizeInBytes() + 2 * Integer.BYTES,
        "",
        vector.getCardinality());
  }
}
