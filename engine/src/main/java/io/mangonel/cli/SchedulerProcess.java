package io.mangonel.cli;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.cli.options.PortOptions;
import io.mangonel.flightsql.FlightSqlService;
import io.mangonel.login.Logins;
import io.mangonel.planner.names.Definition;
import io.mangonel.postgres.PgServer;
import io.mangonel.postgres.frame.PgLimits;
import io.mangonel.scheduler.SchedulerConfig;
import io.mangonel.scheduler.SchedulerServer;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.state.StateException;
import io.mangonel.tls.NodeTls;
import io.mangonel.web.WebServer;
import io.mangonel.wire.HostPort;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A scheduler with its services, put together. */
final class SchedulerProcess implements AutoCloseable {
  private final String bind;
  private final SchedulerServer server;
  private final FlightSqlService service;
  private final @Nullable WebServer http;
  private @Nullable PgServer postgres;

  private SchedulerProcess(
      String bind, SchedulerServer server, FlightSqlService service, @Nullable WebServer http) {
    this.bind = bind;
    this.server = server;
    this.service = service;
    this.http = http;
  }

  /** Without HTTP. */
  static SchedulerProcess start(SchedulerConfig config) {
    return start(config, SchedulerServer::endProcess);
  }

  /** Starts one without HTTP, whose fatal error need not end the process. */
  static SchedulerProcess start(SchedulerConfig config, Consumer<Throwable> onFatal) {
    List<FlightSqlService> services = new ArrayList<>();
    Path directory = directory(config);
    try {
      SchedulerServer server =
          SchedulerServer.start(
              config,
              queries -> {
                FlightSqlService service = new FlightSqlService(queries, directory);
                services.add(service);
                return List.of(service.service());
              },
              onFatal);
      return new SchedulerProcess(config.bind(), server, services.getFirst(), null);
    } catch (IOException e) {
      services.forEach(FlightSqlService::close);
      throw CommandFailure.failed(String.valueOf(e.getMessage()));
    }
  }

  /**
   * What relative paths are relative to when a client names no directory. It is a part of what a
   * resent write is known by, so it must not depend on where a scheduler was started.
   */
  private static Path directory(SchedulerConfig config) {
    return config.dataDirectories().isEmpty()
        ? Path.of("").toAbsolutePath().getRoot()
        : config.dataDirectories().getFirst();
  }

  static SchedulerProcess start(SchedulerConfig config, PortOptions ports) {
    OptionalInt pgPort = ports.pgPort();
    SchedulerProcess process = start(config, ports.httpPort());
    try {
      if (pgPort.isPresent()) {
        process.servePostgres(config, pgPort.getAsInt());
      }
      return process;
    } catch (IOException e) {
      process.close();
      throw CommandFailure.failed(
          "cannot serve PostgreSQL's clients on port "
              + pgPort.getAsInt()
              + " ("
              + e.getMessage()
              + "): choose another with --pg-port, or 0 for any free port");
    }
  }

  /** Opens the PostgreSQL port, and returns its URL. */
  String servePostgres(SchedulerConfig config, int port) throws IOException {
    postgres =
        PgServer.start(
            new InetSocketAddress(bind, port), server, directory(config), PgLimits.DEFAULTS);
    return url(postgres);
  }

  private String url(PgServer open) {
    return "postgresql://" + host() + ":" + open.port() + "/mangonel";
  }

  private String host() {
    return bind.contains(":") ? "[" + bind + "]" : bind;
  }

  static SchedulerProcess start(SchedulerConfig config, int httpPort) {
    SchedulerProcess process = start(config);
    try {
      WebServer http =
          WebServer.start(
              config.bind(),
              httpPort,
              process.server.queries(),
              directory(config),
              config.dataDirectories());
      return new SchedulerProcess(config.bind(), process.server, process.service, http);
    } catch (BindException e) {
      process.close();
      throw CommandFailure.failed(
          "port "
              + httpPort
              + " is in use: choose another with --http-port, or 0 for any free port");
    } catch (IOException e) {
      process.close();
      throw CommandFailure.failed("cannot serve HTTP on port " + httpPort + ": " + e.getMessage());
    }
  }

  /** Attaches the configured catalogues, or closes the scheduler and fails. */
  void attach(List<Definition> catalogs) {
    for (Definition catalog : catalogs) {
      String problem;
      try {
        problem =
            switch (server.queries().attach(catalog)) {
              case Answer.Ok<?> _ -> "";
              case Answer.UserFault<?>(String why) -> why;
              case Answer<?> _ -> "the state store is busy; start again";
            };
      } catch (StateException unanswered) {
        problem = "the state store does not answer";
      }
      if (!problem.isEmpty()) {
        close();
        throw CommandFailure.failed("--attach: " + problem);
      }
    }
  }

  Duration idle() {
    return server.queries().idle();
  }

  int port() {
    return server.port();
  }

  @Nullable NodeTls tls() {
    return server.queries().logins().map(Logins::tls).orElse(null);
  }

  /** Returns where the executors of this process reach it. */
  HostPort localAddress() {
    return new HostPort(
        new InetSocketAddress(bind, 0).getAddress().isAnyLocalAddress() ? "127.0.0.1" : bind,
        port());
  }

  /** What scripts wait for. */
  String readyLine() {
    String host = host();
    String line =
        "ready flight=" + (tls() == null ? "grpc://" : "grpc+tls://") + host + ":" + port();
    if (http != null) {
      line += (tls() == null ? " http=http://" : " http=https://") + host + ":" + http.port();
    }
    return postgres == null ? line : line + " postgres=" + url(postgres);
  }

  @Override
  public void close() {
    server.close(); // First: others take its jobs over.
    if (postgres != null) {
      postgres.close();
    }
    if (http != null) {
      http.close();
    }
    service.close();
  }
}
