package io.mangonel.scheduler.job;

import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.limits.ShellLimits;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import java.util.OptionalLong;

/**
 * Makes job ids such as {@code 20260131-235959-123-9f3c2a41}. They sort by time, so the newest jobs
 * are the last keys of the store, and the random end keeps schedulers apart. The id of a job that
 * is answered ahead of the store (rule D12) ends with {@code r}. Only such a job can be missing
 * from the store, and it only reads.
 */
public final class JobIds {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);
  private static final int TIME_LENGTH = "yyyyMMdd-HHmmss-SSS".length();
  private static final int RANDOM_BYTES = 4;
  private static final String LIGHT = "r";

  private final SecureRandom random = new SecureRandom();

  /**
   * @param light whether its job is launched and answered ahead of the store
   */
  public JobId next(long nowMs, boolean light) {
    byte[] end = new byte[RANDOM_BYTES];
    random.nextBytes(end);
    return new JobId(
        TIME.format(Instant.ofEpochMilli(nowMs))
            + "-"
            + HexFormat.of().formatHex(end)
            + (light ? LIGHT : ""));
  }

  /** Whether the job only reads, and may have gone with its scheduler before it was stored. */
  public static boolean isLight(JobId job) {
    return job.value().endsWith(LIGHT) && madeAtMs(job).isPresent();
  }

  /** Returns the time at which a scheduler made the id, or empty if it has another form. */
  static OptionalLong madeAtMs(JobId job) {
    if (job.value().length() < TIME_LENGTH) {
      return OptionalLong.empty();
    }
    try {
      var made = TIME.parse(job.value().substring(0, TIME_LENGTH), Instant::from);
      return OptionalLong.of(made.toEpochMilli());
    } catch (DateTimeParseException e) {
      return OptionalLong.empty();
    }
  }

  /** Whether another scheduler may have told of it a moment ago, and be about to store it. */
  public static boolean mayComeYet(JobId job, long nowMs) {
    return isLight(job) && nowMs - madeAtMs(job).orElse(nowMs) < ShellLimits.UNSEEN_JOB_AGE_MS;
  }
}
