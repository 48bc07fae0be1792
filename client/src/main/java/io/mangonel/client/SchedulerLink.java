package io.mangonel.client;

import com.google.common.util.concurrent.Uninterruptibles;
import io.mangonel.wire.ArrowMemory;
import io.mangonel.wire.AttachedRows;
import io.mangonel.wire.ClientHeaders;
import io.mangonel.wire.HostPort;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.CallHeaders;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.CallOptions;
import org.apache.arrow.flight.CancelFlightInfoRequest;
import org.apache.arrow.flight.CloseSessionRequest;
import org.apache.arrow.flight.FlightCallHeaders;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightGrpcUtils;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStatusCode;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.HeaderCallOption;
import org.apache.arrow.flight.Result;
import org.apache.arrow.flight.sql.FlightSqlClient;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ReadChannel;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to one scheduler. It tries nothing twice: its failures are those of the calls,
 * {@link FlightRuntimeException}s. One thread uses it, but for {@link #abandon} and {@link
 * #cancel}.
 */
public final class SchedulerLink implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SchedulerLink.class);

  private final BufferAllocator allocator = new RootAllocator(ClientLimits.ARROW_BYTES_MAX);
  private final LinkChannel channel;
  private final FlightClient flight;
  private final FlightSqlClient sql;
  private final HostPort address;
  private final CallOption headers;
  private final OpenAnswers answers = new OpenAnswers();
  private volatile @Nullable FlightStream receiving;
  private volatile boolean awaiting;

  private SchedulerLink(HostPort address, CallHeaders headers, ClientLogin login) {
    this.address = address;
    this.headers = new HeaderCallOption(headers);
    channel = new LinkChannel(address.host(), address.port(), login);
    flight = FlightGrpcUtils.createFlightClient(allocator, channel.grpc());
    sql = new FlightSqlClient(flight);
  }

  /** For questions that belong to no session. */
  public static SchedulerLink plain(HostPort address) {
    return new SchedulerLink(address, new FlightCallHeaders(), ClientLogin.NONE);
  }

  /** For a session of its own: what {@code SET} changes lasts as long as its name is used. */
  public static SchedulerLink forStatements(
      HostPort address, String session, String directory, SortedMap<String, String> settings) {
    return forStatements(address, session, directory, settings, ClientLogin.NONE);
  }

  static SchedulerLink forStatements(
      HostPort address,
      String session,
      String directory,
      SortedMap<String, String> settings,
      ClientLogin login) {
    FlightCallHeaders headers = new FlightCallHeaders();
    headers.insert(ClientHeaders.SESSION, ClientHeaders.encode(session));
    headers.insert(ClientHeaders.DIRECTORY, ClientHeaders.encode(directory));
    if (!settings.isEmpty()) {
      headers.insert(ClientHeaders.SETTINGS, ClientHeaders.encode(settings));
    }
    return new SchedulerLink(address, headers, login);
  }

  public HostPort address() {
    return address;
  }

  LinkChannel channel() {
    return channel;
  }

  /** Makes a call that has no deadline; {@link Presence} watches it. */
  private <T> T awaited(Supplier<T> call) {
    awaiting = true;
    try {
      return call.get();
    } finally {
      awaiting = false;
    }
  }

  /** The JSON that this scheduler answers to one of {@code AdminActions}. */
  public String ask(String action, String body) {
    channel.awaitConnection();
    Iterator<Result> results =
        flight.doAction(
            new Action(action, body.getBytes(StandardCharsets.UTF_8)),
            CallOptions.timeout(ClientLimits.ADMIN_TIMEOUT_MS, TimeUnit.MILLISECONDS));
    String answer = new String(results.next().getBody(), StandardCharsets.UTF_8);
    results.forEachRemaining(rest -> {});
    return answer;
  }

  /** Starts a statement; each call starts another job. */
  public FlightInfo send(String statement) {
    channel.awaitConnection();
    return sql.execute(statement, headers);
  }

  /** Works like {@link #send}, and lets a quick answer bring its rows for {@link #batches}. */
  public FlightInfo sendForRows(String statement) {
    channel.awaitConnection();
    return sql.execute(statement, headers, new HeaderCallOption(forRows()));
  }

  private static FlightCallHeaders forRows() {
    FlightCallHeaders once = new FlightCallHeaders();
    once.insert(ClientHeaders.ATTACH_ROWS, "yes");
    return once;
  }

  /**
   * Starts a statement, or finds the job that was started under the key before.
   *
   * @param sessionChanged whether the statement relies on what its session has set
   * @param before how it went so far with this statement
   */
  FlightInfo send(String statement, String key, boolean sessionChanged, Sends before) {
    FlightCallHeaders once = forRows();
    once.insert(ClientHeaders.IDEMPOTENCY_KEY, ClientHeaders.encode(key));
    if (before.all() == 0) {
      once.insert(ClientHeaders.FIRST_SEND, "yes");
    }
    if (before.broken() > 0) {
      once.insert(ClientHeaders.BROKEN_SENDS, String.valueOf(before.broken()));
    }
    if (sessionChanged) {
      once.insert(ClientHeaders.SESSION_CHANGED, "yes");
    }
    channel.awaitConnection();
    return awaited(() -> sql.execute(statement, headers, new HeaderCallOption(once)));
  }

  /** Opens the rows of an answer, without a call if they came with it. */
  public Batches batches(FlightInfo info) {
    Optional<InputStream> rows = AttachedRows.of(info.getEndpoints().getFirst());
    if (rows.isEmpty()) {
      return new Batches.Streamed(this, open(info));
    }
    var batches =
        new Batches.Attached(
            info.getSchemaOptional().orElseThrow(), rows.get(), allocator, answers);
    answers.add(batches, batches.root()::close);
    return batches;
  }

  /** Waits for the end of the job and opens its rows, from the first. Close it. */
  public FlightStream open(FlightInfo info) {
    channel.awaitConnection();
    FlightStream stream = sql.getStream(info.getEndpoints().getFirst().getTicket(), headers);
    answers.add(stream, () -> drain(stream));
    receiving = stream;
    return stream;
  }

  /** Ends what {@link #open} opened. */
  public void close(FlightStream stream) {
    receiving = null;
    answers.close(stream);
  }

  /**
   * An interrupt would end Flight's close halfway, and one that came earlier can make it endless.
   */
  private void drain(FlightStream stream) {
    var closing =
        new FutureTask<>(() -> {
          stream.close();
          return stream;
        });
    Thread.startVirtualThread(closing);
    try {
      var _ =
          Uninterruptibles.getUninterruptibly(
              closing, ClientLimits.DRAIN_MAX_MS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw new IllegalStateException("cannot close a stream from " + address, e.getCause());
    } catch (TimeoutException endless) {
      closing.cancel(true);
    }
  }

  /** Waits for the next batch of what {@link #open} opened. */
  boolean next(FlightStream stream) {
    return answers.next(stream, () -> awaited(() -> Interrupts.keeping(stream::next)));
  }

  /**
   * Whether somebody waits for an answer now. When nobody does, rows that have come may fill the
   * connection, and {@link #isPresent} would be answered only after them. From any thread.
   */
  boolean isAwaiting() {
    return awaiting;
  }

  /** Whether the scheduler says anything at all, within a short time; from any thread. */
  boolean isPresent() {
    if (channel.usesTls()) {
      return channel.answersWithoutLogin();
    }
    try {
      flight
          .listActions(CallOptions.timeout(ClientLimits.PRESENCE_TIMEOUT_MS, TimeUnit.MILLISECONDS))
          .forEach(action -> {});
      return true;
    } catch (FlightRuntimeException e) {
      return e.status().code() != FlightStatusCode.TIMED_OUT;
    }
  }

  /** Ends the stream that is open as if the connection were broken; from any thread. */
  void abandon() {
    FlightStream stream = receiving;
    if (stream != null) {
      stream.cancel("the client does not wait any longer", null);
    }
  }

  /** As {@link #send}, but it waits only briefly, and has no answer when there is none. */
  public Optional<FlightInfo> sendBriefly(String statement) {
    return sendBriefly(statement, UUID.randomUUID().toString(), false);
  }

  Optional<FlightInfo> sendBriefly(String statement, String key, boolean sessionChanged) {
    FlightCallHeaders once = new FlightCallHeaders();
    if (sessionChanged) {
      once.insert(ClientHeaders.SESSION_CHANGED, "yes");
    }
    once.insert(ClientHeaders.IDEMPOTENCY_KEY, ClientHeaders.encode(key));
    try {
      return Optional.of(
          sql.execute(
              statement,
              headers,
              new HeaderCallOption(once),
              CallOptions.timeout(ClientLimits.CANCEL_TIMEOUT_MS, TimeUnit.MILLISECONDS)));
    } catch (FlightRuntimeException e) {
      return Optional.empty();
    }
  }

  /** The tables and views there are, in the scheduler's order. */
  public List<TableEntry> tables() {
    channel.awaitConnection();
    CallOption brief = CallOptions.timeout(ClientLimits.ADMIN_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    FlightInfo info = sql.getTables(null, null, null, List.of(), true, headers, brief);
    List<TableEntry> tables = new ArrayList<>();
    FlightStream stream = sql.getStream(info.getEndpoints().getFirst().getTicket(), headers, brief);
    try {
      while (stream.next()) {
        VectorSchemaRoot root = stream.getRoot();
        for (int row = 0; row < root.getRowCount(); row++) {
          byte[] schema = ((VarBinaryVector) root.getVector("table_schema")).get(row);
          String catalog = text(root, "catalog_name", row);
          tables.add(
              new TableEntry(
                  (catalog.isEmpty() || catalog.equals("mangonel") ? "" : catalog + ".")
                      + text(root, "db_schema_name", row),
                  text(root, "table_name", row),
                  text(root, "table_type", row),
                  columns(schema)));
        }
      }
    } finally {
      drain(stream);
    }
    return tables;
  }

  /** The names of a query's columns; the query is not run. */
  public List<String> columns(String query) {
    return sql
        .getExecuteSchema(
            query,
            headers,
            CallOptions.timeout(ClientLimits.CANCEL_TIMEOUT_MS, TimeUnit.MILLISECONDS))
        .getSchema()
        .getFields()
        .stream()
        .map(Field::getName)
        .toList();
  }

  private static String text(VectorSchemaRoot root, String column, int row) {
    VarCharVector texts = (VarCharVector) root.getVector(column);
    return texts.isNull(row) ? "" : texts.getObject(row).toString();
  }

  private static List<String> columns(byte @Nullable [] schema) {
    if (schema == null || schema.length == 0) {
      return List.of();
    }
    var in = new ReadChannel(Channels.newChannel(new ByteArrayInputStream(schema)));
    try {
      return MessageSerializer.deserializeSchema(in).getFields().stream()
          .map(Field::getName)
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }

  /**
   * Asks for the end of a statement; waits only briefly; from any thread.
   *
   * @return false when the scheduler could not be asked
   */
  public boolean cancel(FlightInfo info) {
    try {
      sql.cancelFlightInfo(
          new CancelFlightInfoRequest(info),
          headers,
          CallOptions.timeout(ClientLimits.CANCEL_TIMEOUT_MS, TimeUnit.MILLISECONDS));
      return true;
    } catch (FlightRuntimeException e) {
      return false;
    }
  }

  /** Has the scheduler forget the session, if it answers within a short time. */
  void closeSession() {
    var brief = CallOptions.timeout(ClientLimits.CANCEL_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    try {
      Interrupts.deferring(() -> sql.closeSession(new CloseSessionRequest(), headers, brief));
    } catch (RuntimeException e) {
      // The caller's source of tokens may be closed already.
      LOG.debug("the session is left to expire at {}", address, e);
    }
  }

  /** Ends all calls. Rows that another thread may be reading are freed with their answer. */
  @Override
  public void close() {
    channel.grpc().shutdownNow();
    answers.closeAll(() -> Interrupts.deferring(this::end));
  }

  private void end() {
    try {
      sql.close();
      flight.close();
      ArrowMemory.close(allocator);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      // All answers were read, so it is of no use to the caller to fail for it.
      LOG.warn("the connection to {} did not end cleanly", address, e);
    }
  }
}
