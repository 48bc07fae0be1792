package io.mangonel.wire.scheduler;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.mangonel.core.task.Incarnation;
import io.mangonel.wire.proto.SchedulerNews;
import java.util.List;

/** The serving end of another scheduler's stream. Thread-safe. */
public final class Follower {
  private final Incarnation scheduler;
  private final ServerCallStreamObserver<SchedulerNews> observer;
  private boolean ended;

  Follower(Incarnation scheduler, ServerCallStreamObserver<SchedulerNews> observer) {
    this.scheduler = scheduler;
    this.observer = observer;
  }

  /** Returns the scheduler that follows. */
  public Incarnation scheduler() {
    return scheduler;
  }

  /**
   * Sends news of this scheduler. It is dropped while the previous news is still being sent.
   *
   * @param left the jobs that this scheduler leaves behind, or none if it is not stopping
   * @return false if the follower has disconnected
   */
  public synchronized boolean tell(Incarnation self, int executorsReached, List<LeftJob> left) {
    if (ended || observer.isCancelled()) {
      return false;
    }
    if (observer.isReady()) {
      var news =
          SchedulerNews.newBuilder()
              .setScheduler(self.value())
              .setExecutorsReached(executorsReached)
              .setReadsParts(true);
      left.forEach(job ->
          news.addLeftBuilder()
              .setJob(job.job().value())
              .setEpoch(job.epoch())
              .setPlanned(job.planned()));
      try {
        observer.onNext(news.build());
      } catch (StatusRuntimeException gone) {
        return false;
      }
    }
    return true;
  }

  /** Ends the stream, because the followed incarnation has ended. */
  public synchronized void end() {
    if (!ended && !observer.isCancelled()) {
      observer.onCompleted();
    }
    ended = true;
  }
}
