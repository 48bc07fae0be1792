package io.mangonel.workbench.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.LocationProviders;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.LocationProvider;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.mapping.MappingUtil;
import org.apache.iceberg.mapping.NameMappingParser;

/** Lets iceberg-core write a table into a directory. */
final class LocalIceberg implements TableOperations, FileIO {
  private final Path directory;
  private TableMetadata metadata;
  private int versions;

  private LocalIceberg(Path directory, Schema schema) {
    this.directory = directory;
    this.metadata =
        TableMetadata.newTableMetadata(
            schema,
            PartitionSpec.unpartitioned(),
            directory.toString(),
            Map.of(
                TableProperties.DEFAULT_NAME_MAPPING,
                NameMappingParser.toJson(MappingUtil.create(schema))));
  }

  /** Returns an empty table whose data files need no field ids. */
  static Table create(Path directory, Schema schema) {
    return new BaseTable(new LocalIceberg(directory, schema), directory.toString(), _ -> {});
  }

  @Override
  public TableMetadata current() {
    return metadata;
  }

  @Override
  public TableMetadata refresh() {
    return metadata;
  }

  @Override
  public void commit(TableMetadata base, TableMetadata next) {
    String file = metadataFileLocation("v" + ++versions + ".metadata.json");
    TableMetadataParser.write(next, newOutputFile(file));
    metadata = TableMetadataParser.read(this, file);
  }

  @Override
  public FileIO io() {
    return this;
  }

  @Override
  public String metadataFileLocation(String name) {
    return directory + "/metadata/" + name;
  }

  @Override
  public LocationProvider locationProvider() {
    return LocationProviders.locationsFor(directory.toString(), Map.of());
  }

  @Override
  public InputFile newInputFile(String file) {
    return org.apache.iceberg.Files.localInput(file);
  }

  @Override
  public OutputFile newOutputFile(String file) {
    return org.apache.iceberg.Files.localOutput(file);
  }

  @Override
  public void deleteFile(String file) {
    try {
      Files.deleteIfExists(Path.of(file));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
