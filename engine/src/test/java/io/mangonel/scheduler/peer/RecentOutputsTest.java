package io.mangonel.scheduler.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.Bytes;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.wire.server.SmallOutputs;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RecentOutputsTest {
  private static final ExecutorId WRITER = new ExecutorId("writer");
  private static final ExecutorId READER = new ExecutorId("reader");

  private final RecentOutputs outputs = new RecentOutputs();

  @Test
  void aLaunchGetsTheCopiesOfItsOwnInputsFromOtherExecutors() {
    InputLocation read = written(0, 100);
    var _ = written(1, 100);

    assertThat(outputs.readBy(List.of(read), READER)).containsOnlyKeys(read.producer());
    assertThat(outputs.readBy(List.of(read), WRITER)).isEmpty();
  }

  @Test
  void aMessageTakesOnlyAsManyCopiesAsFit() {
    var inputs =
        IntStream.range(0, 10).mapToObj(i -> written(i, SmallOutputs.FILE_BYTES_MAX)).toList();

    assertThat(outputs.readBy(inputs, READER)).hasSize(4);
  }

  @Test
  void oldCopiesAreForgotten() {
    var inputs =
        IntStream.range(0, 200).mapToObj(i -> written(i, SmallOutputs.FILE_BYTES_MAX)).toList();

    assertThat(outputs.readBy(List.of(inputs.getFirst(), inputs.getLast()), READER))
        .containsOnlyKeys(inputs.getLast().producer());
  }

  private InputLocation written(int partition, int bytes) {
    outputs.keep(Map.of(id(0, partition), Bytes.of(new byte[bytes])));
    var file = new OutputFile(OutputFile.ALL_PARTITIONS, "data.parquet", 1, bytes, 0);
    return new InputLocation(id(0, partition), WRITER, List.of(file));
  }

  private static TaskAttemptId id(int stage, int partition) {
    return new TaskAttemptId(new JobId("j"), stage, 0, partition, 1, new Incarnation("s"), 0);
  }
}
