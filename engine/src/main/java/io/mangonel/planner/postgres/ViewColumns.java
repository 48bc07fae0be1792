package io.mangonel.planner.postgres;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import io.mangonel.rights.Access;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Securable;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the columns of views, because finding them reads files. They are found again when a
 * definition that the view names has changed, and from time to time because its files may have. It
 * is thread-safe.
 */
final class ViewColumns {
  private static final Logger LOG = LoggerFactory.getLogger(ViewColumns.class);
  private static final long COLUMNS_MAX = 1_000_000;
  private static final long PARSED_CHARACTERS_MAX = 8_000_000;
  private static final long CATCH_UP_NS = TimeUnit.MILLISECONDS.toNanos(300);
  private static final long FRESH_NS = TimeUnit.MINUTES.toNanos(1);

  /** How long a question waits for views that it does not name and whose columns are only old. */
  private static final long REFRESH_NS = TimeUnit.MILLISECONDS.toNanos(50);

  /**
   * @param rights what decides which columns the user sees
   */
  private record Key(List<?> rights, Definition view, Set<Definition> named) {}

  private record Found(List<PgColumn> columns, long atNs) {}

  private record Parsed(String body, Set<String> words) {}

  private record Listing(Access access, List<Definition> definitions, List<Key> keys) {}

  private final Cache<Key, Found> found =
      CacheBuilder.newBuilder()
          .maximumWeight(COLUMNS_MAX)
          .<Key, Found>weigher((_, value) -> value.columns.size() + 20)
          .build();
  private final Cache<Definition, Parsed> parsed =
      CacheBuilder.newBuilder()
          .maximumWeight(PARSED_CHARACTERS_MAX)
          .<Definition, Parsed>weigher((key, _) -> key.createSql().length())
          .build();
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private volatile Listing last = new Listing(Access.OPEN, List.of(), List.of());

  /**
   * @param asked tells the views that the question names, whose columns are found anew
   */
  Map<Definition, List<PgColumn>> of(PgCatalog.Asker asker, Predicate<Definition> asked) {
    var columns = new LinkedHashMap<Definition, List<PgColumn>>();
    List<Key> keys = keys(asker);
    long startNs = System.nanoTime();
    // The background goes forwards, so that the two do not find the same columns.
    for (Key key : keys.reversed()) {
      asker.check().run();
      Found known = found.getIfPresent(key);
      if (known == null
          || asked.test(key.view)
          || (isOld(known) && !refreshing.get() && System.nanoTime() - startNs < REFRESH_NS)) {
        known = find(key, asker);
      }
      columns.putFirst(key.view, known.columns);
    }
    return columns;
  }

  /**
   * Finds missing columns on another thread, and with {@code old} also those that may be outdated.
   *
   * @param afterNew runs on that thread if columns were missing
   */
  void refreshLater(PgCatalog.Asker asker, boolean old, Runnable afterNew) {
    if (refreshing.compareAndSet(false, true)) {
      Thread.startVirtualThread(
          () -> {
            try {
              boolean missing = false;
              for (Key key : keys(asker)) {
                Found known = found.getIfPresent(key);
                if (known == null || (old && isOld(known))) {
                  missing |= known == null;
                  find(key, asker);
                }
              }
              if (missing) {
                afterNew.run();
              }
            } catch (RuntimeException e) {
              LOG.debug("the columns of views are left to the next question", e);
            } finally {
              refreshing.set(false);
            }
          });
    }
  }

  /** Finds the missing columns of the newest views, and starts on none after a short time. */
  void catchUp(PgCatalog.Asker asker) {
    long startNs = System.nanoTime();
    for (Key key : keys(asker).reversed()) {
      if (System.nanoTime() - startNs < CATCH_UP_NS && found.getIfPresent(key) == null) {
        find(key, asker);
      }
    }
  }

  /** Returns the query of a view. */
  String body(Definition view) {
    return parse(view).body;
  }

  private static boolean isOld(Found known) {
    return System.nanoTime() - known.atNs > FRESH_NS;
  }

  private Found find(Key key, PgCatalog.Asker asker) {
    Definition view = key.view;
    String name =
        (view.temporary() ? "" : Sql.identifier(view.schema()) + ".") + Sql.identifier(view.name());
    var fresh = new Found(asker.columns().apply("FROM " + name + " LIMIT 0"), System.nanoTime());
    found.put(key, fresh);
    return fresh;
  }

  private List<Key> keys(PgCatalog.Asker asker) {
    Listing listing = last;
    Access access = asker.access();
    if (!listing.access.asker().equals(access.asker())
        || !listing.access.rights().equals(access.rights())
        || !listing.definitions.equals(asker.definitions())) {
      Map<String, List<Definition>> byName =
          asker.definitions().stream()
              .collect(Collectors.groupingBy(each -> each.name().toLowerCase(Locale.ROOT)));
      Privileges user = access.privileges();
      listing =
          new Listing(
              access,
              asker.definitions(),
              asker.definitions().stream()
                  .filter(each -> each.kind() == DefinitionKind.VIEW)
                  .map(view -> new Key(rights(view, access, user), view, named(view, byName)))
                  .toList());
      last = listing;
    }
    return listing.keys;
  }

  private static List<?> rights(Definition view, Access access, Privileges user) {
    var object = Securable.defined(view.kind(), view.schema(), view.name());
    return List.of(
        access.asker(),
        user.grants().stream().filter(grant -> grant.on().contains(object)).toList(),
        access.rights().policies().stream()
            .filter(policy -> policy.view().equals(object))
            .toList());
  }

  /** Returns all definitions on which a view may depend. */
  private Set<Definition> named(Definition view, Map<String, List<Definition>> byName) {
    var named = new HashSet<Definition>();
    var open = new ArrayDeque<>(List.of(view));
    while (!open.isEmpty()) {
      Definition next = open.pop();
      if (named.add(next)) {
        parse(next).words.forEach(word -> open.addAll(byName.getOrDefault(word, List.of())));
      }
    }
    return named;
  }

  private Parsed parse(Definition definition) {
    String sql = definition.createSql();
    return parsed
        .asMap()
        .computeIfAbsent(
            definition,
            _ ->
                new Parsed(
                    StatementHead.of(sql) instanceof StatementHead.CreateView head
                        ? " " + sql.substring(head.bodyStart()) + ";"
                        : "",
                    Tokens.of(sql).stream()
                        .filter(Token::isName)
                        .map(token -> token.value().toLowerCase(Locale.ROOT))
                        .collect(Collectors.toUnmodifiableSet())));
  }
}
