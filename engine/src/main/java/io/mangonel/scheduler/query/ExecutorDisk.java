package io.mangonel.scheduler.query;

import io.mangonel.core.task.ExecutorId;
import io.mangonel.scheduler.peer.ExecutorDirectory;
import io.mangonel.wire.Reply;
import io.mangonel.wire.executor.ExecutorClient;
import io.mangonel.wire.executor.ExecutorMessages.ShuffleDescription;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The file system of an executor's work directory, where results, shuffle files and spilled data
 * go.
 */
public record ExecutorDisk(ExecutorId executor, long freeBytes, long totalBytes) {
  /** Asks all live executors at once, and leaves out those that do not tell. */
  static List<ExecutorDisk> askAll(
      ExecutorDirectory directory, ExecutorClient client, List<ExecutorSummary> executors) {
    var asked =
        executors.stream()
            .filter(executor -> executor.state().equals("alive"))
            .map(executor ->
                CompletableFuture.supplyAsync(
                    () -> ask(directory, client, executor.id()), Thread::startVirtualThread))
            .toList();
    return asked.stream().flatMap(answer -> answer.join().stream()).toList();
  }

  private static Optional<ExecutorDisk> ask(
      ExecutorDirectory directory, ExecutorClient client, ExecutorId executor) {
    var reply = directory.address(executor).map(client::describeShuffle).orElse(null);
    return reply instanceof Reply.Answered<ShuffleDescription>(var shuffle)
            && shuffle.diskTotalBytes() > 0
        ? Optional.of(new ExecutorDisk(executor, shuffle.diskFreeBytes(), shuffle.diskTotalBytes()))
        : Optional.empty();
  }
}
