package io.mangonel.workbench.trouble;

import static org.awaitility.Awaitility.await;

import io.mangonel.state.StateBackend;
import io.mangonel.state.StateBackend.CommitOutcome;
import io.mangonel.state.StateBackend.Lease;
import io.mangonel.state.StateBackend.Space;
import io.mangonel.state.StateException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionFactory;

/**
 * Calls that are repeated until etcd answers, as a scheduler repeats them. The store gives up on a
 * call after about two seconds, and a busy disk or an election can take longer.
 */
public final class StoreAnswers {
  private static final Duration BOUND = Duration.ofSeconds(60);

  private StoreAnswers() {}

  /** Sends a commit that is safe to repeat until its outcome is known (rule D2). */
  static CommitOutcome known(Callable<CommitOutcome> commit) {
    return patiently().until(commit, outcome -> !(outcome instanceof CommitOutcome.Unknown));
  }

  /** Returns whether the lease is alive. Any failure other than a timeout is thrown. */
  public static boolean renewed(Lease lease) {
    return patiently()
        .ignoreExceptionsMatching(
            e -> e instanceof StateException && e.toString().contains("DEADLINE_EXCEEDED"))
        .until(lease::keepAlive, _ -> true);
  }

  static Space space(StateBackend store) {
    return patiently().until(store::space, Optional::isPresent).orElseThrow();
  }

  private static ConditionFactory patiently() {
    return await().atMost(BOUND).pollDelay(Duration.ZERO);
  }
}
