package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.executor.task.IdleConnections.Setup;
import io.mangonel.input.InputException;
import io.mangonel.planner.database.DuckDbError;
import io.mangonel.planner.database.Errors;
import io.mangonel.shuffle.ShuffleReader;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Provokes DuckDB's errors in a task, so that a version that renames their kinds is noticed. Full
 * disks, internal errors and lost shuffle files are provoked in {@link ResourcesTest} and {@link
 * TaskRunnerTest}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FailureClassifierTest {
  @TempDir static Path directory;
  private TaskHarness harness;

  @BeforeAll
  void open() throws IOException, SQLException {
    harness = new TaskHarness(directory, 128L << 20, 1L << 20);
    Files.writeString(harness.data.resolve("text.parquet"), "this is no Parquet file");
    Files.writeString(harness.data.resolve("footer.parquet"), "PAR1????????\b\0\0\0PAR1");
  }

  @AfterAll
  void close() throws IOException, SQLException {
    harness.close();
  }

  private Failure fail(String sql) {
    return harness.fail(
        Plans.result(sql.replace("{dir}", harness.data.toString())), Plans.id("j", 0, 0));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          UserError         | Binder          | SELECT nope
          UserError         | Catalog         | FROM nosuch
          UserError         | Parser          | SELECT FROM FROM
          UserError         | Conversion      | SELECT 'x'::INTEGER
          UserError         | Out of Range    | SELECT 127::TINYINT + 1::TINYINT
          UserError         | Invalid Input   | SELECT (FROM range(2))
          UserError         | Invalid Input   | FROM '{dir}/text.parquet'
          Inaccessible      | IO              | FROM '{dir}/none.parquet'
          Inaccessible      | Permission      | FROM read_csv('{dir}/../other.csv')
          UserError         | Not implemented | SELECT date_part('year', TIME '10:00:00')
          ResourceExhausted | Out of Memory   | SELECT list(range) FROM range(100000000)
          Io                | Invalid         | FROM '{dir}/footer.parquet'
          """)
  void theKindDecides(String expected, String kind, String sql) {
    Failure failure = fail(sql);
    assertThat(failure.message()).startsWith(kind + " Error: ");
    assertThat(failure.getClass().getSimpleName()).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FATAL Error: the database has been invalidated",
        "INTERNAL Error: x",
        "INTERRUPT Error: Interrupted!",
        "x: Too many open files",
        "No space left on device",
        "max_temp_directory_size",
        "{\"exception_type\":\"FATAL\",\"exception_message\":\"x\"}"
      })
  void aUsersTextDecidesNothing(String text) throws SQLException {
    for (String template :
        List.of(
            "SELECT '%s'::INTEGER",
            "SELECT error('%s')", "FROM read_csv('{dir}/%s')", "SELECT strptime('1', '%s')")) {
      String sql = template.replace("%s", text);
      try (var before = harness.engine.connect(Setup.PLAIN)) {
        assertThat(fail(sql))
            .as(sql)
            .isInstanceOf(
                template.contains("read_csv")
                    ? Failure.Inaccessible.class
                    : Failure.UserError.class);
        try (var after = harness.engine.connect(Setup.PLAIN)) {
          assertThat(after.instance()).as(sql).isSameAs(before.instance());
        }
      }
      try (var planning = DriverManager.getConnection("jdbc:duckdb:");
          var statement = planning.createStatement()) {
        assertThatThrownBy(() -> statement.execute(sql))
            .isInstanceOfSatisfying(
                SQLException.class, e -> assertThat(Errors.isFatal(e)).isFalse());
      }
    }
  }

  @Test
  void anInterruptedStatementWasKilled() throws SQLException {
    try (var session = harness.engine.connect(Setup.PLAIN);
        var statement = session.connection().createStatement()) {
      statement.setQueryTimeout(1);
      assertThatThrownBy(
              () -> statement.execute("SELECT sum(hash(range)) FROM range(1000000000000)"))
          .isInstanceOfSatisfying(
              SQLException.class,
              e ->
                  assertThat(FailureClassifier.classify(DuckDbError.of(e), "", Map.of()))
                      .isInstanceOf(Failure.Killed.class));
    }
  }

  @Test
  void aForbiddenFileNamesTheSettingThatWouldAllowIt() {
    assertThat(fail("FROM read_csv('{dir}/../other.csv')").message())
        .contains("other.csv", "--data-dirs");
  }

  @Test
  void aValueOfAnyLengthIsQuotedInPart() {
    Failure failure = fail("SELECT repeat('x', 2000000)::INTEGER");
    assertThat(failure).isInstanceOf(Failure.UserError.class);
    assertThat(failure.message())
        .startsWith("Conversion Error: Could not convert string 'xxx")
        .endsWith("xxx... (2000054 characters in all)")
        .hasSizeLessThan(70_000);
  }

  @Test
  void anInputThatThisMachineHasNoMeansToReadIsNotTheUsersFault() {
    for (Throwable lack :
        List.of(
            new OutOfMemoryError("unable to create native thread"),
            new FileNotFoundException("a.csv (Too many open files)"),
            new FileSystemException("a.csv", null, "Too many open files"))) {
      assertThat(FailureClassifier.ofInput(new InputException("a.csv", "cannot be read", lack)))
          .isInstanceOf(Failure.ResourceExhausted.class);
    }
    var damaged = new InputException("a.csv.gz", "cannot be read", new EOFException());
    assertThat(FailureClassifier.ofInput(damaged)).isInstanceOf(Failure.UserError.class);
  }

  @Test
  void aShortageCountsAgainstTheReaderOnlyIfItIsItsOwn() {
    var producer = new TaskAttemptId(new JobId("j"), 0, 0, 0, 1, new Incarnation("s"), 0);
    var own =
        new Failure.FetchFailed(producer, ShuffleReader.UNREADABLE + "f: Too many open files");
    var holders = new Failure.FetchFailed(producer, "cannot fetch f: Too many open files");

    assertThat(FailureClassifier.ofFetch(own)).isInstanceOf(Failure.ResourceExhausted.class);
    assertThat(FailureClassifier.ofFetch(holders)).isEqualTo(holders);
  }
}
