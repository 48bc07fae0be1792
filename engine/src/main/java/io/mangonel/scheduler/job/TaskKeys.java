package io.mangonel.scheduler.job;

import com.google.common.base.Suppliers;
import io.mangonel.core.Bytes;
import io.mangonel.core.UnreadableRecordException;
import io.mangonel.core.record.JobRequest;
import io.mangonel.core.task.TaskAttemptId;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.objectstore.ScopedKeys;
import io.mangonel.planner.stage.KeyedStage;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.stage.TaskTerms;
import io.mangonel.rights.Access;
import io.mangonel.rights.DeniedException;
import io.mangonel.state.StateException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Finds the credentials of a task at its launch, so that no stored job holds any. */
public final class TaskKeys {
  private final Function<JobRequest, Planning.Statement> statements;

  private final Supplier<VendedKeys> vended = Suppliers.memoize(VendedKeys::new);

  public TaskKeys(Function<JobRequest, Planning.Statement> statements) {
    this.statements = statements;
  }

  /**
   * Returns a stage as its executor gets it. It is empty while the state store or a catalogue does
   * not answer.
   */
  public Optional<Bytes> keyed(JobRequest request, PlannedQuery plan, TaskAttemptId task) {
    int stage = task.stage();
    Bytes encoded = plan.stageBytes().get(stage);
    StagePlan planned = plan.plan().stages().get(stage);
    try {
      return Optional.of(
          new KeyedStage(encoded, of(request, planned, task.attempt()), "").encode());
    } catch (DeniedException refused) {
      return Optional.of(new KeyedStage(encoded, List.of(), refused.text()).encode());
    } catch (UnreadableRecordException later) {
      if (planned.output() instanceof StageOutput.Publish) {
        return Optional.empty(); // A later version can finish what has begun (rule T16).
      }
      String refusal = "this version cannot read the job's credentials: " + later.getMessage();
      return Optional.of(new KeyedStage(encoded, List.of(), refusal).encode());
    } catch (StateException | IOException unanswered) {
      return Optional.empty(); // The core repeats a launch that has no answer.
    }
  }

  /** Returns whether {@link #keyed} may have to ask the state store or a catalogue. */
  public static boolean areNeededBy(StagePlan stage) {
    return !vending(stage).isEmpty() || !TaskTerms.of(stage).secrets().isEmpty();
  }

  private static List<TableRead.Vending> vending(StagePlan stage) {
    return stage.inputs().stream()
        .flatMap(input -> input.tables().stream())
        .map(TableRead::vending)
        .filter(Objects::nonNull)
        .toList();
  }

  private List<ScopedKeys> of(JobRequest request, StagePlan stage, int attempt) throws IOException {
    List<ScopedKeys> keys = new ArrayList<>();
    List<TableRead.Vending> tables = vending(stage);
    if (!tables.isEmpty()) {
      keys.addAll(
          vended
              .get()
              .of(
                  request,
                  tables,
                  attempt,
                  Suppliers.memoize(() -> statements.apply(request).access())));
    }
    List<String> secrets = TaskTerms.of(stage).secrets();
    if (!secrets.isEmpty()) {
      List<String> lent = keys.stream().map(ScopedKeys::scope).toList();
      // As in planning, no secret takes the place of vended credentials.
      Predicate<ScopedKeys> free =
          own -> lent.stream().noneMatch(scope -> ObjectUrl.covers(scope, own.scope()));
      Access access = statements.apply(request).access();
      for (String name : secrets) {
        keys.addAll(
            access
                .rights()
                .secret(name)
                .orElseThrow(() ->
                    new DeniedException("secret " + name + " was dropped while the statement ran"))
                .keys(access.key())
                .stream()
                .filter(free)
                .toList());
      }
    }
    return keys;
  }
}
