package io.mangonel.planner.postgres;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.rights.Access;
import io.mangonel.rights.Privileges;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the columns of views, because finding them reads files. A view reads as its owner, so
 * all users share one entry, of which each gets the granted columns. It is thread-safe.
 */
public final class ViewColumns {
  private static final Logger LOG = LoggerFactory.getLogger(ViewColumns.class);
  private static final long COLUMNS_MAX = 1_000_000;
  private static final long FRESH_NS = TimeUnit.MINUTES.toNanos(1);

  /** How long a question spends on columns that it could also leave to the background. */
  private static final long REFRESH_NS = TimeUnit.MILLISECONDS.toNanos(50);

  /**
   * Finds the columns of queries under one state of the catalogue. A wrong query has none.
   *
   * @param all includes the definitions that the user does not see
   * @param asAdmin is null if users share no columns
   */
  public record Finder(
      Definitions all,
      Function<String, List<PgColumn>> asUser,
      @Nullable Function<String, List<PgColumn>> asAdmin) {}

  /** The columns that a view had with this fingerprint and stamp of its {@link ViewBasis}. */
  public record Known(String fingerprint, long stamp, List<PgColumn> columns) {}

  private record Found(Known known, long atNs) {
    boolean isOld() {
      return System.nanoTime() - atNs > FRESH_NS;
    }
  }

  /**
   * @param reader the user with their rights, or empty for the shared entry
   */
  private record Key(String fingerprint, List<?> reader) {}

  /**
   * A view as one user reads it.
   *
   * @param granted is empty if all columns are
   */
  private record Use(
      ViewBasis basis, Key key, Set<String> granted, Function<String, List<PgColumn>> finder) {
    String query() {
      return "FROM " + basis.name() + " LIMIT 0";
    }

    boolean isShared() {
      return key.reader.isEmpty();
    }

    List<PgColumn> visible(Found found) {
      return granted.isEmpty()
          ? found.known.columns
          : found.known.columns.stream()
              .filter(column -> granted.contains(column.name().toLowerCase(Locale.ROOT)))
              .toList();
    }
  }

  private final ViewBases bases;
  private final Runnable onChange;
  private final Cache<Key, Found> entries =
      CacheBuilder.newBuilder()
          .maximumWeight(COLUMNS_MAX)
          .<Key, Found>weigher((_, value) -> value.known.columns.size() + 20)
          .build();
  private final AtomicBoolean refreshing = new AtomicBoolean();

  /**
   * @param onChange is called when a shared entry has changed
   */
  public ViewColumns(DataDirectories directories, Runnable onChange) {
    this.bases = new ViewBases(directories);
    this.onChange = onChange;
  }

  /**
   * Returns the columns for a question. It waits for unknown views and for those that it names. If
   * it names none, it waits for all whose local files have changed.
   */
  Map<Definition, List<PgColumn>> of(PgCatalog.Asker asker, Predicate<Definition> named) {
    var columns = new LinkedHashMap<Definition, List<PgColumn>>();
    List<Use> uses = uses(asker);
    // A single letter in a question is more likely a code, as in relkind = 'v'.
    boolean aboutAll =
        uses.stream()
            .map(use -> use.basis.view())
            .filter(view -> view.name().length() > 1)
            .noneMatch(named);
    long leftNs = REFRESH_NS;
    // The background goes forwards, so that the two do not find the same columns.
    for (Use use : uses.reversed()) {
      asker.check().run();
      Found found = entries.getIfPresent(use.key);
      long startNs = System.nanoTime();
      if (found == null
          || ((aboutAll || leftNs > 0) && hasChanged(use, found))
          || (leftNs > 0 && found.isOld() && !refreshing.get())
          || (named.test(use.basis.view())
              && !use.visible(found).equals(asker.finder().asUser().apply(use.query())))) {
        found = find(use);
        leftNs -= System.nanoTime() - startNs;
      }
      columns.putFirst(use.basis.view(), use.visible(found));
    }
    return columns;
  }

  /** Returns the remembered columns, without reading any file. */
  Map<Definition, List<PgColumn>> remembered(PgCatalog.Asker asker) {
    var columns = new LinkedHashMap<Definition, List<PgColumn>>();
    for (Use use : uses(asker)) {
      Found found = entries.getIfPresent(use.key);
      columns.put(use.basis.view(), found == null ? List.of() : use.visible(found));
    }
    return columns;
  }

