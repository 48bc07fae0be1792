package io.mangonel.planner.iceberg;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import io.mangonel.objectstore.ParallelCalls;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.table.TableException;
import io.mangonel.rights.Access;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a user sees of the attached catalogues. One that fails does not hide the others.
 *
 * @param namespaces by the name of their catalogue
 * @param notices why catalogues are not listed
 */
public record AttachedNames(
    SortedMap<String, List<String>> namespaces, List<AttachedTable> tables, List<String> notices) {
  public static final AttachedNames NONE =
      new AttachedNames(Collections.emptySortedMap(), List.of(), List.of());

  /** One catalogue is listed for at most this long. */
  private static final long LISTING_SECONDS = 20;

  private static final int REQUESTS_AT_ONCE = 16;

  private static final Logger LOG = LoggerFactory.getLogger(AttachedNames.class);

  private record Found(List<String> levels, AttachedTable table) {}

  /** Returns why the tables of a catalogue are missing, if they are. */
  public Optional<String> failureOf(String catalog) {
    String start = Ascii.toLowerCase(notListed(catalog));
    return notices.stream().filter(each -> Ascii.toLowerCase(each).startsWith(start)).findFirst();
  }

  private static String notListed(String catalog) {
    return "the tables of " + catalog + " are not listed: ";
  }

  /** Asks the catalogues. Each table that is {@code described} takes a request of its own. */
  public static AttachedNames list(
      Supplier<RestCatalogs> clients,
      List<Definition> definitions,
      Access access,
      Predicate<AttachedTable> described) {
    var names = new AttachedNames(new TreeMap<>(), new ArrayList<>(), new ArrayList<>());
    for (Definition attached : definitions.stream().filter(Definition::isAttached).toList()) {
      names.namespaces.put(attached.name(), List.of());
      Callable<Boolean> listing =
          () -> {
            names.add(
                attached.name(),
                clients.get().of(Attachment.parse(attached.createSql()), access),
                access,
                described);
            return true;
          };
      try (var thread = Executors.newVirtualThreadPerTaskExecutor()) {
        thread.invokeAny(List.of(listing), LISTING_SECONDS, TimeUnit.SECONDS);
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
        return NONE;
      } catch (ExecutionException | TimeoutException failed) {
        names.tables.removeIf(table -> table.catalog().equals(attached.name()));
        String why =
            failed instanceof TimeoutException
                ? "that takes more than " + LISTING_SECONDS + " s; DESCRIBE shows one table"
                : Throwables.getRootCause(failed).getMessage();
        LOG.info("the tables of {} are not listed: {}", attached.name(), why);
        names.notices.add(notListed(attached.name()) + why);
      }
    }
    return names;
  }

  private void add(
      String name, RestCatalog catalog, Access access, Predicate<AttachedTable> described)
      throws IOException {
    List<List<String>> all = catalog.namespaces(_ -> true);
    List<List<String>> listed = ParallelCalls.map(all, REQUESTS_AT_ONCE, catalog::tables);
    SortedSet<String> visible = new TreeSet<>();
    List<Found> found = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      List<String> levels = all.get(i);
      String namespace = String.join(".", levels);
      List<Found> allowed =
          listed.get(i).stream()
              .filter(table -> access.maySelect(List.of(name, namespace, table)))
              .sorted()
              .map(table -> new Found(levels, new AttachedTable(name, namespace, table, List.of())))
              .toList();
      found.addAll(allowed);
      if (!allowed.isEmpty() || access.privileges().isAdmin()) {
        visible.add(namespace);
      }
    }
    tables.addAll(
        ParallelCalls.map(
            found,
            REQUESTS_AT_ONCE,
            each ->
                described.test(each.table)
                    ? withColumns(catalog, each.levels, each.table)
                    : each.table));
    namespaces.put(name, List.copyOf(visible));
  }

  private static AttachedTable withColumns(
      RestCatalog catalog, List<String> levels, AttachedTable table) throws IOException {
    try {
      return new AttachedTable(
          table.catalog(),
          table.namespace(),
          table.name(),
          catalog.load(levels, table.name(), false).stream()
              .flatMap(loaded -> loaded.fields().stream())
              .map(TableField::column)
              .toList());
    } catch (TableException | IllegalArgumentException toldWhenItIsRead) {
      return table;
    }
  }
}
