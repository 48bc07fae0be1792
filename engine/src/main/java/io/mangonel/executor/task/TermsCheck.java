package io.mangonel.executor.task;

import com.google.common.math.LongMath;
import io.mangonel.core.task.Failure;
import io.mangonel.core.task.TaskOutcome;
import io.mangonel.planner.stage.StageOutput;
import io.mangonel.planner.stage.StagePlan;
import io.mangonel.planner.stage.TaskTerms;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Holds a task's result and errors to its {@link TaskTerms}. */
final class TermsCheck {
  private TermsCheck() {}

  /** Returns a query that stops at the first row beyond the limit. */
  static String bounded(String select, TaskTerms terms) {
    long rows = Math.min(terms.resultRows(), rowsThatFit(terms));
    return rows == TaskTerms.UNLIMITED ? select : "FROM (\n" + select + "\n) LIMIT " + (rows + 1);
  }

  /** DuckDB computes all rows before their bytes are known. A row takes at least one bit. */
  private static long rowsThatFit(TaskTerms terms) {
    return LongMath.saturatedMultiply(terms.resultBytes(), Byte.SIZE);
  }

  static TaskOutcome checked(TaskOutcome outcome, StagePlan plan) {
    TaskTerms terms = TaskTerms.of(plan);
    if (outcome instanceof TaskOutcome.Succeeded(var output)
        && plan.output() instanceof StageOutput.Result) {
      if (output.rows() > terms.resultRows()) {
        return tooLarge(terms.resultRows() + " rows (result_rows)");
      }
      if (output.bytes() > terms.resultBytes() || output.rows() > rowsThatFit(terms)) {
        return tooLarge(terms.resultBytes() + " bytes (result_bytes)");
      }
    }
    return outcome instanceof TaskOutcome.Failed(Failure failure)
        ? new TaskOutcome.Failed(told(failure, terms))
        : outcome;
  }

  private static TaskOutcome tooLarge(String limit) {
    return new TaskOutcome.Failed(
        new Failure.UserError(
            "the result exceeds your limit of " + limit + ": ask for less, or COPY it to files"));
  }

  /**
   * An error of DuckDB, or of an input's conversion, may quote any value that the task has read.
   */
  private static Failure told(Failure failure, TaskTerms terms) {
    return switch (failure) {
      case Failure.ResourceExhausted(String message)
          when LimitedEngines.areNeededBy(terms) && message.startsWith("Out of Memory") ->
          new Failure.ResourceExhausted(
              "the statement exceeds your limit on memory or spill (see SHOW LIMITS), or its"
                  + " share of the executor's --memory: "
                  + message.lines().findFirst().orElse(""));
      case Failure.UserError(String message) when terms.concealed() ->
          new Failure.UserError(TaskTerms.withheld(message) + place(message));
      case Failure.Inaccessible(String message) when terms.concealed() ->
          new Failure.Inaccessible(TaskTerms.withheld(message) + place(message));
      case Failure.Io(String message) when terms.concealed() ->
          new Failure.Io(TaskTerms.withheld(message));
      case Failure.InputChanged _ when terms.concealed() ->
          new Failure.InputChanged("", "a file of a view has changed");
      case Failure other -> other;
    };
  }

  /** Returns the line of the user's own text that {@link ErrorPlace} has appended, if any. */
  private static String place(String message) {
    Matcher line = Pattern.compile("\n\n?LINE \\d+: [^\n]*\n *\\^+\\z").matcher(message);
    return line.find() ? line.group() : "";
  }
}
