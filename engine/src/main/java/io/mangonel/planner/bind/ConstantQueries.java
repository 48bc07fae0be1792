package io.mangonel.planner.bind;

import com.google.common.base.Stopwatch;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.database.SessionSettings;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * Runs printed queries that read nothing and give one text, and remembers their answers.
 * Thread-safe.
 */
public final class ConstantQueries {
  private static final int CHARACTERS_MAX = 1 << 21;

  /** A statement has a query for each of its scans, and each may take its user's whole limit. */
  private static final Duration PLAN_TIME_MAX = Duration.ofSeconds(4);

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

  /**
   * Returns what answers the queries for one plan, on one thread. It gives nothing for a query that
   * fails, and starts no further one once they have taken long.
   */
  public Function<String, Optional<String>> forPlan(SortedMap<String, String> settings) {
    return within(PLAN_TIME_MAX, settings);
  }

  Function<String, Optional<String>> within(Duration time, SortedMap<String, String> settings) {
    Stopwatch spent = Stopwatch.createUnstarted();
    return sql -> {
      var question = new Question(sql, Map.copyOf(settings));
      Optional<String> answer = Optional.ofNullable(answers.getIfPresent(question));
      if (answer.isEmpty() && spent.elapsed().compareTo(time) <= 0) {
        spent.start();
        answer = run(sql, settings);
        spent.stop();
        answer.ifPresent(text -> answers.put(question, text));
      }
      return answer;
    };
  }

  private Optional<String> run(String sql, SortedMap<String, String> settings) {
    try {
      return Optional.of(
          binder.with((_, connection) -> {
            connection.apply(SessionSettings.ofPrintedSql(settings));
            connection.limitTime(settings);
            return String.valueOf(connection.rows(sql).getFirst().getFirst());
          }));
    } catch (RejectedException failed) {
      return Optional.empty();
    }
  }
}
