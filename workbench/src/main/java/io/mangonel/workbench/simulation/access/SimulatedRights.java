package io.mangonel.workbench.simulation.access;

import io.mangonel.catalog.Catalog;
import io.mangonel.catalog.CatalogOutcome;
import io.mangonel.catalog.Meanings;
import io.mangonel.catalog.Sessions;
import io.mangonel.core.record.JobRequest;
import io.mangonel.identity.Identity;
import io.mangonel.identity.StoredUser;
import io.mangonel.identity.UserStore;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.rights.Access;
import io.mangonel.rights.Asker;
import io.mangonel.rights.ClusterKey;
import io.mangonel.rights.Grant;
import io.mangonel.rights.Grantee;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Rights;
import io.mangonel.rights.Securable;
import io.mangonel.rights.sql.AccessParser;
import io.mangonel.rights.sql.AccessStatement;
import io.mangonel.scheduler.access.AccessControl;
import io.mangonel.scheduler.access.JobTerms;
import io.mangonel.scheduler.access.Trial;
import io.mangonel.workbench.simulation.access.RightsModel.Fact;
import io.mangonel.workbench.simulation.access.RightsModel.Kind;
import io.mangonel.workbench.simulation.oracle.Oracle;
import io.mangonel.workbench.simulation.world.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;

/** Rule D14: clients change users, views and rights at all schedulers, while jobs get new plans. */
final class SimulatedRights {
  private static final int CLIENTS = 3;
  private static final int STATEMENTS = 12;
  private static final int SENDS_MAX = 3;
  private static final int THINKING_MAX_MS = 200;
  private static final List<String> VIEWS = List.of("a", "b");
  private static final List<String> USERS = List.of("ada", "bob");
  private static final String GROUP = "sales";
  private static final Asker ADMIN = new Asker("root", Asker.Standing.ADMIN, List.of());

  private record StoredJob(JobRequest request, Identity user) {}

  private final AccessSimulation simulation;
  private final World world;
  private final RightsModel model;
  private final UserStore users;
  private final Map<SchedulerLife, Catalog> catalogs = new HashMap<>();
  private final List<StoredJob> jobs = new ArrayList<>();
  private int keys;

  SimulatedRights(AccessSimulation simulation) {
    this.simulation = simulation;
    this.world = simulation.world;
    this.model = new RightsModel(simulation.store);
    this.users = new UserStore(simulation.store);
  }

  void begin() {
    simulation.note("rights");
    var create = new Grant(Grantee.PUBLIC, Privilege.CREATE, Securable.schema(Definition.MAIN));
    new Catalog(simulation.store, AccessSimulation.ENGINE)
        .amend(
            known -> new Catalog.Amendment(known.rights().withGrants(_ -> false, List.of(create))));
    for (int i = 0; i < CLIENTS; i++) {
      simulation.activities.start(() -> {
        for (int sent = 0; sent < STATEMENTS; sent++) {
          simulation.activities.pause(world.random.nextInt(THINKING_MAX_MS));
          change(world.pick(USERS), world.pick(VIEWS));
          if (!jobs.isEmpty() && world.random.nextBoolean()) {
            plan(world.pick(jobs));
          }
        }
      });
    }
  }

  private void change(String user, String view) {
    if (!model.has(Fact.ofUser(user))) {
      send(
          "CREATE USER " + user,
          () -> {
            model.create(Fact.ofUser(user));
            submit(users.find(user).orElseThrow());
          });
      return;
    }
    if (!model.has(Fact.ofView(view))) {
      createView(user, view);
      return;
    }
    var select = new Fact(Kind.SELECT, view, "user " + user);
    String other = VIEWS.get(1 - VIEWS.indexOf(view));
    switch (world.random.nextInt(8)) {
      case 0 -> send("DROP USER " + user, () -> model.dropUser(user));
      case 1 -> dropView(view);
      case 2 -> send("ALTER VIEW " + view + " RENAME TO " + other, () -> model.rename(view, other));
      case 3 ->
          send(
              "CREATE POLICY p ON " + view + " USING (false)",
              () -> model.add(new Fact(Kind.POLICY, view, "")));
      case 4 ->
          send(
              "GRANT SELECT ON " + view + " TO GROUP " + GROUP,
              () -> model.add(new Fact(Kind.SELECT, view, "group " + GROUP)));
      case 5 ->
          send("REVOKE SELECT ON " + view + " FROM " + user, () -> model.remove(select::equals));
      default ->
          send(
              "GRANT SELECT ON " + view + " TO " + user,
              () -> {
                model.require(Fact.ofUser(user));
                model.add(select);
              });
    }
  }

  private void createView(String user, String view) {
    String sql = "CREATE VIEW " + view + " AS SELECT 1";
    var by = new Asker(user, Asker.Standing.RESTRICTED, List.of());
    send(
        sql,
        (at, key) -> catalog(at).create(Definition.view(view, sql), by, key, false, false),
        () -> {
          model.create(Fact.ofView(view));
          model.add(new Fact(Kind.OWNER, view, "user " + user));
        });
  }

