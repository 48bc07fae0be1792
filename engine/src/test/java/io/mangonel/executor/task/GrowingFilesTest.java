package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.mangonel.cluster.Rows;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.input.CopyCache;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.planner.PlanRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.Planner;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.StagePlanCodec;
import io.mangonel.planner.table.TableCache;
import io.mangonel.planner.text.DefinitionKind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A task reads the lines that its plan saw, whatever has been appended since. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GrowingFilesTest {
  @TempDir static Path directory;
  private static TaskHarness tasks;
  private static Planner planner;
  private int jobs;

  @BeforeAll
  static void open() throws Exception {
    tasks = new TaskHarness(directory, 256 << 20, 1 << 30);
    planner = Planner.open(List.of(tasks.data));
  }

  @AfterAll
  static void close() throws Exception {
    planner.close();
    tasks.close();
  }

  private static byte[] plan(String sql) {
    var view =
        new Definition(
            DefinitionKind.VIEW,
            "main",
            "v",
            "CREATE VIEW v AS FROM '" + tasks.data + "/k=1/log.csv'",
            false);
    PlanResult result =
        planner.plan(
            new PlanRequest(sql, new TreeMap<>(), List.of(view), tasks.data.toString(), 1, 1));
    assertThat(result).as(sql).isInstanceOf(PlanResult.Query.class);
    return StagePlanCodec.encode(((PlanResult.Query) result).plan());
  }

  private static StagePlan stage(byte[] plan) {
    return StagePlanCodec.decodeStage(
        StagePlanCodec.encode(StagePlanCodec.decodeQuery(plan).stages().getFirst()));
  }

  private List<List<@Nullable Object>> rows(byte[] plan) throws IOException {
    TaskOutput output = tasks.succeed(stage(plan), Plans.id("job" + jobs++, 0, 0));
    return Rows.of(List.of(), new ByteArrayInputStream(output.inline().toByteArray())).values();
  }

  private static Path write(String name, String text) throws IOException {
    Path file = tasks.data.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, text);
  }

  private static void append(Path file, String text) throws IOException {
    Files.writeString(file, text, StandardOpenOption.APPEND);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT sum(id), max(k) FROM '{dir}/k=1/log.csv'",
        "FROM '{dir}/k=1/*.csv' ORDER BY ALL",
        "SELECT *, filename FROM '{dir}/k=1/*.csv' ORDER BY ALL",
        "SELECT name AS filename FROM '{dir}/k=1/log.csv' WHERE filename LIKE '%.csv'",
        "FROM read_csv('{dir}/k=1/log.csv', filename = 'origin')",
        "FROM read_csv('{dir}/*/*.csv', union_by_name = true, filename = true) ORDER BY ALL",
        "FROM read_json('{dir}/k=1/log.jsonl', compression = 'auto_detect')",
        "SELECT log.id, filename FROM '{dir}/k=1/log.jsonl'",
        "FROM v POSITIONAL JOIN query_table('{dir}/k=1/log.csv')",
        "SELECT log.filename FROM '{dir}/k=1/log.csv' JOIN v USING (id) ORDER BY ALL",
        "SUMMARIZE '{dir}/k=1/log.csv'",
        "PIVOT '{dir}/k=1/log.csv' ON name IN ('a', 'c') USING max(id)"
      })
  void appendedLinesAreLeftOut(String statement) throws Exception {
    Path csv = write("k=1/log.csv", "id,name\n1,a\n2,b\n");
    write("k=1/old[1].csv", "id,name\n0,z\n");
    Path json = write("k=1/log.jsonl", "{\"id\": 1}\n{\"id\": 2}\n");
    String sql = statement.replace("{dir}", tasks.data.toString());
    var expected = Rows.ofPlainDuckDb("CREATE VIEW v AS FROM '" + csv + "'", sql).values();
    byte[] plan = plan(sql);

    append(csv, "3,c\n4");
    append(json, "{\"id\": 3}\n{\"i");

    assertThat(rows(plan)).hasToString(expected.toString());
    String known = new ObjectMapper().readTree(plan).toString();
    assertThat(known)
        .as("what the last release reads")
        .startsWith("{\"format\":6")
        .doesNotContain("inode", "\"views\"", "\"grown\"");
  }

  @Test
  void aFinishedFileKeepsALastLineWithoutAnEnd() throws Exception {
    write("finished.csv", "id\n1\n2");

    assertThat(rows(plan("SELECT max(id) FROM 'finished.csv'"))).hasToString("[[2]]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rotated", "rewritten", "edited", "shortened"})
  void anyOtherChangeNamesTheFile(String change) throws Exception {
    Path file = write(change + ".csv", "id\n1\n2\n");
    Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
    byte[] plan = plan("FROM '" + file + "'");

    switch (change) {
      case "rotated" ->
          Files.move(write("next", "id\n1\n2\n3\n"), file, StandardCopyOption.REPLACE_EXISTING);
      case "rewritten" -> Files.writeString(file, "id\n7\n2\n3\n");
      case "edited" -> Files.writeString(file, "id\n7\n2\n");
      default -> Files.writeString(file, "id\n1\n");
    }

    Failure failure = tasks.fail(stage(plan), Plans.id(change, 0, 0));
    assertThat(failure).isInstanceOf(Failure.InputChanged.class);
    assertThat(failure.message()).contains(file.toString());
  }

  @Test
  void anErrorNamesTheFileAndNotItsCopy() throws Exception {
    Path file = write("broken.csv", "id\n1\nx\n");
    byte[] plan =
        plan(
            "SELECT sum(id) FROM read_csv('broken.csv', columns = {id: 'INT'}, header = true,"
                + " auto_detect = false)");
    append(file, "3\n");

    assertThat(tasks.fail(stage(plan), Plans.id("broken", 0, 0)).message())
        .contains(file.toString())
        .doesNotContain(tasks.work.copies().toString());
  }

  @Test
  void aLineThatArrivesWhileTheTaskRunsIsLeftOut() throws Exception {
    Path file = write("late.csv", "id\n1\n");
    byte[] plan =
        plan(
            "SELECT count(*) FROM 'late.csv' WHERE id < (SELECT max(hash(range)) FROM"
                + " range(100000000))");
    var stop = new TaskStop();
    var running = tasks.start(stage(plan), Plans.id("late", 0, 0), stop);
    await().pollInterval(Duration.ofMillis(1)).until(() -> stop.isRunning() || running.isDone());
    append(file, "2\n");

    var output = ((TaskOutcome.Succeeded) running.get()).output();
    assertThat(Rows.of(List.of(), new ByteArrayInputStream(output.inline().toByteArray())).values())
        .hasToString("[[1]]");
  }

  /** DuckDB may have seen the new lines, which its stage must not. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFiltersQueryCountsOnlyIfItsLogHasNotGrownMeanwhile(boolean grows) throws Exception {
    Path file = write("filter.csv", "id\n1\n");
    StagePlan query = stage(plan("SELECT max(id) FROM 'filter.csv'"));
    var copies = new CopyCache(tasks.work.copies().resolve("filter"), 1 << 20, ObjectStores.none());
    var means =
        new FilterQueries.Means(
            tasks.engine,
            new LimitedEngines(tasks.engine),
            copies,
            new TableCache(),
            tasks.decoded);
    var queries = new FilterQueries(means, Plans.id("filter", 0, 0), List.of(), new TaskStop());

    var rows =
        queries.run(
            query,
            row -> {
              if (grows) {
                assertThatCode(() -> append(file, "2\n")).doesNotThrowAnyException();
              }
              return row.getLong(1);
            });

    assertThat(rows).isEqualTo(grows ? Optional.empty() : Optional.of(List.of(1L)));
  }

  /** Every write ends in the middle of a value, as the buffer of a logger does. */
  @Test
  void aLogIsAskedWhileItIsWritten() throws Exception {
    Path file = write("busy.csv", "id,v\n" + "1,1000\n".repeat(100) + "1,10");
    try (var writer = Executors.newSingleThreadScheduledExecutor()) {
      var writing =
          writer.scheduleWithFixedDelay(
              () -> assertThatCode(() -> append(file, "00\n1,10")).doesNotThrowAnyException(),
              0,
              2,
              TimeUnit.MILLISECONDS);
      for (int i = 0; i < 10; i++) {
        byte[] plan = plan("SELECT min(v), count(*) FROM 'busy.csv'");
        var first = rows(plan);

        assertThat(first.getFirst().getFirst()).isEqualTo(1000L);
        assertThat(rows(plan)).as("a rerun").isEqualTo(first);
      }
      assertThat(writing.isDone()).isFalse();
    }
    try (var copies = Files.walk(tasks.work.copies())) {
      assertThat(copies.filter(copy -> copy.endsWith("busy.csv"))).hasSize(1);
    }
  }
}
