package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.mangonel.core.graph.EdgeKind;
import io.mangonel.core.task.InputLocation;
import io.mangonel.input.FilePin;
import io.mangonel.planner.database.Json;
import io.mangonel.planner.stage.RowHints;
import io.mangonel.planner.stage.StageInput;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.stage.TableRead;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A join builds its hash table from the smaller side, however DuckDB would judge the files of the
 * larger. That one has more bytes than the memory, and there is no room to spill.
 */
class BuildSidesTest {
  private static final long ROWS = 1_000_000;
  private static final List<Column> COLUMNS =
      List.of(new Column("c0", "BIGINT"), new Column("c1", "VARCHAR"));
  private static final String TYPES = ", columns = {c0: 'BIGINT', c1: 'VARCHAR'}";

  /** A row that a hint had added would be counted. */
  private static final String JOIN =
      "SELECT count(*), count(k), max(length(c1)) FROM input LEFT JOIN range(20000) small(k) ON k = c0";

  private static final String ANSWER = "[[1000000, 20000, 206]]";

  @TempDir Path directory;
  private TaskHarness harness;

  @BeforeEach
  void start() throws Exception {
    harness = new TaskHarness(directory, 1, 160L << 20, 0);
  }

  @AfterEach
  void stop() throws Exception {
    harness.close();
  }

  private static String rows(long from, long to) {
    return "SELECT i AS c0, repeat('x', 200) || i AS c1 FROM range(%s, %s) t(i)"
        .formatted(from, to);
  }

  private FilePin file(String name, long from, long to) throws Exception {
    Path file = harness.data.resolve(name);
    try (var connection = harness.engine.connectUnmeasured()) {
      new TaskStop().execute(connection, "COPY (%s) TO '%s'".formatted(rows(from, to), file));
    }
    return pin(file);
  }

  private static FilePin pin(Path file) throws IOException {
    return Plans.scan(file, 1).pins().getFirst();
  }

  private List<FilePin> files(String format, long firstRows) throws Exception {
    return List.of(file("a." + format, 0, firstRows), file("b." + format, firstRows, ROWS));
  }

  private static StageInput.Scan scan(String format, String options, List<FilePin> files) {
    List<FileSlice> all = files.stream().map(file -> new FileSlice(file.path(), null)).toList();
    return new StageInput.Scan(
        "input", "read_" + format, options, COLUMNS, List.of(all), files, null);
  }

  private String answer(String sql, StageInput input, InputLocation... outputs) throws IOException {
    return harness.answer(Plans.result(sql, input), Plans.id("j", 1, 0), outputs);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "parquet | 0      | , hive_partitioning = false",
        "parquet | 100    | , hive_partitioning = false",
        "csv     | 500000 | , auto_detect = false, header = true" + TYPES,
        "csv     | 500000 | , AUTO_DETECT=FALSE, header = true" + TYPES,
        "csv     | 100    | , header = true",
        "csv     | 100    | , leading_files = 'mangonel file'",
        "json    | 500000 | , leading_files = 'mangonel file'",
        "json    | 500000 | , records = true" + TYPES,
        "json    | 100    | , format = 'newline_delimited'" + TYPES
      })
  void filesAreProbed(String format, long firstRows, String options) throws Exception {
    assertThat(answer(JOIN, scan(format, options, files(format, firstRows)))).isEqualTo(ANSWER);
  }

  @Test
  void aTableThatBeginsWithASmallAppendIsProbed() throws Exception {
    List<FilePin> files =
        files("parquet", 100).stream()
            .<FilePin>map(file -> new FilePin.Committed(file.path(), file.bytes(), 1))
            .toList();
    List<TableField> fields =
        List.of(
            new TableField(1, "c0", "BIGINT", List.of(), List.of("c0"), null),
            new TableField(2, "c1", "VARCHAR", List.of(), List.of("c1"), null));
    var table = new TableRead("t", "t", fields, Map.of(), List.of(), List.of(), null, null);

    assertThat(answer(JOIN, scan("parquet", "", files).withTable(table))).isEqualTo(ANSWER);
  }

  private InputLocation output(int task, String select, StageOutput kind) {
    var id = Plans.id("j", 0, task);
    return new InputLocation(
        id, harness.work.executor(), harness.succeed(Plans.stage(0, 2, select, kind), id).files());
  }

  @Test
  void unevenOutputsAreProbed() throws Exception {
    InputLocation first = output(0, rows(0, 100), Plans.oneOutput());
    InputLocation second = output(1, rows(100, ROWS), Plans.oneOutput());

    assertThat(answer(JOIN, Plans.exchange(0, EdgeKind.ALL, 1), first, second)).isEqualTo(ANSWER);
  }

  @Test
  void aPartitionOfASingleOutputIsProbed() throws Exception {
    InputLocation all = output(0, rows(0, 2 * ROWS), Plans.hashOutput(2));
    String counted =
        "SELECT count(*), count(*) FILTER (i < 20000), 207 FROM range(2000000) t(i) WHERE hash(i) % 2 = 0";

    assertThat(answer(JOIN, Plans.exchange(0, EdgeKind.HASH, 2), all))
        .isEqualTo(harness.answer(Plans.result(counted), Plans.id("k", 0, 0)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | FROM a join b USING (k)
          true  | FROM a WHERE k NOT IN (SELECT k FROM b)
          true  | SELECT EXISTS (FROM b WHERE a.k = b.k) FROM a
          false | SELECT "JOIN", join_date FROM a WHERE kind IN ('JOIN', 'EXISTS')
          """)
  void onlyAStageThatJoinsGetsHints(boolean hinted, String sql) {
    assertThat(RowHints.matterTo(Plans.result(sql))).isEqualTo(hinted);
  }

  /** With too few distinct keys DuckDB would expect billions of pairs, and avoid the join. */
  @ParameterizedTest
  @CsvSource({"true, 5000000", "c1 > 'x', 1000000"})
  void aHintIsFilteredAndJoinedLikeAFile(String condition, long expected) throws Exception {
    String select =
        "FROM (%s) JOIN range(100000) t(k) ON k = c0 WHERE %s"
            .formatted(RowHints.ahead(rows(0, 10), 5_000_000, COLUMNS), condition);
    try (var connection = harness.engine.connectUnmeasured();
        var statement = connection.createStatement();
        var plan = statement.executeQuery("EXPLAIN (FORMAT json) " + select)) {
      assertThat(plan.next()).isTrue();
      assertThat(Json.parse(plan.getString(2)).at("/0/extra_info/Estimated Cardinality").asLong())
          .isCloseTo(expected, withinPercentage(1));
    }
  }

  /** A task would not end if DuckDB made the rows of a hint before it dropped them. */
  @Test
  void aHintTakesNoTimeForItsRows() throws Exception {
    String select =
        "SELECT count(*) FROM (%s) t(i) FULL JOIN range(5) u(i) USING (i)"
            .formatted(RowHints.ahead("FROM range(3)", 1L << 50, COLUMNS.subList(0, 1)));

    assertThat(harness.answer(Plans.result(select), Plans.id("j", 0, 0))).isEqualTo("[[5]]");
  }

  @Test
  void aDamagedFileIsReportedByTheStatementThatReadsIt() throws Exception {
    Path damaged = Files.writeString(harness.data.resolve("b.parquet"), "x".repeat(100_000));
    var scan = scan("parquet", "", List.of(file("a.parquet", 0, 1), pin(damaged)));

    assertThat(harness.fail(Plans.result(JOIN, scan), Plans.id("j", 0, 0)).message())
        .contains("b.parquet")
        .doesNotContain("parquet_file_metadata");
  }
}
