package io.mangonel.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import java.util.HashSet;
import org.junit.jupiter.api.Test;

class UnconfirmedWritesTest {
  @Test
  void theRecordHoldsAsManyKeysAsAConnectionMayHave() {
    try (StateBackend store = MemoryStateBackend.open()) {
      var writes = new UnconfirmedWrites(new Sessions(store, "duckdb"), "load", "ada", () -> 0);
      long connection = writes.connect().orElseThrow();
      var held = new HashSet<String>();
      while (held.size() < UnconfirmedWrites.KEYS_MAX) {
        String key = "k" + held.size();
        assertThat(writes.take(connection, writes.find("hash", held), key, "hash", held))
            .contains(new CatalogOutcome.Done());
        held.add(key);
      }
      assertThat(writes.connect()).contains(connection + 1);
    }
  }

  @Test
  void numbersOfConnectionsRiseAfterASweep() {
    try (StateBackend store = MemoryStateBackend.open()) {
      var sessions = new Sessions(store, "duckdb");
      long older =
          new UnconfirmedWrites(sessions, "load", "ada", () -> 1_000).connect().orElseThrow();
      sessions.removeUnused(2_000, 0);
      assertThat(
              new UnconfirmedWrites(sessions, "load", "ada", () -> 3_000).connect().orElseThrow())
          .isGreaterThan(older);
    }
  }
}
