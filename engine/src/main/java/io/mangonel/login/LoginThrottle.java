package io.mangonel.login;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.Striped;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Spaces out the password checks of clients that keep failing. The wait precedes the check, so
 * neither hanging up early nor guessing in parallel helps. Failures count by address, so a stranger
 * elsewhere cannot lock a user out.
 */
final class LoginThrottle {
  private static final int FREE_FAILURES_OF_NAME = 3;
  private static final int FREE_FAILURES_OF_ADDRESS = 20;
  private static final long FIRST_DELAY_NS = 250_000_000;
  private static final int DOUBLINGS_MAX = 4;
  private static final long WAIT_MAX_NS = 5_000_000_000L;
  private static final int ENTRIES_MAX = 50_000;

  private final Striped<Lock> turns = Striped.lock(64);
  private final Cache<String, Streak> streaks =
      CacheBuilder.newBuilder()
          .maximumSize(ENTRIES_MAX)
          .expireAfterWrite(Duration.ofMinutes(15))
          .build();

  enum Verdict {
    RIGHT,
    WRONG,
    TOO_MANY
  }

  private record Streak(int failures, long lastNs) {
    long waitNs(int free) {
      return failures < free
          ? 0
          : lastNs
              + (FIRST_DELAY_NS << Math.min(failures - free, DOUBLINGS_MAX))
              - System.nanoTime();
    }
  }

  /** Runs {@code check} when it is the client's turn, or gives up after a few seconds. */
  Verdict attempt(String name, String address, BooleanSupplier check) {
    String pair = address + " " + ClientOrigin.shortened(name);
    long deadlineNs = System.nanoTime() + WAIT_MAX_NS;
    Lock turn = turns.get(address);
    while (true) {
      long waitNs;
      turn.lock();
      try {
        waitNs = waitNs(pair, address);
        if (waitNs <= 0) {
          return count(pair, address, check.getAsBoolean());
        }
      } finally {
        turn.unlock();
      }
      if (waitNs > deadlineNs - System.nanoTime() || Thread.currentThread().isInterrupted()) {
        return Verdict.TOO_MANY;
      }
      LockSupport.parkNanos(waitNs);
    }
  }

  private long waitNs(String pair, String address) {
    Streak ofName = streaks.getIfPresent(pair);
    if (ofName != null && ofName.failures == 0) {
      return 0; // This user has just logged in from here, and may share a proxy with a guesser.
    }
    Streak ofAddress = streaks.getIfPresent(address);
    return Math.max(
        ofName == null ? 0 : ofName.waitNs(FREE_FAILURES_OF_NAME),
        ofAddress == null ? 0 : ofAddress.waitNs(FREE_FAILURES_OF_ADDRESS));
  }

  private Verdict count(String pair, String address, boolean right) {
    long nowNs = System.nanoTime();
    if (right) {
      streaks.put(pair, new Streak(0, nowNs));
      return Verdict.RIGHT;
    }
    for (String key : List.of(pair, address)) {
      streaks
          .asMap()
          .merge(key, new Streak(1, nowNs), (old, _) -> new Streak(old.failures + 1, nowNs));
    }
    return Verdict.WRONG;
  }
}
