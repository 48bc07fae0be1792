package io.mangonel.client;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Asks the scheduler whether it is still there while an answer is awaited, and breaks the
 * connection when it says nothing, so that the client goes on at another one. gRPC by itself asks
 * no sooner than after ten seconds: a scheduler that stands still, whose jobs others have taken
 * over by then, would hold an answer up for fifteen.
 */
final class Presence implements AutoCloseable {
  private final Supplier<@Nullable SchedulerLink> connection;
  private final CountDownLatch closed = new CountDownLatch(1);

  private Presence(Supplier<@Nullable SchedulerLink> connection) {
    this.connection = connection;
  }

  /**
   * Until it is closed.
   *
   * @param connection the one that is open now, null without one
   */
  static Presence watch(Supplier<@Nullable SchedulerLink> connection) {
    var presence = new Presence(connection);
    Thread.ofVirtual().name("client-presence").start(presence::run);
    return presence;
  }

  private void run() {
    int silences = 0;
    try {
      while (!closed.await(ClientLimits.PRESENCE_EVERY_MS, TimeUnit.MILLISECONDS)) {
        SchedulerLink open = connection.get();
        boolean silent = open != null && open.isAwaiting() && !open.isPresent();
        silences = silent ? silences + 1 : 0;
        if (open != null && silences == ClientLimits.SILENCES_MAX) {
          open.channel().breakOff();
          silences = 0;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
