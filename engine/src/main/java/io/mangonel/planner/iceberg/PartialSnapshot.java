package io.mangonel.planner.iceberg;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.io.FileIO;
import org.jspecify.annotations.Nullable;

/**
 * Some manifests in the form of a snapshot, because iceberg-core matches deletes with data files
 * only in the scan of one. It is no commit, so it has no id, time or changes.
 */
record PartialSnapshot(List<ManifestFile> data, List<ManifestFile> deletes) implements Snapshot {
  @Override
  public List<ManifestFile> allManifests(FileIO io) {
    return Stream.concat(data.stream(), deletes.stream()).toList();
  }

  @Override
  public List<ManifestFile> dataManifests(FileIO io) {
    return data;
  }

  @Override
  public List<ManifestFile> deleteManifests(FileIO io) {
    return deletes;
  }

  @Override
  public long sequenceNumber() {
    return 0;
  }

  @Override
  public long snapshotId() {
    return 0;
  }

  @Override
  public @Nullable Long parentId() {
    return null;
  }

  @Override
  public long timestampMillis() {
    return 0;
  }

  @Override
  public @Nullable String operation() {
    return null;
  }

  @Override
  public Map<String, String> summary() {
    return Map.of();
  }

  @Deprecated
  @Override
  public List<DataFile> addedDataFiles(FileIO io) {
    throw new IllegalStateException("a scan asks for the changes of a commit");
  }

  @Deprecated
  @Override
  public List<DataFile> removedDataFiles(FileIO io) {
    throw new IllegalStateException("a scan asks for the changes of a commit");
  }

  @Override
  public @Nullable String manifestListLocation() {
    return null;
  }
}
