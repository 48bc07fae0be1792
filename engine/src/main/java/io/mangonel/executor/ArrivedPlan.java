package io.mangonel.executor;

import io.mangonel.executor.task.TaskWork;

/** What a launch has brought for its task. */
sealed interface ArrivedPlan {
  record Decoded(TaskWork work) implements ArrivedPlan {}

  /** A plan that is damaged, or that a newer scheduler has made. It fails only its own tasks. */
  record Unreadable(String why) implements ArrivedPlan {}
}
