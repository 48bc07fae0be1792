package io.mangonel.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.Bytes;
import io.mangonel.state.StateBackend.CommitOutcome;
import io.mangonel.state.StateBackend.Entry;
import io.mangonel.state.StateBackend.Operation;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A page has the keys of its prefix, and none of its neighbours'. */
class RocksDbPagesTest {
  /** In the order of their bytes. The last character of Unicode has the highest ones. */
  private static final List<String> KEYS =
      List.of("a", "a\0", "a/", "a/b", "aä", "a" + Character.toString(0x10FFFF), "b", "ä");

  @Test
  void aFirstRowFollowsEveryKindOfChange(@TempDir Path directory) {
    try (var store = new LocalStateBackend(RocksDbTable.open(directory), () -> 0, _ -> {})) {
      Supplier<List<String>> first =
          () -> store.scan(Keyspace.SESSIONS, "a", "", 1).stream().map(Entry::key).toList();
      assertThat(first.get()).isEmpty();
      commit(store, new Operation.Put(Keyspace.SESSIONS, "ab", Bytes.EMPTY));
      assertThat(first.get()).containsExactly("ab");
      var lease = store.grantLease(60_000);
      commit(store, new Operation.PutLeased(Keyspace.SESSIONS, "a", Bytes.EMPTY, lease.id()));
      assertThat(first.get()).containsExactly("a");
      lease.revoke();
      assertThat(first.get()).containsExactly("ab");
      commit(store, new Operation.Delete(Keyspace.SESSIONS, "ab"));
      assertThat(first.get()).isEmpty();
    }
  }

  private static void commit(StateBackend store, Operation change) {
    assertThat(store.commit(List.of(), List.of(change))).isInstanceOf(CommitOutcome.Done.class);
  }

  @Test
  void pagesEndWithTheirPrefixOrLimit(@TempDir Path directory) {
    try (var store = new LocalStateBackend(RocksDbTable.open(directory), () -> 0, _ -> {})) {
      for (Keyspace keyspace : Keyspace.values()) {
        var puts =
            KEYS.stream().<Operation>map(key -> new Operation.Put(keyspace, key, Bytes.EMPTY));
        assertThat(store.commit(List.of(), puts.toList())).isInstanceOf(CommitOutcome.Done.class);
      }
      for (String prefix : List.of("", "a", "a/", "aä", "c")) {
        for (int skipped = 0; skipped <= KEYS.size(); skipped++) {
          String after = skipped == 0 ? "" : KEYS.get(skipped - 1);
          for (int limit : List.of(1, 2, 100)) {
            List<String> page =
                KEYS.stream()
                    .skip(skipped)
                    .filter(key -> key.startsWith(prefix))
                    .limit(limit)
                    .toList();
            assertThat(store.scanKeys(Keyspace.CATALOG, prefix, after, limit)).isEqualTo(page);
            assertThat(store.scan(Keyspace.CATALOG, prefix, after, limit))
                .isEqualTo(
                    page.stream()
                        .map(key -> store.get(Keyspace.CATALOG, key).orElseThrow())
                        .toList());
          }
        }
      }
    }
  }
}
