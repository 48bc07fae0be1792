package io.mangonel.cli;

import io.mangonel.audit.AuditLog;
import io.mangonel.cli.client.StatementSession;
import io.mangonel.client.ClientLogin;
import io.mangonel.login.LoginSettings;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.tls.CertificateMaker;
import io.mangonel.tls.NodeTls;
import io.mangonel.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A scheduler, two executors and a client in this process, for a {@link QueryWarmUp}. They share
 * the JVM's code with the real server and nothing else: their state is in memory, and they may read
 * one directory of their own.
 */
final class PracticeCluster implements AutoCloseable {
  private static final String LOOPBACK = "127.0.0.1";
  private static final int EXECUTORS = 2;
  private static final long MEMORY_BYTES = 128L << 20;
  private static final Duration STATEMENT_MAX = Duration.ofSeconds(30);
  private static final Duration CERTIFICATE_LIFETIME = Duration.ofDays(1);

  private final EmbeddedCluster cluster;
  private final StatementSession session;
  private final Path data;

  private PracticeCluster(EmbeddedCluster cluster, StatementSession session, Path data) {
    this.cluster = cluster;
    this.session = session;
    this.data = data;
  }

  /**
   * @param directory is empty, and only this user can read it
   * @param secured whether its ports require a certificate of an authority that is made for it, so
   *     that a server with a login opens no port without one
   * @param onFatal gets what would end a real scheduler's process
   */
  static PracticeCluster start(Path directory, boolean secured, Consumer<Throwable> onFatal)
      throws IOException {
    Path data = Files.createDirectory(directory.resolve("data")).toRealPath();
    SchedulerConfig config = SchedulerConfig.local("memory", List.of(data));
    ClientLogin login = ClientLogin.NONE;
    if (secured) {
      TlsFiles files = certificates(directory.resolve("tls"));
      config = config.withLogin(LoginSettings.of(new NodeTls(files), AuditLog.OFF));
      login =
          ClientLogin.trusting(files.authorities())
              .withCertificate(files.certificate(), files.key());
    }
    var executors =
        new EmbeddedCluster.Executors(
            EXECUTORS, 1, 1, MEMORY_BYTES, OptionalLong.empty(), directory.resolve("work"));
    EmbeddedCluster cluster =
        EmbeddedCluster.start(
            SchedulerProcess.start(config, onFatal), executors, List.of(data), StoreSettings.NONE);
    // Without this setting, queries over so little data would run in one stage.
    var settings = new TreeMap<>(Map.of(SessionSettings.JOIN_MODE, "broadcast"));
    settings.put(SessionSettings.STATEMENT_TIMEOUT, String.valueOf(STATEMENT_MAX.toMillis()));
    return new PracticeCluster(
        cluster,
        new StatementSession(List.of(cluster.address()), login, settings, 0, _ -> {}),
        data);
  }

  private static TlsFiles certificates(Path directory) throws IOException {
    var maker = new CertificateMaker(directory, directory.resolve("ca.key"));
    maker.createAuthority(CERTIFICATE_LIFETIME);
    maker.createNode(List.of(LOOPBACK), CERTIFICATE_LIFETIME);
    return TlsFiles.in(directory);
  }

  /** Returns the directory that its statements may read and write. */
  Path data() {
    return data;
  }

  EmbeddedCluster servers() {
    return cluster;
  }

  /** Runs a statement and reads its rows. */
  void run(String statement) throws IOException {
    session.read(session.execute(statement), _ -> {});
  }

  @Override
  public void close() {
    try (cluster) {
      session.close();
    }
  }
}
