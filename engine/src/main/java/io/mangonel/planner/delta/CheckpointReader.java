package io.mangonel.planner.delta;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterators;
import io.mangonel.input.Copies;
import io.mangonel.input.CopyCache;
import io.mangonel.input.FilePin;
import io.mangonel.objectstore.StoredObject;
import io.mangonel.planner.database.Json;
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
  private static final long WINDOW_ROWS = 50_000;

  /** Returns the actions of these kinds, as they would be written in a commit. */
  Iterator<JsonNode> actions(StoredObject file, List<String> kinds) {
    List<String> present =
        column(file, from -> "DESCRIBE " + from).stream()
            .filter(kinds::contains)
            .map(Sql::identifier)
            .toList();
    long rows =
        present.isEmpty()
            ? 0
            : Long.parseLong(column(file, from -> "SELECT count(*) " + from).getFirst());
    Iterator<Iterator<String>> windows =
        LongStream.iterate(0, first -> first < rows, first -> first + WINDOW_ROWS)
            .mapToObj(first ->
                column(
                        file,
                        from ->
                            """
                            SELECT to_json(struct_pack(%s))::VARCHAR %s
                            WHERE file_row_number BETWEEN %s AND %s AND (%s IS NOT NULL)\
                            """
                                .formatted(
                                    String.join(", ", present),
                                    from,
                                    first,
                                    first + WINDOW_ROWS - 1,
                                    String.join(" IS NOT NULL OR ", present)))
                    .iterator())
            .iterator();
    return Iterators.transform(Iterators.concat(windows), CheckpointReader::action);
  }

  /** A checkpoint may have the statistics of a file only as a struct. */
  private static JsonNode action(String json) {
    JsonNode action = Json.parseValid(json);
    if (action.path("add") instanceof ObjectNode add && !add.hasNonNull("stats")) {
      add.set("stats", add.get("stats_parsed"));
    }
    return action;
  }

  private List<String> column(StoredObject file, UnaryOperator<String> query) {
    try (var copies = new Copies(cache);
        PlanningConnection connection = database.connect()) {
      String path =
          file.url().startsWith("/")
              ? file.url()
              : copies.of(FilePin.Remote.of(file), Copies.Extent.WHOLE);
      return connection
          .rows(
              query.apply(
                  "FROM read_parquet("
                      + Sql.literal(Wildcards.escaped(path))
                      + ", hive_partitioning = false)"))
          .stream()
          .map(row -> String.valueOf(row.getFirst()))
          .toList();
    } catch (IOException | SQLException failed) {
      throw TableException.of("the checkpoint " + file.url(), failed);
    }
  }
}
