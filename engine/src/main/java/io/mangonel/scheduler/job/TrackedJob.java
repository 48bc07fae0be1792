package io.mangonel.scheduler.job;

import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.record.TerminalRecord.ResultPart;
import io.mangonel.core.task.JobId;
import io.mangonel.wire.Waits;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** A job as its waiting clients see it: accepted, planned or ended. It is thread-safe. */
public final class TrackedJob {
  private final JobId id;
  private final JobRequest request;
  private final CompletableFuture<Acceptance> acceptance = new CompletableFuture<>();
  private final CompletableFuture<TerminalRecord> end = new CompletableFuture<>();

  private final CompletableFuture<PlannedQuery> planned = new CompletableFuture<>();
  private final CompletableFuture<Void> left = new CompletableFuture<>();

  private final WaitingClients clients = new WaitingClients();
  private final EarlyRows rows = new EarlyRows();

  /** Held by who reads the plan from the store. */
  private final ReentrantLock reading = new ReentrantLock();

  private volatile @Nullable PlannedQuery plan;
  private volatile @Nullable String rejection;
  private volatile @Nullable String planFault;

  /** It is kept until the job ends. */
  private volatile @Nullable Origin origin;

  /** Whether the job was taken. */
  public sealed interface Acceptance {
    record Accepted() implements Acceptance {}

    record Refused(String message, boolean retryable) implements Acceptance {}

    /** This process ends, or has lost its key; whether it was taken the store knows. */
    record Left(String reason) implements Acceptance {}

    /** Another submit under its idempotency key was first, and asks for the same. */
    record Exists(JobId existing) implements Acceptance {}
  }

  TrackedJob(JobId id, JobRequest request, @Nullable PlannedQuery plan) {
    this.id = id;
    this.request = request;
    this.plan = plan;
  }

  /** The statement is known not to be plannable. */
  public void rejected(String message) {
    rejection = message;
  }

  public void keepOrigin(Origin submitted) {
    origin = submitted;
  }

  Optional<Origin> origin() {
    return Optional.ofNullable(origin);
  }

  void forgetOrigin() {
    origin = null;
  }

  void planFault(String reason) {
    planFault = "this version cannot read the plan of job " + id + " (" + reason + ")";
  }

  /** Returns why this version cannot read the stored plan, if it has found that. */
  public Optional<String> planFault() {
    return Optional.ofNullable(planFault);
  }

  Optional<String> rejection() {
    return Optional.ofNullable(rejection);
  }

  /** Waits until it is planned or has ended; false when the time is over, or this process ends. */
  public boolean awaitPlan(long timeoutMs) {
    await(planned, timeoutMs);
    return planned.isDone() || end.isDone();
  }

  /** Waits until its end is durable; false when the time is over, or this process ends. */
  public boolean awaitEnd(long timeoutMs) {
    await(end, timeoutMs);
    return end.isDone();
  }

  /**
   * Waits until rows of this partition of the answer may be read, or the job has ended; empty when
   * it has, when the time is over, and when this process ends.
   */
  public Optional<ResultPart> awaitRows(int partition, long timeoutMs) {
    CompletableFuture<ResultPart> ready = rows.of(partition);
    await(ready, timeoutMs);
    return Optional.ofNullable(ready.getNow(null));
  }

  /** The rows that may be read before the end. */
  public EarlyRows rows() {
    return rows;
  }

  /** This process ends: nobody hears anything more of the job here. */
  void leave() {
    acceptance.complete(new Acceptance.Left("the scheduler is shutting down"));
    left.complete(null);
  }

  /** Whether this process ends, and had not heard of the job's end. */
  public boolean isLeft() {
    return left.isDone() && !end.isDone();
  }

  /**
   * Waits for a future, the job's end or that of this process. A client repeats this for hours, so
   * the time limit is one more future: whichever completes first takes the wait off the others.
   */
  private void await(CompletableFuture<?> wanted, long timeoutMs) {
    if (wanted.isDone() || end.isDone()) {
      return;
    }
    CompletableFuture<Boolean> over = Waits.orElse(new CompletableFuture<>(), timeoutMs, true);
    try {
      var _ = CompletableFuture.anyOf(wanted, end, left, over).get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException("nobody fails these", e);
    } finally {
      over.complete(true);
    }
  }

  public JobId id() {
    return id;
  }

  public JobRequest request() {
    return request;
  }

  /** Returns the clients that wait for the job or read its rows. */
  public WaitingClients clients() {
    return clients;
  }

  public CompletableFuture<Acceptance> acceptance() {
    return acceptance;
  }

  /** Completes when the end is durable. */
  public CompletableFuture<TerminalRecord> end() {
    return end;
  }

  ReentrantLock reading() {
    return reading;
  }

  /** The plan, when it is in memory. */
  public Optional<PlannedQuery> plan() {
    return Optional.ofNullable(plan);
  }

  void plan(PlannedQuery value) {
    plan = value;
    planned.complete(value);
  }

  boolean hasPlanFrom(int number) {
    return plan().filter(known -> known.number() >= number).isPresent();
  }

  /** Lets the next reader get the plan from the store. */
  void forgetPlan() {
    reading.lock();
    try {
      plan = null;
      planFault = null;
    } finally {
      reading.unlock();
    }
  }
}
