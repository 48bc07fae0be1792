package io.mangonel.planner.iceberg;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.base.Throwables;
import io.mangonel.core.Texts;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.table.TableException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.iceberg.util.JsonUtil;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.identity.spi.AwsSessionCredentialsIdentity;

/**
 * Sends the requests of one identity to a REST catalogue. It is thread-safe, and follows no
 * redirects.
 *
 * <p>The client of iceberg-core is not used, because it loads the classes that a server's
 * configuration names, and keeps threads for each identity.
 */
final class RestCalls {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration FIRST_PAUSE = Duration.ofMillis(200);
  private static final int TRIES = 4;
  private static final long ANSWER_BYTES_MAX = 256L << 20;
  private static final int REASON_CHARACTERS_MAX = 500;
  private static final long TOKEN_SECONDS = 3_600;
  private static final List<Integer> PASSING = List.of(408, 429, 500, 502, 503, 504);
  private static final List<Integer> TOKEN_EXPIRED = List.of(401, 419);
  private static final List<String> CONFIDENTIAL =
      List.of("token", "client_secret", "secret", "session_token");
  private static final Pattern AMAZON =
      Pattern.compile("(\\w+)\\.([a-z0-9-]+)\\.amazonaws\\.com.*");

  private static final HttpClient HTTP =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .proxy(ProxySelector.getDefault())
          .build();

  /** An answer, whose body is missing if it is not JSON. */
  record Response(int status, JsonNode body) {}

  private record Bearer(String token, long renewAtNs, long endsAtNs) {}

  private final Attachment attachment;
  private final Map<String, String> secret;
  private volatile @Nullable Bearer bearer;

  RestCalls(Attachment attachment, Map<String, String> secret) {
    this.attachment = attachment;
    this.secret = secret;
  }

  static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /**
   * Returns the answer to a GET below {@code /v1/}, and throws if the catalogue is out of reach.
   */
  Response get(String path, boolean withKeys) throws IOException {
    URI uri = URI.create(attachment.endpoint() + "/v1/" + path);
    Response response = send(request(uri, withKeys));
    if (TOKEN_EXPIRED.contains(response.status) && secret.containsKey("client_secret")) {
      bearer = null;
      return send(request(uri, withKeys));
    }
    return response;
  }

  /** Returns the body of a success, and throws the catalogue's reason for anything else. */
  JsonNode require(Response response, String asked) {
    if (response.status == 200 && response.body.isObject()) {
      return response.body;
    }
    String advice =
        secret.isEmpty() && (response.status == 401 || response.status == 403)
            ? "; you have no secret for it: CREATE SECRET (TYPE iceberg, TOKEN '...', ENDPOINT "
                + Sql.literal(attachment.endpoint())
                + ")"
            : "";
    throw new TableException(
        "the catalogue "
            + attachment.name()
            + " refuses "
            + asked
            + ": "
            + reason(response)
            + advice);
  }

  private String reason(Response response) {
    JsonNode body = response.body;
    String reason =
        Stream.of(
                body.at("/error/message"),
                body.path("error_description"),
                body.path("message"),
                body.path("error"))
            .map(JsonNode::asText)
            .filter(text -> !text.isEmpty())
            .findFirst()
            .orElse("its answer is not one of Iceberg's REST protocol");
    Bearer current = bearer;
    for (String hidden :
        Stream.concat(
                CONFIDENTIAL.stream().map(this::option),
                Stream.of(current == null ? "" : current.token))
            .toList()) {
      reason = hidden.isEmpty() ? reason : reason.replace(hidden, "***");
    }
    return Texts.start(reason, REASON_CHARACTERS_MAX).replaceAll("\\p{Cntrl}", " ")
        + " (HTTP "
        + response.status
        + ")";
  }

  private String option(String name) {
    return secret.getOrDefault(name, "");
  }

  private HttpRequest request(URI uri, boolean withKeys) throws IOException {
    var request = HttpRequest.newBuilder(uri).header("Accept", "application/json");
    if (withKeys) {
      request.header("X-Iceberg-Access-Delegation", "vended-credentials");
    }
    try {
      if (attachment.authorization().equals("sigv4")) {
        sign(uri, request);
      } else if (!secret.isEmpty()) {
        request.header("Authorization", "Bearer " + token());
      }
    } catch (IllegalArgumentException quotesTheHeader) {
      throw new TableException(
          "the secret for the catalogue "
              + attachment.name()
              + " has characters that HTTP does not allow");
    }
    return request.build();
  }

