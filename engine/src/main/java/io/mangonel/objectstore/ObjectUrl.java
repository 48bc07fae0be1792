package io.mangonel.objectstore;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The URL of an object or of a prefix, in its parts.
 *
 * @param scheme in lower case
 * @param bucket the bucket, or a web server's host and port
 * @param key everything behind the slash after the bucket. A key in a bucket is literal text, while
 *     that of a web server is percent-encoded and may have a query.
 */
public record ObjectUrl(String scheme, String bucket, String key) {
  /** How the segment begins below which a running statement keeps objects of its own. */
  public static final String HIDDEN = ".mangonel-";

  private static final Pattern FORM = Pattern.compile("(?is)(s3a?|gs|https?)://([^/]*)/?(.*)");
  private static final Pattern BUCKET = Pattern.compile("[A-Za-z0-9][\\w.-]*");
  private static final Pattern HOST =
      Pattern.compile("([A-Za-z0-9][A-Za-z0-9.-]*|\\[[0-9a-fA-F:.]+])(:\\d{1,5})?");

  /** DuckDB's httpfs takes keys and other settings in a query. */
  private static final Pattern SETTINGS = Pattern.compile("(?is)\\?s3_\\w+=.*");

  private static final Pattern DOTS = Pattern.compile("(^|[/\\\\])\\.\\.?($|[/\\\\;])");

  /** Whether the text begins with s3://, s3a://, gs://, http:// or https://. */
  public static boolean isUrl(String text) {
    return text.contains("://") && FORM.matcher(text).matches();
  }

  /** Whether the text can be the address of a store. */
  public static boolean isEndpoint(String text) {
    try {
      URI uri = new URI(text);
      return isUrl(text)
          && parse(text).isWeb()
          && parse(text).defect().isEmpty()
          && uri.getHost() != null
          && uri.getPort() <= 0xffff
          && uri.getQuery() == null;
    } catch (URISyntaxException malformed) {
      return false;
    }
  }

  /** Splits a text for which {@link #isUrl} holds. */
  public static ObjectUrl parse(String url) {
    Matcher parts = FORM.matcher(url);
    if (!parts.matches()) {
      throw new IllegalArgumentException("not the URL of an object: " + url);
    }
    return new ObjectUrl(parts.group(1).toLowerCase(Locale.ROOT), parts.group(2), parts.group(3));
  }

  /** Whether this is a file of a web server, which can be neither listed nor written. */
  public boolean isWeb() {
    return scheme.startsWith("http");
  }

  /** Returns whether it is in one of S3's directory buckets, which lists in fewer ways. */
  public boolean isInDirectoryBucket() {
    return bucket.endsWith("--x-s3");
  }

  /** Whether this is a scheme alone, which as a prefix stands for all buckets or servers. */
  public boolean isSchemeOnly() {
    return bucket.isEmpty() && key.isEmpty();
  }

  /** Says why no request may be made for this URL, whatever prefixes are allowed. */
  public Optional<String> defect() {
    if (bucket.contains("@")) {
      return Optional.of("a URL must not contain a user name or password");
    }
    if (!(isWeb() ? HOST : BUCKET).matcher(bucket).matches()) {
      return Optional.of("the name of the " + (isWeb() ? "server" : "bucket") + " is not valid");
    }
    if (!isWeb() && SETTINGS.matcher(key).find()) {
      return Optional.of("a URL must not contain keys or settings: give them with CREATE SECRET");
    }
    // Servers and proxies resolve such segments, which could lead out of an allowed prefix.
    String decoded =
        isWeb() ? path().replaceAll("(?i)%2e", ".").replaceAll("(?i)%2f|%5c", "/") : key;
    return DOTS.matcher(decoded).find()
        ? Optional.of("a URL must not contain the segments . and ..")
        : Optional.empty();
  }

  /** Returns whether a text is a URL at or below a prefix. */
  public static boolean covers(String prefix, String text) {
    return isUrl(prefix) && isUrl(text) && parse(text).isWithin(parse(prefix));
  }

  /** Whether this is the prefix or lies below it. Only whole segments match. */
  boolean isWithin(ObjectUrl prefix) {
    if (!scheme.replace("s3a", "s3").equals(prefix.scheme.replace("s3a", "s3"))) {
      return false;
    }
    if (prefix.isSchemeOnly()) {
      return true;
    }
    String directory =
        prefix.key.isEmpty() || prefix.key.endsWith("/") ? prefix.key : prefix.key + "/";
    return (isWeb() ? bucket.equalsIgnoreCase(prefix.bucket) : bucket.equals(prefix.bucket))
        && (path() + "/").startsWith(directory);
  }

  private String path() {
    return isWeb() ? key.replaceFirst("(?s)[?#].*", "") : key;
  }

  ObjectUrl withKey(String other) {
    return new ObjectUrl(scheme, bucket, other);
  }

  /** The whole URL. */
  public String text() {
    return scheme + "://" + bucket + "/" + key;
  }

  /** The URL for messages: one line, without a login or a query, which may be secret. */
  @Override
  public String toString() {
    String host = bucket.substring(bucket.lastIndexOf('@') + 1).replaceFirst("(?s)\\?.*", "");
    String shown = SETTINGS.matcher(path()).replaceFirst("");
    return (scheme + "://" + host + "/" + shown).replaceAll("\\p{Cntrl}", "?");
  }

  /** Returns whether a URL or an absolute path has a name that begins with {@link #HIDDEN}. */
  public static boolean isHidden(String path) {
    return path.contains("/" + HIDDEN);
  }
}
