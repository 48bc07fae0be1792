package io.mangonel.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.core.Bytes;
import io.mangonel.core.agent.AgentLimits;
import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.core.task.TaskStatus;
import io.mangonel.wire.server.GraphConverter;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The statuses that an executor sends together fit into a message, whatever their files are. */
class StatusSizeTest {
  @ParameterizedTest
  @CsvSource({"x,1,9000,0", "x,200,2000,0", "語,1000,300,0", "x,1,0,4000"})
  void aFullWindowIsDivided(String letter, int length, int files, int inputs) {
    var run = new Incarnation("scheduler-0123456789abcdef");
    int most = Integer.MAX_VALUE;
    var id =
        new TaskAttemptId(new JobId("j".repeat(32)), most, most, most, Long.MAX_VALUE, run, most);
    var file = new OutputFile(-1, letter.repeat(length), Long.MAX_VALUE, Long.MAX_VALUE, -1);
    var output = new TaskOutput(Collections.nCopies(files, file), Bytes.EMPTY, 1, 1);
    var status =
        new TaskStatus(
            id,
            new ExecutorId("e"),
            run,
            Collections.nCopies(inputs, id),
            new TaskOutcome.Succeeded(output));
    long wireBytes = GraphConverter.write(status).getSerializedSize();
    var updates =
        Collections.nCopies(WireLimits.STATUSES_PER_MESSAGE_MAX, new TaskUpdate(status, null));

    var messages = TaskUpdate.inMessages(updates, AgentLimits.MESSAGE_BYTES_MAX);

    assertThat(updates.size() * wireBytes).isGreaterThan(WireLimits.MESSAGE_BYTES_MAX);
    assertThat(messages.stream().mapToInt(List::size).sum()).isEqualTo(updates.size());
    assertThat(messages)
        .allMatch(some -> some.size() * wireBytes < WireLimits.MESSAGE_BYTES_MAX * 0.8);
  }
}
