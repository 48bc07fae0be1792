package io.mangonel.planner.distribute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.stage.QueryPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files that differ, have odd names, or are large and many are planned, and answer as in plain
 * DuckDB.
 */
class OddFilesTest {
  @TempDir Path directory;
  @TempDir Path work;
  private PlannedFiles planned;

  @BeforeEach
  void open() throws SQLException {
    planned = new PlannedFiles(directory, work);
  }

  @AfterEach
  void close() throws SQLException {
    planned.close();
  }

  @Test
  void columnsThatAreNotReadMayDiffer() throws Exception {
    planned.write("SELECT 'a' AS old, 1 AS id", "year=2023/t.parquet");
    planned.write("SELECT 'b' AS new, 2 AS id", "year=2024/t.parquet");
    assertThat(planned.answersAsDuckDb("SELECT count(*) FROM '{dir}/*/*.parquet'")).isTrue();
    assertThat(
            planned.answersAsDuckDb(
                "SELECT sum(id) FROM '{dir}/*/*.parquet' a JOIN '{dir}/*/*.parquet' b USING (id)"))
        .isTrue();
    planned.answersAsDuckDb("FROM '{dir}/*/*.parquet' WHERE year = 2023");
    planned.answersAsDuckDb("DESCRIBE FROM '{dir}/*/*.parquet'");
  }

  /** A task whose first file has integers would round the values of its other files. */
  @Test
  void theFirstOfAllFilesDecidesAColumnsType() throws Exception {
    for (int i = 0; i < 6; i++) {
      planned.write(
          i == 2 || i == 3 ? "SELECT 1 AS a" : "SELECT 0.25::DOUBLE AS a", i + ".parquet");
    }
    planned.answersAsDuckDb("FROM '{dir}/*.parquet'");
    planned.answersAsDuckDb("SELECT sum(a) FROM '{dir}/*.parquet'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM read_parquet('{dir}/*/*.parquet',)",
        "SELECT a, file_row_number FROM read_parquet('{dir}/*/*.parquet', filename = true,)",
        "SELECT a, filename FROM read_csv('{dir}/*/*.csv', header = true, )"
      })
  void aCallMayEndWithAComma(String sql) throws Exception {
    for (String file : List.of("n=1/t.parquet", "n=2/t.parquet", "n=1/t.csv", "n=2/t.csv")) {
      planned.write("SELECT 1 AS a", file);
    }
    planned.answersAsDuckDb(sql);
  }

  @ParameterizedTest
  @ValueSource(strings = {"parquet", "csv"})
  void hiddenColumnsAreDividedAndMoveNoOthers(String format) throws Exception {
    planned.write("SELECT 5 AS a, 'x' AS b", "n=1/t." + format);
    planned.write("SELECT 6 AS a, 'y' AS b", "n=2/t." + format);
    String call = " FROM read_" + format + "('{dir}/*/*." + format + "'";
    assertThat(planned.answersAsDuckDb("SELECT filename, sum(a)" + call + ") GROUP BY ALL"))
        .isTrue();
    assertThat(planned.answersAsDuckDb("SELECT *, filename" + call + ") t(k) ORDER BY k")).isTrue();
    planned.answersAsDuckDb(call + ") t(filename) ORDER BY filename");
    planned.answersAsDuckDb("SELECT #3, filename" + call + ")");
    planned.answersAsDuckDb("SELECT y AS filename" + call + ") t(k, v, y) ORDER BY filename");
    planned.answersAsDuckDb("SELECT filename" + call + ", filename = false)");
    planned.answersAsDuckDb("SELECT a AS file_row_number" + call + ") ORDER BY file_row_number");
  }

  @Test
  void rowsKeepTheirNumbersInADividedFile() throws Exception {
    planned.write("SELECT -i AS a FROM range(300000) t(i)", "t.parquet");
    assertThat(
            planned.answersAsDuckDb(
                "SELECT *, file_row_number FROM '{dir}/t.parquet'"
                    + " WHERE file_row_number % 99999 = 0 ORDER BY a LIMIT 3"))
        .isTrue();
  }

