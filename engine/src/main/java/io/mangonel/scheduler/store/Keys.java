package io.mangonel.scheduler.store;

import io.mangonel.core.Bytes;
import io.mangonel.core.task.JobId;
import io.mangonel.state.StateBackend.Entry;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Every key the scheduler uses inside its keyspaces; docs/state.md says what is behind each.
 * Numbers are padded, so that the order of keys is theirs.
 */
final class Keys {
  /**
   * The prefix of headers, which hold owner and epoch, in {@code QUEUED_JOBS} and {@code
   * ACTIVE_JOBS}.
   */
  static final String HEADER_PREFIX = "header/";

  static final String REQUEST_PREFIX = "request/";
  static final String STAGES_PREFIX = "stages/";
  static final String LOG_PREFIX = "log/";

  /** The prefix of the pointer to the current snapshot, and of the chunks of all snapshots. */
  static final String SNAPSHOT_PREFIX = "snapshot/";

  private static final String PLAN_PREFIX = "plan/";
  private static final List<String> DETAIL_PREFIXES =
      List.of(LOG_PREFIX, PLAN_PREFIX, SNAPSHOT_PREFIX, STAGES_PREFIX);

  private Keys() {}

  static String header(JobId job) {
    return HEADER_PREFIX + job;
  }

  static JobId jobOfHeader(String key) {
    return new JobId(key.substring(HEADER_PREFIX.length()));
  }

  /** Returns the key of a request. It stays in {@code QUEUED_JOBS} after the header has moved. */
  static String request(JobId job) {
    return REQUEST_PREFIX + job;
  }

  /** The rest is of {@code ACTIVE_JOBS}. */
  static String stages(JobId job) {
    return STAGES_PREFIX + job;
  }

  static JobId jobOfStages(String key) {
    return new JobId(key.substring(STAGES_PREFIX.length()));
  }

  static String planPrefix(JobId job) {
    return PLAN_PREFIX + job + "/";
  }

  /** Returns the job of a plan, log or snapshot key, or nothing for other keys. */
  static Optional<JobId> jobOfDetail(String key) {
    return DETAIL_PREFIXES.stream()
        .filter(key::startsWith)
        .findFirst()
        .map(prefix -> key.substring(prefix.length()).split("/", 2)[0])
        .map(JobId::new);
  }

  static String planChunk(JobId job, int index) {
    return planPrefix(job) + String.format(Locale.ROOT, "%06d", index);
  }

  static String logPrefix(JobId job) {
    return LOG_PREFIX + job + "/";
  }

  static String log(JobId job, long sequence) {
    return logPrefix(job) + String.format(Locale.ROOT, "%012d", sequence);
  }

  static String snapshot(JobId job) {
    return SNAPSHOT_PREFIX + job;
  }

  static String snapshotPrefix(JobId job) {
    return snapshot(job) + "/";
  }

  static String snapshotChunk(JobId job, long sequence, int index) {
    return snapshotPrefix(job) + String.format(Locale.ROOT, "%012d/%06d", sequence, index);
  }

  /**
   * Returns the values by their keys in ASCII digits. Commit 0e47bae wrote the digits of its
   * locale, such as Arabic ones, which sort behind those.
   */
  static NavigableMap<String, Bytes> byPlainKey(List<Entry> entries) {
    NavigableMap<String, Bytes> values = new TreeMap<>();
    for (Entry entry : entries) {
      var key = new StringBuilder();
      entry
          .key()
          .codePoints()
          .forEach(
              c -> key.appendCodePoint(Character.isDigit(c) ? '0' + Character.digit(c, 10) : c));
      values.putIfAbsent(key.toString(), entry.value());
    }
    return values;
  }

  /** Returns a key of {@code SUBMITS}. Both of its parts come from clients. */
  static String submit(String principal, String idempotencyKey) {
    return escape(principal) + "/" + escape(idempotencyKey);
  }

  private static String escape(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }
}
