package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.core.task.Failure;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.input.CopyCache;
import io.mangonel.input.FilePin;
import io.mangonel.input.RowSyntax;
import io.mangonel.objectstore.ObjectStores;
import io.mangonel.planner.stage.FilePlaces;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.stage.StageInput.FileSlice;
import io.mangonel.planner.stage.StageInput.RowRange;
import io.mangonel.planner.stage.StageInput.Scan;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskSql;
import io.mangonel.planner.stage.TextDivision;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A task takes from decoded tables what they have of its text, and parses the rest. */
class DecodedPartsTest {
  private static final int FILES = 40;

  /** These take the decoder two calls. */
  private static final int LED_FILES = 105;

  private static final String LED = ", leading_files = 'mangonel file'";
  private static final int BLOCK_BYTES = 1 << 10;
  private static final List<Column> COLUMNS =
      List.of(new Column("n", "BIGINT"), new Column("t", "VARCHAR"));
  private static final String DIALECT =
      ", auto_detect = false, header = true, columns = {n: 'BIGINT', t: 'VARCHAR'}";
  private static final String NUMBERS = "SELECT n FROM input";

  @TempDir static Path data;
  private TaskHarness executor;
  private TaskHarness parser;
  private int jobs;

  @BeforeAll
  static void writeFiles() throws IOException {
    for (int file = 0; file < LED_FILES; file++) {
      write("led" + file + ".csv", file * 10, 10, "");
    }
    for (int file = 0; file < FILES; file++) {
      write(file + ".csv", file * 10, file % 9 == 8 ? 0 : 10, "");
    }
    for (int file = 0; file < 10; file++) {
      write("long" + file + ".csv", file * 100_000, 100_000, "");
    }
    write("open.csv", 0, 30_000, "1,\"never closed\n2,b\n");
    write("changing.csv", 0, 2, "");
    write("blocks.csv", 0, 2_000, "");
    awaitSettled("blocks.csv");
  }

  private static void write(String name, int first, int rows, String end) throws IOException {
    Files.writeString(
        data.resolve(name),
        IntStream.range(first, first + rows)
            .mapToObj(n -> n + ",\"a,b\"\n")
            .collect(Collectors.joining("", "n,t\n", end)));
  }

  private static void awaitSettled(String name) {
    await().until(() -> FileVersion.settled(path(name)).isPresent());
  }

  private static String path(String name) throws IOException {
    return data.toRealPath().resolve(name).toString();
  }

  @BeforeEach
  void start(@TempDir Path one, @TempDir Path other) throws Exception {
    executor = executor(one, 1L << 30);
    parser = executor(other, 0);
  }

  private static TaskHarness executor(Path place, long decodedBytes) throws Exception {
    Files.createSymbolicLink(place.resolve("data"), data);
    return new TaskHarness(place, 4, 1L << 30, 0, TaskLimits.DEFAULTS, decodedBytes, () -> 0);
  }

  @AfterEach
  void stop() throws Exception {
    executor.close();
    parser.close();
  }

  private TaskAttemptId nextJob() {
    return Plans.id("j" + jobs++, 0, 0);
  }

  private static Scan scan(String options, Stream<String> names) throws IOException {
    List<FilePin> files = new ArrayList<>();
    for (String name : names.toList()) {
      File file = new File(path(name));
      files.add(new FilePin.Fixed(file.getPath(), file.length(), file.lastModified()));
    }
    return new Scan(
        "input",
        "read_csv",
        options,
        COLUMNS,
        List.of(files.stream().map(file -> new FileSlice(file.path(), null)).toList()),
        files,
        null);
  }

  private static Scan numbered(IntStream files) throws IOException {
    return scan(DIALECT, files.mapToObj(file -> file + ".csv"));
  }

  /** Has all parts of a scan decoded, as after long tasks of two jobs. */
  private void decode(Scan scan) {
    var copies = new CopyCache(executor.work.copies(), 1L << 30, ObjectStores.none());
    TextShare share = TextShare.of(scan, 0, List.of()).orElseThrow();
    awaitDecoder();
    for (int job = 0; job < 2; job++) {
      executor.decoded.parsed(
          share,
          share.parts(),
          new TextDemand.Reader(nextJob().job(), System.nanoTime(), copies, List.of()),
          TimeUnit.HOURS.toNanos(1));
    }
    awaitDecoder();
  }

  private void awaitDecoder() {
    await().atMost(Duration.ofMinutes(3)).until(() -> executor.decoded.usage().pending() == 0);
  }

