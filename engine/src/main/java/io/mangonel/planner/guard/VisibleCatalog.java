package io.mangonel.planner.guard;

import io.mangonel.planner.bind.Binding;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.rights.Access;
import io.mangonel.rights.Asker;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Rights;
import io.mangonel.rights.Securable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The catalogue as a user who is no admin sees it. It is thread-safe. */
public final class VisibleCatalog {
  private static final int USERS_MAX = 100;

  /** The columns of a view follow its files. */
  private static final long KEPT_NS = TimeUnit.MINUTES.toNanos(1);

  private static final String BROKEN = " AS error";

  /**
   * Every change of the catalogue or of rights brings a new {@link Rights} object. Columns may
   * follow a session's variables and its way to read files.
   */
  private record Outlines(
      Rights rights,
      Map<String, String> settings,
      long sinceNs,
      Map<Definition, Definition> ofViews) {}

  private final LruCache<Asker, Outlines> known = new LruCache<>(USERS_MAX);

  VisibleCatalog() {}

  /**
   * Returns the definitions on which the user has a right, with their schemas and the types in
   * these.
   */
  public static List<Definition> of(List<Definition> all, Privileges user) {
    return user.isAdmin()
        ? all
        : all.stream().filter(each -> each.temporary() || isVisible(each, user)).toList();
  }

  private static boolean isVisible(Definition definition, Privileges user) {
    return definition.kind() == DefinitionKind.TYPE
        ? definition.schema().equals(Definition.MAIN)
            || user.sees(Securable.schema(definition.schema()))
        : user.sees(NameLookup.securable(definition));
  }

  /**
   * Returns the visible definitions, with views that have only the names and types of their
   * permitted columns.
   *
   * @param bind checks and binds a query as the user
   */
  @SuppressWarnings("ReferenceEquality")
  List<Definition> outlined(
      List<Definition> all,
      Access access,
      Map<String, String> settings,
      Function<String, Binding> bind) {
    Privileges user = access.privileges();
    Outlines outlines =
        known
            .get(access.asker())
            .filter(last ->
                last.rights == access.rights()
                    && last.settings.equals(settings)
                    && System.nanoTime() - last.sinceNs < KEPT_NS)
            .orElseGet(() ->
                new Outlines(
                    access.rights(), settings, System.nanoTime(), new ConcurrentHashMap<>()));
    known.put(access.asker(), outlines);
    var visible = new ArrayList<>(of(all, user));
    visible.replaceAll(each ->
        each.kind() != DefinitionKind.VIEW
            ? each
            : each.temporary()
                ? outline(each, user, bind)
                : outlines.ofViews.computeIfAbsent(each, _ -> outline(each, user, bind)));
    outlines.ofViews.values().removeIf(view -> view.createSql().endsWith(BROKEN));
    return visible;
  }

  private static Definition outline(
      Definition view, Privileges user, Function<String, Binding> bind) {
    String name = Sql.identifier(view.name());
    boolean own = view.temporary() || user.owns(NameLookup.securable(view));
    String query =
        switch (bind.apply(
            "FROM "
                + (view.temporary()
                    ? ""
                    : Definition.DATABASE + "." + Sql.identifier(view.schema()) + ".")
                + name)) {
          case Binding.Bound bound ->
              bound.columns().stream()
                      .map(column ->
                          "NULL::" + column.type() + " AS " + Sql.identifier(column.name()))
                      .collect(Collectors.joining(", "))
                  + " WHERE error("
                  + Sql.literal(
                      own ? "stands for " + view.createSql() : "only its owner sees its query")
                  + ")";
          case Binding.Invalid invalid -> Sql.literal(invalid.message()) + BROKEN;
        };
    return new Definition(
        DefinitionKind.VIEW,
        view.schema(),
        view.name(),
        "CREATE VIEW " + name + " AS SELECT " + query,
        view.temporary());
  }
}
