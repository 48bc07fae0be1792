package io.mangonel.planner.delta;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterators;
import io.mangonel.input.Copies;
import io.mangonel.input.CopyCache;
import io.mangonel.input.FilePin;
import io.mangonel.objectstore.StoredObject;
import io.mangonel.planner.database.Json;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.PlanningDatabase;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.Wildcards;
import io.mangonel.planner.table.TableException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Iterator;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * Reads the Parquet checkpoints of Delta logs with the planning database, a window of rows at a
 * time.
 */
public record CheckpointReader(PlanningDatabase database, CopyCache cache) {
  private static final long WINDOW_ROWS_MAX = 50_000;

  /** The statistics of a wide table's file take tens of kilobytes. */
  private static final long WINDOW_BYTES = PlannerLimits.planShare(64L << 20);

  /** Returns the actions of these kinds, as they would be written in a commit. */
  Iterator<JsonNode> actions(StoredObject file, List<String> kinds) {
    List<String> present =
        column(file, path -> "DESCRIBE " + from(path)).stream()
            .filter(kinds::contains)
            .map(Sql::identifier)
            .toList();
    long rows =
        present.isEmpty()
            ? 0
            : Long.parseLong(column(file, path -> "SELECT count(*) " + from(path)).getFirst());
    long window = windowRows(file, rows);
    Iterator<Iterator<String>> windows =
        LongStream.iterate(0, first -> first < rows, first -> first + window)
            .mapToObj(first ->
                column(
                        file,
                        path ->
                            """
                            SELECT to_json(struct_pack(%s))::VARCHAR %s
                            WHERE file_row_number BETWEEN %s AND %s AND (%s IS NOT NULL)\
                            """
                                .formatted(
                                    String.join(", ", present),
                                    from(path),
                                    first,
                                    first + window - 1,
                                    String.join(" IS NOT NULL OR ", present)))
                    .iterator())
            .iterator();
    return Iterators.transform(Iterators.concat(windows), CheckpointReader::action);
  }

  private long windowRows(StoredObject file, long rows) {
    String sum = "SELECT coalesce(sum(total_uncompressed_size), 0) FROM parquet_metadata(";
    long bytes = Long.parseLong(column(file, path -> sum + path + ")").getFirst());
    return Math.clamp(WINDOW_BYTES / (1 + bytes / (1 + rows)), 1, WINDOW_ROWS_MAX);
  }

  private static String from(String path) {
    return "FROM read_parquet(" + path + ", hive_partitioning = false)";
  }

  /** A checkpoint may have the statistics of a file only as a struct. */
  private static JsonNode action(String json) {
    JsonNode action = Json.parseValid(json);
    if (action.path("add") instanceof ObjectNode add && !add.hasNonNull("stats")) {
      add.set("stats", add.get("stats_parsed"));
    }
    return action;
  }

  /**
   * @param query is given the file's path as a literal
   */
  private List<String> column(StoredObject file, UnaryOperator<String> query) {
    try (var copies = new Copies(cache);
        PlanningConnection connection = database.connect()) {
      String path =
          file.url().startsWith("/")
              ? file.url()
              : copies.of(FilePin.Remote.of(file), Copies.Extent.WHOLE);
      return connection.rows(query.apply(Sql.literal(Wildcards.escaped(path)))).stream()
          .map(row -> String.valueOf(row.getFirst()))
          .toList();
    } catch (IOException | SQLException failed) {
      throw TableException.of("the checkpoint " + file.url(), failed);
    }
  }
}