  @Test
  void aTableFunctionBesideWithNeedsNoConstant() throws Exception {
    planned.write("SELECT [1, 2] AS l", "t.parquet");
    planned.answersAsDuckDb("WITH c AS (FROM '{dir}/t.parquet') SELECT x FROM c, unnest(l) u(x)");
  }

  @Test
  void aDirtyCellFailsOnlyStatementsThatReadIt() throws Exception {
    planned.write(
        "SELECT i AS id, if(i = 21500, 'n/a', '1') AS qty FROM range(22000) r(i)", "dirty.csv");
    planned.plan("SELECT id FROM '{dir}/dirty.csv' WHERE qty > 0 LIMIT 1");
    planned.answersAsDuckDb("SELECT count(*) FROM '{dir}/dirty.csv' WHERE id > 5");
  }

  @Test
  void onlyDirectoriesThatAllFilesHaveArePartitions() throws Exception {
    for (String file :
        List.of("a/id=1", "a/id=2", "b/0", "b/id=1/0", "b/id=2/0", "c/id=1/0", "c/z")) {
      planned.write("SELECT 7 AS id", file + ".parquet");
    }
    for (String table : List.of("a", "b", "c")) {
      assertThat(planned.answersAsDuckDb("FROM '{dir}/" + table + "/**/*.parquet'")).isTrue();
    }
  }

  @Test
  void allFilesDecideThePartitionsTypes() throws Exception {
    planned.write("SELECT 1 AS a", "n=1/d=2024-1-5/t.parquet");
    planned.write("SELECT 2 AS a", "n=1/d=unknown/t.parquet");
    String read = "FROM read_parquet('{dir}/*/*/*.parquet', ";
    assertThat(planned.answersAsDuckDb(read + "hive_partitioning = true)")).isTrue();
    assertThat(planned.answersAsDuckDb(read + "hive_partitioning=0)")).isTrue();
    assertThat(planned.answersAsDuckDb(read + "hive_types = {n: INT, d: VARCHAR})")).isTrue();
    planned.answersAsDuckDb(read + "hive_types = {n: INT})");
    planned.write("SELECT 1 AS a", "y/n=2024-02-01/date=2024-1-5/t.parquet");
    planned.write("SELECT 2 AS a", "y/n=2024-02-01/date=unknown/t.parquet");
    planned.answersAsDuckDb("FROM read_parquet('{dir}/y/*/*/*', hive_types = {n: 'date'})");
    planned.answersAsDuckDb(read + "hive_partitioning = true, hive_types_autocast = false)");
  }

  @Test
  void aStoredColumnIsNoRowNumber() throws Exception {
    planned.write("SELECT i * 2 AS file_row_number FROM range(300000) t(i)", "t.parquet");
    planned.answersAsDuckDb("SELECT count(*), sum(file_row_number) FROM '{dir}/t.parquet'");
  }

  @Test
  void aLaterFilesColumnMayBeSpeltLikeAnAddedOne() throws Exception {
    planned.write("SELECT 1 AS a", "0.parquet");
    planned.write("SELECT 2 AS a, 'stored' AS FILENAME", "1.parquet");
    planned.answersAsDuckDb("SELECT a, filename FROM '{dir}/*.parquet'");
  }

  @Test
  void aFilesNameIsNoPattern() throws Exception {
    planned.write("SELECT 1 AS a", "report1.parquet");
    planned.write("SELECT 2 AS a", "report[1].parquet");
    planned.answersAsDuckDb("FROM '{dir}/*.parquet'");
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
        planned.write(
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
      distributed += planned.answersAsDuckDb("SELECT DISTINCT * FROM " + table) ? 1 : 0;
    }
    assertThat(distributed).isGreaterThanOrEqualTo(15);
  }

