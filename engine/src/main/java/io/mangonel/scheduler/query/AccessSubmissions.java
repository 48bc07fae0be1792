package io.mangonel.scheduler.query;

import io.mangonel.core.record.JobRequest;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.stage.QueryPlan;
import io.mangonel.planner.text.Confidential;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.rights.Access;
import io.mangonel.rights.Asker;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.sql.AccessParser;
import io.mangonel.rights.sql.AccessStatement;
import io.mangonel.scheduler.access.AccessControl;
import io.mangonel.scheduler.access.Trial;
import io.mangonel.scheduler.job.Planning;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Answers the statements about users, rights and secrets. Their text reaches neither the planner
 * nor a job.
 */
final class AccessSubmissions {
  /** Spares a query the tokenizer. */
  private static final Pattern BEGINNING =
      Pattern.compile("(?i)[\\s;]*(--|/\\*|create|alter|drop|grant|revoke|show)");

  private final CatalogStatements catalog;
  private final TransactionStatements transactions;
  private final Planning planning;
  private final Consumer<JobRequest> movesOn;
  private final BiFunction<StatementRequest, String, Answer<Planning.Statement>> requests;

  /**
   * @param movesOn hears of a statement that may change the meaning of its session's later ones
   * @param requests gives the request of a statement's user and session for another text
   */
  AccessSubmissions(
      CatalogStatements catalog,
      TransactionStatements transactions,
      Planning planning,
      Consumer<JobRequest> movesOn,
      BiFunction<StatementRequest, String, Answer<Planning.Statement>> requests) {
    this.catalog = catalog;
    this.transactions = transactions;
    this.planning = planning;
    this.movesOn = movesOn;
    this.requests = requests;
  }

  /** Returns empty for a statement of another kind, as the other methods do. */
  Optional<Answer<Submission.Header>> describe(StatementRequest statement) {
    return answer(
        statement,
        (parsed, asked) ->
            new Answer.Ok<>(
                new Submission.Header(
                    columns(parsed), SessionSettings.timeZone(asked.request().settings()))));
  }

  /** Prepares a statement with parameters. Its syntax is checked when it has their values. */
  Optional<Answer<Preparation>> prepare(
      StatementRequest statement, List<Preparation.Parameter> parameters) {
    return describe(statement.withValues(Collections.nCopies(parameters.size(), "''")))
        .map(_ ->
            new Answer.Ok<>(
                new Preparation(
                    new Submission.Header(
                        List.of(), SessionSettings.timeZone(catalog.settings(statement))),
                    parameters)));
  }

  Optional<Answer<Submission>> submit(StatementRequest statement) {
    return answer(
        statement,
        (parsed, asked) ->
            parsed instanceof AccessStatement.Show show
                ? new Answer.Ok<>(
                    new Submission.Immediate(
                        columns(show), catalog.control().rows(show, asked.access().asker())))
                : change(statement, parsed, asked));
  }

  private Answer<Submission> change(
      StatementRequest statement, AccessStatement parsed, Planning.Statement asked) {
    if (asked.isAbandoned()) {
      return Answer.abandoned();
    }
    if (parsed instanceof AccessStatement.RenameView) {
      movesOn.accept(asked.request());
    }
    return transactions.change(
        asked.request(),
        () ->
            CatalogStatements.answer(
                catalog
                    .control()
                    .change(
                        parsed,
                        StatementSize.boundIfPossible(statement),
                        asked.request(),
                        Definitions.of(asked.definitions()),
                        asked.access(),
                        new Trial((sql, access) -> trial(statement, sql, access)))));
  }

  private <T> Optional<Answer<T>> answer(
      StatementRequest statement, BiFunction<AccessStatement, Planning.Statement, Answer<T>> work) {
    if (!BEGINNING.matcher(statement.sql()).lookingAt()) {
      return Optional.empty();
    }
    String sql = StatementSize.boundIfPossible(statement);
    try {
      return AccessParser.parse(sql, statement.principal())
          .filter(parsed -> !showsView(parsed, statement))
          .map(parsed ->
              requests
                  .apply(statement, Confidential.redacted(sql))
                  .then(asked ->
                      renamesTemporary(parsed, asked)
                          ? new Answer.UserFault<T>(
                              "a temporary view cannot be renamed: create it under the other name")
                          : work.apply(parsed, asked)));
    } catch (DeniedException refused) {
      return Optional.of(new Answer.UserFault<>(refused.text()));
    }
  }

  private static boolean renamesTemporary(AccessStatement parsed, Planning.Statement asked) {
    return parsed instanceof AccessStatement.RenameView rename
        && asked.definitions().stream()
            .anyMatch(each ->
                each.temporary()
                    && each.kind() == DefinitionKind.VIEW
                    && each.name().equalsIgnoreCase(String.join(".", rename.view().name())));
  }

  /** Without a login, {@code SHOW users} describes a view of that name, as in DuckDB. */
  private boolean showsView(AccessStatement parsed, StatementRequest statement) {
    return parsed instanceof AccessStatement.Show show
        && show.of() == null
        && catalog.asker(statement).standing() == Asker.Standing.UNCHECKED
        && catalog.definitions(statement).stream()
            .anyMatch(each ->
                each.kind() == DefinitionKind.VIEW
                    && each.name().equalsIgnoreCase(show.topic().name()));
  }

  private static List<QueryPlan.ResultColumn> columns(AccessStatement parsed) {
    return AccessControl.columns(parsed).stream()
        .map(name -> new QueryPlan.ResultColumn(name, "VARCHAR", "VARCHAR"))
        .toList();
  }

  private List<String> trial(StatementRequest statement, String sql, Access access) {
    if (!(requests.apply(statement, sql) instanceof Answer.Ok<Planning.Statement>(var asked))) {
      throw new DeniedException("the statement is too large to be checked");
    }
    Planning.Outcome outcome =
        planning.plan(
            new Planning.Statement(asked.request(), asked.definitions(), access),
            new Planning.ClusterSize(1, 1));
    if (outcome instanceof Planning.Outcome.Planned(PlanResult.Rejected(String message))) {
      throw new DeniedException(message.split("(?<!\n)\n++LINE ", 2)[0]);
    }
    if (outcome instanceof Planning.Outcome.Overloaded(String message)) {
      throw new DeniedException(message);
    }
    return outcome instanceof Planning.Outcome.Planned(PlanResult.Query(QueryPlan plan))
        ? plan.columns().stream().map(QueryPlan.ResultColumn::name).toList()
        : List.of();
  }
}