  private void sign(URI uri, HttpRequest.Builder request) {
    if (option("key_id").isEmpty() || option("secret").isEmpty()) {
      throw new TableException(
          "the catalogue " + attachment.name() + " needs a secret with KEY_ID, SECRET and REGION");
    }
    Matcher host = AMAZON.matcher(uri.getHost());
    boolean amazon = host.matches();
    AwsCredentialsIdentity keys =
        option("session_token").isEmpty()
            ? AwsCredentialsIdentity.create(option("key_id"), option("secret"))
            : AwsSessionCredentialsIdentity.create(
                option("key_id"), option("secret"), option("session_token"));
    AwsV4HttpSigner.create()
        .sign(signing ->
            signing
                .identity(keys)
                .request(SdkHttpRequest.builder().method(SdkHttpMethod.GET).uri(uri).build())
                .putProperty(
                    AwsV4HttpSigner.SERVICE_SIGNING_NAME,
                    secret.getOrDefault("service", amazon ? host.group(1) : "execute-api"))
                .putProperty(
                    AwsV4HttpSigner.REGION_NAME,
                    amazon ? host.group(2) : secret.getOrDefault("region", "us-east-1")))
        .request()
        .forEachHeader((name, values) -> {
          if (!name.equalsIgnoreCase("Host")) {
            request.header(name, values.getFirst());
          }
        });
  }

  private String token() throws IOException {
    if (secret.containsKey("token")) {
      return option("token");
    }
    if (!secret.containsKey("client_secret")) {
      throw new TableException(
          "the catalogue "
              + attachment.name()
              + " needs a secret with a TOKEN, or with CLIENT_ID and CLIENT_SECRET");
    }
    Bearer known = bearer;
    if (known == null || System.nanoTime() - known.renewAtNs >= 0) {
      known = renewed(known);
      bearer = known;
    }
    return known.token;
  }

  /** While the token server is out of reach, a token is used to its end. */
  private Bearer renewed(@Nullable Bearer old) throws IOException {
    try {
      return granted();
    } catch (IOException away) {
      long leftNs = old == null ? 0 : old.endsAtNs - System.nanoTime();
      if (old == null || leftNs <= 0 || away instanceof InterruptedIOException) {
        throw away;
      }
      return new Bearer(old.token, old.endsAtNs - leftNs / 2, old.endsAtNs);
    }
  }

  private Bearer granted() throws IOException {
    String form =
        "grant_type=client_credentials&client_id=%s&client_secret=%s&scope=%s"
            .formatted(
                encoded(option("client_id")),
                encoded(option("client_secret")),
                encoded(secret.getOrDefault("oauth2_scope", "PRINCIPAL_ROLE:ALL")));
    JsonNode granted =
        require(
            send(
                HttpRequest.newBuilder(tokenServer())
                    .header("Content-Type", "application/x-www-form-urlencoded")
                    .POST(HttpRequest.BodyPublishers.ofString(form))
                    .build()),
            "the login");
    long nowNs = System.nanoTime();
    long lifeNs = TimeUnit.SECONDS.toNanos(granted.path("expires_in").asLong(TOKEN_SECONDS));
    return new Bearer(granted.path("access_token").asText(), nowNs + lifeNs / 2, nowNs + lifeNs);
  }

  /**
   * Only an admin chooses the servers that a scheduler calls: by ATTACH, or by the secret that it
   * names.
   */
  private URI tokenServer() {
    String server = secret.getOrDefault("oauth2_server_uri", attachment.tokenServer());
    if (attachment.secret().isEmpty() && !server.equals(attachment.tokenServer())) {
      throw new TableException(
          "your secret has another OAUTH2_SERVER_URI than the catalogue "
              + attachment.name()
              + ": give that option to ATTACH");
    }
    return URI.create(server);
  }

  private Response send(HttpRequest request) throws IOException {
    for (int tries = 1; ; tries++) {
      var pending =
          HTTP.sendAsync(
              request,
              HttpResponse.BodyHandlers.limiting(
                  HttpResponse.BodyHandlers.ofByteArray(), ANSWER_BYTES_MAX));
      try {
        String trouble;
        try {
          var answer = pending.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
          var response = new Response(answer.statusCode(), json(answer.body()));
          if (!PASSING.contains(response.status)) {
            return response;
          }
          trouble = reason(response);
        } catch (ExecutionException failed) {
          trouble =
              Objects.requireNonNullElse(
                  Throwables.getRootCause(failed).getMessage(), "no connection");
        } catch (TimeoutException silent) {
          throw unreachable(request, "it was silent for " + TIMEOUT.toSeconds() + " s");
        }
        if (tries == TRIES) {
          throw unreachable(request, trouble);
        }
        Thread.sleep(FIRST_PAUSE.multipliedBy(1L << (tries - 1)));
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the request to the catalogue was stopped");
      } finally {
        pending.cancel(true);
      }
    }
  }

  private IOException unreachable(HttpRequest request, String trouble) {
    return new IOException(
        "the catalogue "
            + attachment.name()
            + " does not answer at "
            + request.uri().getAuthority()
            + ": "
            + trouble);
  }

  private static JsonNode json(byte[] body) {
    try {
      return JsonUtil.mapper().readTree(body);
    } catch (IOException malformed) {
      return MissingNode.getInstance();
    }
  }
}
