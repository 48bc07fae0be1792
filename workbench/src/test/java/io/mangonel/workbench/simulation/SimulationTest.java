package io.mangonel.workbench.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.workbench.simulation.world.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;

final class SimulationTest {
  private static final int FIXED_SEEDS = 2_000;
  private static final int NEW_SEEDS = 200;
  private static final int THREADS = 2;

  @Test
  void theSameSeedsHoldAndEveryKindOfFaultHappened() {
    Campaign campaign = run(0, FIXED_SEEDS);
    assertThat(campaign.failures()).as(campaign.summary()).isEmpty();
    assertThat(campaign.fired()).as("faults that happened").containsOnlyKeys(Fault.values());
  }

  @Test
  void seedsThatAreNewWithEachChangeHold() throws IOException {
    Campaign campaign = run(checksumOfSources(), NEW_SEEDS);
    assertThat(campaign.failures()).as(campaign.summary()).isEmpty();
  }

  /** Gives each version of the product other seeds, and the same ones on every machine. */
  private static long checksumOfSources() throws IOException {
    var checksum = new CRC32();
    try (Stream<Path> files = Files.walk(Path.of("../engine/src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
        checksum.update(Files.readAllBytes(file));
      }
    }
    return checksum.getValue();
  }

  private static Campaign run(long first, long seeds) {
    var order = new Campaign.Order(first, seeds, Campaign.Watching.QUIETLY, false, THREADS);
    Campaign campaign = Campaign.run(order, System.out::println);
    System.out.println(campaign.summary());
    return campaign;
  }
}
