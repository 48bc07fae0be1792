package io.mangonel.cli;

import static io.mangonel.cli.QueryWarmUp.Role.EXECUTOR;
import static io.mangonel.cli.QueryWarmUp.Role.SCHEDULER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.cli.client.AdminReports;
import io.mangonel.cli.client.SchedulerConnection;
import io.mangonel.cli.options.ClientOptions.HostAndPort;
import io.mangonel.cli.options.CommandFailure;
import io.mangonel.client.ClientLogin;
import io.mangonel.flightsql.AdminActions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The warm-up of young servers. The tests' environment turns it off unless a flag asks for it. */
class QueryWarmUpTest {
  private static final Duration WAIT_MAX = Duration.ofMinutes(3);
  private static final Duration LONG_IDLE = Duration.ofHours(1);
  private static final Path OWN_TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

  @TempDir Path directory;

  @Test
  @Tag("long")
  void serversWarmUpWithoutATraceOfJobsOrFiles() throws IOException {
    try (var scheduler = startScheduler("scheduler", List.of());
        var executor =
            start("executor", List.of(), "executor", "--schedulers=" + address(scheduler))) {
      awaitLine(scheduler, "warm-up ended after 34 of 34 queries");
      awaitLine(executor, "warm-up ended after 60 of 60 queries");
      HostAndPort address = address(scheduler);

      assertThat(AdminReports.read(SchedulerConnection.listJobs(List.of(address)))).isEmpty();
      assertThat(scheduler.errors() + executor.errors())
          .doesNotContain("job ", "task ", "WARN", "ERROR");
      assertThat(scheduler.errors()).containsOnlyOnce(" registered: ");
      assertThat(executor.errors()).containsOnlyOnce("registered with scheduler");
      assertThat(practiceDirectories(temporary("scheduler"))).isEmpty();
      assertThat(practiceDirectories(temporary("executor"))).isEmpty();

      ask(address, "SELECT 42");
      awaitLine(scheduler, "accepted");
      awaitLine(executor, "succeeded with 1 rows in ");
    }
  }

  @Test
  void aSignalInTheMiddleEndsTheServerAsEverAndLeavesNoFiles() throws Exception {
    try (var scheduler = startScheduler("scheduler", List.of())) {
      Path temporary = temporary("scheduler");
      await()
          .atMost(WAIT_MAX)
          .until(() ->
              practiceDirectories(temporary).stream()
                  .anyMatch(found -> Files.exists(found.resolve("data/shops-0.parquet"))));
      scheduler.process().toHandle().destroy();

      assertThat(scheduler.process().waitFor(WAIT_MAX)).isTrue();
      assertThat(scheduler.process().exitValue()).isEqualTo(143);
      assertThat(scheduler.errors()).contains("closed").doesNotContain("WARN", "ERROR");
      assertThat(practiceDirectories(temporary)).isEmpty();
    }
  }

  @Test
  void aServerWhoseWarmUpFailsSaysSoAndServes() throws IOException {
    try (var server = start("one", List.of(), standalone())) {
      // Work keeps the warm-up from beginning, or ends its cluster, until the directory is gone.
      HostAndPort address = address(server);
      await()
          .atMost(WAIT_MAX)
          .pollDelay(Duration.ZERO)
          .until(() -> {
            ask(address, "SELECT 42");
            return practiceDirectories(temporary("one")).isEmpty();
          });
      Files.move(temporary("one"), directory.resolve("moved"));

      awaitLine(server, "warm-up failed, so the first queries may be slower");
      ask(address, "SELECT 43");
    }
  }

  @Test
  void aSmallHeapGetsNoWarmUp() throws IOException {
    try (var scheduler = startScheduler("scheduler", List.of("-Xmx128m"))) {
      address(scheduler);

      assertThat(scheduler.errors()).contains("warm-up skipped").doesNotContain("warm-up begins");
    }
  }

  @Test
  void workEndsThePracticeClusterAndAnotherGoesOn() {
    Set<Path> seen = new HashSet<>();
    var looks = new AtomicInteger();
    int midway = PracticeStatements.tables(directory).size() + 5;
    var warmUp =
        new QueryWarmUp(
            SCHEDULER,
            () -> {
              List<Path> present = practiceDirectories(OWN_TEMPORARY);
              assertThat(present).hasSizeLessThan(2);
              seen.addAll(present);
              return !present.isEmpty() && looks.incrementAndGet() == midway
                  ? Duration.ZERO
                  : LONG_IDLE;
            },
            () -> false,
            false);

    warmUp.run();

    assertThat(warmUp.asked()).isEqualTo(SCHEDULER.queries);
    assertThat(seen).hasSize(2).noneMatch(Files::exists);
  }

  @Test
  void theWaitForTheCompilerEndsWhenItRests() throws InterruptedException {
    var busyLooks = new AtomicInteger(3);

    new QueryWarmUp(SCHEDULER, () -> LONG_IDLE, () -> busyLooks.decrementAndGet() > 0, false)
        .awaitCompiler();

    assertThat(busyLooks).hasValue(0);
  }

