package io.mangonel.executor;

import io.mangonel.objectstore.StoreSettings;
import io.mangonel.tls.NodeTls;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of an executor.
 *
 * @param bind address to listen on
 * @param port the port, or 0 for a free one
 * @param schedulers {@code host:port} of schedulers, at least one; they may be out of reach for now
 * @param workDirectory an absolute path for this executor alone, which holds its id, shuffle files
 *     and spilled data. It is created if it is missing
 * @param slots tasks that run at once, at least 1
 * @param threads the number of DuckDB's threads, at least 1
 * @param memoryBytes DuckDB's memory limit
 * @param pull whether it polls for work instead of being pushed tasks
 * @param dataDirectories the absolute paths below which tasks may read files
 * @param tls null for plain text
 * @param decodedBytes the disk space for decoded tables, or empty for the default
 */
public record ExecutorConfig(
    String bind,
    int port,
    List<String> schedulers,
    Path workDirectory,
    int slots,
    int threads,
    long memoryBytes,
    boolean pull,
    List<Path> dataDirectories,
    StoreSettings stores,
    @Nullable NodeTls tls,
    OptionalLong decodedBytes) {
  public ExecutorConfig {
    schedulers = List.copyOf(schedulers);
    dataDirectories = List.copyOf(dataDirectories);
  }

  /** Uses no TLS. */
  public ExecutorConfig(
      String bind,
      int port,
      List<String> schedulers,
      Path workDirectory,
      int slots,
      int threads,
      long memoryBytes,
      boolean pull,
      List<Path> dataDirectories,
      StoreSettings stores) {
    this(
        bind,
        port,
        schedulers,
        workDirectory,
        slots,
        threads,
        memoryBytes,
        pull,
        dataDirectories,
        stores,
        null,
        OptionalLong.empty());
  }

  /** Allows no object store. */
  public ExecutorConfig(
      String bind,
      int port,
      List<String> schedulers,
      Path workDirectory,
      int slots,
      int threads,
      long memoryBytes,
      boolean pull,
      List<Path> dataDirectories) {
    this(
        bind,
        port,
        schedulers,
        workDirectory,
        slots,
        threads,
        memoryBytes,
        pull,
        dataDirectories,
        StoreSettings.NONE);
  }

  /** Returns a copy with these object stores. */
  public ExecutorConfig withStores(StoreSettings settings) {
    return new ExecutorConfig(
        bind,
        port,
        schedulers,
        workDirectory,
        slots,
        threads,
        memoryBytes,
        pull,
        dataDirectories,
        settings,
        tls,
        decodedBytes);
  }
}
