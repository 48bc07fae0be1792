package io.mangonel.client;

import java.util.function.Supplier;
import org.apache.arrow.flight.CallStatus;

/**
 * Flight's streams wrap an interrupt in another exception, and leave the thread without its mark.
 */
final class Interrupts {
  private Interrupts() {}

  /** Makes a call that an interrupt ends as a cancelled one, with the thread still marked. */
  static <T> T keeping(Supplier<T> call) {
    try {
      return call.get();
    } catch (RuntimeException e) {
      if (!LinkFailures.isCausedBy(e, InterruptedException.class)) {
        throw e;
      }
      Thread.currentThread().interrupt();
      throw CallStatus.CANCELLED.withCause(e).toRuntimeException();
    }
  }

  /** Runs a short clean-up also on a thread that is interrupted, which keeps its mark. */
  static void deferring(Runnable cleanUp) {
    boolean interrupted = Thread.interrupted();
    try {
      cleanUp.run();
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
