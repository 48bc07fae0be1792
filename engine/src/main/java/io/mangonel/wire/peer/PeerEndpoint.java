package io.mangonel.wire.peer;

import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The handlers for calls of other schedulers. They run on virtual threads and may block within the
 * call's deadline.
 *
 * @param awaitJob waits a while for the end of a job
 * @param readResult keeps a result that is being read through another scheduler
 * @param reattach takes a statement that is sent again, and the name of the question
 * @param moveOn takes a principal and a session whose later statements must start new jobs
 */
public record PeerEndpoint(
    Function<Awaited, JobProgress> awaitJob,
    Consumer<JobId> readResult,
    BiFunction<Resent, String, Reattached> reattach,
    BiConsumer<String, String> moveOn) {

  /**
   * A job of the asked scheduler that another follows.
   *
   * @param timeoutMs how long to wait for its end
   * @param clients the state of the asking scheduler's clients, or empty if none has waited for the
   *     job
   */
  public record Awaited(JobId job, long timeoutMs, Optional<Clients> clients) {}

  /**
   * @param scheduler the scheduler that serves these clients
   * @param waiting whether any waits for the job; else the last one has left
   */
  public record Clients(Incarnation scheduler, boolean waiting) {}

  /** The progress of a job. */
  public enum JobProgress {
    /** The asked scheduler does not own the job, or has only just claimed it. */
    NOT_OWNED,
    RUNNING,
    /** The job has ended, and its end is durable or about to be. */
    ENDED
  }

  /**
   * A statement as its session sends it.
   *
   * @param hash the hash of the statement, its parameters, the settings and the directory
   */
  public record Resent(String principal, String session, String hash) {}

  /**
   * The result of looking for a resent statement's job.
   *
   * @param job the job, which is given to no other client
   * @param more whether the session has more jobs that wait for their statement
   */
  public record Reattached(Optional<JobId> job, boolean more) {}
}
