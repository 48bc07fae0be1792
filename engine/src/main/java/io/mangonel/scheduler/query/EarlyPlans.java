package io.mangonel.scheduler.query;

import io.mangonel.catalog.Meanings.Meaning;
import io.mangonel.planner.pivot.OpenPivot;
import io.mangonel.planner.pivot.OpenVariable;
import io.mangonel.scheduler.job.Planning;
import io.mangonel.scheduler.job.Planning.ClusterSize;
import io.mangonel.state.StateException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Function;

/**
 * Plans statements while a shared store is asked what their names mean: with what they meant last,
 * which counts if it is what they mean now. The answer takes about as long as the plan.
 */
final class EarlyPlans {
  private final Planning planning;
  private final boolean shared;
  private final CatalogStatements catalog;

  EarlyPlans(Planning planning, boolean shared, CatalogStatements catalog) {
    this.planning = planning;
    this.shared = shared;
    this.catalog = catalog;
  }

  /**
   * A plan that counts.
   *
   * @param size of the cluster it was made for
   */
  record Early(Planning.Statement asked, ClusterSize size, Planning.Outcome outcome) {}

  /**
   * Plans a statement while the store is asked for its definitions. The result is empty if that
   * gains nothing or the definitions have changed; the caller then plans as usual.
   *
   * @param asked the statement as it runs, by what its names mean
   */
  Optional<Early> of(
      StatementRequest statement, Function<Meaning, Answer<Planning.Statement>> asked) {
    // A repeated statement mostly has a job already, and needs no plan.
    boolean again = statement.idempotencyKey() != null && !statement.firstSend();
    // Planning these may start a job, which must not run by rights that are out of date.
    if (!shared
        || statement.suspect()
        || again
        || OpenPivot.mayBeIn(statement.sql())
        || OpenVariable.mayBe(statement.sql())) {
      return Optional.empty();
    }
    Optional<Meaning> before = catalog.meaningBefore(statement);
    Optional<ClusterSize> size = planning.clusterSize().filter(now -> now.executors() > 0);
    if (before.isEmpty()
        || size.isEmpty()
        || !(asked.apply(before.get()) instanceof Answer.Ok<Planning.Statement>(var guessed))) {
      return Optional.empty();
    }
    var now = new FutureTask<>(() -> catalog.meaning(statement));
    Thread.ofVirtual().name("meaning").start(now);
    Planning.Outcome outcome = planning.plan(guessed, size.get());
    return answer(now)
        .filter(before.get()::equals)
        .map(_ -> new Early(guessed, size.get(), outcome));
  }

  /** Waits for the store's answer. The result is empty if this call is interrupted. */
  private static Optional<Meaning> answer(FutureTask<Meaning> now) {
    try {
      return Optional.of(now.get());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof StateException unanswered
          ? unanswered
          : new IllegalStateException("the catalogue cannot be read", e.getCause());
    }
  }
}
