package io.mangonel.workbench.contest;

import io.mangonel.cli.options.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits for an executor's decoder, which would take processor time from the next contestant. */
final class DecoderWatch {
  private static final String PENDING = "mangonel_decoded_pending ";
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final int ANSWER_MS = 30_000;

  private DecoderWatch() {}

  static void awaitIdle(URI metrics, long limitMs) {
    long untilNs = System.nanoTime() + Duration.ofMillis(limitMs).toNanos();
    while (pending(metrics) > 0) {
      if (System.nanoTime() > untilNs) {
        throw CommandFailure.failed(
            "an executor still decodes after " + limitMs + " ms; raise --time-limit");
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private static double pending(URI metrics) {
    try {
      URLConnection connection = metrics.toURL().openConnection(Proxy.NO_PROXY);
      connection.setReadTimeout(ANSWER_MS);
      try (InputStream text = connection.getInputStream()) {
        return new String(text.readAllBytes(), StandardCharsets.UTF_8)
            .lines()
            .filter(line -> line.startsWith(PENDING))
            .mapToDouble(line -> Double.parseDouble(line.substring(PENDING.length())))
            .findFirst()
            .orElseThrow();
      }
    } catch (IOException e) {
      throw CommandFailure.failed("cannot read " + metrics + ": " + e.getMessage());
    }
  }
}
