package io.mangonel.scheduler.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.wire.Channels;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.executor.ExecutorClient;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** More clients read results than there is room to fetch for. */
@Timeout(30)
class ReadAheadTest {
  private static final long NEVER_MS = 3_600_000;

  private final byte[] content = new byte[10_000];
  private final AtomicInteger opened = new AtomicInteger();
  private final AtomicInteger open = new AtomicInteger();
  private final AtomicInteger openMax = new AtomicInteger();

  ReadAheadTest() {
    new Random(1).nextBytes(content);
  }

  private InputStream fetch(long from) {
    opened.incrementAndGet();
    openMax.accumulateAndGet(open.incrementAndGet(), Math::max);
    return new ByteArrayInputStream(content, (int) from, content.length - (int) from) {
      @Override
      public void close() {
        open.decrementAndGet();
      }
    };
  }

  private List<InputStream> readers(ReadAhead ahead, int count, long aheadBytes) {
    return Stream.generate(() -> ahead.open(this::fetch, 0, aheadBytes, false))
        .limit(count)
        .toList();
  }

  private void readInTurns(List<InputStream> readers) throws IOException {
    var read = Stream.generate(ByteArrayOutputStream::new).limit(readers.size()).toList();
    for (int round = 0; round < 4; round++) {
      for (int i = 0; i < readers.size(); i++) {
        read.get(i).write(readers.get(i).readNBytes(3_000));
      }
    }
    assertThat(read).allSatisfy(bytes -> assertThat(bytes.toByteArray()).isEqualTo(content));
    for (InputStream reader : readers) {
      reader.close();
    }
    assertThat(open).hasValue(0);
  }

  @Test
  void nobodyGivesWayWhileThereIsRoom() throws IOException {
    readInTurns(readers(new ReadAhead(1_000, 0, 0), 10, 100));

    assertThat(opened).hasValue(10);
  }

  @Test
  void aPausedClientGivesWayAndGoesOnWhereItWas() throws IOException {
    readInTurns(readers(new ReadAhead(300, 0, NEVER_MS), 10, 100));

    assertThat(openMax).hasValue(3);
  }

  @Test
  void aClientThatKeepsReadingGivesWayAfterItsTurn() throws IOException {
    readInTurns(readers(new ReadAhead(100, NEVER_MS, 10), 2, 1_000));

    assertThat(openMax).hasValue(1);
  }

  @Test
  void smallFilesAreBoundedByTheirNumber() throws IOException {
    int files = ShellLimits.READ_AHEAD_FILES_MAX;
    readInTurns(readers(new ReadAhead(100L * files, 0, 0), files + 1, 1));

    assertThat(openMax).hasValue(files);
  }

  @Test
  void clientsThatDisplaceEachOtherGetEachByteOnce() throws Exception {
    var ahead = new ReadAhead(200, 0, 0);
    Callable<byte[]> client =
        () -> {
          var read = new ByteArrayOutputStream();
          try (InputStream reader = ahead.open(this::fetch, 0, 100, false)) {
            for (int next = reader.read(); next >= 0; next = reader.read()) {
              read.write(next);
            }
          }
          return read.toByteArray();
        };
    try (var threads = Executors.newFixedThreadPool(8)) {
      for (var read : threads.invokeAll(Collections.nCopies(32, client))) {
        assertThat(read.get()).isEqualTo(content);
      }
    }
    assertThat(openMax).hasValueLessThanOrEqualTo(2);
  }

  @Test
  void aFetchThatStallsLeavesItsRoomAndEndsWithItsRead() throws Exception {
    var ahead = new ReadAhead(100, NEVER_MS, 10);
    var stalled = new CountDownLatch(1);
    var back = new CountDownLatch(1);
    ReadAhead.Source away =
        from -> {
          stalled.countDown();
          Uninterruptibles.awaitUninterruptibly(back);
          return fetch(from);
        };
    try (InputStream waiting = ahead.open(away, 0, 100, true)) {
      var head = new FutureTask<>(() -> waiting.readNBytes(10));
      Thread.startVirtualThread(head);
      stalled.await();

      readInTurns(readers(ahead, 1, 100));

      back.countDown();
      assertThat(head.get()).isEqualTo(Arrays.copyOf(content, 10));
      assertThat(open).hasValue(0);
      assertThat(waiting.readAllBytes()).isEqualTo(Arrays.copyOfRange(content, 10, content.length));
    }
  }

  @Test
  void aFetchThatCannotBeginLeavesItsRoom() throws IOException {
    var ahead = new ReadAhead(100, NEVER_MS, NEVER_MS);
    ReadAhead.Source refused =
        _ -> {
          throw new IOException("refused");
        };
    assertThatThrownBy(ahead.open(refused, 0, 100, false)::read).hasMessage("refused");

    readInTurns(readers(ahead, 1, 100));
  }

  @Test
  void theClientOfAStoppingSchedulerIsNotLeftWaiting() {
    var channels = new Channels();
    channels.close();
    try (var stream =
        new FetchedStream(
            new ExecutorClient(channels),
            new ExecutorId("holder"),
            () -> Optional.of(new HostPort("127.0.0.1", 1)),
            new OutputFile(0, "rows", 1, 1, OutputFile.NO_CHECKSUM),
            0)) {
      assertThatThrownBy(stream.start()::read).hasMessageContaining("channels are closed");
    }
  }
}
