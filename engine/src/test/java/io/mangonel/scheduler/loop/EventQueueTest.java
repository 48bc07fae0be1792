package io.mangonel.scheduler.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.owner.Event;
import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.limits.ShellLimits;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class EventQueueTest {
  /** The thread that adds them is the one that must make room, as the loop's is. */
  @Test
  @Timeout(60)
  void eventsForAFullQueueBlockNobodyAndKeepTheirOrder() throws InterruptedException {
    List<Event> late =
        List.of(
            new Event.CancelRequested(new JobId("first"), ""),
            new Event.CancelRequested(new JobId("second"), ""));
    try (var queue = new EventQueue()) {
      for (int i = 0; i < ShellLimits.QUEUE_ITEMS_MAX; i++) {
        queue.put(new Event.Tick());
      }

      queue.putSoon(late);

      List<Event> taken = new ArrayList<>();
      while (taken.size() < ShellLimits.QUEUE_ITEMS_MAX + late.size()) {
        queue.take(1_000).forEach(item -> taken.add(((EventQueue.Item.Step) item).event()));
      }
      assertThat(taken.subList(ShellLimits.QUEUE_ITEMS_MAX, taken.size())).isEqualTo(late);
    }
  }

  /** A download whose client has stalled ends on such a thread, and must let its result go. */
  @Test
  void anInterruptedThreadLosesNoEvent() {
    try (var queue = new EventQueue()) {
      Thread.currentThread().interrupt();

      queue.put(new Event.ReadingEnds(new JobId("read")));

      assertThat(Thread.interrupted()).isTrue();
      assertThat(queue.size()).isOne();
    }
  }
}
