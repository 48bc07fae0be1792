package io.mangonel.objectstore;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * While it is open, the calls of a thread, and of the threads that it starts, may give up a failing
 * server ahead of {@link StoreSettings.Patience#retryMs}. They fail as they would then. Unlike an
 * interrupt, this closes no file and stops no call that is under way.
 */
public final class Impatience implements AutoCloseable {
  private static final InheritableThreadLocal<Impatience> CURRENT = new InheritableThreadLocal<>();

  private final @Nullable Impatience outer = CURRENT.get();

  /** It is null once this is closed, because a thread of a pool may have inherited this. */
  private volatile @Nullable BooleanSupplier givesUp;

  /** The buckets and web servers that were given up, and why. They are not tried again. */
  private final Map<String, String> outages = new ConcurrentHashMap<>();

  /** Those of which one object was given up. */
  private final Set<String> suspected = ConcurrentHashMap.newKeySet();

  private Impatience(BooleanSupplier givesUp) {
    this.givesUp = givesUp;
  }

  /**
   * @param givesUp is asked after a failure, on any thread
   */
  public static Impatience begin(BooleanSupplier givesUp) {
    var impatience = new Impatience(givesUp);
    CURRENT.set(impatience);
    return impatience;
  }

  static boolean givesUp() {
    for (Impatience each = CURRENT.get(); each != null; each = each.outer) {
      BooleanSupplier test = each.givesUp;
      if (test != null && test.getAsBoolean()) {
        return true;
      }
    }
    return false;
  }

  /**
   * @param certain whether the server itself is out of reach; else it takes a second failure
   */
  static void noteOutage(String server, String problem, boolean certain) {
    open()
        .filter(impatience -> certain || !impatience.suspected.add(server))
        .ifPresent(impatience -> impatience.outages.put(server, problem));
  }

  static Optional<String> outage(String server) {
    return open().map(impatience -> impatience.outages.get(server));
  }

  private static Optional<Impatience> open() {
    return Optional.ofNullable(CURRENT.get()).filter(impatience -> impatience.givesUp != null);
  }

  @Override
  public void close() {
    givesUp = null;
    CURRENT.set(outer);
  }
}