  /**
   * Compares a task's rows and their order with those of the files, and returns its reads of
   * tables.
   */
  private long tableReads(String sql, Scan scan) throws IOException {
    long reads = executor.decoded.usage().reads();
    StagePlan plan = Plans.result(sql, scan);
    assertThat(executor.answer(plan, nextJob()))
        .as("%s", scan.splits())
        .isEqualTo(parser.answer(plan, nextJob()));
    return executor.decoded.usage().reads() - reads;
  }

  @Test
  void aGlobThatHasGrownKeepsItsTable() throws Exception {
    decode(numbered(IntStream.range(5, 20)));
    assertThat(tableReads(NUMBERS, numbered(IntStream.range(0, 25)))).isOne();
  }

  /** Another task may cause that while this one fetches its other inputs. */
  @Test
  void aTaskParsesItsTextIfDuckDbIsReplacedAheadOfItsStatement() throws Exception {
    Scan scan = numbered(IntStream.range(0, 5));
    decode(scan);
    var copies = new CopyCache(executor.work.copies(), 1L << 30, ObjectStores.none());
    var reader = new TextDemand.Reader(nextJob().job(), System.nanoTime(), copies, List.of());
    StagePlan plan = Plans.result(NUMBERS, scan);
    try (var reads = new DecodedReads(executor.decoded, plan, reader)) {
      StagePlan rest = reads.withoutDecodedText(plan, 0);
      String select = TaskSql.select(rest, 0, Map.of(), reads.into(FilePlaces.IN_PLACE));
      executor.engine.replace(executor.engine.instance());

      Failure failure = executor.fail(Plans.result(select), nextJob());

      assertThat(failure).isInstanceOf(Failure.UserError.class);
      assertThat(reads.turnToFiles(failure)).isTrue();
    }
    assertThat(tableReads(NUMBERS, scan)).isOne();
  }

  @Test
  void aGlobThatGrowsWithEachJobIsDecoded() throws Exception {
    int files = 10;
    while (tableReads(NUMBERS, numbered(IntStream.range(0, files++))) == 0) {
      awaitDecoder();
      assertThat(files).isLessThan(FILES);
    }
  }

  @Test
  void textIsDecodedEvenIfEachOfItsTasksIsCancelled() throws Exception {
    Scan scan = numbered(IntStream.of(1));
    StagePlan endless =
        Plans.result("SELECT sum(n * i) FROM input, range(1000000000000) r(i)", scan);
    for (int job = 0; job < 2; job++) {
      var stop = new TaskStop();
      var outcome = executor.start(endless, nextJob(), stop);
      await().until(() -> stop.runsMs() > 100);
      stop.stop(new Failure.Killed("it starts again in stages"));
      assertThat(outcome.get()).isInstanceOf(TaskOutcome.Failed.class);
    }
    awaitDecoder();
    assertThat(tableReads(NUMBERS, scan)).isOne();
  }

  @Test
  void anyListOfFilesAndRangesOfRowsKeepsItsOrder() throws Exception {
    decode(numbered(IntStream.range(0, 20)));
    decode(numbered(IntStream.range(5, 15).map(half -> 2 * half)));
    var random = new Random(1);
    long reads = 0;
    for (int round = 0; round < 40; round++) {
      IntStream files = random.ints(1 + random.nextInt(30), 0, FILES);
      Scan scan = numbered(round % 2 == 0 ? files : files.sorted().distinct());
      List<FileSlice> slices = new ArrayList<>(scan.splits().getFirst());
      int cut = random.nextInt(slices.size());
      slices.set(
          cut,
          new FileSlice(
              slices.get(cut).path(), new RowRange(2, random.nextBoolean() ? 5 : RowRange.NO_END)));
      reads += tableReads(NUMBERS, scan.withSplits(List.of(slices), null));
    }
    assertThat(reads).isGreaterThan(40);
  }

  @Test
  void filesWithGapsKeepTheirOrderOnSeveralThreads() throws Exception {
    decode(scan(DIALECT, IntStream.range(0, 10).mapToObj(file -> "long" + file + ".csv")));
    Scan some = scan(DIALECT, Stream.of(0, 2, 3, 5, 7, 9).map(file -> "long" + file + ".csv"));
    for (int offset = 70_000; offset < 600_000; offset += 100_000) {
      assertThat(tableReads(NUMBERS + " LIMIT 1 OFFSET " + offset, some)).isOne();
    }
  }

  @Test
  void filesBehindLeadingOnesKeepTheirNumbersFromCallToCall() throws Exception {
    Scan all = scan(LED, IntStream.range(0, LED_FILES).mapToObj(file -> "led" + file + ".csv"));
    decode(all);
    assertThat(
            tableReads(
                NUMBERS, all.withSplits(List.of(all.splits().getFirst().subList(97, 103)), null)))
        .isOne();
  }

