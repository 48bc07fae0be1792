package io.mangonel.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.nimbusds.jose.util.Base64URL;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.mangonel.cli.Programs;
import io.mangonel.cli.client.SchedulerConnection;
import io.mangonel.cli.options.ClientOptions;
import io.mangonel.flightsql.AdminActions;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.scheduler.query.Submission;
import io.mangonel.tls.NodeGate;
import io.mangonel.tls.NodeTls;
import io.mangonel.tls.TlsFiles;
import io.mangonel.web.ProbeServer;
import io.mangonel.wire.Channels;
import io.mangonel.wire.GrpcServer;
import io.mangonel.wire.HostPort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.DeflaterInputStream;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightGrpcUtils;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.flight.impl.Flight;
import org.apache.arrow.flight.impl.FlightServiceGrpc;
import org.apache.arrow.flight.sql.FlightSqlClient;
import org.apache.arrow.flight.sql.impl.FlightSql;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandPreparedStatementQuery;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tries every RPC, action and route of {@code entrances.txt} with every kind of caller. */
@SuppressWarnings({"NullAway.Init", "try"}) // Set before all tests; Flight closes interruptibly.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccessMatrixTest {
  private static final String ADMITTED = "admitted";
  private static final String NO_LOGIN = "no login";
  private static final String DENIED = "denied";
  private static final String HIDDEN = "hidden";
  private static final String NO_CONNECTION = "no connection";

  @TempDir static Path directory;
  private SecureCluster cluster;
  private List<Entrance> entrances;
  private String job;

  record Entrance(String kind, String name, String audience) {}

  /**
   * @param user who the credentials prove, or empty
   */
  record Visitor(String title, String certificate, String authorization, String user) {
    String expectedAt(Entrance entrance) {
      if (certificate.startsWith("foreign") || certificate.endsWith("expired")) {
        return NO_CONNECTION;
      }
      boolean admin = user.equals("root") || user.equals("node");
      String loggedIn = user.isEmpty() ? NO_LOGIN : ADMITTED;
      return switch (entrance.audience) {
        case "anybody" -> ADMITTED;
        case "monitor" -> certificate.isEmpty() ? loggedIn : ADMITTED;
        case "user" -> loggedIn;
        case "owner" -> user.equals("bob") ? HIDDEN : loggedIn;
        case "admin" -> user.isEmpty() || admin ? loggedIn : DENIED;
        case "node" ->
            certificate.isEmpty() ? NO_LOGIN : certificate.equals("node") ? ADMITTED : DENIED;
        default -> throw new IllegalArgumentException(entrance.audience);
      };
    }

    @Override
    public String toString() {
      return title;
    }
  }

  @BeforeAll
  void start() throws IOException {
    cluster = new SecureCluster(directory);
    SecureCluster.authorityIn(directory.resolve("foreign"));
    cluster.addUser("expired");
    cluster.maker.createClient("expired", Duration.ofMinutes(-1));
    cluster.maker.createClient("stranger", SecureCluster.DAY);
    entrances =
        Files.readAllLines(Path.of("src/test/resources/login/entrances.txt")).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(line -> line.split(" +", -1))
            .map(words -> new Entrance(words[0], words[1], words[2]))
            .toList();
    job = cluster.run("ada", "SELECT 'of ada'");
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  Stream<Visitor> visitors() {
    String ada = cluster.token("ada", Duration.ZERO);
    String[] root = cluster.token("root", Duration.ZERO).split("\\.", -1);
    String forged = root[0] + "." + root[1] + ada.substring(ada.lastIndexOf('.'));
    String unsigned = Base64URL.encode("{\"alg\":\"none\"}") + "." + root[1] + ".";
    return Stream.of(
        new Visitor("nobody", "", "", ""),
        new Visitor("a node of another authority", "foreign/node", "", ""),
        new Visitor("an expired certificate", "client.expired", "", ""),
        new Visitor("the certificate of no user", "client.stranger", "", ""),
        new Visitor(
            "an expired token", "", "Bearer " + cluster.token("ada", Duration.ofHours(2)), ""),
        new Visitor("a forged token", "", "Bearer " + forged, ""),
        new Visitor("an unsigned token", "", "Bearer " + unsigned, ""),
        new Visitor("the token of a scheduler without a login", "", "Bearer mangonel-v1.YQ", ""),
        new Visitor("the owner's password", "", SecureCluster.basic("ada"), "ada"),
        new Visitor("the owner's token", "", "Bearer " + ada, "ada"),
        new Visitor("the owner's certificate", "client.ada", "", "ada"),
        new Visitor("an admin", "", SecureCluster.basic("root"), "root"),
        new Visitor("another user", "", SecureCluster.basic("bob"), "bob"),
        new Visitor("a node", "node", "", "node"));
  }

  @ParameterizedTest
  @MethodSource("visitors")
  void eachEntranceAdmitsOnlyItsAudience(Visitor visitor) throws Exception {
    // The other scheduler made the tokens, and owns the job.
    ManagedChannel scheduler =
        cluster.channel(cluster.port(1), visitor.certificate, visitor.authorization);
    ManagedChannel executor =
        cluster.channel(
            cluster.executors.getFirst().port(), visitor.certificate, visitor.authorization);
    List<String> wrong = new ArrayList<>();
    try (HttpClient https = cluster.https(visitor.certificate)) {
      for (Entrance entrance : entrances) {
        String found =
            switch (entrance.kind) {
              case "rpc" ->
                  call(
                      entrance.name.contains("ExecutorService") ? executor : scheduler,
                      entrance.name,
                      null);
              case "action" ->
                  call(
                      scheduler,
                      FlightServiceGrpc.getDoActionMethod().getFullMethodName(),
                      action(entrance));
              default -> request(https, visitor, entrance);
            };
        if (!found.equals(visitor.expectedAt(entrance))) {
          wrong.add(entrance + ": " + found);
        }
      }
    } finally {
      scheduler.shutdownNow();
      executor.shutdownNow();
    }
    assertThat(wrong).isEmpty();
  }

  @SuppressWarnings("deprecation") // Older clients cancel with CancelQuery.
  private Flight.Action action(Entrance entrance) {
    var info =
        Flight.FlightInfo.newBuilder()
            .setAppMetadata(ByteString.copyFromUtf8(job))
            .setFlightDescriptor(
                Flight.FlightDescriptor.newBuilder()
                    .setType(Flight.FlightDescriptor.DescriptorType.CMD))
            .build();
    ByteString body =
        switch (entrance.name) {
          case "CancelFlightInfo" ->
              Flight.CancelFlightInfoRequest.newBuilder().setInfo(info).build().toByteString();
          case "CancelQuery" ->
              Any.pack(
                      FlightSql.ActionCancelQueryRequest.newBuilder()
                          .setInfo(info.toByteString())
                          .build())
                  .toByteString();
          default -> ByteString.copyFromUtf8(entrance.audience.equals("owner") ? job : "");
        };
    return Flight.Action.newBuilder().setType(entrance.name).setBody(body).build();
  }

  /** Makes a call. Without a request, an admitted call fails in its handler and changes nothing. */
  private static String call(
      ManagedChannel channel, String method, Flight.@Nullable Action request) {
    var descriptor =
        MethodDescriptor.newBuilder(
                ProtoUtils.marshaller(Flight.Action.getDefaultInstance()),
                ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName(method)
            .build();
    var call =
        channel.newCall(descriptor, CallOptions.DEFAULT.withDeadlineAfter(SecureCluster.WAIT));
    var ended = new CompletableFuture<Status>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            ended.complete(status);
          }
        },
        new Metadata());
    call.request(Integer.MAX_VALUE);
    if (request != null) {
      call.sendMessage(request);
    }
    if (method.endsWith("/DoPut")) {
      call.sendMessage(Flight.Action.newBuilder().setType("\b\2").build());
    } // An empty command.
    call.halfClose();
    Status status = ended.join();
    String message = String.valueOf(status.getDescription());
    return switch (status.getCode()) {
      case UNAUTHENTICATED -> NO_LOGIN;
      case PERMISSION_DENIED -> DENIED;
      case NOT_FOUND -> message.startsWith("there is no job") ? HIDDEN : message;
      case UNAVAILABLE -> NO_CONNECTION;
      case DEADLINE_EXCEEDED -> message;
      default ->
          status.getCause() != null
              ? NO_CONNECTION
              : message.startsWith("permission denied") ? DENIED : ADMITTED;
    };
  }

  private String request(HttpClient https, Visitor visitor, Entrance entrance)
      throws InterruptedException {
    try {
      var answer =
          cluster.send(
              https,
              visitor.authorization,
              entrance.name.replace("{id}", job),
              entrance.kind.equals("post") ? "{}" : "");
      if (answer.body().contains("there is no job")) {
        return HIDDEN;
      }
      return switch (answer.statusCode()) {
        case 200 -> ADMITTED;
        case 400, 404 -> entrance.audience.equals("owner") ? answer.body() : ADMITTED;
        case 401 -> NO_LOGIN;
        default -> answer.body();
      };
    } catch (IOException e) {
      return NO_CONNECTION;
    }
  }

  /** That port takes passwords and certificates, but none of our own tokens. */
  @ParameterizedTest
  @MethodSource("visitors")
  void thePostgresPortAdmitsOnlyUsers(Visitor visitor) throws Exception {
    boolean token = visitor.authorization.startsWith("Bearer ");
    String name =
        visitor.certificate.isEmpty() ? visitor.user : visitor.certificate.replaceAll(".*[./]", "");
    String password =
        token
            ? visitor.authorization.substring("Bearer ".length())
            : visitor.authorization.isEmpty() ? "none" : SecureCluster.password(name);
    String found;
    try (var connection =
            cluster.postgres(
                name.isEmpty() ? "nobody" + visitor.title.length() : name,
                password,
                visitor.certificate);
        var statement = connection.createStatement();
        var rows = statement.executeQuery("SELECT current_user")) {
      assertThat(rows.next()).isTrue();
      found = rows.getString(1);
    } catch (SQLException e) {
      assertThat(e.getSQLState()).as(e.getMessage()).matches("(28|08).*");
      found = "";
    }
    assertThat(found).isEqualTo(token ? "" : visitor.user);
  }

  @Test
  void oneUserCannotTakeAllPlacesOfTheWebServer() throws Exception {
    String path =
        "/api/jobs/"
            + submit("ada", "{\"sql\": \"SELECT max(range) FROM range(100000000000)\"}")
                .required("job")
                .asText();
    for (var share : Map.of("/result?wait_ms=30000", 64, "/download", 2).entrySet()) {
      HttpClient https = cluster.https("");
      var request =
          HttpRequest.newBuilder(URI.create(cluster.page() + path + share.getKey()))
              .header(
                  "Authorization",
                  "Bearer " + cluster.token(share.getValue() == 2 ? "root" : "ada", Duration.ZERO))
              .build();
      var answers =
          Stream.generate(() -> https.sendAsync(request, HttpResponse.BodyHandlers.ofString()))
              .limit(share.getValue() + 1L)
              .toList();
      await()
          .atMost(SecureCluster.WAIT)
          .until(() ->
              answers.stream()
                  .anyMatch(
                      answer -> answer.isDone() && answer.join().body().contains("too many")));
      https.shutdown();
    }
    String own = "/api/jobs/" + cluster.run("bob", "SELECT 5") + "/download";
    assertThat(cluster.send(SecureCluster.basic("bob"), own, "").statusCode()).isEqualTo(200);
    cluster.send(SecureCluster.basic("root"), path + "/cancel", "{}");
    await()
        .atMost(SecureCluster.WAIT)
        .until(() -> cluster.send(SecureCluster.basic("ada"), "/api/user", "").statusCode() == 200);
  }

  @Test
  void theListHasEveryEntrance() throws Exception {
    List<String> served = new ArrayList<>();
    FlightServiceGrpc.getServiceDescriptor()
        .getMethods()
        .forEach(method -> served.add("rpc " + method.getFullMethodName()));
    try (Stream<Path> files = Files.walk(Path.of("src/main/proto"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String service = "";
        for (var match :
            Pattern.compile("(?m)^\\s*(service|rpc) (\\w+)")
                .matcher(Files.readString(file))
                .results()
                .toList()) {
          if (match.group(1).equals("service")) {
            service = match.group(2);
          } else {
            served.add("rpc mangonel." + service + "/" + match.group(2));
          }
        }
      }
    }
    try (var memory = new RootAllocator();
        FlightClient flight = flight(memory, 0, "ada")) {
      flight.listActions().forEach(action -> served.add("action " + action.getType()));
    }
    for (var path :
        SecureCluster.JSON
            .readTree(cluster.send("", "/openapi.json", "").body())
            .path("paths")
            .properties()) {
      path.getValue()
          .fieldNames()
          .forEachRemaining(method -> served.add(method + " " + path.getKey()));
    }
    served.removeAll(
        entrances.stream().map(entrance -> entrance.kind + " " + entrance.name).toList());
    assertThat(served).as("missing in entrances.txt").isEmpty();
    // A route that openapi.json forgot is still a case of the router.
    assertThat(
            Pattern.compile("case \"(\\w+)\" ->")
                .matcher(Files.readString(Path.of("src/main/java/io/mangonel/web/RestApi.java")))
                .results()
                .map(route -> "/" + route.group(1)))
        .isNotEmpty()
        .allMatch(route -> entrances.stream().anyMatch(entrance -> entrance.name.endsWith(route)));
    assertThat(cluster.send("", "/api/not-described", "").statusCode()).isEqualTo(401);
  }

  private FlightClient flight(BufferAllocator memory, int scheduler, String user)
      throws IOException {
    return FlightGrpcUtils.createFlightClient(
        memory, cluster.channel(cluster.port(scheduler), "", SecureCluster.basic(user)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT 1", "EXPLAIN SELECT 1"})
  void aTicketServesOnlyItsUserAtAnyScheduler(String sql) throws Exception {
    try (var memory = new RootAllocator();
        var ada = new FlightSqlClient(flight(memory, 0, "ada"));
        FlightClient elsewhere = flight(memory, 1, "ada");
        FlightClient bob = flight(memory, 1, "bob")) {
      Ticket ticket = ada.execute(sql).getEndpoints().getFirst().getTicket();
      assertThat(hasRows(elsewhere, ticket)).isTrue();
      assertThatThrownBy(() -> hasRows(bob, ticket))
          .hasMessageFindingMatch("there is no job|another user");
    }
  }

  private static boolean hasRows(FlightClient client, Ticket ticket) throws Exception {
    try (FlightStream stream = client.getStream(ticket)) {
      return stream.next();
    }
  }

  @Test
  void aPreparedStatementServesOnlyItsUser() throws Exception {
    try (var memory = new RootAllocator();
        var ada = new FlightSqlClient(flight(memory, 0, "ada"));
        FlightClient bob = flight(memory, 0, "bob");
        var prepared = ada.prepare("SELECT 1")) {
      FlightDescriptor command = prepared.execute().getDescriptor();
      assertThatThrownBy(() -> bob.getInfo(command)).hasMessageContaining("another user");
    }
  }

  @Test
  void aHandleThatAClientMadeIsRefused() throws Exception {
    String json = "{'kind':'prepared','sql':'SELECT 1','session':'','types':[],'values':[]}";
    ByteString handle =
        ByteString.readFrom(
            new DeflaterInputStream(ByteString.copyFromUtf8(json.replace('\'', '"')).newInput()));
    var query = CommandPreparedStatementQuery.newBuilder().setPreparedStatementHandle(handle);
    var command = FlightDescriptor.command(Any.pack(query.build()).toByteArray());
    try (var memory = new RootAllocator();
        FlightClient bob = flight(memory, 0, "bob")) {
      assertThatThrownBy(() -> bob.getInfo(command)).hasMessageContaining("not made by Mangonel");
    }
  }

  @Test
  void sessionsAndIdempotencyKeysOfOthersAreWorthNothing() throws Exception {
    String keyed = "{\"sql\": \"SELECT 2\", \"idempotency_key\": \"k\"}";
    assertThat(submit("ada", keyed).get("job"))
        .isNotNull()
        .isEqualTo(submit("ada", keyed).get("job"))
        .isNotEqualTo(submit("bob", keyed).required("job"));
    assertThat(inSession("ada", "CREATE TEMP VIEW hers AS SELECT 1").has("error")).isFalse();
    assertThat(inSession("bob", "FROM hers").has("error")).isTrue();
    assertThat(inSession("bob", "SET TimeZone = 'UTC'").has("error")).isFalse();
    assertThat(inSession("ada", "FROM hers").has("job")).isTrue();
  }

  private JsonNode inSession(String user, String sql) throws Exception {
    return submit(user, "{\"session\": \"s\", \"sql\": \"" + sql + "\"}");
  }

  private JsonNode submit(String user, String body) throws Exception {
    return SecureCluster.JSON.readTree(
        cluster.send(SecureCluster.basic(user), "/api/statements", body).body());
  }

  @Test
  void listsShowOnlyOwnJobsAndAnAdminReadsThoseOfAnonymous() throws Exception {
    var request =
        new StatementRequest(
            "SELECT 'of old'", "anonymous", null, null, cluster.data.toString(), new TreeMap<>());
    String old =
        ((Submission.Job)
                ((Answer.Ok<Submission>) cluster.schedulers.getFirst().queries().submit(request))
                    .value())
            .id()
            .value();
    String result = "/api/jobs/" + old + "/result?wait_ms=30000";
    assertThat(cluster.send(SecureCluster.basic("root"), result, "").body()).contains("of old");
    assertThat(cluster.audited("admin_access", old).path("user").asText()).isEqualTo("root");
    assertThat(cluster.send(SecureCluster.basic("ada"), result, "").body())
        .contains("there is no job");
    assertThat(cluster.audited("refusal", old).path("user").asText()).isEqualTo("ada");
    await()
        .atMost(SecureCluster.WAIT)
        .untilAsserted(() ->
            assertThat(lists("root")).allMatch(list -> list.contains(job) && list.contains(old)));
    assertThat(lists("ada")).allMatch(list -> list.contains(job) && !list.contains(old));
    assertThat(lists("bob")).noneMatch(list -> list.contains(job) || list.contains(old));
  }

  private List<String> lists(String user) throws Exception {
    return List.of(
        cluster.send(SecureCluster.basic(user), "/api/jobs", "").body(),
        SchedulerConnection.ask(
            List.of(ClientOptions.HostAndPort.parse(cluster.address(1))),
            cluster.as(user),
            0,
            AdminActions.JOBS_LIST,
            ""));
  }

  @Test
  void anotherUserCannotCancelARunningJob() throws Exception {
    String running =
        submit("ada", "{\"sql\": \"SELECT sum(range) FROM range(100000000000)\"}")
            .required("job")
            .asText();
    String path = "/api/jobs/" + running;
    assertThat(cluster.send(SecureCluster.basic("bob"), path + "/cancel", "{}").statusCode())
        .isEqualTo(404);
    assertThat(cluster.send(SecureCluster.basic("ada"), path + "/result", "").statusCode())
        .isEqualTo(202);
    cluster.send(SecureCluster.basic("root"), path + "/cancel", "{}");
    assertThat(cluster.audited("cancel", running).path("user").asText()).isEqualTo("root");
    assertThat(cluster.audited("job", running).path("result").asText()).isEqualTo("cancelled");
  }

  @Test
  void onlyAnAdminCompletesFileNames() throws Exception {
    Files.writeString(cluster.data.resolve("salaries.csv"), "a\n1\n");
    String body = "{\"sql\": \"FROM 'sal\", \"cursor\": 9}";
    assertThat(cluster.send(SecureCluster.basic("root"), "/api/completions", body).body())
        .contains("salaries");
    assertThat(cluster.send(SecureCluster.basic("bob"), "/api/completions", body).body())
        .doesNotContain("salaries");
  }

  @Test
  void anExecutorsMetricsNeedACertificate() throws Exception {
    try (var probes =
            ProbeServer.start(
                "127.0.0.1",
                0,
                () -> true,
                cluster.executors.getFirst()::metrics,
                cluster.nodes.getLast());
        HttpClient certified = cluster.https("client.stranger")) {
      String url = "https://127.0.0.1:" + probes.port();
      assertThat(cluster.send("", url + "/readyz", "").statusCode()).isEqualTo(200);
      assertThat(cluster.send("", url + "/metrics", "").statusCode()).isEqualTo(403);
      assertThat(cluster.send(certified, "", url + "/metrics", "").body()).contains("mangonel_");
    }
  }

  @Test
  void aNodeTalksOnlyToServersWithANodesName() throws Exception {
    Programs.require("OpenSSL", "openssl version");
    Programs.run(
        directory,
        "sh",
        "-ec",
        """
        openssl genrsa -traditional -out wiki.key 2048
        openssl req -new -key wiki.key -subj /CN=wiki | openssl x509 -req -CA ca.crt -CAkey ca.key \
          -set_serial 1 -days 1 -out wiki.crt
        """);
    var wiki =
        new NodeTls(
            new TlsFiles(
                cluster.file("wiki.crt"),
                cluster.file("wiki.key"),
                cluster.file("ca.crt"),
                List.of("wiki", "node")));
    try (GrpcServer server =
            ((GrpcServer.Start.Running)
                    GrpcServer.start(new HostPort("127.0.0.1", 0), List.of(), NodeGate.guard(wiki)))
                .server();
        Channels ours = NodeGate.channels(cluster.nodes.getFirst());
        Channels theirs = NodeGate.channels(wiki)) {
      var address = new HostPort("127.0.0.1", server.port());
      assertThat(call(ours.to(address), "any/Method", null)).isEqualTo(NO_CONNECTION);
      assertThat(call(theirs.to(address), "any/Method", null)).isEqualTo(ADMITTED);
    }
  }
}
