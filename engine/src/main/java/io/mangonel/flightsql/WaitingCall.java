package io.mangonel.flightsql;

import io.grpc.Context;
import io.mangonel.scheduler.cluster.ClientCall;

/** The current call, while its client waits for a job or reads: hears at once that it has left. */
final class WaitingCall implements AutoCloseable {
  private final ClientCall client;
  private final Context call = Context.current();
  private final Context.CancellationListener listener;

  WaitingCall(ClientCall client) {
    this.client = client;
    this.listener = ifUnanswered(client::leaves);
  }

  /**
   * Runs {@code work} if the client ends the current call, or is cut off, before it is answered.
   */
  static Context.CancellationListener ifUnanswered(Runnable work) {
    Context.CancellationListener heard =
        ended -> {
          if (ended.cancellationCause() != null) { // A call that was answered ends without a cause.
            Thread.startVirtualThread(work);
          }
        };
    Context.current().addListener(heard, Runnable::run);
    return heard;
  }

  ClientCall client() {
    return client;
  }

  @Override
  public void close() {
    call.removeListener(listener);
    client.close();
  }
}
