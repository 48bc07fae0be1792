package io.mangonel.workbench.simulation.access;

import io.mangonel.core.Bytes;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.JobId;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.scheduler.query.WriteKeys;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateLimits;
import io.mangonel.workbench.simulation.oracle.Oracle;
import io.mangonel.workbench.simulation.world.Fault;
import io.mangonel.workbench.simulation.world.World;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The jobs of a named session, and the oracle of rule D16. A key starts at most one job here; the
 * simulated cluster checks that (rule D6).
 */
final class WriteLedger {
  private static final long REPEATED_WITHIN_MS = 10 * 60_000;
  private static final int JOB_MAX_MS = 300;

  /** The writes that a client means once, however often it sends them. */
  record Batch(int number, List<String> writes) {}

  private record Started(JobId id, Batch batch, String sql) {}

  private final AccessSimulation simulation;
  private final World world;
  private final Map<String, Started> byKey = new HashMap<>();
  private final Map<JobId, TerminalRecord> ends = new HashMap<>();
  private final Set<JobId> confirmed = new HashSet<>();
  private final Set<Bytes> records = new HashSet<>();

  WriteLedger(AccessSimulation simulation) {
    this.simulation = simulation;
    this.world = simulation.world;
  }

  /** Remembers what a commit has stored. */
  void committed() {
    simulation
        .store
        .scan(Keyspace.SESSIONS, "", "", StateLimits.SCAN_ENTRIES_MAX)
        .forEach(entry -> records.add(entry.value()));
  }

  Optional<WriteKeys.KeyedJob> find(String storedKey) {
    return Optional.ofNullable(byKey.get(storedKey))
        .map(job -> new WriteKeys.KeyedJob(job.id, end(job.id)));
  }

  Optional<TerminalRecord> end(JobId job) {
    return Optional.ofNullable(ends.get(job));
  }

  boolean idle() {
    return ends.size() == byKey.size();
  }

  JobId submit(StatementRequest write, Batch batch) {
    String key = Objects.requireNonNull(write.idempotencyKey());
    Oracle.check(
        records.stream()
            .anyMatch(bytes ->
                new String(bytes.toByteArray(), StandardCharsets.ISO_8859_1).contains(key)),
        "D16: a write is submitted before its key is stored");
    Started job =
        byKey.computeIfAbsent(write.identity().scoped(key), _ -> start(batch, write.sql()));
    Oracle.check(job.sql.equals(write.sql()), "D16: two statements share a key");
    return job.id;
  }

  private Started start(Batch batch, String sql) {
    long before =
        byKey.values().stream()
            .filter(job ->
                job.batch.equals(batch) && job.sql.equals(sql) && counts(job.id, world.nowMs()))
            .count();
    Oracle.check(
        before < Collections.frequency(batch.writes, sql),
        "D16: " + sql + " is written twice for " + batch);
    var id = new JobId("j" + byKey.size());
    simulation.note(id + " starts " + sql + " of " + batch);
    world.after(
        world.random.nextInt(JOB_MAX_MS)
            + (world.happens(Fault.TASK_SLOW) ? REPEATED_WITHIN_MS : 0),
        () -> {
          ends.put(
              id,
              world.happens(Fault.TASK_FAILED)
                  ? new TerminalRecord.Failed(
                      "a task failed", world.random.nextBoolean(), world.nowMs())
                  : new TerminalRecord.Finished(List.of(), world.nowMs()));
          simulation.note(id + " ends: " + ends.get(id));
        });
    return new Started(id, batch, sql);
  }

  /** Returns whether an equal write at this time would repeat the job. */
  private boolean counts(JobId job, long atMs) {
    return end(job)
        .map(end ->
            end.endedAtMs() >= atMs
                || (end instanceof TerminalRecord.Finished
                    && atMs - end.endedAtMs() < REPEATED_WITHIN_MS))
        .orElse(true);
  }

  void confirmed(List<JobId> jobs) {
    confirmed.addAll(jobs);
  }

  /** Checks the jobs by which a client's batch was answered. */
  void checkAnswer(List<JobId> jobs, long sentMs) {
    Oracle.check(
        Set.copyOf(jobs).size() == jobs.size(),
        "D16: a write is lost, because two share a job: " + jobs);
    for (JobId job : jobs) {
      Oracle.check(
          !confirmed.contains(job),
          "D16: a write is lost, because the confirmed job " + job + " answers it");
      Oracle.check(counts(job, sentMs), "D16: a write gets the failed or old job " + job);
    }
  }
}
