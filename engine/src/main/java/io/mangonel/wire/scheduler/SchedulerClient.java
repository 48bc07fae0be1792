package io.mangonel.wire.scheduler;

import io.mangonel.core.Bytes;
import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.Leaving;
import io.mangonel.core.message.ToScheduler.Offer;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.suspicion.Sighting;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.JobId;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.files.PathState;
import io.mangonel.wire.Channels;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.WireLimits;
import io.mangonel.wire.executor.ExecutorConverter;
import io.mangonel.wire.executor.ExecutorMessages.LaunchBatch;
import io.mangonel.wire.proto.DescribeSchedulerRequest;
import io.mangonel.wire.proto.FollowSchedulerRequest;
import io.mangonel.wire.proto.KnownJobsRequest;
import io.mangonel.wire.proto.LookAtPathsRequest;
import io.mangonel.wire.proto.Received;
import io.mangonel.wire.proto.SchedulerServiceGrpc;
import io.mangonel.wire.proto.SchedulerServiceGrpc.SchedulerServiceBlockingStub;
import io.mangonel.wire.scheduler.SchedulerMessages.HeartbeatAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.Registration;
import io.mangonel.wire.scheduler.SchedulerMessages.RegistrationAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.SchedulerDescription;
import io.mangonel.wire.scheduler.SchedulerMessages.StatusAnswer;
import io.mangonel.wire.server.Calls;
import io.mangonel.wire.server.Sightings;
import io.mangonel.wire.server.SmallOutputs;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Calls schedulers. Each method blocks up to its deadline, so call it on a virtual thread. */
public final class SchedulerClient {
  private final Channels channels;

  public SchedulerClient(Channels channels) {
    this.channels = channels;
  }

  public Reply<SchedulerDescription> describe(HostPort peer) {
    return describe(peer, WireLimits.CONTROL_DEADLINE_MS);
  }

  Reply<SchedulerDescription> describe(HostPort peer, long deadlineMs) {
    return Calls.ask(
        peer,
        () ->
            SchedulerConverter.read(
                stub(peer, deadlineMs)
                    .describeScheduler(DescribeSchedulerRequest.getDefaultInstance())));
  }

  public Reply<RegistrationAnswer> registerExecutor(HostPort peer, Registration registration) {
    return Calls.ask(
        peer,
        () ->
            SchedulerConverter.read(
                stub(peer, WireLimits.CONTROL_DEADLINE_MS)
                    .registerExecutor(SchedulerConverter.write(registration))));
  }

  public Reply<HeartbeatAnswer> heartbeat(HostPort peer, Heartbeat heartbeat) {
    return Calls.ask(
        peer,
        () ->
            SchedulerConverter.read(
                stub(peer, WireLimits.CONTROL_DEADLINE_MS)
                    .heartbeat(SchedulerConverter.write(heartbeat))));
  }

  public Reply<Received> leave(HostPort peer, Leaving departure) {
    return Calls.ask(
        peer,
        () ->
            stub(peer, WireLimits.CONTROL_DEADLINE_MS)
                .leaveExecutor(SchedulerConverter.write(departure)));
  }

  public Reply<List<JobId>> knownJobs(HostPort peer, List<JobId> jobs) {
    var request =
        KnownJobsRequest.newBuilder().addAllJobs(jobs.stream().map(JobId::value).toList()).build();
    return Calls.ask(
        peer,
        () ->
            stub(peer, WireLimits.CONTROL_DEADLINE_MS).knownJobs(request).getKnownList().stream()
                .map(JobId::new)
                .toList());
  }

  public Reply<List<PathState>> lookAtPaths(HostPort peer, List<String> paths) {
    var request = LookAtPathsRequest.newBuilder().addAllPaths(paths).build();
    return Calls.ask(
        peer,
        () ->
            SchedulerConverter.read(
                stub(peer, WireLimits.CONTROL_DEADLINE_MS).lookAtPaths(request)));
  }

  public Reply<StatusAnswer> updateTaskStatus(HostPort peer, TaskUpdates update) {
    return updateTaskStatus(peer, update, Map.of());
  }

  /** Sends statuses with copies of their {@link SmallOutputs}. */
  public Reply<StatusAnswer> updateTaskStatus(
      HostPort peer, TaskUpdates update, Map<TaskAttemptId, Bytes> outputs) {
    return Calls.ask(
        peer,
        () ->
            SchedulerConverter.read(
                stub(peer, WireLimits.STATUS_DEADLINE_MS)
                    .updateTaskStatus(SchedulerConverter.write(update, outputs))));
  }

  public Reply<LaunchBatch> pollWork(HostPort peer, Offer offer) {
    return Calls.ask(
        peer,
        () ->
            ExecutorConverter.read(
                stub(peer, WireLimits.LAUNCH_DEADLINE_MS)
                    .pollWork(SchedulerConverter.write(offer))));
  }

  public Reply<Received> offerSlots(HostPort peer, Offer offer) {
    return Calls.ask(
        peer,
        () ->
            stub(peer, WireLimits.CONTROL_DEADLINE_MS).offerSlots(SchedulerConverter.write(offer)));
  }

  /** Asks a scheduler to probe another scheduler. */
  public Reply<Sighting> witness(HostPort peer, Incarnation scheduler, HostPort address) {
    return Calls.ask(
        peer,
        () ->
            Sightings.read(
                stub(peer, WireLimits.WITNESS_DEADLINE_MS)
                    .witnessScheduler(Sightings.request(scheduler, address))));
  }

  /**
   * Stays connected to a scheduler. Does not block; the listener is called on other threads.
   *
   * @throws IllegalStateException when the channels are closed
   */
  public Following follow(HostPort peer, Incarnation self, Following.Listener listener) {
    var following = new Following(listener);
    SchedulerServiceGrpc.newStub(channels.to(peer))
        .followScheduler(
            FollowSchedulerRequest.newBuilder().setScheduler(self.value()).build(),
            following.observer());
    return following;
  }

  private SchedulerServiceBlockingStub stub(HostPort peer, long deadlineMs) {
    return SchedulerServiceGrpc.newBlockingStub(channels.to(peer))
        .withDeadlineAfter(deadlineMs, TimeUnit.MILLISECONDS);
  }
}
