package io.mangonel.clients;

import io.mangonel.client.MangonelClient;
import io.mangonel.executor.ExecutorConfig;
import io.mangonel.executor.ExecutorServer;
import io.mangonel.flightsql.FlightSqlService;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.scheduler.SchedulerServer;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.ExecutorSummary;
import io.mangonel.scheduler.query.JobSummary;
import io.mangonel.scheduler.query.QueryService;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Two schedulers over one store, each with its Flight SQL service, and two executors, in this JVM.
 * Clients get the address of the first, if they do not ask for the other.
 */
final class ClientCluster implements AutoCloseable {
  private static final long REGISTRATION_MAX_MS = 60_000;
  private static final long MEMORY_BYTES = 1L << 30;

  private final List<FlightSqlService> services = new ArrayList<>();
  private final StateBackend store = MemoryStateBackend.open();
  private final List<SchedulerServer> schedulers = new ArrayList<>();
  private final List<ExecutorServer> executors = new ArrayList<>();

  ClientCluster(Path directory) throws IOException {
    this(directory, "UTC");
  }

  /**
   * @param timeZone that the first scheduler is started with; the other is started with none
   */
  ClientCluster(Path directory, String timeZone) throws IOException {
    this(directory, local(directory).withTimeZone(timeZone), local(directory).withTimeZone(null));
  }

  /** Each scheduler with a configuration of its own. */
  ClientCluster(Path directory, SchedulerConfig... configs) throws IOException {
    for (SchedulerConfig config : configs) {
      startScheduler(directory, config);
    }
    for (int i = 0; i < 2; i++) {
      startExecutor(directory, i);
    }
    for (ExecutorServer executor : executors) {
      if (!executor.awaitRegistered(REGISTRATION_MAX_MS)) {
        throw new IOException("an executor did not register");
      }
    }
  }

  private void startScheduler(Path directory, SchedulerConfig config) throws IOException {
    schedulers.add(
        SchedulerServer.startAmong(
            config,
            store,
            queries -> {
              services.add(new FlightSqlService(queries, directory));
              return List.of(services.getLast().service());
            },
            fatal -> {
              throw new IllegalStateException(fatal);
            }));
  }

  /** Replaces the last scheduler with a new one over the same store. */
  void restartOther(Path directory) throws IOException {
    schedulers.removeLast().close();
    startScheduler(directory, local(directory).withTimeZone(null));
  }

  private static SchedulerConfig local(Path directory) {
    return SchedulerConfig.local("memory", List.of(directory));
  }

  void startExecutor(Path directory, int number) throws IOException {
    executors.add(
        ExecutorServer.start(
            new ExecutorConfig(
                "127.0.0.1",
                0,
                List.of("127.0.0.1:" + port()),
                directory.resolve("executor-" + number),
                2,
                1,
                MEMORY_BYTES,
                false,
                List.of(directory))));
  }

  void stopExecutors() {
    executors.forEach(ExecutorServer::close);
    executors.clear();
  }

  /** Ends an executor for good, with all that it has made. */
  void loseExecutor(int index) {
    executors.remove(index).close();
  }

  /** Connects a client whose relative paths begin in this directory. */
  MangonelClient connect(Path directory) {
    return MangonelClient.connect(
        "127.0.0.1:" + port(), MangonelClient.Options.DEFAULTS.withDirectory(directory));
  }

  int port() {
    return port(0);
  }

  int port(int scheduler) {
    return schedulers.get(scheduler).port();
  }

  /** What can be asked of the first scheduler. */
  QueryService queries() {
    return queries(0);
  }

  QueryService queries(int scheduler) {
    return schedulers.get(scheduler).queries();
  }

  List<JobSummary> jobs() {
    return value(queries().jobs(1_000));
  }

  /** On all executors, as the first scheduler sees them. */
  int runningTasks() {
    return value(queries().executors()).stream().mapToInt(ExecutorSummary::running).sum();
  }

  static <T> T value(Answer<T> answer) {
    if (answer instanceof Answer.Ok<T>(T value)) {
      return value;
    }
    throw new AssertionError(answer);
  }

  int portOfOther() {
    return schedulers.getLast().port();
  }

  StateBackend store() {
    return store;
  }

  /** Throws when a call has left memory behind. */
  @Override
  public void close() {
    executors.forEach(ExecutorServer::close);
    schedulers.forEach(SchedulerServer::close);
    services.forEach(FlightSqlService::close);
    store.close();
  }
}
