package io.mangonel.executor.warmup;

import static io.mangonel.executor.warmup.ImitatedScheduler.SELF;

import io.mangonel.core.Bytes;
import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToExecutor.CancelReservations;
import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.message.ToExecutor.RemoveJobData;
import io.mangonel.core.message.ToExecutor.ReserveSlots;
import io.mangonel.core.task.ExecutorReservation;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.executor.ExecutorConfig;
import io.mangonel.executor.ExecutorServer;
import io.mangonel.input.FilePin;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.StagePlanCodec;
import io.mangonel.tls.NodeGate;
import io.mangonel.tls.NodeTls;
import io.mangonel.wire.Channels;
import io.mangonel.wire.GrpcServer;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.executor.ExecutorClient;
import io.mangonel.wire.executor.ExecutorMessages.LaunchBatch;
import io.mangonel.wire.executor.ExecutorMessages.Launched;
import io.mangonel.wire.executor.ExecutorMessages.Peer;
import io.mangonel.wire.executor.ExecutorMessages.PlanBytes;
import io.mangonel.wire.scheduler.SchedulerMessages.Registration;
import io.mangonel.wire.scheduler.SchedulerPeerService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * An executor in this process that gets its tasks from an {@link ImitatedScheduler}. A real
 * scheduler would have the JVM compile the planner, the store and Flight SQL, which an executor
 * never runs. It shares the JVM's code with the real executor and nothing else.
 */
public final class PracticeExecutor implements AutoCloseable {
  private static final String LOOPBACK = "127.0.0.1";
  private static final long MEMORY_BYTES = 128L << 20;
  private static final long REGISTRATION_MAX_MS = 20_000;
  private static final long RESERVATION_MS = 3_000;
  private static final long EPOCH = 1;

  /** On a busy machine a reservation may expire ahead of its launch. */
  private static final int ATTEMPTS_MAX = 4;

  private final ImitatedScheduler scheduler;
  private final GrpcServer port;
  private final ExecutorServer server;
  private final Channels channels;
  private final ExecutorClient client;
  private final Path table;
  private long requests;

  /** An attempt that has succeeded. */
  private record Done(TaskAttemptId id, TaskOutput output) {}

  private PracticeExecutor(
      ImitatedScheduler scheduler,
      GrpcServer port,
      ExecutorServer server,
      Channels channels,
      Path table) {
    this.scheduler = scheduler;
    this.port = port;
    this.server = server;
    this.channels = channels;
    this.client = new ExecutorClient(channels);
    this.table = table;
  }

  /**
   * @param directory is only this user's, and gets the directories {@code data} and {@code work}
   * @param tls what both ports require, or null
   */
  public static PracticeExecutor start(Path directory, @Nullable NodeTls tls) throws IOException {
    Path data = Files.createDirectory(directory.resolve("data")).toRealPath();
    var scheduler = new ImitatedScheduler();
    GrpcServer port = listen(scheduler, tls);
    try {
      var config =
          new ExecutorConfig(
              LOOPBACK,
              0,
              List.of(LOOPBACK + ":" + port.port()),
              directory.resolve("work"),
              1,
              1,
              MEMORY_BYTES,
              false,
              List.of(data),
              StoreSettings.NONE,
              tls,
              OptionalLong.empty());
      return new PracticeExecutor(
          scheduler,
          port,
          ExecutorServer.start(config),
          NodeGate.channels(tls),
          data.resolve("table.parquet"));
    } catch (IOException | RuntimeException failed) {
      port.close();
      throw failed;
    }
  }

  private static GrpcServer listen(ImitatedScheduler scheduler, @Nullable NodeTls tls)
      throws IOException {
    return switch (GrpcServer.start(
        new HostPort(LOOPBACK, 0),
        List.of(SchedulerPeerService.of(scheduler)),
        NodeGate.guard(tls))) {
      case GrpcServer.Start.Running running -> running.server();
      case GrpcServer.Start.Failed failed -> throw new IOException(failed.message());
    };
  }

  /** Makes the table that its queries read. */
  public void prepare() throws IOException {
    if (!server.awaitRegistered(REGISTRATION_MAX_MS)) {
      throw new IOException("the executor did not reach its scheduler in this process");
    }
    var job = new JobId("table");
    Done rows = run(job, PracticeStages.table(), List.of(), false);
    Path shuffle = Path.of(answer(client.describeShuffle(executor().address())).directory());
    Files.copy(shuffle.resolve(rows.output.files().getFirst().path()), table);
    end(job);
  }

