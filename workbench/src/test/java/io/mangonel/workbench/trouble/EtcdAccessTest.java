package io.mangonel.workbench.trouble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.Client;
import io.grpc.netty.GrpcSslContexts;
import io.mangonel.cli.client.AdminReports;
import io.mangonel.cli.client.SchedulerConnection;
import io.mangonel.cli.demo.ChildProcess;
import io.mangonel.cli.demo.Host;
import io.mangonel.cli.demo.LocalEtcd;
import io.mangonel.cli.options.ClientOptions.HostAndPort;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.core.Bytes;
import io.mangonel.flightsql.AdminActions;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateBackend.CommitOutcome;
import io.mangonel.state.etcd.EtcdAccess;
import io.mangonel.state.etcd.EtcdStateBackend;
import io.mangonel.workbench.QuickServers;
import io.mangonel.workbench.etcd.EtcdMembers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An etcd that wants certificates, a user and a password, and schedulers as processes. */
@ExtendWith(QuickServers.class)
class EtcdAccessTest {
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final List<String> QUICK_START =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
  private static final String USER = "worker";
  private static final String PASSWORD = "s3cret";
  private static final String WRONG_PASSWORD = "guessed";

  @TempDir private static Path directory;
  private static @Nullable EtcdMembers etcd;
  private static Certificates files =
      new Certificates(Path.of(""), Path.of(""), Path.of(""), Path.of(""));

  @BeforeAll
  static void start() throws Exception {
    Path executable = RequiredEtcd.executable();
    files = Certificates.make(directory.resolve("certificates"));
    List<String> options = files.etcdOptions();
    EtcdMembers started =
        EtcdMembers.start(
            executable, directory.resolve("etcd"), EtcdMembers.Setup.of(1).withTls(options));
    etcd = started;
    try (Client admin = admin(started)) {
      await()
          .atMost(BOUND)
          .ignoreExceptionsInstanceOf(ExecutionException.class)
          .until(() -> EtcdUsers.done(admin.getKVClient().get(EtcdUsers.text("any"))));
      EtcdUsers.closeToOthers(admin, USER, PASSWORD);
    }
  }

  private static Client admin(EtcdMembers etcd) throws IOException {
    return Client.builder()
        .endpoints(etcd.endpoints())
        .sslContext(
            GrpcSslContexts.forClient()
                .trustManager(files.authority().toFile())
                .keyManager(files.certificate().toFile(), files.key().toFile())
                .build())
        .build();
  }

  @AfterAll
  static void end() {
    if (etcd != null) {
      etcd.close();
    }
  }

  private static ChildProcess scheduler(String name, String endpoints, List<String> access) {
    List<String> arguments = new ArrayList<>(List.of("scheduler", "--port", "0"));
    arguments.addAll(List.of("--http-port", "0", "--state", "etcd:" + endpoints));
    arguments.addAll(List.of("--data-dirs", directory.toString()));
    arguments.addAll(List.of("--dir", directory.resolve(name).toString()));
    arguments.addAll(access);
    return ChildProcess.start(name, directory.resolve(name + ".log"), QUICK_START, arguments);
  }

  private static String endpoints() {
    return java.util.Objects.requireNonNull(etcd).endpoints();
  }

  @Test
  void aTlsFileThatIsMissingWhileEtcdRestartsEndsNothing() throws Exception {
    Path key = Files.copy(files.key(), directory.resolve("replaced.key"));
    var tls = new EtcdAccess.Tls(files.authority(), files.certificate(), key);
    var settings = new EtcdAccess.Settings(EtcdAccess.Settings.STANDARD_PREFIX, null, tls);
    Bytes value = Bytes.of(new byte[1]);
    try (EtcdMembers own =
            EtcdMembers.start(
                RequiredEtcd.executable(),
                directory.resolve("restarting"),
                EtcdMembers.Setup.of(1).withTls(files.etcdOptions()));
        StateBackend store =
            EtcdStateBackend.open(
                new EtcdAccess(EtcdAccess.endpoints(own.endpoints()), settings))) {
      Files.delete(key);
      own.kill(0);
      // Failed commits replace the connection after 3 s.
      await()
          .atMost(BOUND)
          .during(Duration.ofSeconds(4))
          .until(
              () -> store.put(Keyspace.ACTIVE_JOBS, "a", value) instanceof CommitOutcome.Unknown);

      Files.copy(files.key(), key);
      own.startAgain(0);
      await()
          .atMost(BOUND)
          .until(() -> store.put(Keyspace.ACTIVE_JOBS, "a", value) instanceof CommitOutcome.Done);
    }
  }

