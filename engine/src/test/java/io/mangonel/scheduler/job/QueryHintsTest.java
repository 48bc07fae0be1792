package io.mangonel.scheduler.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.record.JobRequest;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A query that needed a second plan is remembered for its user, and for a while. */
class QueryHintsTest {
  private static JobRequest request(String sql, String user, long atMs) {
    return new JobRequest(sql, new TreeMap<>(), "/", "", user, "engine", atMs, "", 0);
  }

  @Test
  void onlyTheSameQueryOfTheSameUserIsKnownUntilItExpires() {
    var queries = new QueryHints();
    queries.ranLong(request("FROM t", "ann", 0));

    assertThat(queries.runsLong(request("FROM t", "ann", QueryHints.LONG_MS_MAX - 1))).isTrue();
    assertThat(queries.runsLong(request("FROM t", "ann", QueryHints.LONG_MS_MAX))).isFalse();
    assertThat(queries.runsLong(request("FROM t", "bob", 1))).isFalse();
    assertThat(queries.runsLong(request("FROM u", "ann", 1))).isFalse();
  }

  @Test
  void soAreTheTasksThatItNeeded() {
    var queries = new QueryHints();
    queries.needed(request("FROM t", "ann", 0), 16);

    assertThat(queries.neededTasks(request("FROM t", "ann", QueryHints.LARGE_MS_MAX - 1)))
        .contains(16);
    assertThat(queries.neededTasks(request("FROM t", "ann", QueryHints.LARGE_MS_MAX))).isEmpty();
    assertThat(queries.neededTasks(request("FROM t", "bob", 1))).isEmpty();
    assertThat(queries.runsLong(request("FROM t", "ann", 1))).isFalse();
  }
}
