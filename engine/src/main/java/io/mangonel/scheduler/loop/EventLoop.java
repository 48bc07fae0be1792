package io.mangonel.scheduler.loop;

import io.mangonel.core.owner.Effect;
import io.mangonel.core.owner.Event;
import io.mangonel.core.owner.JobView;
import io.mangonel.core.owner.Ready;
import io.mangonel.core.owner.SchedulerCore;
import io.mangonel.core.record.Commit;
import io.mangonel.scheduler.limits.ShellLimits;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;

/**
 * The one thread that owns the scheduler's state. It takes events, steps the core with each, and
 * passes on the commit and the effects. It never waits for anything but events.
 */
public final class EventLoop implements AutoCloseable {
  private final SchedulerCore core;
  private final EventQueue queue;
  private final Consumer<Commit> committer;
  private final Consumer<Effect> effects;
  private final Clock clock;
  private final long tickMs;
  private final Thread thread;

  private static final double NANOS_PER_SECOND = 1e9;

  private final DoubleConsumer lag;

  private volatile long roundAtMs;
  private volatile boolean closed;

  /**
   * @param core a core that has loaded the stored state
   * @param lag gets the seconds that an event has waited
   * @param onFatal receives an unexpected error; the process must then exit
   */
  public EventLoop(
      SchedulerCore core,
      EventQueue queue,
      Consumer<Commit> committer,
      Consumer<Effect> effects,
      Clock clock,
      long tickMs,
      DoubleConsumer lag,
      Consumer<Throwable> onFatal) {
    this.core = core;
    this.lag = lag;
    this.queue = queue;
    this.committer = committer;
    this.effects = effects;
    this.clock = clock;
    this.tickMs = tickMs;
    this.roundAtMs = clock.nowMs();
    this.thread =
        Thread.ofPlatform()
            .name("scheduler-loop")
            .unstarted(() -> {
              try {
                run();
              } catch (Throwable fatal) {
                onFatal.accept(fatal);
              }
            });
  }

  public void start() {
    thread.start();
  }

  /** Returns the time at which the last round ended. */
  public long roundAtMs() {
    return roundAtMs;
  }

  private void run() {
    long tickAtMs = clock.nowMs();
    while (!closed) {
      List<EventQueue.Item> batch;
      try {
        batch = queue.take(tickAtMs - clock.nowMs());
      } catch (InterruptedException e) {
        break;
      }
      observeLag(batch);
      long nowMs = clock.nowMs();
      for (EventQueue.Item item : batch) {
        if (item instanceof EventQueue.Item.Step(Event event, long _)) {
          core.step(event, nowMs);
        }
      }
      if (nowMs >= tickAtMs) {
        core.step(new Event.Tick(), nowMs);
        tickAtMs = nowMs + tickMs;
      }
      perform(core.ready());
      for (EventQueue.Item item : batch) {
        if (item instanceof EventQueue.Item.Ask<?> ask) {
          ask.answer(core);
        }
      }
      roundAtMs = nowMs;
    }
    settle();
  }

  /**
   * Commits all pending changes within a bounded time, and takes no new work. Jobs that were
   * answered ahead of the store (rule D12) would otherwise be lost.
   */
  private void settle() {
    var _ = Thread.interrupted(); // It only ended the wait.
    long untilMs = clock.nowMs() + ShellLimits.SETTLE_MS;
    perform(core.remaining());
    while (!core.settled() && clock.nowMs() < untilMs) {
      List<EventQueue.Item> batch;
      try {
        batch = queue.take(untilMs - clock.nowMs());
      } catch (InterruptedException e) {
        return;
      }
      for (EventQueue.Item item : batch) {
        switch (item) {
          case EventQueue.Item.Step(Event event, long _) -> {
            if (event instanceof Event.CommitAnswered) {
              core.step(event, clock.nowMs());
            }
          }
          case EventQueue.Item.Ask<?> ask -> ask.answer(core);
        }
      }
      perform(core.remaining());
    }
  }

  /** Records the wait of the oldest event taken, which is the longest. */
  private void observeLag(List<EventQueue.Item> batch) {
    for (EventQueue.Item item : batch) {
      if (item instanceof EventQueue.Item.Step(Event _, long sinceNs)) {
        lag.accept((System.nanoTime() - sinceNs) / NANOS_PER_SECOND);
        return;
      }
    }
  }

  private void perform(Ready ready) {
    Commit commit = ready.commit();
    if (commit != null) {
      committer.accept(commit);
    }
    ready.effects().forEach(effects);
  }

  /** Returns all jobs after {@link #close} has ended the thread, or none if the thread hangs. */
  public List<JobView.Line> jobsLeft() {
    return thread.isAlive() ? List.of() : core.jobs();
  }

  /** Ends the thread once all changes are durable. Queued events are dropped. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    try {
      thread.join(ShellLimits.CLOSE_GRACE_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
