package io.mangonel.scheduler.job;

import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.TableRead;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides whether a plan in stages may take the place of a job's one task (rule D17). */
final class Division {
  private Division() {}

  /** The answer must be the one that the running task would give. */
  static boolean mayReplace(QueryPlan running, QueryPlan divided) {
    return PlannedQuery.readsOnly(divided)
        && divided.width() > 1
        && divided.columns().equals(running.columns())
        && divided.readsTheFilesOf(running)
        && snapshots(divided).equals(snapshots(running));
  }

  private static Set<String> snapshots(QueryPlan plan) {
    return plan.stages().stream()
        .flatMap(stage -> stage.inputs().stream())
        .flatMap(input -> input.tables().stream())
        .map(TableRead::identity)
        .collect(Collectors.toSet());
  }
}
