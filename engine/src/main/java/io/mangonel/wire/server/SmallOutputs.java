package io.mangonel.wire.server;

import io.mangonel.core.Bytes;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.wire.proto.SmallOutput;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Copies of small outputs, by the attempt that made them. They travel with statuses and launches,
 * so that a reader need not fetch them. They are never stored: the file stays the output (rule D9).
 */
public final class SmallOutputs {
  /** The largest file of which a copy travels. */
  public static final int FILE_BYTES_MAX = 64 << 10;

  /** The most bytes of copies in one message. */
  public static final int MESSAGE_BYTES_MAX = 256 << 10;

  private final Map<TaskAttemptId, Bytes> copies = new HashMap<>();
  private long bytes;

  /** Adds a copy to those of one message, unless the message is full. */
  public void offer(TaskAttemptId attempt, Bytes content) {
    if (hasRoom(content.length()) && copies.putIfAbsent(attempt, content) == null) {
      bytes += content.length();
    }
  }

  public boolean hasRoom(long fileBytes) {
    return fileBytes <= FILE_BYTES_MAX && bytes + fileBytes <= MESSAGE_BYTES_MAX;
  }

  public Map<TaskAttemptId, Bytes> all() {
    return Map.copyOf(copies);
  }

  public static List<SmallOutput> write(Map<TaskAttemptId, Bytes> copies) {
    return copies.entrySet().stream()
        .map(copy ->
            SmallOutput.newBuilder()
                .setAttempt(GraphConverter.write(copy.getKey()))
                .setContent(GraphConverter.write(copy.getValue()))
                .build())
        .toList();
  }

  /** Leaves out what exceeds the limits. */
  public static Map<TaskAttemptId, Bytes> read(List<SmallOutput> copies) {
    var read = new SmallOutputs();
    copies.forEach(copy ->
        read.offer(GraphConverter.read(copy.getAttempt()), GraphConverter.read(copy.getContent())));
    return read.all();
  }
}
