package io.mangonel.planner.bind;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.database.SessionSettings;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Runs printed queries that read nothing and give one text, and remembers their answers.
 * Thread-safe.
 */
public final class ConstantQueries {
  private static final int CHARACTERS_MAX = 1 << 21;

  private record Question(String sql, Map<String, String> settings) {}

  private final StatementBinder binder;
  private final Cache<Question, String> answers =
      CacheBuilder.newBuilder()
          .maximumWeight(CHARACTERS_MAX)
          .<Question, String>weigher((asked, answer) -> asked.toString().length() + answer.length())
          .build();

  public ConstantQueries(StatementBinder binder) {
    this.binder = binder;
  }

  /** Returns nothing if the query fails. */
  public Optional<String> of(String sql, SortedMap<String, String> settings) {
    var question = new Question(sql, Map.copyOf(settings));
    String answer = answers.getIfPresent(question);
    if (answer == null) {
      try {
        answer =
            binder.with(
                (_, connection) -> {
                  connection.apply(SessionSettings.ofPrintedSql(settings));
                  connection.limitTime(settings);
                  return String.valueOf(connection.rows(sql).getFirst().getFirst());
                });
      } catch (RejectedException failed) {
        return Optional.empty();
      }
      answers.put(question, answer);
    }
    return Optional.of(answer);
  }
}