  /**
   * Finds missing columns on another thread, and with {@code old} also those that may be outdated.
   */
  void refreshLater(PgCatalog.Asker asker, boolean old) {
    if (refreshing.compareAndSet(false, true)) {
      Thread.startVirtualThread(
          () -> {
            try {
              for (Use use : uses(asker)) {
                Found found = entries.getIfPresent(use.key);
                if (found == null || (old && found.isOld())) {
                  tryToFind(use);
                }
              }
            } finally {
              refreshing.set(false);
            }
          });
    }
  }

  /** Finds the missing shared entries, except for those with these fingerprints. */
  public void findMissing(PgCatalog.Asker admin, Set<String> except) {
    for (Use use : uses(admin)) {
      admin.check().run();
      if (use.isShared()
          && !except.contains(use.key.fingerprint)
          && entries.getIfPresent(use.key) == null) {
        tryToFind(use);
      }
    }
  }

  /** Returns the fingerprints of the views whose columns are unknown. */
  public Set<String> missing(PgCatalog.Asker admin) {
    return uses(admin).stream()
        .filter(use -> entries.getIfPresent(use.key) == null)
        .map(use -> use.key.fingerprint)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the shared entries of the views that are not broken, by the views' names. */
  public Map<String, Known> shared(PgCatalog.Asker admin) {
    var shared = new HashMap<String, Known>();
    for (Use use : uses(admin)) {
      Found found = entries.getIfPresent(use.key);
      if (use.isShared() && found != null && !found.known.columns.isEmpty()) {
        shared.put(use.basis.name(), found.known);
      }
    }
    return shared;
  }

  /** Takes over the entries of an earlier {@link #shared} that fit the present definitions. */
  public void restore(PgCatalog.Asker admin, Map<String, Known> stored) {
    for (Use use : uses(admin)) {
      Known known = stored.get(use.basis.name());
      if (known != null && use.isShared() && known.fingerprint.equals(use.key.fingerprint)) {
        long ageNs = use.basis.changesUnseen() ? FRESH_NS : 0;
        entries.asMap().putIfAbsent(use.key, new Found(known, System.nanoTime() - ageNs));
      }
    }
  }

  /** Returns the query of a view. */
  String body(Definition view) {
    return bases.body(view);
  }

  private static boolean hasChanged(Use use, Found found) {
    return found.known.stamp != use.basis.stamp();
  }

  private void tryToFind(Use use) {
    try {
      find(use);
    } catch (RuntimeException e) {
      LOG.debug("the columns of {} are left to the next question", use.basis.name(), e);
    }
  }

  private Found find(Use use) {
    long stamp = use.basis.stamp(); // It comes first, so that a change during the reading is seen.
    var fresh =
        new Found(
            new Known(use.key.fingerprint, stamp, use.finder.apply(use.query())),
            System.nanoTime());
    Found before = entries.asMap().put(use.key, fresh);
    if (use.isShared() && (before == null || !before.known.equals(fresh.known))) {
      onChange.run();
    }
    return fresh;
  }

  /** Returns the views of which the user may read a column. */
  private List<Use> uses(PgCatalog.Asker asker) {
    Access access = asker.access();
    Privileges user = access.privileges();
    Finder finder = asker.finder();
    Map<Definition, ViewBasis> all = bases.of(finder.all, access.rights());
    List<String> roles = user.roles();
    var uses = new ArrayList<Use>();
    for (Definition view : asker.definitions()) {
      ViewBasis basis = all.get(view);
      Optional<SortedSet<String>> granted =
          basis == null ? Optional.empty() : ViewBases.granted(user, view);
      if (basis == null || granted.isEmpty()) {
        continue;
      }
      // An owner's groups, or standing as an admin, count only in the owner's own statements.
      boolean readsMore =
          basis.owners().contains(user.self())
              && (user.isAdmin() || !access.asker().groups().isEmpty());
      uses.add(
          finder.asAdmin == null || basis.personal() || readsMore
              ? new Use(
                  basis,
                  new Key(basis.fingerprint(), List.of(access.asker(), roles, granted.get())),
                  Set.of(),
                  finder.asUser)
              : new Use(
                  basis, new Key(basis.fingerprint(), List.of()), granted.get(), finder.asAdmin));
    }
    return uses;
  }
}
