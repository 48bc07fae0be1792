package io.mangonel.cli;

import io.mangonel.audit.AuditLog;
import io.mangonel.cli.client.StatementSession;
import io.mangonel.client.ClientLogin;
import io.mangonel.login.LoginSettings;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.scheduler.SchedulerConfig;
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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The practice of a process with a scheduler: another scheduler, two executors and a client. Their
 * state is in memory, and they may read one directory of their own.
 */
final class PracticeCluster implements Practice {
  private static final int EXECUTORS = 2;
  private static final long MEMORY_BYTES = 128L << 20;
  private static final Duration STATEMENT_MAX = Duration.ofSeconds(30);

  private final EmbeddedCluster cluster;
  private final StatementSession session;

  /** Its setting has queries run in several stages, however little data they read. */
  private final StatementSession dividing;

  private final Path data;

  private PracticeCluster(EmbeddedCluster cluster, ClientLogin login, Path data) {
    this.cluster = cluster;
    this.session = session(cluster, login, Map.of());
    this.dividing = session(cluster, login, Map.of(SessionSettings.JOIN_MODE, "broadcast"));
    this.data = data;
  }

  /**
   * @param directory is empty, and only this user can read it
   * @param secured whether its ports require {@linkplain Practice#certificates certificates}
   * @param onFatal gets what would end a real scheduler's process
   */
  static PracticeCluster start(Path directory, boolean secured, Consumer<Throwable> onFatal)
      throws IOException {
    Path data = Files.createDirectory(directory.resolve("data")).toRealPath();
    SchedulerConfig config = SchedulerConfig.local("memory", List.of(data));
    ClientLogin login = ClientLogin.NONE;
    if (secured) {
      TlsFiles files = Practice.certificates(directory.resolve("tls"));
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
    return new PracticeCluster(cluster, login, data);
  }

  private static StatementSession session(
      EmbeddedCluster cluster, ClientLogin login, Map<String, String> own) {
    var settings = new TreeMap<>(own);
    settings.put(SessionSettings.STATEMENT_TIMEOUT, String.valueOf(STATEMENT_MAX.toMillis()));
    return new StatementSession(List.of(cluster.address()), login, settings, 0, _ -> {});
  }

  @Override
  public boolean prepare(BooleanSupplier wanted) throws IOException {
    for (String statement : PracticeStatements.tables(data)) {
      if (!wanted.getAsBoolean()) {
        return false;
      }
      run(statement);
    }
    return true;
  }

  @Override
  public void ask(int number) throws IOException {
    run(
        PracticeStatements.isDivided(number) ? dividing : session,
        PracticeStatements.query(number));
  }

  EmbeddedCluster servers() {
    return cluster;
  }

  /** Runs a statement and reads its rows. */
  void run(String statement) throws IOException {
    run(session, statement);
  }

  private static void run(StatementSession in, String statement) throws IOException {
    in.read(in.execute(statement), _ -> {});
  }

  @Override
  public void close() {
    try (cluster;
        dividing) {
      session.close();
    }
  }
}
