package io.mangonel.client;

import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.arrow.flight.CallStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The answers of a link that hold its memory. The link may be closed by another thread than the one
 * that uses a batch, so its memory goes with the last answer. It is thread-safe.
 */
final class OpenAnswers {
  private static final Logger LOG = LoggerFactory.getLogger(OpenAnswers.class);

  /**
   * @param reader the thread that may be using the present batch
   */
  private record Open(Runnable free, @Nullable Thread reader) {}

  private final IdentityHashMap<Object, Open> open = new IdentityHashMap<>();
  private @Nullable Runnable afterLast;

  synchronized void add(Object answer, Runnable free) {
    open.put(answer, new Open(free, null));
  }

  /**
   * Goes to an answer's next batch. One that is closed fails, because it may seem to be at its end.
   */
  synchronized boolean next(Object answer, BooleanSupplier next) {
    Open known = open.get(answer);
    if (known == null) {
      throw CallStatus.CANCELLED.withDescription("the client is closed").toRuntimeException();
    }
    add(answer, known.free);
    boolean more = next.getAsBoolean();
    open.put(answer, new Open(known.free, Thread.currentThread()));
    return more;
  }

  /** Frees an answer, unless that is done. */
  synchronized void close(Object answer) {
    Open known = open.remove(answer);
    try {
      if (known != null) {
        known.free.run();
      }
    } finally {
      endIfUnused();
    }
  }

  /** Frees the answers that no other thread may be using, and runs {@code end} after the last. */
  synchronized void closeAll(Runnable end) {
    for (Object answer : List.copyOf(open.keySet())) {
      Open known = open.get(answer);
      if (known != null && (known.reader == null || known.reader.equals(Thread.currentThread()))) {
        try {
          close(answer);
        } catch (IllegalStateException e) {
          LOG.warn("an answer did not end cleanly", e);
        }
      }
    }
    afterLast = end;
    endIfUnused();
  }

  private void endIfUnused() {
    Runnable end = afterLast;
    if (end != null && open.isEmpty()) {
      afterLast = null;
      end.run();
    }
  }
}
