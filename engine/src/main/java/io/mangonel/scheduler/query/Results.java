package io.mangonel.scheduler.query;

import io.mangonel.core.cancel.AbsentClients;
import io.mangonel.core.owner.Event;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.record.TerminalRecord.ResultPart;
import io.mangonel.core.task.OutputFile;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.stage.QueryPlan.ResultColumn;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.scheduler.cluster.ClientJobs;
import io.mangonel.scheduler.job.JobDirectory;
import io.mangonel.scheduler.job.PlannedQuery;
import io.mangonel.scheduler.job.TrackedJob;
import io.mangonel.scheduler.loop.EventQueue;
import io.mangonel.scheduler.peer.ExecutorDirectory;
import io.mangonel.shuffle.ExchangeStore;
import io.mangonel.wire.executor.ExecutorClient;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Rows of ended jobs. */
public final class Results {
  private final EventQueue events;
  private final JobDirectory jobs;
  private final ExecutorDirectory executors;
  private final ResultFiles files;
  private final ClientJobs clientJobs;
  private final boolean shared;
  private final JobReports reports;

  public Results(
      EventQueue events,
      JobDirectory jobs,
      ExecutorDirectory executors,
      ExecutorClient client,
      ExchangeStore exchange,
      ClientJobs clientJobs,
      boolean shared,
      JobReports reports) {
    this.events = events;
    this.jobs = jobs;
    this.executors = executors;
    this.files = new ResultFiles(executors, client, exchange);
    this.clientJobs = clientJobs;
    this.shared = shared;
    this.reports = reports;
  }

  /** Waits for the end of the job, then opens its rows; empty when it has not ended by then. */
  Answer<Optional<ResultStream>> open(TrackedJob job, long timeoutMs) {
    clientJobs.lost().found(job.id());
    clientJobs.foreign().follow(job);
    if (job.awaitEnd(timeoutMs)) {
      return open(job, job.end().join()).then(rows -> new Answer.Ok<>(Optional.of(rows)));
    }
    return job.isLeft() || Thread.currentThread().isInterrupted()
        ? new Answer.Retryable<>("the scheduler is shutting down")
        : new Answer.Ok<>(Optional.empty());
  }

  /**
   * Works like {@link #open(TrackedJob, long)}, but gives the parts of an answer while the job
   * runs. Clients of a scheduler that is not the owner wait for the end.
   */
  Answer<Optional<ResultStream>> openEarly(TrackedJob job, long timeoutMs) {
    Optional<PlannedQuery> plan = job.end().isDone() ? Optional.empty() : jobs.plan(job);
    if (plan.isEmpty()
        || plan.get().plan().parts() == 1
        || plan.get().plan().analyze()
        || jobs.isForeign(job)) {
      return open(job, timeoutMs);
    }
    clientJobs.lost().found(job.id());
    var source = new PartSource(events, files, job);
    try {
      Optional<ResultPart> first = source.await(0, timeoutMs);
      if (first.isEmpty()) {
        return new Answer.Ok<>(Optional.empty());
      }
      // The job may have got another plan during the wait (rule D13).
      Optional<PlannedQuery> current = jobs.plan(job, first.get().attempt().plan());
      if (current.isEmpty() || job.end().isDone()) {
        return open(job, timeoutMs);
      }
      QueryPlan running = current.get().plan();
      var parts = new AnswerParts(source, running.parts());
      return new Answer.Ok<>(
          Optional.of(read(job, running.columns(), ResultStream.UNKNOWN_ROWS, parts)));
    } catch (UnfinishedException ended) {
      return ended.answer();
    }
  }

  /** Waits for a job's end, and opens its rows if they are in its record and so need no keeping. */
  Optional<ResultStream> inline(TrackedJob job, long timeoutMs) {
    if (!job.awaitEnd(timeoutMs)
        || !(job.end().join() instanceof TerminalRecord.Finished(List<ResultPart> parts, long _))
        || parts.size() > 1
        || parts.getFirst().output().inline().isEmpty()) {
      return Optional.empty();
    }
    ResultPart part = parts.getFirst();
    var arrow = new ByteArrayInputStream(part.output().inline().toByteArray());
    return jobs.plan(job, part.attempt().plan())
        .map(PlannedQuery::plan)
        .filter(plan -> !plan.analyze())
        .map(plan -> new ResultStream(plan.columns(), part.output().rows(), arrow, plan.notices()));
  }

  private Answer<ResultStream> open(TrackedJob job, TerminalRecord record) {
    return record instanceof TerminalRecord.Finished(List<ResultPart> parts, long _)
        ? rows(job, parts)
        : withoutRows(job, record);
  }

  /** The answer to a client that asks for the rows of a job that failed or was cancelled. */
  static <T> Answer<T> withoutRows(TrackedJob job, TerminalRecord record) {
    return switch (record) {
      case TerminalRecord.Finished _ -> throw new IllegalStateException("has rows: " + job.id());
      case TerminalRecord.Failed(String message, boolean retryable, long _) ->
          retryable ? new Answer.Retryable<>(message) : new Answer.UserFault<>(message);
      case TerminalRecord.Cancelled(String reason, long _) -> cancelled(job, reason);
    };
  }

