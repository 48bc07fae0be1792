package io.mangonel.scheduler.cluster;

import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.job.TrackedJob;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.state.StateException;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.peer.PeerClient;
import io.mangonel.wire.peer.PeerEndpoint.Awaited;
import io.mangonel.wire.peer.PeerEndpoint.Clients;
import io.mangonel.wire.peer.PeerEndpoint.JobProgress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks other schedulers about their jobs that local clients wait for or read. This is faster than
 * polling the store, and it keeps a result from expiring while it is read. It is thread-safe.
 *
 * <p>A reader touches the result at its owner several times per retention. With messages for the
 * begin and the end of a read, a reader that dies would keep the result for ever.
 */
public final class ForeignJobs implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ForeignJobs.class);

  private final Incarnation self;
  private final Members members;
  private final StoredState stored;
  private final JobDirectory jobs;
  private final PeerClient client;
  private final Set<JobId> followed = ConcurrentHashMap.newKeySet();
  private final Map<JobId, Integer> reads = new ConcurrentHashMap<>();
  private final CountDownLatch closed = new CountDownLatch(1);

  public ForeignJobs(
      Incarnation self, Members members, StoredState stored, JobDirectory jobs, PeerClient client) {
    this.self = self;
    this.members = members;
    this.stored = stored;
    this.jobs = jobs;
    this.client = client;
  }

  /** Asks the owner for the end of a job, if the owner is another scheduler. */
  public void follow(TrackedJob job) {
    if (jobs.isForeign(job) && followed.add(job.id())) {
      Thread.ofVirtual().name("follow-" + job.id()).start(() -> followed(job));
    }
  }

  private void followed(TrackedJob job) {
    try {
      while (jobs.isForeign(job) && !job.end().isDone()) {
        long pauseMs =
            switch (askOwner(job, ShellLimits.FOLLOW_MS)) {
              case RUNNING -> 0;
              case NOT_OWNED -> ShellLimits.OWNER_RECHECK_MS;
              // The end of a light job is reported just before it is stored (rule D12).
              case ENDED -> jobs.lookAt(job) ? 0 : ShellLimits.UNSEEN_JOB_EVERY_MS;
            };
        if (closed.await(pauseMs, TimeUnit.MILLISECONDS)) {
          return;
        }
      }
    } catch (StateException e) {
      LOG.info("job {} is looked at now and then: {}", job.id(), e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      followed.remove(job.id());
    }
  }

  /** The last client that waited here has left, or one is back: the owner hears it at once. */
  void tellOwner(TrackedJob job) {
    Thread.ofVirtual()
        .name("tell-" + job.id())
        .start(() -> {
          try {
            Optional<Boolean> said;
            do { // A later message may overtake this one.
              said = job.clients().here();
              var _ = askOwner(job, 0);
            } while (!said.equals(job.clients().here()));
          } catch (StateException e) {
            LOG.info("nobody is told who waits for {}: {}", job.id(), e.getMessage());
          }
        });
  }

  private JobProgress askOwner(TrackedJob job, long waitMs) {
    Optional<StoredState.Header> header = stored.header(job.id());
    if (header.isEmpty()) {
      return JobProgress.ENDED;
    }
    Optional<Clients> clients = job.clients().here().map(wait -> new Clients(self, wait));
    var awaited = new Awaited(job.id(), waitMs, clients);
    return members
        .address(header.get().owner())
        .flatMap(owner -> answer(client.awaitJob(owner, awaited)))
        .orElse(JobProgress.NOT_OWNED);
  }

  private static Optional<JobProgress> answer(Reply<JobProgress> reply) {
    return reply instanceof Reply.Answered<JobProgress>(JobProgress progress)
        ? Optional.of(progress)
        : Optional.empty();
  }

  /**
   * Periodically tells the scheduler that keeps a result that it is being read, until the returned
   * action is run (rule T15).
   */
  public Runnable reading(JobId job) {
    try {
      List<HostPort> keepers = jobs.inMemory(job).isPresent() ? List.of() : keepers(job);
      if (keepers.isEmpty()) {
        return () -> {};
      }
      keepers.forEach(
          keeper -> Thread.ofVirtual().name("read-" + job).start(() -> touch(keeper, job)));
    } catch (StateException e) {
      LOG.info("the keepers of {} are told later that it is read: {}", job, e.getMessage());
    }
    reads.merge(job, 1, Integer::sum);
    return () -> {
      reads.computeIfPresent(job, (_, count) -> count == 1 ? null : count - 1);
      Thread.ofVirtual().name("read-" + job).start(() -> touch(job));
    };
  }

  /** Keeps the results that are being read. Call it more often than results expire. */
  public void touchReads() {
    reads.keySet().forEach(job -> Thread.ofVirtual().name("read-" + job).start(() -> touch(job)));
  }

  private void touch(JobId job) {
    try {
      keepers(job).forEach(keeper -> touch(keeper, job));
    } catch (StateException e) {
      LOG.info("nobody is told that {} is read: {}", job, e.getMessage());
    }
  }

  private void touch(HostPort keeper, JobId job) {
    var reply = client.readResult(keeper, job);
    if (!(reply instanceof Reply.Answered)) {
      LOG.info("{} is not told that {} is read: {}", keeper, job, reply);
    }
  }

  /**
   * Returns the schedulers that may keep the result. That is the job's owner, or any if it is dead,
   * because the one that has inherited the job may no longer be the first. This one is among them,
   * because it has not counted the readers that came before it inherited the job.
   */
  private List<HostPort> keepers(JobId job) {
    return stored
        .ended(job)
        .map(StoredState.Ended::owner)
        .map(owner -> members.address(owner).map(List::of).orElseGet(members::addresses))
        .orElse(List.of());
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