  @Test
  void anyRangeOfBlocksHasItsRows() throws Exception {
    decode(blocks(3, 9));
    decode(blocks(12, 99));
    assertThat(tableReads(NUMBERS, blocks(0, 99))).isEqualTo(2);
    for (int first = 0; first < 20; first++) {
      assertThat(tableReads(NUMBERS, blocks(first, first + 4))).isPositive();
    }
  }

  private static Scan blocks(long from, long to) throws IOException {
    Scan scan = scan("", Stream.of("blocks.csv"));
    FilePin file = scan.files().getFirst();
    var range = new RowRange(from * BLOCK_BYTES, Math.min(file.bytes(), to * BLOCK_BYTES) - 1);
    return scan.withSplits(
        List.of(List.of(new FileSlice(file.path(), range))),
        new TextDivision(DIALECT, new RowSyntax(false, ',', '"', '"', 1), BLOCK_BYTES));
  }

  @Test
  void manySmallSpansAreMergedIntoOneTable() throws Exception {
    decode(numbered(IntStream.range(0, FILES / 2).map(half -> 2 * half)));
    Scan all = numbered(IntStream.range(0, FILES));
    assertThat(tableReads(NUMBERS, all)).isOne();
    await().atMost(Duration.ofMinutes(3)).until(() -> tableReads(NUMBERS, all) == 3);
  }

  @Test
  void aChangeThatKeepsSizeTimeAndInodeIsSeen() throws Exception {
    Scan scan = scan(DIALECT, Stream.of("changing.csv"));
    decode(scan);
    assertThat(tableReads(NUMBERS, scan)).isOne();
    FileTime modified = Files.getLastModifiedTime(data.resolve("changing.csv"));
    write("changing.csv", 5, 2, "");
    Files.setLastModifiedTime(data.resolve("changing.csv"), modified);
    assertThat(tableReads(NUMBERS, scan)).isZero();
    awaitSettled("changing.csv");
    assertThat(tableReads(NUMBERS, scan)).isZero();
  }

  @Test
  void anotherTimeZoneGetsAnotherTable() throws Exception {
    Scan scan = numbered(IntStream.of(1));
    decode(scan);
    assertThat(
            executor.decoded.hold(
                TextShare.of(scan, 0, List.of("SET TimeZone = 'Asia/Tokyo'")).orElseThrow()))
        .containsExactly(new TextShare.Span(0, 1, null));
    assertThat(tableReads(NUMBERS, scan)).isOne();
  }

  @Test
  void aDamagedTableCostsNoAnswer() throws Exception {
    Scan scan = scan(DIALECT, Stream.of("long0.csv"));
    decode(scan);
    executor.engine.replace(executor.engine.instance()); // It forgets the table's blocks.
    try (var tables = Files.list(executor.work.decoded());
        var table = FileChannel.open(tables.findFirst().orElseThrow(), StandardOpenOption.WRITE)) {
      table.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), table.size() - 100);
    }
    assertThat(tableReads("SELECT sum(hash(n, t))::VARCHAR FROM input", scan)).isZero();
    assertThat(executor.work.decoded()).isEmptyDirectory();
  }

  @Test
  void anErrorIsThatOfTheFilesAndLeavesTheTable() throws Exception {
    Scan scan = numbered(IntStream.of(1, 2));
    decode(scan);
    StagePlan wrong = Plans.result("SELECT t::INT FROM input", scan);
    assertThat(executor.fail(wrong, nextJob())).isEqualTo(parser.fail(wrong, nextJob()));
    assertThat(tableReads(NUMBERS, scan)).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {DIALECT, LED})
  void noTableHidesAQuoteThatIsNeverClosed(String options) throws Exception {
    Scan all =
        scan(
            options,
            Stream.concat(
                Stream.of("open.csv"),
                IntStream.range(0, LED_FILES).mapToObj(file -> "led" + file + ".csv")));
    decode(all);
    assertThat(executor.work.decoded()).isEmptyDirectory();
    decode(all.withSplits(List.of(all.splits().getFirst().subList(1, 3)), null));
    assertThat(executor.work.decoded()).isNotEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ignore_errors = true",
        "force_not_null = ['t']",
        "nullstr = current_date::VARCHAR",
        "nullstr = getvariable('x')"
      })
  void rowsThatDependOnTheStatementGetNoTable(String option) throws Exception {
    assertThat(TextShare.of(scan(DIALECT + ", " + option, Stream.of("1.csv")), 0, List.of()))
        .isEmpty();
  }
}
