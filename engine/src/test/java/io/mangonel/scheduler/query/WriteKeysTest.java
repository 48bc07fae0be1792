package io.mangonel.scheduler.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.catalog.Sessions;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.task.JobId;
import io.mangonel.identity.Identity;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class WriteKeysTest {
  private static final JobRequest COPY =
      new JobRequest("COPY a", new TreeMap<>(), "/", "load", "ada", "duckdb", 3_600_000, "");

  @Test
  void aRepetitionFindsItsKeyAmongThoseOfAnEarlierRun() {
    try (StateBackend store = MemoryStateBackend.open()) {
      var jobs = new HashMap<String, WriteKeys.KeyedJob>();
      var keys =
          new WriteKeys(
              new Sessions(store, "duckdb"),
              Identity.ANONYMOUS,
              "load",
              key -> Optional.ofNullable(jobs.get(key)),
              () -> 0,
              _ -> {});
      var longAgo = Optional.<TerminalRecord>of(new TerminalRecord.Finished(List.of(), 0));
      for (int write = 0; write < 2; write++) {
        jobs.put(
            choose(keys, new WriteKeys.Writer(1, write, jobs.keySet())),
            new WriteKeys.KeyedJob(new JobId("j" + write), longAgo));
      }
      String next = choose(keys, new WriteKeys.Writer(2, 0, Set.of()));
      assertThat(jobs).hasSize(2).doesNotContainKey(next);
      assertThat(choose(keys, new WriteKeys.Writer(3, 0, Set.of()))).isEqualTo(next);
    }
  }

  private static String choose(WriteKeys keys, WriteKeys.Writer writer) {
    return ((Answer.Ok<Optional<WriteKeys.Choice>>) keys.choose(COPY, writer))
        .value()
        .orElseThrow()
        .key();
  }
}
