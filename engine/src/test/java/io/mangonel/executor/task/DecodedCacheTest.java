package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.cluster.Rows;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.input.CopyCache;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.table.TableCache;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When an executor makes, trusts and deletes decoded tables. */
class DecodedCacheTest {
  private static final long ROOMY_BYTES = 64L << 20;

  /** The table of one of the files has a little over 4 MiB. */
  private static final long ONE_TABLE_BYTES = 6L << 20;

  private static final String SUM = "SELECT sum(c0)::BIGINT, max(length(c1)) FROM input";
  private static final String ANSWER = "[[4999950000, 32]]";

  @TempDir static Path data;
  @TempDir Path directory;

  private final AtomicLong clockMs = new AtomicLong();
  private long memoryBytes = 256L << 20;
  private int jobs;

  /** The decoder reads the clock between writing a table and loading it. */
  private Runnable whenClockIsRead = () -> {};

  @BeforeAll
  static void writeFiles() throws Exception {
    for (String name : List.of("a", "b", "changing")) {
      write(name, "i", "md5(i::VARCHAR)", "uncompressed");
    }
    write("dense", "i", "i || repeat('x', 200)", "zstd");
    awaitSettled("dense");
  }

  private static void write(String name, String c0, String c1, String codec) throws Exception {
    Rows.ofPlainDuckDb(
        "COPY (SELECT %s AS c0, %s AS c1 FROM range(100000) t(i)) TO '%s' (FORMAT parquet, CODEC %s)"
            .formatted(c0, c1, data.resolve(name), codec),
        "SELECT 1");
  }

  private static void awaitSettled(String name) {
    await().until(() -> FileVersion.settled(data.resolve(name).toString()).isPresent());
  }

  private TaskHarness executor(Path place, long decodedBytes) throws IOException, SQLException {
    Files.createSymbolicLink(place.resolve("data"), data);
    return new TaskHarness(place, 1, memoryBytes, 0, TaskLimits.DEFAULTS, decodedBytes, this::now);
  }

  private long now() {
    whenClockIsRead.run();
    return clockMs.get();
  }

  private TaskAttemptId nextJob() {
    return Plans.id("j" + jobs++, 0, 0);
  }

  private static StagePlan over(String name, String sql) throws IOException {
    return Plans.result(sql, Plans.scan(data.toRealPath().resolve(name), 1));
  }

  private String answer(TaskHarness executor, StagePlan plan) throws IOException {
    return executor.answer(plan, nextJob());
  }

  /** Reads a file until a table is ordered, and waits for what comes of that. */
  private void decode(TaskHarness executor, String name) throws IOException {
    StagePlan plan = over(name, SUM);
    executor.decoded.pauses().taskBegan();
    await()
        .until(() -> {
          executor.succeed(plan, nextJob());
          return executor.decoded.usage().pending() > 0;
        });
    executor.decoded.pauses().taskEnded();
    await().until(() -> executor.decoded.usage().pending() == 0);
  }

  private boolean isReadDecoded(TaskHarness executor, String name) throws IOException {
    long reads = executor.decoded.usage().reads();
    assertThat(answer(executor, over(name, SUM))).isEqualTo(ANSWER);
    return executor.decoded.usage().reads() > reads;
  }

  private long loadedBytes(TaskHarness executor) throws IOException {
    String sql = "SELECT memory_usage_bytes FROM duckdb_memory() WHERE tag = 'BASE_TABLE'";
    return Long.parseLong(answer(executor, Plans.result(sql)).replaceAll("\\D", ""));
  }

  private static Path onlyTable(TaskHarness executor) throws IOException {
    try (var files = Files.list(executor.work.decoded())) {
      return assertThat(files).singleElement().actual();
    }
  }

  @Test
  void onlyASecondJobHasAFileDecoded() throws Exception {
    try (var executor = executor(directory, ROOMY_BYTES)) {
      for (int stage = 0; stage < 30; stage++) {
        executor.succeed(over("a", SUM), Plans.id("only", stage, 0));
      }
      assertThat(executor.decoded.usage()).isEqualTo(new DecodedCache.Usage(0, 0, 0));

      decode(executor, "a");

      assertThat(isReadDecoded(executor, "a")).isTrue();
      assertThat(onlyTable(executor)).hasSize(executor.decoded.usage().bytes());
    }
    assertThat(directory.resolve("work/decoded")).isEmptyDirectory();
  }

  @Test
  void aNewTableIsInMemoryAheadOfItsFirstReader() throws Exception {
    try (var executor = executor(directory, ROOMY_BYTES)) {
      decode(executor, "a");
      long loaded = loadedBytes(executor);

      assertThat(isReadDecoded(executor, "a")).isTrue();
      assertThat(loadedBytes(executor)).isEqualTo(loaded).isGreaterThan(3L << 20);
    }
  }

