package io.mangonel.state.etcd;

import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.mangonel.state.StateException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What is asked of one member of etcd, and of no other; on a channel of its own. */
final class EtcdMember implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdMember.class);

  /**
   * The quota's number in etcd's {@code StatusResponse}. It comes from 3.6 on, and jetcd lacks it.
   */
  private static final int QUOTA_FIELD = 12;

  private final URI endpoint;
  private final EtcdAccess access;
  private final @Nullable EtcdTokens tokens;
  private volatile ManagedChannel channel;
  private boolean closed;

  /**
   * What a member says of itself.
   *
   * @param id in the cluster
   * @param leader id of the member that leads; 0 when it knows none
   * @param quotaBytes negative for none; 0 when it does not say
   */
  record State(long id, long leader, long fileBytes, long usedBytes, long quotaBytes) {}

  EtcdMember(EtcdAccess access, @Nullable EtcdTokens tokens, URI endpoint) {
    this.endpoint = endpoint;
    this.access = access;
    this.tokens = tokens;
    this.channel = connected(access, tokens, endpoint);
  }

  private static ManagedChannel connected(
      EtcdAccess access, @Nullable EtcdTokens tokens, URI endpoint) {
    NettyChannelBuilder builder =
        NettyChannelBuilder.forAddress(endpoint.getHost(), endpoint.getPort());
    EtcdCalls.encrypt(builder, access);
    if (tokens != null) {
      builder.intercept(tokens);
    }
    return builder.build();
  }

  /** Reads the TLS files again, because the certificate that the channel shows may have expired. */
  private synchronized void reconnect() {
    ManagedChannel old = channel;
    if (!closed && access.encrypted()) {
      try {
        channel = connected(access, tokens, endpoint);
        old.shutdown();
      } catch (StateException beingReplaced) {
        LOG.debug("{} keeps its channel: {}", endpoint, beingReplaced.getMessage());
      }
    }
  }

  URI endpoint() {
    return endpoint;
  }

  State state() throws EtcdCalls.FailedCall {
    StatusResponse status =
        ask(
            EtcdLimits.STATUS_MS,
            maintenance -> maintenance.status(StatusRequest.getDefaultInstance()));
    return new State(
        status.getHeader().getMemberId(),
        status.getLeader(),
        status.getDbSize(),
        status.getDbSizeInUse(),
        quota(status));
  }

  private static long quota(StatusResponse status) {
    List<Long> values = status.getUnknownFields().getField(QUOTA_FIELD).getVarintList();
    return values.isEmpty() ? 0 : values.getLast();
  }

  /** Writes its file anew. It answers nobody meanwhile. */
  void defragment() throws EtcdCalls.FailedCall {
    var _ =
        ask(
            EtcdLimits.MAINTENANCE_MS,
            maintenance -> maintenance.defragment(DefragmentRequest.getDefaultInstance()));
  }

  /** Lets another lead; this one has to be the leader. */
  void moveLeader(long to) throws EtcdCalls.FailedCall {
    var _ =
        ask(
            EtcdLimits.CALL_MS,
            maintenance ->
                maintenance.moveLeader(MoveLeaderRequest.newBuilder().setTargetID(to).build()));
  }

  /** Ids of all members that vote, also of those that nobody named to us. */
  List<Long> voters() throws EtcdCalls.FailedCall {
    return called(() ->
        ClusterGrpc.newBlockingStub(channel)
            .withDeadlineAfter(EtcdLimits.STATUS_MS, TimeUnit.MILLISECONDS)
            .memberList(MemberListRequest.getDefaultInstance())
            .getMembersList()
            .stream()
            .filter(member -> !member.getIsLearner())
            .map(Member::getID)
            .toList());
  }

  private <T> T ask(long timeoutMs, Function<MaintenanceGrpc.MaintenanceBlockingStub, T> question)
      throws EtcdCalls.FailedCall {
    return called(() ->
        question.apply(
            MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)));
  }

  /** All of these may be asked twice. */
  private <T> T called(Supplier<T> call) throws EtcdCalls.FailedCall {
    channel.resetConnectBackoff(); // Else it waits longer and longer for one that was away.
    for (int retries = 0; ; retries++) {
      try {
        return call.get();
      } catch (StatusRuntimeException e) {
        EtcdCalls.FailedCall failure = EtcdCalls.failed(e);
        if (failure.code() == Status.Code.UNAVAILABLE) {
          reconnect();
        }
        if (!failure.ofToken() || retries == EtcdLimits.TOKEN_RETRIES_MAX) {
          throw failure;
        }
      }
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    channel.shutdownNow();
  }
}
