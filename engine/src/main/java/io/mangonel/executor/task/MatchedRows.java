package io.mangonel.executor.task;

import com.google.common.collect.Range;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * Some rows of one file, of which at least the first and the last matter to a stage.
 *
 * @param numbers counted from 0
 */
record MatchedRows(String path, Range<Long> numbers) {
  /** Reads a row of the query for a scan's matches. */
  static MatchedRows of(ResultSet row) throws SQLException {
    return new MatchedRows(
        String.valueOf(row.getString(1)), Range.closed(row.getLong(2), row.getLong(3)));
  }
}
