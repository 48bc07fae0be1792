package io.mangonel.core.graph;

import java.util.List;

/**
 * The files of a job's shuffles, of which its owner keeps a record in the heap and in the store.
 */
public final class ShuffleFiles {
  /** The heap that a file takes, with the launch of its reader. */
  public static final int HEAP_BYTES = 275;

  /** The bytes that a file takes in the store. */
  public static final int STORED_BYTES = 125;

  private ShuffleFiles() {}

  /** Counts a file for each pair of a writer and a partition, which is the most there can be. */
  public static long of(List<StageSpec> stages) {
    long[] files = new long[stages.size()];
    for (StageSpec reader : stages) {
      for (StageEdge edge : reader.inputs()) {
        if (edge.kind() == EdgeKind.HASH) {
          long pairs = (long) stages.get(edge.producer()).tasks() * reader.tasks();
          files[edge.producer()] = Math.max(files[edge.producer()], pairs);
        }
      }
    }
    long all = 0;
    for (long ofStage : files) {
      all += ofStage;
    }
    return all;
  }
}
