package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.audit.AuditLog;
import io.mangonel.core.task.JobId;
import io.mangonel.executor.ExecutorConfig;
import io.mangonel.executor.ExecutorLimits;
import io.mangonel.executor.ExecutorServer;
import io.mangonel.identity.Identity;
import io.mangonel.login.LoginSettings;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.scheduler.SchedulerServer;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.QueryService;
import io.mangonel.scheduler.query.ResultStream;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.scheduler.query.Submission;
import io.mangonel.state.Keyspace;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateLimits;
import io.mangonel.tls.CertificateMaker;
import io.mangonel.tls.NodeTls;
import io.mangonel.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Two schedulers with a login over one store, and an executor. The admin asks one scheduler and all
 * others ask the second.
 */
final class GuardedCluster implements AutoCloseable {
  static final String ADMIN = "root";

  final Path data;
  final Path keyFile;
  final StateBackend store;
  private final List<SchedulerServer> schedulers = new ArrayList<>();
  private final ExecutorServer executor;
  private final List<Throwable> fatal = new CopyOnWriteArrayList<>();

  GuardedCluster(Path directory, StoreSettings stores) throws IOException {
    this(directory, stores, MemoryStateBackend.open());
  }

  /** The cluster closes the store. */
  GuardedCluster(Path directory, StoreSettings stores, StateBackend store) throws IOException {
    this.store = store;
    data = Files.createDirectories(directory.resolve("data")).toRealPath();
    keyFile = Files.writeString(directory.resolve("secret.key"), "A".repeat(43) + "=\n");
    var maker = new CertificateMaker(directory, directory.resolve("ca.key"));
    maker.createAuthority(java.time.Duration.ofDays(1));
    maker.createNode(List.of("127.0.0.1"), java.time.Duration.ofDays(1));
    var tls = new NodeTls(TlsFiles.in(directory));
    var config =
        SchedulerConfig.local("memory", List.of(data))
            .withStores(stores)
            .withLogin(LoginSettings.of(tls, AuditLog.OFF).withSecretKeyFile(keyFile));
    for (int i = 0; i < 2; i++) {
      schedulers.add(SchedulerServer.startAmong(config, store, _ -> List.of(), fatal::add));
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
                stores,
                tls,
                OptionalLong.empty()),
            ExecutorLimits.of(directory));
    assertThat(executor.awaitRegistered(TestCluster.ANSWER_WAIT_MS)).isTrue();
  }

  /** A user's groups follow the name, each after a plus. */
  private static Identity identity(String user) {
    List<String> parts = List.of(user.split("\\+", -1));
    return new Identity(
        parts.getFirst(), user.equals(ADMIN), parts.subList(1, parts.size()), "", "");
  }

  QueryService as(String user) {
    return (user.equals(ADMIN) ? schedulers.getFirst() : schedulers.getLast())
        .queries()
        .as(identity(user));
  }

  StatementRequest request(String user, String sql) {
    return request(user, sql, null, Map.of());
  }

  StatementRequest request(
      String user, String sql, @Nullable String key, Map<String, String> settings) {
    return new StatementRequest(
            sql.replace("DATA/", data + "/"),
            user,
            "of-" + identity(user).name(),
            key,
            data.toString(),
            new TreeMap<>(settings))
        .withIdentity(identity(user));
  }

  Decoding decoding() {
    return new Decoding(List.of(executor));
  }

  /** Runs statements that must succeed. */
  void admin(String... statements) {
    for (String sql : statements) {
      assertThat(run(ADMIN, sql)).as(sql).doesNotStartWith("!");
    }
  }

  /** Returns the rows as {@code a,b;c,d}, or an error after an exclamation mark. */
  String run(String user, String sql) {
    return run(user, request(user, sql));
  }

  String run(String user, StatementRequest request) {
    return switch (as(user).submit(request)) {
      case Answer.Ok<Submission>(Submission.Job job) -> result(user, job.id());
      case Answer.Ok<Submission>(Submission.Immediate done) -> text(done.rows());
      case Answer<Submission> other -> "!" + other;
    };
  }

  JobId start(String user, String sql) {
    return switch (as(user).submit(request(user, sql, UUID.randomUUID().toString(), Map.of()))) {
      case Answer.Ok<Submission>(Submission.Job job) -> job.id();
      case Answer<Submission> other -> throw new AssertionError(other);
    };
  }

  String result(String user, JobId job) {
    Answer<ResultStream> answer = as(user).openResult(job, TestCluster.ANSWER_WAIT_MS);
    if (!(answer instanceof Answer.Ok<ResultStream>(var rows))) {
      return "!" + answer;
    }
    try (rows) {
      return text(Rows.of(List.of(), rows.arrow()).values());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String text(List<? extends List<?>> rows) {
    return rows.stream()
        .map(row -> row.stream().map(String::valueOf).collect(Collectors.joining(",")))
        .collect(Collectors.joining(";"));
  }

  /** Stops the users' scheduler, so that the admin's takes its jobs over. */
  void handOver() {
    schedulers.removeLast().close();
  }

  /** Returns all values of the state store as one text. */
  String stored() {
    return Stream.of(Keyspace.values())
        .flatMap(keyspace -> store.scan(keyspace, "", "", StateLimits.SCAN_ENTRIES_MAX).stream())
        .map(entry -> new String(entry.value().toByteArray(), StandardCharsets.ISO_8859_1))
        .collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    executor.close();
    schedulers.forEach(SchedulerServer::close);
    store.close();
    assertThat(fatal).isEmpty();
  }
}
