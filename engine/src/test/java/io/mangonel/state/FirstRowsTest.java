package io.mangonel.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.Bytes;
import io.mangonel.state.StateBackend.Entry;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A remembered row is never older than a write that a reader could have seen. */
class FirstRowsTest {
  private static final Set<Keyspace> CATALOG = Set.of(Keyspace.CATALOG);

  private final FirstRows rows = new FirstRows();

  private static List<Entry> page(long revision) {
    return List.of(new Entry("a", Bytes.EMPTY, 1, revision));
  }

  /** Returns the revision that a reader gets while the table has this one. */
  private long read(long stored) {
    return rows.get(Keyspace.CATALOG, "a", () -> page(stored)).getFirst().modifyRevision();
  }

  @Test
  void aRowIsKeptUntilItsKeyspaceIsWritten() {
    assertThat(read(1)).isEqualTo(1);
    rows.write(Set.of(Keyspace.ACTIVE_JOBS), () -> {});
    assertThat(read(2)).isEqualTo(1);
    rows.write(CATALOG, () -> {});
    assertThat(read(3)).isEqualTo(3);
  }

  @Test
  void readsDuringAWriteGoToTheTable() {
    assertThat(read(1)).isEqualTo(1);
    rows.write(
        CATALOG,
        () -> {
          assertThat(read(1)).isEqualTo(1);
          assertThat(read(2)).isEqualTo(2);
        });
  }

  @Test
  void aReadThatAWriteOvertakesIsNotKept() {
    var _ =
        rows.get(
            Keyspace.CATALOG,
            "a",
            () -> {
              rows.write(CATALOG, () -> {});
              return page(1);
            });

    assertThat(read(2)).isEqualTo(2);
  }

  @Test
  void manyPrefixesPushOutEarlierOnes() {
    assertThat(read(1)).isEqualTo(1);
    for (int i = 0; i < FirstRows.PAGES_MAX; i++) {
      var _ = rows.get(Keyspace.CATALOG, "session " + i, List::of);
    }

    assertThat(read(2)).isEqualTo(2);
  }
}
