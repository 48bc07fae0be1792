package io.mangonel.scheduler.store;

import com.google.common.collect.Lists;
import io.mangonel.core.Bytes;
import io.mangonel.core.UnreadableRecordException;
import io.mangonel.core.graph.ShuffleFiles;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.LogEntry;
import io.mangonel.core.record.RecordCodec;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.suspicion.Lineage;
import io.mangonel.core.suspicion.Succession;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateBackend.Entry;
import io.mangonel.state.StateBackend.Page;
import io.mangonel.wire.HostPort;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads what {@link ChangeEncoder} wrote. Thread-safe. */
public final class StoredState {
  static final int SCAN_LIMIT = 500;

  /** A request may take half a megabyte. */
  private static final int REQUESTS_AT_ONCE = 32;

  /** Headers are small: thousands of them fit into one answer of etcd. */
  private static final int HEADERS_PAGE = 5_000;

  private final StateBackend backend;
  private final StoreReads.Direct reads;
  private final JobReader jobs;

  public StoredState(StateBackend backend) {
    this.backend = backend;
    this.reads = new StoreReads.Direct(backend);
    this.jobs = new JobReader(reads);
  }

  /**
   * @param planned whether the job's header is among the active jobs
   * @param log its log in order, without the entries that were deleted behind a snapshot
   */
  public record Claimable(StoredJob job, boolean planned, List<LogEntry> log) {
    public Claimable {
      log = List.copyOf(log);
    }
  }

  /** Jobs to claim, and those that cannot be, by name. */
  public record Jobs(List<Claimable> claimable, List<String> unreadable) {
    public Jobs {
      claimable = List.copyOf(claimable);
      unreadable = List.copyOf(unreadable);
    }
  }

  /**
   * A job that ended, as a list shows it.
   *
   * @param tasks the number of tasks in all stages, or 0 if it is unknown
   */
  public record Ended(
      JobId job,
      Incarnation owner,
      long epoch,
      JobRequest request,
      TerminalRecord record,
      long plannedAtMs,
      int tasks,
      int doneTasks) {}

  /** Returns the reader for lists of jobs, which caches ended jobs. */
  public JobArchive archive() {
    return new JobArchive(backend);
  }

  /** Returns the executors that this version can read. The others have to register again. */
  public List<ExecutorInfo> executors() {
    List<ExecutorInfo> executors = new ArrayList<>();
    forEach(
        Keyspace.EXECUTORS,
        "",
        "",
        entry -> readable(entry, RecordCodec::decodeExecutor).ifPresent(executors::add));
    return executors;
  }

  /**
   * @param planned whether it is with the active jobs
   */
  public record Header(JobId job, Incarnation owner, long epoch, boolean planned) {}

  /** Returns the headers of all open jobs that this version can read. */
  public List<Header> headers() {
    List<Header> headers = new ArrayList<>();
    // The order matters, because a header moves from the first keyspace to the second.
    for (Keyspace keyspace : List.of(Keyspace.QUEUED_JOBS, Keyspace.ACTIVE_JOBS)) {
      String after = "";
      List<Entry> page;
      do {
        page =
            backend
                .scanAll(List.of(new Page(keyspace, Keys.HEADER_PREFIX, after, HEADERS_PAGE)))
                .getFirst();
        page.forEach(entry -> readable(keyspace, entry).ifPresent(headers::add));
        after = page.isEmpty() ? after : page.getLast().key();
      } while (page.size() == HEADERS_PAGE);
    }
    return headers;
  }

  /** Decodes a header. One of a newer version is left to the schedulers that can read it. */
  static Optional<Header> readable(Keyspace keyspace, Entry entry) {
    return readable(entry, _ -> header(keyspace, entry));
  }

  static <T> Optional<T> readable(Entry entry, Function<Bytes, T> decode) {
    try {
      return Optional.of(decode.apply(entry.value()));
    } catch (UnreadableRecordException e) {
      return Optional.empty();
    }
  }

  private static Header header(Keyspace keyspace, Entry entry) {
    JobHeader header = JobHeader.decode(entry.value());
    boolean planned = keyspace == Keyspace.ACTIVE_JOBS;
    JobId job = Keys.jobOfHeader(entry.key());
    return new Header(job, header.owner(), header.epoch(), planned);
  }

