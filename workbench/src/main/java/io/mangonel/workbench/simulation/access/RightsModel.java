package io.mangonel.workbench.simulation.access;

import io.mangonel.catalog.Catalog;
import io.mangonel.catalog.Meanings;
import io.mangonel.identity.UserStore;
import io.mangonel.planner.names.Definitions;
import io.mangonel.rights.Grant;
import io.mangonel.rights.Rights;
import io.mangonel.rights.Securable;
import io.mangonel.state.StateBackend;
import io.mangonel.workbench.simulation.oracle.Oracle;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * What users, views and rights must be after each commit, if statements take effect whole and one
 * by one.
 */
final class RightsModel {
  enum Kind {
    USER,
    VIEW,
    OWNER,
    SELECT,
    POLICY
  }

  /** Either text is empty where the kind has no use for it. */
  record Fact(Kind kind, String view, String who) {
    static Fact ofUser(String name) {
      return new Fact(Kind.USER, "", "user " + name);
    }

    static Fact ofView(String name) {
      return new Fact(Kind.VIEW, name, "");
    }

    @Override
    public String toString() {
      return kind + "(" + (view + " " + who).strip() + ")";
    }
  }

  private final StateBackend store;
  private final Set<Fact> facts = new LinkedHashSet<>();
  private final List<Set<Fact>> catalogues = new ArrayList<>(List.of(Set.of()));

  RightsModel(StateBackend store) {
    this.store = store;
  }

  boolean has(Fact fact) {
    return facts.contains(fact);
  }

  void create(Fact fact) {
    Oracle.check(facts.add(fact), "D14: created twice: " + fact);
  }

  /** Adds a right on a view, which must exist. */
  void add(Fact right) {
    require(Fact.ofView(right.view));
    facts.add(right);
  }

  void require(Fact fact) {
    Oracle.check(has(fact), "D14: a commit relies on what is gone: " + fact);
  }

  void remove(Predicate<Fact> which) {
    facts.removeIf(which);
  }

  void dropUser(String name) {
    String who = Fact.ofUser(name).who;
    replace(
        fact -> fact.kind == Kind.OWNER && fact.who.equals(who),
        fact -> new Fact(Kind.OWNER, fact.view, "dropped " + who));
    remove(fact -> fact.who.equals(who));
  }

  void rename(String from, String to) {
    require(Fact.ofView(from));
    create(Fact.ofView(to));
    replace(fact -> fact.view.equals(from), fact -> new Fact(fact.kind, to, fact.who));
  }

  private void replace(Predicate<Fact> which, UnaryOperator<Fact> change) {
    List<Fact> changed = facts.stream().filter(which).map(change).toList();
    remove(which);
    facts.addAll(changed);
  }

  /** Compares the store with the model after a commit. */
  void checkStore() {
    Catalog.Known known = new Catalog(store, AccessSimulation.ENGINE).known();
    Set<Fact> stored = factsOf(known.definitions(), known.rights());
    catalogues.add(Set.copyOf(stored));
    new UserStore(store).list().forEach(user -> stored.add(Fact.ofUser(user.name())));
    Oracle.check(
        stored.equals(facts), "D14: the store has " + stored + ", and should have " + facts);
  }

  int version() {
    return catalogues.size() - 1;
  }

  /** Checks that a reader saw the catalogue of one moment, no earlier than this version. */
  Set<Fact> checkSeen(Meanings.Meaning meaning, int version) {
    Set<Fact> seen = factsOf(meaning.shared(), meaning.rights());
    Oracle.check(
        catalogues.lastIndexOf(seen) >= version,
        "D14: a plan saw a torn or old catalogue: " + seen);
    return seen;
  }

  private static Set<Fact> factsOf(Definitions definitions, Rights rights) {
    var found = new LinkedHashSet<Fact>();
    definitions.stream().forEach(view -> found.add(Fact.ofView(view.name())));
    rights.policies().forEach(policy -> found.add(new Fact(Kind.POLICY, policy.view().name(), "")));
    for (Grant grant : rights.grants()) {
      if (grant.on().kind() == Securable.Kind.VIEW) {
        found.add(
            new Fact(
                Kind.valueOf(grant.privilege().name()), grant.on().name(), grant.to().toString()));
      }
    }
    return found;
  }
}