  /** No path has a NUL, but a header can, and so can a partition's value as {@code %00}. */
  @Test
  void controlCharactersOfFilesStayTexts() throws Exception {
    List<String> pieces = List.of("\0", "\n", "\r\n", "\r", "%", "%0A", "=", "'", "\"", "');--");
    var random = new Random(2);
    for (int run = 0; run < 4 * pieces.size(); run++) {
      String text = "x" + pieces.get(run / 4) + pieces.get(random.nextInt(pieces.size())) + "y";
      String name = text.replace("\0", "%00");
      boolean parquet = run % 2 == 0;
      String format = parquet ? ".parquet" : ".csv";
      // DuckDB takes the first line end of a file for that of all rows.
      String end =
          Pattern.compile("\r\n|\r|\n")
              .matcher(text + "\n")
              .results()
              .findFirst()
              .orElseThrow()
              .group();
      Path csv =
          Files.writeString(
              work.resolve(run + ".csv"),
              String.join(end, "id," + Sql.identifier(text), "1,a", "2,b", ""));
      for (int file = 0; file < 2; file++) {
        String path =
            run + (run % 4 < 2 ? "/d/" : "/k=" + name + file + "/") + file + name + format;
        if (parquet) {
          planned.write("FROM read_csv('" + csv + "')", path);
        } else {
          Files.createDirectories(directory.resolve(path).resolveSibling(""));
          Files.copy(csv, directory.resolve(path));
        }
      }
      String table = "'{dir}/" + run + "/*/*" + format + "'";
      planned.answersAsDuckDb("SELECT DISTINCT * FROM " + table + " WHERE COLUMNS(*) IS NOT NULL");
      planned.answersAsDuckDb("DESCRIBE FROM " + table);
    }
  }

  @Test
  void aLongUnionKeepsItsOrder() throws Exception {
    String sql =
        IntStream.range(0, 3_000)
            .mapToObj(i -> "SELECT " + i + " AS a")
            .collect(Collectors.joining(" UNION ALL "));
    QueryPlan plan = planned.plan(sql);
    assertThat(plan.stages().getFirst().sql()).contains("SELECT * FROM (");
    assertThat(new StageRunner(planned.plain(), work, false).run(plan))
        .isEqualTo(planned.plain().rows(sql));
  }

  @Test
  void aLongListOfValuesIsPlanned() throws Exception {
    planned.write("FROM range(1000) r(i)", "n.parquet");
    planned.answersAsDuckDb(
        IntStream.range(0, 60_000)
            .mapToObj(i -> Integer.toString(7 * i))
            .collect(
                Collectors.joining(
                    ", ", "SELECT count(*) FROM '{dir}/n.parquet' WHERE i IN (", ")")));
  }

  /** The files are sorted by their column a, but that name is given to their other column. */
  @Test
  void theBoundsOfAStoredNameAreNotThoseOfAFieldId() throws Exception {
    for (int file = 0; file < 4; file++) {
      planned
          .plain()
          .execute(
              planned.here(
                  "COPY (SELECT i AS a, i %% 3 AS b FROM range(%s000, %s000) r(i))"
                          .formatted(file, file + 1)
                      + " TO '{dir}/%s.parquet' (FIELD_IDS {a: 1, b: 2})".formatted(file)));
    }
    assertThat(
            planned.answersAsDuckDb(
                "SELECT a, count(*) FROM read_parquet('{dir}/*.parquet', schema = MAP {2: {name: 'a',"
                    + " type: 'BIGINT', default_value: NULL}}) GROUP BY a"))
        .isTrue();
  }

  @Test
  void aRememberedListingSeesNewFilesAtEveryLevel() throws Exception {
    planned.write("SELECT 1 AS a", "t/a/x/0.parquet");
    Files.createDirectories(directory.resolve("t/empty/x"));
    String sum = "SELECT sum(a) FROM '{dir}/t/*/*/*.parquet'";
    long time = 0;
    for (String added : List.of("a/x", "empty/x", "a/y", "b/x")) {
      time += 1_000;
      try (var all = Files.walk(directory)) {
        for (Path path : all.toList()) {
          Files.setLastModifiedTime(path, FileTime.fromMillis(time));
        }
      }
      planned.answersAsDuckDb(sum);
      planned.write("SELECT 1 AS a", "t/" + added + "/1.parquet");
      planned.answersAsDuckDb(sum);
    }
  }

  private void link(String file, String pattern, int from, int to) throws IOException {
    for (int i = from; i < to; i++) {
      Path path = directory.resolve(pattern.replace("#", String.valueOf(10_000 + i)));
      Files.createDirectories(path.resolveSibling(""));
      Files.createLink(path, directory.resolve(file));
    }
  }

