package io.mangonel.executor.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.core.Bytes;
import io.mangonel.core.agent.Recovered;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.executor.task.Plans;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is remembered from one run to the next, of attempts without a file. */
final class AttemptRecordsTest {
  private static final TaskOutput NO_FILES = new TaskOutput(List.of(), Bytes.EMPTY, 1, 8);

  @TempDir Path directory;

  private static Recovered attempt(int partition) {
    return new Recovered(Plans.id("j", 0, partition), 1, List.of(), NO_FILES);
  }

  private List<Recovered> nextRun(Recovered... writes) throws IOException {
    try (WorkDirectory work = WorkDirectory.open(directory)) {
      List<Recovered> recovered = work.records().recover();
      for (Recovered attempt : writes) {
        work.records().write(attempt);
      }
      return recovered;
    }
  }

  @Test
  void whatFollowsATornRecordIsReadLikeWhatIsBeforeIt() throws Exception {
    nextRun(attempt(0), attempt(1));
    Path log = directory.resolve("shuffle/job-j/attempts.1");
    try (FileChannel file = FileChannel.open(log, StandardOpenOption.WRITE)) {
      file.truncate(file.size() - 3);
    }
    assertThat(nextRun(attempt(2), attempt(3))).containsExactly(attempt(0));
    assertThat(nextRun()).containsExactly(attempt(0), attempt(2), attempt(3));
  }

  @Test
  void whatIsOfNoJobStays() throws Exception {
    nextRun(attempt(0));
    Path own = Files.createDirectories(directory.resolve("shuffle/thesis/draft"));

    assertThat(nextRun()).containsExactly(attempt(0));
    assertThat(own).exists();
  }

  @Test
  void aRemovedAttemptIsForgotten() throws Exception {
    nextRun(attempt(0), attempt(1));
    TaskAttemptId loser = attempt(0).id();
    try (WorkDirectory work = WorkDirectory.open(directory)) {
      work.records().remove(loser);
    }
    assertThat(nextRun()).containsExactly(attempt(1));
    try (WorkDirectory work = WorkDirectory.open(directory)) {
      work.records().remove(attempt(1).id());
    }
    assertThat(nextRun()).isEmpty();
    assertThat(directory.resolve("shuffle/job-j")).doesNotExist();
  }

  @Test
  void tasksThatEndTogetherAreAllRemembered() throws Exception {
    int count = 2_000;
    try (WorkDirectory work = WorkDirectory.open(directory)) {
      IntStream.range(0, count)
          .parallel()
          .forEach(partition -> {
            try {
              work.records().write(attempt(partition));
            } catch (IOException failed) {
              throw new AssertionError(failed);
            }
          });
    }
    assertThat(nextRun())
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, count).mapToObj(AttemptRecordsTest::attempt).toList());
  }

  /** A full disk, say: what comes later must not follow half a record. */
  @Test
  void afterAFailureTheNextRecordsGoToAnotherFile() throws Exception {
    WorkDirectory.open(directory).close();
    Files.createDirectories(directory.resolve("shuffle/job-j/attempts.1"));
    try (WorkDirectory work = WorkDirectory.open(directory)) {
      assertThatThrownBy(() -> work.records().write(attempt(0))).isInstanceOf(IOException.class);
      work.records().write(attempt(1));
    }
    assertThat(nextRun()).containsExactly(attempt(1));
  }
}
