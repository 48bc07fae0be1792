package io.mangonel.scheduler.store;

import io.mangonel.core.Bytes;
import io.mangonel.core.UnreadableRecordException;
import io.mangonel.core.graph.GraphTransition;
import io.mangonel.core.graph.SnapshotVersion;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.LogEntry;
import io.mangonel.core.record.RecordCodec;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.task.JobId;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend.Entry;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;

/** Reads whole jobs: request, plan, snapshot, log. */
final class JobReader {
  private final StoreReads reads;

  JobReader(StoreReads reads) {
    this.reads = reads;
  }

  /** A job's header, wherever it is. */
  record Header(Keyspace keyspace, Entry entry) {
    boolean planned() {
      return keyspace == Keyspace.ACTIVE_JOBS;
    }
  }

  Optional<Header> header(JobId job) {
    // The order matters, because a header moves from the first keyspace to the second.
    for (Keyspace keyspace : List.of(Keyspace.QUEUED_JOBS, Keyspace.ACTIVE_JOBS)) {
      Optional<Entry> entry = reads.get(keyspace, Keys.header(job));
      if (entry.isPresent()) {
        return Optional.of(new Header(keyspace, entry.get()));
      }
    }
    return Optional.empty();
  }

  /**
   * A job that has not ended.
   *
   * @throws UnreadableRecordException when this version cannot read it
   */
  WholeJob job(Header header) {
    JobId job = Keys.jobOfHeader(header.entry.key());
    long epoch = JobHeader.decode(header.entry.value()).epoch();
    JobRequest request =
        request(job).orElseThrow(() -> new UnreadableRecordException("its request is missing"));
    if (!header.planned()) {
      return new WholeJob(
          new StoredJob(job, epoch, request, null, null, 0, 0, List.of(), cancelRequested(job)),
          List.of());
    }
    return planned(job, epoch, request);
  }

  /** Works like {@link #job}, for a job whose header is already known or deleted. */
  WholeJob planned(JobId job, long epoch, JobRequest request) {
    StoredJob.Plan plan =
        RecordCodec.decodePlan(
            reads
                .get(Keyspace.ACTIVE_JOBS, Keys.stages(job))
                .orElseThrow(() -> new UnreadableRecordException("its stages are missing"))
                .value());
    Optional<SnapshotRecord> snapshot =
        reads
            .get(Keyspace.ACTIVE_JOBS, Keys.snapshot(job))
            .map(entry -> SnapshotRecord.decode(entry.value()));
    long covered = snapshot.map(SnapshotRecord::sequence).orElse(0L);
    // Entries that the snapshot covers may still be there.
    List<LogEntry> log = logAfter(job, Keys.log(job, covered));
    int chunks = snapshot.map(SnapshotRecord::chunks).orElse(0);
    Bytes graph = snapshot.map(found -> graph(job, found)).orElse(null);
    if (graph != null) {
      SnapshotVersion.check(graph); // The event loop would take a later version for damage.
    }
    List<List<GraphTransition>> transitions = log.stream().map(LogEntry::transitions).toList();
    return new WholeJob(
        new StoredJob(
            job, epoch, request, plan, graph, covered, chunks, transitions, cancelRequested(job)),
        graph == null ? log : log(job));
  }

  private List<LogEntry> logAfter(JobId job, String key) {
    return Keys.byPlainKey(reads.all(Keyspace.ACTIVE_JOBS, Keys.logPrefix(job), key))
        .tailMap(key, false)
        .values()
        .stream()
        .map(RecordCodec::decodeLogEntry)
        .toList();
  }

  private Bytes graph(JobId job, SnapshotRecord snapshot) {
    Bytes inline = snapshot.inline();
    if (inline != null) {
      return inline;
    }
    var chunks = Keys.byPlainKey(reads.all(Keyspace.ACTIVE_JOBS, Keys.snapshotPrefix(job), ""));
    var graph = new ByteArrayOutputStream();
    for (int index = 0; index < snapshot.chunks(); index++) {
      String key = Keys.snapshotChunk(job, snapshot.sequence(), index);
      Bytes chunk = chunks.get(key);
      if (chunk == null) {
        throw new UnreadableRecordException(key + " is missing");
      }
      graph.writeBytes(chunk.toByteArray());
    }
    return Bytes.of(graph.toByteArray());
  }

  /** A job's log, in order; empty when it is gone, or when this version cannot read it. */
  private List<LogEntry> log(JobId job) {
    try {
      return logAfter(job, "");
    } catch (UnreadableRecordException e) {
      return List.of();
    }
  }

  Optional<JobRequest> request(JobId job) {
    return reads
        .get(Keyspace.QUEUED_JOBS, Keys.request(job))
        .map(entry -> RecordCodec.decodeRequest(entry.value()));
  }

  boolean cancelRequested(JobId job) {
    return reads.get(Keyspace.CANCELS, job.value()).isPresent();
  }
}