  private static List<String> login(String password) throws IOException {
    Path file = Files.writeString(directory.resolve("password-" + password), password + "\n");
    return List.of("--etcd-user", USER, "--etcd-password-file", file.toString());
  }

  private static List<String> tls(Path authority) {
    return List.of(
        "--etcd-ca",
        authority.toString(),
        "--etcd-cert",
        files.certificate().toString(),
        "--etcd-key",
        files.key().toString());
  }

  private static List<String> all(List<String> one, List<String> other) {
    List<String> all = new ArrayList<>(one);
    all.addAll(other);
    return all;
  }

  @Test
  void theRightOnesLetASchedulerInThatMayUseItsKeysOnly() throws Exception {
    List<String> access = all(tls(files.authority()), login(PASSWORD));
    try (ChildProcess scheduler = scheduler("right", endpoints(), access)) {
      String ready = scheduler.awaitReady();
      int port = Integer.parseInt(ready.replaceAll(".*flight=grpc://[^:]+:(\\d+).*", "$1"));
      var address = List.of(new HostAndPort("127.0.0.1", port));
      assertThat(
              AdminReports.read(SchedulerConnection.ask(address, AdminActions.SCHEDULERS_LIST, "")))
          .as("who has a key in etcd")
          .hasSize(1);
      // What etcd says of its space comes by HTTP, with the same certificate.
      URI metrics = metrics(ready);
      await()
          .atMost(BOUND)
          .until(() -> get(metrics).contains("mangonel_store_bytes{kind=\"quota\"}"));
    }
  }

  @Test
  @Tag("long")
  void theMetricsOfAnIdleSchedulerShowThatEtcdIsAway() throws Exception {
    try (EtcdMembers own =
            EtcdMembers.start(
                RequiredEtcd.executable(), directory.resolve("away"), EtcdMembers.Setup.of(1));
        ChildProcess scheduler = scheduler("idle", own.endpoints(), List.of())) {
      URI metrics = metrics(scheduler.awaitReady());

      own.kill(0);
      await().atMost(BOUND).until(() -> silenceSeconds(metrics).anyMatch(s -> s > 3));

      own.startAgain(0);
      await().atMost(BOUND).until(() -> silenceSeconds(metrics).anyMatch(s -> s < 2));
    }
  }

  private static URI metrics(String readyLine) {
    return URI.create(readyLine.replaceAll(".*http=(http://\\S+).*", "$1") + "/metrics");
  }

