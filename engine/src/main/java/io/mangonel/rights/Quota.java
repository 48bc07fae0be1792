package io.mangonel.rights;

import java.util.Locale;

/** A limit of a user, or of each member of a role. */
public record Quota(Grantee of, Resource resource, long value) {
  public static final long UNLIMITED = Long.MAX_VALUE;

  /** The names are stored, and are those of ALTER ROLE ... SET. */
  public enum Resource {
    RUNNING_JOBS,
    QUEUED_JOBS,
    MEMORY,
    SPILL,
    RESULT_ROWS,
    RESULT_BYTES,
    STATEMENT_TIMEOUT;

    public String title() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
