package io.mangonel.executor.task;

import io.mangonel.planner.stage.EngineSettings;
import java.util.concurrent.ThreadFactory;

/**
 * Makes threads of low priority, so that long tasks do not delay scheduling, heartbeats and small
 * queries. Threads that they start, such as DuckDB's, inherit the priority.
 */
public final class BackgroundThreads implements ThreadFactory {
  @Override
  public Thread newThread(Runnable work) {
    return Thread.ofPlatform()
        .daemon()
        .stackSize(EngineSettings.STACK_BYTES)
        .unstarted(
            () -> {
              ThreadPriority.addHere(TaskLimits.TASK_NICENESS);
              work.run();
            });
  }
}
