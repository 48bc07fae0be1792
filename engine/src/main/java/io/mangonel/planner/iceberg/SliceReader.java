package io.mangonel.planner.iceberg;

import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.stage.TableSlices;
import io.mangonel.planner.stage.TableSlices.Entries;
import io.mangonel.planner.stage.TableSlices.PinnedManifest;
import io.mangonel.planner.table.RowFilter;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableSnapshot;
import io.mangonel.planner.table.TableStorage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.avro.Schema;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.GenericManifestFile;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.avro.AvroSchemaUtil;

/**
 * Looks up the files of one task's slices. It gives only the entries that the planner kept, of
 * manifests that still have the content that the planner saw.
 */
public final class SliceReader {
  private static final Schema LIST_ENTRY =
      AvroSchemaUtil.convert(ManifestFile.schema(), "manifest_file");

  private final TableRead planned;
  private final TableSlices slices;
  private final Map<String, BitSet> kept = new HashMap<>();
  private final Map<String, String> digests = new HashMap<>();

  private SliceReader(TableRead planned) {
    this.planned = planned;
    this.slices = Objects.requireNonNull(planned.slices());
  }

  /**
   * Returns the files of some slices, as a plan would have named them.
   *
   * @param ranged the columns whose spans are wanted
   */
  public static TableSnapshot.Listing list(
      TableRead planned, List<Entries> wanted, List<TableField> ranged, TableStorage storage)
      throws IOException {
    return new SliceReader(planned).read(wanted, ranged, storage);
  }

  private TableSnapshot.Listing read(
      List<Entries> wanted, List<TableField> ranged, TableStorage storage) throws IOException {
    var table =
        new IcebergTable(
            planned.title(),
            TableMetadataParser.fromJson(slices.metadata()),
            new IcebergIo(storage, slices.locations().movedFrom()).watched(this::requireUnchanged),
            planned.vending());
    var listing = new IcebergListing(planned.title(), table, ranged, null);
    var snapshot =
        new PartialSnapshot(
            manifests(wanted, ManifestContent.DATA),
            manifests(wanted.isEmpty() ? List.of() : slices.deletes(), ManifestContent.DELETES));
    List<FileScanTask> found = new ArrayList<>();
    new ManifestScan(table.metadata, table.io, snapshot)
        .visit(
            RowFilter.everything(),
            ranged,
            task -> {
              if (isKept(task.file())) {
                task.deletes().forEach(this::requirePlanned);
                found.add(task);
              }
              return true;
            });
    // In the order of the slices, a page of LIMIT and OFFSET does not depend on how tasks share
    // them.
    found.sort(
        Comparator.comparing(
            FileScanTask::file,
            Comparator.comparing(DataFile::manifestLocation).thenComparing(DataFile::pos)));
    found.forEach(listing::add);
    int count = wanted.stream().mapToInt(Entries::count).sum();
    if (listing.size() != count) {
      throw new IllegalStateException(
          "a task finds " + listing.size() + " of its " + count + " files");
    }
    // Other slices may name one of these files again, with other deletes.
    String identity =
        ManifestSlicer.digest(
            (planned.identity() + digests + wanted).getBytes(StandardCharsets.UTF_8));
    return listing.finish(identity, planned.fields(), 0, /* byPath= */ false);
  }

  private List<ManifestFile> manifests(List<Entries> wanted, ManifestContent content) {
    List<ManifestFile> manifests = new ArrayList<>();
    for (Entries entries : wanted) {
      PinnedManifest pin = slices.manifests().get(entries.manifest());
      entries.addTo(kept.computeIfAbsent(pin.location(), _ -> new BitSet()));
      if (digests.put(pin.location(), pin.sha256()) == null) {
        var manifest = new GenericManifestFile(LIST_ENTRY);
        Map.<String, Object>of(
                "manifest_path", pin.location(),
                "manifest_length", pin.bytes(),
                "partition_spec_id", pin.spec(),
                "content", content.id(),
                "sequence_number", pin.sequence(),
                "added_snapshot_id", pin.snapshot())
            .forEach((field, value) -> manifest.put(LIST_ENTRY.getField(field).pos(), value));
        manifests.add(manifest);
      }
    }
    return manifests;
  }

  private void requireUnchanged(ManifestFile manifest, byte[] content) {
    if (!ManifestSlicer.digest(content).equals(digests.get(manifest.path()))) {
      throw new TableException(
          "the manifest %s of %s was overwritten after it was planned: change a table only by commits"
              .formatted(manifest.path(), planned.title()));
    }
  }

  private boolean isKept(ContentFile<?> file) {
    return Objects.requireNonNull(kept.get(file.manifestLocation()))
        .get(Math.toIntExact(file.pos()));
  }

  /** The planner pruned delete files by partition, and checked the rights only for the rest. */
  private void requirePlanned(DeleteFile file) {
    if (!isKept(file)) {
      throw TableException.unsupported(
          planned.title(), file.location() + " in another partition than its data file");
    }
  }
}
