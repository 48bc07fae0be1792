package io.mangonel.postgres.session;

import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.postgres.frame.PgLimits;
import io.mangonel.scheduler.query.QueryService;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.scheduler.query.WriteKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Keeps the idempotency keys of a named session's writes until the client has their answers (rule
 * D16).
 */
final class PgWrites {
  private static final int UNCONFIRMED_MAX = 1_000;

  /** After these errors a write may have happened all the same. */
  private static final Set<SqlState> UNSURE =
      Set.of(SqlState.INSUFFICIENT_RESOURCES, SqlState.IO_ERROR, SqlState.INTERNAL_ERROR);

  private final Supplier<QueryService> queries;
  private final String session;
  private final List<String> unanswered = new ArrayList<>();
  private final Map<String, Long> answeredNs = new HashMap<>();

  PgWrites(Supplier<QueryService> queries, String session) {
    this.queries = queries;
    this.session = session;
  }

  /** Returns the write under its key, which is stored by then. */
  StatementRequest keyed(StatementRequest write, Consumer<String> notices) {
    var held = new HashSet<>(unanswered);
    held.addAll(answeredNs.keySet());
    PgLimits.check(held.size() + 1, UNCONFIRMED_MAX, "writes in a batch of a named session");
    WriteKeys.Choice choice = PgJob.value(queries.get().writeKey(write, held), "");
    unanswered.add(choice.key());
    choice
        .earlier()
        .ifPresent(
            job ->
                notices.accept(
                    "this repeats job "
                        + job
                        + ", whose answer was not confirmed, and does not write again"));
    return new StatementRequest(
        write.sql(),
        write.identity(),
        session,
        choice.key(),
        write.workingDirectory(),
        write.settings(),
        write.values(),
        0,
        false);
  }

  /** Leaves the keys in the store for a repetition if the error does not tell the outcome. */
  void failed(PgException error) {
    if (UNSURE.contains(error.state())) {
      unanswered.clear();
    }
  }

  /** Notes that all answers are about to be sent. */
  void answered() {
    unanswered.forEach(key -> answeredNs.put(key, System.nanoTime()));
    unanswered.clear();
  }

  /** Confirms the writes that were answered before a message of the client arrived. */
  void confirm(long arrivedNs) {
    if (answeredNs.isEmpty()) {
      return;
    }
    List<String> keys =
        answeredNs.entrySet().stream()
            .filter(each -> arrivedNs - each.getValue() > 0)
            .map(Map.Entry::getKey)
            .toList();
    if (!keys.isEmpty()) {
      PgJob.value(queries.get().confirmWrites(session, keys), "");
      keys.forEach(answeredNs::remove);
    }
  }
}
