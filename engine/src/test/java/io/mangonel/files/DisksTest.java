package io.mangonel.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class DisksTest {
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final Path DISK = Path.of("target").toAbsolutePath();

  @Test
  void scratchFilesLeaveATemporaryDirectoryThatIsMemory() {
    assertThat(ScratchDirectory.onDisk(MEMORY, DISK)).isEqualTo(DISK);
    assertThat(ScratchDirectory.onDisk(MEMORY, DISK.resolve("missing"))).isEqualTo(MEMORY);
    assertThat(ScratchDirectory.onDisk(DISK, DISK.resolve("classes"))).isEqualTo(DISK);
  }

  @Test
  void onlyDirectoriesOfOneDiskShareTheirRoom() {
    assertThat(Disks.mayShareRoom(DISK, DISK.resolve("not/made/yet"))).isTrue();
    assertThat(Disks.mayShareRoom(DISK, MEMORY)).isFalse();
  }
}
