package io.mangonel.workbench.verify;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.workbench.contest.PlainDuckDb;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The 99 queries of TPC-DS, which the jar of Trino's benchmarks has. */
public final class TpcdsSuite {
  static final double SCALE_FACTOR = 0.01;
  public static final int QUERIES = 99;

  private static final long MEMORY_MB = 1_000;

  /** What Trino's benchmark driver replaces by a catalogue and a schema. */
  private static final String PLACE = "${database}.${schema}.";

  /** The ORDER BY of the whole query; those of its parts are indented. */
  private static final Pattern ORDER_BY =
      Pattern.compile("(?s)(.*\\nORDER BY .*?)((?:\\nLIMIT [0-9]+)?)");

  private TpcdsSuite() {}

  /** Makes the tables below {@code directory}, unless they are complete. */
  public static Suite make(Path directory, double scaleFactor) {
    Path data = directory.resolve("data");
    try (PlainDuckDb duckDb = PlainDuckDb.open(1, MEMORY_MB, directory.resolve("none"))) {
      List<String> views = TpcdsTables.write(scaleFactor, data, duckDb);
      views.forEach(duckDb::execute);
      List<String> queries = new ArrayList<>();
      for (int number = 1; number <= QUERIES; number++) {
        queries.add(totallyOrdered(text(number).replace(PLACE, ""), duckDb));
      }
      return new Suite(data, views, queries);
    } catch (IOException | SQLException e) {
      throw CommandFailure.failed("cannot read the queries: " + e.getMessage());
    }
  }

  private static String text(int number) throws IOException {
    String resource = String.format(Locale.ROOT, "/sql/presto/tpcds/q%02d.sql", number);
    try (InputStream stream = TpcdsSuite.class.getResourceAsStream(resource)) {
      if (stream == null) {
        throw new IllegalStateException("not on the class path: " + resource);
      }
      return new String(stream.readAllBytes(), StandardCharsets.UTF_8).strip();
    }
  }

  /**
   * The query with all its columns behind what it orders by: without them the first hundred rows
   * may be others each time.
   */
  private static String totallyOrdered(String sql, PlainDuckDb duckDb)
      throws IOException, SQLException {
    Matcher parts = ORDER_BY.matcher(sql);
    if (!parts.matches()) {
      return sql;
    }
    int columns = duckDb.answer("DESCRIBE " + sql).rows().size();
    StringBuilder ordered = new StringBuilder(parts.group(1));
    IntStream.rangeClosed(1, columns).forEach(column -> ordered.append(", ").append(column));
    return ordered.append(parts.group(2)).toString();
  }
}
