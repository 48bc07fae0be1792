package io.mangonel.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.audit.AuditLog;
import io.mangonel.core.owner.OwnerLimits;
import io.mangonel.executor.ExecutorConfig;
import io.mangonel.executor.ExecutorServer;
import io.mangonel.identity.ScramVerifier;
import io.mangonel.identity.StoredUser;
import io.mangonel.identity.UserStore;
import io.mangonel.login.LoginSettings;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.postgres.frame.PgLimits;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.scheduler.SchedulerServer;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.JobSummary;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import io.mangonel.tls.CertificateMaker;
import io.mangonel.tls.NodeTls;
import io.mangonel.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;

/** Two schedulers with a PostgreSQL port each, and an executor. The user analyst is an admin. */
final class PgCluster implements AutoCloseable {
  static final Path RESOURCES = Path.of("src/test/resources/postgres").toAbsolutePath();

  final Path data;
  final List<SchedulerServer> schedulers = new ArrayList<>();
  final List<PgServer> ports = new ArrayList<>();
  final StateBackend store = MemoryStateBackend.open();
  private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
  private final ExecutorServer executor;
  private final String options;

  PgCluster(Path directory, boolean secure) throws Exception {
    this(directory, secure, OwnerLimits.DEFAULTS.retentionMs());
  }

  PgCluster(Path directory, boolean secure, long retentionMs) throws Exception {
    this(directory, secure, retentionMs, AuditLog.OFF);
  }

  PgCluster(Path directory, AuditLog audit) throws Exception {
    this(directory, true, OwnerLimits.DEFAULTS.retentionMs(), audit);
  }

  private PgCluster(Path directory, boolean secure, long retentionMs, AuditLog audit)
      throws Exception {
    data = Files.createDirectories(directory.resolve("data")).toRealPath();
    options =
        secure
            ? "sslmode=verify-full&sslrootcert=" + directory.resolve("ca.crt")
            : "sslmode=prefer";
    var config =
        new SchedulerConfig(
                "127.0.0.1",
                0,
                "memory",
                List.of(data),
                30_000,
                retentionMs,
                SchedulerConfig.Jobs.DEFAULTS)
            .withTimeZone("UTC");
    NodeTls tls = null;
    if (secure) {
      var maker = new CertificateMaker(directory, directory.resolve("ca.key"));
      maker.createAuthority(Duration.ofDays(1));
      maker.createNode(List.of("127.0.0.1", "localhost"), Duration.ofDays(1));
      maker.createClient("analyst", Duration.ofDays(1));
      tls = new NodeTls(TlsFiles.in(directory));
      config = config.withLogin(LoginSettings.of(tls, audit));
      var admin =
          (UserStore.Edit.Ready)
              new UserStore(store)
                  .create(StoredUser.of("analyst", true, ScramVerifier.of("secret")));
      var _ = store.commit(admin.guards(), admin.operations());
    }
    for (int i = 0; i < 2; i++) {
      schedulers.add(SchedulerServer.startAmong(config, store, _ -> List.of(), fatal::add));
      ports.add(open(i, PgLimits.DEFAULTS));
    }
    List<String> addresses = schedulers.stream().map(each -> "127.0.0.1:" + each.port()).toList();
    executor =
        ExecutorServer.start(
            new ExecutorConfig(
                "127.0.0.1",
                0,
                addresses,
                directory.resolve("work"),
                3,
                1,
                1L << 30,
                false,
                List.of(data),
                StoreSettings.NONE,
                tls,
                OptionalLong.empty()));
    assertThat(executor.awaitRegistered(60_000)).isTrue();
    try (Connection connection = connect("analyst", "")) {
      run(connection, Files.readString(RESOURCES.resolve("shop.sql")));
    }
  }

  PgServer open(int scheduler, PgLimits limits) throws IOException {
    return PgServer.start(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        schedulers.get(scheduler),
        data,
        limits);
  }

  int port() {
    return ports.getFirst().port();
  }

  String url(String user) {
    return "postgresql://" + user + ":secret@127.0.0.1:" + port() + "/mangonel?" + options;
  }

  Connection connect(String user, String more) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:"
            + port()
            + "/mangonel?socketTimeout=120&"
            + options
            + "&"
            + more,
        user,
        "secret");
  }

  List<JobSummary> jobs(String text) {
    return ((Answer.Ok<List<JobSummary>>) schedulers.getFirst().queries().jobs(100))
        .value().stream().filter(job -> job.sql().contains(text)).toList();
  }

  /** Returns each row with commas between its values. */
  static List<String> run(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql) ? rows(statement.getResultSet()) : List.of();
    }
  }

  static List<String> rows(ResultSet result) throws SQLException {
    var rows = new ArrayList<String>();
    while (result.next()) {
      var row = new StringJoiner(",");
      for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
        row.add(result.getString(i));
      }
      rows.add(row.toString());
    }
    return rows;
  }

  /** Returns the code and the message with which a statement fails. */
  static String error(Connection connection, String sql) {
    try {
      throw new AssertionError(sql + " gave " + run(connection, sql));
    } catch (SQLException e) {
      return e.getSQLState() + " " + e.getMessage();
    }
  }

  @Override
  public void close() {
    executor.close();
    schedulers.forEach(SchedulerServer::close);
    ports.forEach(PgServer::close);
    store.close();
    assertThat(fatal).isEmpty();
  }
}
