package io.mangonel.scheduler.store;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.task.Incarnation;

/** The owner and epoch of an open job. */
record JobHeader(Incarnation owner, long epoch) {
  private static final int VERSION = 1;

  Bytes encode() {
    return new RecordWriter().number(VERSION).text(owner.value()).number(epoch).toBytes();
  }

  static JobHeader decode(Bytes bytes) {
    return RecordReader.decode(
        bytes,
        in -> {
          in.version("job header", VERSION);
          return new JobHeader(new Incarnation(in.text()), in.number());
        });
  }
}
