package io.mangonel.planner.bind;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import io.mangonel.planner.database.Errors;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.PlanningDatabase;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.stage.EngineSettings;
import io.mangonel.planner.text.ErrorText;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.UserNames;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;

/**
 * Databases in memory, attached to the planning database, with the schemas, views and macros that a
 * statement sees; found again by content.
 */
final class Scopes {
  /**
   * What a statement sees.
   *
   * @param steps what makes it, in order
   * @param searchPath the schemas in which names are looked up, quoted, with commas; empty when
   *     there is nothing to see
   */
  record Scope(List<Step> steps, String searchPath) {
    Scope {
      steps = List.copyOf(steps);
    }

    /**
     * @param searchPath for this step; empty when it looks nothing up
     * @param title of what it makes, for messages
     */
    record Step(String searchPath, String sql, String title) {}

    /** As statements, for a connection whose database is a new one. */
    List<String> statements() {
      if (steps.isEmpty()) {
        return List.of();
      }
      var statements = new ArrayList<String>();
      String path = "";
      for (Step step : steps) {
        if (!step.searchPath.isEmpty() && !step.searchPath.equals(path)) {
          path = step.searchPath;
          statements.add(search(path));
        }
        statements.add(step.sql);
      }
      if (!searchPath.equals(path)) {
        statements.add(search(searchPath));
      }
      return Collections.unmodifiableList(statements);
    }

    private static String search(String path) {
      return "SET search_path = " + Sql.literal(path);
    }
  }

  private final PlanningDatabase database;
  private final LruCache<List<Scope.Step>, String> databases =
      new LruCache<>(PlannerLimits.SCOPES_MAX);

  /** Each scope has its own lock, because making a view may read its files for long. */
  private final LoadingCache<List<Scope.Step>, ReentrantLock> building =
      CacheBuilder.newBuilder().weakValues().build(CacheLoader.from(() -> new ReentrantLock()));

  Scopes(PlanningDatabase database) {
    this.database = database;
  }

  /**
   * The search path by which a connection sees the scope, which is made if need be.
   *
   * @param retired gets the names of databases that are no longer found
   */
  String enter(Scope scope, StatementContext context, List<String> retired)
      throws RejectedException, SQLException {
    if (scope.steps.isEmpty()) {
      return PlanningDatabase.NO_DEFINITIONS;
    }
    Optional<String> known = databases.get(scope.steps);
    if (known.isPresent()) {
      return path(known.get(), scope.searchPath);
    }
    ReentrantLock lock = building.getUnchecked(scope.steps);
    lock(lock);
    try {
      known = databases.get(scope.steps);
      if (known.isPresent()) {
        return path(known.get(), scope.searchPath);
      }
      String name = UserNames.newDatabase(UserNames.SCOPE_PREFIX);
      try (PlanningConnection connection = database.connect()) {
        build(connection, name, scope, context);
      }
      retired.addAll(databases.put(scope.steps, name));
      return path(name, scope.searchPath);
    } finally {
      lock.unlock();
    }
  }

  /** Returns the statement that drops a retired scope. */
  static String drop(String database) {
    return "DETACH DATABASE IF EXISTS " + database;
  }

  /** Schema names have no quotes and no commas in them. */
  private static String path(String database, String searchPath) {
    return Arrays.stream(searchPath.split(",", -1))
        .map(schema -> database + "." + schema)
        .collect(Collectors.joining(","));
  }

  private static void lock(ReentrantLock lock) throws RejectedException {
    try {
      if (lock.tryLock(PlannerLimits.CONNECTION_WAIT_MS, TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new RejectedException("the planner is busy with these views: try again");
  }

  private static void build(
      PlanningConnection connection, String name, Scope scope, StatementContext context)
      throws RejectedException, SQLException {
    connection.searchIn(PlanningDatabase.NO_DEFINITIONS);
    connection.execute(SubmitTime.statement(context.submittedAtMs()));
    connection.execute("ATTACH ':memory:' AS " + name);
    try {
      for (Scope.Step step : scope.steps) {
        connection.searchIn(PlanningDatabase.NO_DEFINITIONS);
        connection.apply(settingsFor(step, context));
        String path = step.searchPath.isEmpty() ? Definition.MAIN : step.searchPath;
        connection.searchIn(path(name, path) + "," + PlanningDatabase.FILES);
        create(connection, step);
      }
    } catch (RejectedException | SQLException e) {
      connection.searchIn(PlanningDatabase.NO_DEFINITIONS);
      connection.execute("DETACH " + name);
      throw e;
    }
  }

  /**
   * DuckDB binds a view as it creates it, which may need a variable or the time. Each use binds it
   * anew. All sessions share a scope, so it gets no setting that changes how a text is parsed, and
   * no value that a macro's default would keep.
   */
  private static SortedMap<String, String> settingsFor(Scope.Step step, StatementContext context) {
    var values = SessionSettings.ofPrintedSql(context.settings());
    if (!(StatementHead.of(step.sql) instanceof StatementHead.CreateView)) {
      values.keySet().retainAll(Set.of(EngineSettings.ORDER_BY_LITERAL));
    }
    return values;
  }

  private static void create(PlanningConnection connection, Scope.Step step)
      throws RejectedException {
    try {
      connection.execute(step.sql);
    } catch (SQLException e) {
      throw new RejectedException(ErrorText.of(step.title + ": " + Errors.firstPart(e), "", null));
    }
  }
}