  private void dropView(String view) {
    send(
        "DROP VIEW " + view,
        (at, key) ->
            catalog(at)
                .drop(
                    DefinitionKind.VIEW,
                    Definition.MAIN,
                    view,
                    new Catalog.Dropper(ADMIN, key),
                    false,
                    false),
        once(() -> model.remove(fact -> fact.view().equals(view))));
  }

  private void send(String sql, Runnable effect) {
    AccessStatement statement = AccessParser.parse(sql, ADMIN.name()).orElseThrow();
    var access = new Access(ADMIN, Rights.NONE, ClusterKey.NONE);
    send(
        sql,
        (at, key) ->
            new AccessControl(catalog(at), new UserStore(at))
                .change(
                    statement,
                    sql,
                    request(sql, ADMIN.name(), new TreeMap<>()).underKey(key),
                    Definitions.of(List.of()),
                    access,
                    new Trial((_, _) -> List.of())),
        once(effect));
  }

  /** Sends a statement, and repeats it under its idempotency key while its outcome is unknown. */
  private void send(
      String sql, BiFunction<SchedulerLife, String, CatalogOutcome> work, Runnable effect) {
    String key = "k" + keys++;
    var stored = new AtomicBoolean();
    for (int i = 0; i < SENDS_MAX; i++) {
      SchedulerLife at = simulation.anyScheduler();
      simulation.note(key + " is sent: " + sql);
      CatalogOutcome outcome =
          at.serve(
                  () -> work.apply(at, key),
                  () -> {
                    simulation.note(key + " commits");
                    stored.set(true);
                    effect.run();
                    model.checkStore();
                  })
              .orElse(new CatalogOutcome.Retryable("no answer"));
      simulation.note(key + " ends: " + outcome);
      if (!(outcome instanceof CatalogOutcome.Retryable)) {
        Oracle.check(
            stored.get() || outcome instanceof CatalogOutcome.Wrong,
            "D14: done, but not stored: " + sql);
        return;
      }
    }
  }

  /** A repetition may commit, but must change nothing. */
  private static Runnable once(Runnable effect) {
    var done = new AtomicBoolean();
    return () -> {
      if (!done.getAndSet(true)) {
        effect.run();
      }
    };
  }

  private void submit(StoredUser stored) {
    List<String> groups = world.random.nextBoolean() ? List.of(GROUP) : List.of();
    var user = new Identity(stored.name(), false, groups, "", "", stored.account());
    var settings = new TreeMap<String, String>();
    JobTerms.impose(
        new JobTerms(users, ClusterKey.NONE, true).access(user, Rights.NONE),
        user.account(),
        settings);
    Oracle.check(
        List.of("", Asker.Standing.RESTRICTED.name(), user.account())
            .containsAll(settings.values()),
        "D14: a job holds more than its user's standing, account and groups: " + settings.keySet());
    jobs.add(new StoredJob(request("FROM a, b", user.name(), settings), user));
  }

  /** Reads what a scheduler needs to plan a stored job. */
  private void plan(StoredJob job) {
    SchedulerLife at = simulation.anyScheduler();
    String name = job.user.name();
    int version = model.version();
    var meanings = new Meanings(at, catalog(at), new Sessions(at, AccessSimulation.ENGINE), "UTC");
    at.read(() -> meanings.now(null, name, world.nowMs()))
        .ifPresent(meaning -> {
          Set<Fact> seen = model.checkSeen(meaning, version);
          Optional<StoredUser> before = users.find(name);
          Optional<Access> access =
              at.read(() ->
                  new JobTerms(new UserStore(at), ClusterKey.NONE, true)
                      .access(job.request, meaning.rights()));
          if (access.isPresent() && before.isPresent() && before.equals(users.find(name))) {
            boolean removed = !before.get().account().equals(job.user.account());
            checkPlan(job.user, access.get().privileges(), removed ? Set.of() : seen);
          }
        });
  }

  private void checkPlan(Identity user, Privileges privileges, Set<Fact> rights) {
    for (String view : VIEWS) {
      boolean may =
          privileges.has(
              Privilege.SELECT, Securable.defined(DefinitionKind.VIEW, Definition.MAIN, view));
      boolean granted =
          rights.stream()
              .filter(fact -> fact.view().equals(view))
              .map(Fact::who)
              .anyMatch(who ->
                  who.equals("user " + user.name())
                      || (who.equals("group " + GROUP) && user.groups().contains(GROUP)));
      String verdict = "a job of " + user.name() + (may ? " may read " : " may not read ") + view;
      simulation.note(verdict);
      Oracle.check(may == granted, "D14: " + verdict + ", against the rights " + rights);
    }
  }

  private Catalog catalog(SchedulerLife at) {
    return catalogs.computeIfAbsent(at, _ -> new Catalog(at, AccessSimulation.ENGINE));
  }

  private JobRequest request(String sql, String user, SortedMap<String, String> settings) {
    return new JobRequest(sql, settings, "/", "", user, AccessSimulation.ENGINE, world.nowMs(), "");
  }
}
