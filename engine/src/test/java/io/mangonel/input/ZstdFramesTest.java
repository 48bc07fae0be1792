package io.mangonel.input;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.ZstdCompressCtx;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ZstdFramesTest {
  private static final byte[] SKIPPABLE = {0x53, 0x2A, 0x4D, 0x18, 2, 0, 0, 0, 7, 7};

  @TempDir Path directory;

  /** The reference library makes frames with raw, repeated and compressed blocks. */
  private static byte[] frame(Random random, int bytes) {
    byte[] content = new byte[bytes];
    for (int at = 0; at < Math.min(bytes, 300); at++) {
      content[at] = (byte) random.nextInt(256);
    }
    try (var context = new ZstdCompressCtx()) {
      return context
          .setChecksum(random.nextBoolean())
          .setContentSize(random.nextBoolean())
          .compress(content);
    }
  }

  @Test
  void aFileIsWholeOnlyWhereAFrameEnds() throws IOException {
    var random = new Random(1);
    var all = new ByteArrayOutputStream();
    Set<Long> ends = new HashSet<>();
    for (int round = 0; round < 3; round++) {
      for (int bytes : new int[] {0, 9, 300, 70_000, 500_000, 5_000_000, -1}) {
        all.write(bytes < 0 ? SKIPPABLE : frame(random, bytes));
        ends.add((long) all.size());
      }
    }
    Path file = Files.write(directory.resolve("a.zst"), all.toByteArray());
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      for (long size = all.size(); size >= Integer.BYTES; size--) {
        channel.truncate(size);
        assertThat(ZstdFrames.isCutOff(file, () -> false))
            .as("at %d", size)
            .isNotEqualTo(ends.contains(size));
      }
    }
  }

  @Test
  void anotherFormatIsNotJudged() throws IOException {
    for (String text : new String[] {"", "a\n", "a,b\n1,2\n"}) {
      Path file = Files.writeString(directory.resolve("a.zst"), text);
      assertThat(ZstdFrames.isCutOff(file, () -> false)).isFalse();
    }
  }
}
