package io.mangonel.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.mangonel.cli.client.AdminReports;
import io.mangonel.cli.client.SchedulerConnection;
import io.mangonel.cli.doctor.PeerChecks;
import io.mangonel.cli.options.ClientOptions.HostAndPort;
import io.mangonel.client.ClientException;
import io.mangonel.client.ClientLogin;
import io.mangonel.client.MangonelClient;
import io.mangonel.flightsql.AdminActions;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLServerSocketFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client names what answers in place of a scheduler, and goes on to the next address. */
@Timeout(120)
class WrongAddressTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @TempDir private static Path directory;
  private static @Nullable ProcessCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster =
        new ProcessCluster(
            directory,
            Files.createDirectory(directory.resolve("data")),
            new ProcessCluster.Setup(1, 1, "push"));
  }

  @AfterAll
  static void stop() {
    cluster().close();
  }

  private static ProcessCluster cluster() {
    return Objects.requireNonNull(cluster);
  }

  private static void assertNamed(int port, String name) {
    var wrong = new HostAndPort("127.0.0.1", port);
    String told = wrong + " (that is " + name + ", not a scheduler's Flight SQL port)";
    var patient = MangonelClient.Options.DEFAULTS.withRetry(Duration.ofHours(1));
    try (MangonelClient client = MangonelClient.connect(wrong.toString(), patient)) {
      assertThatThrownBy(() -> client.execute("SELECT 1"))
          .isInstanceOf(ClientException.class)
          .hasMessageContaining(told);
    }
    assertThat(PeerChecks.run(List.of(wrong), ClientLogin.NONE).getFirst().detail()).contains(told);
    assertPassedOver(wrong);
  }

  private static void assertPassedOver(HostAndPort wrong) {
    var once = MangonelClient.Options.DEFAULTS.withRetry(Duration.ZERO);
    try (MangonelClient client = MangonelClient.connect(wrong + "," + cluster().address(), once)) {
      assertThat(client.execute("SELECT 42").readAll()).containsExactly(List.of(42));
    }
    assertThat(SchedulerConnection.listJobs(List.of(wrong, cluster().address()))).startsWith("[");
  }

  /** Greets each connection, and waits for the client to close it. */
  private static void greet(ServerSocket server, String greeting) {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          while (!server.isClosed()) {
            try (Socket client = server.accept()) {
              client.getOutputStream().write(greeting.getBytes(StandardCharsets.US_ASCII));
              client.shutdownOutput();
              client.getInputStream().transferTo(OutputStream.nullOutputStream());
            } catch (IOException _) {
              // The client has left, or the test has closed the server.
            }
          }
        });
  }

  @Test
  void ourOwnOtherPorts() {
    assertNamed(cluster().httpPort(), "Mangonel's web page or metrics on --http-port");
    String executors =
        SchedulerConnection.ask(List.of(cluster().address()), AdminActions.EXECUTORS_LIST, "");
    String executor = AdminReports.read(executors).path(0).path("address").asText();
    assertNamed(HostAndPort.parse(executor).port(), "a Mangonel executor");
    assertThat(cluster().bugs()).isEmpty();
  }

  @Test
  void serversOfOtherProtocols() throws IOException {
    try (ServerSocket http = new ServerSocket(0, 10, LOOPBACK);
        ServerSocket ssh = new ServerSocket(0, 10, LOOPBACK);
        ServerSocket mail = new ServerSocket(0, 10, LOOPBACK);
        ServerSocket tls =
            SSLServerSocketFactory.getDefault().createServerSocket(0, 10, LOOPBACK)) {
      greet(http, "HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\n\r\n");
      greet(ssh, "SSH-2.0-Example\r\n");
      greet(mail, "220 ready\r\n");
      greet(tls, "hello");
      assertNamed(http.getLocalPort(), "an HTTP server");
      assertNamed(ssh.getLocalPort(), "an SSH server");
      assertNamed(mail.getLocalPort(), "a server of another protocol");
      assertNamed(tls.getLocalPort(), "a server that requires TLS");
    }
  }

  @Test
  void anotherGrpcServer() throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0)).build().start();
    try {
      assertNamed(server.getPort(), "a gRPC server without Flight SQL");
    } finally {
      server.shutdownNow();
    }
  }

  /** The kernel accepts connections for it, as it does for a stopped process. */
  @Test
  void aServerThatStandsStillIsLeft() throws IOException {
    try (ServerSocket still = new ServerSocket(0, 10, LOOPBACK)) {
      var address = new HostAndPort("127.0.0.1", still.getLocalPort());
      assertPassedOver(address);
      var page = new HostAndPort("127.0.0.1", cluster().httpPort());
      assertThatThrownBy(() -> SchedulerConnection.listJobs(List.of(address, page)))
          .hasMessageContaining(address + " (timed out), " + page + " (that is");
    }
  }
}
