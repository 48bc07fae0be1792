package io.mangonel.postgres;

import io.mangonel.identity.Identity;
import io.mangonel.login.ClientOrigin;
import io.mangonel.login.Logins;
import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.postgres.frame.PgInput;
import io.mangonel.postgres.frame.PgLimits;
import io.mangonel.postgres.frame.PgMessage;
import io.mangonel.postgres.frame.PgOutput;
import io.mangonel.postgres.session.PgInterrupts;
import io.mangonel.postgres.session.PgServices;
import io.mangonel.postgres.session.PgSession;
import io.mangonel.scheduler.query.CancelKeys;
import io.mangonel.scheduler.query.JobSummary;
import io.mangonel.state.StateException;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One connection from its first message to its end, on a virtual thread. */
final class PgConnection {
  private static final Logger LOG = LoggerFactory.getLogger(PgConnection.class);
  private static final int CANCEL_REQUEST = 80_877_102;
  private static final long PAUSE_MS = 100;

  private final Channel channel;
  private final PgServices services;
  private final CancelKeys keys;
  private final PgLimits limits;
  private final PgInput input;
  private final PgOutput output;
  private final PgInterrupts interrupts = new PgInterrupts();
  private final long startNs = System.nanoTime();

  PgConnection(Channel channel, PgServices services, CancelKeys keys, PgLimits limits) {
    this.channel = channel;
    this.services = services;
    this.keys = keys;
    this.limits = limits;
    Logins logins = services.queries().logins().orElse(null);
    input = new PgInput(channel, logins == null ? null : () -> tls(logins), limits.stallMs());
    output = new PgOutput(channel, limits.stallMs());
    channel.pipeline().addLast(input);
    var _ =
        channel
            .closeFuture()
            .addListener(_ -> {
              input.closed();
              Thread.startVirtualThread(interrupts::disconnect);
            });
  }

  private static SslHandler tls(Logins logins) {
    SSLEngine engine = logins.tls().current().jdk().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    return new SslHandler(engine);
  }

  /**
   * @param places holds a permit for each further session; a cancel request needs none
   */
  void serve(Semaphore places) {
    try {
      PgMessage first = duringLogin();
      int version = first.int32();
      if (version == CANCEL_REQUEST) {
        keys.cancel(first.bytes(Long.BYTES).getLong());
      } else {
        PgStartup startup = PgStartup.read(version, first, output);
        Supplier<Identity> login = logIn(startup);
        if (!places.tryAcquire()) {
          throw new PgException(
              SqlState.TOO_MANY_CONNECTIONS,
              "this scheduler has " + limits.connections() + " connections already");
        }
        try {
          converse(startup, login);
        } finally {
          places.release();
        }
      }
    } catch (PgException e) {
      output.fatal(e);
    } catch (StateException e) {
      output.fatal(
          new PgException(
              SqlState.INSUFFICIENT_RESOURCES, "the state store does not answer; try again later"));
    } catch (RuntimeException e) {
      LOG.error("a PostgreSQL connection failed", e);
    } finally {
      var _ = channel.close();
    }
  }

  private Supplier<Identity> logIn(PgStartup startup) {
    var origin =
        ClientOrigin.of(
            "postgresql", channel.remoteAddress(), startup.settings().get(JobSummary.APPLICATION));
    return services
        .queries()
        .logins()
        .map(logins ->
            new PgLogin(logins, origin, output, this::duringLogin)
                .run(startup, channel.pipeline().get(SslHandler.class)))
        .orElse(origin::anonymous);
  }

  private void converse(PgStartup startup, Supplier<Identity> login) {
    input.loggedIn();
    output.begin('R').int32(0);
    output.end();
    startup.checkDatabase();
    long key = keys.register(interrupts::cancel);
    try (var session =
        new PgSession(services, output, interrupts, login, (int) (key >> 32), startup.settings())) {
      output.begin('K').int64(key);
      output.end();
      session.ready();
      while (true) {
        PgMessage message =
            input
                .next(session.idleLimitMs())
                .orElseThrow(() ->
                    new PgException(
                        SqlState.IDLE_TRANSACTION,
                        "terminating connection due to idle-in-transaction timeout"));
        if (!onNewThread(() -> handleWhileBusy(session, message))) {
          return;
        }
      }
    } finally {
      keys.forget(key);
    }
  }

  /** Handles messages until the client pauses. Returns false if it has said goodbye. */
  private boolean handleWhileBusy(PgSession session, PgMessage first) {
    for (var next = Optional.of(first); next.isPresent(); next = input.next(PAUSE_MS)) {
      if (next.get().type() == 'X') {
        session.terminate(next.get());
        return false;
      }
      session.handle(next.get());
    }
    return true;
  }

  /**
   * The stack of a statement, and the buffers that libraries keep for its thread, end with that
   * thread.
   */
  private static boolean onNewThread(Supplier<Boolean> work) {
    try {
      return CompletableFuture.supplyAsync(work, Thread::startVirtualThread).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private PgMessage duringLogin() {
    return input
        .next(limits.loginMs() - (System.nanoTime() - startNs) / 1_000_000)
        .orElseThrow(
            () -> new PgException(SqlState.PROTOCOL_VIOLATION, "the login did not end in time"));
  }

  /** Ends the connection behind its present statement. */
  void shutDown() {
    input.end(PgException.shutdown());
  }
}
