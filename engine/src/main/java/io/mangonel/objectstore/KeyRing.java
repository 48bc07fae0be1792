package io.mangonel.objectstore;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The credentials of the statement or task that a thread works for. Threads that it starts inherit
 * them.
 */
public final class KeyRing {
  private static final int KEPT_MAX = 256;

  private final LinkedHashMap<String, ScopedKeys> kept = new LinkedHashMap<>();
  private final InheritableThreadLocal<List<ScopedKeys>> current = new InheritableThreadLocal<>();

  KeyRing() {}

  /** Closing it gives the thread its previous credentials. */
  public final class Use implements AutoCloseable {
    private final List<ScopedKeys> before = all();

    private Use() {}

    @Override
    public void close() {
      current.set(before);
    }
  }

  Use use(List<ScopedKeys> keys) {
    var use = new Use();
    current.set(List.copyOf(keys));
    return use;
  }

  void add(List<ScopedKeys> keys) {
    current.set(Stream.concat(keys.stream(), all().stream()).toList());
  }

  private List<ScopedKeys> all() {
    return Objects.requireNonNullElse(current.get(), List.of());
  }

  /** Returns the first of the credentials with the longest scope for a URL. */
  Optional<ScopedKeys> find(ObjectUrl url) {
    return all().stream()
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
