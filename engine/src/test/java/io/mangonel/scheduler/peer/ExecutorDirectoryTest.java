package io.mangonel.scheduler.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.wire.HostPort;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExecutorDirectoryTest {
  private static final ExecutorId ID = new ExecutorId("e1");

  private final ExecutorDirectory directory = new ExecutorDirectory();

  private static ExecutorInfo run(int port) {
    return new ExecutorInfo(ID, new Incarnation("run-" + port), "host", port, 1, "duckdb", false);
  }

  /** A starting scheduler answers registrations while it still reads its store. */
  @Test
  void aStoredRunDoesNotReplaceOneThatHasRegistered() {
    assertThat(directory.learnUnlessTwin(run(2))).isEmpty();
    directory.learnStored(run(1));

    assertThat(directory.address(ID)).contains(new HostPort("host", 2));
  }

  /** It is refused, so its resources are never learned, and a new plan would wait for them. */
  @Test
  void anExecutorOfAnotherEngineHoldsBackNoPlan() {
    directory.learnStored(run(1));

    assertThat(directory.allKeepOrder("duckdb")).isFalse();
    assertThat(directory.allKeepOrder("newer")).isTrue();
  }

  @Test
  void aReplacedRunIsRefusedUntilItsTwinIsGivenUp() {
    assertThat(directory.learnUnlessTwin(run(1))).isEmpty();
    assertThat(directory.learnUnlessTwin(run(2))).isEmpty();
    assertThat(directory.learnUnlessTwin(run(1))).contains(run(2));
    assertThat(directory.learnUnlessTwin(run(2))).isEmpty();

    directory.retain(List.of());
    assertThat(directory.learnUnlessTwin(run(1))).isEmpty();
  }
}
