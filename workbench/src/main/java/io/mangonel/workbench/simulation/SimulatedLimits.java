package io.mangonel.workbench.simulation;

import io.mangonel.core.agent.AgentLimits;
import io.mangonel.core.graph.ShuffleFiles;
import io.mangonel.core.owner.OwnerLimits;
import io.mangonel.workbench.simulation.world.Scenario;
import java.util.Random;

/** The product's limits, but for those that a short and small run would never reach. */
final class SimulatedLimits {
  /** The product's is longer than a run. */
  static final long ROUND_MAX_MS = 3_000;

  private static final long RETENTION_MS = 2_000;
  private static final long SWEEP_MS = 1_500;
  private static final long SWEEP_GRACE_MS = 2_000;
  private static final long DRAIN_MS = 2_000;
  private static final int SNAPSHOT_EVERY_MAX = 12;
  private static final int CHUNK_BYTES_MIN = 2 << 10;
  private static final int OUTBOX_MAX = 20;
  private static final int WINDOW_MAX = 5;
  private static final int INVENTORY_BYTES_MAX = 2_000;
  private static final int UNPLANNED_CLAIMS_MAX = 3;
  private static final int RUNNING_JOBS_MAX = 4;
  private static final int QUEUED_JOBS_MAX = 4;
  private static final long SHUFFLE_FILES_MAX = 6;

  private SimulatedLimits() {}

  static OwnerLimits owner(Random random, Scenario scenario) {
    OwnerLimits d = OwnerLimits.DEFAULTS;
    boolean small = scenario.wild() && random.nextBoolean();
    int unplannedClaims =
        scenario.wild() && random.nextBoolean()
            ? 1 + random.nextInt(UNPLANNED_CLAIMS_MAX)
            : d.unplannedClaimsMax();
    int running = 1 + random.nextInt(RUNNING_JOBS_MAX);
    int queued = 1 + random.nextInt(QUEUED_JOBS_MAX);
    // One scheduler in four unloads each job that has ended.
    long endedHeapBytes = queued == QUEUED_JOBS_MAX ? 0 : d.endedHeapBytesMax();
    // Another one in four has room for few shuffles.
    long shuffleHeapBytes =
        queued == QUEUED_JOBS_MAX - 1
            ? SHUFFLE_FILES_MAX * ShuffleFiles.HEAP_BYTES
            : d.shuffleHeapBytesMax();
    return new OwnerLimits(
        unplannedClaims,
        running,
        queued,
        small ? CHUNK_BYTES_MIN + random.nextInt(2 * CHUNK_BYTES_MIN) : d.planChunkBytes(),
        1 + random.nextInt(SNAPSHOT_EVERY_MAX),
        RETENTION_MS,
        d.endedBytesMax(),
        d.publishedBytesMax(),
        d.openHeapBytesMax(),
        endedHeapBytes,
        shuffleHeapBytes);
  }

  static AgentLimits agent(Random random, Scenario scenario) {
    var limits = AgentLimits.DEFAULTS.withSweep(SWEEP_MS, SWEEP_GRACE_MS).withDrainMs(DRAIN_MS);
    return scenario.wild()
        ? limits.withStatuses(
            1 + random.nextInt(OUTBOX_MAX),
            1 + random.nextInt(WINDOW_MAX),
            random.nextBoolean() ? random.nextInt(INVENTORY_BYTES_MAX) : limits.inventoryBytes())
        : limits;
  }
}
