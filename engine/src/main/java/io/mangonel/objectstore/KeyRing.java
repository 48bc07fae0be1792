package io.mangonel.objectstore;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * The credentials of the statement or task that a thread works for. Threads that it starts inherit
 * them.
 */
public final class KeyRing {
  private static final int KEPT_MAX = 256;

  private final LinkedHashMap<String, ScopedKeys> kept = new LinkedHashMap<>();

  /**
   * Gives the credentials that may fit a URL. It is not static, because the exchange must not use
   * them.
   */
  @SuppressWarnings("ThreadLocalUsage")
  private final InheritableThreadLocal<Function<String, List<ScopedKeys>>> current =
      new InheritableThreadLocal<>();

  KeyRing() {}

  /** Closing it gives the thread its previous credentials. */
  public final class Use implements AutoCloseable {
    private final Function<String, List<ScopedKeys>> before = source();

    private Use() {}

    @Override
    public void close() {
      current.set(before);
    }
  }

  Use use(List<ScopedKeys> keys) {
    return use(_ -> keys);
  }

  Use use(Function<String, List<ScopedKeys>> source) {
    var use = new Use();
    current.set(source);
    return use;
  }

  void add(List<ScopedKeys> keys) {
    Function<String, List<ScopedKeys>> others = source();
    current.set(url ->
        keys.stream().anyMatch(one -> ObjectUrl.covers(one.scope(), url))
            ? keys
            : others.apply(url));
  }

  private Function<String, List<ScopedKeys>> source() {
    return Objects.requireNonNullElse(current.get(), _ -> List.of());
  }

  /** Returns the first of the credentials with the longest scope for a URL. */
  Optional<ScopedKeys> find(ObjectUrl url) {
    return source().apply(url.text()).stream()
        .filter(keys -> ObjectUrl.covers(keys.scope(), url.text()))
        .max(Comparator.comparingInt(keys -> keys.scope().length()));
  }

  synchronized void keep(ObjectUrl url) {
    find(url).ifPresent(keys -> kept.putLast(keys.scope(), keys));
    if (kept.size() > KEPT_MAX) {
      kept.pollFirstEntry();
    }
  }

  synchronized Use useKept() {
    return use(List.copyOf(kept.values()));
  }
}
