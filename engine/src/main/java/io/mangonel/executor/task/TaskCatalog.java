package io.mangonel.executor.task;

import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.text.UserNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database in memory that one task has for itself, with the schemas, views and macros its
 * statement names. It goes with the task.
 */
final class TaskCatalog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TaskCatalog.class);

  private final Connection connection;

  /** The database's name, or empty if the task needs none. */
  private final String database;

  private TaskCatalog(Connection connection, String database) {
    this.connection = connection;
    this.database = database;
  }

  /**
   * @param plan whose prelude has run
   */
  static TaskCatalog make(Connection connection, StagePlan plan, TaskStop stop)
      throws SQLException {
    List<String> statements = plan.catalog();
    if (statements.isEmpty()) {
      return new TaskCatalog(connection, "");
    }
    String database = UserNames.newDatabase(UserNames.TASK_PREFIX);
    var catalog = new TaskCatalog(connection, database);
    try {
      catalog.execute("ATTACH ':memory:' AS " + database);
      catalog.execute("USE " + database);
      // A definition divides as it did when it was made, whatever its reader has set.
      String truncating = EngineSettings.setStatement(EngineSettings.INTEGER_DIVISION, "true");
      boolean truncates = plan.prelude().contains(truncating);
      if (truncates) {
        catalog.execute(EngineSettings.setStatement(EngineSettings.INTEGER_DIVISION, "false"));
      }
      for (String statement : statements) {
        stop.execute(connection, statement);
      }
      if (truncates) {
        catalog.execute(truncating);
      }
    } catch (SQLException e) {
      catalog.close();
      throw e;
    }
    return catalog;
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** A database that stays behind costs a little memory, and fails no task. */
  @Override
  public void close() {
    if (database.isEmpty()) {
      return;
    }
    try {
      execute("USE memory");
      execute("DETACH DATABASE IF EXISTS " + database);
    } catch (SQLException e) {
      LOG.warn("the database of a task stays attached: {}", e.getMessage());
    }
  }
}