  private static DoubleStream silenceSeconds(URI metrics) throws Exception {
    return get(metrics)
        .lines()
        .filter(line -> line.startsWith("mangonel_store_silence_seconds "))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))));
  }

  @Test
  void renewedCertificatesAreUsedForUpkeepToo(@TempDir Path own) throws Exception {
    Certificates used = Certificates.make(own.resolve("used"));
    List<String> options = used.etcdOptions();
    var settings =
        new EtcdAccess.Settings(
            EtcdAccess.Settings.STANDARD_PREFIX,
            null,
            new EtcdAccess.Tls(used.authority(), used.certificate(), used.key()));
    try (var members =
            EtcdMembers.start(
                RequiredEtcd.executable(),
                own.resolve("etcd"),
                EtcdMembers.Setup.of(1).withTls(options));
        var store =
            EtcdStateBackend.open(
                new EtcdAccess(EtcdAccess.endpoints(members.endpoints()), settings))) {
      await().atMost(BOUND).until(() -> store.space().isPresent());
      members.kill(0);
      Files.copy(files.authority(), used.authority(), StandardCopyOption.REPLACE_EXISTING);
      Files.copy(files.certificate(), used.certificate(), StandardCopyOption.REPLACE_EXISTING);
      Files.copy(files.key(), used.key(), StandardCopyOption.REPLACE_EXISTING);
      await().atMost(BOUND).until(() -> store.space().isEmpty());

      members.startAgain(0);

      await().atMost(BOUND).until(() -> store.space().isPresent());
    }
  }

  private static String get(URI uri) throws Exception {
    try (HttpClient http = HttpClient.newHttpClient()) {
      return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
          .body();
    }
  }

  /** What is wrong, and the words for it. */
  enum Wrong {
    AUTHORITY("shows a certificate that is not trusted (see --etcd-ca)"),
    PASSWORD("does not let this process in (see --etcd-user, --etcd-password-file)"),
    NO_USER("does not let this process in (see --etcd-user, --etcd-password-file)"),
    NO_CERTIFICATE("refuses this process's certificate, or requires one (see --etcd-cert");

    final String words;

    Wrong(String words) {
      this.words = words;
    }

    List<String> access() throws IOException {
      return switch (this) {
        case AUTHORITY -> all(tls(files.stranger()), login(EtcdAccessTest.PASSWORD));
        case PASSWORD -> all(tls(files.authority()), login(WRONG_PASSWORD));
        case NO_USER -> tls(files.authority());
        case NO_CERTIFICATE ->
            all(List.of("--etcd-ca", files.authority().toString()), login(EtcdAccessTest.PASSWORD));
      };
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("long")
  void aWrongOneIsOneLineThatSaysWhich(Wrong wrong) throws IOException {
    try (ChildProcess scheduler = scheduler(wrong.name(), endpoints(), wrong.access())) {
      assertThat(scheduler.awaitEnd(BOUND)).isEqualTo(OptionalInt.of(CommandFailure.FAILED));
      List<String> said = Files.readAllLines(scheduler.errors());
      assertThat(said)
          .filteredOn(line -> line.startsWith("error: "))
          .singleElement()
          .asString()
          .startsWith("error: etcd at " + endpoints() + " " + wrong.words);
      assertThat(said)
          .as("neither a stack trace nor a password")
          .noneMatch(line -> line.startsWith("\tat ") || line.contains("Exception"))
          .noneMatch(line -> line.contains(PASSWORD) || line.contains(WRONG_PASSWORD));
    }
  }

  @Test
  void anEndpointWithoutTlsIsToldAtOnce() throws IOException {
    String plain = endpoints().replace("https:", "http:");
    try (ChildProcess scheduler = scheduler("plain", plain, List.of())) {
      assertThat(scheduler.awaitEnd(BOUND)).isEqualTo(OptionalInt.of(CommandFailure.FAILED));
      assertThat(Files.readAllLines(scheduler.errors()))
          .as("one line, and it was not waited for")
          .noneMatch(line -> line.contains("does not answer yet"))
          .filteredOn(line -> line.startsWith("error: "))
          .singleElement()
          .asString()
          .startsWith("error: etcd at " + plain + " speaks TLS: name it https://");
    }
  }

  /** As at the boot of a machine. */
  @Test
  void anEtcdThatComesLaterIsAwaited() throws IOException {
    Path executable = RequiredEtcd.executable();
    Path own = directory.resolve("late");
    try (LocalEtcd late = LocalEtcd.of(executable, own, List.of(Host.LOCAL), List.of());
        ChildProcess scheduler = scheduler("waits", late.endpoint(), List.of())) {
      await()
          .atMost(BOUND)
          .until(() -> Files.readString(scheduler.errors()).contains("does not answer yet"));
      late.startAgain();
      assertThat(scheduler.awaitReady()).contains("flight=");
      assertThat(Files.readString(scheduler.errors()).split("does not answer yet", -1))
          .as("said once")
          .hasSize(2);
    }
  }
}
