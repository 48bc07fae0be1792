package io.mangonel.web;

import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mangonel.identity.Identity;
import io.mangonel.login.Logins;
import io.mangonel.scheduler.query.QueryService;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP side of a scheduler: the page, the REST interface, {@code /healthz} (the process
 * answers), {@code /readyz} (work can be done), {@code /metrics}.
 */
public final class WebServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WebServer.class);
  private static final int ID_CHARACTERS = 8;
  private static final HttpReply BUSY =
      HttpReply.error(HttpReply.UNAVAILABLE, "too many requests; try again");

  private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
  private final SharedPlaces room =
      new SharedPlaces(WebLimits.REQUESTS_MAX, WebLimits.REQUESTS_OF_ONE_MAX);
  private final SharedPlaces entrance =
      new SharedPlaces(WebLimits.REQUESTS_MAX, WebLimits.REQUESTS_OF_ONE_MAX);
  private final Semaphore sending = new Semaphore(WebLimits.SENDING_BYTES_MAX);
  private final HttpServer server;
  private final QueryService queries;
  private final StatementApi statements;
  private final Downloads downloads;
  private final RestApi rest;
  private final RequestGuard guard;
  private final WebLogin login;
  private final StaticFiles files = new StaticFiles();

  private WebServer(
      HttpServer server,
      String bind,
      QueryService queries,
      Path directory,
      List<Path> dataDirectories) {
    this.server = server;
    this.queries = queries;
    this.statements = new StatementApi(queries, directory);
    this.rest =
        new RestApi(queries, statements, new EditorApi(queries, directory, dataDirectories));
    this.downloads = new Downloads(queries);
    this.guard = new RequestGuard(bind);
    this.login = new WebLogin(queries.logins().orElse(null));
  }

  /**
   * Listens.
   *
   * @param port 0 for a free one
   * @param directory what relative paths of a statement are relative to
   * @param dataDirectories where the editor may list files
   * @throws IOException when it cannot; {@link java.net.BindException} when the port is in use
   */
  public static WebServer start(
      String bind, int port, QueryService queries, Path directory, List<Path> dataDirectories)
      throws IOException {
    HttpServer server =
        HttpExchanges.bind(bind, port, queries.logins().map(Logins::tls).orElse(null));
    WebServer web = new WebServer(server, bind, queries, directory, dataDirectories);
    server.setExecutor(web.calls);
    server.createContext("/", web::handle);
    server.start();
    return web;
  }

  /** Listens for a scheduler that has one data directory. */
  public static WebServer start(String bind, int port, QueryService queries, Path directory)
      throws IOException {
    return start(bind, port, queries, directory, List.of(directory));
  }

  public int port() {
    return server.getAddress().getPort();
  }

  /** After an exception the server cuts the connection, so the client sees an unfinished body. */
  private void handle(HttpExchange exchange) throws IOException {
    switch (reply(exchange)) {
      case HttpReply reply -> send(exchange, reply);
      case HttpOutcome.Download download -> downloads.send(exchange, download);
    }
    HttpExchanges.inTime(exchange::close);
  }

  /**
   * Only the answer to a GET may be refused, because another request may have changed something.
   */
  private void send(HttpExchange exchange, HttpReply reply) throws IOException {
    int bytes = reply.body().length();
    boolean counts = bytes > WebLimits.SEND_BYTES && exchange.getRequestMethod().equals("GET");
    int permits = counts ? Math.min(bytes, WebLimits.SENDING_BYTES_MAX) : 0;
    if (!sending.tryAcquire(permits)) {
      HttpExchanges.send(exchange, BUSY);
      return;
    }
    try {
      HttpExchanges.send(exchange, reply);
    } finally {
      sending.release(permits);
    }
  }

  /** Work that may answer a request. */
  @FunctionalInterface
  private interface Step {
    Optional<? extends HttpOutcome> run() throws IOException;
  }

  private static Optional<HttpOutcome> within(SharedPlaces places, String holder, Step step)
      throws IOException {
    if (!places.take(holder)) {
      return Optional.of(BUSY);
    }
    try {
      return step.run().map(HttpOutcome.class::cast);
    } finally {
      places.release(holder);
    }
  }

  /** Clients that are not known yet have places of their own, which are shared out by address. */
  private Optional<HttpOutcome> atEntrance(HttpQuestion question, Step step) throws IOException {
    return within(
        entrance,
        question.isEncrypted() ? question.origin().address() : Identity.ANONYMOUS.name(),
        step);
  }

  private HttpOutcome reply(HttpExchange exchange) {
    HttpQuestion question;
    try {
      question = new HttpQuestion(exchange);
    } catch (IllegalArgumentException e) {
      return HttpReply.error(HttpReply.BAD_REQUEST, "the address is malformed: " + e.getMessage());
    }
    try {
      return route(question);
    } catch (IOException | RuntimeException e) {
      String id = UUID.randomUUID().toString().substring(0, ID_CHARACTERS);
      LOG.error("internal error {}", id, e);
      return HttpReply.error(
          HttpReply.INTERNAL, "internal error " + id + ": the scheduler's log has the details");
    }
  }

  private HttpOutcome route(HttpQuestion question) throws IOException {
    if (question.reads()) {
      // For machines, which may know this scheduler by any name.
      switch (question.path()) {
        case "/healthz" -> {
          return HttpReply.text(HttpReply.OK, "ok\n");
        }
        case "/readyz" -> {
          return rest.ready()
              ? HttpReply.text(HttpReply.OK, "ready\n")
              : HttpReply.text(HttpReply.UNAVAILABLE, "no executor is alive\n");
        }
        case "/metrics" -> {
          return metrics(question);
        }
        default -> {}
      }
    }
    var refused = guard.refusal(question);
    if (refused.isPresent()) {
      return refused.get();
    }

    var file = files.find(question.path());
    if (file.isPresent()) {
      return question.reads() ? file.get() : HttpReply.notAllowed(question.method(), "GET");
    }
    if (Set.of("/api/login", "/api/logout").contains(question.path())) {
      if (!question.method().equals("POST")) {
        return HttpReply.notAllowed(question.method(), "POST");
      }
      return question.path().equals("/api/login")
          ? atEntrance(question, () -> Optional.of(login.logIn(question))).orElseThrow()
          : WebLogin.logOut(question);
    }
    var unknown = atEntrance(question, () -> login.admit(question));
    if (unknown.isPresent()) {
      return unknown.get();
    }
    return within(room, question.identity().name(), () -> rest.answer(question))
        .orElseGet(
            () -> HttpReply.error(HttpReply.NOT_FOUND, "there is nothing at " + question.path()));
  }

  /**
   * Any certificate of our authority will do, so that monitoring goes on while the store with the
   * users is down.
   */
  private HttpOutcome metrics(HttpQuestion question) throws IOException {
    boolean certified =
        queries
            .logins()
            .flatMap(logins -> logins.tls().current().peerName(question.connection()))
            .isPresent();
    Optional<HttpOutcome> refusal =
        certified ? Optional.empty() : atEntrance(question, () -> login.admit(question));
    return refusal.orElseGet(
        () -> HttpReply.of(HttpReply.OK, HttpReply.METRICS_TYPE, queries.metrics()));
  }

  @Override
  public void close() {
    server.stop(WebLimits.STOP_WAIT_S);
    // Their connections are closed, but a download may still wait for its executor or store.
    calls.shutdownNow();
    if (!Uninterruptibles.awaitTerminationUninterruptibly(
        calls, Duration.ofMillis(WebLimits.CLOSE_MAX_MS))) {
      LOG.warn(
          "calls go on after {} ms; their memory goes with the process", WebLimits.CLOSE_MAX_MS);
      return;
    }
    statements.close();
    downloads.close();
  }
}