  /** Reads all headers and all schedulers, in one call unless there are many. */
  public Survey survey() {
    return Survey.of(backend, this);
  }

  /** Reads, in one call, the keys that a scheduler polls. */
  public Look look() {
    return Look.of(backend, this);
  }

  /** The stored state of a job that is about to be taken over. */
  public sealed interface Claim {
    record Found(Claimable job) implements Claim {}

    /** This version cannot read the job. */
    record Unreadable(String why) implements Claim {}

    record Gone() implements Claim {}
  }

  /** Reads one open job. */
  public Claim claimable(JobId job) {
    return claimable(job, jobs);
  }

  /** Several that were just claimed, in few reads, or none when that read them. */
  public Map<JobId, Claim> claimable(FencedStore.Claimed claimed) {
    List<JobId> several = claimed.jobs();
    var reader = new JobReader(JobRanges.of(backend, several, claimed.pages()));
    Map<JobId, Claim> claims = new LinkedHashMap<>();
    several.forEach(job -> claims.put(job, claimable(job, reader)));
    return claims;
  }

  private static Claim claimable(JobId job, JobReader reader) {
    Optional<JobReader.Header> header = reader.header(job);
    if (header.isEmpty()) {
      return new Claim.Gone();
    }
    try {
      return new Claim.Found(claimable(header.get(), reader));
    } catch (UnreadableRecordException e) {
      return new Claim.Unreadable(String.valueOf(e.getMessage()));
    }
  }

  private static Claimable claimable(JobReader.Header header, JobReader reader) {
    WholeJob whole = reader.job(header);
    return new Claimable(whole.job(), header.planned(), whole.log());
  }

  /** Jobs whose end somebody wants. */
  public List<JobId> cancelMarks() {
    List<JobId> marked = new ArrayList<>();
    forEachKey(Keyspace.CANCELS, "", key -> marked.add(new JobId(key)));
    return marked;
  }

  /** Reads all open jobs. A job that this version cannot read is left alone. */
  public Jobs jobs() {
    List<Claimable> claimable = new ArrayList<>();
    List<String> unreadable = new ArrayList<>();
    for (Keyspace keyspace : List.of(Keyspace.QUEUED_JOBS, Keyspace.ACTIVE_JOBS)) {
      forEach(
          keyspace,
          Keys.HEADER_PREFIX,
          "",
          entry -> {
            try {
              var header = new JobReader.Header(keyspace, entry);
              claimable.add(claimable(header, jobs));
            } catch (UnreadableRecordException e) {
              unreadable.add(keyspace + " " + entry.key() + ": " + e.getMessage());
            }
          });
    }
    return new Jobs(claimable, unreadable);
  }

  /** Counts the files that a job's log may list. It is 0 without a readable plan. */
  public long shuffleFiles(JobId job) {
    return backend
        .get(Keyspace.ACTIVE_JOBS, Keys.stages(job))
        .flatMap(entry -> readable(entry, RecordCodec::decodePlan))
        .map(plan -> ShuffleFiles.of(plan.stages()))
        .orElse(0L);
  }

  /** Returns whether a job's details are still kept, without reading them. */
  public boolean hasDetails(Ended job) {
    return backend.get(Keyspace.ACTIVE_JOBS, Keys.stages(job.job())).isPresent();
  }

  /** Reads the details of a job that has ended. */
  public Optional<WholeJob> details(Ended job) {
    try {
      return Optional.of(jobs.planned(job.job(), job.epoch(), job.request()));
    } catch (UnreadableRecordException e) {
      return Optional.empty(); // It had no plan, or a sweep was faster.
    }
  }

  /** Reads each scheduler's last takeover. */
  public Map<Incarnation, TakeoverRecord> takeovers() {
    Map<Incarnation, TakeoverRecord> found = new HashMap<>();
    forEach(
        Keyspace.TAKEOVERS,
        "",
        "",
        entry ->
            readable(entry, TakeoverRecord::decode)
                .ifPresent(last -> found.put(new Incarnation(entry.key()), last)));
    return found;
  }

  /**
   * A scheduler that is registered.
   *
   * @param createRevision the creation revision of its key
   */
  public record Scheduler(Incarnation incarnation, SchedulerRecord record, long createRevision) {
    /** Returns the scheduler's address, or empty if this version cannot read it. */
    public Optional<HostPort> address() {
      return HostPort.parse(record.address());
    }

