package io.mangonel.flightsql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Context;
import io.mangonel.core.task.JobId;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.stage.QueryPlan.ResultColumn;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.scheduler.cluster.ClientCall;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.JobDetail;
import io.mangonel.scheduler.query.JobState;
import io.mangonel.scheduler.query.Preparation;
import io.mangonel.scheduler.query.QueryService;
import io.mangonel.scheduler.query.ResultStream;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.scheduler.query.Submission;
import io.mangonel.wire.VariableValues;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.CancelStatus;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightEndpoint;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightProducer.ServerStreamListener;
import org.apache.arrow.flight.PollInfo;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.flight.sql.FlightSqlUtils;
import org.apache.arrow.flight.sql.impl.FlightSql.TicketStatementQuery;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/** Serves the Flight SQL calls that run, read and cancel statements. */
final class StatementCommands {
  /**
   * The update count of a change of the catalogue or a session. It must be known, or the JDBC
   * driver runs the statement a second time as a query.
   */
  private static final long NO_ROWS = 0;

  /** A client sends a told value back in a statement, which has at most 512 KiB of UTF-8. */
  private static final int TOLD_VALUE_CHARS_MAX = 160 << 10;

  /** The update count of a statement that counts no rows. */
  private static final long UNKNOWN_ROWS = -1;

  private static final String COUNT_COLUMN = "Count";

  private final QueryService queries;
  private final ResultSchemas schemas;
  private final ResultSender sender;
  private final BufferAllocator allocator;
  private final Path defaultDirectory;

  StatementCommands(
      QueryService queries,
      ResultSchemas schemas,
      ResultSender sender,
      BufferAllocator allocator,
      Path defaultDirectory) {
    this.queries = queries;
    this.schemas = schemas;
    this.sender = sender;
    this.allocator = allocator;
    this.defaultDirectory = defaultDirectory;
  }

  /**
   * A statement to run.
   *
   * @param values the parameters as SQL
   * @param session the session to use if the call names none, or null
   * @param row which row of a batch of parameters the values are, from 0
   */
  record Text(String sql, List<String> values, @Nullable String session, int row) {
    Text(String sql, List<String> values, @Nullable String session) {
      this(sql, values, session, 0);
    }

    Text inRow(int number) {
      return new Text(sql, values, session, number);
    }

    static Text of(String sql) {
      return new Text(sql, List.of(), null);
    }
  }

  /**
   * Starts the statement. The answer has one endpoint, so that the rows come in order. Its
   * application metadata is the job's id, or empty if there is no job.
   */
  FlightInfo start(Text text, FlightDescriptor descriptor) {
    return switch (submit(text)) {
      case Submission.Job job -> info(job, descriptor);
      case Submission.Immediate immediate ->
          variable(text)
              .map(value ->
                  info(
                      "",
                      endpoint(new Handle.Rows(List.of(), List.of())),
                      VariableValues.schema(value),
                      descriptor))
              .orElseGet(() -> info(immediate, descriptor));
    };
  }

  /** Returns the value that a statement has set, for a client that can set up its session again. */
  private Optional<String> variable(Text text) {
    return Caller.current().attachRows()
            && StatementHead.of(text.sql()) instanceof StatementHead.Setting set
            && set.variable()
            && queries.sessionSettings(request(text))
                instanceof Answer.Ok<SortedMap<String, String>>(var all)
        ? Optional.ofNullable(all.get(SessionSettings.VARIABLE_PREFIX + set.name()))
            .filter(value -> value.length() <= TOLD_VALUE_CHARS_MAX)
        : Optional.empty();
  }

  private FlightInfo info(Submission.Job job, FlightDescriptor descriptor) {
    // The endpoint is made while the task runs.
    var endpoint = endpoint(new Handle.Job(job.id().value(), job.ahead()));
    Optional<ResultSender.Attachment> rows =
        job.ahead() && Caller.current().attachRows()
            ? asCaller()
                .quickResult(job.id(), FlightSqlLimits.ATTACH_WAIT_MS)
                .map(sender::attachment)
            : Optional.empty();
    if (rows.isPresent()) {
      endpoint.setAppMetadata(rows.get().metadata().toByteArray());
      return info(job.id().value(), endpoint, rows.get().schema(), descriptor);
    }
    Caller.current().connection().atEnd(job.id().value(), () -> queries.staysAway(job.id(), true));
    return info(job.id().value(), endpoint, schema(job), descriptor);
  }

