package io.mangonel.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.MoreFiles;
import com.google.common.primitives.Bytes;
import io.mangonel.cluster.Rows;
import io.mangonel.executor.task.SmallDisk;
import io.mangonel.objectstore.ObjectStores;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CopiesTest {
  @TempDir Path directory;

  private FilePin write(String name, byte[] content) throws IOException {
    Path file = directory.resolve(name);
    try (var out = Compressed.writing(name, Files.newOutputStream(file))) {
      out.write(content);
    }
    return new FilePin.Fixed(
        file.toString(), Files.size(file), Files.getLastModifiedTime(file).toMillis());
  }

  private CopyCache cache(long bytesMax) {
    return new CopyCache(directory.resolve("copies"), bytesMax, ObjectStores.none());
  }

  /** This also notices if DuckDB begins to sniff beyond the head. */
  @ParameterizedTest
  @ValueSource(strings = {"t.csv", "t.csv.gz", "t.jsonl", "t.json"})
  void aHeadHasTheTypesOfItsFile(String name) throws Exception {
    boolean csv = name.contains("csv");
    boolean array = name.equals("t.json");
    String row = csv ? "%s,%s,\"two\nlines\"" : "{\"a\": %s,\"b\": %s, \"c\": [\"}\\\"\"]}";
    String text =
        IntStream.range(0, 60_000)
            .mapToObj(i -> row.formatted(i == 20_000 ? "0.5" : "2", i > 33_000 ? "0.5" : "2"))
            .collect(
                Collectors.joining(
                    array ? "," : "\n", csv ? "a,b,c\n" : array ? "[" : "", array ? "]" : "\n"));
    FilePin pin = write(name, text.getBytes(StandardCharsets.UTF_8));

    try (var copies = new Copies(cache(1 << 30))) {
      String head = copies.of(pin, csv ? Copies.Extent.CSV_HEAD : Copies.Extent.JSON_HEAD);

      assertThat(copies.isPartial()).isTrue();
      assertThat(Rows.ofPlainDuckDb("DESCRIBE '" + head + "'"))
          .isEqualTo(Rows.ofPlainDuckDb("DESCRIBE '" + pin.path() + "'"));
      assertThat(Rows.ofPlainDuckDb("SELECT count(*) FROM '" + head + "'").values())
          .hasToString(csv ? "[[32767]]" : "[[32768]]");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a,b\r", "12\" pipe,b\n"})
  void aStartIsShortEvenIfItsRowsCannotBeCounted(String first) throws Exception {
    String text = first + ("1,2" + first.charAt(first.length() - 1)).repeat(1_000_000);
    FilePin pin = write("t.csv", text.getBytes(StandardCharsets.UTF_8));
    try (var copies = new Copies(cache(1 << 30))) {
      assertThat(Files.size(Path.of(copies.of(pin, Copies.Extent.CSV_START))))
          .isLessThan(1_100_000);
    }
  }

  @Test
  void aFetchThatBreaksOffSpoilsNoByteThatWasThere() throws Exception {
    var content = new byte[6_000_000];
    Arrays.fill(content, (byte) 7);
    FilePin pin = write("t.parquet", content);
    try (var copies = new Copies(cache(1 << 30))) {
      var parquet = new ParquetCopies(copies);
      Path copy = Path.of(parquet.withFooters(List.of(pin)).values().iterator().next());
      parquet.fetch(pin, List.of(new ParquetCopies.Span(100, 200)), 1);
      Files.write(Path.of(pin.path()), Arrays.copyOf(content, 3_000_000));

      assertThatThrownBy(
              () -> parquet.fetch(pin, List.of(new ParquetCopies.Span(150, 5_000_000)), 2))
          .isInstanceOf(IOException.class);
      assertThat(Arrays.copyOfRange(Files.readAllBytes(copy), 100, 1_000)).containsOnly(7);
    }
  }

  @Test
  void theLeastRecentlyUsedCopyGoesAndNoneThatIsInUse() throws Exception {
    CopyCache cache = cache(3_600_000);
    List<Path> paths = new ArrayList<>();
    try (var running = new Copies(cache)) {
      Path inUse = Path.of(running.of(write("used", new byte[1_000_000]), Copies.Extent.WHOLE));
      for (int i = 0; i < 4; i++) {
        try (var copies = new Copies(cache)) {
          paths.add(Path.of(copies.of(write("f" + i, new byte[1_000_000]), Copies.Extent.WHOLE)));
        }
      }

      assertThat(inUse).exists();
      assertThat(paths).map(path -> Files.exists(path)).containsExactly(false, false, true, true);
    }
    assertThat(cache.clear()).isTrue();
    assertThat(cache.bytes()).isZero();
    assertThat(cache.root()).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 512, 200_000})
  void gzipMayEndInZerosButHasNoGap(int zeros) throws Exception {
    byte[] member = Files.readAllBytes(Path.of(write("gap.gz", new byte[9]).path()));
    byte[] padded = Bytes.concat(member, member, new byte[zeros]);

    try (var whole = Compressed.reading("a.gz", new ByteArrayInputStream(padded));
        var damaged =
            Compressed.reading("a.gz", new ByteArrayInputStream(Bytes.concat(padded, member)))) {
      assertThat(whole.readAllBytes()).hasSize(18);
      assertThatThrownBy(damaged::readAllBytes)
          .hasMessageEndingWith("damaged behind byte " + 2 * member.length);
    }
  }

  @Test
  void aFailureBetweenTwoMembersOfGzipIsNotItsEnd() throws Exception {
    FilePin member = write("member.gz", new byte[9]);

    try (var in =
        Compressed.reading(
            member.path(), new PinnedStream(Path.of(member.path()), 0, member.bytes() + 1))) {
      assertThatThrownBy(in::readAllBytes).hasMessageContaining("shorter");
    }
  }

  @Test
  void copiesGoWhenTheyFillTheirShareOfTheHeap() throws Exception {
    var cache =
        new CopyCache(directory.resolve("copies"), 1 << 30, 20_000, ObjectStores.none(), false);
    List<Path> made = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      try (var copies = new Copies(cache)) {
        made.add(Path.of(copies.of(write("small" + i, new byte[1]), Copies.Extent.WHOLE)));
      }
    }
    assertThat(made.getFirst()).doesNotExist();
    assertThat(made.subList(20, 30)).allMatch(Files::exists);

    FilePin wide = write("wide", new byte[1 << 16]);
    try (var copies = new Copies(cache)) {
      var parquet = new ParquetCopies(copies);
      var _ = parquet.withFooters(List.of(wide));
      parquet.fetch(
          wide,
          IntStream.range(0, 400).mapToObj(i -> new ParquetCopies.Span(i, i + 1)).toList(),
          1);
    }
    assertThat(made).as("its chunks count, too").noneMatch(Files::exists);
  }

  @Test
  void eachServerHasItsOwnRequests() {
    CopyCache cache = cache(0);
    Semaphore taken = cache.requests(new FilePin.Committed("s3://slow/a", 1, 1));

    assertThat(cache.requests(new FilePin.Committed("s3://slow/b", 1, 1))).isSameAs(taken);
    assertThat(cache.requests(new FilePin.Committed("s3://quick/a", 1, 1))).isNotSameAs(taken);
  }

  @Test
  void idleCopiesMakeRoomInAFullTemporaryDirectory() throws Exception {
    FilePin first = write("first", new byte[3 << 20]);
    FilePin second = write("second", new byte[3 << 20]);
    try (var disk = SmallDisk.mount(directory.resolve("disk"), 4)) {
      var cache =
          new CopyCache(disk.path().resolve("copies"), 1 << 30, 1 << 30, ObjectStores.none(), true);
      try {
        try (var copies = new Copies(cache)) {
          assertThat(Path.of(copies.of(first, Copies.Extent.WHOLE))).hasSize(first.bytes());
        }
        try (var copies = new Copies(cache)) {
          assertThat(Path.of(copies.of(second, Copies.Extent.WHOLE))).hasSize(second.bytes());
          assertThatThrownBy(() -> copies.of(first, Copies.Extent.WHOLE))
              .hasMessageContainingAll(disk.path().toString(), "No space left");
        }
      } finally {
        cache.discard();
      }
    }
  }

  @Test
  void aCopyThatACleanerHasRemovedIsMadeAgainInAPrivateDirectory() throws IOException {
    FilePin pin = write("t.csv", "a\n1\n".getBytes(StandardCharsets.UTF_8));
    CopyCache cache = CopyCache.temporary(1 << 20, ObjectStores.none());
    try {
      try (var copies = new Copies(cache)) {
        var _ = copies.of(pin, Copies.Extent.WHOLE);
      }
      long bytes = cache.bytes();
      MoreFiles.deleteRecursively(cache.root());

      try (var copies = new Copies(cache)) {
        assertThat(Path.of(copies.of(pin, Copies.Extent.WHOLE))).hasContent("a\n1\n");
      }
      assertThat(cache.bytes()).isEqualTo(bytes);
      assertThat(Files.getPosixFilePermissions(cache.root()))
          .isEqualTo(PosixFilePermissions.fromString("rwx------"));
    } finally {
      cache.discard();
    }
  }
}
