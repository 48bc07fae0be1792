package io.mangonel.core.cancel;

import io.mangonel.core.RecordWriter;
import io.mangonel.core.task.JobId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks jobs whose last waiting client has left, until a client returns or the grace period ends.
 * This is not stored, so the next owner of such a job lets it run.
 */
public final class AbsentClients {
  /** The reason that is recorded when such a job is cancelled. */
  public static final String REASON = "its client gave up waiting for it, or lost its connection";

  /** Covers a client that closes one stream of rows and opens the next. */
  public static final long PAUSE_MS = 300;

  /**
   * The grace period of a client that can find its job again, by an idempotency key or an unused
   * ticket.
   */
  public static final long RETURN_MS = 10_000;

  private final Map<JobId, Long> untilMs = new TreeMap<>();

  /** The last one has left. */
  public void left(JobId job, boolean mayReturn, long nowMs) {
    untilMs.put(job, nowMs + (mayReturn ? RETURN_MS : PAUSE_MS));
  }

  /** Somebody waits again. */
  public void returned(JobId job) {
    untilMs.remove(job);
  }

  /** Takes out the jobs whose clients have had their time. */
  public List<JobId> due(long nowMs) {
    if (untilMs.isEmpty()) {
      return List.of();
    }
    var due = new ArrayList<JobId>();
    untilMs.forEach((job, atMs) -> {
      if (atMs <= nowMs) {
        due.add(job);
      }
    });
    due.forEach(untilMs::remove);
    return Collections.unmodifiableList(due);
  }

  /**
   * Extends the deadlines after a pause of this process, during which clients may have returned
   * (rule T11).
   */
  public void shiftDeadlines(long byMs) {
    untilMs.replaceAll((_, atMs) -> atMs + byMs);
  }

  /** Encodes the state for comparing and hashing. */
  public void encode(RecordWriter out) {
    out.list(untilMs.entrySet(), (o, e) -> o.text(e.getKey().value()).number(e.getValue()));
  }
}
