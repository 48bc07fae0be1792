package io.mangonel.workbench.verify;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.planner.ir.Sql;
import io.mangonel.workbench.contest.PlainDuckDb;
import io.trino.tpcds.Results;
import io.trino.tpcds.Session;
import io.trino.tpcds.Table;
import io.trino.tpcds.column.Column;
import io.trino.tpcds.column.ColumnType;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The tables of TPC-DS, made by Trino's generator: a directory each, with a Parquet file for each
 * part that has rows. Rows are dealt out to the parts, since the generator divides only tables of
 * millions.
 */
final class TpcdsTables {
  private static final int PARTS = 4;
  private static final int ROWS_AT_A_TIME = 100;
  private static final int WRITERS = 2;

  private TpcdsTables() {}

  /** Writes them below {@code directory}, and gives a {@code CREATE VIEW} statement for each. */
  static List<String> write(double scaleFactor, Path directory, PlainDuckDb duckDb) {
    List<Table> tables =
        Table.getBaseTables().stream().filter(table -> table != Table.DBGEN_VERSION).toList();
    List<String> views = tables.stream().map(table -> view(table, directory)).toList();
    Path complete = directory.resolve("scale-factor");
    ExecutorService writers = Executors.newFixedThreadPool(WRITERS);
    try {
      if (Files.exists(complete)
          && Files.readString(complete).equals(String.valueOf(scaleFactor))) {
        return views;
      }
      Files.deleteIfExists(complete);
      List<Future<?>> written = new ArrayList<>();
      for (Table table : tables) {
        Session session =
            Session.getDefaultSession().withScale(scaleFactor).withTable(table).withNoSexism(true);
        Path rows = Files.createDirectories(directory.resolve(table.getName()));
        written.add(writers.submit(() -> write(table, session, rows, duckDb)));
      }
      for (Future<?> table : written) {
        table.get();
      }
      Files.writeString(complete, String.valueOf(scaleFactor));
    } catch (IOException | ExecutionException e) {
      throw CommandFailure.failed("cannot make the tables: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw CommandFailure.failed("interrupted");
    } finally {
      writers.shutdownNow();
    }
    return views;
  }

  private static String view(Table table, Path directory) {
    return "CREATE VIEW "
        + table.getName()
        + " AS FROM "
        + Sql.literal(directory.resolve(table.getName()) + "/*.parquet");
  }

  private static @Nullable Void write(
      Table table, Session session, Path directory, PlainDuckDb duckDb) throws IOException {
    List<Path> texts = writeTexts(Results.constructResults(table, session), directory);
    try (PlainDuckDb own = duckDb.another()) {
      for (Path text : texts) {
        if (Files.size(text) > 0) {
          own.write("FROM " + readText(table, text), Path.of(text + ".parquet"));
        }
        Files.delete(text);
      }
    }
    return null;
  }

  /** The specification's flat files: values between bars, nothing for NULL. */
  private static List<Path> writeTexts(Results results, Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    List<BufferedWriter> writers = new ArrayList<>();
    try {
      for (int part = 0; part < PARTS; part++) {
        files.add(directory.resolve("part-" + part));
        writers.add(Files.newBufferedWriter(files.getLast()));
      }
      int rows = 0;
      for (List<List<String>> rowWithChildren : results) {
        BufferedWriter writer = writers.get(rows++ / ROWS_AT_A_TIME % PARTS);
        writeRow(rowWithChildren.getFirst(), writer);
      }
    } finally {
      for (BufferedWriter writer : writers) {
        writer.close();
      }
    }
    return files;
  }

  private static void writeRow(List<String> row, BufferedWriter writer) throws IOException {
    for (int i = 0; i < row.size(); i++) {
      @Nullable String value = row.get(i);
      writer.write(i == 0 ? "" : "|");
      writer.write(value == null ? "" : value);
    }
    writer.write('\n');
  }

  private static String readText(Table table, Path file) {
    return "read_csv("
        + Sql.literal(file.toString())
        + ", auto_detect = false, header = false, delim = '|', quote = '', escape = '',"
        + " nullstr = '', columns = {"
        + Arrays.stream(table.getColumns())
            .map(column -> column.getName() + ": " + Sql.literal(type(column)))
            .collect(Collectors.joining(", "))
        + "})";
  }

  private static String type(Column column) {
    ColumnType type = column.getType();
    return switch (type.getBase()) {
      case IDENTIFIER -> "BIGINT";
      case INTEGER -> "INTEGER";
      case DATE -> "DATE";
      case TIME -> "TIME";
      case CHAR, VARCHAR -> "VARCHAR";
      case DECIMAL ->
          "DECIMAL("
              + type.getPrecision().orElseThrow()
              + ", "
              + type.getScale().orElseThrow()
              + ")";
    };
  }
}
