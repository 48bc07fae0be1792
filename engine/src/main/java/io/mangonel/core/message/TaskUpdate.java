package io.mangonel.core.message;

import io.mangonel.core.task.ExecutorReservation;
import io.mangonel.core.task.TaskStatus;
import java.util.ArrayList;
import java.util.List;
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

  /**
   * Divides updates by their size. A status lists its task's files, so a few can fill a message.
   */
  public static List<List<TaskUpdate>> inMessages(List<TaskUpdate> updates, long bytesMax) {
    var messages = new ArrayList<List<TaskUpdate>>();
    long room = 0;
    for (TaskUpdate update : updates) {
      long bytes = update.status.estimatedBytes();
      if (bytes > room) {
        messages.add(new ArrayList<>());
        room = bytesMax;
      }
      messages.getLast().add(update);
      room -= bytes;
    }
    return messages;
  }
}