  @Test
  void aStopEndsTheWaitForTheCompiler() throws InterruptedException {
    var looked = new Semaphore(0);
    BooleanSupplier alwaysBusy =
        () -> {
          looked.release();
          return true;
        };
    var warmUp = new QueryWarmUp(SCHEDULER, () -> LONG_IDLE, alwaysBusy, false);
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          looked.acquireUninterruptibly(2);
          warmUp.stop();
        });

    warmUp.awaitCompiler();

    assertThat(looked.availablePermits()).as("looks after the second").isLessThan(100);
  }

  @Test
  void aServerThatIsInterruptedAgainAndAgainGivesUp() {
    Set<Path> seen = new HashSet<>();
    var busyLooks = new AtomicInteger();
    var warmUp =
        new QueryWarmUp(
            SCHEDULER,
            () ->
                seen.addAll(practiceDirectories(OWN_TEMPORARY)) || busyLooks.get() > 0
                    ? Duration.ZERO
                    : LONG_IDLE,
            () -> busyLooks.incrementAndGet() > 0,
            false);

    warmUp.run();

    assertThat(warmUp.asked()).isZero();
    assertThat(seen).hasSize(3);
    assertThat(busyLooks).as("work ends the wait for the compiler").hasValue(1);
  }

  @Test
  void eachQueryRunsInItsKindOfPlanAndEndsTheIdleTime() throws IOException {
    try (var cluster = PracticeCluster.start(directory, false, _ -> {})) {
      assertThat(cluster.prepare(() -> true)).isTrue();
      List<HostAndPort> addresses = List.of(cluster.servers().address());
      for (int i = 0; i < SCHEDULER.queries; i++) {
        long startNs = System.nanoTime();
        cluster.ask(i);

        assertThat(cluster.servers().idle())
            .isLessThan(Duration.ofNanos(System.nanoTime() - startNs));
        String job =
            AdminReports.read(SchedulerConnection.listJobs(addresses)).path(0).path("id").asText();
        JsonNode shown =
            AdminReports.read(SchedulerConnection.ask(addresses, AdminActions.JOBS_SHOW, job));
        assertThat(shown.path("stages").size() > 1)
            .as("query %s has several stages", i)
            .isEqualTo(i < 18);
      }
      await().until(() -> cluster.servers().idle().toMillis() > 200);
    }
  }

  @Test
  void thePracticeOfASecuredServerLetsNobodyElseInAndReadsNothingElse() throws IOException {
    try (var cluster = PracticeCluster.start(directory, true, _ -> {})) {
      assertThat(cluster.prepare(() -> true)).isTrue();
      cluster.ask(1);
      List<HostAndPort> addresses = List.of(cluster.servers().address());
      ClientLogin stranger = ClientLogin.trusting(directory.resolve("tls/ca.crt"));

      assertThat(SchedulerConnection.answers(addresses.getFirst())).isFalse();
      assertThatThrownBy(
              () -> SchedulerConnection.ask(addresses, stranger, 0, AdminActions.JOBS_LIST, ""))
          .isInstanceOf(CommandFailure.class)
          .hasMessageContaining("log");
      assertThatThrownBy(
              () -> cluster.run("FROM read_text('" + directory.resolve("tls/node.key") + "')"))
          .isInstanceOf(CommandFailure.class)
          .hasMessageContaining("--data-dirs");
    }
  }

  @Test
  void workEndsAnExecutorsPracticeAndAnotherGoesOn() {
    Set<Path> seen = new HashSet<>();
    var looks = new AtomicInteger();
    var warmUp =
        new QueryWarmUp(
            EXECUTOR,
            () -> {
              List<Path> present = practiceDirectories(OWN_TEMPORARY);
              seen.addAll(present);
              return !present.isEmpty() && looks.incrementAndGet() == 5 ? Duration.ZERO : LONG_IDLE;
            },
            () -> false,
            true);

    warmUp.run();

    assertThat(warmUp.asked()).isEqualTo(EXECUTOR.queries);
    assertThat(seen).hasSize(2).noneMatch(Files::exists);
  }

  private static String[] standalone() {
    return new String[] {
      "standalone", "--port=0", "--http-port=0", "--pg-port=0", "--state=memory", "--executors=1"
    };
  }

  private MangonelProcess startScheduler(String name, List<String> jvmOptions) throws IOException {
    return start(name, jvmOptions, "scheduler", "--port=0", "--http-port=0", "--state=memory");
  }

  private MangonelProcess start(String name, List<String> jvmOptions, String... arguments)
      throws IOException {
    Path files = directory.resolve(name);
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--query-warm-up=on", "--config=none", "--dir=" + files.resolve("d")));
    List<String> command = MangonelProcess.command(jvmOptions, Main.class.getName(), all);
    command.add(
        command.indexOf("-cp"), "-Djava.io.tmpdir=" + Files.createDirectories(temporary(name)));
    return MangonelProcess.startCommand(files, files, command);
  }

  private Path temporary(String name) {
    return directory.resolve(name).resolve("tmp");
  }

  private static HostAndPort address(MangonelProcess scheduler) {
    await().atMost(WAIT_MAX).until(() -> scheduler.output().endsWith("\n"));
    Matcher ready = Pattern.compile("grpc://(\\S+)").matcher(scheduler.output());
    assertThat(ready.find()).isTrue();
    return HostAndPort.parse(ready.group(1));
  }

  private static void awaitLine(MangonelProcess server, String text) {
    await().atMost(WAIT_MAX).untilAsserted(() -> assertThat(server.errors()).contains(text));
  }

  private static void ask(HostAndPort address, String statement) throws IOException {
    try (var connection =
        SchedulerConnection.forStatements(address, "test", "/", new TreeMap<>())) {
      connection.run(statement);
    }
  }

  private static List<Path> practiceDirectories(Path temporary) {
    try (Stream<Path> all = Files.list(temporary)) {
      return all.filter(path -> path.getFileName().toString().startsWith("mangonel-warm-up-"))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
