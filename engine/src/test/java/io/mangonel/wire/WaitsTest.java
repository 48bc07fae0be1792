package io.mangonel.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class WaitsTest {
  private static final long LONG_MS = 60_000;

  @Test
  void givesWhatComes() throws Exception {
    assertThat(Waits.get(CompletableFuture.completedFuture("here"), LONG_MS)).isEqualTo("here");
    var later = new CompletableFuture<String>();
    Thread.ofVirtual().start(() -> later.complete("later"));
    assertThat(Waits.get(later, LONG_MS)).isEqualTo("later");
  }

  @Test
  void endsWhenNothingComesAndLeavesTheAnswerToOthers() {
    var never = new CompletableFuture<String>();
    assertThatThrownBy(() -> Waits.get(never, 1)).isInstanceOf(TimeoutException.class);
    assertThat(never).isNotDone();
  }

  @Test
  void anAnswerThatDoesNotComeIsReplaced() {
    assertThat(Waits.orElse(new CompletableFuture<>(), 1, "late").join()).isEqualTo("late");
    var later = new CompletableFuture<String>();
    var bounded = Waits.orElse(later, LONG_MS, "late");
    later.complete("here");
    assertThat(bounded.join()).isEqualTo("here");
  }

  @Test
  void tellsHowItFailed() {
    var failed = new CompletableFuture<String>();
    Thread.ofVirtual().start(() -> failed.completeExceptionally(new TimeoutException("its own")));
    assertThatThrownBy(() -> Waits.get(failed, LONG_MS))
        .isInstanceOf(ExecutionException.class)
        .hasRootCauseMessage("its own");
    var cancelled = new CompletableFuture<String>();
    Thread.ofVirtual().start(() -> cancelled.cancel(false));
    assertThatThrownBy(() -> Waits.get(cancelled, LONG_MS))
        .isInstanceOf(CancellationException.class);
  }
}
