package io.mangonel.state.etcd;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The members of etcd that were named to us, and how large their files are. */
final class EtcdCensus implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdCensus.class);

  private final List<EtcdMember> members = new ArrayList<>();
  private final EtcdMetrics metrics;

  /**
   * A member that answers.
   *
   * @param id in the cluster; 0 when it tells that to others only
   * @param quotaBytes where its file ends; 0 when it does not say, negative for nowhere
   */
  record Entry(
      EtcdMember member, long id, boolean leads, long fileBytes, long usedBytes, long quotaBytes) {}

  EtcdCensus(EtcdAccess access, @Nullable EtcdTokens tokens) {
    access.endpoints().forEach(endpoint -> members.add(new EtcdMember(access, tokens, endpoint)));
    this.metrics = new EtcdMetrics(access);
  }

  /** Those that answer now, the leader last. */
  List<Entry> take() {
    return members.stream()
        .flatMap(member -> entry(member).stream())
        .sorted(Comparator.comparing(Entry::leads))
        .toList();
  }

  private Optional<Entry> entry(EtcdMember member) {
    try {
      EtcdMember.State state = member.state();
      long quota = state.quotaBytes();
      if (quota == 0) {
        quota = metrics.of(member.endpoint()).map(EtcdMetrics.Sizes::quotaBytes).orElse(0L);
      }
      boolean leads = state.id() == state.leader();
      return Optional.of(
          new Entry(member, state.id(), leads, state.fileBytes(), state.usedBytes(), quota));
    } catch (EtcdCalls.FailedCall e) {
      LOG.debug("{} does not say how it is: {}", member.endpoint(), e.description());
      return switch (e.code()) {
        case PERMISSION_DENIED ->
            metrics
                .of(member.endpoint())
                .map(sizes ->
                    new Entry(
                        member,
                        0,
                        sizes.leader(),
                        sizes.fileBytes(),
                        sizes.usedBytes(),
                        sizes.quotaBytes()));
        default -> Optional.empty();
      };
    }
  }

  @Override
  public void close() {
    members.forEach(EtcdMember::close);
    metrics.close();
  }
}
