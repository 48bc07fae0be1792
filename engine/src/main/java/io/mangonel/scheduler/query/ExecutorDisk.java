package io.mangonel.scheduler.query;

import io.mangonel.core.task.ExecutorId;
import io.mangonel.scheduler.run.SchedulerRun;
import io.mangonel.wire.Reply;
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
  static List<ExecutorDisk> askAll(SchedulerRun run, List<ExecutorSummary> executors) {
    var asked =
        executors.stream()
            .filter(executor -> executor.state().equals("alive"))
            .map(
                executor ->
                    CompletableFuture.supplyAsync(
                        () -> ask(run, executor.id()), Thread::startVirtualThread))
            .toList();
    return asked.stream().flatMap(answer -> answer.join().stream()).toList();
  }

  private static Optional<ExecutorDisk> ask(SchedulerRun run, ExecutorId executor) {
    var reply = run.executors().address(executor).map(run.client()::describeShuffle).orElse(null);
    return reply instanceof Reply.Answered<ShuffleDescription>(var shuffle)
            && shuffle.diskTotalBytes() > 0
        ? Optional.of(new ExecutorDisk(executor, shuffle.diskFreeBytes(), shuffle.diskTotalBytes()))
        : Optional.empty();
  }
}
