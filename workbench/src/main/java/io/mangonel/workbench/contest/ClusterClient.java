package io.mangonel.workbench.contest;

import io.mangonel.cli.client.SchedulerConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.arrow.flight.FlightInfo;
import org.jspecify.annotations.Nullable;

/** A cluster as a client sees it, through Flight SQL. */
public final class ClusterClient implements Contestant {
  private final ContestCluster cluster;
  private final SchedulerConnection connection;
  private final boolean fetches;
  private volatile @Nullable FlightInfo running;
  private volatile boolean cancelled;

  /** Takes over the connection. */
  ClusterClient(ContestCluster cluster, SchedulerConnection connection, boolean fetches) {
    this.fetches = fetches;
    this.cluster = cluster;
    this.connection = connection;
  }

  @Override
  public String name() {
    return cluster.name();
  }

  /** Returns what each executor of its cluster has logged. */
  public List<String> executorLogs() {
    return cluster.executorLogs();
  }

  /** Stages of the newest job. */
  public int stagesOfNewestJob() {
    return cluster.stagesOfNewestJob();
  }

  @Override
  public ContestAnswer answer(String sql) throws IOException {
    List<List<@Nullable Object>> rows = new ArrayList<>();
    cancelled = false;
    FlightInfo info = fetches ? connection.execute(sql) : connection.executeForRows(sql);
    running = info;
    if (cancelled) { // While the call waited for rows to attach.
      connection.cancel(info);
    }
    try {
      connection.read(info, batch -> ContestAnswer.append(batch, rows));
    } finally {
      running = null;
    }
    return new ContestAnswer(rows);
  }

  /** Returns when no executor decodes a table. */
  public void awaitDecoded(long limitMs) {
    cluster.awaitDecoded(limitMs);
  }

  @Override
  public void cancel() {
    cancelled = true;
    FlightInfo info = running;
    if (info != null) {
      connection.cancel(info);
    }
  }

  @Override
  public long cpuMs() {
    return cluster.cpuMs();
  }

  /** Returns the schedulers' share of {@link #cpuMs}. */
  public long schedulerCpuMs() {
    return cluster.schedulerCpuMs();
  }

  /** Returns {@link #cpuMs} by the threads that live. */
  public CpuByThread cpuByThread() {
    try {
      return cluster.cpuByThread();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the threads of " + name(), e);
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
