package io.mangonel.wire.server;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.Reply;
import io.mangonel.wire.UnusableHostException;
import io.mangonel.wire.proto.Received;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Both ends of a call with one request and one answer. */
public final class Calls {
  private static final Logger LOG = LoggerFactory.getLogger(Calls.class);

  private Calls() {}

  /** Makes the call and turns every way it can end into a value. */
  public static <T> Reply<T> ask(HostPort peer, Supplier<T> call) {
    try {
      return new Reply.Answered<>(call.get());
    } catch (RuntimeException failed) {
      return unanswered(peer, failed);
    }
  }

  /** Throws the failure again if it is a bug. */
  private static <T> Reply<T> unanswered(HostPort peer, RuntimeException failure) {
    return switch (failure) {
      case StatusRuntimeException ended -> Reply.of(peer, ended);
      case IllegalStateException closed ->
          new Reply.Unreachable<>(peer + ": " + closed.getMessage());
      case UnusableHostException host -> new Reply.Broken<>(String.valueOf(host.getMessage()));
      case IllegalArgumentException unreadable ->
          new Reply.Broken<>(peer + " gave an answer we cannot read: " + unreadable.getMessage());
      default -> throw failure;
    };
  }

  /**
   * Works like {@link #ask} without waiting.
   *
   * @param call starts the call, with the observer that it is given
   * @param read converts the answer
   */
  public static <A, T> CompletableFuture<Reply<T>> askLater(
      HostPort peer, Consumer<StreamObserver<A>> call, Function<A, T> read) {
    var reply = new CompletableFuture<Reply<T>>();
    try {
      call.accept(
          new StreamObserver<>() {
            @Override
            public void onNext(A answer) {
              reply.complete(ask(peer, () -> read.apply(answer)));
            }

            @Override
            public void onError(Throwable ended) {
              reply.complete(Reply.of(peer, ended));
            }

            @Override
            public void onCompleted() {
              if (!reply.isDone()) {
                reply.complete(new Reply.Broken<>(peer + " ended a call without an answer"));
              }
            }
          });
    } catch (RuntimeException failed) {
      reply.complete(unanswered(peer, failed));
    }
    return reply;
  }

  /** {@link #answer} for a call whose answer says no more than that it arrived. */
  public static void receive(String name, StreamObserver<Received> observer, Runnable work) {
    answer(
        name,
        observer,
        () -> {
          work.run();
          return Received.getDefaultInstance();
        });
  }

  /** Answers the call; a bug on this side is logged here and told to the peer without a trace. */
  public static <T> void answer(String name, StreamObserver<T> observer, Supplier<T> work) {
    T answer;
    try {
      answer = work.get();
    } catch (RuntimeException | NoClassDefFoundError failed) {
      observer.onError(status(name, failed).asRuntimeException());
      return;
    }
    observer.onNext(answer);
    observer.onCompleted();
  }

  /** Works like {@link #answer}, on whichever thread completes the work. */
  public static <T> void answerLater(
      String name, StreamObserver<T> observer, Supplier<CompletableFuture<T>> work) {
    var _ =
        CompletableFuture.completedFuture(work)
            .thenCompose(Supplier::get)
            .whenComplete((answer, failure) -> {
              if (failure == null) {
                observer.onNext(answer);
                observer.onCompleted();
              } else { // A dependent future always wraps the cause.
                Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
                observer.onError(status(name, cause).asRuntimeException());
              }
            });
  }

  private static Status status(String name, Throwable failure) {
    return switch (failure) {
      case IllegalArgumentException refused ->
          Status.INVALID_ARGUMENT.withDescription(name + ": " + refused.getMessage());
      case Reply.Rejection refused ->
          Status.FAILED_PRECONDITION.withDescription(name + ": " + refused.getMessage());
      default -> {
        LOG.error("{} failed", name, failure);
        if (failure instanceof NoClassDefFoundError) {
          // A class that could not be initialised fails every call, while the server looks alive.
          Thread thread = Thread.currentThread();
          thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
        }
        yield Status.INTERNAL.withDescription(name + " failed: " + failure);
      }
    };
  }
}
