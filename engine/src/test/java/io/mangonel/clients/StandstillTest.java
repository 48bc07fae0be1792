package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.client.MangonelClient;
import io.mangonel.client.QueryResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A scheduler that stands still: its connection stays open, and nothing comes of it. */
class StandstillTest {
  /** gRPC asks after ten seconds whether the other side is there, and waits five for the answer. */
  private static final Duration CONNECTION_BREAKS = Duration.ofSeconds(15);

  @TempDir private static Path directory;

  /** Another way to the same port, which can be made to say nothing more. */
  private static final class Relay implements AutoCloseable {
    private final ServerSocket server;
    private final int target;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile boolean still;
    private volatile boolean held;

    Relay(int target) throws IOException {
      this.target = target;
      this.server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
      Thread.ofVirtual().start(this::accept);
    }

    private void accept() {
      try {
        while (true) {
          Socket near = server.accept();
          Socket far = new Socket(InetAddress.getLoopbackAddress(), target);
          sockets.addAll(List.of(near, far));
          Thread.ofVirtual().start(() -> copy(near, far));
          Thread.ofVirtual().start(() -> copy(far, near));
        }
      } catch (IOException closed) {
        ended.countDown();
      }
    }

    private void copy(Socket from, Socket to) {
      byte[] bytes = new byte[8192];
      try {
        for (int n = from.getInputStream().read(bytes);
            n >= 0;
            n = from.getInputStream().read(bytes)) {
          if (still) {
            held = true;
            ended.await();
          }
          to.getOutputStream().write(bytes, 0, n);
        }
      } catch (IOException | InterruptedException closed) {
        return; // Both are closed with the relay.
      }
    }

    @Override
    public void close() throws IOException {
      server.close();
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  @Test
  void rowsAreReadFromAnotherSchedulerSoonerThanTheConnectionBreaks() throws IOException {
    try (ClientCluster cluster = new ClientCluster(directory);
        Relay relay = new Relay(cluster.port())) {
      String addresses =
          "127.0.0.1:" + relay.server.getLocalPort() + ",127.0.0.1:" + cluster.port();
      // The answer is too large to come with the flight info.
      try (MangonelClient client = MangonelClient.connect(addresses);
          QueryResult result = client.execute("SELECT 41 + 1 AS x FROM range(20000)")) {
        relay.still = true;
        Instant start = Instant.now();
        assertThat(result.readAll()).hasSize(20_000).containsOnly(List.of(42));
        assertThat(relay.held).isTrue();
        assertThat(Duration.between(start, Instant.now())).isLessThan(CONNECTION_BREAKS);
      }
    }
  }

  @Test
  void aStatementGoesToAnotherSchedulerSoonerThanTheConnectionBreaks(@TempDir Path own)
      throws IOException {
    try (ClientCluster cluster = new ClientCluster(own);
        Relay relay = new Relay(cluster.port());
        MangonelClient client =
            MangonelClient.connect(
                "127.0.0.1:" + relay.server.getLocalPort() + ",127.0.0.1:" + cluster.port())) {
      assertThat(client.execute("SELECT 1").readAll()).containsExactly(List.of(1));
      relay.still = true;
      Instant start = Instant.now();
      assertThat(client.execute("SELECT 2").readAll()).containsExactly(List.of(2));
      assertThat(relay.held).isTrue();
      assertThat(Duration.between(start, Instant.now())).isLessThan(CONNECTION_BREAKS);
    }
  }
}
