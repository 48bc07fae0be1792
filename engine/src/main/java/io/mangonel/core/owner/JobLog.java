package io.mangonel.core.owner;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.graph.ExecutionGraph;
import io.mangonel.core.graph.GraphTransition;
import io.mangonel.core.record.Change;
import io.mangonel.core.record.StoredJob;
import io.mangonel.core.task.JobId;
import java.util.ArrayList;
import java.util.List;

/**
 * The first and last entry of a job's stored log, and the snapshot that precedes them.
 *
 * <p>A large graph gets a snapshot when its log has half of the snapshot's size. Without one, its
 * log would grow without a bound.
 */
final class JobLog {
  private long sequence;
  private long oldestSequence = 1;
  private long bytes;
  private long snapshotSequence;
  private int snapshotChunks;
  private long snapshotBytes;

  /** The snapshot and the long lists of files that former owners have left in the store. */
  private long inheritedBytes;

  /** The number of the next entry. */
  long nextSequence() {
    return ++sequence;
  }

  /** A transition of this size was added to the last entry. */
  void grew(int by) {
    bytes += by;
  }

  /** Estimates the bytes of the stored snapshot and entries. */
  long size() {
    return inheritedBytes + snapshotBytes + bytes;
  }

  /** Whether a snapshot may be taken. Without new entries it would get the name of the last one. */
  boolean hasEntries() {
    return sequence >= oldestSequence;
  }

  /**
   * Whether a snapshot is worth it: there are many entries, and they are not much smaller than what
   * would replace them. A log that is mostly lists of files which still count would not shrink.
   */
  boolean wantsSnapshot(OwnerLimits limits, ExecutionGraph graph) {
    return sequence - oldestSequence + 1 >= limits.snapshotEvery()
        && bytes >= snapshotBytes / 2
        && size() >= 2 * graph.listedBytes();
  }

  /**
   * Returns the changes that write a snapshot of all entries so far. Its pieces come first, so the
   * old snapshot counts until they are complete. The replaced entries are deleted last.
   */
  List<Change> snapshot(JobId job, long epoch, Bytes graph, OwnerLimits limits) {
    var changes = new ArrayList<Change>();
    var chunks = graph.chunks(limits.planChunkBytes());
    for (int index = 0; index < chunks.size(); index++) {
      changes.add(new Change.SnapshotChunkWritten(job, sequence, index, chunks.get(index)));
    }
    changes.add(new Change.SnapshotWritten(job, epoch, sequence, chunks.size()));
    int step = OwnerLimits.COMMIT_OPERATIONS_MAX / 2;
    for (long first = oldestSequence; first <= sequence; first += step) {
      changes.add(new Change.LogTrimmed(job, first, Math.min(sequence, first + step - 1)));
    }
    for (int first = 0; first < snapshotChunks; first += step) {
      int last = Math.min(snapshotChunks, first + step) - 1;
      changes.add(new Change.SnapshotDropped(job, snapshotSequence, first, last));
    }
    oldestSequence = sequence + 1;
    bytes = 0;
    inheritedBytes = 0;
    snapshotSequence = sequence;
    snapshotChunks = chunks.size();
    snapshotBytes = graph.length();
    return changes;
  }

  /** Continues a stored log. */
  void resume(StoredJob stored) {
    snapshotSequence = stored.snapshotSequence();
    snapshotChunks = stored.snapshotChunks();
    oldestSequence = snapshotSequence + 1;
    sequence = snapshotSequence + stored.log().size();
    Bytes snapshot = stored.snapshot();
    inheritedBytes = snapshot == null ? 0 : snapshot.length();
    for (List<GraphTransition> entry : stored.log()) {
      for (GraphTransition transition : entry) {
        if (transition instanceof GraphTransition.TaskSucceeded(_, var output)) {
          inheritedBytes += output.listedBytes();
        }
      }
    }
  }

  void encode(RecordWriter out) {
    out.number(sequence).number(oldestSequence).number(bytes);
    out.number(snapshotSequence)
        .number(snapshotChunks)
        .number(snapshotBytes)
        .number(inheritedBytes);
  }
}
