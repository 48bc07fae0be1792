package io.mangonel.identity;

import io.mangonel.core.RecordWriter;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend;
import io.mangonel.state.StateBackend.Entry;
import io.mangonel.state.StateBackend.Guard;
import io.mangonel.state.StateBackend.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The users of a cluster. Names are case-sensitive. Nothing is cached, so every scheduler sees a
 * change at once. Reads throw {@link io.mangonel.state.StateException} if the store does not
 * answer.
 */
public final class UserStore {
  private static final String PREFIX = "user/";
  private static final String REMOVED = "removed-user/";
  private static final String DECOY_SEED = "decoy-seed";
  private static final int PAGE = 500;
  private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{N}_.@+|-]{0,127}");
  private static final Set<String> RESERVED =
      Set.of(Identity.ANONYMOUS.name(), Identity.NODE, "public");

  private final StateBackend backend;

  public UserStore(StateBackend backend) {
    this.backend = backend;
  }

  /** A change that the caller commits, perhaps with its own. After a refused commit, ask again. */
  public sealed interface Edit {
    record Ready(List<Guard> guards, List<Operation> operations) implements Edit {}

    record Wrong(String message) implements Edit {}
  }

  /** Returns why no user can have this name, if that is so. */
  public static Optional<String> nameProblem(String name) {
    if (!NAME.matcher(name).matches()) {
      return Optional.of(
          "a user's name has 1 to 128 letters, digits and _ . @ + | -,"
              + " and starts with a letter, a digit or _");
    }
    return RESERVED.contains(name.toLowerCase(Locale.ROOT))
        ? Optional.of("the name \"" + name + "\" is reserved")
        : Optional.empty();
  }

  public Optional<StoredUser> find(String name) {
    return entry(name).map(entry -> StoredUser.decode(entry.value()));
  }

  /** Returns the user of a login, unless they were removed or have a new password. */
  public Optional<StoredUser> findStamped(String name, String stamp) {
    return find(name).filter(user -> user.stamp().equals(stamp));
  }

  /** Returns all users, ordered by name. */
  public List<StoredUser> list() {
    List<StoredUser> users = new ArrayList<>();
    List<Entry> page;
    do {
      page =
          backend.scan(
              Keyspace.CLUSTER,
              PREFIX,
              users.isEmpty() ? "" : PREFIX + users.getLast().name(),
              PAGE);
      page.forEach(entry -> users.add(StoredUser.decode(entry.value())));
    } while (page.size() == PAGE);
    return users;
  }

  /**
   * Returns the verifier to use for a name without a password, so that logins do not reveal which
   * names exist.
   */
  public ScramVerifier decoy(String name) {
    return ScramVerifier.decoy(
        backend
            .get(Keyspace.CLUSTER, DECOY_SEED)
            .map(Entry::value)
            .orElseGet(ScramVerifier::randomKey),
        name);
  }

  public Edit create(StoredUser user) {
    Optional<String> problem = nameProblem(user.name());
    if (problem.isPresent()) {
      return new Edit.Wrong(problem.get());
    }
    if (entry(user.name()).isPresent()) {
      return new Edit.Wrong("user \"" + user.name() + "\" already exists");
    }
    boolean reused = backend.get(Keyspace.CLUSTER, REMOVED + user.name()).isPresent();
    StoredUser stored = reused ? user.withNewAccount() : user;
    List<Operation> puts = new ArrayList<>();
    puts.add(new Operation.Put(Keyspace.CLUSTER, PREFIX + user.name(), stored.encode()));
    if (backend.get(Keyspace.CLUSTER, DECOY_SEED).isEmpty()) {
      puts.add(
          new Operation.Put(
              Keyspace.CLUSTER,
              DECOY_SEED,
              new RecordWriter().number(1).bytes(ScramVerifier.randomKey()).toBytes()));
    }
    List<Guard> guards = new ArrayList<>();
    puts.forEach(put -> guards.add(new Guard.Absent(put.keyspace(), put.key())));
    if (!reused) {
      guards.add(new Guard.Absent(Keyspace.CLUSTER, REMOVED + user.name()));
    }
    return new Edit.Ready(guards, puts);
  }

  public Edit alter(String name, UnaryOperator<StoredUser> change) {
    return edit(
        name,
        entry ->
            List.of(
                new Operation.Put(
                    Keyspace.CLUSTER,
                    entry.key(),
                    change.apply(StoredUser.decode(entry.value())).encode())));
  }

  /** Removes a user, and marks the name so that its next user inherits no job or session. */
  public Edit drop(String name) {
    return edit(
        name,
        entry ->
            List.of(
                new Operation.Delete(Keyspace.CLUSTER, entry.key()),
                new Operation.Put(
                    Keyspace.CLUSTER, REMOVED + name, new RecordWriter().number(1).toBytes())));
  }

  private Edit edit(String name, Function<Entry, List<Operation>> operations) {
    Entry entry = entry(name).orElse(null);
    if (entry == null) {
      return new Edit.Wrong("user \"" + name + "\" does not exist");
    }
    return new Edit.Ready(
        List.of(new Guard.ModifyRevision(Keyspace.CLUSTER, entry.key(), entry.modifyRevision())),
        operations.apply(entry));
  }

  private Optional<Entry> entry(String name) {
    return nameProblem(name).isPresent()
        ? Optional.empty()
        : backend.get(Keyspace.CLUSTER, PREFIX + name);
  }
}