  @Test
  void aTableThatWouldCrowdTheMemoryIsLeftToItsFirstReader() throws Exception {
    memoryBytes = 12L << 20;
    try (var executor = executor(directory, ROOMY_BYTES)) {
      decode(executor, "a");

      assertThat(loadedBytes(executor)).isZero();
      assertThat(isReadDecoded(executor, "a")).isTrue();
    }
  }

  @Test
  void aScanOfATableCountsAsAReadOfItsFiles() throws Exception {
    try (var executor = executor(directory, ROOMY_BYTES)) {
      decode(executor, "a");
      assertThat(isReadDecoded(executor, "a")).isTrue();
      long fileBytes = Files.size(data.resolve("a"));

      assertThat(readBytes(executor, SUM)).isBetween(fileBytes - 2, fileBytes);
      assertThat(readBytes(executor, "FROM input LIMIT 1")).isBetween(1L, fileBytes / 10);
    }
  }

  @Test
  void aRepeatedRoundCountsItsTableOnce() throws Exception {
    try (var executor = executor(directory, ROOMY_BYTES)) {
      decode(executor, "a");
      StagePlan plan = over("a", SUM);
      var copies =
          new CopyCache(executor.work.copies(), ROOMY_BYTES, new ObjectStores(StoreSettings.NONE));
      try (var reads =
              new DecodedReads(
                  executor.decoded,
                  plan,
                  new TextDemand.Reader(nextJob().job(), 0, copies, List.of()));
          var inputs = new PinnedInputs(plan, 0, copies, new TableCache())) {
        for (int round = 0; round < 2; round++) {
          assertThat(
                  TaskSql.select(
                      plan,
                      0,
                      Map.of(),
                      inputs.place(executor.engine, new TaskStop(), reads::into)))
              .contains(DecodedWriter.TABLE);
        }
        reads.succeeded();
      }
      assertThat(executor.decoded.usage().reads()).isOne();
    }
  }

  private long readBytes(TaskHarness executor, String sql) throws IOException {
    return Objects.requireNonNull(executor.succeed(over("a", sql), nextJob()).usage()).readBytes();
  }

  @Test
  void aChangeThatKeepsSizeTimeAndInodeIsSeen() throws Exception {
    Path file = data.resolve("changing");
    try (var executor = executor(directory, ROOMY_BYTES)) {
      decode(executor, "changing");
      assertThat(isReadDecoded(executor, "changing")).isTrue();
      StagePlan plan = over("changing", SUM);
      write("other", "i + 1", "md5(i::VARCHAR)", "uncompressed");
      FileTime modified = Files.getLastModifiedTime(file);
      Files.write(file, Files.readAllBytes(data.resolve("other")));
      Files.setLastModifiedTime(file, modified);

      assertThat(answer(executor, plan)).isEqualTo("[[5000050000, 32]]");
      awaitSettled("changing");
      assertThat(answer(executor, plan)).isEqualTo("[[5000050000, 32]]");
    }
  }

  @Test
  void aDamagedOrMissingTableCostsNoAnswer() throws Exception {
    try (var executor = executor(directory, ROOMY_BYTES)) {
      decode(executor, "a");
      executor.engine.replace(executor.engine.instance()); // It forgets the table's blocks.
      damage(onlyTable(executor));
      assertThat(isReadDecoded(executor, "a")).isFalse();
      assertThat(executor.work.decoded()).isEmptyDirectory();

      decode(executor, "b");
      executor.engine.replace(executor.engine.instance());
      Files.delete(onlyTable(executor));
      assertThat(isReadDecoded(executor, "b")).isFalse();
    }
  }

