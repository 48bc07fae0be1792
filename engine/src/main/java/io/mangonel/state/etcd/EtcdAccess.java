package io.mangonel.state.etcd;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Where etcd is and how it lets us in.
 *
 * @param endpoints {@code http://host:port} or {@code https://host:port}, all of one scheme
 */
public record EtcdAccess(List<URI> endpoints, Settings settings) {
  private static final int PORT = 2379;

  /**
   * What is the same for every endpoint.
   *
   * @param prefix what every key begins with: schedulers with the same one are one cluster
   * @param login user and password, or null where etcd asks for none
   * @param tls files for https; each may be missing
   */
  public record Settings(String prefix, @Nullable Login login, Tls tls) {
    public static final String STANDARD_PREFIX = "mangonel/";

    /** Of an etcd that lets everybody in. */
    public static final Settings STANDARD = new Settings(STANDARD_PREFIX, null, Tls.NONE);
  }

  /**
   * A user of etcd.
   *
   * @param file where the password was read, and a changed one is found; null if it cannot change
   */
  public record Login(String user, String password, @Nullable Path file) {
    public Login(String user, String password) {
      this(user, password, null);
    }

    /** Takes the password from the first line of a file. */
    public static Login read(String user, Path file) throws IOException {
      return new Login(user, Files.readString(file).lines().findFirst().orElse("").strip(), file);
    }

    /** Returns the file's present password, or this one while the file is being replaced. */
    Login renewed() {
      try {
        // A pipe can be read only once.
        Login present = file == null || !Files.isRegularFile(file) ? this : read(user, file);
        return present.password.isEmpty() ? this : present;
      } catch (IOException beingReplaced) {
        return this;
      }
    }

    @Override
    public String toString() {
      return user;
    }
  }

  /**
   * PEM files.
   *
   * @param authority who signed etcd's certificate; null for those that the Java runtime trusts
   * @param certificate what this process shows of itself, with {@code key}; null for nothing
   * @param key of the certificate, PKCS 8
   */
  public record Tls(@Nullable Path authority, @Nullable Path certificate, @Nullable Path key) {
    public static final Tls NONE = new Tls(null, null, null);
  }

  public EtcdAccess {
    endpoints = List.copyOf(endpoints);
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("no endpoint");
    }
  }

  /**
   * @param endpoints one or more, separated by commas; the port is 2379 where none is named
   * @throws IllegalArgumentException when they are none; the message is for a person
   */
  public static List<URI> endpoints(String endpoints) {
    List<URI> parsed = new ArrayList<>();
    for (String text : endpoints.split(",", -1)) {
      parsed.add(endpoint(text.strip()));
    }
    if (parsed.stream().map(URI::getScheme).distinct().count() > 1) {
      throw new IllegalArgumentException("some endpoints are http and some https: " + endpoints);
    }
    return parsed;
  }

  private static URI endpoint(String text) {
    if (text.contains("@")) {
      throw new IllegalArgumentException(
          "an endpoint of etcd names no user: give --etcd-user and --etcd-password-file");
    }
    try {
      URI uri = new URI(text);
      boolean scheme = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
      boolean path =
          uri.getPath() != null && !uri.getPath().isEmpty() && !uri.getPath().equals("/");
      if (scheme && uri.getHost() != null && !path) {
        int port = uri.getPort() < 0 ? PORT : uri.getPort();
        return new URI(uri.getScheme(), null, uri.getHost(), port, null, null, null);
      }
    } catch (URISyntaxException e) {
      // Said below.
    }
    throw new IllegalArgumentException(
        "an endpoint of etcd is http://host:port or https://host:port, it is '" + text + "'");
  }

  /** The same for one member alone. */
  EtcdAccess only(URI endpoint) {
    return new EtcdAccess(List.of(endpoint), settings);
  }

  /** Whether TLS files are named for endpoints that speak plain text. */
  public boolean ignoresTlsFiles() {
    return !encrypted() && !settings.tls.equals(Tls.NONE);
  }

  boolean encrypted() {
    return endpoints.getFirst().getScheme().equals("https");
  }

  /** For messages. */
  @Override
  public String toString() {
    return String.join(",", endpoints.stream().map(URI::toString).toList());
  }
}
