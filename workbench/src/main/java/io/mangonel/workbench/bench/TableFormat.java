package io.mangonel.workbench.bench;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.planner.ir.Sql;
import io.mangonel.workbench.contest.PlainDuckDb;
import io.mangonel.workbench.verify.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The kind of files from which a benchmark's queries read its tables. */
enum TableFormat {
  PARQUET,
  CSV,
  JSON;

  private static final long MEMORY_MB = 1_000;

  /**
   * Returns a suite over one file of this kind for each table, which it writes to a new directory.
   */
  Suite of(Suite parquet, Path directory) {
    if (this == PARQUET) {
      return parquet;
    }
    try (PlainDuckDb duckDb =
        PlainDuckDb.open(1, MEMORY_MB, Files.createDirectories(directory).resolve("spill"))) {
      parquet.views().forEach(duckDb::execute);
      List<String> views = new ArrayList<>();
      for (var table : duckDb.answer("SHOW TABLES").rows()) {
        views.add(write(String.valueOf(table.getFirst()), directory, duckDb));
      }
      return new Suite(directory, views, parquet.statements());
    } catch (IOException | SQLException failed) {
      throw CommandFailure.failed(
          "cannot write the tables as " + this + ": " + failed.getMessage());
    }
  }

  /**
   * Returns its view. That names the types, because sums of floats would differ from run to run.
   */
  private String write(String table, Path directory, PlainDuckDb duckDb)
      throws IOException, SQLException {
    String format = name().toLowerCase(Locale.ROOT);
    String name = Sql.identifier(table);
    String file = Sql.literal(directory.resolve(table + "." + format).toString());
    duckDb.execute("COPY " + name + " TO " + file);
    String columns =
        duckDb.answer("DESCRIBE " + name).rows().stream()
            .map(row ->
                Sql.literal(String.valueOf(row.getFirst()))
                    + ": "
                    + Sql.literal(String.valueOf(row.get(1))))
            .collect(Collectors.joining(", "));
    return "CREATE VIEW %s AS FROM read_%s(%s, columns = {%s}%s)"
        .formatted(name, format, file, columns, this == CSV ? ", header = true" : "");
  }
}
