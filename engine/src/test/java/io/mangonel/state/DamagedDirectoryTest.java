package io.mangonel.state;

import static io.mangonel.state.Keyspace.ACTIVE_JOBS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.mangonel.core.Bytes;
import io.mangonel.state.StateBackend.CommitOutcome;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteOptions;

/** Files of a state directory that are lost or damaged while no process has it open. */
// No interrupt ends a call into RocksDB.
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DamagedDirectoryTest {
  private static final int COMMITS = 20;
  private static final String LOG = "[0-9]+\\.log";

  @TempDir private Path temporary;
  private Path directory;
  private final List<String> written = new ArrayList<>();

  enum Damage {
    GONE,
    EMPTY,
    HALF,
    ZEROS,
    OTHER_BYTES
  }

  /** Two lives: what the first wrote is in a table file, what the second wrote is in the log. */
  @BeforeEach
  void write() {
    directory = temporary.resolve("state");
    for (int life = 0; life < 2; life++) {
      try (StateBackend store = open()) {
        for (int i = 0; i < COMMITS; i++) {
          String key = "job/%d%03d".formatted(life, i);
          assertThat(
                  store.put(
                      ACTIVE_JOBS, key, Bytes.of(key.repeat(9).getBytes(StandardCharsets.UTF_8))))
              .isInstanceOf(CommitOutcome.Done.class);
          written.add(key);
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "[0-9]+\\.log, GONE, its log",
    "[0-9]+\\.log, EMPTY, ends with commit 20",
    "[0-9]+\\.log, HALF, 40 was acknowledged",
    "[0-9]+\\.log, ZEROS, its log",
    "[0-9]+\\.log, OTHER_BYTES, is damaged",
    "[0-9]+\\.sst, GONE, .sst",
    "[0-9]+\\.sst, EMPTY, .sst",
    "[0-9]+\\.sst, HALF, .sst",
    "[0-9]+\\.sst, ZEROS, .sst",
    "[0-9]+\\.sst, OTHER_BYTES, .sst",
    "CURRENT, GONE, CURRENT",
    "CURRENT, EMPTY, CURRENT",
    "CURRENT, ZEROS, CURRENT",
    "CURRENT, OTHER_BYTES, CURRENT",
    "MANIFEST.*, GONE, MANIFEST",
    "MANIFEST.*, EMPTY, MANIFEST",
    "MANIFEST.*, HALF, MANIFEST",
    "MANIFEST.*, ZEROS, MANIFEST",
    "MANIFEST.*, OTHER_BYTES, MANIFEST",
  })
  void isRefusedByNameAndOpensWholeOnceTheFileIsBack(String name, Damage damage, String named)
      throws IOException {
    Path file = file(name);
    byte[] whole = Files.readAllBytes(file);
    switch (damage) {
      case GONE -> Files.delete(file);
      case EMPTY -> Files.write(file, new byte[0]);
      case HALF -> Files.write(file, Arrays.copyOf(whole, whole.length / 2));
      case ZEROS -> Files.write(file, new byte[whole.length]);
      case OTHER_BYTES -> {
        byte[] others = new byte[whole.length];
        new Random(whole.length).nextBytes(others);
        Files.write(file, others);
      }
    }
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(this::open)
          .isInstanceOf(StateException.class)
          .hasMessageContaining("the state directory " + directory + " is damaged: ")
          .hasMessageContaining(named)
          .hasMessageContaining("Restore the directory from a backup, or ");
    }
    Files.write(file, whole);
    assertThat(keys()).isEqualTo(written);
  }

  @Test
  void withoutAnyOfItsFilesItIsNotTakenForANewOne() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!file.endsWith(Acknowledged.FILE)) {
          Files.delete(file);
        }
      }
    }
    assertThatThrownBy(this::open).hasMessageContaining("CURRENT is missing");
  }

  @Test
  void whatIsLeftOpensOnceSomebodySaysThatItMay() throws IOException {
    Files.delete(file(LOG));
    assertThatThrownBy(this::open).hasMessageContaining("put an empty file named acknowledged");
    Files.write(directory.resolve("acknowledged"), new byte[0]);
    assertThat(keys()).isEqualTo(written.subList(0, COMMITS));
    // From here on it is whole again, and lacks nothing unnoticed.
    try (StateBackend store = open()) {
      assertThat(store.put(ACTIVE_JOBS, "new", Bytes.EMPTY)).isInstanceOf(CommitOutcome.Done.class);
      assertThat(store.put(ACTIVE_JOBS, "newer", Bytes.EMPTY))
          .isInstanceOf(CommitOutcome.Done.class);
    }
    Files.write(file(LOG), new byte[0]);
    assertThatThrownBy(this::open).hasMessageContaining("ends with commit 20, and 22 was");
  }

  @Test
  void commitsUpToADamagedOneAreLeft() throws IOException {
    Path log = file(LOG);
    byte[] bytes = Files.readAllBytes(log);
    bytes[bytes.length / 2] ^= 1;
    Files.write(log, bytes);
    assertThatThrownBy(this::open).hasMessageContaining("put an empty file named acknowledged");
    Files.write(directory.resolve("acknowledged"), new byte[0]);
    List<String> left = keys();
    assertThat(left).hasSizeBetween(COMMITS + 5, 2 * COMMITS - 5);
    assertThat(left).isEqualTo(written.subList(0, left.size()));
  }

  /** RocksDB itself never returns from some of the types. */
  @ParameterizedTest
  @CsvSource({"[0-9]+\\.log, 0", "[0-9]+\\.log, 1", "MANIFEST.*, 0", "MANIFEST.*, 1"})
  void aRecordOfAnyOtherTypeIsRefused(String name, int record) throws IOException {
    Path file = file(name);
    byte[] whole = Files.readAllBytes(file);
    int position = typePosition(whole, record);
    for (int other = 1; other < 256; other++) {
      byte[] bytes = whole.clone();
      bytes[position] ^= (byte) other;
      Files.write(file, bytes);
      assertThatThrownBy(this::open)
          .as("type %d", bytes[position])
          .hasMessageContaining("the state directory " + directory + " is damaged: ");
      assertThat(file).hasBinaryContent(bytes);
    }
    Files.write(file, whole);
    assertThat(keys()).isEqualTo(written);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6, 7, 8, 11, 131})
  void commitsUpToARecordOfARecycledTypeAreLeft(int type) throws IOException {
    setType(file(LOG), 7, type);
    assertThatThrownBy(this::open)
        .hasMessageContaining(".log has no valid record at byte ")
        .hasMessageContaining("put an empty file named acknowledged");
    Files.write(directory.resolve("acknowledged"), new byte[0]);
    assertThat(keys()).isEqualTo(written.subList(0, COMMITS + 7));
  }

  @Test
  void aLaterLogIsNotAppliedBehindARecordOfARecycledType() throws Exception {
    Path copy = temporary.resolve("copy");
    fillTwoLogs(copy);
    directory = copy;
    Path older = files(LOG).getFirst();
    byte[] bytes = Files.readAllBytes(older);
    // The third row of a megabyte is in these blocks.
    bytes[(70 << 15) + 6] = 7;
    bytes[(71 << 15) + 6] = 7;
    Files.write(older, bytes);
    Files.write(directory.resolve("acknowledged"), new byte[0]);
    RocksDbDirectory.Opened opened = RocksDbDirectory.open(directory);
    try {
      assertThat(IntStream.range(0, 20).filter(row -> opened.db().keyExists(row(row))))
          .containsExactly(0, 1);
    } finally {
      opened.close();
    }
  }

  @Test
  void aTornCommitOfWhichOnlyALaterPageIsThereLosesNothing() throws IOException {
    byte[] torn = new byte[8_192];
    Arrays.fill(torn, 4_096, torn.length, (byte) 5);
    Files.write(file(LOG), torn, StandardOpenOption.APPEND);
    assertThat(keys()).isEqualTo(written);
  }

  private static void setType(Path log, int record, int type) throws IOException {
    byte[] bytes = Files.readAllBytes(log);
    bytes[typePosition(bytes, record)] = (byte) type;
    Files.write(log, bytes);
  }

  /** A header has four bytes of checksum, two of length and one of type. */
  private static int typePosition(byte[] log, int record) {
    ByteBuffer bytes = ByteBuffer.wrap(log).order(ByteOrder.LITTLE_ENDIAN);
    int position = 0;
    for (int i = 0; i < record; i++) {
      position += 7 + bytes.getShort(position + 4);
    }
    return position + 6;
  }

  private static byte[] row(int number) {
    return ("\1row" + number).getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void aStoreThatNeverKeptWhatWasAcknowledgedOpensAndNeedsItsLog() throws IOException {
    Files.delete(directory.resolve("acknowledged"));
    assertThat(keys()).isEqualTo(written);
    Files.delete(directory.resolve("acknowledged"));
    Files.delete(file(LOG));
    assertThatThrownBy(this::open).hasMessageContaining("is damaged: its log");
  }

  @Test
  void aTableFileInTheMakingOfWhichTheProcessDiedLosesNothing() throws Exception {
    Path copy = temporary.resolve("copy");
    fillTwoLogs(copy);
    directory = copy;
    List<Path> logs = files(LOG);
    assertThat(logs).hasSizeGreaterThan(1);
    byte[] older = Files.readAllBytes(logs.getFirst());
    Files.delete(logs.getFirst());
    assertThatThrownBy(this::open).hasMessageContaining("is damaged: Missing WAL");
    Files.write(logs.getFirst(), older);
    open().close();
  }

  /** As RocksDB leaves it when it is killed between a full buffer and the file made of it. */
  private void fillTwoLogs(Path copy) throws Exception {
    RocksDbDirectory.Opened opened = RocksDbDirectory.open(directory.toAbsolutePath());
    try (WriteOptions durably = new WriteOptions().setSync(true)) {
      opened.db().pauseBackgroundWork();
      for (int i = 0; i < 20; i++) {
        opened.db().put(durably, row(i), new byte[1 << 20]);
      }
      Files.createDirectory(copy);
      for (Path file : files(".*")) {
        Files.copy(file, copy.resolve(file.getFileName()));
      }
      opened.db().continueBackgroundWork();
    } finally {
      opened.close();
    }
  }

  @Test
  void theDatabaseOfAnotherProgramIsLeftAlone() throws Exception {
    directory = temporary.resolve("other");
    try (Options options = new Options().setCreateIfMissing(true);
        RocksDB other = RocksDB.open(options, directory.toString())) {
      other.put("theirs".getBytes(StandardCharsets.UTF_8), new byte[1]);
    }
    assertThatThrownBy(this::open).hasMessageContaining("of another program: name a new directory");
    try (RocksDB other = RocksDB.openReadOnly(directory.toString())) {
      assertThat(other.get(RocksDbTable.FORMAT_KEY)).isNull();
    }
  }

  @Test
  void besideOtherFilesAStoreBeginsEmpty() throws IOException {
    directory = Files.createDirectory(temporary.resolve("mixed"));
    Path notes = Files.writeString(directory.resolve("notes.txt"), "mine");
    assertThat(keys()).isEmpty();
    assertThat(keys()).isEmpty();
    assertThat(notes).hasContent("mine");
  }

  private Path file(String name) throws IOException {
    return files(name).getLast();
  }

  private List<Path> files(String name) throws IOException {
    Pattern pattern = Pattern.compile(name);
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> pattern.matcher(String.valueOf(file.getFileName())).matches())
          .sorted()
          .toList();
    }
  }

  private List<String> keys() {
    try (StateBackend store = open()) {
      return store.scanKeys(ACTIVE_JOBS, "", "", 10 * COMMITS);
    }
  }

  private StateBackend open() {
    return RocksDbStateBackend.open(directory, () -> 0, message -> fail(message));
  }
}