  /** Runs a query of three stages, and returns the number of its rows. */
  public long query(int number) throws IOException {
    var job = new JobId("query-" + number);
    List<InputLocation> inputs = List.of();
    long rows = 0;
    for (StagePlan stage : PracticeStages.query(pin())) {
      Done done = run(job, stage, inputs, false);
      inputs = List.of(new InputLocation(done.id, server.id(), done.output.files(), true));
      rows = done.output.rows();
    }
    end(job);
    return rows;
  }

  /** Runs a look-up in the lane, and returns the number of its rows. */
  public long lookUp(int number) throws IOException {
    var job = new JobId("look-up-" + number);
    Done done = run(job, PracticeStages.lookUp(pin(), number), List.of(), true);
    end(job);
    return done.output.rows();
  }

  /** Returns the ports of the executor and of its scheduler. */
  List<HostPort> addresses() {
    return List.of(new HostPort(LOOPBACK, server.port()), new HostPort(LOOPBACK, port.port()));
  }

  private FilePin pin() throws IOException {
    return new FilePin.Fixed(
        table.toString(), Files.size(table), Files.getLastModifiedTime(table).toMillis());
  }

  private Done run(JobId job, StagePlan stage, List<InputLocation> inputs, boolean inLane)
      throws IOException {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      var id = new TaskAttemptId(job, stage.id(), 0, 0, EPOCH, SELF, attempt);
      ExecutorReservation slot = inLane ? scheduler.awaitLane() : slot();
      LaunchBatch batch = batch(new TaskLaunch(id, slot.id(), EPOCH, inputs), stage);
      List<TaskLaunch.Answer> answers =
          inLane ? launchInLane(batch) : answer(client.launchTasks(executor().address(), batch));
      if (answers.getFirst() instanceof TaskLaunch.Answer.Accepted) {
        return switch (scheduler.awaitStatus(id).outcome()) {
          case TaskOutcome.Succeeded(TaskOutput output) -> new Done(id, output);
          case TaskOutcome.Failed(var failure) -> throw new IOException(failure.message());
        };
      }
    }
    throw new IOException("the executor refused " + ATTEMPTS_MAX + " launches of a task");
  }

  private ExecutorReservation slot() throws IOException {
    Optional<ExecutorReservation> kept = scheduler.takeSlot();
    if (kept.isPresent()) {
      return kept.get();
    }
    var request = new ReserveSlots(executor().incarnation(), SELF, ++requests, 1, RESERVATION_MS);
    answer(client.reserveSlots(executor().address(), server.id(), request))
        .granted()
        .forEach(scheduler::keep);
    return scheduler.awaitSlot();
  }

  private LaunchBatch batch(TaskLaunch launch, StagePlan stage) {
    Bytes plan = Bytes.of(StagePlanCodec.encode(stage));
    return new LaunchBatch(
        new LaunchTasks(executor().incarnation(), SELF, List.of(launch)),
        List.of(new PlanBytes(launch.id().job(), stage.id(), plan)),
        List.of(new Peer(server.id(), executor().address())),
        "",
        scheduler.takeSmallOutputs());
  }

  private List<TaskLaunch.Answer> launchInLane(LaunchBatch batch) throws IOException {
    Launched launched = answer(client.launchAndAwait(executor().address(), batch).join());
    var update = launched.update();
    if (update != null) {
      scheduler.ended(update);
      var ended = new AcknowledgeStatuses(executor().incarnation(), List.of(update.status().id()));
      answer(client.acknowledgeStatuses(executor().address(), ended));
    }
    return launched.answers();
  }

  private void end(JobId job) throws IOException {
    Optional<ExecutorReservation> unused = scheduler.takeSlot();
    if (unused.isPresent()) {
      var cancel = new CancelReservations(SELF, List.of(unused.get().id()));
      answer(client.cancelReservations(executor().address(), cancel));
    }
    var removal = new RemoveJobData(executor().incarnation(), job, EPOCH);
    answer(client.removeJobData(executor().address(), removal));
  }

  private Registration executor() {
    return scheduler.executor();
  }

  private static <T> T answer(Reply<T> reply) throws IOException {
    if (reply instanceof Reply.Answered<T>(T answer)) {
      return answer;
    }
    throw new IOException("the executor did not answer: " + reply);
  }

  @Override
  public void close() {
    channels.close(); // Else the executor waits for its calls to end.
    server.close();
    port.close();
  }
}
