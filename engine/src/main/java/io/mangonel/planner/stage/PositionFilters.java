package io.mangonel.planner.stage;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.RowGroups;
import io.mangonel.planner.stage.StageInput.RowRange;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Filters on the hidden columns of {@code read_parquet}: a task's rows of a file, and conditions on
 * a table's partition values, which follow from the file's number. DuckDB 2.0.0.1 copies a scan to
 * fetch the few rows that a limit or a {@code row_number} keeps, and loses its instance if that
 * scan has such a filter.
 */
public final class PositionFilters {
  /** The number of a row's file within its call. */
  public static final String FILE_NUMBER = "CAST(file_index AS BIGINT)";

  public static final String ROW_NUMBER = "file_row_number";
  public static final String GROUP_NUMBER = "file_row_group_number";

  private static final String IN_ROWS = " WHERE " + ROW_NUMBER + " BETWEEN ";
  private static final String IN_GROUPS = " WHERE " + GROUP_NUMBER + " ";
  private static final String IN_MASK = " WHERE system.main.substring(";

  // A word that is only a part of a name or text costs some time, and changes no answer.
  private static final List<String> KEEPING_FEW = List.of("limit", "fetch", "sample", "row_number");
  private static final List<String> FILTERING = List.of("where", "join", "having", "qualify");

  private PositionFilters() {}

  /** Returns the clause that selects some rows of a Parquet file. */
  public static String where(RowRange rows) {
    RowGroups groups = rows.groups();
    if (groups == null) {
      return byRows(rows);
    }
    // A second comparison adds up to a quarter to a narrow scan.
    if (groups.first() == 0) {
      return IN_GROUPS + "<= " + groups.last();
    }
    return IN_GROUPS
        + (groups.toEnd()
            ? ">= " + groups.first()
            : "BETWEEN " + groups.first() + " AND " + groups.last());
  }

  /** As above, in the form that is quickest for plain files in this stage: see {@link #inFiles}. */
  static String where(StagePlan stage, RowRange rows) {
    return mentions(stage, KEEPING_FEW) ? byRows(rows) : where(rows);
  }

  /**
   * Returns the clause that selects several runs of row groups, which must be in order. DuckDB
   * computes it once for each vector, and an {@code OR} or a list for each row.
   */
  static String whereAny(List<RowGroups> runs) {
    var mask = new StringBuilder();
    for (RowGroups run : runs) {
      mask.repeat('0', run.first() - mask.length()).repeat('1', run.last() + 1 - run.first());
    }
    return "%s'%s', CAST(%s AS BIGINT) + 1, 1) = '1'".formatted(IN_MASK, mask, GROUP_NUMBER);
  }

  private static String byRows(RowRange rows) {
    return IN_ROWS + rows.first() + " AND " + rows.last();
  }

  /**
   * Returns a query for some rows of plain files. Where their number can be an ordinary column,
   * DuckDB copies the scan without harm, which halves the time for the top rows of a wide table.
   *
   * @param select ends with the scan's call of {@code read_parquet}
   */
  static String inFiles(StagePlan stage, StageInput.Scan scan, String select, String where) {
    if (!filtersPositions(where) || !mentions(stage, KEEPING_FEW)) {
      return select + where;
    }
    return !where.startsWith(IN_ROWS) || mentions(scan.options(), List.of(ROW_NUMBER, "schema"))
        ? "(" + inUnion(select + where, scan.columns()) + ")"
        : select.substring(0, select.length() - 1) + ", " + ROW_NUMBER + " = true)" + where;
  }

  /** Returns the query for a table's rows in a form that is safe in this stage. */
  static String inTable(StagePlan stage, String select, List<Column> columns) {
    boolean filtered =
        filtersPositions(select)
            || (select.contains(FILE_NUMBER)
                && (mentions(stage, FILTERING) || mentions(select, FILTERING)));
    return filtered && select.contains(TaskSql.READ_PARQUET) && mentions(stage, KEEPING_FEW)
        ? inUnion(select, columns)
        : select;
  }

  private static boolean filtersPositions(String sql) {
    return sql.contains(IN_ROWS) || sql.contains(IN_GROUPS) || sql.contains(IN_MASK);
  }

  /** DuckDB does not copy a union, and no filter can remove this empty branch. */
  private static String inUnion(String select, List<Column> columns) {
    return select + "\n  UNION ALL BY NAME SELECT " + noRows(columns);
  }

  /** Returns a select list that gives no row, which DuckDB cannot foresee. */
  static String noRows(List<Column> columns) {
    return columns.stream()
        .map(column ->
            "unnest(CAST(NULL AS " + column.type() + "[])) AS " + Sql.identifier(column.name()))
        .collect(Collectors.joining(", "));
  }

  private static boolean mentions(StagePlan stage, List<String> words) {
    return mentions(stage.sql(), words)
        || stage.catalog().stream().anyMatch(sql -> mentions(sql, words));
  }

  private static boolean mentions(String sql, List<String> words) {
    return words.stream().anyMatch(sql.toLowerCase(Locale.ROOT)::contains);
  }
}