    /** Returns the earlier incarnations of this scheduler's process, if it has any. */
    public Optional<Succession> succession() {
      return record.before().last().map(_ -> new Succession(incarnation, record.before()));
    }
  }

  public List<Scheduler> schedulers() {
    List<Scheduler> found = new ArrayList<>();
    forEach(Keyspace.SCHEDULERS, "", "", entry -> found.add(scheduler(entry)));
    return found;
  }

  static Scheduler scheduler(Entry entry) {
    return new Scheduler(new Incarnation(entry.key()), record(entry), entry.createRevision());
  }

  /** Reads whether a scheduler has its key. */
  public boolean hasKey(Incarnation scheduler) {
    return backend.get(Keyspace.SCHEDULERS, scheduler.value()).isPresent();
  }

  public List<Incarnation> schedulerIncarnations() {
    return schedulers().stream().map(Scheduler::incarnation).toList();
  }

  /**
   * Decodes a scheduler's record. One of a newer version counts as present, at an unknown address.
   */
  private static SchedulerRecord record(Entry entry) {
    try {
      return SchedulerRecord.decode(entry.value());
    } catch (UnreadableRecordException e) {
      return new SchedulerRecord("", 0, 0, 0, Lineage.NONE);
    }
  }

  /** Ended jobs whose details are still there. */
  public List<Ended> endedWithDetails() {
    List<Ended> found = new ArrayList<>();
    forEachKey(
        Keyspace.ACTIVE_JOBS,
        Keys.STAGES_PREFIX,
        key -> ended(Keys.jobOfStages(key)).ifPresent(found::add));
    return found;
  }

  /** The scheduler that owned a job when it ended. */
  public record LastOwner(JobId job, Incarnation owner, long epoch) {}

  /**
   * Reads the last owner of an ended job, or empty if this version cannot read the record.
   *
   * @param keyspace the keyspace of its record
   */
  Optional<LastOwner> lastOwner(Keyspace keyspace, JobId job) {
    try {
      return backend
          .get(keyspace, job.value())
          .map(entry -> EndedJob.decode(entry.value()))
          .map(end -> new LastOwner(job, end.owner(), end.epoch()));
    } catch (UnreadableRecordException e) {
      return Optional.empty();
    }
  }

  /**
   * The idempotency key under which a job was sent.
   *
   * @param key its key in {@code SUBMITS}
   * @param writes whether running it again would write again
   */
  record SentUnder(String key, boolean writes) {}

  /**
   * Finds which of these jobs were sent under an idempotency key.
   *
   * @param unreadable takes each job whose request this version cannot read
   */
  Map<JobId, SentUnder> sentUnder(Set<JobId> jobs, Consumer<JobId> unreadable) {
    Map<JobId, SentUnder> keys = new HashMap<>();
    for (List<JobId> some : Lists.partition(jobs.stream().sorted().toList(), REQUESTS_AT_ONCE)) {
      List<Optional<Entry>> found = JobArchive.storedRequests(backend, some);
      for (int i = 0; i < some.size(); i++) {
        JobId job = some.get(i);
        if (found.get(i).isEmpty()) {
          continue;
        }
        JobRequest request =
            readable(found.get(i).orElseThrow(), RecordCodec::decodeRequest).orElse(null);
        if (request == null) {
          unreadable.accept(job);
        } else if (!request.idempotencyKey().isEmpty()) {
          String key = Keys.submit(request.principal(), request.idempotencyKey());
          keys.put(job, new SentUnder(key, StatementHead.writes(request.sql())));
        }
      }
    }
    return keys;
  }

  public Optional<JobRequest> request(JobId job) {
    return jobs.request(job);
  }

  /**
   * The body of a plan.
   *
   * @param number how many plans its job had before
   * @param stages how many stages the job's graph has
   */
  public record PlanBody(Bytes bytes, int number, int stages) {}

