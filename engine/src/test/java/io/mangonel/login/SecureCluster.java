package io.mangonel.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.mangonel.audit.AuditLog;
import io.mangonel.client.ClientLogin;
import io.mangonel.client.MangonelClient;
import io.mangonel.client.QueryResult;
import io.mangonel.executor.ExecutorConfig;
import io.mangonel.executor.ExecutorServer;
import io.mangonel.flightsql.FlightSqlService;
import io.mangonel.identity.ScramVerifier;
import io.mangonel.identity.StoredUser;
import io.mangonel.identity.UserStore;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.postgres.PgServer;
import io.mangonel.postgres.frame.PgLimits;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.scheduler.SchedulerServer;
import io.mangonel.state.MemoryStateBackend;
import io.mangonel.state.StateBackend;
import io.mangonel.tls.CertificateMaker;
import io.mangonel.tls.NodeTls;
import io.mangonel.tls.PemFiles;
import io.mangonel.tls.TlsFiles;
import io.mangonel.web.WebServer;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.UUID;
import javax.net.ssl.KeyManager;
import org.jspecify.annotations.Nullable;
import org.postgresql.ssl.WrappedFactory;

/** Two schedulers over one store and two executors, with TLS and a login, in this JVM. */
public final class SecureCluster implements AutoCloseable {
  public static final Duration WAIT = Duration.ofSeconds(60);
  static final Duration DAY = Duration.ofDays(1);
  static final List<String> HOSTS = List.of("localhost", "127.0.0.1");
  static final JsonMapper JSON = new JsonMapper();

  final StateBackend store = MemoryStateBackend.open();
  final UserStore users = new UserStore(store);
  final List<SchedulerServer> schedulers = new ArrayList<>();
  final List<ExecutorServer> executors = new ArrayList<>();
  final List<NodeTls> nodes = new ArrayList<>();
  final CertificateMaker maker;
  final Path data;
  private final List<FlightSqlService> services = new ArrayList<>();
  private final Path root;
  private final WebServer web;
  private final PgServer postgres;

  public SecureCluster(Path root) throws IOException {
    this(root, LoginSettings.TOKEN_LIFETIME_MS, null);
  }

