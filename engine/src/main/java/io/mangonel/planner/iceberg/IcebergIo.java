package io.mangonel.planner.iceberg;

import com.google.common.collect.Lists;
import com.google.common.collect.Ordering;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.inmemory.InMemoryInputFile;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.jspecify.annotations.Nullable;

/**
 * Lets iceberg-core read a table's manifests and their lists.
 *
 * @param movedFrom the directory, with its slash, that the metadata names in place of the table's;
 *     or empty
 * @param onManifest sees the content of each manifest that is read, on any thread
 * @param slimmed gives what iceberg-core gets in place of a manifest of data files
 * @param unmeasured the columns whose statistics it does not get for delete files
 */
record IcebergIo(
    TableStorage storage,
    String movedFrom,
    BiConsumer<ManifestFile, byte[]> onManifest,
    UnaryOperator<byte[]> slimmed,
    Set<Integer> unmeasured)
    implements FileIO {
  private static final int PARSERS_MAX = 8;
  private static final int REQUESTS_MAX = 32;
  private static final long BYTES_AT_ONCE = 2 << 20;

  IcebergIo(TableStorage storage, String movedFrom) {
    this(storage, movedFrom, (_, _) -> {}, UnaryOperator.identity(), Set.of());
  }

  IcebergIo watched(BiConsumer<ManifestFile, byte[]> watcher) {
    return new IcebergIo(storage, movedFrom, watcher, slimmed, unmeasured);
  }

  IcebergIo slimmedBy(UnaryOperator<byte[]> slimmer) {
    return new IcebergIo(storage, movedFrom, onManifest, slimmer, unmeasured);
  }

  IcebergIo withoutDeleteStatistics(Set<Integer> columns) {
    return new IcebergIo(storage, movedFrom, onManifest, slimmed, columns);
  }

  /**
   * Returns how many of these manifests to read at once. Small ones mostly wait for the store, and
   * together take no more of the heap than a large one for each parser.
   */
  int atOnce(List<ManifestFile> manifests) {
    int parsers = Math.min(PARSERS_MAX, 2 * Runtime.getRuntime().availableProcessors());
    if (manifests.size() <= parsers || storage.root().startsWith("/")) {
      return parsers;
    }
    List<Long> largest =
        Ordering.natural()
            .greatestOf(Lists.transform(manifests, ManifestFile::length), REQUESTS_MAX);
    long left = Math.max(BYTES_AT_ONCE, parsers * largest.getFirst());
    int count = 0;
    while (count < largest.size() && largest.get(count) <= left) {
      left -= largest.get(count++);
    }
    return Math.max(parsers, count);
  }

  String moved(String location) {
    if (movedFrom.isEmpty()) {
      return location;
    }
    String from = withoutScheme(movedFrom);
    String path = withoutScheme(location);
    return path.startsWith(from) ? storage.root() + path.substring(from.length()) : location;
  }

  private static String withoutScheme(String location) {
    return location.replaceFirst("^(\\w+:|\\.)?/+", "");
  }

  @Override
  public InputFile newInputFile(String location) {
    try {
      byte[] bytes = storage.readWrittenOnce(moved(location));
      AvroManifests.requireWholeBlocks(bytes);
      return new InMemoryInputFile(location, bytes);
    } catch (IOException failed) {
      throw new UncheckedIOException(location, failed);
    }
  }

  @Override
  public InputFile newInputFile(ManifestFile manifest) {
    if (manifest.keyMetadata() != null && manifest.keyMetadata().hasRemaining()) {
      throw TableException.unsupported(manifest.path(), "encryption");
    }
    return new LazyInputFile(manifest.path(), () -> content(manifest));
  }

  private byte[] content(ManifestFile manifest) {
    try {
      byte[] bytes = storage.readWrittenOnce(moved(manifest.path()));
      onManifest.accept(manifest, bytes);
      AvroManifests.requireWholeBlocks(bytes);
      // Tools that rewrite the paths in a manifest often leave its old length in the list.
      if (bytes.length < manifest.length()) {
        AvroManifests.requireEntries(
            bytes,
            Stream.<@Nullable Integer>of(
                    manifest.addedFilesCount(),
                    manifest.existingFilesCount(),
                    manifest.deletedFilesCount())
                .mapToLong(count -> count == null ? 0 : count)
                .sum());
      }
      return manifest.content() == ManifestContent.DELETES
          ? SlimManifest.without(AvroManifests.readable(bytes, true), unmeasured)
          : slimmed.apply(AvroManifests.readable(bytes, false));
    } catch (IOException failed) {
      throw new UncheckedIOException("the manifest " + manifest.path(), failed);
    }
  }

  @Override
  public OutputFile newOutputFile(String location) {
    throw new IllegalStateException("a reader writes " + location);
  }

  @Override
  public void deleteFile(String location) {
    throw new IllegalStateException("a reader deletes " + location);
  }

  @Override
  public Map<String, String> properties() {
    return Map.of();
  }
}
