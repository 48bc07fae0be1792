package io.mangonel.core.record;

import io.mangonel.core.Bytes;
import io.mangonel.core.graph.GraphTransition;
import io.mangonel.core.graph.StageSpec;
import io.mangonel.core.task.JobId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A job that has not ended, as the store has it.
 *
 * @param epoch the epoch in the job's header
 * @param plan its plan, or null when none was committed
 * @param snapshot its latest snapshot, or null
 * @param snapshotSequence the entry the snapshot reaches to; 0 without a snapshot
 * @param snapshotChunks the pieces in which the snapshot is stored
 * @param log the transitions of each entry after the snapshot, in order and without gaps
 * @param cancelRequested whether it is marked for cancelling (rule D7)
 */
public record StoredJob(
    JobId job,
    long epoch,
    JobRequest request,
    @Nullable Plan plan,
    @Nullable Bytes snapshot,
    long snapshotSequence,
    int snapshotChunks,
    List<List<GraphTransition>> log,
    boolean cancelRequested) {
  public StoredJob {
    log = log.stream().map(List::copyOf).toList();
  }

  /** The same but for {@link #cancelRequested}. */
  public StoredJob withCancelRequested(boolean requested) {
    return new StoredJob(
        job, epoch, request, plan, snapshot, snapshotSequence, snapshotChunks, log, requested);
  }

  /**
   * @param epoch the epoch in which the plan was made. Attempts of earlier epochs belong to an
   *     uncommitted plan and are ignored
   * @param chunks the number of pieces of the plan's body
   * @param plannedAtMs when it was made
   * @param number how many plans the job had before (rule D13)
   * @param firstChunk the index of its first piece. Earlier plans keep theirs, so no reader sees a
   *     mix
   * @param engine the engine version that it was made for, or empty if the request names it
   */
  public record Plan(
      long epoch,
      List<StageSpec> stages,
      int chunks,
      long plannedAtMs,
      int number,
      int firstChunk,
      String engine) {
    /** A plan of version 1 does not store its number of chunks, so all that exist are read. */
    public static final int CHUNKS_UNKNOWN = -1;

    public Plan {
      stages = List.copyOf(stages);
    }

    /** A job's first plan. */
    public Plan(long epoch, List<StageSpec> stages, int chunks, long plannedAtMs) {
      this(epoch, stages, chunks, plannedAtMs, 0, 0, "");
    }
  }
}
