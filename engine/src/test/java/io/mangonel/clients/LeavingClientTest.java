package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.mangonel.core.cancel.AbsentClients;
import io.mangonel.scheduler.query.JobState;
import io.mangonel.scheduler.query.JobSummary;
import io.mangonel.wire.ClientHeaders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.arrow.flight.CallHeaders;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.CancelFlightInfoRequest;
import org.apache.arrow.flight.CancelStatus;
import org.apache.arrow.flight.FlightCallHeaders;
import org.apache.arrow.flight.FlightGrpcUtils;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.HeaderCallOption;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.flight.impl.Flight;
import org.apache.arrow.flight.impl.FlightServiceGrpc;
import org.apache.arrow.flight.sql.FlightSqlClient;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementQuery;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of a job whose clients end their calls, or lose their connections. */
@SuppressWarnings({"NullAway.Init", "try"}) // Set before all tests; streams close without a wait.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LeavingClientTest {
  /** Ends before the time that a client with a key is given. */
  private static final Duration SOON = Duration.ofMillis(AbsentClients.RETURN_MS).minusSeconds(1);

  /** Less than a client with a key has to come back. */
  private static final Duration STAYS = Duration.ofMillis(AbsentClients.RETURN_MS / 2);

  private static final Duration GONE = Duration.ofMillis(AbsentClients.RETURN_MS).plusSeconds(30);

  @TempDir static Path directory;

  private ClientCluster cluster;
  private BufferAllocator allocator;
  private final ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor();

  @BeforeAll
  void start() throws Exception {
    cluster = new ClientCluster(directory);
    allocator = new RootAllocator();
  }

  @AfterAll
  void stop() {
    readers.shutdownNow();
    readers.close();
    allocator.close();
    cluster.close();
  }

  /** Never ends by itself; the name tells its job from others. */
  private static String endless(String name) {
    return "SELECT count(*) AS %s FROM range(10000000) a, range(10000000) b WHERE a.range < b.range"
        .formatted(name);
  }

  /** A client whose process may end at any time. */
  private final class Client implements AutoCloseable {
    final ManagedChannel channel;
    final FlightSqlClient sql;

    Client(int scheduler) {
      channel =
          NettyChannelBuilder.forAddress("127.0.0.1", cluster.port(scheduler))
              .usePlaintext()
              .build();
      sql = new FlightSqlClient(FlightGrpcUtils.createFlightClient(allocator, channel));
    }

    @Override
    public void close() throws Exception {
      channel.shutdownNow();
      sql.close();
    }
  }

  private FlightStream read(Client client, FlightInfo info) {
    FlightStream stream = client.sql.getStream(ticket(info));
    readers.execute(() -> {
      try {
        stream.next();
      } catch (RuntimeException ended) {
        // By its own client, or with its job.
      }
    });
    // Calls of one connection arrive in order, so the scheduler has the stream after this one.
    var _ = client.sql.getTableTypes();
    return stream;
  }

  private static Ticket ticket(FlightInfo info) {
    return info.getEndpoints().getFirst().getTicket();
  }

  private JobSummary job(String sql) {
    return cluster.jobs().stream().filter(job -> job.sql().equals(sql)).findFirst().orElseThrow();
  }

  private void awaitRunning(String sql) {
    await().atMost(GONE).until(() -> cluster.runningTasks() > 0 && job(sql).isOpen());
  }

  private void awaitCancelled(String sql, Duration within) {
    await()
        .atMost(within)
        .untilAsserted(() -> assertThat(job(sql).state()).isEqualTo(JobState.CANCELLED));
    assertThat(job(sql).error()).contains("its client");
  }

  private void assertStays(String sql) {
    await().during(STAYS).atMost(GONE).until(() -> job(sql).isOpen());
  }

  @Test
  void theJobEndsWithTheLastCallThatWaitsForIt() throws Exception {
    String sql = endless("read_twice");
    try (Client one = new Client(0);
        Client other = new Client(1)) {
      FlightInfo info = one.sql.execute(sql);
      FlightStream here = read(one, info);
      FlightStream there = read(other, info);
      awaitRunning(sql);
      here.cancel("enough", Status.CANCELLED.asException());
      assertStays(sql);
      there.cancel("enough", Status.CANCELLED.asException());
      awaitCancelled(sql, SOON);
    }
  }

  @Test
  void theJobEndsWithTheConnection() throws Exception {
    String sql = endless("connection_lost");
    try (Client client = new Client(0)) {
      read(client, client.sql.execute(sql));
      awaitRunning(sql);
    }
    awaitCancelled(sql, SOON);
  }

  @Test
  void aClientThatMayComeBackHasTimeForIt() throws Exception {
    String unread = endless("unread");
    String resumed = endless("resumed");
    CallHeaders headers = new FlightCallHeaders();
    headers.insert(ClientHeaders.IDEMPOTENCY_KEY, "resumed");
    CallOption key = new HeaderCallOption(headers);
    FlightInfo info;
    try (Client client = new Client(0)) {
      var _ = client.sql.execute(unread);
      info = client.sql.execute(resumed, key);
      read(client, info);
      awaitRunning(resumed);
    }
    try (Client back = new Client(1)) {
      assertThat(job(unread).isOpen()).isTrue();
      read(back, info);
      awaitCancelled(unread, GONE);
      assertStays(resumed);
    }
    awaitCancelled(resumed, GONE);
  }

  @Test
  void whatWritesGoesOn() throws Exception {
    Path target = directory.resolve("written.csv");
    String sql =
        "COPY (SELECT count(*) AS n FROM range(1) WHERE sleep_ms(3000) IS NULL) TO '%s'"
            .formatted(target);
    try (Client client = new Client(0)) {
      readers.execute(() -> {
        try {
          client.sql.executeUpdate(sql);
        } catch (RuntimeException closed) {
          // Its connection ends below.
        }
      });
      await().atMost(GONE).until(() -> cluster.jobs().stream().anyMatch(j -> j.sql().equals(sql)));
    }
    await().atMost(GONE).until(() -> job(sql).state() == JobState.COMPLETED);
    assertThat(Files.readAllLines(target)).isEqualTo(List.of("n", "1"));
  }

  /** It has no ticket before its end. */
  @Test
  void aPolledStatementIsCancelledByItsInfo() throws Exception {
    String sql = endless("polled");
    try (Client client = new Client(0)) {
      Flight.PollInfo poll = poll(client, sql);
      assertThat(poll.hasFlightDescriptor()).isTrue();
      FlightInfo info =
          FlightInfo.deserialize(poll.getInfo().toByteString().asReadOnlyByteBuffer());
      assertThat(cancel(client, info)).isIn(CancelStatus.CANCELLED, CancelStatus.CANCELLING);
      await().atMost(GONE).until(() -> job(sql).state() == JobState.CANCELLED);
      assertThat(cancel(client, info)).as("once more").isEqualTo(CancelStatus.CANCELLED);

      FlightInfo ended = client.sql.execute("SELECT 42 AS ended");
      try (FlightStream rows = client.sql.getStream(ticket(ended))) {
        assertThat(rows.next()).isTrue();
      }
      assertThat(cancel(client, ended)).isEqualTo(CancelStatus.NOT_CANCELLABLE);
    }
  }

  private static CancelStatus cancel(Client client, FlightInfo info) {
    return client.sql.cancelFlightInfo(new CancelFlightInfoRequest(info)).getStatus();
  }

  /** The library's client has no call for it. */
  private static Flight.PollInfo poll(Client client, String sql) {
    byte[] command =
        Any.pack(CommandStatementQuery.newBuilder().setQuery(sql).build()).toByteArray();
    return FlightServiceGrpc.newBlockingStub(client.channel)
        .pollFlightInfo(
            Flight.FlightDescriptor.newBuilder()
                .setType(Flight.FlightDescriptor.DescriptorType.CMD)
                .setCmd(ByteString.copyFrom(command))
                .build());
  }
}
