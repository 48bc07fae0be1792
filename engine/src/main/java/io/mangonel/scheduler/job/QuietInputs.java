package io.mangonel.scheduler.job;

import io.mangonel.input.FilePin;
import io.mangonel.input.LocalPins;
import io.mangonel.planner.PlanResult;
import io.mangonel.planner.stage.QueryPlan;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Plans a job again once its changed files have come to rest. The change shows that somebody is
 * writing them, and a plan made at once would answer from the part that is there.
 */
final class QuietInputs {
  private static final Duration QUIET = Duration.ofSeconds(2);
  private static final int LOOKS_MAX = 15;

  /** A Parquet file has no footer while it is written, so a refusal is not believed at once. */
  private static final int REFUSED_LOOKS = 3;

  private QuietInputs() {}

  /** Returns the first outcome that has the same inputs as the one before it. */
  static Planning.Outcome plan(QueryPlan old, Supplier<Planning.Outcome> planner) {
    Planning.Outcome before = planner.get();
    for (int look = 0; look < LOOKS_MAX; look++) {
      if (before.equals(Planning.ABANDONED)) {
        return before;
      }
      try {
        Thread.sleep(QUIET);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return new Planning.Outcome.Overloaded("the scheduler stops");
      }
      Planning.Outcome outcome = planner.get();
      boolean planned = outcome instanceof Planning.Outcome.Planned(PlanResult.Query _);
      // These have only been appended to, and may never rest. Without a plan, their share may hang.
      Set<String> logs =
          old.pins()
              .filter(pin -> planned && isLog(pin) && LocalPins.change(pin).isEmpty())
              .map(FilePin::path)
              .collect(Collectors.toSet());
      List<FilePin> inputs = inputs(outcome, logs);
      if (inputs.equals(inputs(before, logs)) && (planned || look >= REFUSED_LOOKS)) {
        return outcome;
      }
      before = outcome;
    }
    return new Planning.Outcome.Overloaded("its files are still being written; run it again later");
  }

  private static boolean isLog(FilePin pin) {
    return (pin instanceof FilePin.Converted converted ? converted.original() : pin)
        instanceof FilePin.Growing;
  }

  private static List<FilePin> inputs(Planning.Outcome outcome, Set<String> logs) {
    return outcome instanceof Planning.Outcome.Planned(PlanResult.Query(var plan))
        ? plan.pins().filter(pin -> !logs.contains(pin.path())).toList()
        : List.of();
  }
}
