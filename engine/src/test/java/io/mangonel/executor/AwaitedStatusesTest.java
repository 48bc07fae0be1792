package io.mangonel.executor;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskStatus;
import io.mangonel.executor.task.Plans;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A status is carried either by its launch's response or by a call, and only to its recipient. */
class AwaitedStatusesTest {
  private static final Incarnation OWNER = new Incarnation("owner");
  private static final TaskAttemptId ID = Plans.id("j", 0, 0);
  private static final TaskUpdate UPDATE =
      new TaskUpdate(
          new TaskStatus(
              ID,
              new ExecutorId("e"),
              new Incarnation("e-1"),
              List.of(),
              new TaskOutcome.Failed(new Failure.UserError("wrong"))),
          null);

  private final AwaitedStatuses statuses = new AwaitedStatuses();

  @Test
  void aStatusAheadOfTheWaitIsTakenOnce() {
    var wait = statuses.open(OWNER, ID);

    assertThat(statuses.deliver(OWNER, UPDATE)).isTrue();
    assertThat(statuses.deliver(OWNER, UPDATE)).isFalse();
    wait.end();
    assertThat(wait.take(0).join()).contains(UPDATE);
  }

  @Test
  void aStatusAfterTheWaitNeedsACall() {
    assertThat(statuses.open(OWNER, ID).take(1).join()).isEmpty();
    assertThat(statuses.deliver(OWNER, UPDATE)).isFalse();
  }

  @Test
  void aLaunchThatFailedTakesNoStatus() {
    statuses.open(OWNER, ID).end();

    assertThat(statuses.deliver(OWNER, UPDATE)).isFalse();
  }

  @Test
  void theEndOfALaunchLeavesTheWaitOfItsRepetition() {
    var first = statuses.open(OWNER, ID);
    var repeated = statuses.open(OWNER, ID);
    first.end();

    assertThat(statuses.deliver(OWNER, UPDATE)).isTrue();
    assertThat(repeated.take(0).join()).contains(UPDATE);
  }

  @Test
  void theStatusOfAnAdoptedJobDoesNotGoToItsFormerOwner() {
    var wait = statuses.open(OWNER, ID);

    assertThat(statuses.deliver(new Incarnation("next"), UPDATE)).isFalse();
    assertThat(wait.take(0).join()).isEmpty();
  }
}
