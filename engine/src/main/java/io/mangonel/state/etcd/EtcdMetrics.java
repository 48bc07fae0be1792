package io.mangonel.state.etcd;

import io.mangonel.state.StateException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a member of etcd says of itself under {@code /metrics}. Up to 3.5 its quota is nowhere else,
 * and some versions tell the rest to no user but root. Where HTTP has a port of its own ({@code
 * --listen-client-http-urls}) there is nothing.
 */
final class EtcdMetrics implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdMetrics.class);
  private static final String FILE = "etcd_mvcc_db_total_size_in_bytes";
  private static final String USED = "etcd_mvcc_db_total_size_in_use_in_bytes";
  private static final String QUOTA = "etcd_server_quota_backend_bytes";
  private static final String LEADER = "etcd_server_is_leader";
  private static final List<String> NAMES = List.of(FILE, USED, QUOTA, LEADER);
  private static final int OK = 200;

  private final EtcdAccess access;
  private volatile HttpClient http;
  private boolean closed;

  /**
   * @param quotaBytes negative for none
   */
  record Sizes(long fileBytes, long usedBytes, long quotaBytes, boolean leader) {}

  EtcdMetrics(EtcdAccess access) {
    this.access = access;
    this.http = client(access);
  }

  private static HttpClient client(EtcdAccess access) {
    HttpClient.Builder builder =
        HttpClient.newBuilder().connectTimeout(Duration.ofMillis(EtcdLimits.STATUS_MS));
    EtcdCalls.tls(access).ifPresent(builder::sslContext);
    return builder.build();
  }

  /** Reads the TLS files again, because the certificate that the client shows may have expired. */
  private synchronized void reconnect() {
    HttpClient old = http;
    if (!closed && access.encrypted()) {
      try {
        http = client(access);
        old.shutdown();
      } catch (StateException beingReplaced) {
        LOG.debug("the client for etcd's metrics stays: {}", beingReplaced.getMessage());
      }
    }
  }

  Optional<Sizes> of(URI endpoint) {
    HttpRequest request =
        HttpRequest.newBuilder(endpoint.resolve("/metrics"))
            .timeout(Duration.ofMillis(EtcdLimits.STATUS_MS))
            .build();
    try {
      HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
      Map<String, Long> values = values(answer.body());
      if (answer.statusCode() == OK && values.keySet().containsAll(NAMES)) {
        return Optional.of(
            new Sizes(
                values.getOrDefault(FILE, 0L),
                values.getOrDefault(USED, 0L),
                values.getOrDefault(QUOTA, 0L),
                values.getOrDefault(LEADER, 0L) == 1));
      }
      LOG.debug("{} answers {} without what is looked for", request.uri(), answer.statusCode());
    } catch (IOException e) {
      LOG.debug("{} does not answer: {}", request.uri(), e.toString());
      reconnect();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return Optional.empty();
  }

  /** Lines {@code name value}; what has labels is not looked for. */
  private static Map<String, Long> values(String body) {
    Map<String, Long> values = new HashMap<>();
    body.lines()
        .map(line -> line.split(" ", -1))
        .filter(words -> words.length == 2 && NAMES.contains(words[0]))
        .forEach(words -> values.put(words[0], (long) Double.parseDouble(words[1])));
    return values;
  }

  @Override
  public synchronized void close() {
    closed = true;
    http.shutdownNow();
  }
}
