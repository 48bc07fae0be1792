package io.mangonel.scheduler.store;

import com.google.common.collect.Lists;
import io.mangonel.core.Texts;
import io.mangonel.core.UnreadableRecordException;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.RecordCodec;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.JobId;
import io.mangonel.planner.text.Confidential;
import io.mangonel.scheduler.limits.ShellLimits;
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

  private static final int LOOK_TIME_DIVISOR = 10;

  private static final String CUT = " ...";

  private final StateBackend backend;
  private final long charactersMax;

  /** The value is empty for a job that this version cannot read. */
  private final Map<JobId, Optional<Ended>> ended = new HashMap<>();

  private final Map<JobId, JobRequest> open = new HashMap<>();
  private final Set<JobId> begun = new HashSet<>();
  private long nextLookNs = System.nanoTime();

  public JobArchive(StateBackend backend) {
    this(backend, Runtime.getRuntime().maxMemory() / ShellLimits.LISTED_HEAP_DIVISOR);
  }

  /**
   * @param charactersMax of the whole statements and errors of ended jobs, and again of those of
   *     open jobs, whose rest is read for each list
   */
  JobArchive(StateBackend backend, long charactersMax) {
    this.backend = backend;
    this.charactersMax = charactersMax;
  }

  /**
   * The newest ended jobs, newest first, without the rows of their answers; those that this version
   * cannot read are left out. Where there is too much text, older jobs have only the start of their
   * statement and error.
   */
  public synchronized List<Ended> newest(int limit) {
    Map<JobId, Keyspace> places = new TreeMap<>(Comparator.reverseOrder());
    for (Keyspace keyspace : List.of(Keyspace.COMPLETED_JOBS, Keyspace.FAILED_JOBS)) {
      keys(keyspace).forEach(key -> places.put(new JobId(key), keyspace));
    }
    ended.keySet().retainAll(places.keySet());
    List<JobId> newestFirst = List.copyOf(places.keySet());
    List<JobId> wanted = newestFirst.subList(0, Math.min(limit, newestFirst.size()));
    long room = charactersMax;
    for (List<JobId> some : Lists.partition(wanted, READ_MAX / 2)) {
      List<JobId> missing = some.stream().filter(job -> !ended.containsKey(job)).toList();
      if (!missing.isEmpty()) {
        ended.putAll(read(missing, places));
      }
      room = shortenBeyond(room, some);
    }
    var _ = shortenBeyond(room, newestFirst.subList(wanted.size(), newestFirst.size()));
    return wanted.stream()
        .flatMap(job -> ended.getOrDefault(job, Optional.empty()).stream())
        .toList();
  }

  /** Shortens the cached jobs that do not fit into so many characters, and returns what is left. */
  private long shortenBeyond(long characters, List<JobId> jobs) {
    long room = characters;
    for (JobId job : jobs) {
      Optional<Ended> end = ended.getOrDefault(job, Optional.empty());
      long length =
          end.map(one -> one.request().characters() + one.record().characters()).orElse(0L);
      room -= length;
      if (room < 0 && length > ShellLimits.LISTED_CHARACTERS_MIN) {
        ended.put(job, end.map(JobArchive::shortened));
      }
    }
    return room;
  }

  private static Ended shortened(Ended end) {
    // A secret in a comment is only recognised while it is whole.
    String sql = start(Confidential.withMaskedComments(end.request().sql()));
    TerminalRecord record =
        switch (end.record()) {
          case TerminalRecord.Finished finished -> finished;
          case TerminalRecord.Failed(String message, boolean retryable, long atMs) ->
              new TerminalRecord.Failed(start(message), retryable, atMs);
          case TerminalRecord.Cancelled(String reason, long atMs) ->
              new TerminalRecord.Cancelled(start(reason), atMs);
        };
    return new Ended(
        end.job(),
        end.owner(),
        end.epoch(),
        end.request().listedAs(sql),
        record,
        end.plannedAtMs(),
        end.tasks(),
        end.doneTasks());
  }

  private static String start(String text) {
    return text.length() <= ShellLimits.LISTED_CHARACTERS_MIN
        ? text
        : Texts.start(text, ShellLimits.LISTED_CHARACTERS_MIN - CUT.length()) + CUT;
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
    List<Optional<Entry>> entries = read(backend, pages);
    Map<JobId, Optional<Ended>> found = new HashMap<>();
    for (int i = 0; i < jobs.size(); i++) {
      found.put(jobs.get(i), ended(jobs.get(i), entries.get(2 * i), entries.get(2 * i + 1)));
    }
    return found;
  }

  private static Page request(JobId job) {
    return Page.first(Keyspace.QUEUED_JOBS, Keys.request(job), 1);
  }

  /** Reads the requests of a few jobs in one call, in their order. */
  static List<Optional<Entry>> storedRequests(StateBackend backend, List<JobId> jobs) {
    return read(backend, jobs.stream().map(JobArchive::request).toList());
  }

  /** Reads each key as a page of one entry, which may be a longer key with the same prefix. */
  private static List<Optional<Entry>> read(StateBackend backend, List<Page> pages) {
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
      List<Optional<Entry>> entries = storedRequests(backend, some);
      for (int i = 0; i < some.size(); i++) {
        JobId job = some.get(i);
        entries.get(i).flatMap(JobArchive::readable).ifPresent(request -> found.put(job, request));
      }
    }
    long room = charactersMax - open.values().stream().mapToLong(JobRequest::characters).sum();
    for (JobId job : missing) {
      JobRequest request = found.get(job);
      room -= request == null ? 0 : request.characters();
      if (request != null && room >= 0) {
        open.put(job, request);
      }
    }
    return found;
  }

  /**
   * Returns the jobs that have a log or a snapshot. A job that waits in line has neither. Only such
   * a job is looked up again, and a long line only for a tenth of the time.
   *
   * @param planned all planned jobs that the caller will ask for again
   */
  public synchronized Set<JobId> begun(Set<JobId> planned) {
    begun.retainAll(planned);
    List<JobId> waiting = planned.stream().filter(job -> !begun.contains(job)).toList();
    long startNs = System.nanoTime();
    if (waiting.size() > READ_MAX && startNs - nextLookNs < 0) {
      return Set.copyOf(begun);
    }
    for (List<JobId> some : Lists.partition(waiting, READ_MAX / 2)) {
      List<Page> pages = new ArrayList<>();
      for (JobId job : some) {
        // The order matters, because a log is trimmed after its snapshot is written.
        pages.add(Page.first(Keyspace.ACTIVE_JOBS, Keys.logPrefix(job), 1));
        pages.add(Page.first(Keyspace.ACTIVE_JOBS, Keys.snapshot(job), 1));
      }
      List<List<Entry>> found = backend.scanAll(pages);
      for (int i = 0; i < pages.size(); i++) {
        if (!found.get(i).isEmpty()) {
          begun.add(some.get(i / 2));
        }
      }
    }
    nextLookNs = startNs + LOOK_TIME_DIVISOR * (System.nanoTime() - startNs);
    return Set.copyOf(begun);
  }

  private static Optional<JobRequest> readable(Entry entry) {
    try {
      return Optional.of(RecordCodec.decodeRequest(entry.value()));
    } catch (UnreadableRecordException e) {
      return Optional.empty();
    }
  }
}