  private FlightInfo info(Submission.Immediate immediate, FlightDescriptor descriptor) {
    var handle = new Handle.Rows(names(immediate.columns()), immediate.rows());
    return info("", endpoint(handle), schema(immediate), descriptor);
  }

  /** Without a location, it means the client's own connection. Any scheduler has the rows. */
  private static FlightEndpoint.Builder endpoint(Handle handle) {
    return FlightEndpoint.builder(new Ticket(handle.pack()));
  }

  private static FlightInfo info(
      String job, FlightEndpoint.Builder endpoint, Schema schema, FlightDescriptor descriptor) {
    return FlightInfo.builder(schema, descriptor, List.of(endpoint.build()))
        .setOrdered(true)
        .setAppMetadata(job.getBytes(UTF_8))
        .build();
  }

  /** Starts the statement, or reports the progress of a statement that an earlier poll started. */
  PollInfo poll(Text text, FlightDescriptor descriptor) {
    return switch (submit(text)) {
      case Submission.Immediate immediate ->
          new PollInfo(info(immediate, descriptor), null, 1.0, null);
      case Submission.Job job ->
          poll(
              new Handle.Poll(job.id().value(), SchemaBytes.text(schema(job)), job.ahead()),
              descriptor);
    };
  }

  /** Waits a bounded time for the job's end. If the job runs on, the client polls again. */
  PollInfo poll(Handle.Poll poll, FlightDescriptor descriptor) {
    Schema schema = SchemaBytes.ofText(poll.schema());
    JobDetail detail =
        FlightCalls.known(
            asCaller().awaitEnd(poll.jobId(), FlightSqlLimits.POLL_WAIT_MS), poll.ahead());
    if (detail.summary().isOpen()) {
      FlightInfo none =
          FlightInfo.builder(schema, descriptor, List.of())
              .setAppMetadata(poll.id().getBytes(UTF_8))
              .build();
      return new PollInfo(none, FlightDescriptor.command(poll.pack()), progress(detail), null);
    }
    if (detail.summary().state() == JobState.COMPLETED) {
      var endpoint = endpoint(new Handle.Job(poll.id(), poll.ahead()));
      return new PollInfo(info(poll.id(), endpoint, schema, descriptor), null, 1.0, null);
    }
    ResultStream unexpected = FlightCalls.value(asCaller().openResult(poll.jobId(), 0));
    throw new IllegalStateException("a failed job has " + unexpected.rows() + " rows");
  }

  /** Returns the share of the tasks that is done. */
  private static double progress(JobDetail detail) {
    int tasks = detail.stages().stream().mapToInt(JobDetail.Stage::tasks).sum();
    int done = detail.stages().stream().mapToInt(JobDetail.Stage::done).sum();
    return tasks == 0 ? 0 : (double) done / tasks;
  }

  /** Returns the answer's columns. A statement that only changes something has none. */
  Schema describe(Text text) {
    return schemas.of(FlightCalls.value(queries.describe(request(text))));
  }

  /** Returns the types of the statement's parameters and columns. */
  Preparation prepare(String sql) {
    return FlightCalls.value(queries.prepareForFlight(request(Text.of(sql))));
  }

  private QueryService asCaller() {
    return queries.as(Caller.current().identity());
  }

  private StatementRequest request(Text text) {
    return Caller.current().request(text, defaultDirectory).until(Context.current()::isCancelled);
  }

  /** Waits for the answer and sends it. */
  void send(TicketStatementQuery ticket, ServerStreamListener listener) throws IOException {
    switch (Handle.decode(ticket.getStatementHandle(), Handle.class)) {
      case Handle.Rows rows -> sender.send(rows, listener);
      case Handle.Job job -> {
        Caller.current().connection().forget(job.id());
        try (var call = new WaitingCall(queries.clientCall());
            ResultStream result = awaitResult(job.jobId(), job.ahead(), call.client())) {
          boolean served = false;
          try {
            served = sender.send(result, listener);
          } finally {
            if (!served) { // gRPC may not have reported that yet.
              call.client().leaves();
            }
          }
        } catch (IOException | RuntimeException e) {
          throw FlightCalls.ofJob(job.jobId(), e);
        }
      }
      case Handle.Prepared _, Handle.Poll _ ->
          throw CallStatus.INVALID_ARGUMENT
              .withDescription("this is the handle of a statement, not a ticket")
              .toRuntimeException();
    }
  }

