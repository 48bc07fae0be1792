package io.mangonel.scheduler.query;

import io.mangonel.core.record.JobRequest;
import io.mangonel.core.task.JobId;
import org.jspecify.annotations.Nullable;

/**
 * One line of a list of jobs. Times are milliseconds since 1970.
 *
 * @param account tells the user from others who have had the same name
 * @param application what the client calls itself, or an empty text
 * @param startedMs when the plan was ready, or null
 * @param endedMs null while it runs
 * @param epoch how often it was claimed
 * @param tasks of all stages; 0 before it is planned
 * @param doneTasks those that are done
 * @param rows rows of the answer; 0 until it is there
 * @param error why it failed, or null
 * @param stoppingTasks tasks of a job that has failed or was cancelled that still run. One that was
 *     cancelled is {@link JobState#RUNNING} until there are none
 * @param notice what a person should know of a job, or null
 */
public record JobSummary(
    JobId id,
    JobState state,
    String sql,
    String principal,
    String account,
    String application,
    long submittedMs,
    @Nullable Long startedMs,
    @Nullable Long endedMs,
    long epoch,
    int tasks,
    int doneTasks,
    long rows,
    @Nullable String error,
    int stoppingTasks,
    @Nullable String notice) {
  /** The setting in which a statement carries what its client calls itself. */
  public static final String APPLICATION = JobRequest.APPLICATION;

  /** Whether nobody knows yet how it ends. */
  public boolean isOpen() {
    return switch (state) {
      case QUEUED, RUNNING, PUBLISHING -> stoppingTasks == 0;
      case COMPLETED, FAILED, CANCELLED -> false;
    };
  }

  /** The same with what is known of its tasks. */
  JobSummary running(@Nullable Long started, int allTasks, int done) {
    return new JobSummary(
        id,
        state,
        sql,
        principal,
        account,
        application,
        submittedMs,
        started,
        endedMs,
        epoch,
        allTasks,
        done,
        rows,
        error,
        stoppingTasks,
        notice);
  }
}
