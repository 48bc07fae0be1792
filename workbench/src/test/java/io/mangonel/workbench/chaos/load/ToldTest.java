package io.mangonel.workbench.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.executor.ExecutorConfig;
import io.mangonel.executor.ExecutorServer;
import io.mangonel.flightsql.FlightSqlService;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.scheduler.SchedulerServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.flight.sql.FlightSqlClient;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The errors that chaos tells apart by their words are those of a real scheduler. */
@SuppressWarnings("try") // Flight's close may throw InterruptedException.
class ToldTest {
  @TempDir Path directory;
  private final BufferAllocator allocator = new RootAllocator();
  private final List<FlightSqlService> services = new ArrayList<>();

  @AfterEach
  void close() {
    services.forEach(FlightSqlService::close);
    allocator.close();
  }

  @Test
  void aMissingJobIsAFindingUnlessItWasASmallRead() throws Exception {
    try (SchedulerServer owner = scheduler();
        SchedulerServer stranger = scheduler();
        ExecutorServer _ = executorOf(owner)) {
      Told.Failed read = fetched(stranger, ticket(owner, "SELECT 42"));
      Told.Failed write = fetched(stranger, ticket(owner, "COPY (SELECT 42) TO 'out.parquet'"));

      assertThat(List.of(read.message(), write.message()))
          .allMatch(text -> text.contains("there is no job"));
      assertThat(read.isFinal()).as(read.message()).isFalse();
      assertThat(write.isFinal()).as(write.message()).isTrue();
    }
  }

  /** Each has a store of its own. */
  private SchedulerServer scheduler() throws IOException {
    return SchedulerServer.start(
        SchedulerConfig.local("memory", List.of(directory)),
        queries -> {
          services.add(new FlightSqlService(queries, directory));
          return List.of(services.getLast().service());
        });
  }

  private ExecutorServer executorOf(SchedulerServer scheduler) throws IOException {
    List<String> address = List.of("127.0.0.1:" + scheduler.port());
    Path work = directory.resolve("work");
    ExecutorServer executor =
        ExecutorServer.start(
            new ExecutorConfig(
                "127.0.0.1", 0, address, work, 1, 1, 512L << 20, false, List.of(directory)));
    assertThat(executor.awaitRegistered(60_000)).isTrue();
    return executor;
  }

  private FlightSqlClient client(SchedulerServer scheduler) {
    Location location = Location.forGrpcInsecure("127.0.0.1", scheduler.port());
    return new FlightSqlClient(FlightClient.builder(allocator, location).build());
  }

  /** Returns the ticket of a job that has ended, so that nothing runs when the servers close. */
  private Ticket ticket(SchedulerServer scheduler, String sql) throws Exception {
    try (FlightSqlClient client = client(scheduler)) {
      Ticket ticket = client.execute(sql).getEndpoints().getFirst().getTicket();
      try (FlightStream rows = client.getStream(ticket)) {
        assertThat(List.of(rows.next(), rows.next())).containsExactly(true, false);
      }
      return ticket;
    }
  }

  private Told.Failed fetched(SchedulerServer scheduler, Ticket ticket) throws Exception {
    try (FlightSqlClient client = client(scheduler);
        FlightStream rows = client.getStream(ticket)) {
      throw new AssertionError("a job of another store has rows: " + rows.next());
    } catch (FlightRuntimeException failed) {
      return new Told.Failed(String.valueOf(failed.getMessage()));
    }
  }
}
