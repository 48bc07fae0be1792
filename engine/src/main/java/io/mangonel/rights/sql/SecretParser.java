package io.mangonel.rights.sql;

import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.rights.DeniedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Parses and checks what follows CREATE SECRET. The options have DuckDB's names. */
final class SecretParser {
  private static final List<String> OF_STORES =
      List.of("key_id", "secret", "session_token", "region", "endpoint", "url_style", "use_ssl");
  private static final Map<String, List<String>> OPTIONS =
      Map.of(
          "s3",
          OF_STORES,
          "gcs",
          OF_STORES,
          "iceberg",
          List.of(
              "token",
              "client_id",
              "client_secret",
              "oauth2_server_uri",
              "oauth2_scope",
              "key_id",
              "secret",
              "session_token",
              "region",
              "service",
              "endpoint"));

  private SecretParser() {}

  static AccessStatement parse(TokenCursor in, AccessStatement.IfTaken ifTaken) {
    String name = in.sees("(") ? "" : in.name().toLowerCase(Locale.ROOT);
    var options = new TreeMap<String, String>();
    var scopes = new ArrayList<String>();
    in.expect("(");
    do {
      if (in.accept("SCOPE")) {
        scopes.addAll(scopes(in));
      } else {
        require(
            options.put(in.name().toLowerCase(Locale.ROOT), in.value()) == null,
            "an option of the secret is given twice");
      }
    } while (in.accept(","));
    in.expect(")");
    String type = take(options, "type", "");
    List<String> known = OPTIONS.getOrDefault(type, List.of());
    require(!known.isEmpty(), "a secret needs TYPE s3, gcs or iceberg");
    require(
        take(options, "provider", "config").equals("config"),
        "the only PROVIDER is config: without a secret, each process uses its own credential chain");
    require(
        known.containsAll(options.keySet()),
        "a secret of type " + type + " takes " + String.join(", ", known).toUpperCase(Locale.ROOT));
    // An HTTP library would quote a value that does not fit into a header.
    require(
        options.values().stream().allMatch(value -> value.matches("[ -~]*")),
        "the values of a secret must be printable ASCII, without line breaks");
    if (type.equals("iceberg")) {
      require(
          scopes.isEmpty(),
          "a secret of type iceberg has no SCOPE: name its catalogue by ENDPOINT");
      require(
          !options.containsKey("token") || !options.containsKey("client_secret"),
          "give either TOKEN, or CLIENT_ID and CLIENT_SECRET");
    } else {
      checkStore(options, scopes, type.equals("s3") ? "s3://" : "gs://");
    }
    return new AccessStatement.CreateSecret(name, ifTaken, type, scopes, options);
  }

  private static List<String> scopes(TokenCursor in) {
    String closing = in.accept("(") ? ")" : in.accept("[") ? "]" : "";
    if (closing.isEmpty()) {
      return List.of(in.string());
    }
    List<String> all = in.list(",", in::string);
    in.expect(closing);
    return all;
  }

  private static void checkStore(Map<String, String> options, List<String> scopes, String scheme) {
    options.values().removeIf(String::isBlank);
    if (scopes.isEmpty()) {
      scopes.add(scheme);
    }
    for (String scope : scopes) {
      require(
          ObjectUrl.covers(scheme, scope)
              && !scope.contains("*")
              && (ObjectUrl.parse(scope).isSchemeOnly()
                  || ObjectUrl.parse(scope).defect().isEmpty()),
          "SCOPE must be a prefix such as '" + scheme + "bucket/folder'");
    }
    require(
        options.containsKey("key_id") == options.containsKey("secret"),
        "give both KEY_ID and SECRET, or neither for a public bucket");
    require(
        options.getOrDefault("region", "auto").matches("[A-Za-z0-9-]+"),
        "REGION is a name such as 'eu-west-1'");
    options.computeIfPresent("url_style", (_, style) -> style.toLowerCase(Locale.ROOT));
    require(
        options.getOrDefault("url_style", "path").matches("path|vhost"),
        "URL_STYLE is 'path' or 'vhost'");
    boolean plain = options.getOrDefault("endpoint", "").startsWith("http://");
    String tls = take(options, "use_ssl", String.valueOf(!plain));
    require(!plain || !tls.matches("true|1"), "USE_SSL true needs an ENDPOINT without http://");
    require(tls.matches("true|false|1|0"), "USE_SSL is true or false");
    String endpoint =
        options.computeIfPresent(
            "endpoint",
            (_, host) ->
                host.contains("://")
                    ? host
                    : (tls.matches("true|1") ? "https://" : "http://") + host);
    require(
        endpoint == null || ObjectUrl.isEndpoint(endpoint),
        "ENDPOINT is a host with an optional port");
  }

  private static String take(Map<String, String> options, String name, String otherwise) {
    return Objects.requireNonNullElse(options.remove(name), otherwise).toLowerCase(Locale.ROOT);
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new DeniedException(message);
    }
  }
}
