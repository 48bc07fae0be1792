package io.mangonel.scheduler.query;

import com.google.common.util.concurrent.Uninterruptibles;
import io.mangonel.catalog.CatalogOutcome;
import io.mangonel.catalog.Sessions;
import io.mangonel.catalog.UnconfirmedWrites;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.JobId;
import io.mangonel.identity.Identity;
import io.mangonel.scheduler.store.StoredState;
import io.mangonel.scheduler.store.SubmitRecord;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** Chooses idempotency keys for the writes of a session whose protocol has none (rule D16). */
public final class WriteKeys {
  /** This long after a write's end, an equal one is the next run and no repetition. */
  private static final Duration REPEATED_WITHIN = Duration.ofMinutes(10);

  /**
   * Clients do not wait after their goodbye, so their next connection may overtake its
   * confirmation.
   */
  private static final long CONFIRMATION_WAIT_MS = 5_000;

  private static final long FIRST_PAUSE_MS = 20;

  /**
   * A connection that is about to write.
   *
   * @param connection its number, from {@link #connect}
   * @param write the number of this write on the connection
   * @param held the keys of the connection's unconfirmed writes
   */
  public record Writer(long connection, long write, Set<String> held) {}

  /**
   * @param earlier the job that was started under this key
   */
  public record Choice(String key, Optional<JobId> earlier) {}

  /** A job under an idempotency key, with its end if it has one. */
  public record KeyedJob(JobId id, Optional<TerminalRecord> end) {}

  private final UnconfirmedWrites writes;
  private final Function<String, Optional<KeyedJob>> jobs;
  private final LongConsumer pauseMs;

  /**
   * @param jobs finds the user's job under a stored idempotency key
   */
  public WriteKeys(
      Sessions sessions,
      Identity user,
      String session,
      Function<String, Optional<KeyedJob>> jobs,
      LongSupplier nowMs,
      LongConsumer pauseMs) {
    this.writes = new UnconfirmedWrites(sessions, user.scoped(session), user.name(), nowMs);
    this.jobs = key -> jobs.apply(user.scoped(key));
    this.pauseMs = pauseMs;
  }

  static WriteKeys of(
      Sessions sessions, Identity user, String session, StoredState stored, LongSupplier nowMs) {
    return new WriteKeys(
        sessions,
        user,
        session,
        key ->
            stored
                .submit(user.name(), key)
                .map(SubmitRecord::job)
                .map(job -> new KeyedJob(job, stored.ended(job).map(ended -> ended.record()))),
        nowMs,
        ms -> Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(ms)));
  }

  /** Returns the number of a new connection. */
  public Answer<Long> connect() {
    return writes
        .connect()
        .<Answer<Long>>map(Answer.Ok::new)
        .orElseGet(() ->
            new Answer.Retryable<>(
                "the state store did not store the named session; try again later"));
  }

  /**
   * Stores and returns the key of an equal unconfirmed write, or else a new key. The choice is
   * empty if a newer connection has written.
   */
  public Answer<Optional<Choice>> choose(JobRequest request, Writer writer) {
    String hash = SubmitRecord.hash(request);
    long waitedMs = 0;
    int conflicts = 0;
    while (conflicts < CatalogOutcome.ATTEMPTS_MAX) {
      UnconfirmedWrites.Seen seen = writes.find(hash, writer.held);
      if (seen.writer() > writer.connection) {
        return new Answer.Ok<>(Optional.empty());
      }
      Optional<KeyedJob> job = seen.key().flatMap(jobs);
      Optional<TerminalRecord> end = job.flatMap(KeyedJob::end);
      boolean running = job.isPresent() && end.isEmpty();
      boolean mayBeConfirmed =
          seen.key().isPresent() && seen.writer() != writer.connection && !running;
      if (mayBeConfirmed && waitedMs < CONFIRMATION_WAIT_MS) {
        long nextMs = Math.max(FIRST_PAUSE_MS, waitedMs);
        pauseMs.accept(nextMs);
        waitedMs += nextMs;
        continue;
      }
      Choice choice =
          seen.key()
              .filter(_ -> end.isEmpty() || answers(end.get(), request))
              .map(key -> new Choice(key, job.map(KeyedJob::id)))
              .orElseGet(() -> new Choice(newKey(writer, seen.key()), Optional.empty()));
      Optional<CatalogOutcome> taken =
          writes.take(writer.connection, seen, choice.key, hash, writer.held);
      if (taken.isPresent()) {
        return CatalogStatements.answer(taken.get())
            .then(_ -> new Answer.Ok<>(Optional.of(choice)));
      }
      conflicts++;
    }
    return new Answer.Retryable<>("other connections keep writing in this session; try again");
  }

  /** Notes that the client has the answers of these writes, so that equal ones run anew. */
  public Answer<Submission> confirm(long connection, List<String> keys) {
    return CatalogStatements.answer(writes.confirm(connection, keys));
  }

  /**
   * Equal writes get their keys in sorted order, so a key begins with its place in the session. One
   * that replaces another keeps that place; otherwise a repetition would find a different key
   * first.
   */
  private static String newKey(Writer writer, Optional<String> replaced) {
    String place =
        replaced
            .map(key -> key.split("-", 2)[0])
            .orElseGet(
                () -> String.format(Locale.ROOT, "%012x%08x", writer.connection, writer.write));
    return place + "-" + UUID.randomUUID();
  }

  private static boolean answers(TerminalRecord end, JobRequest request) {
    return end instanceof TerminalRecord.Finished
        && request.submittedAtMs() - end.endedAtMs() < REPEATED_WITHIN.toMillis();
  }
}
