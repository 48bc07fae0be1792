package io.mangonel.scheduler;

import io.mangonel.core.owner.OwnerLimits;
import io.mangonel.login.LoginSettings;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.state.etcd.EtcdAccess;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a scheduler is started with.
 *
 * @param bind address to listen on
 * @param port 0 for a free one
 * @param state {@code memory}, {@code rocksdb:DIR} or {@code etcd:ENDPOINT[,ENDPOINT]}
 * @param etcd how etcd lets this scheduler in, where it is the state
 * @param dataDirectories where statements may read files, absolute; empty allows nothing
 * @param executorWaitMs how long a statement waits for the first executor
 * @param retentionMs how long the files of a finished job stay on executors when nobody read them
 * @param jobs how many may run and wait, and for how long
 * @param timeZone of sessions that set none, or null for what its cluster has, else its machine
 * @param stores the objects that statements may use, and how they are reached
 * @param login its TLS, logins and audit log
 */
public record SchedulerConfig(
    String bind,
    int port,
    String state,
    EtcdAccess.Settings etcd,
    List<Path> dataDirectories,
    long executorWaitMs,
    long retentionMs,
    Jobs jobs,
    @Nullable String timeZone,
    StoreSettings stores,
    LoginSettings login) {
  /**
   * @param running at most so many run; small ones do not count
   * @param queued and so many wait
   * @param timeoutMs of a statement whose session sets none; 0 for none
   */
  public record Jobs(int running, int queued, long timeoutMs) {
    public static final Jobs DEFAULTS =
        new Jobs(OwnerLimits.DEFAULTS.runningJobsMax(), OwnerLimits.DEFAULTS.queuedJobsMax());

    /** Without a timeout. */
    public Jobs(int running, int queued) {
      this(running, queued, 0);
    }
  }

  public SchedulerConfig {
    dataDirectories = List.copyOf(dataDirectories);
  }

  /** Allows no object store. */
  public SchedulerConfig(
      String bind,
      int port,
      String state,
      EtcdAccess.Settings etcd,
      List<Path> dataDirectories,
      long executorWaitMs,
      long retentionMs,
      Jobs jobs,
      @Nullable String timeZone) {
    this(
        bind,
        port,
        state,
        etcd,
        dataDirectories,
        executorWaitMs,
        retentionMs,
        jobs,
        timeZone,
        StoreSettings.NONE,
        LoginSettings.NONE);
  }

  /** Without a login for etcd, and without a time zone of its own. */
  public SchedulerConfig(
      String bind,
      int port,
      String state,
      List<Path> dataDirectories,
      long executorWaitMs,
      long retentionMs,
      Jobs jobs) {
    this(
        bind,
        port,
        state,
        EtcdAccess.Settings.STANDARD,
        dataDirectories,
        executorWaitMs,
        retentionMs,
        jobs,
        null);
  }

  /** The same with a login for etcd. */
  public SchedulerConfig withEtcd(EtcdAccess.Settings settings) {
    return new SchedulerConfig(
        bind,
        port,
        state,
        settings,
        dataDirectories,
        executorWaitMs,
        retentionMs,
        jobs,
        timeZone,
        stores,
        login);
  }

  /** The same with a time zone for sessions that set none, or null. */
  public SchedulerConfig withTimeZone(@Nullable String zone) {
    return new SchedulerConfig(
        bind,
        port,
        state,
        etcd,
        dataDirectories,
        executorWaitMs,
        retentionMs,
        jobs,
        zone,
        stores,
        login);
  }

  /** Returns a copy with these object stores. */
  public SchedulerConfig withStores(StoreSettings settings) {
    return new SchedulerConfig(
        bind,
        port,
        state,
        etcd,
        dataDirectories,
        executorWaitMs,
        retentionMs,
        jobs,
        timeZone,
        settings,
        login);
  }

  /** Returns a copy with this TLS, login and audit log. */
  public SchedulerConfig withLogin(LoginSettings settings) {
    return new SchedulerConfig(
        bind,
        port,
        state,
        etcd,
        dataDirectories,
        executorWaitMs,
        retentionMs,
        jobs,
        timeZone,
        stores,
        settings);
  }

  /** On loopback with a free port and the default limits. */
  public static SchedulerConfig local(String state, List<Path> dataDirectories) {
    return new SchedulerConfig(
        "127.0.0.1", 0, state, dataDirectories, 30_000, 600_000, Jobs.DEFAULTS);
  }
}
