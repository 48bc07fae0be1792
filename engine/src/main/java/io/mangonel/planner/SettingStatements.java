package io.mangonel.planner;

import io.mangonel.planner.bind.Binding.Invalid;
import io.mangonel.planner.bind.DefinitionBinder;
import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.bind.StatementBinder.Rows;
import io.mangonel.planner.bind.StatementBinder.SettingValue;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.source.NestedWrites;
import io.mangonel.planner.source.SerializedStatements;
import io.mangonel.planner.stage.StageInput.Column;
import io.mangonel.planner.text.StatementHead.Setting;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;

/** SET and RESET. */
final class SettingStatements {
  private static final String SHOW = "SHOW";
  private static final String SELECT = "SELECT ";

  private SettingStatements() {}

  /** Whether it says where names are looked up. */
  static boolean isSchema(Setting statement) {
    return !statement.variable()
        && !statement.global()
        && SessionSettings.isSchema(statement.name());
  }

  static PlanResult plan(StatementBinder binder, Setting statement, PlanRequest request) {
    SortedMap<String, String> settings = request.settings();
    if (statement.global()) {
      return new PlanResult.Rejected(
          "SET GLOBAL is not possible: a setting belongs to a session. Write SET "
              + statement.name()
              + " = ...");
    }
    if (statement.variable()) {
      String name = SessionSettings.VARIABLE_PREFIX + statement.name();
      String expression = statement.value();
      return expression == null
          ? new PlanResult.Set(name, null)
          : variable(binder, name, wordAsText(expression), request);
    }
    Optional<String> name = SessionSettings.canonicalName(statement.name());
    if (name.isEmpty()) {
      return new PlanResult.Rejected(
          "the setting \""
              + statement.name()
              + "\" cannot be changed here; these can: "
              + SessionSettings.allowedNames());
    }
    String expression = statement.value();
    if (expression == null) {
      return new PlanResult.Set(name.get(), null);
    }
    if (name.get().equals(SessionSettings.STATEMENT_TIMEOUT)) {
      return timeout(name.get(), expression);
    }
    List<String> values = SessionSettings.valuesOf(name.get());
    return values.isEmpty()
        ? result(name.get(), binder.evaluateSetting(name.get(), expression, settings))
        : oneOf(name.get(), expression, values);
  }

  /** The planner's own DuckDB would look for a relative path in the server's directory. */
  private static PlanResult variable(
      StatementBinder binder, String name, String expression, PlanRequest request) {
    String query = SELECT + expression;
    if (Tokens.of(expression).stream().noneMatch(token -> token.is("FROM"))
        || binder.syntaxError(query).isPresent()) {
      return result(name, binder.evaluateVariable(expression, request.settings()));
    }
    var absolute =
        new DefinitionBinder(binder)
            .absolute(query, Planner.context(request, request.definitions()));
    Invalid refused = absolute.invalid();
    return refused != null
        ? new PlanResult.Rejected(refused.message())
        : result(
            name,
            binder.evaluateVariable(
                absolute.text().substring(SELECT.length()), request.settings()));
  }

  /**
   * A client can send variables beside its statement. Their values are SQL that every task runs.
   */
  static Optional<String> refusalOfVariables(SortedMap<String, String> settings) {
    for (var setting : settings.entrySet()) {
      if (SessionSettings.isVariable(setting.getKey())) {
        List<Token> tokens = Tokens.of(setting.getValue());
        if (tokens.stream().anyMatch(token -> token.isSymbol(';'))) {
          return Optional.of("the value of " + setting.getKey() + " must be one expression");
        }
        try {
          NestedWrites.refuse(tokens);
        } catch (RejectedException writes) {
          return Optional.of(writes.text());
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the request with variables whose serialized statements cannot write. */
  static PlanRequest withCheckedVariables(PlanRequest sent) {
    PlanRequest request = sent;
    for (var setting : sent.settings().entrySet()) {
      if (SessionSettings.isVariable(setting.getKey())) {
        String value = SerializedStatements.checked(setting.getValue());
        if (!value.equals(setting.getValue())) {
          request = request.withSetting(setting.getKey(), value);
        }
      }
    }
    return request;
  }

  /** The answer to {@code SHOW name} of a setting that DuckDB does not know. */
  static Optional<Rows> shown(String statement, SortedMap<String, String> settings) {
    if (!statement.regionMatches(true, 0, SHOW, 0, SHOW.length())) {
      return Optional.empty();
    }
    List<Token> tokens = Tokens.of(statement);
    if (tokens.size() != 2 || !tokens.getFirst().value().equalsIgnoreCase(SHOW)) {
      return Optional.empty();
    }
    String name = tokens.getLast().value();
    return SessionSettings.valueOfOurs(name, settings)
        .map(
            value -> new Rows(List.of(new Column(name, "VARCHAR")), List.of(List.of(value)), null));
  }

  private static PlanResult timeout(String name, String expression) {
    List<Token> tokens = Tokens.of(expression);
    String value = tokens.getFirst().value();
    return tokens.size() == 1 && SessionSettings.timeoutMs(value).isPresent()
        ? new PlanResult.Set(name, value)
        : new PlanResult.Rejected(SessionSettings.timeoutError(expression));
  }

  private static PlanResult oneOf(String name, String expression, List<String> values) {
    List<Token> tokens = Tokens.of(expression);
    String value = tokens.getFirst().value().toLowerCase(Locale.ROOT);
    return tokens.size() == 1 && values.contains(value)
        ? new PlanResult.Set(name, value)
        : new PlanResult.Rejected(
            name + " is one of '" + String.join("', '", values) + "', not " + expression);
  }

  private static PlanResult result(String name, SettingValue value) {
    String error = value.error();
    return error == null ? new PlanResult.Set(name, value.value()) : new PlanResult.Rejected(error);
  }

  /** DuckDB takes a lone name for its text. Keywords with a value keep that. */
  private static String wordAsText(String expression) {
    List<Token> tokens = Tokens.of(expression);
    return tokens.size() == 1
            && tokens.getFirst().isIdentifier()
            && !expression.matches(
                "(?i)true|false|null|default|user|session_user|current_\\w+|localtime(stamp)?")
        ? Sql.literal(tokens.getFirst().value())
        : expression;
  }
}
