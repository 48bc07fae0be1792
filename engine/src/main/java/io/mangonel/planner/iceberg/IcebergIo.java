package io.mangonel.planner.iceberg;

import io.mangonel.planner.table.TableStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import org.apache.iceberg.inmemory.InMemoryInputFile;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;

/**
 * Lets iceberg-core read a table's metadata.
 *
 * @param movedFrom the directory, with its slash, that the metadata names in place of the table's;
 *     or empty
 */
record IcebergIo(TableStorage storage, String movedFrom) implements FileIO {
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
      return new InMemoryInputFile(location, storage.read(moved(location)));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed.getMessage(), failed);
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
