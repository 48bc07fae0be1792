package io.mangonel.shuffle;

import io.mangonel.core.task.OutputFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The paths at which one attempt finds the outputs of other executors. All attempts share a
 * directory, because making one takes as long as locating a small task's inputs. This class is not
 * thread-safe.
 */
public final class InputLinks {
  private final Path directory;
  private final long run;
  private final List<Path> paths = new ArrayList<>();

  /**
   * @param run a number that no other user of the directory has
   */
  public InputLinks(Path directory, long run) {
    this.directory = directory;
    this.run = run;
  }

  /** Returns a new path for a file. It need not be used. */
  Path add(OutputFile file) {
    if (paths.isEmpty()) {
      // A cleaner may have removed it while it was empty. If this fails, so does the link.
      var _ = directory.toFile().mkdir();
    }
    String suffix = file.path().endsWith(".parquet") ? ".parquet" : "";
    paths.add(directory.resolve(run + "-" + paths.size() + suffix));
    return paths.getLast();
  }

  /** Deletes whatever is at its paths. */
  public void delete() throws IOException {
    for (Path path : paths) {
      Files.deleteIfExists(path);
    }
  }
}
