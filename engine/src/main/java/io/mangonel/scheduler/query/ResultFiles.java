package io.mangonel.scheduler.query;

import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.scheduler.peer.ExecutorDirectory;
import io.mangonel.shuffle.ExchangeStore;
import io.mangonel.wire.WireLimits;
import io.mangonel.wire.executor.ExecutorClient;
import java.io.InputStream;

/** Opens the files of results, wherever they are. It is thread-safe. */
final class ResultFiles {
  private final ExecutorDirectory executors;
  private final ExecutorClient client;
  private final ExchangeStore exchange;
  private final ReadAhead ahead = ReadAhead.ofThisProcess();

  ResultFiles(ExecutorDirectory executors, ExecutorClient client, ExchangeStore exchange) {
    this.executors = executors;
    this.client = client;
    this.exchange = exchange;
  }

  /** Returns a file's bytes without the first ones. The fetch begins with the first read. */
  InputStream open(ExecutorId holder, OutputFile file, long fromBytes) {
    if (file.inExchange()) {
      long aheadBytes = Math.min(file.bytes(), ExchangeStore.AHEAD_BYTES_MAX);
      return ahead.open(from -> exchange.open(file, from), fromBytes, aheadBytes, false);
    }
    // The call's window lies outside the heap, under a limit of the same size. The chunks in the
    // heap are fewer.
    return ahead.open(
        from ->
            new FetchedStream(client, holder, () -> executors.address(holder), file, from).start(),
        fromBytes,
        Math.min(file.bytes(), WireLimits.WINDOW_BYTES),
        true);
  }
}
