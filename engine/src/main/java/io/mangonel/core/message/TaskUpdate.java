package io.mangonel.core.message;

import io.mangonel.core.task.ExecutorReservation;
import io.mangonel.core.task.TaskStatus;
import org.jspecify.annotations.Nullable;

/**
 * The report that an attempt has ended.
 *
 * @param followUp the slot that the attempt ran on, if it is held for the same job; a repeated
 *     report has none
 */
public record TaskUpdate(TaskStatus status, @Nullable ExecutorReservation followUp) {
  /** Returns the report with its reservation on another clock. */
  public TaskUpdate shifted(long byMs) {
    return followUp == null ? this : new TaskUpdate(status, followUp.shifted(byMs));
  }
}
