package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.mangonel.client.ClientException;
import io.mangonel.client.ClientException.Kind;
import io.mangonel.client.MangonelClient;
import io.mangonel.client.QueryResult;
import io.mangonel.scheduler.query.JobState;
import io.mangonel.state.Keyspace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Java client in a program that runs for long, interrupts its threads and closes early. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EmbeddedClientTest {
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final String ENDLESS =
      "SELECT count(*) FROM range(10000000) a, range(10000000) b WHERE a.range < b.range";
  private static final String LARGE = "FROM range(3000000)";

  @TempDir static Path directory;
  private ClientCluster cluster;

  @BeforeAll
  void start() throws IOException {
    cluster = new ClientCluster(directory);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  /** A call on a thread of its own. */
  private record Call(Thread thread, FutureTask<End> task) {
    record End(@Nullable Throwable failure, boolean interrupted) {}

    static Call of(Runnable call) {
      var task = new FutureTask<>(() -> new End(catchThrowable(call::run), Thread.interrupted()));
      return new Call(Thread.ofPlatform().daemon().start(task), task);
    }

    Call waiting() {
      await().atMost(WAIT).until(() -> thread.getState() == Thread.State.WAITING);
      return this;
    }

    End end() throws Exception {
      return task.get(WAIT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private static void assertAbandoned(@Nullable Throwable failure, String reason) {
    assertThat(failure)
        .isInstanceOfSatisfying(
            ClientException.class, e -> assertThat(e.kind()).isEqualTo(Kind.ABANDONED))
        .hasMessageContaining(reason);
  }

  private void awaitCancelled(QueryResult result) {
    await()
        .atMost(WAIT)
        .until(() ->
            cluster.jobs().stream()
                .anyMatch(job ->
                    job.id().value().equals(result.jobId()) && job.state() == JobState.CANCELLED));
  }

  @Test
  void eachOutageHasItsOwnTimeToTryAgain() throws Exception {
    var options = MangonelClient.Options.DEFAULTS.withRetry(Duration.ofSeconds(1));
    try (var relay = new TcpRelay(cluster.port());
        MangonelClient client = MangonelClient.connect(relay.address(), options);
        QueryResult result = client.execute(ENDLESS)) {
      Call reader = Call.of(result::next).waiting();
      relay.cut();
      await().atMost(WAIT).until(() -> relay.connections() == 2);
      await().during(Duration.ofSeconds(3)).atMost(WAIT).until(() -> !reader.task.isDone());
      relay.cut();
      await().atMost(WAIT).until(() -> relay.connections() == 3 || reader.task.isDone());
      result.cancel();
      assertThat(reader.end().failure).hasMessageContaining("cancelled");
    }
  }

  @Test
  void aCancelThatReachedNobodyIsRepeated() throws Exception {
    try (var relay = new TcpRelay(cluster.port());
        MangonelClient client = MangonelClient.connect(relay.address());
        QueryResult result = client.execute(ENDLESS)) {
      relay.goAway();
      result.cancel();
      relay.comeBack();
      assertThat(Call.of(result::next).end().failure).hasMessageContaining("cancelled on request");
    }
  }

  @Test
  void anAddressThatCannotBeCalledIsLeftOut() throws IOException {
    try (var relay = new TcpRelay(cluster.port());
        MangonelClient client = MangonelClient.connect(relay.address() + ",bad_name:1")) {
      assertThat(client.execute("SELECT 1").readAll()).containsExactly(List.of(1));
      relay.goAway();
      Call second = Call.of(() -> client.execute("SELECT 2").readAll());
      await().during(Duration.ofMillis(300)).atMost(WAIT).until(() -> !second.task.isDone());
      relay.comeBack();
      await().atMost(WAIT).until(() -> second.end().failure == null);
    }
    try (MangonelClient client = MangonelClient.connect("bad_name:1")) {
      assertThatThrownBy(() -> client.execute("SELECT 1")).hasMessageContaining("cannot be called");
    }
  }

  @Test
  void anInterruptedStatementIsNotSentAgain() throws Exception {
    try (var relay = new TcpRelay(cluster.port());
        MangonelClient client = MangonelClient.connect(relay.address())) {
      client.execute("SELECT 1").readAll();
      relay.standStill();
      Call sender = Call.of(() -> client.execute("CREATE VIEW unsent AS SELECT 1"));
      await().atMost(WAIT).until(relay::hasHeld);
      sender.thread.interrupt();
      assertAbandoned(sender.end().failure, "interrupted; the statement may still run");
      assertThat(sender.end().interrupted).isTrue();
      assertThat(relay.connections()).isOne();
    }
  }

  @Test
  void anInterruptedReaderKeepsItsMarkAndStillCancels() throws Exception {
    try (MangonelClient client = cluster.connect(directory)) {
      QueryResult result = client.execute(ENDLESS);
      Call reader =
          Call.of(
                  () -> {
                    try (result) {
                      result.next();
                    }
                  })
              .waiting();
      reader.thread.interrupt();
      assertAbandoned(reader.end().failure, "interrupted");
      assertThat(reader.end().interrupted).isTrue();
      awaitCancelled(result);
      assertThat(client.execute("SELECT 1").readAll()).containsExactly(List.of(1));
    }
  }

  @Test
  void aResultClosesOnAnInterruptedThread() throws Exception {
    try (MangonelClient client = cluster.connect(directory)) {
      QueryResult result = client.execute(LARGE);
      assertThat(result.next()).isTrue();
      Call closer =
          Call.of(() -> {
            Thread.currentThread().interrupt();
            result.close();
          });
      assertThat(closer.end()).isEqualTo(new Call.End(null, true));
    }
  }

  @Test
  void aClosedClientFreesItsRowsAndGivesNoMore() {
    MangonelClient client = cluster.connect(directory);
    QueryResult result = client.execute(LARGE);
    assertThat(result.next()).isTrue();
    var memory = result.batch().getVector(0).getAllocator();
    client.close();
    assertThat(memory.getAllocatedMemory()).isZero();
    assertAbandoned(catchThrowable(result::next), "the client is closed");
    result.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {LARGE, "FROM range(2)"})
  void aBatchOutlivesACloseByAnotherThread(String query) throws Exception {
    MangonelClient client = cluster.connect(directory);
    try (QueryResult result = client.execute(query)) {
      assertThat(result.next()).isTrue();
      assertThat(Call.of(client::close).end().failure).isNull();
      assertThat(result.batch().getVector(0).getObject(1)).isEqualTo(1L);
      assertAbandoned(catchThrowable(result::next), "the client is closed");
    }
  }

  @Test
  void closingAClientEndsTheWaitOfItsReader() throws Exception {
    MangonelClient client = cluster.connect(directory);
    try (QueryResult result = client.execute(ENDLESS)) {
      Call reader = Call.of(result::next).waiting();
      client.close();
      assertAbandoned(reader.end().failure, "the client is closed");
    }
  }

  @Test
  void aClosedClientLeavesNoSessionUnlessAWriteMayNeedIt() {
    MangonelClient client = cluster.connect(directory);
    List<String> others = sessions();
    client.execute("CREATE TEMP VIEW own AS SELECT 7").close();
    client.execute("COPY own TO 'read.csv'").readAll();
    assertThat(sessions()).isNotEqualTo(others);
    client.close();
    assertThat(sessions()).isEqualTo(others);

    assertThat(client.execute("FROM own").readAll()).containsExactly(List.of(7));
    client.execute("COPY own TO 'unread.csv'").leave();
    client.close();
    assertThat(sessions()).isNotEqualTo(others);
  }

  private List<String> sessions() {
    return cluster.store().scanKeys(Keyspace.SESSIONS, "", "", 100);
  }
}
