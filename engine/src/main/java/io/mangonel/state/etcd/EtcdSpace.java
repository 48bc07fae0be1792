package io.mangonel.state.etcd;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.maintenance.AlarmMember;
import io.etcd.jetcd.maintenance.AlarmType;
import io.etcd.jetcd.options.CompactOption;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend.Space;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The space of etcd (rule D10). A quota bounds the file of each member, and a file does not shrink:
 * compaction only lets its pages be used again. At the quota etcd raises the alarm NOSPACE, and
 * refuses puts and leases until somebody has made space and taken the alarm back.
 */
final class EtcdSpace implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdSpace.class);
  private static final int PERCENT = 100;

  private final EtcdAccess access;
  private final EtcdConnection connection;
  private final ByteSequence anyKey;
  private final EtcdCensus census;
  private final EtcdRights rights;
  private final EtcdDefragmentation defragmentation;
  private long forcedAtNs;
  private long disarmedAtNs;

  EtcdSpace(
      EtcdAccess access, @Nullable EtcdTokens tokens, EtcdConnection connection, EtcdKeys keys) {
    this.access = access;
    this.connection = connection;
    this.anyKey = keys.key(Keyspace.SCHEDULERS, "0"); // Its user may read no other keys.
    this.census = new EtcdCensus(access, tokens);
    this.rights = new EtcdRights(access);
    this.defragmentation = new EtcdDefragmentation(census, rights);
  }

  /** Of the fullest member; empty when neither a member says it nor an alarm. */
  Optional<Space> measure() {
    List<EtcdCensus.Entry> members = census.take();
    boolean takesNothing = !alarms().isEmpty();
    return members.isEmpty() && !takesNothing
        ? Optional.empty()
        : Optional.of(space(members, takesNothing));
  }

  private static Space space(List<EtcdCensus.Entry> members, boolean takesNothing) {
    return new Space(
        members.stream().mapToLong(EtcdCensus.Entry::usedBytes).max().orElse(0),
        members.stream().mapToLong(EtcdCensus.Entry::fileBytes).max().orElse(0),
        members.stream()
            .mapToLong(EtcdCensus.Entry::quotaBytes)
            .filter(quota -> quota > 0)
            .min()
            .orElse(0),
        takesNothing);
  }

  private List<AlarmMember> alarms() {
    try {
      return EtcdCalls.ask(
              () -> connection.client().getMaintenanceClient().listAlarms(), EtcdLimits.ANSWER_MS)
          .getAlarms()
          .stream()
          .filter(alarm -> alarm.getAlarmType() == AlarmType.NOSPACE)
          .toList();
    } catch (EtcdCalls.FailedCall e) {
      connection.failed(e);
      LOG.debug("alarms are not known now: {}", e.description());
      return List.of();
    }
  }

  /** Forgets all old revisions, shrinks files where that is worth it, and takes alarms back. */
  synchronized void reclaim() {
    compactAll();
    List<AlarmMember> alarms = alarms();
    if (alarms.isEmpty()) {
      defragment();
      return;
    }
    // What compaction has freed counts as in use until somebody writes, and now nobody can.
    long nowNs = System.nanoTime();
    if (forcedAtNs == 0 || nowNs - forcedAtNs >= EtcdLimits.DEFRAGMENT_PAUSE_NS) {
      forcedAtNs = nowNs;
      defragmentation.run(_ -> true, true);
    }
    disarm(alarms);
  }

  private void compactAll() {
    try {
      long revision =
          EtcdCalls.ask(() -> connection.client().getKVClient().get(anyKey), EtcdLimits.ANSWER_MS)
              .getHeader()
              .getRevision();
      // Waits until the pages are free: what is measured next counts them so.
      compact(revision, CompactOption.builder().withCompactPhysical(true).build());
    } catch (EtcdCalls.FailedCall e) {
      connection.failed(e);
      notCompacted(e);
    }
  }

  /** Forgets what keys were before this revision. */
  void compact(long revision) {
    compact(revision, CompactOption.DEFAULT);
  }

  private void compact(long revision, CompactOption option) {
    try {
      EtcdCalls.await(
          connection.client().getKVClient().compact(revision, option),
          option.isPhysical() ? EtcdLimits.MAINTENANCE_MS : EtcdLimits.ANSWER_MS);
    } catch (EtcdCalls.FailedCall e) {
      connection.failed(e);
      notCompacted(e);
    }
  }

  private void notCompacted(EtcdCalls.FailedCall e) {
    if (!e.compacted() && !rights.lacks(e)) {
      LOG.warn("etcd at {} is not compacted: {}: {}", access, e.code(), e.description());
    }
  }

  /** Only files that are large and half empty: the pause has to be worth it. */
  void defragment() {
    defragmentation.run(EtcdSpace::isWorthIt, false);
  }

  private static boolean isWorthIt(EtcdCensus.Entry member) {
    long quota = member.quotaBytes() == 0 ? Space.STANDARD_QUOTA_BYTES : member.quotaBytes();
    long used = member.usedBytes() * PERCENT;
    return quota > 0
        && member.fileBytes() * PERCENT >= quota * EtcdLimits.DEFRAGMENT_PERCENT
        && used <= member.fileBytes() * EtcdLimits.DEFRAGMENT_USED_PERCENT_MAX;
  }

  /** Without a known quota it is tried: a member that is still full raises the alarm again. */
  private void disarm(List<AlarmMember> alarms) {
    Space space = space(census.take(), true);
    long nowNs = System.nanoTime();
    boolean full =
        space.quotaBytes() > 0
            ? space.fileBytes() * PERCENT >= space.quotaBytes() * EtcdLimits.DISARM_PERCENT_MAX
            : disarmedAtNs != 0 && nowNs - disarmedAtNs < EtcdLimits.DEFRAGMENT_PAUSE_NS;
    if (full) {
      LOG.error(
          "etcd at {} is full and refuses writes: its file has {} bytes, of which {} are needed."
              + " {}",
          access,
          space.fileBytes(),
          space.usedBytes(),
          rights.lacking()
              ? rights.remedy()
              : "Raise --quota-backend-bytes, or wait until jobs have ended");
    }
    if (full && space.quotaBytes() > 0) {
      return;
    }
    for (AlarmMember alarm : alarms) {
      try {
        EtcdCalls.ask(
            () -> connection.client().getMaintenanceClient().alarmDisarm(alarm),
            EtcdLimits.ANSWER_MS);
        disarmedAtNs = nowNs;
        LOG.info("etcd at {} has space again and takes writes", access);
      } catch (EtcdCalls.FailedCall e) {
        connection.failed(e);
        if (!rights.lacks(e)) {
          LOG.warn("the alarm NOSPACE of etcd is not taken back: {}", e.description());
        }
      }
    }
  }

  @Override
  public void close() {
    census.close();
  }
}
