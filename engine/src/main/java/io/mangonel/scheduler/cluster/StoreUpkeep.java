package io.mangonel.scheduler.cluster;

import io.mangonel.core.owner.Effect;
import io.mangonel.core.owner.Event;
import io.mangonel.core.task.Incarnation;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.scheduler.store.StoreSweep;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateException;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a shared store small (rule D10). It measures and compacts the store, and trims it when the
 * core asks. It has its own thread, because making space may take minutes.
 */
public final class StoreUpkeep implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreUpkeep.class);

  private final StateBackend backend;
  private final Incarnation self;
  private final Members members;
  private final StoreSweep sweep;
  private final EventQueue events;
  private final Consumer<Throwable> onFatal;
  private final AtomicBoolean trimming = new AtomicBoolean();
  private final ScheduledExecutorService thread = thread("scheduler-store");

  /** Measuring has a second thread, because it must go on while space is made. */
  private final ScheduledExecutorService measuring = thread("scheduler-store-size");

  private volatile Optional<StateBackend.Space> space = Optional.empty();

  /**
   * @param onFatal receives unexpected errors
   */
  public StoreUpkeep(
      StateBackend backend,
      Incarnation self,
      Members members,
      StoreSweep sweep,
      EventQueue events,
      Consumer<Throwable> onFatal) {
    this.backend = backend;
    this.self = self;
    this.members = members;
    this.sweep = sweep;
    this.events = events;
    this.onFatal = onFatal;
  }

  private static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(
        Thread.ofPlatform().name(name).daemon().factory());
  }

  public void start() {
    every(measuring, ShellLimits.STORE_MEASURE_MS, this::measure);
    every(thread, ShellLimits.COMPACT_MS, this::compact);
  }

  private void every(ScheduledExecutorService on, long periodMs, Runnable work) {
    var _ =
        on.scheduleWithFixedDelay(() -> guarded(work), periodMs, periodMs, TimeUnit.MILLISECONDS);
  }

  private void guarded(Runnable work) {
    try {
      work.run();
    } catch (StateException e) {
      LOG.warn("the store is not looked after now: {}", e.getMessage());
    } catch (RuntimeException | Error bug) {
      if (!thread.isShutdown()) { // Otherwise the error comes from closing the store.
        onFatal.accept(bug);
      }
    }
  }

  private void measure() {
    Optional<StateBackend.Space> now = backend.space();
    space = now;
    now.ifPresent(found ->
        events.put(
            new Event.StoreMeasured(found.usedBytes(), found.quotaBytes(), found.takesNothing())));
  }

  /** Returns the last measurement, or nothing if measuring failed. */
  public Optional<StateBackend.Space> space() {
    return space;
  }

  private void compact() {
    if (members.isFirst(self)) {
      backend.compact();
    }
  }

  /**
   * Starts trimming without blocking. A request during a trim is dropped, and the core repeats it.
   */
  public void trim(Effect.TrimStore trim) {
    if (trimming.getAndSet(true)) {
      return;
    }
    try {
      thread.execute(() -> {
        guarded(() -> trimNow(trim));
        trimming.set(false);
      });
    } catch (RejectedExecutionException e) {
      LOG.debug("closing: nothing is trimmed any more");
    }
  }

  /**
   * Old revisions take most of the space and are compacted in a second or two; finding keys to
   * delete takes longer. A full store is defragmented only rarely, so keys are deleted before that.
   */
  private void trimNow(Effect.TrimStore trim) {
    LOG.warn("the store has little space left: {}", space);
    if (trim.first() && space.filter(StateBackend.Space::takesNothing).isEmpty()) {
      backend.reclaim();
      measure();
    }
    sweep.runPressed();
    if (trim.first()) {
      backend.reclaim();
    }
    measure();
  }

  @Override
  public void close() {
    thread.shutdownNow();
    measuring.shutdownNow();
  }
}
