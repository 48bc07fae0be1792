package io.mangonel.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.executor.ExecutorConfig;
import io.mangonel.executor.ExecutorServer;
import io.mangonel.flightsql.FlightSqlService;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.scheduler.SchedulerServer;
import io.mangonel.web.WebServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A scheduler that is gone with a job that it has told of and not stored: to the next scheduler it
 * is as if it had never been. Each scheduler here has a store of its own.
 */
class NeverStoredTest {
  private static final long REGISTRATION_MAX_MS = 30_000;

  @TempDir private static Path directory;

  /** A scheduler with its executor and its store. */
  private static final class Alone implements AutoCloseable {
    private final WebServer page;
    private final List<FlightSqlService> services = new ArrayList<>();
    private final SchedulerServer scheduler;
    private final ExecutorServer executor;

    Alone(String name) throws IOException {
      scheduler =
          SchedulerServer.start(
              SchedulerConfig.local("memory", List.of(directory)),
              queries -> {
                services.add(new FlightSqlService(queries, directory));
                return List.of(services.getFirst().service());
              });
      executor =
          ExecutorServer.start(
              new ExecutorConfig(
                  "127.0.0.1",
                  0,
                  List.of("127.0.0.1:" + scheduler.port()),
                  directory.resolve(name),
                  2,
                  2,
                  512L << 20,
                  false,
                  List.of(directory)));
      assertThat(executor.awaitRegistered(REGISTRATION_MAX_MS)).isTrue();
      page = WebServer.start("127.0.0.1", 0, scheduler.queries(), directory);
    }

    HttpRequest.Builder request(String path) {
      return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + page.port() + path));
    }

    String address() {
      return "127.0.0.1:" + scheduler.port();
    }

    @Override
    public void close() {
      page.close();
      scheduler.close();
      executor.close();
      services.forEach(FlightSqlService::close);
    }
  }

  @Test
  void aSmallReadWhoseJobIsNowhereIsSentAgain() throws IOException {
    try (Alone next = new Alone("small-next")) {
      Alone first = new Alone("small-first");
      try (MangonelClient client = MangonelClient.connect(first.address() + "," + next.address())) {
        // The answer is too large to come with the flight info.
        try (QueryResult result = client.execute("SELECT 41 + 1 AS x FROM range(20000)")) {
          String before = result.jobId();
          first.close();
          assertThat(result.readAll()).hasSize(20_000).containsOnly(List.of(42));
          assertThat(result.jobId()).isNotEmpty().isNotEqualTo(before);
        }
      }
    }
  }

  @Test
  void overRestASmallReadWhoseJobIsNowhereIsToBeSentAgain() throws Exception {
    try (Alone next = new Alone("rest-next");
        HttpClient http = HttpClient.newHttpClient()) {
      String told;
      try (Alone first = new Alone("rest-first")) {
        told =
            http.send(
                    first
                        .request("/api/statements")
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString("{\"sql\": \"SELECT 41 + 1 AS x\"}"))
                        .build(),
                    BodyHandlers.ofString())
                .body();
      }
      String job = told.replaceAll(".*\"job\":\"([^\"]+)\".*", "$1");
      var answer =
          http.send(next.request("/api/jobs/" + job + "/result").build(), BodyHandlers.ofString());
      assertThat(answer.statusCode()).as(answer.body()).isEqualTo(503);
      assertThat(answer.body())
          .contains("there is no job " + job, "send the statement again", "\"retryable\":true")
          .as("the next scheduler cannot tell the two causes apart")
          .contains("its retention is over, or its scheduler stopped before storing it");
    }
  }

  /** It was told of when it was stored: somebody else has forgotten it, and it has written. */
  @Test
  void aWriteWhoseJobIsNowhereIsNot() throws IOException {
    Path written = directory.resolve("written.parquet");
    try (Alone next = new Alone("write-next")) {
      Alone first = new Alone("write-first");
      try (MangonelClient client = MangonelClient.connect(first.address() + "," + next.address());
          QueryResult result =
              client.execute("COPY (SELECT 1 AS x) TO '" + written + "' (FORMAT parquet)")) {
        first.close();
        Files.deleteIfExists(written);
        assertThatThrownBy(result::next)
            .isInstanceOfSatisfying(
                ClientException.class,
                e -> assertThat(e.kind()).isEqualTo(ClientException.Kind.FAILED))
            .hasMessageContaining("there is no job " + result.jobId());
      }
      assertThat(written).doesNotExist();
    }
  }
}
