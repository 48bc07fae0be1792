package io.mangonel.executor.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.task.JobId;
import io.mangonel.input.FilePin;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How much reading it takes to have files decoded. */
class DecodingDemandTest {
  /** Decoding such a file takes as long as 26 scans. */
  private static final long FILE_BYTES = 100_000_000;

  private static final long SCAN_NS = 100_000_000;
  private static final int VERSIONS = 50;

  private final DecodingDemand demand = new DecodingDemand();
  private int jobs;
  private boolean widens;

  private static FilePin file(String name, long bytes, int version) {
    return new FilePin.Fixed("/data/" + name, bytes, version);
  }

  private static DecodedKey key(List<FilePin> files) {
    return new DecodedKey("read_parquet", files, List.of(), List.of());
  }

  private static DecodedKey version(int version) {
    return key(List.of(file("a", FILE_BYTES, version)));
  }

  /** Returns whether this scan had its files decoded. */
  private boolean scan(DecodedKey key) {
    List<DecodingDemand.Order> orders = new ArrayList<>();
    demand.count(key, Set.of("c0"), new JobId("j" + jobs++), SCAN_NS, widens, orders::add);
    orders.forEach(demand::made);
    return !orders.isEmpty();
  }

  private int scansUntilDecoded(DecodedKey key) {
    return IntStream.rangeClosed(1, 1_000).filter(_ -> scan(key)).findFirst().orElseThrow();
  }

  /** Returns how many tables are made if each version is scanned up to ten times. */
  private long tablesOf(IntFunction<DecodedKey> version) {
    return IntStream.range(0, VERSIONS)
        .mapToObj(version)
        .filter(key -> IntStream.range(0, 10).anyMatch(_ -> scan(key)))
        .count();
  }

  @Test
  void aFileThatKeepsBeingReplacedIsDecodedTwice() {
    assertThat(tablesOf(DecodingDemandTest::version)).isEqualTo(2);
  }

  @Test
  void aGlobThatKeepsGrowingIsDecodedTwice() {
    List<FilePin> files = new ArrayList<>(List.of(file("a", FILE_BYTES, 0)));

    long tables =
        tablesOf(version -> {
          files.add(file("new-" + version, 10_000, version));
          return key(List.copyOf(files));
        });

    assertThat(tables).isEqualTo(2);
  }

  @Test
  void aMovingSelectionOfFilesIsSeldomDecoded() {
    long tables =
        tablesOf(first ->
            key(
                IntStream.range(first, first + 25)
                    .mapToObj(day -> file("day-" + day, FILE_BYTES / 10, 0))
                    .toList()));

    // Each file may be in two tables, and the 50 selections move over three times their width.
    assertThat(tables).isBetween(2L, 6L);
  }

  @Test
  void changedFilesAreDecodedOnceTheirScansHaveTakenAsLong() {
    assertThat(IntStream.range(0, 4).map(version -> scansUntilDecoded(version(version))))
        .containsExactly(3, 3, 26, 26);
  }

  @Test
  void aTableThatKeepsExpiringIsMadeTwiceOnTrust() {
    assertThat(IntStream.range(0, 3).map(_ -> scansUntilDecoded(version(0))))
        .containsExactly(3, 3, 26);
  }

  @Test
  void otherFilesAreNotDoubted() {
    assertThat(tablesOf(DecodingDemandTest::version)).isEqualTo(2);

    assertThat(scansUntilDecoded(key(List.of(file("b", FILE_BYTES, 0))))).isEqualTo(3);
  }

  @Test
  void tablesWithMoreColumnsOfTheSameFilesCountAsOne() {
    for (int table = 0; table < 4; table++) {
      assertThat(scansUntilDecoded(version(0))).isEqualTo(3);
      widens = true;
    }
    widens = false;

    assertThat(scansUntilDecoded(version(1))).isEqualTo(3);
  }
}
