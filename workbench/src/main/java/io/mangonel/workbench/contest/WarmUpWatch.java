package io.mangonel.workbench.contest;

import io.mangonel.cli.demo.ChildProcess;
import io.mangonel.cli.options.CommandFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits for a server's warm-up, which would take processor time from the other contestants. */
final class WarmUpWatch {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration WAIT_MAX = Duration.ofMinutes(5);

  private WarmUpWatch() {}

  /** Returns whether the server, which is ready, had a warm-up. */
  static boolean awaitEnd(ChildProcess server) {
    if (!log(server).contains("warm-up begins")) {
      return false;
    }
    long untilNs = System.nanoTime() + WAIT_MAX.toNanos();
    for (String log = log(server); !log.contains("warm-up ended"); log = log(server)) {
      if (log.contains("warm-up failed") || !server.isAlive() || System.nanoTime() > untilNs) {
        throw CommandFailure.failed(
            server.name() + " did not finish its warm-up; its log is " + server.errors());
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    return true;
  }

  static String log(ChildProcess server) {
    try {
      return new String(Files.readAllBytes(server.errors()), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw CommandFailure.failed("cannot read " + server.errors() + ": " + e.getMessage());
    }
  }
}
