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
 * Runs a unary call on a single thread once its request has arrived. With a plain executor, gRPC
 * starts a thread each for headers, request and end, which made a sixth of a small query's thread
 * switches. A launch gets no thread at all.
 */
final class CallThreads implements ServerInterceptor, ServerCallExecutorSupplier {
  private static final Logger LOG = LoggerFactory.getLogger(CallThreads.class);

  /** The handler of this method never blocks, so it runs on the transport's thread. */
  static final String LAUNCH = "mangonel.ExecutorService/LaunchTasks";

  private final Executor threads;

  private final boolean guarded;

  /**
   * @param threads an executor that starts a thread for each task
   * @param guarded whether the calls of clients begin with a login, which blocks
   */
  CallThreads(Executor threads, boolean guarded) {
    this.threads = threads;
    this.guarded = guarded;
  }

  /** Gives threads to the events of streaming calls, and of calls that need a login. */
  @Override
  public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
    return hasOneRequest(call) && !(guarded && PortGuard.isOfClient(call)) ? null : threads;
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
    call.request(
        2); // One extra message is requested, so that the handler can refuse a second request.
    Executor on =
        call.getMethodDescriptor().getFullMethodName().equals(LAUNCH) ? Runnable::run : threads;
    return new Arriving<>(on, call, () -> next.startCall(new Requested<>(call), headers));
  }

  /** A call whose messages have been requested already. */
  private static final class Requested<Q, A> extends SimpleForwardingServerCall<Q, A> {
    Requested(ServerCall<Q, A> call) {
      super(call);
    }

    @Override
    public void request(int messages) {}
  }

  /**
   * Receives a call's events on gRPC's transport threads, and passes them to the handler in order.
   */
  private static final class Arriving<Q> extends ServerCall.Listener<Q> {
    private final Executor threads;
    private final ServerCall<Q, ?> call;
    private final Supplier<ServerCall.Listener<Q>> start;
    private final List<Q> requests = new ArrayList<>(1);

    /** The events that the handler has not received yet, guarded by this. */
    private final Queue<Consumer<ServerCall.Listener<Q>>> untold = new ArrayDeque<>(2);

    /** Whether a thread is running the handler. It is guarded by this. */
    private boolean busy;

    /** The handler, or null until the whole request has arrived. It is guarded by this. */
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

    /** Handlers only release the call's resources here. */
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
        threads.execute(() -> {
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
