package io.mangonel.planner.bind;

import io.mangonel.planner.bind.Scopes.Scope;
import io.mangonel.planner.ir.Barrier;
import io.mangonel.planner.names.ParsedStatement;
import java.util.List;

/**
 * Has a random condition drawn once for each row that it is written for. DuckDB 2.0.0.1 moves it
 * below DISTINCT, into both sides of a UNION, and into a scalar subquery. So macros that put each
 * call behind a {@link Barrier} stand in front of DuckDB's functions, as those of {@link
 * SubmitTime} do.
 */
final class RandomCalls {
  private static final List<String> FUNCTIONS =
      List.of("gen_random_uuid", "random", "uuid", "uuidv4", "uuidv7");

  private RandomCalls() {}

  static boolean areIn(ParsedStatement parsed) {
    return parsed.functions().stream().anyMatch(function -> FUNCTIONS.contains(function.name()));
  }

  /** Returns what makes the macros, in a schema of the statement's own. */
  static List<Scope.Step> steps() {
    return FUNCTIONS.stream()
        .map(name ->
            "CREATE MACRO main.%s() AS system.main.%s(system.main.%s())"
                .formatted(name, Barrier.FUNCTION, name))
        .map(macro -> new Scope.Step("", macro, "macro"))
        .toList();
  }
}
