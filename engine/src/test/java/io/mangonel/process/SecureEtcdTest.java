package io.mangonel.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.mangonel.cli.Programs;
import io.mangonel.cli.client.SchedulerConnection;
import io.mangonel.cli.demo.LocalEtcd;
import io.mangonel.cli.options.ClientOptions.HostAndPort;
import io.mangonel.client.ClientLogin;
import io.mangonel.client.MangonelClient;
import io.mangonel.client.QueryResult;
import io.mangonel.flightsql.AdminActions;
import io.mangonel.objectstore.TestBucket;
import io.mangonel.tls.CertificateMaker;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two schedulers on etcd and an executor, each a process with TLS and a login. */
class SecureEtcdTest {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final int ROWS = 5_000;

  @TempDir Path directory;

  @Test
  void rightsHoldAtBothSchedulersAndAUsersJobOutlivesOne() throws Exception {
    var maker = new CertificateMaker(directory, directory.resolve("ca.key"));
    maker.createAuthority(Duration.ofDays(1));
    maker.createNode(List.of("127.0.0.1"), Duration.ofDays(1));
    Files.writeString(directory.resolve("secret.key"), "A".repeat(43) + "=\n");
    ClientLogin tls = ClientLogin.trusting(directory.resolve("ca.crt"));
    ClientLogin admin =
        tls.withCertificate(directory.resolve("node.crt"), directory.resolve("node.key"));
    try (var bucket = new TestBucket();
        var etcd = LocalEtcd.start(EtcdProcesses.executable(), directory.resolve("etcd"));
        var first = scheduler("first", etcd, bucket);
        var second = scheduler("second", etcd, bucket);
        var executor =
            start(
                "executor",
                bucket,
                "executor --slots 2 --threads 1 --memory 1GB --schedulers "
                    + address(first)
                    + ","
                    + address(second))) {
      executor.awaitReady();
      String file =
          bucket.put(
              "in/n.csv",
              IntStream.range(0, ROWS)
                  .mapToObj(n -> n + "\n")
                  .collect(Collectors.joining("", "n\n", "")));
      String count = "SELECT count(*) FROM '" + file + "'";
      run(first, admin, "CREATE USER ann PASSWORD 'hers'");
      // Only the secret knows the store's endpoint.
      run(
          second,
          admin,
          """
          CREATE SECRET lake (TYPE s3, KEY_ID '%s', SECRET '%s', ENDPOINT '%s', USE_SSL false,
            URL_STYLE 'path', SCOPE '%s')
          """
              .formatted(
                  TestBucket.KEYS.id(),
                  TestBucket.KEYS.secret(),
                  bucket.relay().endpoint().replace("http://", ""),
                  bucket.url("in")));
      run(first, admin, "GRANT USAGE ON SECRET lake TO ann");
      String token = token(first);
      ClientLogin ann = tls.withToken(() -> token);
      String right = " READ ON PATH '" + bucket.url("in") + "' ";
      for (List<ServerProcess> pair : List.of(List.of(first, second), List.of(second, first))) {
        run(pair.getFirst(), admin, "GRANT" + right + "TO ann");
        assertThat(run(pair.getLast(), ann, count)).isEqualTo("[[" + ROWS + "]]");
        run(pair.getFirst(), admin, "REVOKE" + right + "FROM ann");
        assertThatThrownBy(() -> run(pair.getLast(), tls.withPassword("ann", "hers"), count))
            .hasMessageContaining("lacks READ");
      }

      run(first, admin, "GRANT" + right + "TO ann");
      // The job cannot end while its executor stands still.
      executor.pause();
      try (var client =
              MangonelClient.connect(
                  address(first) + "," + address(second), MangonelClient.Options.DEFAULTS, ann);
          QueryResult result = client.execute("SELECT n FROM '" + file + "' ORDER BY n")) {
        String job = result.jobId();
        await()
            .atMost(WAIT)
            .until(() ->
                SchedulerConnection.ask(
                        List.of(new HostAndPort("127.0.0.1", uri(second, "flight").getPort())),
                        ann,
                        0,
                        AdminActions.JOBS_LIST,
                        "")
                    .contains(job));
        first.kill();
        executor.resume();
        assertThat(result.readAll().stream().map(row -> String.valueOf(row.getFirst())).toList())
            .isEqualTo(IntStream.range(0, ROWS).mapToObj(String::valueOf).toList());
        assertThat(result.jobId()).isEqualTo(job);
        await()
            .atMost(WAIT)
            .untilAsserted(() ->
                assertThat(Files.readAllLines(directory.resolve("second.jsonl")))
                    .anySatisfy(line ->
                        assertThat(line)
                            .contains(
                                job,
                                "\"event\":\"job\"",
                                "\"user\":\"ann\"",
                                "\"result\":\"done\"")));
      }
      run(second, admin, "DROP USER ann");
      assertThatThrownBy(() -> run(second, ann, count))
          .hasMessageContaining("the user was removed");
      assertNotLogged(TestBucket.KEYS.secret(), token);
    }
  }

  /** Tasks have carried the secret, and a new owner has opened it. */
  private void assertNotLogged(String... secrets) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      List<Path> written =
          files.filter(path -> path.toString().matches(".*\\.(log|jsonl|err|out|txt)")).toList();
      assertThat(written).hasSizeGreaterThan(4);
      for (Path log : written) {
        assertThat(Files.readString(log, StandardCharsets.ISO_8859_1))
            .as(log.toString())
            .doesNotContain(secrets);
      }
    }
  }

  private ServerProcess scheduler(String name, LocalEtcd etcd, TestBucket bucket)
      throws IOException {
    return start(
        name,
        bucket,
        "scheduler --http-port 0 --secret-key-file secret.key --audit-log %s.jsonl --state etcd:%s"
            .formatted(name, etcd.endpoint()));
  }

  private ServerProcess start(String name, TestBucket bucket, String command) throws IOException {
    String options =
        " --port 0 --tls-ca ca.crt --tls-cert node.crt --tls-key node.key --dir %s --data-dirs %s"
            .formatted(name, bucket.url(""));
    return ServerProcess.start(name, directory, List.of((command + options).split(" ", -1)));
  }

  private static URI uri(ServerProcess server, String protocol) {
    return URI.create(server.awaitReady().replaceAll(".* " + protocol + "=(\\S+).*", "$1"));
  }

  private static String address(ServerProcess scheduler) {
    return uri(scheduler, "flight").getAuthority();
  }

  private String token(ServerProcess scheduler) throws Exception {
    Programs.require("curl", "curl --version");
    String answer =
        Programs.run(
            directory,
            "curl",
            "-sS",
            "--noproxy",
            "*",
            "--cacert",
            "ca.crt",
            "--json",
            "{\"user\": \"ann\", \"password\": \"hers\"}",
            uri(scheduler, "http") + "/api/login");
    return new JsonMapper().readTree(answer).required("token").asText();
  }

  private static String run(ServerProcess scheduler, ClientLogin login, String sql) {
    try (var client =
            MangonelClient.connect(address(scheduler), MangonelClient.Options.DEFAULTS, login);
        QueryResult result = client.execute(sql)) {
      return result.readAll().toString();
    }
  }
}
