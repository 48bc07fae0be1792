package io.mangonel.core.owner;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.task.JobId;
import org.junit.jupiter.api.Test;

/** Which ended jobs go when there are too many (rule T15). */
class RetentionTest {
  private final Retention retention = new Retention(OwnerLimits.DEFAULTS);

  @Test
  void smallJobsPushOutNeitherAYoungLargeResultNorOneThatWasJustRead() {
    var large = new JobId("large");
    var read = new JobId("read");
    retention.keep(large, 0, 0, true, 0);
    retention.keep(read, 0, 0, false, 0);
    for (int i = 0; i < OwnerLimits.ENDED_JOBS_MAX; i++) {
      retention.keep(new JobId("small" + i), 0, 0, false, 1);
    }
    retention.readingEnds(read, 2);

    assertThat(retention.due(0, false, 3)).containsExactly(new JobId("small0"));
    assertThat(retention.due(0, false, OwnerLimits.DEFAULTS.retentionMs() / 10))
        .containsExactly(large);
  }
}
