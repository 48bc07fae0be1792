package io.mangonel.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.owner.JobView;
import org.junit.jupiter.api.Test;

/** The list of jobs as a person reads it. */
class AdminReportsTest {
  @Test
  void aJobInLineShowsWhatItWaitsFor() {
    assertThat(queued(JobView.WITHOUT_SHUFFLE_ROOM)).contains("QUEUED (wide shuffles)");
    assertThat(queued("it waits for an executor")).contains("QUEUED (no executor)");
  }

  private static String queued(String notice) {
    return AdminReports.jobs("[{\"state\": \"QUEUED\", \"notice\": \"%s\"}]".formatted(notice));
  }
}
