package io.mangonel.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mangonel.objectstore.StoreSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Serves a directory on loopback with the two requests of S3 that reading needs, so that the
 * rehearsal covers the client.
 */
final class RehearsalBucket implements AutoCloseable {
  static final String URL = "s3://rehearsal";

  private final Path directory;
  private final List<Path> files;
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);

  RehearsalBucket(Path directory) throws IOException {
    this.directory = directory;
    try (Stream<Path> all = Files.walk(directory)) {
      files = all.filter(Files::isRegularFile).sorted().toList();
    }
    server.createContext("/", this::answer);
    server.start();
  }

  StoreSettings settings() {
    return new StoreSettings(
        List.of(URL),
        "http://127.0.0.1:" + server.getAddress().getPort(),
        "us-east-1",
        true,
        null,
        new StoreSettings.AccessKeys("rehearsal", "rehearsal"),
        StoreSettings.Patience.DEFAULTS);
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      for (Path file : files) {
        if (exchange.getRequestURI().getPath().endsWith("/" + directory.relativize(file))) {
          sendRange(exchange, Files.readAllBytes(file));
          return;
        }
      }
      String prefix = exchange.getRequestURI().getQuery().replaceFirst(".*prefix=([^&]*).*", "$1");
      var list = new StringBuilder("<ListBucketResult><IsTruncated>false</IsTruncated>");
      for (Path file : files) {
        if (directory.relativize(file).toString().startsWith(prefix)) {
          list.append(
              "<Contents><Key>%s</Key><Size>%s</Size><ETag>1</ETag></Contents>"
                  .formatted(directory.relativize(file), Files.size(file)));
        }
      }
      exchange.sendResponseHeaders(200, 0);
      exchange
          .getResponseBody()
          .write((list + "</ListBucketResult>").getBytes(StandardCharsets.UTF_8));
    }
  }

  private static void sendRange(HttpExchange exchange, byte[] bytes) throws IOException {
    String[] range =
        String.valueOf(exchange.getRequestHeaders().getFirst("Range")).split("[=-]", -1);
    int first = Integer.parseInt(range[1]);
    int last = Integer.parseInt(range[2]);
    exchange
        .getResponseHeaders()
        .set("Content-Range", "bytes " + first + "-" + last + "/" + bytes.length);
    exchange.sendResponseHeaders(206, last + 1L - first);
    exchange.getResponseBody().write(bytes, first, last + 1 - first);
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
