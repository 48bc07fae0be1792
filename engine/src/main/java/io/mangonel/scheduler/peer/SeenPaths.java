package io.mangonel.scheduler.peer;

import io.mangonel.files.PathState;
import io.mangonel.files.ShareLooks;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.wire.Reply;
import java.util.List;

/** Tells executors what this scheduler sees in its data directories. */
public final class SeenPaths {
  private final DataDirectories directories;
  private final ShareLooks looks =
      new ShareLooks(ShellLimits.PATH_LOOKS_MAX, ShellLimits.PATH_LOOK_MS);

  public SeenPaths(DataDirectories directories) {
    this.directories = directories;
  }

  /**
   * @throws Reply.Rejection if the file system does not answer in time
   */
  public List<PathState> look(List<String> paths) {
    return looks
        .of(() -> paths.stream().map(directories::state).toList())
        .orElseThrow(() -> new Reply.Rejection("the data directories do not answer"));
  }
}
