package io.mangonel.planner.bind;

import com.google.common.base.Suppliers;
import io.mangonel.input.CopyCache;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.database.PlanningDatabase;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.names.StatementParser;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.source.ShadowTables;
import io.mangonel.planner.stage.StageInput.Column;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;

/** A planning database with what was made in it; thrown away as one when DuckDB fails. */
final class Workspace implements AutoCloseable {
  /** A statement's columns and plan depend on these; the tables it names never change. */
  record DescribeKey(String sql, String scope, SortedMap<String, String> settings) {
    /** Variables are left out, because they may be large, and no cached statement reads them. */
    DescribeKey {
      settings = SessionSettings.ofDuckDb(settings);
      settings.keySet().removeIf(SessionSettings::isVariable);
    }
  }

  /** About the heap of a column with its name and type. */
  private static final long COLUMN_BYTES = 150;

  final PlanningDatabase database;
  final ShadowTables tables;
  final CopyCache copies;
  final Scopes scopes;

  final Supplier<TableOpener> opener;
  final StatementParser parser = new StatementParser();
  final LruCache<DescribeKey, List<Column>> columns =
      LruCache.ofStatements((key, all) -> key.sql.length() + all.size() * COLUMN_BYTES);
  final KnownPlans plans = new KnownPlans();
  final LruCache<String, Double> counts = LruCache.byText();

  final RetiredObjects retired = new RetiredObjects();

  private Workspace(PlanningDatabase database, CopyCache copies, DataDirectories directories) {
    this.copies = copies;
    this.database = database;
    this.tables = new ShadowTables(database, copies, directories);
    this.scopes = new Scopes(database);

    this.opener = Suppliers.memoize(() -> new TableOpener(this, directories));
  }

  static Workspace open(DataDirectories directories) throws SQLException {
    CopyCache copies = CopyCache.temporary(PlannerLimits.COPIES_BYTES_MAX, directories.stores());
    List<Path> allowed = new ArrayList<>(directories.all());
    allowed.add(copies.root());
    return new Workspace(PlanningDatabase.open(allowed), copies, directories);
  }

  void retireTables(List<String> names) {
    names.forEach(table -> retired.add(dropOf(table)));
  }

  /** Keeps a table even if it is replaced, and returns what lets it go. */
  Runnable holdTable(String name) {
    String drop = dropOf(name);
    retired.hold(drop);
    return () -> retired.release(drop);
  }

  private static String dropOf(String table) {
    return "DROP TABLE IF EXISTS " + table;
  }

  void retireScopes(List<String> names) {
    names.stream().map(Scopes::drop).forEach(retired::add);
  }

  /**
   * Drops what is retired and unused. Threads take turns, because two drops of one table conflict.
   */
  void sweep(PlanningConnection connection) throws SQLException {
    // DuckDB does not detach the first database of the search path.
    connection.searchIn(PlanningDatabase.NO_DEFINITIONS);
    for (String drop : retired.takeUnused()) {
      synchronized (this) {
        connection.execute(drop);
      }
    }
  }

  @Override
  public void close() {

    database.close();
    copies.discard();
  }
}
