package io.mangonel.scheduler.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.rights.Asker;
import io.mangonel.scheduler.job.Planning.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class PlannerThreadsTest {
  private static final Asker ANN = new Asker("ann", Asker.Standing.RESTRICTED, List.of());
  private static final Asker BOB = new Asker("bob", Asker.Standing.RESTRICTED, List.of());
  private static final Outcome DONE = new Outcome.ParameterTypes(List.of());

  @Test
  void statementsThatOutlastTheirDeadlineHoldUpOnlyTheirUser() {
    var endless = new CompletableFuture<Outcome>();
    var stuck = new AtomicInteger();
    Supplier<Outcome> step =
        () -> {
          stuck.incrementAndGet();
          return endless.join();
        };
    try (var threads = new PlannerThreads(100)) {
      try {
        await()
            .until(
                () ->
                    threads.run(ANN, "", step) instanceof Outcome.Overloaded
                        && stuck.get() == PlanningTurns.AT_ONCE_MAX);

        assertThat(threads.run(ANN, "", () -> DONE))
            .asString()
            .contains("too many of your statements");
        await().until(() -> threads.run(BOB, "", () -> DONE).equals(DONE));
      } finally {
        endless.complete(DONE);
      }
      await().until(() -> threads.run(ANN, "", () -> DONE).equals(DONE));
    }
  }
}
