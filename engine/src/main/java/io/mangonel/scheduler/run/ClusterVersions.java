package io.mangonel.scheduler.run;

import io.mangonel.core.owner.SchedulerCore;
import io.mangonel.scheduler.cluster.Peers;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.scheduler.peer.ExecutorDirectory;
import java.time.Duration;
import java.util.List;

/**
 * Tells whether all servers know answers of several parts, and plans that replace others. A server
 * that has not connected yet is known neither to be current nor to be older. Thread-safe.
 */
final class ClusterVersions {
  private static final Duration LOOK = Duration.ofMillis(50);

  /** A server that never connects is given up well within this time. */
  private static final Duration WAIT_MAX = Duration.ofMinutes(1);

  private final Peers peers;
  private final ExecutorDirectory executors;
  private final EventQueue events;
  private final String engine;

  ClusterVersions(Peers peers, ExecutorDirectory executors, EventQueue events, String engine) {
    this.engine = engine;
    this.peers = peers;
    this.executors = executors;
    this.events = events;
  }

  boolean allAreCurrent() {
    return peers.allReadParts() && executors.allKeepOrder(engine);
  }

  boolean anyIsOlder() {
    return peers.anyIsOlder()
        || executors.anyIsOlder(events.ask(SchedulerCore::executors).orElse(List.of()));
  }

  /** As {@link #allAreCurrent}, once that is known. A scheduler that has just started lacks it. */
  boolean awaitAllCurrent() {
    for (long look = WAIT_MAX.dividedBy(LOOK);
        look > 0 && !allAreCurrent() && !anyIsOlder();
        look--) {
      try {
        Thread.sleep(LOOK);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
      events.ask(SchedulerCore::executors).ifPresent(executors::retain);
    }
    return allAreCurrent();
  }
}
