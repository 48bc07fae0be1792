package io.mangonel.client;

import io.mangonel.wire.HostPort;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStatusCode;

/**
 * The tries of one exchange: every address once, then round after round until the time is up. An
 * exchange may wait for hours, so the time begins anew when a scheduler was there in between.
 */
final class ExchangeTries {
  private final ClientSession.Setup setup;
  private final Consumer<String> notices;
  private final Semaphore wakes;
  private final Map<HostPort, Miss> misses = new LinkedHashMap<>();
  private long brokenNs;
  private long pauseMs = ClientLimits.PAUSE_MIN_MS;
  private int failures;
  private int outages;

  /** Whether a scheduler was there when the present try began. */
  private boolean reached;

  private long reachedNs;

  /**
   * @param wakes gets a permit when a pause has to end
   */
  ExchangeTries(ClientSession.Setup setup, Consumer<String> notices, Semaphore wakes) {
    this.setup = setup;
    this.notices = notices;
    this.wakes = wakes;
  }

  /**
   * Begins a try, and returns whether it has waited for the server. A connection alone shows
   * nothing, because it may be a proxy's.
   */
  boolean begin(LinkChannel channel) {
    boolean othersUntried = failures + 1 < setup.addresses().size();
    channel.connectWithin(
        othersUntried ? ClientLimits.CONNECT_BRIEFLY_MS : ClientLimits.CONNECT_TIMEOUT_MS);
    reached = false;
    if (failures > 0) {
      channel.awaitConnection();
      reached = channel.answersProbe();
      reachedNs = System.nanoTime();
    }
    return failures > 0;
  }

  /**
   * Returns true when the next try is due or the thread is interrupted, and false if there is none.
   *
   * @param contacted whether a scheduler has ever answered this client
   */
  boolean awaitNextTry(HostPort asked, FlightRuntimeException e, Miss miss, boolean contacted) {
    // A question whose deadline has passed was not held by a healthy scheduler.
    if (e.status().code() != FlightStatusCode.TIMED_OUT && beginsAnotherOutage(miss)) {
      outages++;
      failures = 0;
      misses.clear();
      pauseMs = ClientLimits.PAUSE_MIN_MS;
    }
    misses.put(asked, miss);
    if (failures++ == 0) {
      brokenNs = System.nanoTime();
      if (contacted) {
        announce("the scheduler at " + asked + " does not answer");
      }
    }
    if (failures < setup.addresses().size()) {
      return true;
    }
    // A port at which a scheduler has answered may be another program's only for a moment.
    boolean hopeless = !contacted && misses.values().stream().allMatch(Miss::foreign);
    if (hopeless || msSince(brokenNs) >= setup.retryMs()) {
      return false;
    }
    if (!contacted && failures == setup.addresses().size()) {
      announce(nobodyAnswers());
    }
    pause();
    return true;
  }

  private boolean beginsAnotherOutage(Miss miss) {
    return reached
        && (miss.equals(Miss.DOWN) || miss.equals(Miss.SILENT))
        && msSince(reachedNs) >= ClientLimits.BETWEEN_OUTAGES_MIN_MS
        && outages < ClientLimits.OUTAGES_MAX;
  }

  private static long msSince(long ns) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - ns);
  }

  String nobodyAnswers() {
    return misses.entrySet().stream()
        .map(tried -> tried.getValue().at(tried.getKey().toString()))
        .collect(Collectors.joining(", ", "no scheduler answers at ", ""));
  }

  private void announce(String trouble) {
    if (setup.retryMs() > 0) {
      String seconds = BigDecimal.valueOf(setup.retryMs(), 3).stripTrailingZeros().toPlainString();
      notices.accept(trouble + "; trying again for up to " + seconds + " s");
    }
  }

  private void pause() {
    try {
      var _ = wakes.tryAcquire(pauseMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    pauseMs = Math.min(ClientLimits.PAUSE_MAX_MS, 2 * pauseMs);
  }
}
