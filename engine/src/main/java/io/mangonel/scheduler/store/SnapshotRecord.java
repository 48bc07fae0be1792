package io.mangonel.scheduler.store;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import org.jspecify.annotations.Nullable;

/**
 * Points to a job's current snapshot.
 *
 * @param sequence the log entry it reaches to
 * @param chunks the pieces it is stored in
 * @param inline the graph, in a record of version 1; else null
 */
record SnapshotRecord(long sequence, int chunks, @Nullable Bytes inline) {
  /** From version 2 on, the graph is stored in separate chunks. */
  private static final int VERSION = 2;

  Bytes encode() {
    return new RecordWriter().number(VERSION).number(sequence).number(chunks).toBytes();
  }

  static SnapshotRecord decode(Bytes bytes) {
    return RecordReader.decode(
        bytes,
        in -> {
          int version = in.version("snapshot", VERSION);
          long sequence = in.number();
          return version < 2
              ? new SnapshotRecord(sequence, 0, in.bytes())
              : new SnapshotRecord(sequence, in.integer(), null);
        });
  }
}
