package io.mangonel.workbench.contest;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.cli.client.AdminReports;
import io.mangonel.cli.client.SchedulerConnection;
import io.mangonel.cli.demo.ChildProcess;
import io.mangonel.cli.demo.Host;
import io.mangonel.cli.options.ClientOptions.HostAndPort;
import io.mangonel.flightsql.AdminActions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Schedulers and their executors, each a process of its own. */
public final class ContestCluster implements AutoCloseable {
  private static final String FLIGHT = "flight=";
  private static final String HTTP = "http=";

  private final List<ChildProcess> children = new ArrayList<>();
  private final Setup setup;
  private final Host host;
  private final List<String> flags;
  private @Nullable WarmUp warmUp;

  /**
   * @param name of the directory
   * @param work where state, shuffle files and logs go
   * @param data what may be read
   * @param threads of each executor's DuckDB
   * @param memoryMb limit of each executor's DuckDB
   * @param state as the command's option has it
   * @param decodes whether executors decode the files that they read often
   * @param slots of each executor
   */
  public record Setup(
      String name,
      Path work,
      Path data,
      int executors,
      int threads,
      long memoryMb,
      int schedulers,
      String state,
      boolean decodes,
      int slots) {
    /** One scheduler, on RocksDB, and one slot for each executor. */
    public Setup(String name, Path work, Path data, int executors, int threads, long memoryMb) {
      this(
          name,
          work,
          data,
          executors,
          threads,
          memoryMb,
          1,
          "rocksdb:" + work.resolve(name).resolve("state"),
          true,
          1);
    }

    public Setup withSlots(int count) {
      return new Setup(
          name, work, data, executors, threads, memoryMb, schedulers, state, decodes, count);
    }

    public Setup withDecoding(boolean on) {
      return new Setup(
          name, work, data, executors, threads, memoryMb, schedulers, state, on, slots);
    }

    private Path directory() {
      return work.resolve(name);
    }
  }

  private ContestCluster(Setup setup, Host host, List<String> flags) {
    this.host = host;
    this.flags = List.copyOf(flags);
    this.setup = setup;
  }

  /**
   * Returns when all are ready and warm. {@code owner} ends the processes, also when one does not
   * start.
   */
  public static ContestCluster start(Setup setup, Resources owner) {
    return start(setup, Host.LOCAL, List.of(), owner);
  }

  /** Works like {@link #start(Setup, Resources)}, with further flags for every server. */
  public static ContestCluster start(Setup setup, Host host, List<String> flags, Resources owner) {
    ContestCluster cluster = ready(setup, host, flags, owner);
    cluster.awaitWarm();
    return cluster;
  }

  /** Returns when all servers are ready, which is ahead of their warm-up. */
  public static ContestCluster ready(Setup setup, Host host, List<String> flags, Resources owner) {
    ContestCluster cluster = owner.add(new ContestCluster(setup, host, flags));
    cluster.startSchedulers();
    cluster.startExecutors();
    return cluster;
  }

  private void startSchedulers() {
    List<ChildProcess> schedulers = new ArrayList<>();
    for (int i = 1; i <= setup.schedulers(); i++) {
      List<String> arguments = new ArrayList<>(List.of("scheduler", "--port", "0"));
      arguments.addAll(List.of("--http-port", "0"));
      arguments.addAll(List.of("--state", setup.state()));
      schedulers.add(start("scheduler-" + i, arguments));
    }
    schedulers.forEach(ChildProcess::awaitReady);
  }

  private void startExecutors() {
    String schedulers =
        addresses().stream().map(HostAndPort::toString).collect(Collectors.joining(","));
    List<ChildProcess> executors = new ArrayList<>();
    for (int i = 1; i <= setup.executors(); i++) {
      String name = "executor-" + i;
      List<String> arguments = new ArrayList<>(List.of("executor", "--schedulers", schedulers));
      arguments.addAll(List.of("--slots", String.valueOf(setup.slots())));
      arguments.addAll(List.of("--threads", String.valueOf(setup.threads())));
      arguments.addAll(List.of("--memory", setup.memoryMb() + "MB"));
      arguments.addAll(List.of("--work-dir", setup.directory().resolve(name).toString()));
      arguments.addAll(
          setup.decodes() ? List.of("--http-port", "0") : List.of("--decoded-cache", "0"));
      executors.add(start(name, arguments));
    }
    executors.forEach(ChildProcess::awaitReady);
  }

  private void awaitWarm() {
    long startNs = System.nanoTime();
    long beforeMs = cpuMs();
    boolean any = false;
    for (ChildProcess child : List.copyOf(children)) {
      any |= WarmUpWatch.awaitEnd(child);
    }
    if (any) {
      warmUp = new WarmUp(Duration.ofNanos(System.nanoTime() - startNs), cpuMs() - beforeMs);
    }
  }

