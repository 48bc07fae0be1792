package io.mangonel.planner.iceberg;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.mangonel.web.JdkServers;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.exceptions.NotAuthorizedException;
import org.apache.iceberg.inmemory.InMemoryCatalog;
import org.apache.iceberg.rest.ErrorHandlers;
import org.apache.iceberg.rest.RESTCatalogAdapter;
import org.apache.iceberg.rest.RESTResponse;
import org.apache.iceberg.rest.RESTSerializers;
import org.apache.iceberg.rest.RESTUtil;
import org.apache.iceberg.rest.responses.ConfigResponse;
import org.apache.iceberg.rest.responses.ListNamespacesResponse;
import org.apache.iceberg.rest.responses.ListTablesResponse;
import org.apache.iceberg.rest.responses.LoadTableResponse;

/** A REST catalogue on loopback: iceberg-core's adapter behind logins, with pages of one name. */
public final class TestCatalog implements AutoCloseable {
  /**
   * The bearer tokens that are accepted. The client {@code app} with the secret {@code s&cret} adds
   * one.
   */
  public final Set<String> tokens = ConcurrentHashMap.newKeySet();

  /** The life of a new token; with 0, the token server is down. */
  public volatile int tokenSeconds = 3_600;

  /** How many logins came while it was down. */
  public final AtomicInteger refusedLogins = new AtomicInteger();

  /** How often the tables of a namespace were listed. */
  public final AtomicInteger lists = new AtomicInteger();

  /** The tokens with which tables were loaded, in order. */
  public final List<String> loads = new CopyOnWriteArrayList<>();

  /** It runs before the answer for a table is sent, and may change it. */
  public volatile Consumer<ObjectNode> onLoad = _ -> {};

  private final Map<TableIdentifier, IcebergWriter> tables = new ConcurrentHashMap<>();
  private final ObjectMapper json =
      new ObjectMapper()
          .setVisibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
          .setPropertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE);
  private final HttpServer server = HttpServer.create(JdkServers.freeAddress(), 0);

  private final InMemoryCatalog catalog =
      new InMemoryCatalog() {
        @Override
        public Table loadTable(TableIdentifier name) {
          return Optional.ofNullable(tables.get(name))
              .orElseThrow(() -> new NoSuchTableException("no table %s", name))
              .table();
        }

        @Override
        public List<TableIdentifier> listTables(Namespace namespace) {
          lists.incrementAndGet();
          return tables.keySet().stream()
              .filter(name -> name.namespace().equals(namespace))
              .toList();
        }
      };

  private final RESTCatalogAdapter adapter = new RESTCatalogAdapter(catalog);

  public TestCatalog() throws IOException {
    catalog.initialize("test", Map.of());
    RESTSerializers.registerAll(json);
    server.createContext("/", this::serve);
    server.setExecutor(Thread::startVirtualThread);
    server.start();
  }

  public String endpoint() {
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }

  public String attach(String name, String options) {
    return "ATTACH 'w h' AS %s (TYPE iceberg, ENDPOINT '%s', READ_ONLY%s)"
        .formatted(name, endpoint(), options);
  }

  public void add(IcebergWriter table, String... name) {
    for (int levels = 1; levels < name.length; levels++) {
      var namespace = Namespace.of(Arrays.copyOf(name, levels));
      if (!catalog.namespaceExists(namespace)) {
        catalog.createNamespace(namespace);
      }
    }
    tables.put(TableIdentifier.of(name), table);
  }

  private void serve(HttpExchange exchange) throws IOException {
    ObjectNode answer;
    try {
      answer = answer(exchange);
    } catch (RuntimeException failed) {
      answer = json.createObjectNode();
      answer
          .putObject("error")
          .put("message", failed.getMessage())
          .put(
              "code",
              failed instanceof NotAuthorizedException
                  ? 401
                  : failed instanceof NoSuchTableException ? 404 : 503);
    }
    try (exchange) {
      byte[] body = json.writeValueAsBytes(answer);
      exchange.sendResponseHeaders(answer.at("/error/code").asInt(200), body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private ObjectNode answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getRawPath().substring(1);
    if (path.equals("v1/oauth/tokens")) {
      if (tokenSeconds == 0) {
        refusedLogins.incrementAndGet();
        throw new IllegalStateException("the token server is down");
      }
      var form =
          RESTUtil.decodeFormData(
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
      if (!form.entrySet()
          .containsAll(
              Map.of(
                      "grant_type",
                      "client_credentials",
                      "client_id",
                      "app",
                      "client_secret",
                      "s&cret")
                  .entrySet())) {
        throw new NotAuthorizedException("wrong client");
      }
      String token = "issued-" + UUID.randomUUID();
      tokens.add(token);
      return json.createObjectNode().put("access_token", token).put("expires_in", tokenSeconds);
    }
    String token =
        String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"))
            .replace("Bearer ", "");
    if (!tokens.contains(token) && !isSigned(exchange, token)) {
      throw new NotAuthorizedException("%s is not welcome", token);
    }
    String query = exchange.getRequestURI().getRawQuery();
    Map<String, String> parameters =
        RESTUtil.decodeFormData("pageSize=1" + (query == null ? "" : "&" + query));
    Class<? extends RESTResponse> type =
        path.endsWith("/config")
            ? ConfigResponse.class
            : path.endsWith("/namespaces")
                ? ListNamespacesResponse.class
                : path.endsWith("/tables") ? ListTablesResponse.class : LoadTableResponse.class;
    ObjectNode answer =
        json.valueToTree(
            adapter.get(
                path,
                parameters,
                type,
                Map.<String, String>of(),
                ErrorHandlers.tableErrorHandler()));
    if (answer.has("metadata")) {
      loads.add(token);
      onLoad.accept(answer);
    }
    return answer;
  }

  /** Checks a signature of version 4 by the secret key {@code signing}, without the SDK. */
  private static boolean isSigned(HttpExchange exchange, String authorization) {
    Matcher parts =
        Pattern.compile(
                "AWS4-HMAC-SHA256 Credential=id/(\\d+/eu-1/glue/aws4_request), SignedHeaders=(.*),"
                    + " Signature=(.*)")
            .matcher(authorization);
    if (!parts.matches()) {
      return false;
    }
    var headers = exchange.getRequestHeaders();
    URI uri = exchange.getRequestURI();
    String request =
        String.join(
            "\n",
            "GET",
            uri.getRawPath().replace("%", "%25"),
            Stream.of(
                    Objects.requireNonNullElse(uri.getRawQuery(), "")
                        .replace("%2E", ".")
                        .split("&", -1))
                .sorted()
                .collect(Collectors.joining("&")),
            Stream.of(parts.group(2).split(";", -1))
                .map(name -> name + ":" + headers.getFirst(name) + "\n")
                .collect(Collectors.joining()),
            parts.group(2),
            Hashing.sha256().hashBytes(new byte[0]).toString());
    var steps = new ArrayList<>(List.of(parts.group(1).split("/", -1)));
    steps.add(
        String.join(
            "\n",
            "AWS4-HMAC-SHA256",
            headers.getFirst("X-Amz-Date"),
            parts.group(1),
            Hashing.sha256().hashString(request, StandardCharsets.UTF_8).toString()));
    byte[] key = "AWS4signing".getBytes(StandardCharsets.UTF_8);
    for (String step : steps) {
      key = Hashing.hmacSha256(key).hashString(step, StandardCharsets.UTF_8).asBytes();
    }
    return HexFormat.of().formatHex(key).equals(parts.group(3));
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
