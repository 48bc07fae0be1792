package io.mangonel.scheduler.store;

import io.mangonel.core.UnreadableRecordException;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.RecordCodec;
import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.store.StoredState.Ended;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateBackend.Entry;
import io.mangonel.state.StateBackend.Page;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Caches stored jobs for job lists. A job's request and end never change, so each is read once, and
 * later lists read only keys. It is thread-safe.
 *
 * <p>A watch instead would send every result to every scheduler.
 */
public final class JobArchive {
  /** Keys of one answer; there are few more ended jobs than that, if any. */
  private static final int KEYS_PAGE = 5_000;

  /** Entries that are read at once. */
  private static final int READ_MAX = 64;

  /** Beyond this many characters of statements the rest is read again for each list. */
  private static final long CHARACTERS_MAX = 32L << 20;

  private final StateBackend backend;

  /** The value is empty for a job that this version cannot read. */
  private final Map<JobId, Optional<Ended>> ended = new HashMap<>();

  private final Map<JobId, JobRequest> open = new HashMap<>();

  public JobArchive(StateBackend backend) {
    this.backend = backend;
  }

  /**
   * The newest ended jobs, newest first, without the rows of their answers; those that this version
   * cannot read are left out.
   */
  public synchronized List<Ended> newest(int limit) {
    Map<JobId, Keyspace> places = new TreeMap<>(Comparator.reverseOrder());
    for (Keyspace keyspace : List.of(Keyspace.COMPLETED_JOBS, Keyspace.FAILED_JOBS)) {
      keys(keyspace).forEach(key -> places.put(new JobId(key), keyspace));
    }
    ended.keySet().retainAll(places.keySet());
    List<JobId> wanted = places.keySet().stream().limit(limit).toList();
    List<JobId> missing = wanted.stream().filter(job -> !ended.containsKey(job)).toList();
    Map<JobId, Optional<Ended>> found = new HashMap<>(ended);
    for (int from = 0; from < missing.size(); from += READ_MAX / 2) {
      var some = missing.subList(from, Math.min(missing.size(), from + READ_MAX / 2));
      found.putAll(read(some, places));
    }
    long room = room();
    for (JobId job : missing) {
      Optional<Ended> end = found.getOrDefault(job, Optional.empty());
      room -= end.map(JobArchive::length).orElse(0L);
      if (room >= 0) {
        ended.put(job, end);
      }
    }
    return wanted.stream()
        .flatMap(job -> found.getOrDefault(job, Optional.empty()).stream())
        .toList();
  }

  private long room() {
    return CHARACTERS_MAX
        - ended.values().stream().flatMap(Optional::stream).mapToLong(JobArchive::length).sum()
        - open.values().stream().mapToLong(request -> request.sql().length()).sum();
  }

  private static long length(Ended end) {
    return end.request().sql().length();
  }

  private List<String> keys(Keyspace keyspace) {
    List<String> keys = new ArrayList<>();
    List<String> page;
    do {
      String after = keys.isEmpty() ? "" : keys.getLast();
      page = backend.scanKeys(keyspace, "", after, KEYS_PAGE);
      keys.addAll(page);
    } while (page.size() == KEYS_PAGE);
    return keys;
  }

  private Map<JobId, Optional<Ended>> read(List<JobId> jobs, Map<JobId, Keyspace> places) {
    List<Page> pages = new ArrayList<>();
    for (JobId job : jobs) {
      pages.add(Page.first(places.getOrDefault(job, Keyspace.COMPLETED_JOBS), job.value(), 1));
      pages.add(request(job));
    }
    List<Optional<Entry>> entries = read(pages);
    Map<JobId, Optional<Ended>> found = new HashMap<>();
    for (int i = 0; i < jobs.size(); i++) {
      found.put(jobs.get(i), ended(jobs.get(i), entries.get(2 * i), entries.get(2 * i + 1)));
    }
    return found;
  }

  private static Page request(JobId job) {
    return Page.first(Keyspace.QUEUED_JOBS, Keys.request(job), 1);
  }

  /** Reads each key as a page of one entry, which may be a longer key with the same prefix. */
  private List<Optional<Entry>> read(List<Page> pages) {
    List<List<Entry>> answers = backend.scanAll(pages);
    List<Optional<Entry>> found = new ArrayList<>();
    for (int i = 0; i < pages.size(); i++) {
      String key = pages.get(i).prefix();
      found.add(answers.get(i).stream().filter(entry -> entry.key().equals(key)).findFirst());
    }
    return found;
  }

  private static Optional<Ended> ended(JobId job, Optional<Entry> end, Optional<Entry> request) {
    try {
      return end.map(entry -> EndedJob.decode(entry.value()))
          .flatMap(record ->
              request
                  .map(entry -> RecordCodec.decodeRequest(entry.value()))
                  .map(sent -> record.withoutRows().listed(job, sent)));
    } catch (UnreadableRecordException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the requests of open jobs, except those that are missing or unreadable.
   *
   * @param jobs all jobs that the caller will ask for again
   */
  public synchronized Map<JobId, JobRequest> requests(Collection<JobId> jobs) {
    Set<JobId> asked = new HashSet<>(jobs);
    open.keySet().retainAll(asked);
    Map<JobId, JobRequest> found = new HashMap<>(open);
    List<JobId> missing = asked.stream().filter(job -> !open.containsKey(job)).toList();
    for (int from = 0; from < missing.size(); from += READ_MAX) {
      List<JobId> some = missing.subList(from, Math.min(missing.size(), from + READ_MAX));
      List<Optional<Entry>> entries = read(some.stream().map(JobArchive::request).toList());
      for (int i = 0; i < some.size(); i++) {
        JobId job = some.get(i);
        entries.get(i).flatMap(JobArchive::readable).ifPresent(request -> found.put(job, request));
      }
    }
    long room = room();
    for (JobId job : missing) {
      JobRequest request = found.get(job);
      room -= request == null ? 0 : request.sql().length();
      if (request != null && room >= 0) {
        open.put(job, request);
      }
    }
    return found;
  }

  private static Optional<JobRequest> readable(Entry entry) {
    try {
      return Optional.of(RecordCodec.decodeRequest(entry.value()));
    } catch (UnreadableRecordException e) {
      return Optional.empty();
    }
  }
}
