package io.mangonel.scheduler.cluster;

import com.google.common.util.concurrent.Uninterruptibles;
import io.mangonel.core.owner.Effect;
import io.mangonel.core.owner.Event;
import io.mangonel.core.task.Incarnation;
import io.mangonel.scheduler.insight.SchedulerMetrics;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.state.StateException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs the {@link Takeovers} that the core asks for, several at once on their own threads. */
public final class Claims implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Claims.class);

  private final Takeovers takeovers;
  private final EventQueue events;
  private final Clock clock;
  private final Consumer<StoredState.Claimable> loaded;
  private final Consumer<Throwable> onFatal;
  private final SchedulerMetrics metrics;
  private final Set<Incarnation> counted = ConcurrentHashMap.newKeySet();
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          ShellLimits.CLAIMS_AT_ONCE,
          ShellLimits.CLAIMS_AT_ONCE,
          0,
          TimeUnit.MILLISECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("scheduler-claims-", 0).factory());

  /**
   * @param loaded receives each claimed job before the core does
   * @param onFatal receives unexpected errors
   */
  public Claims(
      Takeovers takeovers,
      EventQueue events,
      Clock clock,
      Consumer<StoredState.Claimable> loaded,
      SchedulerMetrics metrics,
      Consumer<Throwable> onFatal) {
    this.metrics = metrics;
    this.onFatal = onFatal;
    this.clock = clock;
    this.takeovers = takeovers;
    this.events = events;
    this.loaded = loaded;
  }

  /** Starts the threads in advance, because a takeover should not wait for them. */
  public void start() {
    threads.prestartAllCoreThreads();
  }

  /** Returns at once. The outcome is {@code OrphansListed} or {@code OrphansUnreadable}. */
  public void listOrphans() {
    execute(() -> {
      try {
        events.put(new Event.OrphansListed(takeovers.orphans()));
      } catch (StateException e) {
        if (!threads.isShutdown()) {
          LOG.warn("jobs without an owner are not looked for now: {}", e.getMessage());
        }
        events.put(new Event.OrphansUnreadable());
      } catch (RuntimeException | Error bug) {
        failed(bug);
      }
    });
  }

  private void execute(Runnable work) {
    try {
      threads.execute(work);
    } catch (RejectedExecutionException e) {
      LOG.debug("closing: nothing is claimed any more");
    }
  }

  private void failed(Throwable bug) {
    if (!threads.isShutdown()) { // Otherwise the error comes from closing the store.
      onFatal.accept(bug);
    }
  }

  /**
   * Returns at once. The outcome is a {@code JobLoaded} for each claimed job, and then {@code
   * ClaimAnswered}.
   */
  public void claim(Effect.ClaimJobs claim) {
    execute(() -> {
      try {
        claimNow(claim);
      } catch (StateException e) {
        LOG.warn("jobs of {} are not claimed now: {}", claim.owner(), e.getMessage());
      } catch (RuntimeException | Error bug) {
        failed(bug);
      } finally {
        events.put(new Event.ClaimAnswered(claim.jobs()));
      }
    });
  }

  private void claimNow(Effect.ClaimJobs claim) {
    List<StoredState.Claimable> ours = takeovers.claim(claim, clock.nowMs());
    for (StoredState.Claimable claimed : ours) {
      loaded.accept(claimed);
      events.put(new Event.JobLoaded(claimed.job(), true));
    }
    if (!ours.isEmpty()) {
      metrics.claimed(ours.size());
      boolean suspected = takeovers.suspected(claim.owner());
      LOG.info(
          "took over {} jobs of scheduler {}, {}",
          ours.size(),
          claim.owner(),
          suspected ? "gone by suspicion" : "whose key is gone");
      if (counted.add(claim.owner())) {
        metrics.tookOver(suspected);
      }
    }
  }

  /** Interrupts the claims under way. It does not wait for them, because a handover calls it. */
  @Override
  public void close() {
    threads.shutdownNow();
  }

  /** Waits for the claims that {@link #close} has interrupted, and returns whether they ended. */
  public boolean awaitEnd(Duration most) {
    return Uninterruptibles.awaitTerminationUninterruptibly(threads, most);
  }
}