  @Test
  void partitionsOfManyFilesThatAFilterExcludesAreNotOpened() throws Exception {
    planned.write("FROM range(5) t(a)", "t.parquet");
    link("t.parquet", "t/k=1/#.parquet", 0, 1_000);
    link("t.parquet", "t/k=2/#.parquet", 0, 3);
    link("t.parquet", "t/k=3/#.parquet", 0, 1);
    Files.writeString(directory.resolve("t/k=3/broken.parquet"), "no footer");
    String sum = "SELECT k, sum(a) FROM '{dir}/t/*/*.parquet' WHERE k %s GROUP BY k";

    assertThat(
            planned.plan(sum.replace("%s", "= 2")).stages().getFirst().inputs().getFirst().pins())
        .hasSize(3);
    assertThat(planned.answersAsDuckDb(sum.replace("%s", "= 2"))).isTrue();
    assertThat(planned.answersAsDuckDb(sum.replace("%s", "< 3"))).isTrue();
    planned.answersAsDuckDb(sum.replace("%s", "= 9"));
  }

  /** A task that began with a file of integers would round the values of the last file. */
  @Test
  void theFirstOfManyFilesDecidesAColumnsType() throws Exception {
    planned.write("SELECT 0.25::DOUBLE AS a, 1 AS b", "d.parquet");
    planned.write("SELECT 1 AS a, 2 AS b", "i.parquet");
    link("d.parquet", "t/#.parquet", 0, 1);
    link("i.parquet", "t/#.parquet", 1, 1_000);
    link("d.parquet", "t/#.parquet", 1_000, 1_004);

    planned.answersAsDuckDb("SELECT sum(a) FROM '{dir}/t/*.parquet'");
    assertThat(planned.answersAsDuckDb("SELECT b, count(*) FROM '{dir}/t/*.parquet' GROUP BY b"))
        .isTrue();
  }

  /**
   * Every look at the files finds a new version, so the table is replaced while a statement is
   * planned.
   */
  @Test
  void aTableThatIsReplacedMeanwhileIsStillEstimated() throws Exception {
    planned.write("FROM range(10000) t(a)", "a.parquet");
    planned.write("FROM range(10000) t(a)", "b.parquet");
    var done = new AtomicBoolean();
    var replacing =
        new FutureTask<>(() -> {
          long time = 0;
          while (!done.get()) {
            Files.setLastModifiedTime(directory.resolve("b.parquet"), FileTime.fromMillis(++time));
            planned.plan("SELECT count(*) FROM '{dir}/*.parquet'");
          }
          return time;
        });
    Thread.ofPlatform().start(replacing);
    try {
      for (int i = 0; i < 20; i++) {
        assertThat(
                planned
                    .plan("FROM '{dir}/*.parquet' WHERE a % 100 = " + i)
                    .stages()
                    .getFirst()
                    .estimatedRows())
            .isBetween(190.0, 210.0);
      }
    } finally {
      done.set(true);
      replacing.get();
    }
  }

  /** The samples of these files together are larger than the planning database. */
  @Test
  void manyFilesAreAllEstimated() throws Exception {
    planned.write("SELECT " + columns(40) + " FROM range(45000) r(i)", "0.parquet");
    for (int day = 1; day <= 80; day++) {
      Files.createLink(directory.resolve(day + "a.parquet"), directory.resolve("0.parquet"));
      Files.createLink(directory.resolve(day + "b.parquet"), directory.resolve("0.parquet"));
      QueryPlan plan =
          planned.plan(
              "SELECT c1 FROM read_parquet('{dir}/%d[ab].parquet', filename = false) WHERE c2 < 10"
                  .formatted(day));
      assertThat(plan.stages().getFirst().estimatedRows())
          .as("day %s", day)
          .isBetween(8_000.0, 10_000.0);
    }
  }

