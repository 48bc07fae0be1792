package io.mangonel.flightsql;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.mangonel.flightsql.parameter.AnyNumbers;
import io.mangonel.flightsql.parameter.LiteralBudget;
import io.mangonel.planner.text.Parameters;
import io.mangonel.scheduler.query.Preparation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.PollInfo;
import org.apache.arrow.flight.Result;
import org.apache.arrow.flight.sql.impl.FlightSql.ActionCreatePreparedStatementResult;
import org.apache.arrow.flight.sql.impl.FlightSql.DoPutPreparedStatementResult;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Prepared statements. Statement, session and bound values are in the handle: there is nothing to
 * keep, nothing to close, and any scheduler can run it.
 */
final class PreparedStatementCommands {
  private final StatementCommands statements;
  private final ResultSchemas schemas;
  private final ParameterColumns values;

  PreparedStatementCommands(StatementCommands statements, ResultSchemas schemas) {
    this.statements = statements;
    this.schemas = schemas;
    this.values = new ParameterColumns(schemas);
  }

  /** An empty dataset schema tells the client that the statement is an update. */
  Result create(String sql) {
    Preparation preparation = statements.prepare(sql);
    List<@Nullable String> types = new ArrayList<>();
    preparation.parameters().forEach(parameter -> types.add(parameter.type()));
    String session = Objects.requireNonNullElse(Caller.current().sessionId(), "");
    ActionCreatePreparedStatementResult.Builder created =
        ActionCreatePreparedStatementResult.newBuilder()
            .setPreparedStatementHandle(
                new Handle.Prepared(sql, session, types, List.of()).encode());
    Schema answer = schemas.of(preparation.header());
    if (!answer.getFields().isEmpty()) {
      created.setDatasetSchema(ByteString.copyFrom(SchemaBytes.encode(answer)));
    }
    if (!preparation.parameters().isEmpty()) {
      Schema parameters = new Schema(preparation.parameters().stream().map(this::field).toList());
      created.setParameterSchema(ByteString.copyFrom(SchemaBytes.encode(parameters)));
    }
    return new Result(Any.pack(created.build()).toByteArray());
  }

  private Field field(Preparation.Parameter parameter) {
    return parameter.basis() == Preparation.Basis.ANY_NUMBER
        ? AnyNumbers.field(parameter.name())
        : schemas.parameter(parameter.name(), parameter.clientType());
  }

  FlightInfo start(ByteString handle, FlightDescriptor descriptor) {
    return statements.start(text(decode(handle)), descriptor);
  }

  PollInfo poll(ByteString handle, FlightDescriptor descriptor) {
    return statements.poll(text(decode(handle)), descriptor);
  }

  Schema describe(ByteString handle) {
    Handle.Prepared prepared = decode(handle);
    return prepared.values().isEmpty()
        ? schemas.of(statements.prepare(prepared.sql()).header())
        : statements.describe(text(prepared));
  }

  /** Puts the values of one row into the handle, which the client uses from then on. */
  DoPutPreparedStatementResult bind(ByteString handle, FlightStream stream) {
    Handle.Prepared prepared = decode(handle);
    List<List<String>> rows = rows(prepared, stream);
    if (rows.size() > 1) {
      throw CallStatus.INVALID_ARGUMENT
          .withDescription("a query runs with one row of parameters, not with " + rows.size())
          .toRuntimeException();
    }
    Handle.Prepared bound = prepared;
    if (!rows.isEmpty()) {
      bound = prepared.withValues(rows.getFirst());
    } else if (isEmptyBatch(prepared, stream)) {
      bound = prepared.withValues(List.of());
    }
    return DoPutPreparedStatementResult.newBuilder()
        .setPreparedStatementHandle(bound.encode())
        .build();
  }

  /**
   * Runs it once for each row of parameters, or once without.
   *
   * @return the rows changed in all, -1 when that is not known
   */
  long update(ByteString handle, FlightStream stream) throws IOException {
    Handle.Prepared prepared = decode(handle);
    List<List<String>> rows = rows(prepared, stream);
    if (rows.isEmpty()) {
      return isEmptyBatch(prepared, stream) ? 0 : statements.update(text(prepared));
    }
    long changed = 0;
    for (int row = 0; row < rows.size(); row++) {
      long count = updateRow(prepared.withValues(rows.get(row)), row);
      changed = count < 0 || changed < 0 ? -1 : changed + count;
    }
    return changed;
  }

  private long updateRow(Handle.Prepared bound, int row) throws IOException {
    try {
      return statements.update(text(bound).inRow(row));
    } catch (FlightRuntimeException failed) {
      CallStatus status = failed.status();
      throw row == 0
          ? failed
          : status
              .withDescription(
                  status.description()
                      + "\nThis is row "
                      + (row + 1)
                      + " of the batch. The rows ahead of it are done, and stay.")
              .toRuntimeException();
    }
  }

  /** A stream without rows that has the parameters' columns does not mean the earlier values. */
  private static boolean isEmptyBatch(Handle.Prepared prepared, FlightStream ended) {
    return !prepared.types().isEmpty()
        && ended.hasRoot()
        && !ended.getSchema().getFields().isEmpty();
  }

  /** The values of all rows as SQL. */
  private List<List<String>> rows(Handle.Prepared prepared, FlightStream stream) {
    List<List<String>> rows = new ArrayList<>();
    var budget = new LiteralBudget(FlightSqlLimits.PARAMETER_CHARACTERS_MAX);
    List<String> parameters =
        prepared.types().size() < 2 ? List.of() : Parameters.of(prepared.sql()).names();
    while (stream.next()) {
      List<FieldVector> vectors =
          ParameterColumns.inOrder(parameters, stream.getRoot().getFieldVectors());
      if (vectors.isEmpty()) {
        continue;
      }
      if (rows.size() + stream.getRoot().getRowCount() > FlightSqlLimits.PARAMETER_ROWS_MAX) {
        throw CallStatus.INVALID_ARGUMENT
            .withDescription(
                "more than " + FlightSqlLimits.PARAMETER_ROWS_MAX + " rows of parameters")
            .toRuntimeException();
      }
      List<List<String>> columns = new ArrayList<>();
      for (int i = 0; i < vectors.size(); i++) {
        String type = i < prepared.types().size() ? prepared.types().get(i) : null;
        columns.add(values.literals(vectors.get(i), type, stream.getDictionaryProvider(), budget));
      }
      for (int row = 0; row < stream.getRoot().getRowCount(); row++) {
        int at = row;
        rows.add(columns.stream().map(column -> column.get(at)).toList());
      }
    }
    return rows;
  }

  private static StatementCommands.Text text(Handle.Prepared prepared) {
    String session = prepared.session();
    return new StatementCommands.Text(
        prepared.sql(), prepared.values(), session.isEmpty() ? null : session);
  }

  private static Handle.Prepared decode(ByteString handle) {
    return Handle.decode(handle, Handle.Prepared.class);
  }
}