  @Test
  void aDamagedColumnIsLeftOut() throws Exception {
    Path file = data.resolve("holed");
    Rows.ofPlainDuckDb(
        "COPY (SELECT i AS c0, md5(i::VARCHAR) AS c1, i AS c2, i AS c3, i AS c4 FROM range(100000) t(i)) TO '"
            + file
            + "' (FORMAT parquet)",
        "SELECT 1");
    Rows page =
        Rows.ofPlainDuckDb(
            "SELECT data_page_offset FROM parquet_metadata('" + file + "') WHERE column_id = 3");
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(
          ByteBuffer.allocate(100), Long.parseLong(page.values().getFirst().getFirst() + ""));
    }
    awaitSettled("holed");
    try (var executor = executor(directory, ROOMY_BYTES)) {
      decode(executor, "holed");
      assertThat(isReadDecoded(executor, "holed")).isTrue();
    }
  }

  private static void damage(Path file) {
    try (var table = FileChannel.open(file, StandardOpenOption.WRITE)) {
      table.write(ByteBuffer.allocate(100), table.size() / 2);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aTableThatFailsWhileItIsLoadedReachesNoTask() throws Exception {
    var damaged = new AtomicBoolean();
    whenClockIsRead =
        () -> {
          File[] tables = directory.resolve("work/decoded").toFile().listFiles(File::isFile);
          if (tables != null && tables.length == 1 && !damaged.getAndSet(true)) {
            damage(tables[0].toPath());
          }
        };
    try (var executor = executor(directory, ROOMY_BYTES)) {
      decode(executor, "a");

      assertThat(damaged).isTrue();
      assertThat(executor.work.decoded()).isEmptyDirectory();
      assertThat(isReadDecoded(executor, "a")).isFalse();
    }
  }

  @Test
  void aPreparedLookUpDoesNotKeepItsTable() throws Exception {
    try (var executor = executor(directory, ROOMY_BYTES)) {
      decode(executor, "a");
      StagePlan lookUp = over("a", "SELECT t0.c0 FROM \"input\" AS t0 WHERE t0.c0 = 7");
      for (int run = 0; run <= PreparedLookUps.PLAIN_RUNS; run++) {
        assertThat(answer(executor, lookUp)).isEqualTo("[[7]]");
      }

      assertThat(executor.decoded.clear()).isTrue();

      assertThat(loadedBytes(executor)).isZero();
      assertThat(answer(executor, lookUp)).isEqualTo("[[7]]");
    }
  }

  @Test
  void anErrorIsThatOfTheFilesAndLeavesTheTable() throws Exception {
    try (var executor = executor(directory, ROOMY_BYTES)) {
      StagePlan wrong = over("a", "SELECT c1::INT FROM input");
      Failure ofFiles = executor.fail(wrong, nextJob());
      decode(executor, "a");

      assertThat(executor.fail(wrong, nextJob())).isEqualTo(ofFiles);
      assertThat(isReadDecoded(executor, "a")).isTrue();
    }
  }

  @Test
  void aTableOutlivesAFatalErrorOfDuckDb() throws Exception {
    try (var executor = executor(directory, ROOMY_BYTES)) {
      decode(executor, "a");
      assertThat(isReadDecoded(executor, "a")).isTrue();

      executor.engine.replace(executor.engine.instance());

      assertThat(isReadDecoded(executor, "a")).isTrue();
    }
  }

  @Test
  void theCatalogueDoesNotShowATable() throws Exception {
    try (var executor = executor(directory, ROOMY_BYTES)) {
      decode(executor, "a");
      assertThat(isReadDecoded(executor, "a")).isTrue();
      String name = String.valueOf(onlyTable(executor).getFileName());

      for (String list :
          List.of(
              "duckdb_databases",
              "duckdb_schemas",
              "duckdb_tables",
              "duckdb_columns",
              "pragma_database_size")) {
        String sql =
            "SELECT count(*) FROM %s() t WHERE contains(t::VARCHAR, '%s')".formatted(list, name);
        assertThat(answer(executor, Plans.result(sql))).as(list).isEqualTo("[[0]]");
      }
      assertThat(executor.fail(Plans.result("FROM decoded"), nextJob()).message())
          .doesNotContain(name);
    }
  }

  @Test
  void aTableMakesRoomOnceItIsNotReadAndGoesInTheEnd() throws Exception {
    try (var executor = executor(directory, ONE_TABLE_BYTES)) {
      decode(executor, "a");
      decode(executor, "b");
      assertThat(isReadDecoded(executor, "a")).isTrue();
      Path first = onlyTable(executor);

      clockMs.addAndGet(DecodedTables.RECENT_MS);
      decode(executor, "b");
      assertThat(isReadDecoded(executor, "b")).isTrue();
      executor.decoded.sweep();
      assertThat(onlyTable(executor)).isNotEqualTo(first);

      clockMs.addAndGet(DecodedTables.UNUSED_MS_MAX);
      executor.decoded.sweep();
      assertThat(executor.work.decoded()).isEmptyDirectory();
      assertThat(loadedBytes(executor)).isZero();
    }
  }

  @Test
  void aTableThatOutgrowsTheCacheIsGivenUp() throws Exception {
    assertThat(data.resolve("dense").toFile().length()).isLessThan(ONE_TABLE_BYTES);
    try (var executor = executor(directory, ONE_TABLE_BYTES)) {
      decode(executor, "dense");

      assertThat(executor.work.decoded()).isEmptyDirectory();
    }
  }

  @Test
  void aFullDiskFailsOnlyTheDecoderAndATaskGetsItsSpace() throws Exception {
    try (var disk = SmallDisk.mount(directory.resolve("disk"), 6);
        var executor = executor(disk.path(), ROOMY_BYTES)) {
      decode(executor, "a");
      decode(executor, "b");
      assertThat(isReadDecoded(executor, "a")).isTrue();
      assertThat(onlyTable(executor)).exists();
      StagePlan shuffle =
          Plans.stage(0, 1, "FROM input", Plans.oneOutput(), over("a", SUM).inputs().getFirst());

      assertThat(executor.succeed(shuffle, nextJob()).rows()).isEqualTo(100_000);
      assertThat(executor.work.decoded()).isEmptyDirectory();
    }
  }
}
