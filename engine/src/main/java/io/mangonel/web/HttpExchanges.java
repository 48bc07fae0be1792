package io.mangonel.web;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.mangonel.tls.ChangingSslContext;
import io.mangonel.tls.NodeTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Answers on the wire, and the bounds of the JDK's server. */
final class HttpExchanges {
  private static final String SETTING = "sun.net.httpserver.";

  private HttpExchanges() {}

  /** To be called before the first server of the process is made: it reads these once. */
  static void limit() {
    System.setProperty(SETTING + "maxReqTime", String.valueOf(WebLimits.REQUEST_S));
    System.setProperty(SETTING + "maxRspTime", String.valueOf(WebLimits.DOWNLOAD_S));
    System.setProperty(
        SETTING + "maxIdleConnections", String.valueOf(WebLimits.IDLE_CONNECTIONS_MAX));
    System.setProperty(SETTING + "drainAmount", String.valueOf(WebLimits.UNREAD_BYTES_MAX));
    // Else each answer waits for the client's delayed acknowledgement.
    System.setProperty(SETTING + "nodelay", "true");
  }

  /** Binds a server, which speaks HTTPS unless {@code tls} is null. */
  static HttpServer bind(String host, int port, @Nullable NodeTls tls) throws IOException {
    limit();
    var address = new InetSocketAddress(host, port);
    if (tls == null) {
      return HttpServer.create(address, WebLimits.BACKLOG);
    }
    HttpsServer server = HttpsServer.create(address, WebLimits.BACKLOG);
    server.setHttpsConfigurator(
        new HttpsConfigurator(new ChangingSslContext(tls)) {
          @Override
          public void configure(HttpsParameters connection) {
            var parameters = new SSLParameters();
            parameters.setWantClientAuth(true);
            connection.setSSLParameters(parameters);
          }
        });
    return server;
  }

  /** Sets the headers that every answer has. */
  static void describe(HttpExchange exchange, String contentType) {
    var headers = exchange.getResponseHeaders();
    // Our client reads it to say that it was given the wrong port.
    headers.set("Server", "mangonel");
    headers.set("Content-Type", contentType);
    headers.set("X-Content-Type-Options", "nosniff");
    headers.set("Referrer-Policy", "no-referrer");
  }

  /** Something that blocks while the client does not read. */
  interface Write {
    void run() throws IOException;
  }

  /** Ends a write to a client that has stopped reading: the interrupt closes its connection. */
  static void inTime(Write write) throws IOException {
    Thread writer = Thread.currentThread();
    var written = new CompletableFuture<Boolean>();
    var _ =
        written
            .completeOnTimeout(false, WebLimits.RESPONSE_S, TimeUnit.SECONDS)
            .thenAccept(done -> {
              if (!done) {
                writer.interrupt();
              }
            });
    try {
      write.run();
    } finally {
      written.complete(true);
    }
  }

  static void send(HttpExchange exchange, HttpReply reply) throws IOException {
    inTime(() -> write(exchange, reply));
  }

  private static void write(HttpExchange exchange, HttpReply reply) throws IOException {
    byte[] body = reply.body().toByteArray();
    var headers = exchange.getResponseHeaders();
    describe(exchange, reply.contentType());
    // Kept, but asked for each time: an unchanged answer costs no body.
    if (!headers.containsKey("Cache-Control")) {
      headers.set("Cache-Control", "no-cache");
    }
    reply.headers().forEach(headers::set);
    int status = reply.status();
    if (status == HttpReply.OK) {
      String tag = reply.headers().getOrDefault("ETag", StaticFiles.tag(body));
      headers.set("ETag", tag);
      if (isCached(exchange, tag)) {
        status = HttpReply.NOT_MODIFIED;
      }
    }
    boolean bodiless =
        exchange.getRequestMethod().equals("HEAD")
            || status == HttpReply.NOT_MODIFIED
            || body.length == 0;
    exchange.sendResponseHeaders(status, bodiless ? -1 : body.length);
    // The JDK keeps a buffer of twice the largest write for as long as the connection.
    for (int at = 0; !bodiless && at < body.length; at += WebLimits.SEND_BYTES) {
      exchange.getResponseBody().write(body, at, Math.min(WebLimits.SEND_BYTES, body.length - at));
    }
  }

  /**
   * If-None-Match is a list that is compared weakly (RFC 9110, 13.1.2): proxies that compress add
   * W/.
   */
  private static boolean isCached(HttpExchange exchange, String tag) {
    return List.of("GET", "HEAD").contains(exchange.getRequestMethod())
        && exchange.getRequestHeaders().getOrDefault("If-None-Match", List.of()).stream()
            .flatMap(header -> Stream.of(header.split(",", -1)))
            .map(String::strip)
            .anyMatch(List.of(tag, "W/" + tag, "*")::contains);
  }
}
