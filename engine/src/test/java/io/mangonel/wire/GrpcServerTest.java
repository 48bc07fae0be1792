package io.mangonel.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import io.grpc.netty.NettyChannelBuilder;
import io.mangonel.cli.demo.FreePorts;
import io.mangonel.core.Bytes;
import io.mangonel.core.message.JobEpoch;
import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToExecutor.AdoptJobs;
import io.mangonel.core.message.ToExecutor.CancelReservations;
import io.mangonel.core.message.ToExecutor.CancelTasks;
import io.mangonel.core.message.ToExecutor.LaunchTasks;
import io.mangonel.core.message.ToExecutor.RemoveJobData;
import io.mangonel.core.message.ToExecutor.ReserveSlots;
import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.JobsAdopted;
import io.mangonel.core.message.ToScheduler.Leaving;
import io.mangonel.core.message.ToScheduler.Offer;
import io.mangonel.core.message.ToScheduler.Register;
import io.mangonel.core.message.ToScheduler.SlotsReserved;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.suspicion.Sighting;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.ExecutorReservation;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.InputLocation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.core.task.TaskOutput;
import io.mangonel.core.task.TaskStatus;
import io.mangonel.wire.executor.ExecutorClient;
import io.mangonel.wire.executor.ExecutorEndpoint;
import io.mangonel.wire.executor.ExecutorMessages.FileRequest;
import io.mangonel.wire.executor.ExecutorMessages.LaunchBatch;
import io.mangonel.wire.executor.ExecutorMessages.Launched;
import io.mangonel.wire.executor.ExecutorMessages.Peer;
import io.mangonel.wire.executor.ExecutorMessages.PlanBytes;
import io.mangonel.wire.executor.ExecutorMessages.ShuffleDescription;
import io.mangonel.wire.executor.ExecutorPeerService;
import io.mangonel.wire.proto.HeartbeatRequest;
import io.mangonel.wire.proto.SchedulerServiceGrpc;
import io.mangonel.wire.scheduler.Follower;
import io.mangonel.wire.scheduler.SchedulerClient;
import io.mangonel.wire.scheduler.SchedulerEndpoint;
import io.mangonel.wire.scheduler.SchedulerMessages.HeartbeatAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.Registration;
import io.mangonel.wire.scheduler.SchedulerMessages.RegistrationAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.SchedulerDescription;
import io.mangonel.wire.scheduler.SchedulerMessages.StatusAnswer;
import io.mangonel.wire.scheduler.SchedulerPeerService;
import io.mangonel.wire.server.Calls;
import io.netty.util.internal.PlatformDependent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every message travels through a real server and arrives as it was sent. */
@Isolated("one test measures the direct memory of the process")
final class GrpcServerTest {
  private static final ExecutorId EXECUTOR = new ExecutorId("e1");
  private static final Incarnation RUN = new Incarnation("e1-run");
  private static final Incarnation SCHEDULER = new Incarnation("s1");
  private static final TaskAttemptId ID =
      new TaskAttemptId(new JobId("j1"), 2, 1, 7, 3, SCHEDULER, 4);
  private static final TaskAttemptId PRODUCER =
      new TaskAttemptId(new JobId("j1"), 0, 0, 5, 2, new Incarnation("s0"), 1);
  private static final long INTACT = 7;
  private static final OutputFile FILE =
      new OutputFile(-1, "j1/0/x.parquet", 10, 200, 0xFFFF_FFFFL);
  private static final ExecutorReservation TIED =
      new ExecutorReservation("r1", EXECUTOR, RUN, Optional.of(new JobId("j1")), 99);
  private static final ExecutorReservation FREE =
      new ExecutorReservation("r2", EXECUTOR, RUN, Optional.empty(), 100);

  @TempDir Path directory;

  private final List<Object> received = new ArrayList<>();
  private final Channels channels = new Channels();
  private final SchedulerClient schedulers = new SchedulerClient(channels);
  private final ExecutorClient executors = new ExecutorClient(channels);
  private GrpcServer server;
  private HostPort peer;

