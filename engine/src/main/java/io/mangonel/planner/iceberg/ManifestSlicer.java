package io.mangonel.planner.iceberg;

import com.google.common.hash.Hashing;
import io.mangonel.input.FilePin;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.stage.TableSlices;
import io.mangonel.planner.stage.TableSlices.Entries;
import io.mangonel.planner.stage.TableSlices.PinnedManifest;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableSnapshot;
import io.mangonel.planner.table.TableStorage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.ManifestFile;
import org.jspecify.annotations.Nullable;

/** Notes the position and size of each file of a scan, and cuts its manifests into slices. */
final class ManifestSlicer {
  /** Up to this many files are quickly named in a plan. */
  static final int FEW_FILES = 2_000;

  private static final int FILES_MAX = 10_000_000;

  /** A slice is the least that a task reads. It ends at this share of the files or bytes. */
  private static final double SLICE_SHARE = 1.0 / 512;

  /** Tasks should not read many manifests, or long ones, to find few files. */
  private static final int FILES_PER_MANIFEST_MIN = 64;

  private static final int MANIFEST_BYTES_PER_FILE_MAX = 1_024;
  private static final int DELETE_MANIFESTS_MAX = 16;

  /** A file above this share is worth dividing among tasks, which takes its name. */
  private static final double LARGE_SHARE = 1.0 / 64;

  private record KeptFiles(BitSet positions, LongStream.Builder bytes) {}

  private final IcebergTable table;
  private final TableStorage storage;
  private final Map<String, PinnedManifest> manifests = new ConcurrentHashMap<>();
  private final Map<String, KeptFiles> data = new HashMap<>();
  private final Map<String, BitSet> deletes = new HashMap<>();
  private final Set<String> prefixes = new TreeSet<>();
  private final LongSummaryStatistics sizes = new LongSummaryStatistics();
  private final List<FilePin> pins = new ArrayList<>();
  private final Map<String, Entries> slices = new LinkedHashMap<>();

  ManifestSlicer(IcebergTable table) {
    this.table = table;
    this.storage = table.io.storage();
    prefixes.add(storage.root());
  }

  static String digest(byte[] manifest) {
    return Hashing.sha256().hashBytes(manifest).toString();
  }

  /** Pins a manifest as it is read. Only this method is thread-safe. */
  void pin(ManifestFile manifest, byte[] content) {
    var pin =
        new PinnedManifest(
            manifest.path(),
            content.length,
            manifest.partitionSpecId(),
            manifest.sequenceNumber(),
            manifest.snapshotId(),
            digest(content));
    if (manifests.put(manifest.path(), pin) != null) {
      throw TableException.unsupported(table.name, "the manifest " + manifest.path() + " twice");
    }
  }

  void addData(DataFile file, String path) {
    KeptFiles kept =
        data.computeIfAbsent(
            file.manifestLocation(), _ -> new KeptFiles(new BitSet(), LongStream.builder()));
    kept.positions.set(Math.toIntExact(file.pos()));
    kept.bytes.add(file.fileSizeInBytes());
    sizes.accept(file.fileSizeInBytes());
    noteBucket(path);
    if (sizes.getCount() > FILES_MAX || data.size() > PlannerLimits.TABLE_FILES_MAX) {
      throw new TableException(
          "the statement reads more than %s files or %s manifests of %s: filter or compact it"
              .formatted(FILES_MAX, PlannerLimits.TABLE_FILES_MAX, table.name));
    }
  }

  void addDeletes(DeleteFile file, String path) {
    deletes
        .computeIfAbsent(file.manifestLocation(), _ -> new BitSet())
        .set(Math.toIntExact(file.pos()));
    noteBucket(path);
  }

  private void noteBucket(String path) {
    if (!path.startsWith("/") && !path.startsWith(storage.root())) {
      prefixes.add(path.substring(0, path.indexOf('/', path.indexOf("//") + 2) + 1));
    }
  }

  /** Returns null if the plan had better name the files. */
  TableSnapshot.@Nullable Sliced finish() {
    List<PinnedManifest> used =
        new TreeMap<>(manifests)
            .values().stream()
                .filter(each ->
                    data.containsKey(each.location()) || deletes.containsKey(each.location()))
                .toList();
    if (sizes.getCount() <= table.planFilesMax() && !isCheaperThanNames(used)) {
      return null;
    }
    List<Entries> applied = new ArrayList<>();
    for (int i = 0; i < used.size(); i++) {
      String location = used.get(i).location();
      String path = storage.locate(table.io.moved(location));
      noteBucket(path);
      if (deletes.containsKey(location)) {
        applied.add(Entries.of(i, 0, deletes.get(location)));
      }
      if (data.containsKey(location)) {
        cut(i, path, data.get(location));
      }
    }
    var locations =
        new TableSlices.Locations(
            storage.root(),
            table.io.movedFrom(),
            storage.workingDirectory(),
            List.copyOf(prefixes));
    return new TableSnapshot.Sliced(
        pins, new TableSlices(table.withoutHistory(), locations, used, slices, applied));
  }

  private boolean isCheaperThanNames(List<PinnedManifest> used) {
    long files = sizes.getCount();
    return files > FEW_FILES
        && files / used.size() >= FILES_PER_MANIFEST_MIN
        && used.stream().mapToLong(PinnedManifest::bytes).sum() / files
            <= MANIFEST_BYTES_PER_FILE_MAX
        && deletes.size() <= DELETE_MANIFESTS_MAX
        && (double) sizes.getMax() <= (double) sizes.getSum() * LARGE_SHARE;
  }

  private void cut(int manifest, String path, KeptFiles kept) {
    long filesMax = (long) Math.ceil((double) sizes.getCount() * SLICE_SHARE);
    long bytesMax = (long) Math.ceil((double) sizes.getSum() * SLICE_SHARE);
    PrimitiveIterator.OfLong fileBytes = kept.bytes.build().iterator();
    int next = kept.positions.nextSetBit(0);
    while (next >= 0) {
      int first = next;
      var bits = new BitSet();
      long bytes = 0;
      int files = 0;
      do {
        bits.set(next - first);
        bytes += fileBytes.nextLong();
        next = kept.positions.nextSetBit(next + 1);
      } while (next >= 0 && ++files < filesMax && bytes < bytesMax);
      var pin = new FilePin.Committed(path + "#" + first, bytes, 0);
      pins.add(pin);
      if (slices.put(pin.path(), Entries.of(manifest, first, bits)) != null) {
        throw TableException.unsupported(table.name, "the manifest " + path + " twice");
      }
    }
  }
}
