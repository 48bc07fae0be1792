package io.mangonel.planner.stage;

import java.util.regex.Pattern;

/**
 * DuckDB reads most columns of a limit's rows in a second scan. Version 2.0.0.1 fails fatally in it
 * if the rows are filtered by a hidden column or a struct's field, so a statement that runs whole
 * may ask to go without. So does a task with few rows.
 */
public final class SecondScans {
  public static final String SETTING = "late_materialization_max_rows";

  /** The entry of a prelude that asks for it. Older executors would refuse the setting itself. */
  public static final String NONE = "SELECT 'no second scans'";

  private static final Pattern HIDDEN =
      Pattern.compile("(?i)filename|file_row_(group_)?number|file_index");
  private static final Pattern KEEPING_FEW = Pattern.compile("(?i)limit|fetch|sample");

  /** A second scan and its join take a millisecond, which is longer than sorting so many rows. */
  private static final long FEW_ROWS_MAX = 10_000;

  private SecondScans() {}

  /**
   * @param sql the statement with its views and macros
   * @param fields whether its files may have columns with fields
   */
  public static boolean mayFail(String sql, boolean fields) {
    return KEEPING_FEW.matcher(sql).find() && (fields || HIDDEN.matcher(sql).find());
  }

  /**
   * Returns whether a second scan could only make a task slower.
   *
   * @param exchangedRows the rows that it gets from other stages
   */
  public static boolean areWasted(StagePlan stage, long exchangedRows) {
    return exchangedRows <= FEW_ROWS_MAX
        && !stage.inputs().isEmpty()
        && stage.inputs().stream().allMatch(StageInput.Exchange.class::isInstance)
        && stage.sql().contains("LIMIT ");
  }

  /** Returns what an executor runs for an entry of a prelude. */
  public static String statementFor(String entry) {
    return entry.equals(NONE) ? EngineSettings.setStatement(SETTING, "0") : entry;
  }
}
