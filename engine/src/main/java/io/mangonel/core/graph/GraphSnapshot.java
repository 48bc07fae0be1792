package io.mangonel.core.graph;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.task.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The whole state of an {@link ExecutionGraph}, with its canonical encoding. */
record GraphSnapshot(
    JobId job,
    List<Stage> stages,
    SentRows sent,
    boolean publishing,
    Optional<ExecutionGraph.Failed> failure) {
  /**
   * Version 2 added checksums of files, 3 executor deaths, 5 the kind of a stage, 6 the executors
   * on which tasks failed, and 7 the rows that were sent.
   */
  private static final int VERSION = 7;

  /** Written while no rows were sent, so that schedulers of an older version can go on with it. */
  private static final int VERSION_WITHOUT_SENT_ROWS = 6;

  static final int DEATHS_SINCE = 3;
  static final int KINDS_SINCE = 5;
  static final int PLACES_SINCE = 6;

  Bytes encode() {
    var out = new RecordWriter().number(sent.any() ? VERSION : VERSION_WITHOUT_SENT_ROWS);
    out.text(job.value()).number(stages.size());
    stages.forEach(stage -> stage.encode(out));
    out.flag(sent.any());
    if (sent.any()) {
      sent.write(out);
    }
    out.flag(publishing).flag(failure.isPresent());
    failure.ifPresent(failed -> out.text(failed.message()).flag(failed.retryable()));
    return out.toBytes();
  }

  static int version(RecordReader in) {
    return in.version("execution graph", VERSION);
  }

  static GraphSnapshot decode(Bytes bytes) {
    var in = new RecordReader(bytes);
    int version = version(in);
    var job = new JobId(in.text());
    int count = in.integer();
    var stages = new ArrayList<Stage>();
    for (int i = 0; i < count; i++) {
      stages.add(Stage.decode(in, version));
    }
    SentRows sent = in.flag() && version >= VERSION ? SentRows.read(in) : SentRows.NONE;
    boolean publishing = version >= KINDS_SINCE && in.flag();
    Optional<ExecutionGraph.Failed> failure =
        in.flag() ? Optional.of(new ExecutionGraph.Failed(in.text(), in.flag())) : Optional.empty();
    in.end();
    return new GraphSnapshot(job, stages, sent, publishing, failure);
  }
}
