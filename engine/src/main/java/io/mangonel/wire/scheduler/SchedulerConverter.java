package io.mangonel.wire.scheduler;

import io.mangonel.core.Bytes;
import io.mangonel.core.message.TaskUpdate;
import io.mangonel.core.message.ToScheduler.Heartbeat;
import io.mangonel.core.message.ToScheduler.Leaving;
import io.mangonel.core.message.ToScheduler.Offer;
import io.mangonel.core.message.ToScheduler.Register;
import io.mangonel.core.message.ToScheduler.TaskUpdates;
import io.mangonel.core.record.ExecutorInfo;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.files.PathState;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.proto.DescribeSchedulerResponse;
import io.mangonel.wire.proto.HeartbeatRequest;
import io.mangonel.wire.proto.HeartbeatResponse;
import io.mangonel.wire.proto.LeaveExecutorRequest;
import io.mangonel.wire.proto.LookAtPathsResponse;
import io.mangonel.wire.proto.OfferSlotsRequest;
import io.mangonel.wire.proto.RegisterExecutorRequest;
import io.mangonel.wire.proto.RegisterExecutorResponse;
import io.mangonel.wire.proto.UpdateTaskStatusRequest;
import io.mangonel.wire.proto.UpdateTaskStatusResponse;
import io.mangonel.wire.scheduler.SchedulerMessages.HeartbeatAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.Registration;
import io.mangonel.wire.scheduler.SchedulerMessages.RegistrationAnswer;
import io.mangonel.wire.scheduler.SchedulerMessages.SchedulerDescription;
import io.mangonel.wire.scheduler.SchedulerMessages.StatusAnswer;
import io.mangonel.wire.server.GraphConverter;
import io.mangonel.wire.server.SmallOutputs;
import java.util.List;
import java.util.Map;

/**
 * Converts the messages of the scheduler's service between protobuf and records; see {@link
 * GraphConverter}.
 */
final class SchedulerConverter {
  private SchedulerConverter() {}

  static DescribeSchedulerResponse write(SchedulerDescription description) {
    return DescribeSchedulerResponse.newBuilder()
        .setScheduler(description.scheduler().value())
        .addAllSchedulers(GraphConverter.writeAddresses(description.schedulers()))
        .build();
  }

  static SchedulerDescription read(DescribeSchedulerResponse response) {
    return new SchedulerDescription(
        new Incarnation(response.getScheduler()),
        GraphConverter.readAddresses(response.getSchedulersList()));
  }

  static RegisterExecutorRequest write(Registration registration) {
    ExecutorInfo info = registration.message().info();
    return RegisterExecutorRequest.newBuilder()
        .setExecutor(registration.executor().value())
        .setIncarnation(registration.incarnation().value())
        .setHost(registration.address().host())
        .setPort(registration.address().port())
        .setSlots(info.slots())
        .setThreads(registration.threads())
        .setMemoryBytes(registration.memoryBytes())
        .setEngineVersion(info.fingerprint())
        .setMode(
            info.pull() ? RegisterExecutorRequest.Mode.PULL : RegisterExecutorRequest.Mode.PUSH)
        .addAllOutputs(GraphConverter.writeIds(registration.message().outputs()))
        .setKeepsOrder(registration.keepsOrder())
        .build();
  }

  static Registration read(RegisterExecutorRequest request) {
    var address = new HostPort(request.getHost(), request.getPort());
    var info =
        new ExecutorInfo(
            new ExecutorId(request.getExecutor()),
            new Incarnation(request.getIncarnation()),
            address.host(),
            address.port(),
            request.getSlots(),
            request.getEngineVersion(),
            switch (request.getMode()) {
              case PUSH -> false;
              case PULL -> true;
              case UNRECOGNIZED -> throw new IllegalArgumentException("mode is unknown");
            });
    var message = new Register(info, GraphConverter.readIds(request.getOutputsList()));
    return new Registration(
        message, request.getThreads(), request.getMemoryBytes(), request.getKeepsOrder());
  }

  static RegisterExecutorResponse write(RegistrationAnswer answer) {
    return switch (answer) {
      case RegistrationAnswer.Accepted accepted ->
          RegisterExecutorResponse.newBuilder()
              .setAccepted(
                  RegisterExecutorResponse.Accepted.newBuilder()
                      .setScheduler(accepted.scheduler().value())
                      .addAllSchedulers(GraphConverter.writeAddresses(accepted.schedulers())))
              .build();
      case RegistrationAnswer.Refused refused ->
          RegisterExecutorResponse.newBuilder().setRefused(refused.message()).build();
    };
  }

  static RegistrationAnswer read(RegisterExecutorResponse response) {
    return switch (response.getAnswerCase()) {
      case ACCEPTED ->
          new RegistrationAnswer.Accepted(
              new Incarnation(response.getAccepted().getScheduler()),
              GraphConverter.readAddresses(response.getAccepted().getSchedulersList()));
      case REFUSED -> new RegistrationAnswer.Refused(response.getRefused());
      case ANSWER_NOT_SET ->
          throw new IllegalArgumentException("registration was answered with nothing");
    };
  }