  /**
   * Runs a statement to its end and returns its update count.
   *
   * @return the rows it changed, or -1 when that is not known
   */
  long update(Text text) throws IOException {
    return switch (submit(text)) {
      case Submission.Immediate _ -> NO_ROWS;
      case Submission.Job job -> {
        try (var call = new WaitingCall(queries.clientCall());
            ResultStream result = awaitResult(job.id(), job.ahead(), call.client())) {
          yield count(result);
        } catch (IOException | RuntimeException e) {
          throw FlightCalls.ofJob(job.id(), e);
        }
      }
    };
  }

  /** Cancels the job that {@code info} was made for. */
  CancelStatus cancel(FlightInfo info) {
    return jobOf(info)
        .map(job -> status(FlightCalls.value(asCaller().cancel(job)).state()))
        .orElse(CancelStatus.NOT_CANCELLABLE); // The ticket itself holds the answer.
  }

  /**
   * Finds the job of a flight info. A polled job has no endpoint until it ends, so its id is taken
   * from the application metadata.
   */
  private static Optional<JobId> jobOf(FlightInfo info) {
    for (FlightEndpoint endpoint : info.getEndpoints()) {
      TicketStatementQuery ticket =
          FlightSqlUtils.unpackAndParseOrThrow(
              endpoint.getTicket().getBytes(), TicketStatementQuery.class);
      if (Handle.decode(ticket.getStatementHandle(), Handle.class) instanceof Handle.Job job) {
        return Optional.of(job.jobId());
      }
    }
    byte[] metadata = info.getAppMetadata();
    return metadata == null || metadata.length == 0
        ? Optional.empty()
        : Optional.of(new JobId(new String(metadata, UTF_8)));
  }

  private Submission submit(Text text) {
    Submission submission = FlightCalls.value(queries.submit(request(text)));
    if (submission instanceof Submission.Job job) {
      WaitingCall.ifUnanswered(() -> queries.staysAway(job.id(), false));
    }
    return submission;
  }

  /**
   * Waits for the job's rows. This scheduler may learn late that a job has ended at another, and
   * the client then keeps waiting.
   *
   * @param ahead see {@link Handle.Job}
   */
  private ResultStream awaitResult(JobId job, boolean ahead, ClientCall client) {
    boolean last = false;
    while (true) {
      Answer<Optional<ResultStream>> answer =
          asCaller().awaitResult(job, client, FlightSqlLimits.RESULT_WAIT_MS);
      boolean retryable = answer instanceof Answer.Retryable;
      if (!retryable || last) {
        Optional<ResultStream> opened =
            FlightCalls.known(
                retryable && asCaller().job(job) instanceof Answer.Retryable
                    ? answer.withoutOutcomeOf(job)
                    : answer,
                ahead);
        if (opened.isPresent()) {
          return opened.get();
        }
      }
      if (client.hasLeft()) {
        throw CallStatus.CANCELLED.withDescription("the client has left").toRuntimeException();
      }
      // The state is read first, so that the next try finds the result of a job that ends in
      // between.
      last = retryable && !isRunning(job);
    }
  }

  private boolean isRunning(JobId job) {
    return asCaller().job(job) instanceof Answer.Ok<?>(JobDetail detail)
        && detail.summary().isOpen();
  }

  private static CancelStatus status(JobState state) {
    return switch (state) {
      case QUEUED, RUNNING -> CancelStatus.CANCELLING;
      case CANCELLED -> CancelStatus.CANCELLED;
      case PUBLISHING, COMPLETED, FAILED -> CancelStatus.NOT_CANCELLABLE;
    };
  }

  private Schema schema(Submission submission) {
    return switch (submission) {
      case Submission.Job job -> schemas.of(job.header());
      case Submission.Immediate immediate -> ResultSender.textSchema(names(immediate.columns()));
    };
  }

  private static List<String> names(List<ResultColumn> columns) {
    return columns.stream().map(ResultColumn::name).toList();
  }

  /** DuckDB answers a statement that changes rows with one column of this name. */
  private long count(ResultStream result) throws IOException {
    boolean counts =
        result.columns().size() == 1 && result.columns().getFirst().name().equals(COUNT_COLUMN);
    if (!counts || result.rows() != 1) {
      return UNKNOWN_ROWS;
    }
    try (ArrowStreamReader reader = new ArrowStreamReader(result.arrow(), allocator)) {
      return reader.loadNextBatch()
              && reader.getVectorSchemaRoot().getVector(0).getObject(0) instanceof Long rows
          ? rows
          : UNKNOWN_ROWS;
    }
  }
}
