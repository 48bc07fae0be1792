package io.mangonel.workbench.simulation.access;

import io.mangonel.workbench.simulation.oracle.Oracle;
import io.mangonel.workbench.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs blocking code in simulated time. Each activity has a virtual thread, but only one runs at a
 * time, and the world's queue decides which.
 */
final class Activities {
  private static final long STEPS_MAX = 200_000;

  private record Waiting(BooleanSupplier condition, Semaphore turn) {}

  private final World world;
  private final Semaphore driver = new Semaphore(0);
  private final List<Semaphore> living = new ArrayList<>();
  private final List<Waiting> waiting = new ArrayList<>();
  private Semaphore current = driver;
  private @Nullable Throwable failure;

  Activities(World world) {
    this.world = world;
  }

  void start(Runnable activity) {
    var turn = new Semaphore(0);
    living.add(turn);
    Thread.startVirtualThread(() -> {
      turn.acquireUninterruptibly();
      unlessFailed(activity);
      living.remove(turn);
      driver.release();
    });
    world.after(0, () -> resume(turn));
  }

  /** Lets the others run for a while. */
  void pause(long ms) {
    Semaphore turn = current;
    world.after(ms, () -> resume(turn));
    suspend(turn);
  }

  /** Lets the others run until a condition holds. */
  void await(BooleanSupplier condition) {
    waiting.add(new Waiting(condition, current));
    suspend(current);
  }

  /** Runs all activities to their end, and throws the first failure. */
  void run() {
    // Virtual threads hand over to one another without the operating system.
    CompletableFuture.runAsync(() -> unlessFailed(this::drive), Thread::startVirtualThread).join();
    List.copyOf(living).forEach(this::resume);
    if (failure != null) {
      throw new AssertionError(
          failure instanceof AssertionError ? failure.getMessage() : failure.toString(), failure);
    }
  }

  private void drive() {
    while (!living.isEmpty() && failure == null) {
      Oracle.check(world.advance() < STEPS_MAX, "no end: " + STEPS_MAX + " steps");
      for (Waiting each : List.copyOf(waiting)) {
        if (each.condition.getAsBoolean()) {
          waiting.remove(each);
          world.after(0, () -> resume(each.turn));
        }
      }
    }
  }

  private void unlessFailed(Runnable work) {
    try {
      if (failure == null) {
        work.run();
      }
    } catch (RuntimeException | Error thrown) {
      failure = failure == null ? thrown : failure;
    }
  }

  private void resume(Semaphore turn) {
    current = turn;
    turn.release();
    driver.acquireUninterruptibly();
  }

  private void suspend(Semaphore turn) {
    driver.release();
    turn.acquireUninterruptibly();
    Oracle.check(failure == null, "another activity has failed");
  }
}
