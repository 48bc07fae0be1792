package io.mangonel.clients;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Another way to a port, which can be made to say nothing more, or to end its connections. */
final class TcpRelay implements AutoCloseable {
  private final ServerSocket server;
  private final int target;
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicInteger connections = new AtomicInteger();
  private volatile boolean still;
  private volatile boolean held;
  private volatile boolean away;

  TcpRelay(int target) throws IOException {
    this.target = target;
    this.server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::accept);
  }

  String address() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  void standStill() {
    still = true;
  }

  /** Whether it has kept bytes back. */
  boolean hasHeld() {
    return held;
  }

  /** How many connections it has passed on. */
  int connections() {
    return connections.get();
  }

  /** Ends the present connections. */
  void cut() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  /** Ends new connections, too, until {@link #comeBack}. */
  void goAway() throws IOException {
    away = true;
    cut();
  }

  void comeBack() {
    away = false;
  }

  private void accept() {
    try {
      while (true) {
        Socket near = server.accept();
        if (away) {
          near.close();
          continue;
        }
        Socket far = new Socket(InetAddress.getLoopbackAddress(), target);
        sockets.addAll(List.of(near, far));
        connections.incrementAndGet();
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
    cut();
  }
}
