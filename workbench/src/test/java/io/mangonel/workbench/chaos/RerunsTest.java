package io.mangonel.workbench.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which attempts in the executors' logs are findings of a chaos run. */
class RerunsTest {
  private static final String LINE =
      "2026-11-30T00:00:0%d.000 INFO  [task] TaskThreads: task %s@1:s %s";

  @TempDir Path directory;

  private Path log(String attempt, int second) throws IOException {

    return Files.write(
        directory.resolve(second + ".log"),
        List.of(
            LINE.formatted(second, attempt, "starts"),
            LINE.formatted(second + 1, attempt, "succeeded with 3 rows")));
  }

  private Reruns inTurn(String first, String second) throws IOException {
    return Reruns.count(
        Map.of("one", List.of(log(first, 1)), "other", List.of(log(second, 3))),
        List.of(),
        List.of());
  }

  /** An executor that stood still starts a task whose job was divided meanwhile (rule D17). */
  @ParameterizedTest
  @CsvSource({"j/0.100/0.1, j/0.0/0.0", "j/0.0/0.0, j/0.100/0.0"})
  void eachPlanHasItsOwnTasks(String first, String second) throws IOException {
    assertThat(inTurn(first, second)).isEqualTo(new Reruns(2, 0, List.of(), 0));
  }

  @ParameterizedTest
  @CsvSource({"j/0.0/0.0, j/0.0/0.1", "j/0.100/0.0, j/0.101/0.1"})
  void aFinishedTaskOfTheSamePlanMustNotRunAgain(String first, String second) throws IOException {
    assertThat(inTurn(first, second).withoutReason())
        .singleElement()
        .asString()
        .startsWith(first + "@1:s ran on one")
        .contains("again as " + second + "@1:s on other");
  }
}
