package io.mangonel.executor.write;

import io.mangonel.core.task.JobId;
import io.mangonel.planner.stage.WriteTarget;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Names the files of one task in the target. No other job gives these names, and every attempt
 * gives the same.
 */
final class FinalNames {
  private final WriteTarget target;
  private final JobId job;
  private final int partition;
  private final Map<String, Integer> filesInDirectory = new HashMap<>();

  FinalNames(WriteTarget target, JobId job, int partition) {
    this.target = target;
    this.job = job;
    this.partition = partition;
  }

  /**
   * @param written the next file within its attempt's directory: {@code rows} or {@code
   *     by/x=1/data}
   */
  String next(Path written) {
    if (!target.directory()) {
      return target.path();
    }
    var directory = new StringBuilder(target.path());
    for (int i = 1; i < written.getNameCount() - 1; i++) {
      directory.append('/').append(written.getName(i));
    }
    int number = filesInDirectory.merge(directory.toString(), 1, Integer::sum) - 1;
    String several = number == 0 ? "" : "-" + number;
    return String.format(
        Locale.ROOT,
        "%s/%s-%05d%s.%s",
        directory,
        job.value(),
        partition,
        several,
        target.extension());
  }
}
