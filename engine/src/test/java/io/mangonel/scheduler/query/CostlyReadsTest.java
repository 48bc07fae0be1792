package io.mangonel.scheduler.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.task.JobId;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class CostlyReadsTest {
  @Test
  void aReadIsShownForNineTimesAsLongAsItTook() {
    var now = new AtomicLong();
    var reads = new CostlyReads<Long>(now::get);
    Supplier<Optional<Long>> slow = () -> Optional.of(now.addAndGet(100));
    var job = new JobId("j");

    assertThat(reads.get(job, slow)).contains(100L);
    now.set(999);
    assertThat(reads.get(job, slow)).contains(100L);
    assertThat(reads.get(new JobId("other"), Optional::empty)).isEmpty();
    now.set(1_000);
    assertThat(reads.get(job, slow)).contains(1_100L);
  }
}