  /**
   * Returns the body of a job's plan, or nothing if none was written or a sweep has deleted it.
   *
   * @throws UnreadableRecordException if the store has lost it
   */
  public Optional<PlanBody> planBody(JobId job) {
    Optional<Entry> stages = backend.get(Keyspace.ACTIVE_JOBS, Keys.stages(job));
    if (stages.isEmpty()) {
      return Optional.empty();
    }
    // Pieces beyond these are of a plan that was never complete.
    StoredJob.Plan plan = RecordCodec.decodePlan(stages.get().value());
    String last =
        plan.chunks() == StoredJob.Plan.CHUNKS_UNKNOWN
            ? ""
            : Keys.planChunk(job, plan.firstChunk() + plan.chunks() - 1);
    String after = plan.firstChunk() == 0 ? "" : Keys.planChunk(job, plan.firstChunk() - 1);
    List<Entry> chunks = new ArrayList<>();
    forEach(Keyspace.ACTIVE_JOBS, Keys.planPrefix(job), after, chunks::add);
    var body = new ByteArrayOutputStream();
    Keys.byPlainKey(chunks)
        .tailMap(after, false)
        .forEach((key, chunk) -> {
          if (last.isEmpty() || key.compareTo(last) <= 0) {
            body.writeBytes(chunk.toByteArray());
          }
        });
    if (body.size() == 0 && plan.chunks() != 0 && open(job)) {
      throw new UnreadableRecordException("its body is missing");
    }
    return body.size() == 0
        ? Optional.empty()
        : Optional.of(
            new PlanBody(Bytes.of(body.toByteArray()), plan.number(), plan.stages().size()));
  }

  /** The terminal record; empty while the job has not ended, and when it is long gone. */
  public Optional<Ended> ended(JobId job) {
    for (Keyspace keyspace : List.of(Keyspace.COMPLETED_JOBS, Keyspace.FAILED_JOBS)) {
      Optional<Entry> entry = backend.get(keyspace, job.value());
      if (entry.isPresent()) {
        return ended(entry.get());
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the {@code jobs} that have an owner or whose details are still kept (rule T13). A job's
   * header moves in the commit that writes its stages, and the stages are deleted last. Reading in
   * this order therefore misses no job.
   */
  public List<JobId> known(List<JobId> jobs) {
    Set<JobId> known = new HashSet<>();
    forEachKey(Keyspace.QUEUED_JOBS, Keys.HEADER_PREFIX, key -> known.add(Keys.jobOfHeader(key)));
    forEachKey(Keyspace.ACTIVE_JOBS, Keys.STAGES_PREFIX, key -> known.add(Keys.jobOfStages(key)));
    return jobs.stream().filter(known::contains).toList();
  }

  private Optional<Ended> ended(Entry entry) {
    JobId job = new JobId(entry.key());
    try {
      EndedJob end = EndedJob.decode(entry.value());
      return request(job).map(request -> end.listed(job, request));
    } catch (UnreadableRecordException e) {
      return Optional.empty();
    }
  }

  /** Reads a job's header. It is empty if the job has ended or never existed. */
  public Optional<Header> header(JobId job) {
    return jobs.header(job).map(found -> header(found.keyspace(), found.entry()));
  }

  /** Whether the job has a header, so has not ended. */
  public boolean open(JobId job) {
    // The order matters, because a header moves from the first keyspace to the second.
    return backend.get(Keyspace.QUEUED_JOBS, Keys.header(job)).isPresent()
        || backend.get(Keyspace.ACTIVE_JOBS, Keys.header(job)).isPresent();
  }

  /** Whether someone asked for the job's end (rule D7). */
  public boolean cancelRequested(JobId job) {
    return jobs.cancelRequested(job);
  }

  public Optional<SubmitRecord> submit(String principal, String idempotencyKey) {
    return backend
        .get(Keyspace.SUBMITS, Keys.submit(principal, idempotencyKey))
        .map(entry -> SubmitRecord.decode(entry.value()));
  }

  private void forEach(Keyspace keyspace, String prefix, String after, Consumer<Entry> use) {
    reads.forEach(keyspace, prefix, after, use);
  }

  void forEachKey(Keyspace keyspace, String prefix, Consumer<String> use) {
    String after = "";
    List<String> page;
    do {
      page = backend.scanKeys(keyspace, prefix, after, SCAN_LIMIT);
      page.forEach(use);
      after = page.isEmpty() ? after : page.getLast();
    } while (page.size() == SCAN_LIMIT);
  }
}
