package io.mangonel.flightsql;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.mangonel.core.task.JobId;
import io.mangonel.login.SchedulerGate;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.sql.impl.FlightSql.TicketStatementQuery;
import org.jspecify.annotations.Nullable;

/**
 * The state that a client holds between two calls, as compressed JSON. It has all that the second
 * call needs, so any scheduler can serve it.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Handle.Job.class, name = "job"),
  @JsonSubTypes.Type(value = Handle.Rows.class, name = "rows"),
  @JsonSubTypes.Type(value = Handle.Prepared.class, name = "prepared"),
  @JsonSubTypes.Type(value = Handle.Poll.class, name = "poll")
})
sealed interface Handle {
  /** The prefix of the type names of Flight SQL's messages. */
  String FLIGHT_SQL = "arrow.flight.protocol.sql.";

  /** The start of a handle that is encrypted for its user. No zlib stream starts with it. */
  ByteString SEALED = ByteString.copyFromUtf8("sealed:");

  /**
   * A ticket for a job's answer.
   *
   * @param ahead whether the job was accepted before it was stored (rule D12), so that it may not
   *     exist
   */
  record Job(String id, boolean ahead) implements Handle {
    public Job {
      check(id);
    }

    JobId jobId() {
      return new JobId(id);
    }
  }

  /** A ticket that is the answer: texts, by row. */
  record Rows(List<String> columns, List<List<String>> rows) implements Handle {
    public Rows {
      columns = List.copyOf(columns);
      rows = rows.stream().map(List::copyOf).toList();
    }
  }

  /**
   * A prepared statement.
   *
   * @param session the session in which it was prepared, or empty
   * @param types the type that DuckDB expects for each parameter, or null where any will do
   * @param values the parameters as SQL, or none before they are bound
   */
  record Prepared(String sql, String session, List<@Nullable String> types, List<String> values)
      implements Handle {
    public Prepared {
      types = Collections.unmodifiableList(new ArrayList<>(types));
      values = List.copyOf(values);
    }

    Prepared withValues(List<String> bound) {
      return new Prepared(sql, session, types, bound);
    }
  }

  /**
   * A job whose end a client asks for now and then.
   *
   * @param schema the result's Arrow schema message in base 64
   * @param ahead see {@link Job}
   */
  record Poll(String id, String schema, boolean ahead) implements Handle {
    public Poll {
      check(id);
    }

    JobId jobId() {
      return new JobId(id);
    }
  }

  default ByteString encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DeflaterOutputStream compressed = new DeflaterOutputStream(bytes)) {
      Json.MAPPER.writeValue(compressed, this);
    } catch (IOException e) {
      throw new IllegalStateException("cannot write a handle", e);
    }
    if (bytes.size() > FlightSqlLimits.TICKET_BYTES_MAX) {
      throw CallStatus.RESOURCE_EXHAUSTED
          .withDescription(
              "the statement or its answer takes more than "
                  + FlightSqlLimits.TICKET_BYTES_MAX
                  + " bytes in a ticket")
          .toRuntimeException();
    }
    var login = SchedulerGate.current().filter(_ -> needsSeal()).orElse(null);
    return login == null
        ? ByteString.copyFrom(bytes.toByteArray())
        : SEALED.concat(
            ByteString.copyFrom(
                login.tickets().seal(bytes.toByteArray(), login.identity().uniqueName())));
  }

  /**
   * With a login, clients can neither read nor make the contents of a handle. A job's ticket holds
   * only its id, and the job knows its owner.
   */
  private boolean needsSeal() {
    return !(this instanceof Job) && SchedulerGate.current().isPresent();
  }

  private static byte[] unsealed(ByteString handle) {
    if (!handle.startsWith(SEALED)) {
      return handle.toByteArray();
    }
    return SchedulerGate.current()
        .flatMap(login ->
            login
                .tickets()
                .open(handle.substring(SEALED.size()).toByteArray(), login.identity().uniqueName()))
        .orElseThrow(() ->
            CallStatus.UNAUTHORIZED
                .withDescription("this ticket or handle is damaged, or belongs to another user")
                .toRuntimeException());
  }

  /** Encodes the handle as the bytes of a ticket or command. */
  default byte[] pack() {
    return Any.pack(TicketStatementQuery.newBuilder().setStatementHandle(encode()).build())
        .toByteArray();
  }

  private static void check(String id) {
    if (id.isBlank()) {
      throw new IllegalArgumentException("a job's id is blank");
    }
  }

  /**
   * Refuses what is not a handle of kind {@code type} as the client's error, also what is small but
   * stands for very much.
   */
  static <T extends Handle> T decode(ByteString handle, Class<T> type) {
    try (InflaterInputStream json =
        new InflaterInputStream(new ByteArrayInputStream(unsealed(handle)))) {
      @Nullable Handle found = Json.MAPPER.readValue(json, Handle.class);
      if (found != null
          && type.isInstance(found)
          && (handle.startsWith(SEALED) || !found.needsSeal())) {
        return type.cast(found);
      }
      throw foreign();
    } catch (IOException e) {
      throw foreign();
    }
  }

  /** Returns whether the bytes are a Flight SQL command or ticket, of any server. */
  static boolean isTicket(byte[] bytes) {
    try {
      return Any.parseFrom(bytes).getTypeUrl().contains(FLIGHT_SQL);
    } catch (InvalidProtocolBufferException e) {
      return false;
    }
  }

  /** The answer to a ticket or handle that nobody got from us. */
  static FlightRuntimeException foreign() {
    return CallStatus.INVALID_ARGUMENT
        .withDescription(
            "this ticket or handle was not made by Mangonel: ask for a flight info, or prepare the"
                + " statement again")
        .toRuntimeException();
  }

  /** The JSON encoding of handles. */
  final class Json {
    private static final JsonMapper MAPPER =
        JsonMapper.builder(
                JsonFactory.builder()
                    .streamReadConstraints(
                        StreamReadConstraints.builder()
                            .maxDocumentLength(FlightSqlLimits.HANDLE_BYTES_MAX)
                            .maxTokenCount(FlightSqlLimits.HANDLE_TOKENS_MAX)
                            .build())
                    .build())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            // This includes missing fields, except for flags, which are false in handles of older
            // versions.
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();

    private Json() {}
  }
}
