package io.mangonel.scheduler.query;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mangonel.audit.AuditLog;
import io.mangonel.core.Texts;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskUsage;
import io.mangonel.identity.Identity;
import io.mangonel.planner.guard.StatementGuard;
import io.mangonel.planner.guard.StatementReads;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.WriteTarget;
import io.mangonel.planner.text.Confidential;
import io.mangonel.rights.Access;
import io.mangonel.scheduler.insight.JobHistories;
import io.mangonel.scheduler.insight.JobHistory;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.job.Planning;
import io.mangonel.scheduler.job.TrackedJob;
import io.mangonel.state.StateException;
import io.mangonel.wire.Waits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Audits statements. The scheduler that receives one writes a line before it answers. If a job was
 * started, the scheduler that ends it writes a second line with the same job id.
 */
public final class StatementAudit implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StatementAudit.class);
  private static final long READS_WAIT_MS = 5_000;
  private static final int SQL_CHARACTERS_MAX = 1 << 20;

  private final JobDirectory jobs;
  private final JobHistories histories;
  private final Planning planning;
  private final ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor();
  private volatile AuditLog log = AuditLog.OFF;
  private volatile @Nullable CatalogStatements catalog;

  public StatementAudit(JobDirectory jobs, JobHistories histories, Planning planning) {
    this.jobs = jobs;
    this.histories = histories;
    this.planning = planning;
  }

  /** Turns the audit on. Call it before the scheduler starts. */
  public void writeTo(AuditLog target, CatalogStatements names) {
    catalog = names;
    log = target;
    if (target.isOn()) {
      jobs.onEnd(job -> {
        try {
          writers.execute(() -> ended(job));
        } catch (RejectedExecutionException closed) {
          ended(job);
        }
      });
    }
  }

  Answer<Submission> submitted(StatementRequest statement, Answer<Submission> answer) {
    return log.isOn() ? written(statement, answer) : answer;
  }

  /** Audits a statement that was only described or prepared, if that was denied. */
  <T> Answer<T> described(StatementRequest statement, Answer<T> answer) {
    return log.isOn() && answer instanceof Answer.UserFault<T>(String message) && isDenial(message)
        ? written(statement, answer)
        : answer;
  }

  /** Audits a statement that a port has answered itself, or has failed with a message. */
  public static void answered(AuditLog log, Identity user, String sql, Optional<String> failure) {
    log.write(
        "statement",
        user,
        line -> {
          putSql(line, sql, failure.isEmpty());
          failure.ifPresentOrElse(
              message -> putFailure(line, sql, message), () -> line.put("result", "done"));
        });
  }

  private <T> Answer<T> written(StatementRequest statement, Answer<T> answer) {
    log.write(
        "statement",
        statement.identity(),
        line -> {
          String sql = StatementSize.boundIfPossible(statement);
          putSql(line, sql, answer instanceof Answer.Ok);
          switch (answer) {
            case Answer.Ok<T>(T value) -> {
              line.put("result", value instanceof Submission.Job ? "started" : "done");
              if (value instanceof Submission.Job job) {
                line.put("job", job.id().value());
              }
              StatementReads.queryOf(sql)
                  .flatMap(query -> reads(statement, query))
                  .ifPresent(reads -> putReads(line, reads));
            }
            case Answer.UserFault<T>(String message) -> putFailure(line, sql, message);
            case Answer.NotFound<T>(String message) -> putFailure(line, sql, message);
            case Answer.Retryable<T> _, Answer.Leaving<T> _ -> line.put("result", "unknown");
          }
        });
    return answer;
  }

  private static void putReads(ObjectNode line, StatementReads reads) {
    reads.tables().forEach(line.putArray("tables")::add);
    reads.paths().stream().map(AuditedSql::ofPath).forEach(line.putArray("paths")::add);
  }

  /** The statement has run, so no failure here may reach its client, who would send it again. */
  private Optional<StatementReads> reads(StatementRequest statement, String query) {
    CatalogStatements names = requireNonNull(catalog);
    try {
      var meaning = names.meaning(statement);
      return Waits.get(
          planning.reads(
              new StatementGuard.Asked(
                  query,
                  names.settings(statement, meaning),
                  meaning.definitions(),
                  statement.workingDirectory(),
                  Access.OPEN)),
          READS_WAIT_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException | RuntimeException e) {
      LOG.warn(
          "the audit log lacks what a statement of {} reads: {}",
          statement.principal(),
          e.getClass().getSimpleName());
    }
    return Optional.empty();
  }

  private void ended(TrackedJob job) {
    JobRequest request = job.request();
    TerminalRecord end = job.end().join();
    log.write(
        "job",
        new Identity(request.principal(), false, List.of(), "", ""),
        line -> {
          line.put("job", job.id().value());
          putSql(line, request.sql(), true);
          switch (end) {
            case TerminalRecord.Finished finished ->
                line.put("result", "done")
                    .put(
                        "rows",
                        finished.result().stream().mapToLong(part -> part.output().rows()).sum());
            case TerminalRecord.Failed failed -> putFailure(line, request.sql(), failed.message());
            case TerminalRecord.Cancelled _ -> line.put("result", "cancelled");
          }
          line.put("elapsed_ms", end.endedAtMs() - request.submittedAtMs());
          putUsage(line, job.id(), end);
          try {
            jobs.plan(job).ifPresent(planned -> putFiles(line, job.id(), planned.plan()));
          } catch (StateException e) {
            LOG.warn("the audit log lacks the files of job {}: {}", job.id(), e.getMessage());
          }
        });
  }

  private void putUsage(ObjectNode line, JobId job, TerminalRecord end) {
    Map<TaskAttemptId, Optional<TaskUsage>> attempts = new HashMap<>();
    JobHistory.View history = histories.find(job).orElse(JobHistory.View.NONE);
    history
        .attempts()
        .forEach(attempt -> attempts.put(attempt.id(), Optional.ofNullable(attempt.usage())));
    if (end instanceof TerminalRecord.Finished finished) {
      // A light job ends before its history is written (rule D12).
      finished
          .result()
          .forEach(part ->
              attempts.merge(
                  part.attempt(),
                  Optional.ofNullable(part.output().usage()),
                  (known, other) -> known.or(() -> other)));
      line.put(
          "result_bytes",
          finished.result().stream().mapToLong(part -> part.output().bytes()).sum());
    }
    attempts.values().stream()
        .flatMap(Optional::stream)
        .reduce(TaskUsage::plus)
        .ifPresent(sum ->
            line.put("cpu_ms", sum.cpuMicros() / 1_000.0).put("read_bytes", sum.readBytes()));
  }

  private void putFiles(ObjectNode line, JobId job, QueryPlan plan) {
    Map<String, Long> sizes = new TreeMap<>();
    plan.pins().forEach(pin -> sizes.put(AuditedSql.ofPath(pin.path()), pin.bytes()));
    sizes.keySet().forEach(line.putArray("files_read")::add);
    line.put("file_bytes", sizes.values().stream().mapToLong(Long::longValue).sum());
    if (plan.stages().getLast().output() instanceof StageOutput.Publish(WriteTarget target)) {
      line.put("written_to", target.path());
      StagePlan writing = plan.stages().get(plan.stages().size() - 2);
      Map<Integer, Long> parts = new HashMap<>();
      histories.find(job).orElse(JobHistory.View.NONE).attempts().stream()
          .filter(attempt -> attempt.id().stage() == writing.id() && attempt.usage() != null)
          .forEach(attempt -> parts.put(attempt.id().partition(), attempt.bytes()));
      if (parts.size() == writing.tasks()) {
        line.put("written_bytes", parts.values().stream().mapToLong(Long::longValue).sum());
      }
    }
  }

  private static void putSql(ObjectNode line, String sql, boolean accepted) {
    String text = AuditedSql.of(sql, accepted);
    line.put("sql", Texts.start(text, SQL_CHARACTERS_MAX));
    if (text.length() > SQL_CHARACTERS_MAX) {
      line.put("sql_cut", true);
    }
  }

  /** Only the first line of an error is kept, because the others quote the statement or rows. */
  private static void putFailure(ObjectNode line, String sql, String message) {
    line.put("result", isDenial(message) ? "denied" : "failed");
    if (isDenial(message) || !AuditedSql.isConfidential(sql)) {
      line.put(
          "reason",
          AuditedSql.withoutUrlSecrets(
              Confidential.error(message, sql).lines().findFirst().orElse("")));
    }
  }

  private static boolean isDenial(String message) {
    return message.startsWith("permission denied");
  }

  /** Waits for the lines of jobs that have just ended. */
  @Override
  public void close() {
    writers.close();
  }
}
