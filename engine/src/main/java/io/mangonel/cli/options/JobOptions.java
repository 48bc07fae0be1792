package io.mangonel.cli.options;

import io.mangonel.core.owner.OwnerLimits;
import io.mangonel.scheduler.SchedulerConfig;
import picocli.CommandLine.Option;

/** What a scheduler does for its jobs: how many at a time, and how long it keeps what they made. */
public final class JobOptions {
  private static final String NO_TIME = "0";

  @Option(
      names = "--retention",
      paramLabel = "TIME",
      defaultValue = "10m",
      description =
          "How long the result of a job is kept after its end, or after it was last read."
              + " Under load it may be a tenth of that. Default: ${DEFAULT-VALUE}.")
  private String retention = "10m";

  @Option(
      names = "--running-jobs",
      paramLabel = "N",
      defaultValue = "1000",
      description =
          "Most jobs that run at once. The session with the fewest running jobs is next."
              + " Small queries never wait. Default: ${DEFAULT-VALUE}.")
  private int running = 1_000;

  @Option(
      names = "--queued-jobs",
      paramLabel = "N",
      defaultValue = "5000",
      description =
          "Most jobs that wait to run. Further statements get a retryable error."
              + " Default: ${DEFAULT-VALUE}.")
  private int queued = 5_000;

  @Option(
      names = "--statement-timeout",
      paramLabel = "TIME",
      defaultValue = NO_TIME,
      description =
          "Time limit of a statement from its submit, unless its session sets"
              + " mangonel_statement_timeout_ms; 0 for none. Default: ${DEFAULT-VALUE}.")
  private String statementTimeout = NO_TIME;

  /** In milliseconds. */
  public long retentionMs() {
    return Duration.parseMs("--retention", retention);
  }

  public SchedulerConfig.Jobs jobs() {
    int most = OwnerLimits.JOBS_MAX;
    if (running < 1 || running > most) {
      throw CommandFailure.usage("--running-jobs must be from 1 to " + most);
    }
    if (queued < 0 || queued > most) {
      throw CommandFailure.usage("--queued-jobs must be from 0 to " + most);
    }
    return new SchedulerConfig.Jobs(running, queued, timeoutMs(statementTimeout));
  }

  /** Of {@code --statement-timeout}, in milliseconds. */
  static long timeoutMs(String value) {
    return value.strip().equals(NO_TIME) ? 0 : Duration.parseMs("--statement-timeout", value);
  }
}
