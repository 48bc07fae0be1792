package io.mangonel.wire.executor;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.CallOptions;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.mangonel.core.message.ToExecutor.AcknowledgeStatuses;
import io.mangonel.core.message.ToExecutor.AdoptJobs;
import io.mangonel.core.message.ToExecutor.CancelReservations;
import io.mangonel.core.message.ToExecutor.CancelTasks;
import io.mangonel.core.message.ToExecutor.RemoveJobData;
import io.mangonel.core.message.ToExecutor.ReserveSlots;
import io.mangonel.core.message.ToScheduler.JobsAdopted;
import io.mangonel.core.message.ToScheduler.SlotsReserved;
import io.mangonel.core.suspicion.Sighting;
import io.mangonel.core.task.ExecutorId;
import io.mangonel.core.task.Incarnation;
import io.mangonel.core.task.OutputFile;
import io.mangonel.core.task.TaskLaunch;
import io.mangonel.wire.Channels;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.WireLimits;
import io.mangonel.wire.executor.ExecutorMessages.FileRequest;
import io.mangonel.wire.executor.ExecutorMessages.LaunchBatch;
import io.mangonel.wire.executor.ExecutorMessages.Launched;
import io.mangonel.wire.executor.ExecutorMessages.ShuffleDescription;
import io.mangonel.wire.proto.AcknowledgeStatusesRequest;
import io.mangonel.wire.proto.AnnounceSchedulersRequest;
import io.mangonel.wire.proto.CancelReservationsRequest;
import io.mangonel.wire.proto.DescribeShuffleRequest;
import io.mangonel.wire.proto.DescribeShuffleResponse;
import io.mangonel.wire.proto.ExecutorServiceGrpc;
import io.mangonel.wire.proto.ExecutorServiceGrpc.ExecutorServiceBlockingStub;
import io.mangonel.wire.proto.FetchPartitionRequest;
import io.mangonel.wire.proto.FetchPartitionResponse;
import io.mangonel.wire.proto.LaunchTasksResponse;
import io.mangonel.wire.proto.Received;
import io.mangonel.wire.server.Calls;
import io.mangonel.wire.server.GraphConverter;
import io.mangonel.wire.server.Sightings;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Calls executors. A method that returns a reply blocks up to its deadline, so call it on a virtual
 * thread. A response does not name its sender on the wire, so the caller says which executor it
 * asks.
 */
public final class ExecutorClient {
  private final Channels channels;

  public ExecutorClient(Channels channels) {
    this.channels = channels;
  }

  public Reply<SlotsReserved> reserveSlots(
      HostPort peer, ExecutorId executor, ReserveSlots request) {
    return Calls.ask(
        peer,
        () ->
            ExecutorConverter.read(
                stub(peer, WireLimits.CONTROL_DEADLINE_MS)
                    .reserveSlots(ExecutorConverter.write(request)),
                executor,
                request.target()));
  }

  public Reply<List<TaskLaunch.Answer>> launchTasks(HostPort peer, LaunchBatch batch) {
    return Calls.ask(
        peer,
        () ->
            ExecutorConverter.readAnswers(
                stub(peer, WireLimits.LAUNCH_DEADLINE_MS)
                    .launchTasks(ExecutorConverter.write(batch))));
  }

  /**
   * Launches a single task without blocking. If it ends within a moment, the response has its
   * status. The future is completed on the transport's thread.
   */
  public CompletableFuture<Reply<Launched>> launchAndAwait(HostPort peer, LaunchBatch batch) {
    return Calls.<LaunchTasksResponse, Launched>askLater(
        peer,
        observer ->
            ExecutorServiceGrpc.newStub(channels.to(peer))
                .withDeadlineAfter(WireLimits.LAUNCH_DEADLINE_MS, TimeUnit.MILLISECONDS)
                .withExecutor(MoreExecutors.directExecutor())
                .launchTasks(
                    ExecutorConverter.write(batch).toBuilder().setAwaitsStatus(true).build(),
                    observer),
        ExecutorConverter::read);
  }

  public Reply<Received> cancelReservations(HostPort peer, CancelReservations cancel) {
    return Calls.ask(
        peer,
        () ->
            stub(peer, WireLimits.CONTROL_DEADLINE_MS)
                .cancelReservations(
                    CancelReservationsRequest.newBuilder()
                        .setScheduler(cancel.scheduler().value())
                        .addAllReservations(cancel.reservations())
                        .build()));
  }

  public Reply<Received> cancelTasks(HostPort peer, CancelTasks cancel) {
    return Calls.ask(
        peer,
        () ->
            stub(peer, WireLimits.CONTROL_DEADLINE_MS)
                .cancelTasks(ExecutorConverter.write(cancel)));
  }

  public Reply<JobsAdopted> adoptJobs(HostPort peer, ExecutorId executor, AdoptJobs adoption) {
    return Calls.ask(
        peer,
        () ->
            ExecutorConverter.read(
                stub(peer, WireLimits.CONTROL_DEADLINE_MS)
                    .adoptJobs(ExecutorConverter.write(adoption)),
                executor,
                adoption.target()));
  }

  public Reply<Received> removeJobData(HostPort peer, RemoveJobData removal) {
    return Calls.ask(
        peer,
        () ->
            stub(peer, WireLimits.CONTROL_DEADLINE_MS)
                .removeJobData(ExecutorConverter.write(removal)));
  }

