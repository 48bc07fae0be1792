package io.mangonel.scheduler.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.record.JobRequest;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A query that had to be divided is remembered for its user, and for a while. */
class LongQueriesTest {
  private static JobRequest request(String sql, String user, long atMs) {
    return new JobRequest(sql, new TreeMap<>(), "/", "", user, "engine", atMs, "", 0);
  }

  @Test
  void onlyTheSameQueryOfTheSameUserIsKnownUntilItExpires() {
    var queries = new LongQueries();
    queries.add(request("FROM t", "ann", 0));

    assertThat(queries.has(request("FROM t", "ann", LongQueries.AGE_MS_MAX - 1))).isTrue();
    assertThat(queries.has(request("FROM t", "ann", LongQueries.AGE_MS_MAX))).isFalse();
    assertThat(queries.has(request("FROM t", "bob", 1))).isFalse();
    assertThat(queries.has(request("FROM u", "ann", 1))).isFalse();
  }
}
