package io.mangonel.scheduler;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.mangonel.catalog.Catalog;
import io.mangonel.catalog.ClusterTimeZone;
import io.mangonel.catalog.Meanings;
import io.mangonel.catalog.Sessions;
import io.mangonel.catalog.StoredColumns;
import io.mangonel.core.owner.OwnerLimits;
import io.mangonel.identity.UserStore;
import io.mangonel.login.Logins;
import io.mangonel.login.SchedulerGate;
import io.mangonel.planner.Planner;
import io.mangonel.planner.database.NativeLibrary;
import io.mangonel.rights.ClusterKey;
import io.mangonel.rights.DeniedException;
import io.mangonel.scheduler.access.JobTerms;
import io.mangonel.scheduler.exchange.ClusterExchange;
import io.mangonel.scheduler.job.PlanRehearsal;
import io.mangonel.scheduler.limits.ShellLimits;
import io.mangonel.scheduler.loop.Clock;
import io.mangonel.scheduler.query.CancelKeys;
import io.mangonel.scheduler.query.CatalogStatements;
import io.mangonel.scheduler.query.QueryService;
import io.mangonel.scheduler.run.SchedulerRun;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateException;
import io.mangonel.tls.NodeGate;
import io.mangonel.tls.NodeTls;
import io.mangonel.wire.Channels;
import io.mangonel.wire.GrpcServer;
import io.mangonel.wire.HostPort;
import io.mangonel.wire.peer.PeerClient;
import io.mangonel.wire.peer.PeerService;
import io.mangonel.wire.scheduler.SchedulerPeerService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running scheduler: state store, event loop, gRPC server. Several may run in one process. */
public final class SchedulerServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SchedulerServer.class);

  /** {@code EX_SOFTWARE} of sysexits. */
  public static final int FATAL_EXIT_CODE = 70;

  private final Parts parts;
  private final ClusterExchange exchange;
  private final Incarnations incarnations;
  private final QueryService queries;
  private final CancelKeys cancelKeys;
  private final GrpcServer server;
  private final List<Path> dataDirectories;

  private SchedulerServer(
      Parts parts,
      ClusterExchange exchange,
      Incarnations incarnations,
      QueryService queries,
      CancelKeys cancelKeys,
      GrpcServer server,
      List<Path> dataDirectories) {
    this.dataDirectories = dataDirectories;
    this.cancelKeys = cancelKeys;
    this.parts = parts;
    this.exchange = exchange;
    this.incarnations = incarnations;
    this.queries = queries;
    this.server = server;
  }

  /** As {@link #start(SchedulerConfig, Function, Consumer)}; a fatal error ends the process. */
  public static SchedulerServer start(
      SchedulerConfig config, Function<QueryService, List<BindableService>> clientServices)
      throws IOException {
    return start(config, clientServices, SchedulerServer::endProcess);
  }

  /** Logs a fatal error, and ends the process at once. */
  public static void endProcess(Throwable fatal) {
    if (fatal instanceof StateException) {
      LOG.error("this scheduler ends: {}", fatal.getMessage()); // Says all: a full disk, mostly.
    } else {
      LOG.error("this scheduler ends: {}", fatal.toString(), fatal);
    }
    Runtime.getRuntime().halt(FATAL_EXIT_CODE);
  }

  /**
   * Opens the store, takes over the jobs in it and serves.
   *
   * @param clientServices more services for the same port, given what they may ask
   * @param onFatal gets an error that no code of ours expected: the process has to end, because
   *     what the server holds in memory cannot be trusted any more
   * @throws IOException when the port is in use, or the store cannot be opened; the message is for
   *     a person
   */
  public static SchedulerServer start(
      SchedulerConfig config,
      Function<QueryService, List<BindableService>> clientServices,
      Consumer<Throwable> onFatal)
      throws IOException {
    NativeLibrary.sweep();
    Engine engine = Engine.open(config);
    StateStores.Opened state;
    try {
      state = StateStores.open(config, line -> onFatal.accept(new StateException(line)));
    } catch (IOException | RuntimeException e) {
      engine.planner.close();
      throw e;
    }
    return start(
        config,
        new Parts(
            state.store(),
            state.shared(),
            true,
            engine,
            NodeGate.channels(config.login().tls()),
            onFatal),
        clientServices);
  }

  /**
   * One of several schedulers in one process.
   *
   * @param store what they share; whoever made it closes it, after them
   */
  public static SchedulerServer startAmong(
      SchedulerConfig config,
      StateBackend store,
      Function<QueryService, List<BindableService>> clientServices,
      Consumer<Throwable> onFatal)
      throws IOException {
    return start(
        config,
        new Parts(
            store,
            true,
            false,
            Engine.open(config),
            NodeGate.channels(config.login().tls()),
            onFatal),
        clientServices);
  }

  /** The DuckDB that plans, and its version. */
  private record Engine(Planner planner, String version) {
    static Engine open(SchedulerConfig config) throws IOException {
      Planner planner;
      try {
        planner = Planner.open(config.dataDirectories(), config.stores());
      } catch (IllegalStateException e) {
        throw new IOException("cannot open DuckDB: " + e.getMessage(), e);
      }
      try {
        return new Engine(planner, planner.engineVersion());
      } catch (IllegalStateException e) {
        planner.close();
        throw new IOException("cannot open DuckDB: " + e.getMessage(), e);
      }
    }
  }

  /** What is closed with the server, and who hears of its end. */
  private record Parts(
      StateBackend state,
      boolean shared,
      boolean closesState,
      Engine engine,
      Channels channels,
      Consumer<Throwable> onFatal) {
    void close() {
      channels.close();
      engine.planner.close();
      if (closesState) {
        state.close();
      }
    }
  }

  private static SchedulerServer start(
      SchedulerConfig config,
      Parts parts,
      Function<QueryService, List<BindableService>> clientServices)
      throws IOException {
    try {
      return assemble(config, parts, clientServices);
    } catch (IOException | RuntimeException e) {
      parts.close();
      throw e;
    }
  }

  private static SchedulerServer assemble(
      SchedulerConfig config,
      Parts parts,
      Function<QueryService, List<BindableService>> clientServices)
      throws IOException {
    Logins logins = Logins.open(parts.state, config.login(), config.bind(), config.state());
    var clock = new Clock();
    var exchange = ClusterExchange.open(config.stores(), parts.state);
    var sessions = new Sessions(parts.state, parts.engine.version);

    CatalogStatements catalog = catalog(config, parts, sessions, clock);
    var incarnations =
        new Incarnations(
            identity -> {
              var run = new SchedulerRun(setup(config, parts, identity, clock, catalog, exchange));
              run.every(ShellLimits.SESSION_SWEEP_MS, () -> removeUnused(sessions, clock));
              run.audit().writeTo(config.login().audit(), catalog);
              if (logins != null) { // An idle scheduler must reload its TLS files, too.
                run.every(NodeTls.CHECK_EVERY_MS, logins.tls()::current);
              }
              return run;
            },
            parts.shared,
            clock,
            parts.onFatal);
    Function<SchedulerRun, QueryService.Serving> serving =
        run -> run.serving(catalog, config.executorWaitMs());

    var queries =
        new QueryService(
            serving.apply(incarnations.present()), catalog, logins, config.login().audit());
    List<ServerServiceDefinition> services = new ArrayList<>();
    services.add(SchedulerPeerService.of(() -> incarnations.present().service()));
    var cancelKeys = new CancelKeys(queries, new PeerClient(parts.channels));
    services.add(
        PeerService.of(() -> incarnations.present().peerService(), cancelKeys::cancelHere));
    clientServices.apply(queries).forEach(service -> services.add(service.bindService()));
    var bind = new HostPort(config.bind(), config.port());
    return switch (GrpcServer.start(
        bind, services, logins == null ? null : SchedulerGate.guard(logins))) {
      case GrpcServer.Start.Failed(String message) -> {
        incarnations.close();
        throw new IOException(message);
      }
      case GrpcServer.Start.Running(GrpcServer server) -> {
        try {
          incarnations.start(
              new HostPort(config.bind(), server.port()),
              next -> queries.serve(serving.apply(next)));
        } catch (RuntimeException e) {
          server.close();
          incarnations.close();
          throw new IOException("cannot start on its store: " + e.getMessage(), e);
        }
        yield new SchedulerServer(
            parts, exchange, incarnations, queries, cancelKeys, server, config.dataDirectories());
      }
    };
  }

  private static CatalogStatements catalog(
      SchedulerConfig config, Parts parts, Sessions sessions, Clock clock) throws IOException {
    var key = new ClusterKey(config.login().secretKeyFile());
    try {
      key.check();
    } catch (DeniedException unfit) {
      throw new IOException(unfit.text(), unfit);
    }
    var shared = new Catalog(parts.state, parts.engine.version);
    var users = new UserStore(parts.state);
    return new CatalogStatements(
        shared,
        sessions,
        new Meanings(parts.state, shared, sessions, timeZone(config, parts)),
        users,
        new JobTerms(users, key, config.login().tls() != null),
        clock,
        config.jobs().timeoutMs());
  }

  private static SchedulerRun.Setup setup(
      SchedulerConfig config,
      Parts parts,
      Incarnations.Identity identity,
      Clock clock,
      CatalogStatements catalog,
      ClusterExchange exchange) {
    return new SchedulerRun.Setup(
        parts.state,
        parts.shared,
        identity.self(),
        identity.formerly(),
        parts.channels,
        clock,
        OwnerLimits.DEFAULTS
            .withHeapBytes(Runtime.getRuntime().maxMemory())
            .withRetentionMs(config.retentionMs())
            .withJobs(config.jobs().running(), config.jobs().queued()),
        parts.engine.version,
        parts.engine.planner,
        PlanRehearsal.inOwnJvm(config.dataDirectories(), config.stores()),
        catalog::statement,
        exchange,
        identity.onFatal());
  }

  /** Of sessions that set none: one for all schedulers over the store. */
  private static String timeZone(SchedulerConfig config, Parts parts) throws IOException {
    Planner planner = parts.engine.planner;
    String wanted = config.timeZone();
    try {
      boolean others =
          parts.shared && !parts.state.scanKeys(Keyspace.SCHEDULERS, "", "", 1).isEmpty();
      String known = wanted == null ? null : planner.timeZone(wanted);
      return switch (ClusterTimeZone.agree(parts.state, known, planner.timeZone(), others)) {
        case ClusterTimeZone.Outcome.Agreed(String name) -> name;
        case ClusterTimeZone.Outcome.Refused(String message) -> throw new IOException(message);
      };
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    } catch (StateException e) {
      throw new IOException("cannot start on its store: " + e.getMessage(), e);
    }
  }

  private static void removeUnused(Sessions sessions, Clock clock) {
    sessions.removeUnused(clock.nowMs() - ShellLimits.SESSION_TTL_MS, ShellLimits.SESSIONS_MAX);
  }

  public QueryService queries() {
    return queries;
  }

  public StoredColumns storedColumns() {
    return new StoredColumns(parts.state, parts.engine.version);
  }

  public List<Path> dataDirectories() {
    return dataDirectories;
  }

  public CancelKeys cancelKeys() {
    return cancelKeys;
  }

  /** The port it listens on. */
  public int port() {
    return server.port();
  }

  /** Hands its jobs over, stops serving and closes the store. */
  @Override
  public void close() {
    incarnations.handOver(server::refuse);
    server.close();
    incarnations.close();
    exchange.close();
    parts.close();
  }
}
