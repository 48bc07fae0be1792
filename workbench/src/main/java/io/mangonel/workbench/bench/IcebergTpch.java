package io.mangonel.workbench.bench;

import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.StageInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.RowDelta;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.types.Types;

/** Makes Iceberg tables of the TPC-H files. Their data files are hard links to those. */
final class IcebergTpch {
  /** One row in this many is deleted, at random places. */
  private static final int DELETED_ONE_IN = 20;

  private IcebergTpch() {}

  /**
   * Returns the condition for the deleted rows. Queries name the rows of the two smallest tables.
   */
  static String isDeleted(String table) {
    return List.of("nation", "region").contains(table)
        ? "false"
        : "hash(file_row_number, parse_filename(filename)) % " + DELETED_ONE_IN + " = 0";
  }

  /**
   * Writes a table that has all rows under the tag {@code whole}, and position deletes after it.
   */
  static void write(String name, Path files, Path directory) throws IOException {
    try (var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"))) {
      Path linked = Files.createDirectories(directory.resolve("data"));
      try (Stream<Path> listed = Files.list(files)) {
        for (Path file : listed.toList()) {
          Files.createLink(linked.resolve(file.getFileName()), file);
        }
      }
      String all = Sql.literal(linked + "/*.parquet");
      List<Types.NestedField> fields = new ArrayList<>();
      for (StageInput.Column column : duckDb.describe("FROM " + all)) {
        String type =
            Map.of("BIGINT", "long", "INTEGER", "int", "VARCHAR", "string")
                .getOrDefault(column.type(), column.type());
        fields.add(
            Types.NestedField.optional(
                fields.size() + 1, column.name(), Types.fromPrimitiveString(type)));
      }
      Table table = LocalIceberg.create(directory, new Schema(fields));
      AppendFiles append = table.newAppend();
      RowDelta deletes = table.newRowDelta();
      for (var row :
          duckDb.rows(
              "SELECT filename, count(*), count(*) FILTER (%s) FROM %s GROUP BY 1"
                  .formatted(isDeleted(name), all))) {
        String file = String.valueOf(row.getFirst());
        append.appendFile(
            DataFiles.builder(table.spec())
                .withInputFile(table.io().newInputFile(file))
                .withRecordCount(Long.parseLong(row.get(1)))
                .build());
        long deleted = Long.parseLong(row.get(2));
        if (deleted > 0) {
          String positions = directory + "/deletes-" + Path.of(file).getFileName();
          duckDb.execute(
              "COPY (SELECT filename AS file_path, file_row_number AS pos FROM %s WHERE %s) TO %s"
                  .formatted(Sql.literal(file), isDeleted(name), Sql.literal(positions)));
          deletes.addDeletes(
              FileMetadata.deleteFileBuilder(table.spec())
                  .ofPositionDeletes()
                  .withInputFile(table.io().newInputFile(positions))
                  .withReferencedDataFile(file)
                  .withRecordCount(deleted)
                  .build());
        }
      }
      append.commit();
      table.manageSnapshots().createTag("whole", table.currentSnapshot().snapshotId()).commit();
      deletes.commit();
    } catch (SQLException failed) {
      throw new IOException("cannot make the table " + name + ": " + failed.getMessage(), failed);
    }
  }
}
