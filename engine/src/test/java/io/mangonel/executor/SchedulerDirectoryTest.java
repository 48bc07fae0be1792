package io.mangonel.executor;

import static org.awaitility.Awaitility.await;

import io.mangonel.wire.Channels;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.scheduler.SchedulerClient;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SchedulerDirectoryTest {
  private static final HostPort RETIRED = new HostPort("127.0.0.1", 1);

  @Test
  void anExecutorThatWasCutOffFindsTheSchedulersThatItHadLearnt() {
    HostPort learnt;
    try (var scheduler = new TestScheduler("earlier", 0)) {
      learnt = scheduler.address();
    }
    var readings = new AtomicLong();
    try (var channels = new Channels()) {
      var directory =
          new SchedulerDirectory(
              List.of(RETIRED),
              new SchedulerClient(channels),
              () -> readings.incrementAndGet() * ExecutorLimits.SCHEDULER_GONE_MS,
              _ -> {});
      directory.learn(List.of(learnt));
      directory.start();
      await().atMost(TestScheduler.PATIENCE).until(() -> readings.get() > 10);

      try (var scheduler = new TestScheduler("later", learnt.port())) {
        await()
            .atMost(TestScheduler.PATIENCE)
            .until(() -> directory.addressOf(scheduler.incarnation).isPresent());
      } finally {
        directory.stop();
      }
    }
  }
}
