package io.mangonel.cli.logs;

import ch.qos.logback.core.rolling.RollingPolicyBase;
import ch.qos.logback.core.rolling.RolloverFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Puts a full log aside as {@code FILE.1}, and the older ones as {@code FILE.2} and so on.
 * Logback's own policy takes a pattern, in which a path cannot have a percent sign or a backslash.
 */
final class NumberedFiles extends RollingPolicyBase {
  private final Path file;
  private final int oldFilesMax;

  NumberedFiles(Path file, int oldFilesMax) {
    this.file = file;
    this.oldFilesMax = oldFilesMax;
  }

  @Override
  public void rollover() {
    try {
      for (int number = oldFilesMax; number > 0; number--) {
        if (Files.exists(numbered(number - 1))) {
          Files.move(numbered(number - 1), numbered(number), StandardCopyOption.REPLACE_EXISTING);
        }
      }
    } catch (IOException failed) {
      throw new RolloverFailure("cannot put " + file + " aside", failed);
    }
  }

  @Override
  public String getActiveFileName() {
    return file.toString();
  }

  private Path numbered(int number) {
    return number == 0 ? file : Path.of(file + "." + number);
  }
}
