package io.mangonel.scheduler.store;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.task.Incarnation;

/**
 * Behind the incarnation of a scheduler whose key was deleted by suspicion.
 *
 * @param by the scheduler that raised the suspicion
 */
public record SuspicionRecord(Incarnation by) {
  private static final int VERSION = 1;

  Bytes encode() {
    return new RecordWriter().number(VERSION).text(by.value()).toBytes();
  }

  static SuspicionRecord decode(Bytes bytes) {
    return RecordReader.decode(
        bytes,
        in -> {
          in.version("suspicion", VERSION);
          return new SuspicionRecord(new Incarnation(in.text()));
        });
  }
}
