package io.mangonel.workbench.simulation.access;

import io.mangonel.identity.Identity;
import io.mangonel.identity.StoredUser;
import io.mangonel.identity.UserStore;
import io.mangonel.state.StateBackend;
import io.mangonel.workbench.simulation.oracle.Oracle;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Rule D15: one name is added, changed and removed concurrently, as {@code mangonel users} does on
 * a store.
 */
final class SimulatedUser {
  static final String NAME = "ada";

  private final AccessSimulation simulation;
  private final List<Identity> holders = new ArrayList<>();
  private Optional<StoredUser> stored = Optional.empty();

  SimulatedUser(AccessSimulation simulation) {
    this.simulation = simulation;
  }

  Optional<StoredUser> stored() {
    return stored;
  }

  static Identity identity(StoredUser user) {
    return new Identity(user.name(), false, List.of(), "", "", user.account());
  }

  void change(SchedulerLife at) {
    var users = new UserStore(at);
    boolean admin = simulation.world.random.nextBoolean();
    switch (stored.isEmpty() ? 0 : 1 + simulation.world.random.nextInt(3)) {
      case 0 ->
          commit(
              at,
              "a new user",
              () -> users.create(StoredUser.of(NAME, admin, null)),
              now -> stored.isEmpty() && inheritsNothing(now.orElseThrow()));
      case 1 ->
          commit(
              at, "a removal", () -> users.drop(NAME), now -> stored.isPresent() && now.isEmpty());
      case 2 ->
          commit(
              at,
              "a new standing",
              () -> users.alter(NAME, user -> user.withAdmin(admin)),
              now -> now.equals(stored.map(user -> user.withAdmin(admin))));
      default ->
          commit(
              at,
              "a new password",
              () -> users.alter(NAME, user -> user.withVerifier(null)),
              now -> stored.isPresent() && onlyStampDiffers(stored.get(), now.orElseThrow()));
    }
  }

  /**
   * @param follows tells whether the record after the commit follows from the one before it
   */
  private void commit(
      SchedulerLife at,
      String what,
      Supplier<UserStore.Edit> edit,
      Predicate<Optional<StoredUser>> follows) {
    simulation.note(what + " is sent");
    var _ =
        at.serve(
            () ->
                edit.get() instanceof UserStore.Edit.Ready(var guards, var operations)
                    && at.commit(guards, operations) instanceof StateBackend.CommitOutcome.Done,
            () -> {
              simulation.note(what + " commits");
              Optional<StoredUser> now = new UserStore(simulation.store).find(NAME);
              Oracle.check(
                  follows.test(now), "D15: " + what + " keeps or brings back what was removed");
              stored = now;
              now.map(SimulatedUser::identity).ifPresent(holders::add);
            });
  }

  private boolean inheritsNothing(StoredUser user) {
    Identity next = identity(user);
    return holders.stream()
        .noneMatch(old ->
            next.mayActFor(old.name(), old.account())
                || next.scoped("session").equals(old.scoped("session")));
  }

  private static boolean onlyStampDiffers(StoredUser before, StoredUser after) {
    return before.admin() == after.admin()
        && before.account().equals(after.account())
        && !before.stamp().equals(after.stamp());
  }
}
