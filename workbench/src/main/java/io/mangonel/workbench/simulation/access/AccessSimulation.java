package io.mangonel.workbench.simulation.access;

import io.mangonel.state.StateBackend;
import io.mangonel.workbench.simulation.store.SimulatedStateBackend;
import io.mangonel.workbench.simulation.world.Fault;
import io.mangonel.workbench.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * One run of rights, logins or a named session's writes, on several schedulers with one faulty
 * store, and then one of a session's variable. It has its own world, so it takes no random numbers
 * from the same seed's run of a cluster.
 */
public final class AccessSimulation {
  static final String ENGINE = "simulated";

  private static final int SCHEDULERS = 3;
  private static final long FAULTY_MS = 3_600_000;

  /** The highest rate of each fault, in a thousand chances. */
  static final SortedMap<Fault, Integer> RATES_MAX =
      new TreeMap<>(
          Map.of(
              Fault.COMMIT_LOST,
              60,
              Fault.COMMIT_APPLIED_UNANSWERED,
              100,
              Fault.COMMIT_APPLIED_AFTER_A_READ,
              100,
              Fault.COMMIT_NO_SPACE,
              30,
              Fault.STORE_LINK_CUT,
              10,
              Fault.SCHEDULER_RESTARTED,
              10,
              Fault.SCHEDULER_STOPPED,
              80,
              Fault.CLIENT_LEFT,
              400,
              Fault.TASK_FAILED,
              150,
              Fault.TASK_SLOW,
              150));

  final World world;
  final Activities activities;

  /** The store without faults or delays, for oracles. */
  final StateBackend store;

  private final long seed;
  private final List<SchedulerLife> schedulers = new ArrayList<>();
  private long hash;

  public AccessSimulation(long seed, boolean verbose) {
    this.seed = seed;
    this.world = new World(new SplittableRandom(seed).nextLong(), verbose, FAULTY_MS);
    this.activities = new Activities(world);
    this.store = new SimulatedStateBackend(world::nowMs, world::after);
    RATES_MAX.forEach((fault, most) -> world.rate(fault, world.random.nextInt(most + 1)));
  }

  /**
   * Runs to the end, and returns a hash of what happened.
   *
   * @throws AssertionError when a rule broke
   */
  public long run() {
    switch (Math.floorMod(seed, 3)) {
      case 0 -> new SimulatedRights(this).begin();
      case 1 -> new SimulatedLogins(this).begin();
      default -> new SimulatedWrites(this).begin();
    }
    activities.run();
    new SimulatedCounter(this).begin();
    activities.run();
    return hash;
  }

  /** Returns a living scheduler. New ones replace the dead. */
  SchedulerLife anyScheduler() {
    schedulers.removeIf(SchedulerLife::dead);
    while (schedulers.size() < SCHEDULERS) {
      schedulers.add(new SchedulerLife(this));
    }
    return world.pick(schedulers);
  }

  /** Adds a line to the trace. It must depend on nothing but the seed. */
  void note(String line) {
    world.say(line);
    hash = 31 * hash + Objects.hash(world.nowMs(), line);
  }
}
