package io.mangonel.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mangonel.process.ProcessCluster.Setup;
import io.mangonel.web.Browser;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The page's editor behind a proxy that loses or delays the scheduler's answers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PageBehindProxyTest {
  private static final int CONTROL = 2;
  private static final int PASS = 0;

  @TempDir static Path directory;
  private final HttpClient http = HttpClient.newHttpClient();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  /** The status that replaces the next answer for an address, by a part of that address. */
  private final Map<String, CompletableFuture<Integer>> faults = new ConcurrentHashMap<>();

  private ProcessCluster cluster;
  private HttpServer proxy;
  private Browser page;

  @BeforeAll
  void start() throws IOException {
    page = Browser.start(directory.resolve("profile"));
    Path data = Files.createDirectories(directory.resolve("data"));
    cluster =
        new ProcessCluster(directory.resolve("cluster"), data, new Setup(1, 1, "push", List.of()));
    proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    proxy.setExecutor(threads);
    proxy.createContext("/", this::forward);
    proxy.start();
  }

  private void forward(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().toString();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + cluster.httpPort() + path))
            .header("Content-Type", "application/json")
            .method(
                exchange.getRequestMethod(),
                BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()))
            .build();
    try (exchange) {
      HttpResponse<byte[]> answer = http.sendAsync(request, BodyHandlers.ofByteArray()).join();
      int fault =
          faults.keySet().stream()
              .filter(path::contains)
              .findAny()
              .map(faults::remove)
              .map(CompletableFuture::join)
              .orElse(PASS);
      byte[] body =
          fault == PASS ? answer.body() : "{\"error\": \"away\"}".getBytes(StandardCharsets.UTF_8);
      exchange.getResponseHeaders().put("Content-Type", answer.headers().allValues("Content-Type"));
      exchange.sendResponseHeaders(fault == PASS ? answer.statusCode() : fault, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @AfterAll
  void stop() {
    if (proxy != null) {
      proxy.stop(0);
    }
    threads.shutdownNow();
    http.shutdownNow();
    Stream.of(page).filter(Objects::nonNull).forEach(Browser::close);
    Stream.of(cluster).filter(Objects::nonNull).forEach(ProcessCluster::close);
  }

  @BeforeEach
  void openTheEditor() {
    page.open("about:blank");
    page.open("http://127.0.0.1:" + proxy.getAddress().getPort() + "/#/sql");
    page.awaitVisible("#sql");
  }

  @AfterEach
  void everyFaultHappened() {
    assertThat(faults).isEmpty();
    assertThat(page.complaints()).isEmpty();
  }

  private void run(String sql) {
    page.click("#sql");
    page.evaluate("document.getElementById('sql').select()");
    page.type(sql);
    page.press("Enter", CONTROL);
  }

  private void append(String target) {
    run("COPY (FROM range(7)) TO '" + target + "/' (FORMAT parquet, APPEND)");
  }

  private void assertRows(String target, int rows) {
    run("SELECT 'rows: ' || count(*) AS n FROM '" + target + "/*.parquet'");
    page.awaitText(".grid", "rows: ");
    assertThat(page.text(".grid td:last-child")).isEqualTo("rows: " + rows);
  }

  @ParameterizedTest
  @CsvSource({"statements, 502", "statements, 504", "result, 502"})
  void aWriteWhoseAnswerIsLostCompletesOnce(String route, int status) {
    faults.put("/" + route, CompletableFuture.completedFuture(status));
    append(route + status);
    page.awaitVisible(".run-line .completed");
    assertRows(route + status, 7);
  }

  @Test
  void aWriteThatThePageGaveUpIsFoundByTheNextRun() {
    faults.put("/statements", CompletableFuture.completedFuture(503));
    append("again");
    page.awaitText(".error", "Run finds it again");
    openTheEditor();
    run("SELECT 'between'");
    page.awaitText(".grid", "between");
    append("again");
    page.awaitText(".hint", "this is its answer");
    assertRows("again", 7);

    append("again");
    page.awaitText(".grid", "Count");
    assertRows("again", 14);
  }

  @Test
  void aCompletedWriteWhoseCountCannotBeReadSaysSo() {
    var fault = new CompletableFuture<Integer>();
    faults.put("/result", fault);
    append("counted");
    await().until(faults::isEmpty);
    page.awaitVisible(".run-line a");
    page.awaitTrue(
        "the job has completed",
        "fetch('api/' + document.querySelector('.run-line a').hash.slice(2))"
            + ".then((answer) => answer.json()).then((job) => job.state === 'COMPLETED')");
    fault.complete(503);
    page.awaitText(".error", "The statement has completed");
  }

  @Test
  void aHeldKeyRunsNothingAgain() {
    append("held");
    page.awaitVisible(".run-line .completed");
    page.press("Enter", CONTROL, true);
    page.awaitVisible(".run-line .completed");
    assertRows("held", 7);
  }

  @Test
  void aPageThatCannotBeReadLeavesTheShownOne() {
    run("FROM range(500)");
    page.awaitText(".pager", "Rows 1 to 200");
    faults.put("offset=200", CompletableFuture.completedFuture(503));
    page.click(".pager > button:last-child");
    page.awaitText(".pager", "away");
    assertThat(page.count(".run-line .completed")).isOne();

    page.click(".pager > button:last-child");
    page.awaitText(".pager", "Rows 201 to 400");
    assertThat(page.text(".pager")).doesNotContain("away");
  }

  @Test
  void aLatePageOfAnEarlierStatementIsNotShown() {
    run("FROM range(500)");
    page.awaitText(".pager", "Rows 1 to 200");
    var late = new CompletableFuture<Integer>();
    faults.put("offset=200", late);
    page.click(".pager > button:last-child");
    await().until(faults::isEmpty);
    run("SELECT 'later' AS answer");
    page.awaitText(".grid", "later");

    late.complete(PASS);
    page.awaitTrue(
        "the late request has ended",
        "performance.getEntriesByType('resource').some((one) => one.name.includes('offset=200'))");
    page.evaluate("fetch('api/cluster').then((answer) => answer.json())");
    assertThat(page.text(".grid")).contains("later");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET s3_secret_access_key = 'hush'",
        "SET VARIABLE my_token = 'hush'",
        "FROM 'https://ada:hush@127.0.0.1:1/a.parquet'",
        "FROM 'https://127.0.0.1:1/a.parquet?sig=hush'",
        "FROM 's3://b/a.parquet?s3_session_token=hush'",
        "ATTACH 'postgres://ada:hush@127.0.0.1:1/db'"
      })
  void theBrowserStoresNoSecret(String sql) {
    run(sql);
    page.awaitVisible(".run-line .failed, .run-line .completed");
    assertThat(page.evaluate("JSON.stringify([localStorage, sessionStorage])").asText())
        .doesNotContain("hush");
  }

  @Test
  void theLinkToTheContentLeavesThePage() {
    page.evaluate("document.querySelector('.skip').click()");
    assertThat(page.evaluate("location.hash + ' ' + document.activeElement.id").asText())
        .isEqualTo("#/sql main");
  }
}
