package io.mangonel.workbench.verify;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.text.Token;
import io.mangonel.workbench.contest.ClusterClient;
import io.mangonel.workbench.contest.ContestAnswer;
import io.mangonel.workbench.contest.PlainDuckDb;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Runs one script. A DuckDB of its own keeps the script's tables. Ahead of a query they are written
 * as Parquet files, which the cluster and a plain DuckDB both read through views.
 */
final class ScriptRun implements AutoCloseable {
  private static final long MEMORY_MB = 1_000;
  private static final int ROWS_MAX = 200_000;
  private static final int PARTS = 3;
  private static final Duration PLAIN_TIME_MAX = Duration.ofSeconds(2);
  private static final Duration CLUSTER_TIME_MAX = Duration.ofSeconds(30);

  private final ClusterClient cluster;
  private final Path directory;
  private final PlainDuckDb tables;
  private final PlainDuckDb plain;

  /** Its views have the rows in reverse, which shows whether a query has one right answer. */
  private final PlainDuckDb reversed;

  private final Comparison comparison;

  /** The tables that have views, and those among them that may have changed. */
  private final Set<String> viewed = new HashSet<>();

  private final Set<String> stale = new HashSet<>();
  private int writes;

  /**
   * @param cluster a session of its own
   * @param directory the only place in which the script may read and write
   */
  ScriptRun(ClusterClient cluster, Path directory) {
    this.cluster = cluster;
    this.directory = directory;
    tables = confined(directory);
    plain = confined(directory);
    reversed = confined(directory);
    comparison = new Comparison(cluster, plain);
    tables.execute(ScriptSql.ROWS);
    stale.add("some_rows");
  }

  private static PlainDuckDb confined(Path directory) {
    PlainDuckDb duckDb = PlainDuckDb.open(1, MEMORY_MB, directory.resolve("spill"));
    duckDb.execute("SET max_temp_directory_size = '0B'");
    duckDb.execute(
        "SET allowed_directories = [%s]; SET enable_external_access = false"
            .formatted(Sql.literal(directory.toString())));
    duckDb.execute("SET max_execution_time = " + PLAIN_TIME_MAX.toMillis());
    return duckDb;
  }

  /** Returns the settings of the session that a script needs. */
  static Map<String, String> settings() {
    return Map.of("mangonel_statement_timeout_ms", Long.toString(CLUSTER_TIME_MAX.toMillis()));
  }

  /** Runs a statement, and tells the verdict on each query that comes of it. */
  void run(ScriptSql sql, BiConsumer<String, Verdict> verdicts) {
    Optional<String> forSession = sql.forSession();
    if (sql.isQuery()) {
      verdicts.accept(
          sql.text(), sql.varies() ? new Verdict.Untried() : verdict(sql.text(), sql.isOrdered()));
      sql.overRows()
          .filter(_ -> !sql.varies())
          .ifPresent(other -> verdicts.accept(other, verdict(other, true)));
    } else if (forSession.isPresent()) {
      writeStaleTables();
      if (!sql.varies() && succeeds(tables, sql.text())) {
        define(forSession.get(), forSession.get());
      }
    } else if (sql.mayChangeTables() && succeeds(tables, sql.text())) {
      sql.tokens().stream()
          .filter(Token::isName)
          .forEach(name -> stale.add(name.value().toLowerCase(Locale.ROOT)));
    }
  }

  private Verdict verdict(String query, boolean ordered) {
    writeStaleTables();
    String sql = ordered ? Suite.ordered(query) : query;
    Optional<ContestAnswer> expected = comparison.plainAnswer(sql);
    if (expected.isEmpty()) {
      return new Verdict.Untried();
    }
    Verdict verdict = comparison.verdict(sql, expected.get());
    if (verdict instanceof Verdict.Wrong
        && new Comparison(cluster, reversed)
            .plainAnswer(sql)
            .flatMap(other -> Comparison.difference(sql, other, expected.get()))
            .isPresent()) {
      return ordered ? verdict(query, false) : new Verdict.Untried();
    }
    return verdict;
  }

  private void writeStaleTables() {
    if (stale.isEmpty()) {
      return;
    }
    for (String name : stale) {
      if (viewed.remove(name)) {
        String drop = "DROP VIEW " + Sql.identifier(name);
        define(drop, drop);
      }
    }
    try {
      for (var row :
          tables
              .answer(
                  "SELECT lower(table_name), estimated_size FROM duckdb_tables() WHERE schema_name = 'main'")
              .rows()) {
        String name = String.valueOf(row.get(0));
        if (stale.contains(name)
            && row.get(1) instanceof Long rows
            && rows <= ROWS_MAX
            && write(name, rows)) {
          viewed.add(name);
        }
      }
    } catch (IOException | SQLException e) {
      // The script has broken its DuckDB, so its further queries find no tables.
    }
    stale.clear();
  }

  private boolean write(String table, long rows) throws IOException, SQLException {
    long each = Math.ceilDiv(rows, PARTS);
    List<String> parts =
        IntStream.range(0, PARTS)
            .mapToObj(part -> "LIMIT " + each + " OFFSET " + part * each)
            .toList();
    String view = "CREATE OR REPLACE TEMP VIEW " + Sql.identifier(table) + " AS ";
    writes++;
    try {
      return define(
          view + TableExport.write(tables, table, directory.resolve("t" + writes), parts),
          view
              + TableExport.write(
                  tables, table, directory.resolve("r" + writes), List.of("ORDER BY rowid DESC")));
    } catch (CommandFailure noParquetType) {
      return false;
    }
  }

  /** What the cluster refuses, such as most settings, is left out everywhere. */
  private boolean define(String sql, String forReversed) {
    try {
      cluster.answer(sql);
    } catch (IOException | CommandFailure e) {
      return false;
    }
    return succeeds(plain, sql) && succeeds(reversed, forReversed);
  }

  private static boolean succeeds(PlainDuckDb duckDb, String sql) {
    try {
      duckDb.execute(sql);
      return true;
    } catch (CommandFailure e) {
      return false;
    }
  }

  @Override
  public void close() {
    List.of(tables, plain, reversed).forEach(PlainDuckDb::close);
  }
}