  /** What the servers' warm-up took, from the time when all were ready. */
  public record WarmUp(Duration time, long cpuMs) {}

  /** Empty if the servers had none. */
  public Optional<WarmUp> warmUp() {
    return Optional.ofNullable(warmUp);
  }

  private synchronized ChildProcess start(String name, List<String> arguments) {
    arguments.addAll(List.of("--data-dirs", setup.data().toString()));
    arguments.addAll(List.of("--dir", setup.directory().toString()));
    arguments.addAll(flags);
    Path errors = setup.directory().resolve(name + ".err");
    ChildProcess child =
        ChildProcess.start(host, setup.name() + " " + name, errors, List.of(), arguments);
    children.add(child);
    return child;
  }

  /** Where clients connect. */
  public HostAndPort address() {
    return addresses().getFirst();
  }

  /** Of all schedulers. */
  public synchronized List<HostAndPort> addresses() {
    return children.subList(0, setup.schedulers()).stream().map(ContestCluster::addressOf).toList();
  }

  private static HostAndPort addressOf(ChildProcess scheduler) {
    return HostAndPort.parse(announced(scheduler, FLIGHT));
  }

  private static String announced(ChildProcess server, String label) {
    for (String part : server.awaitReady().split(" ", -1)) {
      if (part.startsWith(label)) {
        return part.substring(label.length());
      }
    }
    throw new IllegalStateException("the ready line of " + server.name() + " has no " + label);
  }

  /** Returns when no executor decodes a table. */
  void awaitDecoded(long limitMs) {
    if (setup.decodes()) {
      for (ChildProcess executor : executors()) {
        DecoderWatch.awaitIdle(URI.create(announced(executor, HTTP) + "/metrics"), limitMs);
      }
    }
  }

  private synchronized List<ChildProcess> executors() {
    return List.copyOf(children.subList(setup.schedulers(), children.size()));
  }

  /** A client with a session of its own. */
  public ClusterClient connect(String session, Map<String, String> settings) {
    return connect(address(), session, settings, false);
  }

  /**
   * The same, at one of the {@link #addresses}.
   *
   * @param fetches whether it gets all rows by a second call, as the clients of others do
   */
  public ClusterClient connect(
      HostAndPort at, String session, Map<String, String> settings, boolean fetches) {
    SortedMap<String, String> sorted = new TreeMap<>(settings);
    return new ClusterClient(
        this,
        SchedulerConnection.forStatements(at, session, setup.data().toString(), sorted),
        fetches);
  }

  public String name() {
    return setup.executors() + " x " + setup.threads();
  }

  /** Stages of the newest job. */
  public int stagesOfNewestJob() {
    List<HostAndPort> addresses = List.of(address());
    JsonNode jobs = AdminReports.read(SchedulerConnection.listJobs(addresses));
    String newest = jobs.path(0).path("id").asText();
    String job = SchedulerConnection.ask(addresses, AdminActions.JOBS_SHOW, newest);
    return AdminReports.read(job).path("stages").size();
  }

  public synchronized long cpuMs() {
    return cpuMs(children);
  }

  private static long cpuMs(List<ChildProcess> processes) {
    return processes.stream()
        .flatMap(child -> ProcessHandle.of(child.pid()).stream())
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .mapToLong(Duration::toMillis)
        .sum();
  }

  public synchronized CpuByThread cpuByThread() throws IOException {
    return CpuByThread.of(children.stream().map(ChildProcess::pid).toList(), (double) cpuMs());
  }

  /** Returns the most resident memory that any executor has had. Only Linux tells it. */
  public OptionalLong executorPeakBytes() throws IOException {
    LongStream.Builder peaks = LongStream.builder();
    for (ChildProcess executor : executors()) {
      Path status = Path.of("/proc", Long.toString(executor.pid()), "status");
      if (Files.exists(status)) {
        Files.readAllLines(status).stream()
            .filter(line -> line.startsWith("VmHWM:"))
            .forEach(line -> peaks.add(1_024 * Long.parseLong(line.replaceAll("\\D", ""))));
      }
    }
    return peaks.build().max();
  }

  /** Returns what each executor has logged. */
  public List<String> executorLogs() {
    return executors().stream().map(WarmUpWatch::log).toList();
  }

  /** Returns the process id of the first scheduler. */
  public synchronized long schedulerPid() {
    return children.getFirst().pid();
  }

  synchronized long schedulerCpuMs() {
    return cpuMs(children.subList(0, setup.schedulers()));
  }

  @Override
  public synchronized void close() {
    children.reversed().forEach(ChildProcess::terminate);
    children.reversed().forEach(ChildProcess::close);
  }
}
