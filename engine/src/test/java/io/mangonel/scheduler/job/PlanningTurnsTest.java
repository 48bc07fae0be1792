package io.mangonel.scheduler.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PlanningTurnsTest {
  @Test
  void aUserWaitsOnlyForTheirOwnStatements() throws InterruptedException {
    var turns = new PlanningTurns();
    for (int i = 0; i < PlanningTurns.AT_ONCE_MAX; i++) {
      assertThat(turns.begin("ann", 0)).isTrue();
    }
    assertThat(turns.begin("ann", 1)).isFalse();
    assertThat(turns.begin("bob", 0)).isTrue();
    Thread.startVirtualThread(() -> turns.end("ann"));
    assertThat(turns.begin("ann", 60_000)).isTrue();
  }
}
