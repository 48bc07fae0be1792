package io.mangonel.objectstore;

import static io.mangonel.objectstore.ObjectStoresTest.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import com.sun.net.httpserver.SimpleFileServer;
import io.mangonel.cli.Programs;
import io.mangonel.objectstore.ObjectStoreException.Kind;
import io.mangonel.web.JdkServers;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files of web servers that differ in what they support. */
class WebFilesTest {
  private static final InetSocketAddress FREE = JdkServers.freeAddress();

  @TempDir Path directory;
  private final byte[] content = ObjectStoresTest.random(300_000);
  private final HttpServer server = HttpServer.create(FREE, 0);
  private final Relay relay = new Relay(server.getAddress().getPort());
  private final String base = relay.endpoint() + "/open/";
  private final ObjectStores stores = allowing(base, null);

  WebFilesTest() throws IOException {}

  @BeforeEach
  void serve() throws IOException {
    Files.write(directory.resolve("a file"), content);
    server.createContext("/open/", SimpleFileServer.createFileHandler(directory));
    server.setExecutor(Thread::startVirtualThread);
    server.start();
  }

  @AfterEach
  void close() {
    stores.close();
    relay.close();
    server.stop(0);
  }

  private static ObjectStores allowing(String prefix, @Nullable Path authority) {
    return new ObjectStores(
        new StoreSettings(
            List.of(prefix), null, null, null, authority, null, StoreSettings.Patience.DEFAULTS));
  }

  private void assertReads(ObjectStores from, StoredObject object) throws IOException {
    assertThat(object.bytes()).isEqualTo(content.length);
    try (InputStream in = from.open(object, 100_000, 100_000)) {
      assertThat(in.readAllBytes()).isEqualTo(Arrays.copyOfRange(content, 100_000, 200_000));
    }
  }

  @Test
  void aServerWithRangesSendsOnlyWhatIsAskedFor() throws Exception {
    try (var bucket = new TestBucket();
        var web = allowing(bucket.relay().endpoint(), null)) {
      bucket.put("file", content);
      String policy =
          """
          {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*",
           "Action": "s3:GetObject", "Resource": "arn:aws:s3:::%s/*"}]}\
          """
              .formatted(bucket.name());
      bucket.s3().putBucketPolicy(put -> put.bucket(bucket.name()).policy(policy));
      StoredObject object =
          web.head(bucket.relay().endpoint() + "/" + bucket.name() + "/file").orElseThrow();
      assertReads(web, object);
      assertThat(bucket.relay().responseBytes()).isLessThan(105_000);
      assertThat(bucket.relay().requests())
          .allMatch(request -> request.header("Authorization").isEmpty());
      bucket.put("file", new byte[content.length]);
      assertFails(() -> assertReads(web, object), Kind.CHANGED, "/file");
    }
  }

  @Test
  void aServerWithoutRangesOrEtagsIsPinnedByTime() throws IOException {
    relay.disturb(1, _ -> true, new Relay.Refuse(503, ""));
    relay.disturb(1, Relay.Request::readsRange, new Relay.Cut(150_000));
    StoredObject object = stores.head(base + "a file?token=secret+a%2fb").orElseThrow();
    assertReads(stores, object);
    assertThat(relay.requests().getLast().target()).isEqualTo("/open/a%20file?token=secret+a%2fb");
    Files.setLastModifiedTime(directory.resolve("a file"), FileTime.fromMillis(1_000_000));
    assertFails(() -> assertReads(stores, object), Kind.CHANGED, "a file");
    assertThat(stores.head(base + "absent")).isEmpty();
    assertFails(() -> stores.list(base, true, _ -> true), Kind.DENIED, "name each file");
  }

  @Test
  void aServerThatTellsNothingIsPinnedByContent() throws IOException {
    server.createContext(
        "/open/made",
        exchange -> {
          try (exchange) {
            boolean get = exchange.getRequestMethod().equals("GET");
            exchange.sendResponseHeaders(get ? 200 : 405, get ? 0 : -1);
            if (get) {
              exchange.getResponseBody().write(content);
            }
          }
        });
    StoredObject object = stores.head(base + "made").orElseThrow();
    assertReads(stores, object);
    assertThat(stores.head(base + "made")).contains(object);
    content[150_000]++;
    assertThat(stores.head(base + "made").orElseThrow()).isNotEqualTo(object);
    assertFails(() -> assertReads(stores, object), Kind.CHANGED, "made");
  }

