package io.mangonel.executor.task;

import io.mangonel.planner.stage.EngineSettings;
import java.util.concurrent.ThreadFactory;

/**
 * Makes threads of low priority, so that long tasks do not delay scheduling, heartbeats and small
 * queries. Threads that they start, such as DuckDB's, inherit the priority.
 */
public final class BackgroundThreads implements ThreadFactory {
  private static final int LOWEST_NICENESS = 19;

  /** Returns threads for work that nobody waits for, which yield to long tasks as well. */
  static ThreadFactory lowest(String name) {
    return work -> thread(Thread.ofPlatform().name(name), LOWEST_NICENESS, work);
  }

  @Override
  public Thread newThread(Runnable work) {
    return thread(Thread.ofPlatform(), TaskLimits.TASK_NICENESS, work);
  }

  private static Thread thread(Thread.Builder.OfPlatform builder, int niceness, Runnable work) {
    return EngineSettings.threads(builder)
        .newThread(() -> {
          ThreadPriority.addHere(niceness);
          work.run();
        });
  }
}