  @BeforeEach
  void start() {
    GrpcServer.Start start =
        GrpcServer.start(
            new HostPort("127.0.0.1", FreePorts.next()),
            List.of(SchedulerPeerService.of(new Scheduler()), ExecutorPeerService.of(new Node())));
    assertThat(start).isInstanceOf(GrpcServer.Start.Running.class);
    server = ((GrpcServer.Start.Running) start).server();
    peer = new HostPort("127.0.0.1", server.port());
  }

  @AfterEach
  void stop() {
    channels.close();
    server.close();
  }

  @Test
  void messagesToSchedulersArriveAsSent() {
    var registration =
        new Registration(
            new Register(
                new ExecutorInfo(EXECUTOR, RUN, "::1", 4711, 2, "v2.0.0", true), List.of(PRODUCER)),
            8,
            1L << 40,
            true);
    assertThat(schedulers.registerExecutor(peer, registration))
        .isEqualTo(
            new Reply.Answered<RegistrationAnswer>(
                new RegistrationAnswer.Accepted(SCHEDULER, List.of(new HostPort("::1", 1)))));
    var heartbeat = new Heartbeat(EXECUTOR, RUN, List.of(ID, PRODUCER));
    assertThat(schedulers.heartbeat(peer, heartbeat))
        .isEqualTo(
            new Reply.Answered<>(
                new HeartbeatAnswer(SCHEDULER, true, List.of(new HostPort("localhost", 2)))));
    var update = new TaskUpdates(EXECUTOR, RUN, reports());
    assertThat(schedulers.updateTaskStatus(peer, update))
        .isEqualTo(new Reply.Answered<>(new StatusAnswer(List.of(ID))));
    var offer = new Offer(EXECUTOR, RUN, List.of(FREE));
    assertThat(schedulers.pollWork(peer, offer)).isEqualTo(new Reply.Answered<>(batch()));
    assertThat(schedulers.offerSlots(peer, offer)).isInstanceOf(Reply.Answered.class);
    Leaving departure = new Leaving(EXECUTOR, RUN, true);
    assertThat(schedulers.leave(peer, departure)).isInstanceOf(Reply.Answered.class);
    List<JobId> jobs = List.of(new JobId("j1"), new JobId("j2"));
    assertThat(schedulers.knownJobs(peer, jobs))
        .isEqualTo(new Reply.Answered<>(List.of(new JobId("j1"))));
    assertThat(schedulers.describe(peer))
        .isEqualTo(
            new Reply.Answered<>(
                new SchedulerDescription(SCHEDULER, List.of(new HostPort("::1", 3)))));
    assertThat(received)
        .containsExactly(registration, heartbeat, update, offer, offer, departure, jobs);
  }

  /** gRPC by itself waits a second. The quickest of several tries is safe from a busy machine. */
  @Test
  void anIdleConnectionDoesNotDelayTheClose() {
    Duration quickest = Duration.ofDays(1);
    for (int i = 0; i < 5; i++) {
      assertThat(schedulers.describe(peer)).isInstanceOf(Reply.Answered.class);
      Stopwatch closing = Stopwatch.createStarted();
      server.close();
      quickest = Comparators.min(quickest, closing.elapsed());
      start();
    }
    assertThat(quickest).isLessThan(Duration.ofMillis(900));
  }

  @Test
  void witnessesSayWhatTheySaw() {
    var where = new HostPort("::1", 9);
    assertThat(schedulers.witness(peer, SCHEDULER, where))
        .isEqualTo(new Reply.Answered<>(Sighting.REPLACED));
    assertThat(executors.witness(peer, SCHEDULER, where))
        .isEqualTo(new Reply.Answered<>(Sighting.REFUSED));
    assertThat(received).containsExactly(where, SCHEDULER, where, SCHEDULER);
  }

