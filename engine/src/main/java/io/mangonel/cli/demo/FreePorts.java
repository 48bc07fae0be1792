package io.mangonel.cli.demo;

import io.mangonel.cli.options.CommandFailure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/** Ports are chosen before the processes start, so that all can start at once. */
public final class FreePorts {
  static final String LOOPBACK = "127.0.0.1";

  /**
   * Systems give the ports above these to connections (Linux from 32,768 on, others from 49,152): a
   * server that is started again would find that one of them has its port.
   */
  private static final int FIRST = 20_000;

  private static final int COUNT = 12_000;

  private static final AtomicInteger NEXT =
      new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

  private FreePorts() {}

  /** Returns a free port, and another one at each call. */
  public static int next() {
    return claim("", 0);
  }

  /**
   * The port itself, or a free one for 0, each time another; refuses one in use.
   *
   * @param option the flag to name
   */
  static int claim(String option, int port) {
    if (port != 0) {
      if (isFree(port)) {
        return port;
      }
      throw CommandFailure.failed(
          "port "
              + port
              + " is in use: another server or demo may be running; choose another port with "
              + option);
    }
    for (int i = 0; i < COUNT; i++) {
      int some = FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
      if (isFree(some)) {
        return some;
      }
    }
    throw CommandFailure.failed(
        "no port from " + FIRST + " to " + (FIRST + COUNT - 1) + " can be used on " + LOOPBACK);
  }

  static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      // As servers do: connections of an earlier run that linger do not count.
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.ofLiteral(LOOPBACK), port));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
