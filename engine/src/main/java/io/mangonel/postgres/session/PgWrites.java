package io.mangonel.postgres.session;

import io.mangonel.catalog.UnconfirmedWrites;
import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.postgres.frame.PgLimits;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.QueryService;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.scheduler.query.Submission;
import io.mangonel.scheduler.query.WriteKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps the idempotency keys of a named session's writes until the client has their answers (rule
 * D16).
 */
public final class PgWrites {

  /** After these errors a write may have happened all the same. */
  private static final Set<SqlState> UNSURE =
      Set.of(SqlState.INSUFFICIENT_RESOURCES, SqlState.IO_ERROR, SqlState.INTERNAL_ERROR);

  /** The session's {@link WriteKeys}, at a running or a simulated scheduler. */
  public interface SessionKeys {
    Answer<Long> connect();

    Answer<Optional<WriteKeys.Choice>> choose(StatementRequest write, WriteKeys.Writer writer);

    Answer<Submission> confirm(long connection, List<String> keys);
  }

  private record Served(Supplier<QueryService> queries, String session) implements SessionKeys {
    @Override
    public Answer<Long> connect() {
      return queries.get().connectWriter(session);
    }

    @Override
    public Answer<Optional<WriteKeys.Choice>> choose(
        StatementRequest write, WriteKeys.Writer writer) {
      return queries.get().writeKey(write, writer);
    }

    @Override
    public Answer<Submission> confirm(long connection, List<String> keys) {
      return queries.get().confirmWrites(session, connection, keys);
    }
  }

  private final SessionKeys stored;
  private final LongSupplier nowNs;
  private final List<String> unanswered = new ArrayList<>();
  private final Map<String, Long> answeredNs = new HashMap<>();
  private long connection;
  private long count;

  PgWrites(Supplier<QueryService> queries, String session) {
    this(new Served(queries, session), System::nanoTime);
  }

  public PgWrites(SessionKeys stored, LongSupplier nowNs) {
    this.stored = stored;
    this.nowNs = nowNs;
  }

  /**
   * Numbers the connection of a named session. It must be called before the first ReadyForQuery.
   */
  public void connect() {
    connection = PgJob.value(stored.connect(), "");
  }

  /** Returns the write under its key, which is stored by then. */
  public StatementRequest keyed(StatementRequest write, Consumer<String> notices) {
    var held = new HashSet<>(unanswered);
    held.addAll(answeredNs.keySet());
    PgLimits.check(
        held.size() + 1, UnconfirmedWrites.KEYS_MAX, "writes in a batch of a named session");
    WriteKeys.Choice choice =
        PgJob.value(stored.choose(write, new WriteKeys.Writer(connection, count++, held)), "")
            .orElseThrow(PgWrites::superseded);
    unanswered.add(choice.key());
    choice
        .earlier()
        .ifPresent(job ->
            notices.accept(
                "this repeats job "
                    + job
                    + ", whose answer was not confirmed, and does not write again"));
    return new StatementRequest(
        write.sql(),
        write.identity(),
        write.sessionId(),
        choice.key(),
        write.workingDirectory(),
        write.settings(),
        write.values(),
        0,
        false);
  }

  private static PgException superseded() {
    return new PgException(
        SqlState.ADMIN_SHUTDOWN,
        "a newer connection has written under this mangonel_session:"
            + " connect again, and give each open connection its own name");
  }

  /** Leaves the keys in the store for a repetition if the error does not tell the outcome. */
  public void failed(PgException error) {
    if (UNSURE.contains(error.state())) {
      unanswered.clear();
    }
  }

  /** Notes that all answers are about to be sent. */
  public void answered() {
    unanswered.forEach(key -> answeredNs.put(key, nowNs.getAsLong()));
    unanswered.clear();
  }

  /** Confirms the writes that were answered before a message of the client arrived. */
  public void confirm(long arrivedNs) {
    if (answeredNs.isEmpty()) {
      return;
    }
    List<String> keys =
        answeredNs.entrySet().stream()
            .filter(each -> arrivedNs - each.getValue() > 0)
            .map(Map.Entry::getKey)
            .toList();
    if (!keys.isEmpty()) {
      PgJob.value(stored.confirm(connection, keys), "");
      keys.forEach(answeredNs::remove);
    }
  }
}