  @Test
  void messagesToExecutorsArriveAsSent() {
    var request = new ReserveSlots(RUN, SCHEDULER, 12, 4, 2_500);
    assertThat(executors.reserveSlots(peer, EXECUTOR, request))
        .isEqualTo(new Reply.Answered<>(new SlotsReserved(EXECUTOR, RUN, 12, List.of(TIED), 3)));
    assertThat(
            executors.cancelReservations(
                peer, new CancelReservations(SCHEDULER, List.of("r1", "r2"))))
        .isInstanceOf(Reply.Answered.class);
    assertThat(executors.launchTasks(peer, batch())).isEqualTo(new Reply.Answered<>(everyAnswer()));
    var cancel = new CancelTasks(RUN, new JobId("j1"), 5, List.of(ID));
    assertThat(executors.cancelTasks(peer, cancel)).isInstanceOf(Reply.Answered.class);
    List<JobEpoch> jobs = List.of(new JobEpoch(new JobId("j1"), 5));
    var adoption = new AdoptJobs(RUN, SCHEDULER, jobs, List.of(new Incarnation("s0")));
    assertThat(executors.adoptJobs(peer, EXECUTOR, adoption))
        .isEqualTo(
            new Reply.Answered<>(
                new JobsAdopted(
                    EXECUTOR, RUN, List.of(new JobId("j1")), jobs, List.of(ID), everyStatus())));
    var removal = new RemoveJobData(RUN, List.of(new JobEpoch(new JobId("j1"), 5)));
    assertThat(executors.removeJobData(peer, removal)).isInstanceOf(Reply.Answered.class);
    assertThat(executors.acknowledgeStatuses(peer, new AcknowledgeStatuses(RUN, List.of(ID))))
        .isInstanceOf(Reply.Answered.class);
    var schedulers = List.of(new HostPort("a", 1), new HostPort("b", 2));
    assertThat(executors.announceSchedulers(peer, schedulers)).isInstanceOf(Reply.Answered.class);
    assertThat(executors.describeShuffle(peer))
        .isEqualTo(new Reply.Answered<>(new ShuffleDescription("/shuffle", "token", 3, 7)));
    assertThat(received)
        .hasSize(8)
        .startsWith(request, List.of("r1", "r2"), batch(), cancel)
        .endsWith(adoption, removal, List.of(ID), schedulers);
  }

  @Test
  void aRefusedRequestCarriesItsReason() {
    var other =
        new RemoveJobData(new Incarnation("e0-run"), List.of(new JobEpoch(new JobId("j1"), 5)));
    assertThat(executors.removeJobData(peer, other))
        .isEqualTo(
            new Reply.Rejected<>(
                peer + " FAILED_PRECONDITION: RemoveJobData: this is e1-run, not e0-run"));
  }

  @Test
  void filesOfAnySizeArriveWhole() throws IOException {
    for (int bytes : new int[] {0, 1, WireLimits.CHUNK_BYTES, 5 * WireLimits.CHUNK_BYTES + 3}) {
      byte[] content = new byte[bytes];
      new Random(bytes).nextBytes(content);
      Files.write(directory.resolve("file"), content);
      ByteArrayOutputStream target = new ByteArrayOutputStream();
      assertThat(executors.fetchPartition(peer, file("file"), target))
          .isEqualTo(new Reply.Answered<>((long) bytes));
      assertThat(target.toByteArray()).isEqualTo(content);

      int had = bytes / 3;
      ByteArrayOutputStream rest = new ByteArrayOutputStream();
      var restOfIt = new FileRequest(EXECUTOR, "file", INTACT, had);
      assertThat(executors.fetchPartition(peer, restOfIt, rest))
          .isEqualTo(new Reply.Answered<>((long) bytes - had));
      assertThat(rest.toByteArray()).isEqualTo(Arrays.copyOfRange(content, had, bytes));
    }
  }

  /** gRPC keeps a chunk that has arrived at a cancelled call until somebody reads the call. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fetchesThatAreGivenUpKeepNoMemory(boolean interrupted) throws IOException {
    Files.write(directory.resolve("file"), new byte[3 * WireLimits.CHUNK_BYTES]);
    int fetches = 400;
    giveUp(fetches / 4, interrupted);
    long beforeBytes = directBytes();
    giveUp(fetches, interrupted);
    assertThat(directBytes() - beforeBytes).isLessThan(fetches / 4L * WireLimits.CHUNK_BYTES);
  }

  private void giveUp(int fetches, boolean interrupted) {
    OutputStream full =
        new OutputStream() {
          @Override
          public void write(int value) throws IOException {
            executors.describeShuffle(peer); // The next chunk arrives meanwhile.
            if (interrupted) {
              Thread.currentThread().interrupt();
            }
            throw new IOException("no room");
          }
        };
    for (int i = 0; i < fetches; i++) {
      assertThatThrownBy(() -> executors.fetchPartition(peer, file("file"), full))
          .hasMessage("no room");
      assertThat(Thread.interrupted()).isEqualTo(interrupted);
    }
  }

  /** Netty counts its buffers itself where it can allocate them without the JVM. */
  private static long directBytes() {
    return PlatformDependent.usedDirectMemory()
        + ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct"))
            .mapToLong(BufferPoolMXBean::getMemoryUsed)
            .sum();
  }