  @Test
  void wideFilesAndLongValuesArePlanned() throws Exception {
    planned.write("SELECT " + columns(5_000) + " FROM range(100) r(i)", "wide.parquet");
    planned.write(
        "SELECT i, repeat(md5(i::VARCHAR), 30000) AS text FROM range(40) r(i)", "long.parquet");
    planned.answersAsDuckDb(
        "SELECT count(*) FROM '{dir}/wide.parquet' JOIN '{dir}/long.parquet' ON c7 = i WHERE text >"
            + " 'a'");
  }

  /** The chunk of the last column lies beyond the offsets that an int holds. */
  @Test
  @Tag("long")
  void aRowGroupOfTwoGigabytesIsEstimatedAndRead() throws Exception {
    planned
        .plain()
        .execute(
            planned.here(
                """
                COPY (SELECT i || repeat('x', 2200) AS text, i % 10 AS k FROM range(1_000_000) r(i))
                TO '{dir}/large.parquet' (ROW_GROUP_SIZE 2_000_000, COMPRESSION uncompressed)\
                """));
    assertThat(
            planned
                .plain()
                .rows(
                    planned.here(
                        "SELECT DISTINCT row_group_id, row_group_bytes > 2 ** 31"
                            + " FROM parquet_metadata('{dir}/large.parquet')")))
        .hasToString("[[0, true]]");
    Files.createLink(directory.resolve("twin.parquet"), directory.resolve("large.parquet"));
    String filtered = "SELECT k FROM '{dir}/*.parquet' WHERE k = 3";
    assertThat(planned.plan(filtered).stages().getFirst().estimatedRows())
        .isBetween(180_000.0, 220_000.0);
    assertThat(
            planned.answersAsDuckDb(
                "SELECT k, count(*) FROM '{dir}/*.parquet' WHERE text < '2' GROUP BY k"))
        .isTrue();
  }

  /** The planner takes the columns from the sniffer's answer to the look. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "a,b c,Größe,x-1\n1,,1.5,true\n",
        "day,at,zoned,time\n2024-01-31,2024-01-31 10:00:00,2024-01-31 10:00:00+01,10:00:00\n",
        "big,huge,code\n9223372036854775808,1000000000000000000000000000000000000000000,007\n",
        "a,A,a_1,\n1,2,3,4\n",
        "1,2\n3,4\n"
      })
  void aCleanFileHasDuckDbsColumns(String text) throws Exception {
    int row = text.indexOf('\n') + 1;
    for (int rows : List.of(0, 1, 30_000)) {
      Files.writeString(
          directory.resolve(rows + ".csv"),
          text.substring(0, row) + text.substring(row).repeat(rows));
      String sql = "FROM '{dir}/" + rows + ".csv'";
      assertThat(
              planned.plan(sql).columns().stream()
                  .map(column -> List.of(column.name(), column.type()))
                  .toList())
          .hasToString(
              planned
                  .plain()
                  .rows(planned.here("SELECT column_name, column_type FROM (DESCRIBE " + sql + ")"))
                  .toString());
    }
  }

  private static String columns(int count) {
    return IntStream.range(0, count)
        .mapToObj(c -> "hash(i + " + c + ") % 100 AS c" + c)
        .collect(Collectors.joining(", "));
  }

  @Test
  void aNameWithoutAFormatPointsToTheReaders() {
    assertThat(
            planned
                .planner()
                .plan(new PlanRequest("FROM 'x.txt'", new TreeMap<>(), List.of(), "/", 1, 1)))
        .asString()
        .contains("read_csv('x.txt')");
  }

  @Test
  void theColumnsOfAnAnswerFollowAReplacedFile() throws Exception {
    for (String name : List.of("old", "newer")) {
      planned.write("SELECT 1 AS " + name, "t.parquet");
      for (String sql :
          List.of(
              "FROM '{dir}/t.parquet' LIMIT (SELECT 1)",
              "SELECT *, file_index FROM '{dir}/t.parquet'",
              "FROM read_parquet('{dir}/t' || '.parquet')",
              "SELECT *, (SELECT 1 FROM '{dir}/t.parquet') FROM '{dir}/t.parquet'")) {
        assertThat(planned.plan(sql).columns().getFirst().name()).as(sql).isEqualTo(name);
      }
    }
  }

  /** A task that sniffed only its own files would take the codes for numbers. */
  @ParameterizedTest
  @ValueSource(strings = {"csv", "json"})
  void tasksShareManyTextFilesAndReadThemByTheFirstOnes(String ending) throws Exception {
    for (int i = 1_000; i < 2_050; i++) {
      String code = i == 1_001 ? "\"none\"" : "1.50";
      Files.writeString(
          directory.resolve(i + "." + ending),
          ending.equals("json")
              ? "{\"id\": " + i + ", \"code\": " + code + "}\n"
              : i == 2_000 ? "code,id\n7,7\n" : "id,code\n" + i + "," + code + "\n");
    }
    assertThat(
            planned.answersAsDuckDb(
                "SELECT code::VARCHAR, count(*), sum(id) FROM '{dir}/*." + ending + "' GROUP BY 1"))
        .isTrue();
    planned.answersAsDuckDb("SELECT id FROM '{dir}/*." + ending + "' LIMIT 600 OFFSET 3");
  }

