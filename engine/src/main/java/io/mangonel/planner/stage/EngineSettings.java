package io.mangonel.planner.stage;

import io.mangonel.memory.MemoryCeiling;
import io.mangonel.planner.ir.Sql;
import java.util.List;
import java.util.concurrent.ThreadFactory;

/** What the planning DuckDB and the executors' have to agree on. */
public final class EngineSettings {
  /** The only setting of a session that changes how a text is parsed. */
  public static final String INTEGER_DIVISION = "integer_division";

  /** The setting that allows {@code ORDER BY 'text'}, and changes no value. */
  public static final String ORDER_BY_LITERAL = "order_by_non_integer_literal";

  /**
   * DuckDB's settings that a session may change. All can be set for one connection, with {@code SET
   * SESSION}, and change what a statement means: one that DuckDB keeps for the whole instance would
   * leak into other sessions' tasks.
   */
  public static final List<String> OF_SESSIONS =
      List.of(
          "Calendar",
          "default_null_order",
          "default_order",
          "error_on_division_by_zero",
          "ieee_floating_point_ops",
          INTEGER_DIVISION,
          ORDER_BY_LITERAL,
          "scalar_subquery_error_on_multiple_rows",
          "TimeZone");

  /** DuckDB's settings that have a task measure what it spills. No session may change them. */
  public static final List<String> OF_MEASURING =
      List.of("enable_profiling", "profiling_coverage", "tracked_metrics");

  private static final String USAGE =
      "'query.cpu_time', 'query.total_rows_scanned', 'system.peak_buffer_memory', 'io.total_bytes_read'";

  /** Statements that have DuckDB measure the time, memory and reads of every task. */
  public static final String MEASURING_USAGE =
      "SET tracked_metrics = [" + USAGE + "]; SET enable_profiling = 'no_output'";

  /** Statements that have spills measured, too; measured themselves, half a millisecond a task. */
  public static final List<String> MEASURING =
      List.of(
          "SET tracked_metrics = ['system.peak_temp_dir_size', " + USAGE + "]",
          "SET profiling_coverage = 'ALL'",
          "SET enable_profiling = 'no_output'");

  /**
   * Depth of expressions and subqueries in a statement; a deeper one gets DuckDB's message. DuckDB
   * recurses on the caller's stack and does not survive its end.
   */
  public static final int STATEMENT_DEPTH_MAX = 1_000;

  /** Depth of what runs: the SQL of a stage has casts and subqueries more than the statement. */
  public static final int TASK_DEPTH_MAX = 2_000;

  /**
   * Stack of a thread that plans or runs statements. Measured: statements of the depths above plan
   * and run on 4 MiB, and some end the process on 1 MiB, Java's default; memory is taken as it is
   * used.
   */
  public static final long STACK_BYTES = 64L << 20;

  /**
   * Up to this many partitions share one file that readers filter, which was measured to cost less
   * than splitting. More partitions get a file each.
   */
  public static final int PARTITIONS_IN_ONE_FILE_MAX = 5;

  /** All but the first give wrong rows in DuckDB 2.0.0.1, or fail. */
  private static final List<String> DISABLED_OPTIMIZERS =
      List.of(
          // It groups a large table ahead of its join, whose filter then misses the scan.
          "partial_aggregate_pushdown",
          // It ignores the order in row_number(ORDER BY x) OVER ().
          "window_rewriter",
          // It skips row groups that a sort needs after an unnest, or for an OFFSET among NULLs.
          "row_group_pruner",
          // Their copies of a scan read the files that a filter on partitions has left out.
          "window_self_join",
          "partitioned_execution",
          // It casts the rows that a row_number keeps anew, without the time zone or JSON.
          "top_n_window_elimination",
          // Under DISTINCT it drops a left join whose repeated rows a window or a limit counts.
          "join_elimination",
          // It turns a left join into an anti join although a later join needs its columns.
          "outer_join_simplification");

  private static final String SET = "SET SESSION ";

  private EngineSettings() {}

  /** Returns the statement that leaves a task's DuckDB only the optimizers that are trusted. */
  public static String optimizers() {
    return "SET disabled_optimizers = " + Sql.literal(String.join(",", DISABLED_OPTIMIZERS));
  }

  /** Returns a factory of daemon threads that may plan or run statements. */
  public static ThreadFactory threads(Thread.Builder.OfPlatform named) {
    ThreadFactory deep = named.daemon().stackSize(STACK_BYTES).factory();
    return work -> deep.newThread(MemoryCeiling.withStack(STACK_BYTES, work));
  }

  /** Returns whether {@link #setStatement} has made this statement. */
  public static boolean isSetStatement(String statement) {
    return statement.startsWith(SET);
  }

  /** For one connection alone: without the scope DuckDB sets some of them for all connections. */
  public static String setStatement(String name, String value) {
    return SET + Sql.identifier(name) + " = " + Sql.literal(value);
  }
}
