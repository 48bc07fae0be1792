package io.mangonel.scheduler.store;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.core.record.Change;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.record.RecordCodec;
import io.mangonel.core.record.TerminalRecord;
import io.mangonel.core.record.TerminalRecord.ResultPart;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import java.util.List;

/**
 * The header of an ended job, as the keyspaces of completed and failed jobs hold it.
 *
 * @param owner the scheduler that ended the job
 * @param plannedAtMs when its plan was made; 0 when it had none
 * @param tasks the number of tasks in all stages, or 0 if the job had no plan
 */
record EndedJob(
    Incarnation owner,
    long epoch,
    TerminalRecord record,
    long plannedAtMs,
    int tasks,
    int doneTasks) {
  /** Version 2 added the time of the plan, and 3 the numbers of tasks. */
  private static final int VERSION = 3;

  static EndedJob of(Incarnation owner, Change.JobEnded ended) {
    return new EndedJob(
        owner,
        ended.epoch(),
        ended.record(),
        ended.plannedAtMs(),
        ended.tasks(),
        ended.doneTasks());
  }

  /** Returns a copy without the inline result, which only its reader needs. */
  EndedJob withoutRows() {
    return switch (record) {
      case TerminalRecord.Finished(var parts, long endedAtMs) -> {
        List<ResultPart> lean =
            parts.stream()
                .map(part ->
                    new ResultPart(part.attempt(), part.executor(), part.output().withoutInline()))
                .toList();
        yield new EndedJob(
            owner,
            epoch,
            new TerminalRecord.Finished(lean, endedAtMs),
            plannedAtMs,
            tasks,
            doneTasks);
      }
      case TerminalRecord.Failed _, TerminalRecord.Cancelled _ -> this;
    };
  }

  StoredState.Ended listed(JobId job, JobRequest request) {
    return new StoredState.Ended(job, owner, epoch, request, record, plannedAtMs, tasks, doneTasks);
  }

  Bytes encode() {
    return new RecordWriter()
        .number(VERSION)
        .text(owner.value())
        .number(epoch)
        .bytes(RecordCodec.encodeTerminalRecord(record))
        .number(plannedAtMs)
        .number(tasks)
        .number(doneTasks)
        .toBytes();
  }

  static EndedJob decode(Bytes bytes) {
    return RecordReader.decode(
        bytes,
        in -> {
          int version = in.version("ended job", VERSION);
          return new EndedJob(
              new Incarnation(in.text()),
              in.number(),
              RecordCodec.decodeTerminalRecord(in.bytes()),
              version < 2 ? 0 : in.number(),
              version < 3 ? 0 : in.integer(),
              version < 3 ? 0 : in.integer());
        });
  }
}
