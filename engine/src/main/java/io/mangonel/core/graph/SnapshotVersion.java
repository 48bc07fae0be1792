package io.mangonel.core.graph;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;

/** Tells whether this version knows a snapshot's format, without the time to decode it. */
public final class SnapshotVersion {
  private SnapshotVersion() {}

  /**
   * @throws io.mangonel.core.UnreadableRecordException if a later version has written it
   */
  public static void check(Bytes snapshot) {
    var _ = GraphSnapshot.version(new RecordReader(snapshot));
  }
}
