package io.mangonel.scheduler.job;

import io.mangonel.planner.stage.QueryPlan;

/** Decides whether a plan in stages may take the place of a job's one task (rule D17). */
final class Division {
  private Division() {}

  /** The answer must be the one that the running task would give. */
  static boolean mayReplace(QueryPlan running, QueryPlan divided) {
    return PlannedQuery.readsOnly(divided)
        && divided.width() > 1
        && divided.columns().equals(running.columns())
        && divided.readsTheDataOf(running);
  }
}
