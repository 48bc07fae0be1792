package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Files that differ, have odd names, or are large and many are planned, and answer as in plain
 * DuckDB.
 */
class OddFilesTest {
  @TempDir Path directory;
  @TempDir Path work;
  private Planner planner;
  private Database plain;

  @BeforeEach
  void open() throws SQLException {
    planner = Planner.open(List.of(directory));
    plain = new Database();
  }

  @AfterEach
  void close() throws SQLException {
    planner.close();
    plain.close();
  }

  private void write(String query, String file) throws SQLException, IOException {
    Path path = directory.resolve(file);
    Files.createDirectories(path.resolveSibling(""));
    Path written = work.resolve("new" + file.substring(file.lastIndexOf('.')));
    plain.execute("COPY (" + query + ") TO " + Sql.literal(written.toString()));
    Files.move(written, path);
  }

  private String here(String sql) {
    return sql.replace("{dir}", directory.toString());
  }

  private QueryPlan plan(String sql) {
    var settings = new TreeMap<>(Map.of("mangonel_join_mode", "hash"));
    PlanResult result = planner.plan(new PlanRequest(here(sql), settings, List.of(), "/", 2, 2));
    assertThat(result).as(sql).isInstanceOf(PlanResult.Query.class);
    return ((PlanResult.Query) result).plan();
  }

  /** Checks the answer, and returns whether several tasks made it. */
  private boolean answersAsDuckDb(String sql) throws SQLException, IOException {
    QueryPlan plan = plan(sql);
    assertThat(new StageRunner(plain, Files.createTempDirectory(work, "job"), false).run(plan))
        .as(sql)
        .containsExactlyInAnyOrderElementsOf(plain.rows(here(sql)));
    assertThat(String.valueOf(plan.fallback())).doesNotContain("defect");
    return plan.stages().size() > 1;
  }

  @Test
  void columnsThatAreNotReadMayDiffer() throws Exception {
    write("SELECT 'a' AS old, 1 AS id", "year=2023/t.parquet");
    write("SELECT 'b' AS new, 2 AS id", "year=2024/t.parquet");
    assertThat(answersAsDuckDb("SELECT count(*) FROM '{dir}/*/*.parquet'")).isTrue();
    assertThat(
            answersAsDuckDb(
                "SELECT sum(id) FROM '{dir}/*/*.parquet' a JOIN '{dir}/*/*.parquet' b USING (id)"))
        .isTrue();
    answersAsDuckDb("FROM '{dir}/*/*.parquet' WHERE year = 2023");
    answersAsDuckDb("DESCRIBE FROM '{dir}/*/*.parquet'");
  }

  /** A task whose first file has integers would round the values of its other files. */
  @Test
  void theFirstOfAllFilesDecidesAColumnsType() throws Exception {
    for (int i = 0; i < 6; i++) {
      write(i == 2 || i == 3 ? "SELECT 1 AS a" : "SELECT 0.25::DOUBLE AS a", i + ".parquet");
    }
    answersAsDuckDb("FROM '{dir}/*.parquet'");
    answersAsDuckDb("SELECT sum(a) FROM '{dir}/*.parquet'");
  }

  @Test
  void aDirtyCellFailsOnlyStatementsThatReadIt() throws Exception {
    write("SELECT i AS id, if(i = 21500, 'n/a', '1') AS qty FROM range(22000) r(i)", "dirty.csv");
    plan("SELECT id FROM '{dir}/dirty.csv' WHERE qty > 0 LIMIT 1");
    answersAsDuckDb("SELECT count(*) FROM '{dir}/dirty.csv' WHERE id > 5");
  }

  @Test
  void onlyDirectoriesThatAllFilesHaveArePartitions() throws Exception {
    for (String file :
        List.of("a/id=1", "a/id=2", "b/0", "b/id=1/0", "b/id=2/0", "c/id=1/0", "c/z")) {
      write("SELECT 7 AS id", file + ".parquet");
    }
    for (String table : List.of("a", "b", "c")) {
      assertThat(answersAsDuckDb("FROM '{dir}/" + table + "/**/*.parquet'")).isTrue();
    }
  }