  @Test
  void aLengthOfZeroInTheAnswerToHeadIsNotBelieved() throws IOException {
    server.createContext(
        "/open/lazy",
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("ETag", "\"1\"");
            if (exchange.getRequestMethod().equals("GET")) {
              exchange.sendResponseHeaders(200, content.length);
              exchange.getResponseBody().write(content);
            } else {
              exchange.getResponseHeaders().add("Content-Length", "0");
              exchange.sendResponseHeaders(200, -1);
            }
          }
        });
    Files.createFile(directory.resolve("empty"));

    assertReads(stores, stores.head(base + "lazy").orElseThrow());
    assertThat(stores.head(base + "empty").orElseThrow().bytes()).isZero();
  }

  @Test
  void redirectsStayWithinThePrefixes() throws IOException {
    Map.of(
            "in",
            "a%20file",
            "out",
            "/closed/x?secret",
            "up",
            base + "%2e%2e/closed/x",
            "loop",
            "loop")
        .forEach((name, location) ->
            server.createContext(
                "/open/" + name,
                exchange -> {
                  try (exchange) {
                    exchange.getResponseHeaders().add("Location", location);
                    exchange.sendResponseHeaders(302, -1);
                  }
                }));
    assertReads(stores, stores.head(base + "in").orElseThrow());
    assertFails(
        () -> stores.head(base + "out"), Kind.DENIED, "redirects", "/closed/x", "--data-dirs");
    assertFails(() -> stores.head(base + "up"), Kind.DENIED, "segments");
    assertFails(() -> stores.head(base + "loop"), Kind.DENIED, "without end");
    assertThat(relay.requests()).noneMatch(request -> request.target().contains("closed"));
  }

  @Test
  void aPrivateAuthorityIsTrustedOnlyWhenItIsNamed() throws Exception {
    Programs.run(
        directory,
        "sh",
        "-c",
        "\"$JAVA_HOME/bin/keytool\" -genkeypair -keyalg EC -alias it -dname CN=test -ext"
            + " san=ip:127.0.0.1 -keystore keys -storepass password");
    KeyStore keys =
        KeyStore.getInstance(directory.resolve("keys").toFile(), "password".toCharArray());
    Path authority =
        Files.writeString(
            directory.resolve("ca.pem"),
            "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
                .formatted(
                    Base64.getMimeEncoder()
                        .encodeToString(keys.getCertificate("it").getEncoded())));
    var managers = KeyManagerFactory.getInstance("PKIX");
    managers.init(keys, "password".toCharArray());
    var context = SSLContext.getInstance("TLS");
    context.init(managers.getKeyManagers(), null, null);
    var secure = HttpsServer.create(FREE, 0, "/", SimpleFileServer.createFileHandler(directory));
    secure.setHttpsConfigurator(new HttpsConfigurator(context));
    secure.start();
    String url = "https://127.0.0.1:" + secure.getAddress().getPort() + "/a file";
    try (var trusting = allowing(url, authority);
        var doubting = allowing(url, null)) {
      assertReads(trusting, trusting.head(url).orElseThrow());
      assertFails(() -> doubting.head(url), Kind.DENIED, "certificate", "--s3-ca");
    } finally {
      secure.stop(0);
    }
  }

  @Test
  void aFileThatIsLongerThanItWasMeasuredHasChanged() throws IOException {
    var sent = new AtomicInteger(content.length / 2);
    server.createContext(
        "/open/unmeasured",
        exchange -> {
          try (exchange) {
            boolean get = exchange.getRequestMethod().equals("GET");
            exchange.getResponseHeaders().add("ETag", "\"1\"");
            exchange.sendResponseHeaders(get ? 200 : 405, get ? 0 : -1);
            if (get) {
              exchange.getResponseBody().write(content, 0, sent.get());
            }
          }
        });
    StoredObject half = stores.head(base + "unmeasured").orElseThrow();
    sent.set(content.length);
    try (InputStream in = stores.open(half, 0, half.bytes())) {
      assertFails(in::readAllBytes, Kind.CHANGED, "unmeasured");
    }
  }
}
