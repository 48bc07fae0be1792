package io.mangonel.executor.task;

import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.ParquetCall;
import io.mangonel.planner.stage.StageInput.Column;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One file of a {@link DecodedWriter}, which is deleted when its last holder releases it.
 *
 * <p>Statements of all users run in the DuckDB to which it is attached. It is therefore hidden from
 * the catalogue, and has its file's random name.
 */
final class DecodedTable {
  private static final Logger LOG = LoggerFactory.getLogger(DecodedTable.class);

  /**
   * @param columns those that tasks may read
   * @param columnBytes the mean size of a column in Parquet files
   * @param text null for Parquet
   */
  record Content(Set<Column> columns, long rows, long columnBytes, @Nullable TextIndex text) {}

  private final DecodedKey key;
  private final DuckDbEngine engine;
  private final Path file;
  private final long bytes;
  private final String database;
  private final Content content;
  private final Set<String> names;
  private final ParquetCall.Source source;
  private final AtomicInteger holders = new AtomicInteger(1);
  private volatile long usedMs;

  /** The engine's instance that has it, which is replaced after a fatal error. */
  private @Nullable Object attachedTo;

  /** Its maker is its first holder. */
  DecodedTable(DecodedKey key, DuckDbEngine engine, Path file, Content content, long nowMs)
      throws IOException {
    this.key = key;
    this.engine = engine;
    this.file = file;
    this.bytes = Files.size(file);
    this.database = Sql.identifier(String.valueOf(file.getFileName()));
    this.content = content;
    this.names =
        content.columns().stream().map(Column::name).collect(Collectors.toUnmodifiableSet());
    this.source = new ParquetCall.Source(database + "." + DecodedWriter.TABLE, content.columns());
    this.usedMs = nowMs;
  }

  DecodedKey key() {
    return key;
  }

  TextIndex text() {
    return Objects.requireNonNull(content.text, "the table is of Parquet files");
  }

  /**
   * Returns whether it has the columns of a share, read in the same way. It may have other parts.
   */
  boolean suits(TextShare share) {
    return content.text != null
        && content.text.reading().equals(share.reading())
        && content.columns.containsAll(share.scan().columns());
  }

  /** Returns how many files or parts of them it names. */
  int entries() {
    return content.text == null ? key.files().size() : content.text.numbers().size();
  }

  long bytes() {
    return bytes;
  }

  Content content() {
    return content;
  }

  long usedMs() {
    return usedMs;
  }

  boolean has(Set<String> columns) {
    return names.containsAll(columns);
  }

  void hold(long nowMs) {
    holders.incrementAndGet();
    usedMs = nowMs;
  }

  synchronized ParquetCall.Source attach() throws SQLException {
    Object instance = engine.instance();
    if (!instance.equals(attachedTo)) {
      execute(
          "ATTACH %s AS %s (READ_ONLY, HIDDEN true)"
              .formatted(Sql.literal(file.toString()), database));
      attachedTo = instance;
    }
    return source;
  }

  /** Brings those of the columns that it has into the memory of the tasks' DuckDB. */
  void load(Set<String> columns, TaskStop stop) throws SQLException {
    String reads =
        columns.stream()
            .filter(names::contains)
            .map(column -> "max(hash(" + Sql.identifier(column) + "))")
            .collect(Collectors.joining(", "));
    try (Connection connection = engine.connectUnmeasured()) {
      stop.execute(connection, "SELECT count(*), " + reads + " FROM " + attach().sql());
    }
  }

  synchronized boolean isAttached() {
    return engine.instance().equals(attachedTo);
  }

  void release() {
    if (holders.decrementAndGet() == 0) {
      delete();
    }
  }

  private synchronized void delete() {
    try {
      Files.deleteIfExists(file);
      if (attachedTo != null) {
        execute("DETACH DATABASE IF EXISTS " + database);
      }
    } catch (IOException | SQLException failed) {
      LOG.warn("cannot delete a decoded table: {}", failed.getMessage());
    }
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = engine.connectUnmeasured();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
