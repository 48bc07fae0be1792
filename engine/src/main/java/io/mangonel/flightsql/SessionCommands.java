package io.mangonel.flightsql;

import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.scheduler.query.QueryService;
import io.mangonel.scheduler.query.StatementRequest;
import io.mangonel.scheduler.query.Submission;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.CloseSessionResult;
import org.apache.arrow.flight.GetSessionOptionsResult;
import org.apache.arrow.flight.NoOpSessionOptionValueVisitor;
import org.apache.arrow.flight.SessionOptionValue;
import org.apache.arrow.flight.SessionOptionValueFactory;
import org.apache.arrow.flight.SetSessionOptionsRequest;
import org.apache.arrow.flight.SetSessionOptionsResult;
import org.apache.arrow.flight.SetSessionOptionsResult.ErrorValue;

/**
 * Flight's sessions: an option is a setting, as {@code SET} and {@code RESET} change it, or {@code
 * catalog} or {@code schema}, where names are looked up.
 */
final class SessionCommands {
  private static final String CATALOG = "catalog";
  private static final String SCHEMA = "schema";
  private static final String SEARCH_PATH = "search_path";

  private final QueryService queries;
  private final Path defaultDirectory;

  SessionCommands(QueryService queries, Path defaultDirectory) {
    this.queries = queries;
    this.defaultDirectory = defaultDirectory;
  }

  /** Sets each option separately, so that a wrong one does not stop the others. */
  SetSessionOptionsResult set(SetSessionOptionsRequest request) {
    if (request.getSessionOptions().size() > FlightSqlLimits.SETTINGS_MAX) {
      throw CallStatus.INVALID_ARGUMENT
          .withDescription("at most " + FlightSqlLimits.SETTINGS_MAX + " options in a call")
          .toRuntimeException();
    }
    Map<String, SetSessionOptionsResult.Error> errors = new HashMap<>();
    request
        .getSessionOptions()
        .forEach((name, value) ->
            set(name, value)
                .ifPresent(error -> errors.put(name, new SetSessionOptionsResult.Error(error))));
    return new SetSessionOptionsResult(errors);
  }

  private Optional<ErrorValue> set(String name, SessionOptionValue value) {
    String text = value.acceptVisitor(new AsText());
    if (name.equalsIgnoreCase(CATALOG)) {
      // There is one catalogue. Naming it must not undo a schema that the same request sets.
      return text == null || text.equalsIgnoreCase(Definition.DATABASE)
          ? Optional.empty()
          : Optional.of(ErrorValue.INVALID_VALUE);
    }
    if (name.equalsIgnoreCase(SCHEMA) || name.equalsIgnoreCase(SEARCH_PATH)) {
      return run("USE " + Sql.identifier(Objects.requireNonNullElse(text, Definition.MAIN)));
    }
    if (SessionSettings.canonicalName(name).isEmpty()) {
      return Optional.of(ErrorValue.INVALID_NAME);
    }
    return run(
        text == null
            ? "RESET " + Sql.identifier(name)
            : "SET " + Sql.identifier(name) + " = " + Sql.literal(text));
  }

  private Optional<ErrorValue> run(String sql) {
    Answer<Submission> answer = queries.submit(request(sql));
    if (answer instanceof Answer.UserFault) {
      return Optional.of(ErrorValue.INVALID_VALUE);
    }
    FlightCalls.value(answer);
    return Optional.empty();
  }

  GetSessionOptionsResult get() {
    Map<String, SessionOptionValue> options = new HashMap<>();
    options.put(CATALOG, SessionOptionValueFactory.makeSessionOptionValue(Definition.DATABASE));
    options.put(SCHEMA, SessionOptionValueFactory.makeSessionOptionValue(Definition.MAIN));
    FlightCalls.value(queries.sessionSettings(request("")))
        .forEach((name, value) ->
            options.put(name, SessionOptionValueFactory.makeSessionOptionValue(value)));
    return new GetSessionOptionsResult(options);
  }

  CloseSessionResult close() {
    FlightCalls.value(queries.closeSession(request("")));
    return new CloseSessionResult(CloseSessionResult.Status.CLOSED);
  }

  private StatementRequest request(String sql) {
    var text = new StatementCommands.Text(sql, List.of(), Caller.current().offeredSession());
    return Caller.current().request(text, defaultDirectory);
  }

  /** An option's value as a setting's; null takes the setting back. */
  private static final class AsText extends NoOpSessionOptionValueVisitor<String> {
    @Override
    public String visit(String value) {
      return value;
    }

    @Override
    public String visit(boolean value) {
      return Boolean.toString(value);
    }

    @Override
    public String visit(long value) {
      return Long.toString(value);
    }

    @Override
    public String visit(double value) {
      return Double.toString(value);
    }

    @Override
    public String visit(String[] value) {
      return String.join(",", value);
    }
  }
}