  public Reply<Received> acknowledgeStatuses(HostPort peer, AcknowledgeStatuses acknowledgement) {
    return Calls.ask(
        peer,
        () ->
            stub(peer, WireLimits.CONTROL_DEADLINE_MS)
                .acknowledgeStatuses(
                    AcknowledgeStatusesRequest.newBuilder()
                        .setTarget(acknowledgement.target().value())
                        .addAllAttempts(GraphConverter.writeIds(acknowledgement.attempts()))
                        .build()));
  }

  /** Tells an executor where schedulers are. */
  public Reply<Received> announceSchedulers(HostPort peer, List<HostPort> schedulers) {
    return Calls.ask(
        peer,
        () ->
            stub(peer, WireLimits.CONTROL_DEADLINE_MS)
                .announceSchedulers(
                    AnnounceSchedulersRequest.newBuilder()
                        .addAllSchedulers(GraphConverter.writeAddresses(schedulers))
                        .build()));
  }

  /** Asks an executor to probe a scheduler. */
  public Reply<Sighting> witness(HostPort peer, Incarnation scheduler, HostPort address) {
    return Calls.ask(
        peer,
        () ->
            Sightings.read(
                stub(peer, WireLimits.WITNESS_DEADLINE_MS)
                    .witnessScheduler(Sightings.request(scheduler, address))));
  }

  public Reply<ShuffleDescription> describeShuffle(HostPort peer) {
    return Calls.ask(
        peer,
        () -> {
          DescribeShuffleResponse response =
              stub(peer, WireLimits.CONTROL_DEADLINE_MS)
                  .describeShuffle(DescribeShuffleRequest.getDefaultInstance());
          return new ShuffleDescription(
              response.getDirectory(),
              response.getToken(),
              response.getDiskFreeBytes(),
              response.getDiskTotalBytes());
        });
  }

  /**
   * Copies a file of the peer to {@code target}, from its offset on.
   *
   * @return the number of bytes copied; a file cut short is never {@code Answered}, and {@code
   *     Rejected} means that another executor is there
   * @throws IOException when {@code target} cannot be written
   */
  public Reply<Long> fetchPartition(HostPort peer, FileRequest file, OutputStream target)
      throws IOException {
    FetchPartitionRequest.Builder request =
        FetchPartitionRequest.newBuilder()
            .setPath(file.path())
            .setExecutor(file.holder().value())
            .setOffset(file.offset());
    if (file.checksum() != OutputFile.NO_CHECKSUM) {
      request.setChecksum(file.checksum());
    }
    BlockingClientCall<FetchPartitionRequest, FetchPartitionResponse> call =
        ClientCalls.blockingV2ServerStreamingCall(
            channels.to(peer),
            ExecutorServiceGrpc.getFetchPartitionMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(
                WireLimits.FETCH_DEADLINE_MS, TimeUnit.MILLISECONDS),
            request.build());
    boolean readToEnd = false;
    try {
      Reply<Long> copied = copy(peer, file, call, target);
      readToEnd = true;
      return copied;
    } catch (StatusException ended) {
      return Reply.of(peer, ended);
    } catch (TimeoutException stalled) {
      return new Reply.TimedOut<>(peer + " stopped sending " + file.path());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return new Reply.Unreachable<>(peer + ": the fetch was interrupted");
    } finally {
      if (!readToEnd) {
        call.cancel("no longer read", null);
        Thread.ofVirtual().name("fetch-discard").start(() -> discardRest(call));
      }
    }
  }

  /**
   * Reads a cancelled call to its end, because gRPC frees a chunk's direct memory only when it is
   * read. The fetch's own thread may be interrupted, and then cannot read.
   */
  private static void discardRest(BlockingClientCall<?, ?> call) {
    try {
      while (call.hasNext()) {
        call.read();
      }
    } catch (StatusException cancelled) {
      return;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static Reply<Long> copy(
      HostPort peer,
      FileRequest file,
      BlockingClientCall<FetchPartitionRequest, FetchPartitionResponse> call,
      OutputStream target)
      throws IOException, StatusException, TimeoutException, InterruptedException {
    long totalBytes = -1;
    long bytes = 0;
    FetchPartitionResponse chunk = call.read(WireLimits.FETCH_STALL_MS, TimeUnit.MILLISECONDS);
    while (chunk != null) {
      if (totalBytes < 0) {
        totalBytes = chunk.getTotalBytes();
      }
      chunk.getChunk().writeTo(target);
      bytes += chunk.getChunk().size();
      chunk = call.read(WireLimits.FETCH_STALL_MS, TimeUnit.MILLISECONDS);
    }
    if (file.offset() + bytes != totalBytes) {
      long had = file.offset() + bytes;
      return new Reply.Broken<>(peer + " sent " + had + " of " + totalBytes + " bytes");
    }
    return new Reply.Answered<>(bytes);
  }

  private ExecutorServiceBlockingStub stub(HostPort peer, long deadlineMs) {
    return ExecutorServiceGrpc.newBlockingStub(channels.to(peer))
        .withDeadlineAfter(deadlineMs, TimeUnit.MILLISECONDS);
  }
}
