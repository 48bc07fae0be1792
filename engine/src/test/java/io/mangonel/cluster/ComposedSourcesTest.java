package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.mangonel.planner.distribute.ComposedQueries;
import io.mangonel.planner.iceberg.IcebergWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.iceberg.DataFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each kind of source puts SQL of its own around a task's scans, which DuckDB optimizes together
 * with the query. Every test writes new files, so that its tasks read no decoded tables.
 */
class ComposedSourcesTest {
  private static final int PARTS = 8;
  private static final int ROWS_MAX = 5_000;

  @TempDir static Path directory;
  private static TableCluster lake;

  enum Source {
    ROW_GROUPS,
    WITH_OPTIONS,
    OBJECT,
    HIVE,
    CSV_OBJECTS,
    TABLE_WITH_DELETES,
    PARTITIONED_TABLE
  }

  @BeforeAll
  static void start() throws Exception {
    lake = new TableCluster(directory);
    for (var table : ComposedQueries.TABLES.entrySet()) {
      Path parts = Files.createDirectory(lake.data.resolve(table.getKey()));
      for (int part = 0; part < PARTS; part++) {
        String rows = table.getValue().replace("{f}", Integer.toString(part));
        lake.duckDb.execute("COPY (%s) TO '%s/%d.parquet'".formatted(rows, parts, part));
      }
      lake.duckDb.execute("CREATE VIEW %s AS FROM '%s/*.parquet'".formatted(table.getKey(), parts));
    }
  }

  @AfterAll
  static void stop() throws SQLException {
    lake.close();
  }

  static IntStream seeds() {
    return ComposedQueries.seeds(30);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void answersAreDuckDbs(int seed) throws Exception {
    Random random = Random.from(new SplittableRandom(seed));
    String sql =
        "FROM "
            + new ComposedQueries(random, ComposedSourcesTest::isUsable)
                .rows(1 + random.nextInt(2));
    Source source = Source.values()[random.nextInt(Source.values().length)];

    assertAnswer(sql, source, List.of("auto", "hash", "broadcast").get(seed % 3));
  }

  /**
   * DuckDB fetches these rows with a copy of the scan. A positional join makes a statement run
   * whole.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM heads WHERE b > 3 QUALIFY row_number() OVER (PARTITION BY c ORDER BY a DESC) = 1",
        "SELECT a, b, t FROM heads WHERE c > 0 QUALIFY ROW_NUMBER() OVER (PARTITION BY t ORDER BY a) < 3",
        "SELECT count(row(a, b, t)) FROM (FROM heads WHERE c > 0 LIMIT 3 OFFSET 100)",
        "SELECT a, b, t FROM heads WHERE c > 0 ORDER BY a DESC LIMIT 3",
        "FROM range(9) r(k), (SELECT a, t FROM heads WHERE c > 0 AND b = k ORDER BY a LIMIT 1)"
      })
  void theFirstRowsAreFoundBesideFiltersOnHiddenColumns(String sql) throws Exception {
    for (Source source : EnumSet.complementOf(EnumSet.of(Source.HIVE, Source.CSV_OBJECTS))) {
      assertAnswer(sql, source, "hash");
      assertAnswer(sql, source, "auto");
      assertAnswer("FROM (" + sql + ") POSITIONAL JOIN (SELECT NULL)", source, "auto");
    }
  }

  private static boolean isUsable(String rows) {
    try {
      int count = lake.plain("SELECT 1 FROM " + rows + " LIMIT " + ROWS_MAX).size();
      return count > 0 && count < ROWS_MAX;
    } catch (SQLException e) {
      throw new AssertionError(rows, e);
    }
  }

  private static void assertAnswer(String sql, Source source, String mode) throws Exception {
    for (String table : ComposedQueries.TABLES.keySet()) {
      if (sql.contains(table)) {
        lake.cluster.execute(
            "CREATE OR REPLACE VIEW %s AS SELECT a, b, c, t FROM %s"
                .formatted(table, written(table, source)));
      }
    }
    List<String> expected = lake.plain(sql);
    assertThatCode(() -> assertThat(lake.rows(sql, mode)).isEqualTo(expected))
        .as("%s, %s: %s", source, mode, sql)
        .doesNotThrowAnyException();
  }

  /** Writes a table's rows, and returns what reads them. */
  private static String written(String table, Source source) throws Exception {
    Path place = Files.createTempDirectory(lake.data, "copy");
    return switch (source) {
      case ROW_GROUPS, OBJECT -> {
        lake.duckDb.execute(
            "COPY (FROM %s) TO '%s/t.parquet' (ROW_GROUP_SIZE 1)".formatted(table, place));
        yield "'%s/t.parquet'".formatted(source == Source.OBJECT ? uploaded(place) : place);
      }
      case WITH_OPTIONS ->
          "read_parquet(%s, file_row_number = false)".formatted(written(table, Source.ROW_GROUPS));
      case HIVE -> {
        lake.duckDb.execute(
            "COPY (FROM %s) TO '%s' (FORMAT parquet, PARTITION_BY c)".formatted(table, place));
        yield "'%s/*/*.parquet'".formatted(place);
      }
      case CSV_OBJECTS -> {
        lake.duckDb.execute(
            "COPY (FROM %s) TO '%s' (FORMAT csv, PARTITION_BY c)".formatted(table, place));
        yield "'%s/*/*.csv'".formatted(uploaded(place));
      }
      case TABLE_WITH_DELETES -> withDeletes(table, iceberg(place));
      case PARTITIONED_TABLE -> partitioned(table, iceberg(place));
    };
  }

  private static String uploaded(Path place) throws Exception {
    String name = String.valueOf(place.getFileName());
    lake.bucket.put(name, place);
    return lake.bucket.url(name);
  }

  private static IcebergWriter iceberg(Path place) throws IOException {
    return new IcebergWriter(
        place,
        place.toString(),
        IcebergWriter.schema("a long", "b long", "c long", "t string"),
        3,
        lake.duckDb);
  }

  /** Eleven deleted copies of each row give the file several row groups. */
  private static String withDeletes(String table, IcebergWriter writer)
      throws SQLException, IOException {
    DataFile file = writer.append("SELECT a, b, c, t FROM " + table + ", range(12) ORDER BY ALL");
    writer.delete(
        writer.positions(file, "FROM range(" + file.recordCount() + ") WHERE range % 12 <> 5"));
    return writer.scan("");
  }

  /** The files lack the column of their partition, as those of a Delta table do. */
  private static String partitioned(String table, IcebergWriter writer) throws SQLException {
    writer.table().updateSpec().addField("c").commit();
    var stored = writer.table().schema().select("a", "b", "t").columns();
    var append = writer.table().newAppend();
    for (var row : lake.duckDb.rows("SELECT DISTINCT c FROM " + table)) {
      Long value = row.getFirst() == null ? null : Long.valueOf(row.getFirst());
      append.appendFile(
          writer.data(
              "SELECT a, b, t FROM " + table + " WHERE c IS NOT DISTINCT FROM " + value,
              stored,
              value));
    }
    append.commit();
    return writer.scan("");
  }
}
