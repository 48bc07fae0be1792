package io.mangonel.executor.task;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** An error of DuckDB, with the statement to which its position refers. */
final class FailedStatement extends SQLException {
  private final String sql;

  FailedStatement(String sql, Exception cause) {
    super(cause.getMessage(), cause);
    this.sql = sql;
  }

  static ResultSet query(Statement statement, String sql) throws FailedStatement {
    try {
      return statement.executeQuery(sql);
    } catch (SQLException e) {
      throw new FailedStatement(sql, e);
    }
  }

  static ResultSet preparedQuery(PreparedStatement statement, String sql) throws FailedStatement {
    try {
      return statement.executeQuery();
    } catch (SQLException e) {
      throw new FailedStatement(sql, e);
    }
  }

  String sql() {
    return sql;
  }
}
