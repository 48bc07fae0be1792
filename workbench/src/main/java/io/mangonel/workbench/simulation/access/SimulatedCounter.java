package io.mangonel.workbench.simulation.access;

import io.mangonel.catalog.CatalogOutcome;
import io.mangonel.catalog.Sessions;
import io.mangonel.state.StateBackend;
import io.mangonel.workbench.simulation.oracle.Oracle;
import io.mangonel.workbench.simulation.world.Fault;
import java.util.Optional;

/**
 * Rule D8: a client adds one to a variable of its session, and sends each such statement under its
 * key until it hears that it is done.
 */
final class SimulatedCounter {
  private static final int STATEMENTS = 6;
  private static final String SESSION = "counting";
  private static final String USER = "ada";
  private static final String VARIABLE = "n";

  private final AccessSimulation simulation;

  SimulatedCounter(AccessSimulation simulation) {
    this.simulation = simulation;
  }

  void begin() {
    simulation.activities.start(() -> {
      for (int i = 1; i <= STATEMENTS; i++) {
        while (!send("key-" + i)) {
          simulation.note("the client adds one again");
        }
        long stored = value(simulation.store);
        Oracle.check(stored == i, "D8: the variable is " + stored + " after statement " + i);
      }
    });
  }

  private boolean send(String key) {
    SchedulerLife at = simulation.anyScheduler();
    Optional<CatalogOutcome> answer =
        at.serve(
            () ->
                new Sessions(at, AccessSimulation.ENGINE)
                    .once(key)
                    .set(SESSION, USER, VARIABLE, String.valueOf(value(at) + 1), 0),
            () -> simulation.note("the store has applied " + key));
    return answer.orElse(null) instanceof CatalogOutcome.Done
        && !simulation.world.happens(Fault.CLIENT_LEFT);
  }

  private static long value(StateBackend store) {
    return new Sessions(store, AccessSimulation.ENGINE)
        .use(SESSION, USER, 0)
        .map(session -> Long.parseLong(session.settings().getOrDefault(VARIABLE, "0")))
        .orElse(0L);
  }
}
