package io.mangonel.executor.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.planner.database.Json;
import io.mangonel.planner.database.RejectedException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;

/**
 * Whether the threads that give a statement's rows may wait for each other meanwhile.
 *
 * <p>If they do, DuckDB 2.0.0.1 can deadlock in a COPY by partitions that writes before it has all
 * rows. Threads with rows to write wait until the others have handed in theirs, while one of those
 * waits in a join until all have finished their parts of it.
 */
enum ThreadWaits {
  /** There is one thread, or the rows come straight from scans. */
  NONE,
  /** They come from a sort or a grouping, or pass joins that seem far too small to spill. */
  UNLIKELY,
  /** So it is for any other join, and for every operator that is not known. */
  POSSIBLE;

  /** Other joins have a last phase for the rows of their hash table. */
  private static final Set<String> PROBING_JOINS =
      Set.of("INNER", "LEFT", "SEMI", "ANTI", "MARK", "SINGLE");

  /**
   * Other readers know no number of rows. DuckDB expects 42 in a CSV file that it does not sniff.
   */
  private static final Set<String> COUNTED_SCANS =
      Set.of("READ_PARQUET", "PARQUET_SCAN", "SEQ_SCAN");

  /**
   * Asks DuckDB for its plan of a COPY.
   *
   * @param builtRowsMax a hash table of so many rows does not spill
   */
  static ThreadWaits of(DuckDbEngine.Session session, String copy, long builtRowsMax, TaskStop stop)
      throws SQLException {
    if (session.threads() == 1) {
      return NONE;
    }
    try (Statement statement = stop.statement(session.connection());
        ResultSet plan = FailedStatement.query(statement, "EXPLAIN (FORMAT json) " + copy)) {
      return plan.next() ? of(Json.parse(plan.getString(2)).path(0), builtRowsMax) : POSSIBLE;
    } catch (RejectedException tooLarge) {
      return POSSIBLE;
    } finally {
      stop.runs(null);
    }
  }

  private static ThreadWaits of(JsonNode operator, long builtRowsMax) {
    JsonNode inputs = operator.path("children");
    return switch (operator.path("name").asText()) {
      case "COPY_TO_FILE",
          "PROJECTION",
          "FILTER",
          "UNNEST",
          "UNION",
          "DUMMY_SCAN",
          "EMPTY_RESULT" ->
          inputs.valueStream().map(input -> of(input, builtRowsMax)).reduce(NONE, ThreadWaits::or);
      case "STREAMING_LIMIT", "STREAMING_SAMPLE", "STREAMING_WINDOW" ->
          of(inputs.path(0), builtRowsMax).or(UNLIKELY);
      case "ORDER_BY", "HASH_GROUP_BY" -> UNLIKELY;
      case "HASH_JOIN" ->
          PROBING_JOINS.contains(operator.at("/extra_info/Join Type").asText())
              ? of(inputs.path(0), builtRowsMax).or(ofHashTable(inputs.path(1), builtRowsMax))
              : POSSIBLE;
      default -> isScan(operator) ? NONE : POSSIBLE;
    };
  }

  private ThreadWaits or(ThreadWaits other) {
    return compareTo(other) > 0 ? this : other;
  }

  private static boolean isScan(JsonNode operator) {
    JsonNode details = operator.path("extra_info");
    return operator.path("children").isEmpty() && (details.has("Function") || details.has("Table"));
  }

  /** A join waits if it spills. Only the estimate of a scan without filters is trusted. */
  private static ThreadWaits ofHashTable(JsonNode operator, long rowsMax) {
    String name = operator.path("name").asText();
    JsonNode details = operator.path("extra_info");
    long rows = details.path("Estimated Cardinality").asLong();
    return switch (name) {
      case "PROJECTION", "FILTER" -> ofHashTable(operator.at("/children/0"), rowsMax);
      case "COLUMN_DATA_SCAN" -> NONE; // These are the constants of a list in the statement.
      default ->
          COUNTED_SCANS.contains(name) && !details.has("Filters") && rows > 0 && rows <= rowsMax
              ? UNLIKELY
              : POSSIBLE;
    };
  }
}