  @Test
  void allFilesDecideThePartitionsTypes() throws Exception {
    write("SELECT 1 AS a", "n=1/d=2024-1-5/t.parquet");
    write("SELECT 2 AS a", "n=1/d=unknown/t.parquet");
    String read = "FROM read_parquet('{dir}/*/*/*.parquet', ";
    assertThat(answersAsDuckDb(read + "hive_partitioning = true)")).isTrue();
    assertThat(answersAsDuckDb(read + "hive_partitioning=0)")).isTrue();
    assertThat(answersAsDuckDb(read + "hive_types = {n: INT, d: VARCHAR})")).isTrue();
    answersAsDuckDb(read + "hive_types = {n: INT})");
    answersAsDuckDb(read + "hive_partitioning = true, hive_types_autocast = false)");
  }

  @Test
  void aStoredColumnIsNoRowNumber() throws Exception {
    write("SELECT i * 2 AS file_row_number FROM range(300000) t(i)", "t.parquet");
    answersAsDuckDb("SELECT count(*), sum(file_row_number) FROM '{dir}/t.parquet'");
  }

  @Test
  void aFilesNameIsNoPattern() throws Exception {
    write("SELECT 1 AS a", "report1.parquet");
    write("SELECT 2 AS a", "report[1].parquet");
    answersAsDuckDb("FROM '{dir}/*.parquet'");
  }

  @Test
  void textsOfFilesStayTexts() throws Exception {
    List<String> pieces =
        List.of(
            "'", "\"", "\\", "%", "%27", "=", " ", ",", ")", "--", ";", "$1", "ä", "a", "\n", "{",
            ":");
    var random = new Random(26);
    Supplier<String> text =
        () ->
            random
                .ints(3, 0, pieces.size())
                .mapToObj(pieces::get)
                .collect(Collectors.joining("", "x", "y"));
    int distributed = 0;
    for (int run = 0; run < 30; run++) {
      String column = Sql.identifier(text.get());
      for (int file = 0; file < 2; file++) {
        String partition = run % 3 == 2 ? "k=" + text.get().replace('\\', '-') : "d";
        write(
            "SELECT i AS id, DATE '2024-01-30' AS day, 'v' || i AS "
                + column
                + " FROM range(3) r(i)",
            run
                + "/"
                + partition
                + "/"
                + file
                + text.get().replace('\\', '-')
                + (run % 3 == 0 ? ".csv" : ".parquet"));
      }
      String table = "'{dir}/" + run + "/*/*" + (run % 3 == 0 ? ".csv'" : ".parquet'");
      distributed += answersAsDuckDb("SELECT DISTINCT * FROM " + table) ? 1 : 0;
    }
    assertThat(distributed).isGreaterThanOrEqualTo(15);
  }

  /** The samples of these files together are larger than the planning database. */
  @Test
  void manyFilesAreAllEstimated() throws Exception {
    write("SELECT " + columns(40) + " FROM range(45000) r(i)", "0.parquet");
    for (int day = 1; day <= 80; day++) {
      Files.createLink(directory.resolve(day + "a.parquet"), directory.resolve("0.parquet"));
      Files.createLink(directory.resolve(day + "b.parquet"), directory.resolve("0.parquet"));
      QueryPlan plan =
          plan(
              "SELECT c1 FROM read_parquet('{dir}/%d[ab].parquet', filename = false) WHERE c2 < 10"
                  .formatted(day));
      assertThat(plan.stages().getFirst().estimatedRows())
          .as("day %s", day)
          .isBetween(8_000.0, 10_000.0);
    }
  }

  @Test
  void wideFilesAndLongValuesArePlanned() throws Exception {
    write("SELECT " + columns(2_000) + " FROM range(100) r(i)", "wide.parquet");
    write("SELECT i, repeat(md5(i::VARCHAR), 30000) AS text FROM range(40) r(i)", "long.parquet");
    answersAsDuckDb(
        "SELECT count(*) FROM '{dir}/wide.parquet' JOIN '{dir}/long.parquet' ON c7 = i WHERE text >"
            + " 'a'");
  }

  private static String columns(int count) {
    return IntStream.range(0, count)
        .mapToObj(c -> "hash(i + " + c + ") % 100 AS c" + c)
        .collect(Collectors.joining(", "));
  }

  @Test
  void aNameWithoutAFormatPointsToTheReaders() {
    assertThat(planner.plan(new PlanRequest("FROM 'x.txt'", new TreeMap<>(), List.of(), "/", 1, 1)))
        .asString()
        .contains("read_csv('x.txt')");
  }
}
