package io.mangonel.workbench.simulation.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.workbench.simulation.world.Fault;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

final class AccessSimulationTest {
  @Test
  void aSeedDeterminesItsRunAndEveryFaultHappens() {
    var fired = EnumSet.noneOf(Fault.class);
    for (long seed = 0; seed < 90; seed++) {
      var simulation = new AccessSimulation(seed, false);
      assertThat(simulation.run())
          .as("seed %d", seed)
          .isEqualTo(new AccessSimulation(seed, false).run());
      fired.addAll(simulation.world.fired.keySet());
    }
    assertThat(fired).containsExactlyElementsOf(AccessSimulation.RATES_MAX.keySet());
  }
}