  @Test
  void aMissingFileIsNotFoundAndAnotherOneIsNotSent() throws IOException {
    Files.writeString(directory.resolve("file"), "content");
    assertThat(fetch(new FileRequest(EXECUTOR, "file", INTACT, 0)))
        .isInstanceOf(Reply.Answered.class);
    assertThat(fetch(new FileRequest(EXECUTOR, "file", INTACT + 1, 0)))
        .isInstanceOf(Reply.Broken.class);
    assertThat(fetch(file("nothing"))).isInstanceOf(Reply.NotFound.class);
    assertThat(fetch(file("refused"))).isInstanceOf(Reply.NotFound.class);
  }

  private final CompletableFuture<Boolean> readerHasHeard = new CompletableFuture<>();

  @Test
  void aLongCheckOfAFileIsNoStall() throws IOException {
    int bytes = 32 << 20;
    Files.write(directory.resolve("slow"), new byte[bytes]);
    var target =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] chunk, int offset, int length) {
            readerHasHeard.complete(true);
          }
        };
    try {
      assertThat(
              executors.fetchPartition(peer, new FileRequest(EXECUTOR, "slow", INTACT, 0), target))
          .isEqualTo(new Reply.Answered<>((long) bytes));
    } finally {
      readerHasHeard.complete(false);
    }
  }

  /** What is not with whoever has the port now is not lost. */
  @Test
  void anotherExecutorAtTheAddressRefusesAndKnowsNothingOfTheFile() throws IOException {
    assertThat(fetch(new FileRequest(new ExecutorId("e9"), "nothing")))
        .isEqualTo(
            new Reply.Rejected<>(peer + " FAILED_PRECONDITION: this is executor e1, not e9"));
  }

  @Test
  void aHolderThatLacksDescriptorsHasNotLostItsFile() throws IOException {
    assertThat(fetch(new FileRequest(EXECUTOR, "failing/Too many open files", INTACT, 0)))
        .isInstanceOf(Reply.Unreachable.class);
    assertThat(fetch(new FileRequest(EXECUTOR, "failing/Structure needs cleaning", INTACT, 0)))
        .isInstanceOf(Reply.Broken.class);
  }

  private Reply<Long> fetch(FileRequest request) throws IOException {
    return executors.fetchPartition(peer, request, new ByteArrayOutputStream());
  }

  private static FileRequest file(String path) {
    return new FileRequest(EXECUTOR, path);
  }

  @Test
  void aPortInUseIsToldInOneLine() {
    assertThat(GrpcServer.start(peer, List.of()))
        .isEqualTo(
            new GrpcServer.Start.Failed("cannot listen on " + peer + ": the port is in use"));
  }

  @Test
  void aClosedServerIsUnreachableAndItsSuccessorIsReachedAtOnce() {
    var heartbeat = new Heartbeat(EXECUTOR, RUN, List.of());
    for (int round = 0; round < 20; round++) {
      Reply<HeartbeatAnswer> answer = schedulers.heartbeat(peer, heartbeat);
      assertThat(answer).as("round %d", round).isInstanceOf(Reply.Answered.class);
      server.close();
      for (int i = 0; i < 5; i++) {
        assertThat(schedulers.heartbeat(peer, heartbeat)).isInstanceOf(Reply.Unreachable.class);
      }
      server =
          ((GrpcServer.Start.Running)
                  GrpcServer.start(peer, List.of(SchedulerPeerService.of(new Scheduler()))))
              .server();
    }
  }

  /** The scheduler's loop makes this call, and an exception would end it. */
  @Test
  void aLaunchThatCannotBeSentEndsAsAReply() {
    assertThat(executors.launchAndAwait(peer, batch()).join()).isInstanceOf(Reply.Answered.class);
    var unusable = new HostPort("no host", peer.port());
    assertThat(executors.launchAndAwait(unusable, batch()).join()).isInstanceOf(Reply.Broken.class);
    assertThat(executors.launchAndAwait(new HostPort("executor_1", peer.port()), batch()).join())
        .isInstanceOf(Reply.Broken.class)
        .asString()
        .contains("'executor_1' cannot be called");
    server.close();
    assertThat(executors.launchAndAwait(peer, batch()).join())
        .isInstanceOf(Reply.Unreachable.class);
    channels.close();
    assertThat(executors.launchAndAwait(peer, batch()).join())
        .isInstanceOf(Reply.Unreachable.class);
  }

  @Test
  void newerMessagesAreRefusedByVersion() {
    var newer = new ProtocolVersion(WireLimits.PROTOCOL_VERSION + 1);
    var channel =
        NettyChannelBuilder.forAddress(peer.host(), peer.port())
            .usePlaintext()
            .intercept(newer)
            .build();
    var stub = SchedulerServiceGrpc.newBlockingStub(channel);
    Reply<Object> reply =
        Calls.ask(peer, () -> stub.heartbeat(HeartbeatRequest.getDefaultInstance()));
    channel.shutdownNow();
    assertThat(reply)
        .isEqualTo(
            new Reply.Rejected<>(
                peer
                    + " FAILED_PRECONDITION: protocol version 2 is newer than 1; upgrade this server"));
    assertThat(received).isEmpty();
  }

  @Test
  void anUnreadableRequestIsRejected() {
    var stub = SchedulerServiceGrpc.newBlockingStub(channels.to(peer));
    Reply<Object> reply =
        Calls.ask(peer, () -> stub.heartbeat(HeartbeatRequest.getDefaultInstance()));
    assertThat(reply)
        .isEqualTo(
            new Reply.Rejected<>(peer + " INVALID_ARGUMENT: Heartbeat: executor id is blank"));
  }

  private static LaunchBatch batch() {
    var input = new InputLocation(PRODUCER, EXECUTOR, List.of(FILE));
    var launch = new TaskLaunch(ID, "r1", 3, List.of(input));
    return new LaunchBatch(
        new LaunchTasks(RUN, SCHEDULER, List.of(launch)),
        List.of(new PlanBytes(new JobId("j1"), 2, Bytes.of(new byte[] {1, 2, 3}))),
        List.of(new Peer(EXECUTOR, new HostPort("127.0.0.1", 7))));
  }

  private static List<TaskLaunch.Answer> everyAnswer() {
    List<TaskLaunch.Answer> answers = new ArrayList<>();
    answers.add(new TaskLaunch.Answer.Accepted(ID));
    answers.add(new TaskLaunch.Answer.StaleEpoch(PRODUCER, 9));
    for (TaskLaunch.Reason reason : TaskLaunch.Reason.values()) {
      answers.add(new TaskLaunch.Answer.Rejected(ID, reason, "because"));
    }
    return answers;
  }

  private static List<TaskUpdate> reports() {
    List<TaskUpdate> reports = new ArrayList<>();
    for (TaskStatus status : everyStatus()) {
      reports.add(new TaskUpdate(status, null));
    }
    reports.add(new TaskUpdate(everyStatus().getFirst(), FREE));
    return reports;
  }

  private static List<TaskStatus> everyStatus() {
    List<TaskOutcome> outcomes = new ArrayList<>();
    outcomes.add(
        new TaskOutcome.Succeeded(
            new TaskOutput(List.of(FILE), Bytes.of(new byte[] {9}), 10, 200)));
    for (Failure failure :
        List.of(
            new Failure.UserError("u"),
            new Failure.ResourceExhausted("r"),
            new Failure.Io("i"),
            new Failure.FetchFailed(PRODUCER, "f"),
            new Failure.HolderUnreachable(PRODUCER, "h"),
            new Failure.Inaccessible("i"),
            new Failure.ExecutorLost("l"),
            new Failure.Killed("k"),
            new Failure.LaunchRejected("n"),
            new Failure.InputChanged("/a/b", "c"))) {
      outcomes.add(new TaskOutcome.Failed(failure));
    }
    return outcomes.stream()
        .map(outcome -> new TaskStatus(ID, EXECUTOR, RUN, List.of(PRODUCER), outcome))
        .toList();
  }

  private <T> T note(Object message, T answer) {
    received.add(message);
    return answer;
  }

  private final class Scheduler implements SchedulerEndpoint {
    @Override
    public SchedulerDescription describe() {
      return new SchedulerDescription(SCHEDULER, List.of(new HostPort("::1", 3)));
    }

    @Override
    public RegistrationAnswer registerExecutor(Registration registration) {
      return note(
          registration,
          new RegistrationAnswer.Accepted(SCHEDULER, List.of(new HostPort("::1", 1))));
    }

    @Override
    public HeartbeatAnswer heartbeat(Heartbeat heartbeat) {
      return note(
          heartbeat, new HeartbeatAnswer(SCHEDULER, true, List.of(new HostPort("localhost", 2))));
    }

    @Override
    public StatusAnswer updateTaskStatus(TaskUpdates update) {
      return note(update, new StatusAnswer(List.of(ID)));
    }

    @Override
    public void leave(Leaving departure) {
      note(departure, departure);
    }

    @Override
    public List<JobId> knownJobs(List<JobId> jobs) {
      return note(jobs, jobs.subList(0, 1));
    }

    @Override
    public LaunchBatch pollWork(Offer offer) {
      return note(offer, batch());
    }

    @Override
    public void offerSlots(Offer offer) {
      received.add(offer);
    }

    @Override
    public void follow(Follower follower) {
      note(follower.scheduler(), follower.tell(SCHEDULER, 7, List.of()));
      follower.end();
    }

    @Override
    public Sighting witness(Incarnation scheduler, HostPort address) {
      return note(scheduler, note(address, Sighting.REPLACED));
    }
  }

  private final class Node implements ExecutorEndpoint {
    @Override
    public SlotsReserved reserveSlots(ReserveSlots request) {
      return note(request, new SlotsReserved(EXECUTOR, RUN, request.request(), List.of(TIED), 3));
    }

    @Override
    public void cancelReservations(CancelReservations cancel) {
      assertThat(cancel.scheduler()).isEqualTo(SCHEDULER);
      received.add(cancel.reservations());
    }

    @Override
    public CompletableFuture<Launched> launchTasks(LaunchBatch batch, boolean awaitsStatus) {
      return CompletableFuture.completedFuture(note(batch, new Launched(everyAnswer(), null)));
    }

    @Override
    public Sighting witness(Incarnation scheduler, HostPort address) {
      return note(scheduler, note(address, Sighting.REFUSED));
    }

    @Override
    public void cancelTasks(CancelTasks cancel) {
      received.add(cancel);
    }

    @Override
    public JobsAdopted adoptJobs(AdoptJobs adoption) {
      return note(
          adoption,
          new JobsAdopted(
              EXECUTOR,
              RUN,
              List.of(new JobId("j1")),
              adoption.jobs(),
              List.of(ID),
              everyStatus()));
    }

    @Override
    public void removeJobData(RemoveJobData removal) {
      if (!removal.target().equals(RUN)) {
        throw new Reply.Rejection("this is " + RUN + ", not " + removal.target());
      }
      received.add(removal);
    }

    @Override
    public void acknowledgeStatuses(AcknowledgeStatuses acknowledgement) {
      assertThat(acknowledgement.target()).isEqualTo(RUN);
      received.add(acknowledgement.attempts());
    }

    @Override
    public void schedulersAnnounced(List<HostPort> schedulers) {
      received.add(schedulers);
    }

    @Override
    public ShuffleDescription describeShuffle() {
      return new ShuffleDescription("/shuffle", "token", 3, 7);
    }

    @Override
    public ExecutorId executor() {
      return EXECUTOR;
    }

    @Override
    public Optional<Path> shuffleFile(String path) {
      return path.equals("refused") ? Optional.empty() : Optional.of(directory.resolve(path));
    }

    @Override
    public boolean isIntact(Path file, long checksum) throws IOException {
      if (file.startsWith(directory.resolve("failing"))) {
        throw new FileSystemException(file.toString(), null, String.valueOf(file.getFileName()));
      }
      return checksum == INTACT && (!file.endsWith("slow") || readerHasHeard.join());
    }
  }
}