  @Test
  void aDirectorysValueCountsAndNotTheStoredOne() throws Exception {
    for (int i = 1; i <= 2; i++) {
      planned.write("SELECT 1999 AS Year, 1 AS id", "case/year=202" + i + "/t.parquet");
      planned.write(
          "SELECT 7 AS month, 7::BIGINT AS p", "same/month=0%d/p=%d/t.parquet".formatted(i, i));
    }
    planned.answersAsDuckDb("FROM '{dir}/case/*/*.parquet'");
    planned.answersAsDuckDb("FROM '{dir}/case/year=2021/t.parquet'");
    planned.answersAsDuckDb("SELECT min(Year), max(Year) FROM '{dir}/case/*/*.parquet'");
    for (String extremes : List.of("min(p), max(p), count(*)", "max(month)")) {
      assertThat(planned.answersAsDuckDb("SELECT " + extremes + " FROM '{dir}/same/*/*/*.parquet'"))
          .isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nullstr = ''",
        "nullstr = ['', 'NA']",
        "quote = ''",
        "nullstr = '('",
        "delim = ']'"
      })
  void aTextInAnOptionHidesNoLaterOption(String option) throws Exception {
    planned.write("SELECT 1 AS a", "n=1/t.csv");
    planned.write("SELECT 2 AS a", "n=2/t.csv");
    planned.answersAsDuckDb(
        "FROM read_csv('{dir}/*/*.csv', "
            + option
            + ", hive_partitioning = true, filename = true)");
  }

