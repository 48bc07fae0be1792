package io.mangonel.planner;

import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.guard.Permit;
import io.mangonel.planner.guard.StatementGuard;
import io.mangonel.planner.guard.StatementSecrets;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.stage.TaskTerms;
import io.mangonel.rights.Access;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Quota;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Plans a statement within its user's rights, limits and secrets. */
final class GuardedPlanning {
  private final StatementBinder binder;
  private final StatementGuard guard;

  GuardedPlanning(StatementBinder binder) {
    this.binder = binder;
    this.guard = new StatementGuard(binder);
  }

  PlanResult plan(PlanRequest request, Function<PlanRequest, PlanResult> planner) {
    Permit permit;
    try {
      permit = permit(request);
    } catch (RejectedException e) {
      return new PlanResult.Rejected(e.text());
    }
    Access access = request.access();
    Privileges user = access.privileges();
    ToLongFunction<Quota.Resource> limit =
        resource ->
            access.isChecked() && !permit.question() ? user.limit(resource) : Quota.UNLIMITED;
    long rows = limit.applyAsLong(Quota.Resource.RESULT_ROWS);
    long bytes = limit.applyAsLong(Quota.Resource.RESULT_BYTES);
    long memory = limit.applyAsLong(Quota.Resource.MEMORY);
    long spill = limit.applyAsLong(Quota.Resource.SPILL);
    PlanRequest sized =
        Math.min(memory, spill) == Quota.UNLIMITED ? request : request.withinMemory(memory);
    var secrets = new StatementSecrets(access, permit);
    PlanResult result;
    try (var _ = binder.directories().stores().finding(secrets::keys)) {
      // A limited result has one part, so that one task sees all of it before any row is sent.
      result = planner.apply(sized.restricted(permit, Math.min(rows, bytes) == Quota.UNLIMITED));
    }
    return switch (result) {
      case PlanResult.Rejected(String message) -> new PlanResult.Rejected(permit.told(message));
      case PlanResult.Explain(String text) when permit.concealed() ->
          new PlanResult.Explain(text.split("[:\n]", 2)[0] + "\n" + TaskTerms.WITHHELD + "\n");
      case PlanResult.Query(var plan) when permit.concealed() && plan.analyze() ->
          throw DeniedException.because(
              "EXPLAIN ANALYZE would count rows that a view hides from you");
      case PlanResult.Query(var plan) ->
          new PlanResult.Query(
              new TaskTerms(memory, spill, rows, bytes, permit.concealed(), secrets.neededBy(plan))
                  .imposedOn(permit.concealed() ? plan.withNotices(List.of()) : plan));
      case PlanResult other -> other;
    };
  }

  /** Returns no types for a statement that is refused. Planning it with values tells why. */
  List<@Nullable String> parameterTypes(
      PlanRequest request, Function<PlanRequest, List<@Nullable String>> types) {
    try {
      return within(permit(request), request, types);
    } catch (RejectedException | DeniedException refused) {
      return List.of();
    }
  }

  private <T> T within(Permit permit, PlanRequest request, Function<PlanRequest, T> work) {
    try (var _ =
        binder
            .directories()
            .stores()
            .finding(new StatementSecrets(request.access(), permit)::keys)) {
      return work.apply(request.restricted(permit, true));
    }
  }

  private Permit permit(PlanRequest request) throws RejectedException {
    if (!request.access().isChecked()) {
      return new Permit(request.definitions());
    }
    return guard.check(
        new StatementGuard.Asked(
            request.sql(),
            request.settings(),
            request.definitions(),
            request.workingDirectory(),
            request.access()),
        (sql, permit) ->
            within(
                permit,
                request.withSetting(SessionSettings.SCHEMA, Definition.MAIN),
                own -> binder.bind(sql, Planner.context(own, own.definitions()))));
  }
}
