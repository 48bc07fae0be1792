package io.mangonel.core.space;

import io.mangonel.core.RecordWriter;
import java.util.Optional;

/**
 * Decides from the store's last measured size whether to trim it or refuse jobs (rule D10). A store
 * that was never measured counts as having room.
 */
public final class StoreSpace {
  private static final int PERCENT = 100;

  private long usedBytes;
  private long quotaBytes;
  private boolean takesNothing;
  private boolean trimmed;
  private long trimmedAtMs;

  /**
   * @param newUsedBytes the store's size, including old revisions
   * @param newQuotaBytes the store's quota, or 0 if it is unknown
   * @param nothing whether it refuses every write for want of space
   */
  public void measured(long newUsedBytes, long newQuotaBytes, boolean nothing) {
    usedBytes = newUsedBytes;
    quotaBytes = newQuotaBytes;
    takesNothing = nothing;
  }

  /** Returns the store's quota, or 0 if it is unknown. */
  public long quotaBytes() {
    return quotaBytes;
  }

  /** Whether ended jobs should be kept for a shorter time. */
  public boolean pressed() {
    return takesNothing || percent() >= SpaceLimits.TRIM_PERCENT;
  }

  /** Returns the message for users if new jobs are refused. */
  public Optional<String> refusal() {
    if (takesNothing) {
      return Optional.of("the state store is full; try again later");
    }
    return percent() >= SpaceLimits.REFUSE_PERCENT
        ? Optional.of(
            "the state store is %d %% full, and new statements are refused from %d %%; try again later"
                .formatted(percent(), SpaceLimits.REFUSE_PERCENT))
        : Optional.empty();
  }

  private long percent() {
    return quotaBytes <= 0 ? 0 : usedBytes * PERCENT / quotaBytes;
  }

  /** Whether the store is to be trimmed now; true once in a while. */
  public boolean takeTrim(long nowMs) {
    boolean due = pressed() && (!trimmed || nowMs - trimmedAtMs >= SpaceLimits.TRIM_EVERY_MS);
    if (due) {
      trimmed = true;
      trimmedAtMs = nowMs;
    }
    return due;
  }

  /** Encodes the state for comparing and hashing. */
  public void encode(RecordWriter out) {
    out.number(usedBytes).number(quotaBytes).flag(takesNothing).flag(trimmed).number(trimmedAtMs);
  }
}
