package io.mangonel.scheduler.query;

import io.mangonel.core.task.TaskUsage;
import io.mangonel.scheduler.insight.JobHistories;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What one user's listed jobs add up to. Tasks and their usage are known only for this scheduler's
 * jobs.
 *
 * @param used null unless an admin asks, because it could tell about rows that a view hides
 */
public record UserTotals(
    String user, int runningJobs, int queuedJobs, int runningTasks, @Nullable TaskUsage used) {
  /** Returns the totals of each user, the busiest first. */
  static List<UserTotals> of(List<JobSummary> jobs, JobHistories histories, boolean admin) {
    var totals = new TreeMap<String, UserTotals>();
    for (JobSummary job : jobs) {
      var load = histories.loadOf(job.id());
      boolean runs = job.state() == JobState.RUNNING || job.state() == JobState.PUBLISHING;
      var one =
          new UserTotals(
              job.principal(),
              runs ? 1 : 0,
              job.state() == JobState.QUEUED ? 1 : 0,
              load.runningTasks() + job.stoppingTasks(),
              admin ? load.used() : null);
      totals.merge(one.user, one, UserTotals::plus);
    }
    return totals.values().stream()
        .sorted(
            Comparator.comparingInt(UserTotals::runningTasks)
                .thenComparingInt(each -> each.runningJobs + each.queuedJobs)
                .reversed())
        .toList();
  }

  private UserTotals plus(UserTotals other) {
    return new UserTotals(
        user,
        runningJobs + other.runningJobs,
        queuedJobs + other.queuedJobs,
        runningTasks + other.runningTasks,
        used == null || other.used == null ? null : used.plus(other.used));
  }
}