  static <T> Answer<T> cancelled(TrackedJob job, String reason) {
    String message = "job " + job.id() + " was cancelled: " + reason;
    return reason.equals(AbsentClients.REASON)
        ? new Answer.Retryable<>(message + "; run the statement again")
        : new Answer.UserFault<>(message);
  }

  /** Whether its whole answer is in its record, which outlives its plan: how many rows it wrote. */
  static boolean isCountOfWrite(TrackedJob job) {
    return job.end().isDone()
        && job.end().join() instanceof TerminalRecord.Finished(List<ResultPart> parts, long _)
        && StatementHead.of(job.request().sql()) instanceof StatementHead.Copy
        && !parts.getFirst().output().inline().isEmpty();
  }

  private Answer<ResultStream> rows(TrackedJob job, List<ResultPart> parts) {
    Optional<PlannedQuery> plan = jobs.plan(job, parts.getFirst().attempt().plan());
    if (plan.isEmpty() && isCountOfWrite(job)) {
      byte[] count = parts.getFirst().output().inline().toByteArray();
      return new Answer.Ok<>(
          read(job, List.of(QueryPlan.COUNT), 1, new ByteArrayInputStream(count)));
    }
    if (plan.isEmpty()) {
      return new Answer.NotFound<>(
          job.planFault().orElse("the result of job " + job.id() + " is no longer kept"));
    }
    if (plan.get().plan().analyze()) {
      return analyzed(job, plan.get());
    }
    List<ResultColumn> columns = plan.get().plan().columns();
    if (parts.size() > 1 || parts.getFirst().output().inExchange()) {
      long all = parts.stream().mapToLong(part -> part.output().rows()).sum();
      var inOrder = new AnswerParts(new PartSource(events, files, job), parts.size());
      return new Answer.Ok<>(read(job, columns, all, inOrder));
    }
    ResultPart part = parts.getFirst();
    long rows = part.output().rows();
    if (!part.output().inline().isEmpty()) {
      byte[] arrow = part.output().inline().toByteArray();
      return new Answer.Ok<>(read(job, columns, rows, new ByteArrayInputStream(arrow)));
    }
    if (part.output().files().isEmpty()) {
      return new Answer.Retryable<>("the result was lost; run the statement again");
    }
    OutputFile file = part.output().files().getFirst();
    if (executors.address(part.executor()).isEmpty()) {
      return new Answer.Retryable<>(
          "executor " + part.executor() + ", which holds the result, is not reachable");
    }
    return new Answer.Ok<>(read(job, columns, rows, files.open(part.executor(), file, 0)));
  }

  /** Answers EXPLAIN ANALYZE with a report on the job's stages, instead of their rows. */
  private Answer<ResultStream> analyzed(TrackedJob job, PlannedQuery plan) {
    Optional<JobDetail> detail = reports.ended(job);
    if (detail.isEmpty()) {
      return Answer.overloaded();
    }
    int slots =
        events
            .ask(core ->
                core.executors().stream()
                    .filter(view -> view.alive())
                    .mapToInt(view -> view.info().slots())
                    .sum())
            .orElse(0);
    List<String> lines = AnalyzeText.of(plan.plan(), detail.get(), slots).lines().toList();
    var arrow = new ByteArrayInputStream(TextRows.arrow(lines));
    return new Answer.Ok<>(read(job, plan.plan().columns(), lines.size(), arrow));
  }

  /**
   * Keeps a job's result until the returned action is run (rule T15). That counts from the end of
   * the job on: while a job runs, everything that it has made is kept.
   */
  Runnable keep(TrackedJob job) {
    var reading = new Reading(job);
    if (job.end().isDone()) {
      reading.begin();
    } else {
      var _ = job.end().thenRunAsync(reading::begin, Thread::startVirtualThread);
    }
    return reading::end;
  }

  /** The result is kept until the stream is closed. */
  private ResultStream read(
      TrackedJob job, List<ResultColumn> columns, long rows, InputStream arrow) {
    List<String> notices = jobs.plan(job).map(known -> known.plan().notices()).orElse(List.of());
    Runnable release = keep(job);
    var pinned =
        new FilterInputStream(arrow) {
          @Override
          public void close() throws IOException {
            release.run();
            super.close();
          }
        };
    return new ResultStream(columns, rows, pinned, notices);
  }

  /** Tells the schedulers that would delete a result that a client reads it. */
  private final class Reading {
    private final TrackedJob job;
    private @Nullable Runnable elsewhere;
    private boolean ended;

    Reading(TrackedJob job) {
      this.job = job;
    }

    synchronized void begin() {
      if (!ended) {
        events.put(new Event.ReadingBegins(job.id()));
        elsewhere = shared ? clientJobs.foreign().reading(job.id()) : () -> {};
      }
    }

    synchronized void end() {
      Runnable last = elsewhere;
      if (!ended && last != null) {
        events.put(new Event.ReadingEnds(job.id()));
        last.run();
      }
      ended = true;
    }
  }
}