  static HeartbeatRequest write(Heartbeat heartbeat) {
    return HeartbeatRequest.newBuilder()
        .setExecutor(heartbeat.executor().value())
        .setIncarnation(heartbeat.incarnation().value())
        .addAllAttempts(GraphConverter.writeIds(heartbeat.attempts()))
        .build();
  }

  static Heartbeat read(HeartbeatRequest request) {
    return new Heartbeat(
        new ExecutorId(request.getExecutor()),
        new Incarnation(request.getIncarnation()),
        GraphConverter.readIds(request.getAttemptsList()));
  }

  static HeartbeatResponse write(HeartbeatAnswer answer) {
    return HeartbeatResponse.newBuilder()
        .setScheduler(answer.scheduler().value())
        .setRegistered(answer.registered())
        .addAllSchedulers(GraphConverter.writeAddresses(answer.schedulers()))
        .build();
  }

  static HeartbeatAnswer read(HeartbeatResponse response) {
    return new HeartbeatAnswer(
        new Incarnation(response.getScheduler()),
        response.getRegistered(),
        GraphConverter.readAddresses(response.getSchedulersList()));
  }

  static LeaveExecutorRequest write(Leaving departure) {
    return LeaveExecutorRequest.newBuilder()
        .setExecutor(departure.executor().value())
        .setIncarnation(departure.incarnation().value())
        .setGone(departure.gone())
        .build();
  }

  static Leaving read(LeaveExecutorRequest request) {
    return new Leaving(
        new ExecutorId(request.getExecutor()),
        new Incarnation(request.getIncarnation()),
        request.getGone());
  }

  static UpdateTaskStatusRequest write(TaskUpdates update, Map<TaskAttemptId, Bytes> outputs) {
    UpdateTaskStatusRequest.Builder builder =
        UpdateTaskStatusRequest.newBuilder()
            .addAllOutputs(SmallOutputs.write(outputs))
            .setExecutor(update.executor().value())
            .setIncarnation(update.incarnation().value());
    for (TaskUpdate report : update.updates()) {
      UpdateTaskStatusRequest.Report.Builder one =
          UpdateTaskStatusRequest.Report.newBuilder()
              .setStatus(GraphConverter.write(report.status()));
      if (report.followUp() != null) {
        one.setFollowUp(GraphConverter.write(report.followUp()));
      }
      builder.addReports(one);
    }
    return builder.build();
  }

  static TaskUpdates read(UpdateTaskStatusRequest request) {
    return new TaskUpdates(
        new ExecutorId(request.getExecutor()),
        new Incarnation(request.getIncarnation()),
        request.getReportsList().stream().map(SchedulerConverter::read).toList());
  }

  private static TaskUpdate read(UpdateTaskStatusRequest.Report report) {
    return new TaskUpdate(
        GraphConverter.read(report.getStatus()),
        report.hasFollowUp() ? GraphConverter.read(report.getFollowUp()) : null);
  }

  static UpdateTaskStatusResponse write(StatusAnswer answer) {
    return UpdateTaskStatusResponse.newBuilder()
        .addAllAcknowledged(GraphConverter.writeIds(answer.acknowledged()))
        .build();
  }

  static StatusAnswer read(UpdateTaskStatusResponse response) {
    return new StatusAnswer(GraphConverter.readIds(response.getAcknowledgedList()));
  }

  static OfferSlotsRequest write(Offer offer) {
    return OfferSlotsRequest.newBuilder()
        .setExecutor(offer.executor().value())
        .setIncarnation(offer.incarnation().value())
        .addAllReservations(GraphConverter.writeReservations(offer.reservations()))
        .build();
  }

  static Offer read(OfferSlotsRequest request) {
    return new Offer(
        new ExecutorId(request.getExecutor()),
        new Incarnation(request.getIncarnation()),
        GraphConverter.readReservations(request.getReservationsList()));
  }

  static LookAtPathsResponse writeSeen(List<PathState> seen) {
    var response = LookAtPathsResponse.newBuilder();
    for (PathState state : seen) {
      response.addSeen(
          switch (state) {
            case UNREADABLE -> LookAtPathsResponse.PathState.UNREADABLE;
            case MISSING -> LookAtPathsResponse.PathState.MISSING;
            case EMPTY -> LookAtPathsResponse.PathState.EMPTY;
            case FILLED -> LookAtPathsResponse.PathState.FILLED;
          });
    }
    return response.build();
  }

  static List<PathState> read(LookAtPathsResponse response) {
    return response.getSeenList().stream()
        .map(state ->
            switch (state) {
              case UNREADABLE, UNRECOGNIZED -> PathState.UNREADABLE;
              case MISSING -> PathState.MISSING;
              case EMPTY -> PathState.EMPTY;
              case FILLED -> PathState.FILLED;
            })
        .toList();
  }
}
