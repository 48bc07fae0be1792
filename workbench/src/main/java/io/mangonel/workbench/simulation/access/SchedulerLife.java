package io.mangonel.workbench.simulation.access;

import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateException;
import io.mangonel.workbench.simulation.oracle.Oracle;
import io.mangonel.workbench.simulation.store.FaultyStateBackend;
import io.mangonel.workbench.simulation.world.Fault;
import io.mangonel.workbench.simulation.world.Network;
import io.mangonel.workbench.simulation.world.World;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One life of a scheduler, as the store that its classes use. Other activities run before each
 * call, and the scheduler may stand still or die there. Its commits have the faults of {@link
 * FaultyStateBackend}.
 */
final class SchedulerLife implements StateBackend {
  private static final int CALL_MAX_MS = 20;
  private static final int SHORT_STOP_MAX_MS = 600;
  private static final int LONG_STOP_MAX_MS = 12_000;

  /** Unwinds the calls of a dead scheduler. */
  private static final class DeathException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final World world;
  private final Activities activities;
  private final StateBackend store;
  private final Map<Thread, Runnable> requests = new HashMap<>();
  private final IdentityHashMap<List<Operation>, Runnable> sent = new IdentityHashMap<>();
  private boolean dead;

  SchedulerLife(AccessSimulation simulation) {
    this.world = simulation.world;
    this.activities = simulation.activities;
    this.store =
        new FaultyStateBackend(
            simulation.store,
            world,
            new Network(world),
            "scheduler",
            (_, operations, outcome) -> {
              if (outcome instanceof CommitOutcome.Done) {
                Objects.requireNonNull(sent.get(operations)).run();
              }
            });
  }

  boolean dead() {
    return dead;
  }

  /**
   * Serves a request. The result is empty if the scheduler dies or the store does not answer.
   *
   * @param applied runs whenever the store applies a commit of the request, which may be long after
   */
  <T> Optional<T> serve(Supplier<T> request, Runnable applied) {
    requests.put(Thread.currentThread(), applied);
    try {
      T answer = request.get();
      step();
      return Optional.of(answer);
    } catch (DeathException | StateException _) {
      return Optional.empty();
    }
  }

  /** Serves a request that must commit nothing. */
  <T> Optional<T> read(Supplier<T> request) {
    return serve(request, () -> Oracle.check(false, "a read has changed the store"));
  }

  /** Lets time pass within a request. */
  void step() {
    int mostMs = CALL_MAX_MS;
    if (world.happens(Fault.SCHEDULER_STOPPED)) {
      mostMs = world.random.nextInt(4) == 0 ? LONG_STOP_MAX_MS : SHORT_STOP_MAX_MS;
    }
    activities.pause(1L + world.random.nextInt(mostMs));
    dead = dead || world.happens(Fault.SCHEDULER_RESTARTED);
    if (dead) {
      throw new DeathException();
    }
  }

  private StateBackend reached() {
    step();
    if (world.happens(Fault.STORE_LINK_CUT)) {
      throw new StateException("no answer");
    }
    return store;
  }

  @Override
  public Optional<Entry> get(Keyspace keyspace, String key) {
    return reached().get(keyspace, key);
  }

  @Override
  public List<Entry> scan(Keyspace keyspace, String prefix, String after, int limit) {
    return reached().scan(keyspace, prefix, after, limit);
  }

  @Override
  public List<String> scanKeys(Keyspace keyspace, String prefix, String after, int limit) {
    return reached().scanKeys(keyspace, prefix, after, limit);
  }

  @Override
  public CommitOutcome commit(List<Guard> guards, List<Operation> operations) {
    step();
    sent.put(operations, Objects.requireNonNull(requests.get(Thread.currentThread())));
    return store.commit(guards, operations);
  }

  @Override
  public Lease grantLease(long ttlMs) {
    return reached().grantLease(ttlMs);
  }

  @Override
  public Watch watch(Keyspace keyspace, String prefix, Consumer<Change> listener) {
    return store.watch(keyspace, prefix, listener);
  }

  @Override
  public void close() {
    store.close();
  }
}