  @Test
  void computedPathsAreDivided() throws Exception {
    planned.write("SELECT 1 AS k", "1.parquet");
    planned.write("SELECT 9 AS k", "2.parquet");
    assertThat(planned.answersAsDuckDb("SELECT sum(k) FROM read_parquet('{dir}/*' || '.parquet')"))
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT bitstring_agg(k)::VARCHAR",
        "SELECT (bitstring_agg(k) OVER ())::VARCHAR",
        "SELECT count(*) USING SAMPLE 10 ROWS (system, 1)",
        "SELECT decimal_division(k::DECIMAL(9, 3), 1.50)::VARCHAR"
      })
  void whatTasksWouldBindOtherwiseRunsWhole(String select) throws Exception {
    planned.write("FROM range(50) r(k)", "1.parquet");
    String sql = "FROM '{dir}/1.parquet' " + select;
    assertThat(planned.plan(sql).fallback()).isNotNull();
    planned.answersAsDuckDb(sql);
  }

  /**
   * The plain answer is wrong, so the test notices a DuckDB that needs no computed sort key any
   * more.
   */
  @Test
  void firstRowsBehindAnOuterJoinGetNoInventedNulls() throws Exception {
    planned
        .plain()
        .execute(
            planned.here(
                "COPY (SELECT range AS k, k AS v FROM range(200000))"
                    + " TO '{dir}/b.parquet' (ROW_GROUP_SIZE 2048)"));
    planned.write("SELECT range AS k FROM range(20000)", "s.parquet");
    planned.plain().execute("SET threads = 1");
    String sql =
        "SELECT v FROM '{dir}/s.parquet' LEFT JOIN '{dir}/b.parquet' USING (k)"
            + " ORDER BY v NULLS FIRST LIMIT 1";

    assertThat(new StageRunner(planned.plain(), work, false).run(planned.plan(sql)))
        .containsExactly(List.of("0"));
    assertThat(planned.plain().rows(planned.here(sql))).doesNotContain(List.of("0"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT min(n) FROM (SELECT i % 20 g, count(*) n FROM $t GROUP BY g) WHERE random() < 0.5 + g / 30",
        "FROM (SELECT s FROM $t GROUP BY s HAVING count(*) = 1) WHERE s::INT > 90",
        "FROM $numbers WHERE s::INT > 5",
        "FROM (FROM $t WHERE i % 7 > 0) WHERE s::INT IN (5, 10)",
        "FROM (FROM $t WHERE (i + length(s) * 7) % 7 > 0) WHERE s::INT < 3 OR s::INT > 90",
        "WITH w AS (FROM $t WHERE i % 7 > 0) FROM w WHERE s::INT < 3 UNION ALL FROM w WHERE s::INT > 90",
        "FROM $numbers a JOIN $t b ON a.s::INT = b.i",
        "FROM $numbers a LEFT JOIN $t b ON a.s::INT = b.i"
      })
  void aConditionMeetsOnlyTheRowsOfItsSubquery(String template) throws Exception {
    planned.write(
        "SELECT range AS i, if(i % 7 = 0, 'x', i::VARCHAR) AS s FROM range(200)", "t.parquet");

    planned.answersAsDuckDb(
        template
            .replace(
                "$numbers", "(SELECT s FROM $t WHERE i NOT IN (SELECT i FROM $t WHERE s = 'x'))")
            .replace("$t", "'{dir}/t.parquet'"));
  }

  @Test
  void aComputedPathMayMeanManyJsonFiles() throws Exception {
    for (int i = 0; i < 40; i++) {
      planned.write("SELECT " + i + " AS a", i + ".json");
    }
    planned.answersAsDuckDb("SELECT sum(a) FROM read_json('{dir}/' || '*.json')");
  }

  @ParameterizedTest
  @ValueSource(strings = {"parquet", "csv", "json"})
  void somePatternsMayBeAllowedToMeanNoFile(String format) throws Exception {
    planned.write("SELECT 1 AS a", "a1." + format);
    planned.write("SELECT 2 AS a", "a2." + format);
    planned.answersAsDuckDb(
        "SELECT sum(a) FROM read_" + format + "(['{dir}/b*', '{dir}/a*'], allow_empty = true)");
  }

  @Test
  void tasksShareTheParquetFilesOfADirectory() throws Exception {
    for (String file : List.of("k=1/a.parquet", "k=2/b.parquet", "k=2/notes.csv")) {
      planned.write("SELECT 1 AS a", "t.parquet/" + file);
    }
    for (String table : List.of("'{dir}/t.parquet'", "read_parquet('{dir}/t.parquet/')")) {
      assertThat(
              planned.answersAsDuckDb(
                  "SELECT k, sum(a), min(filename) FROM " + table + " GROUP BY k"))
          .isTrue();
    }
  }

  @Test
  void anUnfinishedFileDoesNotFailOtherPartitions() throws Exception {
    planned.write("SELECT 1 AS a", "k=1/t.parquet");
    planned.write("SELECT 2 AS a", "k=1/u.parquet");
    planned.write("SELECT 2 AS a", "k=2/t.parquet");
    Files.createFile(directory.resolve("k=2/new.parquet"));
    Files.createDirectory(directory.resolve("none"));

    assertThat(
            planned.answersAsDuckDb(
                "SELECT a, count(*) FROM read_parquet('{dir}') WHERE k = 1 GROUP BY a"))
        .isTrue();
    assertThatThrownBy(() -> planned.answersAsDuckDb("FROM read_parquet('{dir}') WHERE k = 2"))
        .hasMessageContaining("new.parquet");
    planned.answersAsDuckDb("FROM read_parquet('{dir}', hive_types = {k: int}) WHERE k = 1");
    planned.answersAsDuckDb("SELECT count(*) FROM read_parquet('{dir}/none', allow_empty = true)");
  }
}
