package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

class TaskPausesTest {
  @Test
  void workInAPauseIsStoppedByTheNextTask() {
    var pauses = new TaskPauses();
    var work = new TaskStop();
    await().until(() -> pauses.lend(work));
    assertThat(work.reason()).isEmpty();

    pauses.taskBegan();

    assertThat(work.reason()).isPresent();
    assertThat(pauses.lend(new TaskStop())).isFalse();
    work.end();
  }
}
