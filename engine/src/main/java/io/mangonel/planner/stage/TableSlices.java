package io.mangonel.planner.stage;

import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Stands in a plan for the many files of an Iceberg table. The scan's pins are then slices of
 * manifests, and each task looks up the files of its own slices.
 *
 * @param metadata the table's metadata as JSON, without its history
 * @param slices the data files, by the path of the pin that stands for them
 * @param deletes the delete files that apply to any of them
 */
public record TableSlices(
    String metadata,
    Locations locations,
    List<PinnedManifest> manifests,
    Map<String, Entries> slices,
    List<Entries> deletes) {

  /**
   * Tells how the locations in manifests become paths.
   *
   * @param movedFrom the directory that manifests name in place of the root, or empty
   * @param prefixes every object that is read lies below one of these
   */
  public record Locations(
      String root, String movedFrom, String workingDirectory, List<String> prefixes) {}

  /**
   * A manifest with the values that its entries inherit from the manifest list.
   *
   * @param sha256 of the content whose files the planner has checked against the user's rights
   */
  public record PinnedManifest(
      String location, long bytes, int spec, long sequence, long snapshot, String sha256) {}

  /**
   * Some entries of a manifest.
   *
   * @param manifest an index into {@link TableSlices#manifests}
   * @param bits in Base64; the lowest bit is for the entry at the position {@code first}
   */
  public record Entries(int manifest, int first, String bits, int count) {
    public static Entries of(int manifest, int first, BitSet kept) {
      return new Entries(
          manifest,
          first,
          Base64.getEncoder().encodeToString(kept.toByteArray()),
          kept.cardinality());
    }

    public void addTo(BitSet positions) {
      BitSet.valueOf(Base64.getDecoder().decode(bits)).stream()
          .forEach(bit -> positions.set(first + bit));
    }
  }

  public Entries slice(String path) {
    return Objects.requireNonNull(slices.get(path), path);
  }

  public int fileCount() {
    return slices.values().stream().mapToInt(Entries::count).sum();
  }

  public int fileCount(List<StageInput.FileSlice> split) {
    return split.stream().mapToInt(each -> slice(each.path()).count()).sum();
  }
}
