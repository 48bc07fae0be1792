package io.mangonel.web;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsExchange;
import io.mangonel.tls.NodeTls;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP side of a process without a page: {@code /healthz}, {@code /readyz}, {@code /metrics}.
 */
public final class ProbeServer implements AutoCloseable {
  private final ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor();
  private final HttpServer server;
  private final BooleanSupplier ready;
  private final Supplier<String> metrics;
  private final @Nullable NodeTls tls;

  private ProbeServer(
      HttpServer server, BooleanSupplier ready, Supplier<String> metrics, @Nullable NodeTls tls) {
    this.tls = tls;
    this.server = server;
    this.ready = ready;
    this.metrics = metrics;
  }

  /**
   * Listens.
   *
   * @param port 0 for a free one
   * @param ready whether work can be done
   * @param metrics in Prometheus' text format
   * @throws IOException when it cannot; {@link java.net.BindException} when the port is in use
   */
  public static ProbeServer start(
      String bind, int port, BooleanSupplier ready, Supplier<String> metrics) throws IOException {
    return start(bind, port, ready, metrics, null);
  }

  /** Listens with TLS unless {@code tls} is null. The metrics then need a client certificate. */
  public static ProbeServer start(
      String bind, int port, BooleanSupplier ready, Supplier<String> metrics, @Nullable NodeTls tls)
      throws IOException {
    HttpServer server = HttpExchanges.bind(bind, port, tls);
    var web = new ProbeServer(server, ready, metrics, tls);
    server.setExecutor(web.calls);
    server.createContext("/", web::handle);
    server.start();
    return web;
  }

  public int port() {
    return server.getAddress().getPort();
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      HttpExchanges.send(
          exchange,
          switch (exchange.getRequestURI().getPath()) {
            case "/healthz" -> HttpReply.text(HttpReply.OK, "ok\n");
            case "/readyz" ->
                ready.getAsBoolean()
                    ? HttpReply.text(HttpReply.OK, "ready\n")
                    : HttpReply.text(HttpReply.UNAVAILABLE, "no scheduler has accepted it\n");
            case "/metrics" ->
                tls == null
                        || tls.current()
                            .peerName(((HttpsExchange) exchange).getSSLSession())
                            .isPresent()
                    ? HttpReply.of(HttpReply.OK, HttpReply.METRICS_TYPE, metrics.get())
                    : HttpReply.text(
                        HttpReply.FORBIDDEN, "the metrics need a client certificate\n");
            default -> HttpReply.text(HttpReply.NOT_FOUND, "/healthz, /readyz or /metrics\n");
          });
    }
  }

  @Override
  public void close() {
    server.stop(0);
    calls.close();
  }
}