  /** Starts with the admin {@code root}, and the users {@code ada} and {@code bob}. */
  public SecureCluster(Path root, long tokenLifetimeMs, LoginSettings.@Nullable Oidc oidc)
      throws IOException {
    this.root = root;
    data = Files.createDirectories(root.resolve("data"));
    maker = authorityIn(root);
    maker.createClient("ada", DAY);
    List.of("root", "ada", "bob").forEach(this::addUser);
    AuditLog audit = AuditLog.open(file("audit.jsonl"));
    for (int i = 0; i < 2; i++) {
      var login = new LoginSettings(newNode(), audit, tokenLifetimeMs, oidc, null);
      schedulers.add(
          SchedulerServer.startAmong(
              SchedulerConfig.local("memory", List.of(data)).withLogin(login),
              store,
              queries -> {
                services.add(new FlightSqlService(queries, data));
                return List.of(services.getLast().service());
              },
              fatal -> {
                throw new IllegalStateException(fatal);
              }));
    }
    postgres =
        PgServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            schedulers.getFirst(),
            data,
            PgLimits.DEFAULTS);
    web = WebServer.start("127.0.0.1", 0, schedulers.getFirst().queries(), data);
    for (int i = 0; i < 2; i++) {
      executors.add(
          ExecutorServer.start(
              new ExecutorConfig(
                  "127.0.0.1",
                  0,
                  List.of(address(0), address(1)),
                  file("executor-" + i),
                  2,
                  1,
                  1L << 30,
                  false,
                  List.of(data),
                  StoreSettings.NONE,
                  newNode(),
                  OptionalLong.empty())));
      assertThat(executors.getLast().awaitRegistered(WAIT.toMillis())).isTrue();
    }
  }

  /** Makes an authority and a node's certificate. */
  static CertificateMaker authorityIn(Path directory) throws IOException {
    var made = new CertificateMaker(directory, directory.resolve("ca.key"));
    made.createAuthority(DAY);
    made.createNode(HOSTS, DAY);
    return made;
  }

  private NodeTls newNode() throws IOException {
    nodes.add(new NodeTls(TlsFiles.in(root)));
    return nodes.getLast();
  }

  public static String password(String user) {
    return "pass:wörd-of-" + user;
  }

  static String basic(String user, String password) {
    return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
  }

  static String basic(String user) {
    return basic(user, password(user));
  }

  void addUser(String name) {
    commit(
        users.create(StoredUser.of(name, name.equals("root"), ScramVerifier.of(password(name)))));
  }

  void commit(UserStore.Edit edit) {
    var ready = (UserStore.Edit.Ready) edit;
    assertThat(store.commit(ready.guards(), ready.operations()))
        .isInstanceOf(StateBackend.CommitOutcome.Done.class);
  }

  /** Stops the second scheduler, which hands its jobs over. */
  public void stopSecond() {
    schedulers.removeLast().close();
  }

  public Path file(String name) {
    return root.resolve(name);
  }

  public int port(int scheduler) {
    return schedulers.get(scheduler).port();
  }

  public String address(int scheduler) {
    return "127.0.0.1:" + port(scheduler);
  }

  public String page() {
    return "https://127.0.0.1:" + web.port();
  }

  Logins logins() {
    return schedulers.getFirst().queries().logins().orElseThrow();
  }

  /** Returns a token that the first scheduler issued some time ago. */
  String token(String user, Duration age) {
    var login =
        (LoginOutcome.Accepted)
            logins().password(user, password(user), new ClientOrigin("test", "", ""));
    return logins()
        .tokens()
        .issue(login, UUID.randomUUID().toString(), System.currentTimeMillis() - age.toMillis());
  }

  ClientLogin tls() {
    return ClientLogin.trusting(file("ca.crt"));
  }

  public ClientLogin as(String user) {
    return tls().withPassword(user, password(user));
  }

  /** Writes a user's certificate anew, and returns a login with its files. */
  public ClientLogin certified(String user, int lifetimeS) throws IOException {
    maker.createClient(user, Duration.ofSeconds(lifetimeS));
    return tls().withCertificate(file("client." + user + ".crt"), file("client." + user + ".key"));
  }

  MangonelClient client(int scheduler, ClientLogin login) {
    return MangonelClient.connect(
        address(scheduler),
        MangonelClient.Options.DEFAULTS.withRetry(Duration.ZERO).withDirectory(data),
        login);
  }

  /** Runs a statement to its end, and returns its job's id. */
  String run(String user, String sql) {
    try (var client = client(0, as(user));
        QueryResult result = client.execute(sql)) {
      result.readAll();
      return result.jobId();
    }
  }

  /**
   * Returns a client's TLS, which shows its certificate even if the server asks for another
   * authority's.
   *
   * @param certificate the name of its files without the extension, or empty for none
   */
  SslContextBuilder context(String certificate) throws IOException {
    var builder =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .trustManager(file("ca.crt").toFile());
    if (certificate.isEmpty()) {
      return builder;
    }
    return builder.keyManager(keys(file(certificate + ".crt"), file(certificate + ".key")));
  }

  ManagedChannel channel(int port, String certificate, String authorization) throws IOException {
    var headers = new Metadata();
    if (!authorization.isEmpty()) {
      headers.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
    }
    return NettyChannelBuilder.forAddress("127.0.0.1", port)
        .proxyDetector(_ -> null)
        .sslContext(GrpcSslContexts.configure(context(certificate), SslProvider.JDK).build())
        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
        .build();
  }

  /** Connects to the PostgreSQL port. A password that is a JWT is sent as a token. */
  Connection postgres(String user, String password, String certificate)
      throws IOException, SQLException {
    return postgres(user, password, certificate, new Properties());
  }

  Connection postgres(String user, String password, String certificate, Properties options)
      throws IOException, SQLException {
    options.putAll(
        Map.of(
            "user",
            user,
            "password",
            password,
            "sslmode",
            "verify-full",
            "sslrootcert",
            file("ca.crt").toString(),
            "sslcert",
            ""));
    if (password.startsWith("ey")) {
      options.setProperty("options", "-c mangonel_login=token");
    }
    if (!certificate.isEmpty()) {
      // The driver's own key manager withholds a certificate of another authority.
      options.setProperty("sslfactory", CertifiedSockets.class.getName());
      options.setProperty("sslcert", file(certificate + ".crt").toString());
      options.setProperty("sslkey", file(certificate + ".key").toString());
    }
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:" + postgres.port() + "/mangonel", options);
  }

  /** Gives PostgreSQL's driver sockets that show a certificate. */
  public static final class CertifiedSockets extends WrappedFactory {
    public CertifiedSockets(Properties options) throws IOException {
      var builder =
          SslContextBuilder.forClient()
              .sslProvider(SslProvider.JDK)
              .trustManager(new File(options.getProperty("sslrootcert")))
              .keyManager(
                  keys(
                      Path.of(options.getProperty("sslcert")),
                      Path.of(options.getProperty("sslkey"))));
      factory = ((JdkSslContext) builder.build()).context().getSocketFactory();
    }
  }

  private static KeyManager keys(Path certificate, Path key) throws IOException {
    var keys = new AdvancedTlsX509KeyManager();
    keys.updateIdentityCredentials(
        PemFiles.certificates(certificate).toArray(X509Certificate[]::new), PemFiles.key(key));
    return keys;
  }

  HttpClient https(String certificate) throws IOException {
    return HttpClient.newBuilder()
        .sslContext(((JdkSslContext) context(certificate).build()).context())
        .build();
  }

  /** Sends a GET, or a POST if there is a body. */
  HttpResponse<String> send(HttpClient client, String authorization, String path, String body)
      throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(URI.create(page()).resolve(path)).timeout(WAIT);
    if (!authorization.isEmpty()) {
      request.header("Authorization", authorization);
    }
    if (!body.isEmpty()) {
      request
          .header("Content-Type", "application/json")
          .POST(HttpRequest.BodyPublishers.ofString(body));
    }
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  HttpResponse<String> send(String authorization, String path, String body)
      throws IOException, InterruptedException {
    try (HttpClient client = https("")) {
      return send(client, authorization, path, body);
    }
  }

  /** Waits for a line of the audit log that has this event and contains this text. */
  public JsonNode audited(String event, String text) throws IOException {
    return JSON.readTree(
        await(event + " " + text)
            .atMost(WAIT)
            .until(
                () ->
                    Files.readAllLines(file("audit.jsonl")).stream()
                        .filter(line ->
                            line.contains("\"event\":\"" + event + "\"") && line.contains(text))
                        .findFirst(),
                Optional::isPresent)
            .orElseThrow());
  }

  @Override
  public void close() {
    web.close();
    executors.forEach(ExecutorServer::close);
    schedulers.forEach(SchedulerServer::close);
    postgres.close();
    services.forEach(FlightSqlService::close);
    store.close();
  }
}
