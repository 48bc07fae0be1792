package io.mangonel.planner.postgres;

import com.google.common.base.Ascii;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.mangonel.files.ShareLooks;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.rights.Access;
import io.mangonel.rights.Privileges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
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

  private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

  /** How long a question spends on columns that it could also leave to the background. */
  private static final long REFRESH_NS = TimeUnit.MILLISECONDS.toNanos(50);

  /** The stamp of files that do not answer. Their view is read again once they do. */
  private static final long NO_STAMP = 0;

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

  /**
   * @param failure is null unless the view is broken, and so has no columns
   */
  private record Found(Known known, long atNs, @Nullable Failure failure) {
    boolean isOld(long nowNs) {
      return nowNs - atNs > FRESH_NS;
    }

    /** Whether a question can afford to try a broken view again. */
    boolean isQuickToRetry(long nowNs) {
      return failure != null && failure.tookNs < REFRESH_NS && nowNs - atNs >= RETRY_NS;
    }

    /** The background pauses for as long as the view has been broken, so its pauses double. */
    long untilRetryNs(long nowNs) {
      return failure == null
          ? Long.MAX_VALUE
          : Math.max(RETRY_NS, atNs - failure.sinceNs) - (nowNs - atNs);
    }

    Known lastGood() {
      return failure == null ? known : failure.before;
    }
  }

  /**
   * A series of failed readings. Its cause may pass without a change of the view or its files.
   *
   * @param tookNs how long the last of them took
   * @param before has no columns if the view was never read
   */
  private record Failure(long sinceNs, long tookNs, Known before) {}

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
              .filter(column -> granted.contains(Ascii.toLowerCase(column.name())))
              .toList();
    }
  }

  private final ViewBases bases;
  private final Runnable onChange;
  private final LongSupplier clockNs;
  private final Cache<Key, Found> entries;
  private final ShareLooks looks = new ShareLooks(8, 2_000);
  private final AtomicBoolean refreshing = new AtomicBoolean();

  /** The present views that {@link #findMissing} has found, even if they were evicted later. */
  private final Set<Key> foundAhead = ConcurrentHashMap.newKeySet();

  /**
   * @param onChange is called when a shared entry has changed
   */
  public ViewColumns(DataDirectories directories, Runnable onChange) {
    this(directories, onChange, COLUMNS_MAX, System::nanoTime);
  }

  ViewColumns(
      DataDirectories directories, Runnable onChange, long columnsMax, LongSupplier clockNs) {
    this.clockNs = clockNs;
    this.entries =
        CacheBuilder.newBuilder()
            .concurrencyLevel(1) // Several segments would each evict at their share of the limit.
            .maximumWeight(columnsMax)
            .<Key, Found>weigher((_, value) -> value.lastGood().columns.size() + 20)
            .build();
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
    Map<Key, Long> stamps = stamps(uses);
    long leftNs = REFRESH_NS;
    long retriesLeftNs = REFRESH_NS;
    // The background goes forwards, so that the two do not find the same columns.
    for (Use use : uses.reversed()) {
      asker.check().run();
      Found found = entries.getIfPresent(use.key);
      long startNs = clockNs.getAsLong();
      if (found == null
          || ((aboutAll || leftNs > 0) && hasChanged(found, stamps.get(use.key)))
          || (leftNs > 0 && found.isOld(startNs) && !refreshing.get())
          || (named.test(use.basis.view())
              && !use.visible(found).equals(asker.finder().asUser().apply(use.query())))) {
        found = find(use);
        leftNs -= clockNs.getAsLong() - startNs;
      } else if (retriesLeftNs > 0 && found.isQuickToRetry(startNs)) {
        found = find(use);
        retriesLeftNs -= clockNs.getAsLong() - startNs;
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
      Thread.startVirtualThread(() -> {
        try {
          for (Use use : uses(asker)) {
            Found found = entries.getIfPresent(use.key);
            long nowNs = clockNs.getAsLong();
            if (found == null || (old && (found.isOld(nowNs) || found.untilRetryNs(nowNs) <= 0))) {
              tryToFind(use);
            }
          }
        } finally {
          refreshing.set(false);
        }
      });
    }
  }

  /**
   * Finds the missing shared entries, except for those with these fingerprints. It finds each only
   * once, because in a full cache one would evict the next without end.
   */
  public void findMissing(PgCatalog.Asker admin, Set<String> except) {
    List<Use> uses = uses(admin);
    foundAhead.retainAll(uses.stream().map(Use::key).collect(Collectors.toSet()));
    for (Use use : uses) {
      admin.check().run();
      if (use.isShared()
          && !except.contains(use.key.fingerprint)
          && !foundAhead.contains(use.key)
          && (entries.getIfPresent(use.key) != null || tryToFind(use))) {
        foundAhead.add(use.key);
      }
    }
  }

  /**
   * Reads the broken shared views whose pause is over.
   *
   * @param limit after this time it starts no further reading
   * @return the nanoseconds until the next is due, or {@link Long#MAX_VALUE} if none is broken
   */
  public long retryBroken(PgCatalog.Asker admin, Duration limit) {
    long startNs = clockNs.getAsLong();
    long nextNs = Long.MAX_VALUE;
    for (Use use : uses(admin)) {
      admin.check().run();
      if (use.isShared()) {
        if (untilRetryNs(use) <= 0 && clockNs.getAsLong() - startNs < limit.toNanos()) {
          tryToFind(use);
        }
        nextNs = Math.min(nextNs, untilRetryNs(use));
      }
    }
    return nextNs;
  }

  private long untilRetryNs(Use use) {
    Found found = entries.getIfPresent(use.key);
    return found == null ? Long.MAX_VALUE : found.untilRetryNs(clockNs.getAsLong());
  }

  /** Returns the fingerprints of the views whose columns are unknown. */
  public Set<String> missing(PgCatalog.Asker admin) {
    return uses(admin).stream()
        .filter(use -> entries.getIfPresent(use.key) == null)
        .map(use -> use.key.fingerprint)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the last shared entries that had columns, by the views' names. */
  public Map<String, Known> shared(PgCatalog.Asker admin) {
    var shared = new HashMap<String, Known>();
    for (Use use : uses(admin)) {
      Found found = entries.getIfPresent(use.key);
      if (use.isShared() && found != null && !found.lastGood().columns.isEmpty()) {
        shared.put(use.basis.name(), found.lastGood());
      }
    }
    return shared;
  }

  /** Takes over the entries of an earlier {@link #shared} that fit the present definitions. */
  public void restore(PgCatalog.Asker admin, Map<String, Known> stored) {
    for (Use use : uses(admin)) {
      Known known = stored.get(use.basis.name());
      if (known != null && use.isShared() && known.fingerprint.equals(use.key.fingerprint)) {
        long ageNs = look(use, use.basis::changesUnseen).orElse(true) ? FRESH_NS : 0;
        entries.asMap().putIfAbsent(use.key, new Found(known, clockNs.getAsLong() - ageNs, null));
      }
    }
  }

  /** Returns the query of a view. */
  String body(Definition view) {
    return bases.body(view);
  }

  /** Returns the stamps of the views with local files, as far as those answer. */
  private Map<Key, Long> stamps(List<Use> uses) {
    List<Use> local = uses.stream().filter(use -> !use.basis.paths().isEmpty()).toList();
    var stamps = new HashMap<Key, Long>();
    looks
        .each(local, use -> Map.entry(use.key, use.basis.stamp()))
        .forEach(stamp -> stamps.put(stamp.getKey(), stamp.getValue()));
    return stamps;
  }

  private static boolean hasChanged(Found found, @Nullable Long stamp) {
    return stamp != null && found.known.stamp != stamp;
  }

  /** Returns what a look at a view's files finds, or nothing if they do not answer. */
  private <R> Optional<R> look(Use use, Supplier<R> look) {
    return use.basis.paths().isEmpty() ? Optional.of(look.get()) : looks.of(look);
  }

  private boolean tryToFind(Use use) {
    try {
      find(use);
      return true;
    } catch (RuntimeException e) {
      LOG.debug("the columns of {} are left to the next question", use.basis.name(), e);
      // For a broken view, this attempt also starts the next pause.
      entries
          .asMap()
          .computeIfPresent(
              use.key,
              (_, found) ->
                  found.failure == null
                      ? found
                      : new Found(found.known, clockNs.getAsLong(), found.failure));
      return false;
    }
  }

  private Found find(Use use) {
    long startNs = clockNs.getAsLong();
    // It comes first, so that a change during the reading is seen.
    long stamp = look(use, use.basis::stamp).orElse(NO_STAMP);
    var known = new Known(use.key.fingerprint, stamp, use.finder.apply(use.query()));
    long nowNs = clockNs.getAsLong();
    Failure failure = null;
    if (known.columns.isEmpty()) {
      Found last = entries.getIfPresent(use.key);
      failure =
          new Failure(
              last == null || last.failure == null ? nowNs : last.failure.sinceNs,
              nowNs - startNs,
              last == null ? known : last.lastGood());
    }
    var fresh = new Found(known, nowNs, failure);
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
