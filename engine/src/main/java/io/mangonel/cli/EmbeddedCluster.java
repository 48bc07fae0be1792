package io.mangonel.cli;

import io.mangonel.cli.options.ClientOptions.HostAndPort;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.cli.options.EngineOptions;
import io.mangonel.executor.ExecutorConfig;
import io.mangonel.executor.ExecutorServer;
import io.mangonel.files.ScratchDirectory;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.tls.NodeTls;
import io.mangonel.wire.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A scheduler and its executors in this process. */
final class EmbeddedCluster implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedCluster.class);
  private static final String LOOPBACK = "127.0.0.1";
  private static final long REGISTRATION_MAX_MS = 20_000;

  private final SchedulerProcess scheduler;
  private final List<ExecutorServer> executors;

  /** Whether the state and the work directories end with this process. */
  private boolean temporary;

  private EmbeddedCluster(SchedulerProcess scheduler, List<ExecutorServer> executors) {
    this.scheduler = scheduler;
    this.executors = executors;
  }

  /** What the executors of one process get each. */
  record Executors(
      int count,
      int slots,
      int threads,
      long memoryBytes,
      OptionalLong decodedBytes,
      Path workDirectory) {
    /** Starts all, or none, for a scheduler that runs already in this process. */
    List<ExecutorServer> start(int schedulerPort, List<Path> dataDirectories, StoreSettings stores)
        throws IOException {
      return start(new HostPort(LOOPBACK, schedulerPort), dataDirectories, stores, null);
    }

    private List<ExecutorServer> start(
        HostPort scheduler, List<Path> dataDirectories, StoreSettings stores, @Nullable NodeTls tls)
        throws IOException {
      List<ExecutorServer> started = new ArrayList<>();
      try {
        for (int i = 1; i <= count; i++) {
          started.add(
              ExecutorServer.start(
                  new ExecutorConfig(
                      LOOPBACK,
                      0,
                      List.of(scheduler.toString()),
                      workDirectory.resolve("executor-" + i),
                      slots,
                      threads,
                      memoryBytes,
                      false,
                      dataDirectories,
                      stores,
                      tls,
                      decodedBytes)));
        }
        for (ExecutorServer executor : started) {
          if (!executor.awaitRegistered(REGISTRATION_MAX_MS)) {
            throw new IOException("the executor did not reach its scheduler in this process");
          }
        }
        return started;
      } catch (IOException e) {
        started.forEach(ExecutorServer::close);
        throw e;
      }
    }
  }

  /** Starts {@code executors} for a scheduler that runs already, which it owns from now on. */
  static EmbeddedCluster start(
      SchedulerProcess scheduler,
      Executors executors,
      List<Path> dataDirectories,
      StoreSettings stores) {
    try {
      return new EmbeddedCluster(
          scheduler,
          executors.start(scheduler.localAddress(), dataDirectories, stores, scheduler.tls()));
    } catch (IOException e) {
      new EmbeddedCluster(scheduler, List.of()).close();
      throw CommandFailure.failed(String.valueOf(e.getMessage()));
    }
  }

  /**
   * For the statements of one command: nothing is kept. One executor with all cores, so that each
   * statement that fits into memory runs as plain DuckDB would.
   */
  static EmbeddedCluster forStatements(List<Path> dataDirectories, StoreSettings stores) {
    Path work = temporaryDirectory();
    int cores = Runtime.getRuntime().availableProcessors();
    SchedulerProcess scheduler =
        SchedulerProcess.start(SchedulerConfig.local("memory", dataDirectories).withStores(stores));
    EmbeddedCluster cluster =
        start(
            scheduler,
            new Executors(
                1, cores, cores, new EngineOptions().memoryBytes(1), OptionalLong.of(0), work),
            dataDirectories,
            stores);
    cluster.temporary = true;
    ScratchDirectory.beforeDeletion(cluster::abandonWrites);
    return cluster;
  }

  private void abandonWrites() {
    String note = "mangonel: a COPY is publishing its files, and is completed first";
    executors.forEach(executor -> executor.abandonWrites(() -> System.err.println(note)));
  }

  /** Returns for how long none of them has had work. */
  Duration idle() {
    return Stream.concat(Stream.of(scheduler.idle()), executors.stream().map(ExecutorServer::idle))
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  HostAndPort address() {
    return new HostAndPort(LOOPBACK, scheduler.port());
  }

  private static Path temporaryDirectory() {
    try {
      return ScratchDirectory.create("sql");
    } catch (IOException e) {
      throw CommandFailure.failed(
          "cannot write to the temporary directory "
              + ScratchDirectory.temporary()
              + ": set another in MANGONEL_JAVA_OPTS with -Djava.io.tmpdir");
    }
  }

  @Override
  public void close() {
    if (temporary) {
      abandonWrites();
    }
    executors.forEach(ExecutorServer::close);
    try {
      scheduler.close();
    } catch (RuntimeException e) {
      // The process ends, and all was answered: that must not turn its exit code into a failure.
      LOG.error("could not close", e);
    }
  }
}
