package io.mangonel.scheduler.store;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.task.Incarnation;

/**
 * A scheduler's latest takeover, which is stored for display.
 *
 * @param from the former owner of the jobs
 * @param jobs how many in that transaction
 * @param suspected whether the key was deleted by suspicion; else it was given back, or its lease
 *     ended
 */
public record TakeoverRecord(Incarnation from, long atMs, int jobs, boolean suspected) {
  /** Version 2 added whether suspicion caused the takeover. */
  private static final int VERSION = 2;

  Bytes encode() {
    return new RecordWriter()
        .number(VERSION)
        .text(from.value())
        .number(atMs)
        .number(jobs)
        .flag(suspected)
        .toBytes();
  }

  static TakeoverRecord decode(Bytes bytes) {
    return RecordReader.decode(
        bytes,
        in -> {
          int version = in.version("takeover", VERSION);
          return new TakeoverRecord(
              new Incarnation(in.text()), in.number(), (int) in.number(), version > 1 && in.flag());
        });
  }
}
