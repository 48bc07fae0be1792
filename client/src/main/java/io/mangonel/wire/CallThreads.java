package io.mangonel.wire;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call with one request begins when all of it has arrived, on one thread, where it may block. An
 * executor given to gRPC starts a thread for the headers, one for the request and one for the end:
 * a sixth of all switches between threads that a small query takes.
 */
final class CallThreads implements ServerInterceptor, ServerCallExecutorSupplier {
  private static final Logger LOG = LoggerFactory.getLogger(CallThreads.class);

  private final Executor threads;

  /**
   * @param threads one for each task given to it
   */
  CallThreads(Executor threads) {
    this.threads = threads;
  }

  /** A thread for whatever happens to a call with a stream of requests; none for the others. */
  @Override
  public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
    return hasOneRequest(call) ? null : threads;
  }

  private static boolean hasOneRequest(ServerCall<?, ?> call) {
    return call.getMethodDescriptor().getType().clientSendsOneMessage();
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!hasOneRequest(call)) {
      return next.startCall(call, headers);
    }
    call.request(2); // One more than there may be: whoever handles the call refuses a second.
    return new Arriving<>(threads, call, () -> next.startCall(new Requested<>(call), headers));
  }

  /** Its messages were asked for before. */
  private static final class Requested<Q, A> extends SimpleForwardingServerCall<Q, A> {
    Requested(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    public void request(int messages) {}
  }

  /**
   * gRPC tells what happens to the call here, one thing after another, on the threads of its
   * connections. The handler hears the same, also one after another.
   */
  private static final class Arriving<Q> extends ServerCall.Listener<Q> {
    private final Executor threads;
    private final ServerCall<Q, ?> call;
    private final Supplier<ServerCall.Listener<Q>> start;
    private final List<Q> requests = new ArrayList<>(1);

    /** What the handler has still to hear; guarded by this. */
    private final Queue<Consumer<ServerCall.Listener<Q>>> untold = new ArrayDeque<>(2);

    /** Whether a thread is with the handler; guarded by this. */
    private boolean busy;

    /** Null until all has arrived; guarded by this. */
    private ServerCall.@Nullable Listener<Q> handler;

    Arriving(Executor threads, ServerCall<Q, ?> call, Supplier<ServerCall.Listener<Q>> start) {
      this.threads = threads;
      this.call = call;
      this.start = start;
    }

    @Override
    public void onMessage(Q request) {
      requests.add(request);
    }

    @Override
    public void onHalfClose() {
      synchronized (this) {
        busy = true;
      }
      onThread(this::begin);
    }

    private void begin() {
      ServerCall.Listener<Q> started = start.get();
      requests.forEach(started::onMessage);
      requests.clear();
      started.onHalfClose();
      synchronized (this) {
        handler = started;
      }
      tellRest(started);
    }

    @Override
    public void onReady() {
      tell(ServerCall.Listener::onReady, true);
    }

    @Override
    public void onCancel() {
      tell(ServerCall.Listener::onCancel, true);
    }

    /** Nobody does more than to let go of what the call had. */
    @Override
    public void onComplete() {
      tell(ServerCall.Listener::onComplete, false);
    }

    private void tell(Consumer<ServerCall.Listener<Q>> what, boolean mayBlock) {
      ServerCall.Listener<Q> told;
      synchronized (this) {
        untold.add(what);
        told = handler;
        if (busy || told == null) {
          return;
        }
        busy = true;
      }
      if (mayBlock) {
        onThread(() -> tellRest(told));
      } else {
        tellRest(told);
      }
    }

    private void tellRest(ServerCall.Listener<Q> told) {
      while (true) {
        Consumer<ServerCall.Listener<Q>> next;
        synchronized (this) {
          next = untold.poll();
          if (next == null) {
            busy = false;
            return;
          }
        }
        next.accept(told);
      }
    }

    private void onThread(Runnable work) {
      Runnable ofCall = Context.current().wrap(work);
      try {
        threads.execute(
            () -> {
              try {
                ofCall.run();
              } catch (RuntimeException | Error bug) {
                LOG.error("{} failed", call.getMethodDescriptor().getFullMethodName(), bug);
                close(Status.INTERNAL.withDescription("internal error: " + bug));
              }
            });
      } catch (RejectedExecutionException closed) {
        close(Status.UNAVAILABLE.withDescription("the server is closed"));
      }
    }

    private void close(Status status) {
      try {
        call.close(status, new Metadata());
      } catch (IllegalStateException ended) {
        LOG.debug("the call had ended", ended);
      }
    }
  }
}
