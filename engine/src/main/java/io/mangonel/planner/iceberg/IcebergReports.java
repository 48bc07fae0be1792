package io.mangonel.planner.iceberg;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.common.collect.Lists;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableValues;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericRecord;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.Snapshot;

/**
 * Writes the rows of {@code iceberg_snapshots} and {@code iceberg_metadata}, with DuckDB's columns.
 */
final class IcebergReports {
  private static final List<String> STATUSES = List.of("EXISTING", "ADDED", "DELETED");

  /** DuckDB's name for the content of a data file is EXISTING. */
  private static final List<String> CONTENTS =
      List.of("EXISTING", "POSITION_DELETES", "EQUALITY_DELETES");

  private IcebergReports() {}

  static String snapshots(List<Snapshot> snapshots) {
    ArrayNode rows = JsonNodeFactory.instance.arrayNode();
    for (Snapshot snapshot : snapshots) {
      rows.addArray()
          .add(snapshot.sequenceNumber())
          .add(snapshot.snapshotId())
          .add(TableValues.text(Instant.ofEpochMilli(snapshot.timestampMillis()), false))
          .add(snapshot.manifestListLocation())
          .add(snapshot.operation());
    }
    return """
    SELECT r[1]::UBIGINT AS sequence_number, r[2]::UBIGINT AS snapshot_id,
      r[3]::TIMESTAMP AS timestamp_ms, r[4] AS manifest_list, r[5] AS operation
    """
        + from(rows);
  }

  /**
   * Reads the manifests as plain Avro, because iceberg-core does not show the status of an entry.
   */
  static String entries(List<ManifestFile> manifests, IcebergIo io) throws IOException {
    ArrayNode rows = JsonNodeFactory.instance.arrayNode();
    int atOnce = io.atOnce(manifests);
    for (List<ManifestFile> some : Lists.partition(manifests, atOnce)) {
      ParallelCalls.map(some, atOnce, manifest -> entries(manifest, io)).forEach(rows::addAll);
      if (rows.size() > PlannerLimits.CATALOG_ROWS_MAX) {
        throw new TableException(
            "iceberg_metadata lists at most " + PlannerLimits.CATALOG_ROWS_MAX + " files");
      }
    }
    return """
    SELECT r[1] AS manifest_path, r[2]::BIGINT AS manifest_sequence_number, r[3] AS manifest_content,
      r[4] AS status, r[5] AS content, r[6] AS file_path, r[7] AS file_format,
      r[8]::BIGINT AS record_count
    """
        + from(rows);
  }

  /** Stops soon after the most rows that a report may have. */
  private static ArrayNode entries(ManifestFile manifest, IcebergIo io) throws IOException {
    ArrayNode rows = JsonNodeFactory.instance.arrayNode();
    try (var entries =
        new DataFileStream<GenericRecord>(
            io.newInputFile(manifest).newStream(), new GenericDatumReader<>())) {
      while (entries.hasNext() && rows.size() <= PlannerLimits.CATALOG_ROWS_MAX) {
        GenericRecord entry = entries.next();
        var file = (GenericRecord) entry.get("data_file");
        rows.addArray()
            .add(manifest.path())
            .add(manifest.sequenceNumber())
            .add(manifest.content() == ManifestContent.DATA ? "DATA" : "DELETE")
            .add(STATUSES.get((Integer) entry.get("status")))
            .add(CONTENTS.get(file.hasField("content") ? (Integer) file.get("content") : 0))
            .add(file.get("file_path").toString())
            .add(file.get("file_format").toString())
            .add((Long) file.get("record_count"));
      }
    }
    return rows;
  }

  private static String from(ArrayNode rows) {
    return "FROM unnest(from_json("
        + Sql.literal(rows.toString())
        + ", '[[\"VARCHAR\"]]')) AS report(r)";
  }
}
