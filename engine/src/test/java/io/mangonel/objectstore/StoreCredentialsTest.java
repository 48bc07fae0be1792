package io.mangonel.objectstore;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.mangonel.cli.MangonelProcess;
import io.mangonel.cli.Programs;
import io.mangonel.cli.doctor.StoreChecks;
import io.mangonel.cli.logs.ServerLogging;
import io.mangonel.web.JdkServers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The sources of credentials, each in a process with its own environment. The roles' server is the
 * test's.
 */
class StoreCredentialsTest {
  private final TestBucket bucket = new TestBucket();
  private final HttpServer roles = HttpServer.create(JdkServers.freeAddress(), 0);
  private final String rolesUrl = "http://127.0.0.1:" + roles.getAddress().getPort();
  private final List<String> asked = new CopyOnWriteArrayList<>();
  @TempDir Path directory;

  StoreCredentialsTest() throws IOException, InterruptedException {
    bucket.put("file", "1");
    roles.start();
  }

  @AfterEach
  void close() {
    roles.stop(0);
    bucket.close();
  }

  /** Checks the bucket twice with one client, as {@code doctor} would. */
  static final class Child {
    private Child() {}

    static void main(String[] arguments) {
      ServerLogging.silence();
      StoreChecks.run(StoreSettings.ofArgument(arguments[0]))
          .forEach(finding -> System.out.println("found " + finding));
    }
  }

  /** Runs the child without keys in its environment, after these variables and commands. */
  private List<String> findings(String... before) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "-u",
                "AWS_ACCESS_KEY_ID",
                "-u",
                "AWS_SECRET_ACCESS_KEY",
                "AWS_ENDPOINT_URL=" + rolesUrl,
                "AWS_EC2_METADATA_SERVICE_ENDPOINT=" + rolesUrl));
    command.addAll(List.of(before));
    String settings =
        bucket.settings().withPrefixes(List.of(bucket.url(""), bucket.url(""))).toArgument();
    command.addAll(MangonelProcess.command(List.of(), Child.class.getName(), List.of(settings)));
    try (var child = MangonelProcess.startCommand(directory, directory, command)) {
      assertThat(child.process().waitFor()).as(child.errors()).isZero();
      assertThat(child.output() + child.errors()).doesNotContain(TestBucket.KEYS.secret());
      return child.output().lines().filter(line -> line.startsWith("found ")).toList();
    }
  }

  private void assertReads(String... before) throws IOException, InterruptedException {
    assertThat(findings(before))
        .hasSize(2)
        .allMatch(line -> line.contains("can be listed and read"));
  }

  private void serve(Supplier<String> answer) {
    roles.createContext(
        "/",
        exchange -> {
          try (exchange) {
            asked.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(answer.get().getBytes(StandardCharsets.UTF_8));
          }
        });
  }

  @Test
  void aProfileWorksOnAMachineWhoseClockIsOff() throws Exception {
    // The command `faketime` fails if a killed process of the same id has left its semaphore.
    String find = "ls /usr/lib*/*/faketime/* /usr/lib*/faketime/* | grep -m 1 libfaketimeMT.so.1";
    Programs.require("libfaketime", find);
    Files.writeString(
        directory.resolve("keys"),
        "[lake]\naws_access_key_id=%s\naws_secret_access_key=%s\n"
            .formatted(TestBucket.KEYS.id(), TestBucket.KEYS.secret()));
    assertReads(
        "AWS_SHARED_CREDENTIALS_FILE=keys",
        "AWS_PROFILE=lake",
        "FAKETIME_DONT_FAKE_MONOTONIC=1",
        "FAKETIME_FORCE_MONOTONIC_FIX=0",
        "FAKETIME=+3h",
        "LD_PRELOAD=" + Programs.run(directory, "sh", "-c", find).strip());
    List<Relay.Request> requests = bucket.relay().requests();
    assertThat(requests.getFirst().header("X-Amz-Date"))
        .isGreaterThan(requests.getLast().header("X-Amz-Date"));
  }

  /** The first key is revoked, the second is about to expire, and the third lasts. */
  @Test
  void aContainerRoleIsRenewedWhenItIsRefusedAndBeforeItExpires() throws Exception {
    serve(() ->
        "{\"AccessKeyId\": \"%s\", \"SecretAccessKey\": \"%s\", \"Expiration\": \"%s\"}"
            .formatted(
                asked.size() == 1 ? "revoked" : TestBucket.KEYS.id(),
                TestBucket.KEYS.secret(),
                Instant.now().plusSeconds(asked.size() == 2 ? 50 : 36_000)));
    assertReads("AWS_CONTAINER_CREDENTIALS_FULL_URI=" + rolesUrl + "/role");
    assertThat(asked).hasSize(3);
  }

  @Test
  void aWebIdentityIsExchangedForKeys() throws Exception {
    Path token = Files.writeString(directory.resolve("token"), "identity-of-the-pod");
    serve(() ->
        """
        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
        <AccessKeyId>%s</AccessKeyId><SecretAccessKey>%s</SecretAccessKey>
        <SessionToken></SessionToken><Expiration>%s</Expiration>
        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>\
        """
            .formatted(
                TestBucket.KEYS.id(), TestBucket.KEYS.secret(), Instant.now().plusSeconds(3_600)));
    assertReads(
        "AWS_ENDPOINT_URL_STS=" + rolesUrl,
        "AWS_WEB_IDENTITY_TOKEN_FILE=" + token,
        "AWS_ROLE_ARN=arn:aws:iam::123456789012:role/lake");
    assertThat(asked).singleElement().asString().contains("identity-of-the-pod");
  }

  @Test
  void withoutCredentialsItSaysWhereTheyGo() throws Exception {
    assertThat(findings().getFirst())
        .contains("grade=fail", "no credentials", "AWS_PROFILE", "--s3-anonymous");
    assertThat(bucket.relay().requests()).isEmpty();
  }
}
