package io.mangonel.scheduler.access;

import com.google.common.base.Ascii;
import io.mangonel.identity.StoredUser;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.rights.Access;
import io.mangonel.rights.Asker;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Grant;
import io.mangonel.rights.Grantee;
import io.mangonel.rights.PathPrefixes;
import io.mangonel.rights.PolicyText;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Rights;
import io.mangonel.rights.Securable;
import io.mangonel.rights.StoredSecret;
import io.mangonel.rights.ViewPolicy;
import io.mangonel.rights.sql.AccessStatement;
import io.mangonel.rights.sql.AccessStatement.IfTaken;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Works out the rights after a statement about grants, owners, policies or secrets. Its refusals
 * are {@link DeniedException}s.
 */
record ObjectChanges(AccessNames names, Access access, Trial trial) {
  /** No real user can have this name. */
  private static final Asker READER = new Asker("(a reader)", Asker.Standing.RESTRICTED, List.of());

  Rights grant(AccessStatement.GrantRights statement) {
    Privileges user = access.privileges();
    List<Grantee> grantees =
        statement.revoke() ? names.unmistaken(statement.to()) : names.grantees(statement.to());
    var named = new LinkedHashSet<Grant>();
    for (Securable object : statement.on().stream().flatMap(names::objects).toList()) {
      if (object.kind() == Securable.Kind.PATH || object.kind() == Securable.Kind.SECRET) {
        // A secret that is granted to somebody may become their identity.
        user.requireAdmin("grant and revoke rights on paths and secrets");
      }
      user.requireOwner(object);
      for (AccessStatement.Right right : statement.rights()) {
        for (Privilege privilege : privileges(right, object)) {
          for (String column : columns(right, object, statement.revoke())) {
            grantees.forEach(to -> named.add(new Grant(to, privilege, object, column)));
          }
        }
      }
    }
    if (!statement.revoke()) {
      return names.rights().withGrants(_ -> false, List.copyOf(named));
    }
    Rights left =
        names
            .rights()
            .withGrants(
                grant ->
                    named.contains(grant)
                        || named.contains(new Grant(grant.to(), grant.privilege(), grant.on())),
                List.of());
    Set<Grant> kept = Set.copyOf(left.grants());
    Set<Grantee> losers =
        names.rights().grants().stream()
            .filter(grant -> !kept.contains(grant))
            .map(Grant::to)
            .collect(Collectors.toSet());
    named.stream()
        .filter(grant -> !losers.contains(grant.to()))
        .forEach(grant -> requireNotHeld(grant, left));
    named.forEach(revoked -> requireNothingWithin(revoked, left));
    return left;
  }

  /**
   * In PostgreSQL, a user without USAGE is locked out of a schema. Here rights within a schema or a
   * path hold by themselves, so they must go first.
   */
  private static void requireNothingWithin(Grant revoked, Rights left) {
    for (Grant kept : left.grants()) {
      if (kept.to().equals(revoked.to()) && keepsOpen(kept, revoked)) {
        throw new DeniedException(
            "%s would keep %s on %s, which is within %s: %s that first"
                .formatted(
                    kept.to(),
                    kept.privilege(),
                    kept.on(),
                    revoked.on(),
                    kept.privilege() == Privilege.OWNER ? "ALTER the OWNER of" : "revoke"));
      }
    }
  }

  private static boolean keepsOpen(Grant kept, Grant revoked) {
    if (revoked.on().kind() == Securable.Kind.PATH) {
      return kept.privilege() == revoked.privilege()
          && kept.on().kind() == Securable.Kind.PATH
          && PathPrefixes.isWrittenBelow(kept.on().name(), revoked.on().name());
    }
    return revoked.privilege() == Privilege.USAGE
        && revoked.on().kind() == Securable.Kind.SCHEMA
        && revoked.on().contains(kept.on());
  }

  /** A REVOKE that changes nothing for somebody must not look as if it had closed something. */
  private static void requireNotHeld(Grant grant, Rights left) {
    Privileges holder = Privileges.of(left, grant.to());
    boolean whole =
        grant.on().kind() == Securable.Kind.PATH
            ? holder.mayUse(grant.privilege(), grant.on().name())
            : holder.has(grant.privilege(), grant.on());
    if (whole
        || holder.grants().stream()
            .filter(held -> !held.to().equals(grant.to()))
            .anyMatch(held -> keepsOpen(held, grant) || hasColumnOf(held, grant))) {
      throw new DeniedException(
          grant.to()
              + " has "
              + grant.privilege()
              + " on "
              + grant.on()
              + " through a role, ownership or a wider grant: find that with SHOW GRANTS FOR, and revoke it");
    }
    for (Grant held : holder.grants()) {
      if (held.privilege() == grant.privilege()
          && !held.on().equals(grant.on())
          && grant.on().contains(held.on())) {
        throw new DeniedException(
            "%s has %s on %s, and not on all of %s: revoke that"
                .formatted(held.to(), held.privilege(), held.on(), grant.on()));
      }
    }
  }

  private static boolean hasColumnOf(Grant held, Grant revoked) {
    return held.privilege() == revoked.privilege()
        && held.on().equals(revoked.on())
        && (revoked.column().isEmpty() || held.column().equals(revoked.column()));
  }

  private static List<Privilege> privileges(AccessStatement.Right right, Securable object) {
    List<Privilege> possible = object.kind().privileges();
    Privilege privilege = right.privilege();
    if (privilege != null && !possible.contains(privilege)) {
      throw new DeniedException(
          object
              + (possible.isEmpty()
                  ? " needs no grant"
                  : " takes only "
                      + possible.stream().map(Privilege::name).collect(Collectors.joining(", "))));
    }
    return privilege == null ? possible : List.of(privilege);
  }

  private List<String> columns(AccessStatement.Right right, Securable object, boolean revoke) {
    if (right.columns().isEmpty()) {
      return List.of("");
    }
    if (!revoke) {
      trial.accept(
          right.columns().stream()
              .map(column -> "v." + Sql.identifier(column))
              .collect(Collectors.joining(", ", "SELECT ", " " + from(object) + " AS v")),
          access);
    }
    return right.columns();
  }

  private String from(Securable view) {
    if (view.kind() != Securable.Kind.VIEW || !Securable.DATABASE.contains(view)) {
      throw new DeniedException("only a view has column grants, policies and masks");
    }
    // The names of rights are in lower case, but DuckDB folds only ASCII.
    List<String> parts =
        names.known().definitions().stream()
            .filter(each -> Securable.defined(each.kind(), each.schema(), each.name()).equals(view))
            .findFirst()
            .map(each -> List.of(Definition.DATABASE, each.schema(), each.name()))
            .orElse(view.parts());
    return "FROM " + parts.stream().map(Sql::identifier).collect(Collectors.joining("."));
  }

  Rights changeOwner(AccessStatement.ChangeOwner change) {
    access.privileges().requireAdmin("change owners");
    Securable object = names.object(change.object());
    AccessStatement.Who to = change.to();
    boolean admins =
        to.name().equals(Grantee.ADMINS.name())
            && to.kind() != Grantee.Kind.USER
            && to.kind() != Grantee.Kind.GROUP;
    Grantee owner = admins ? Grantee.ADMINS : names.grantee(to);
    boolean secret = object.kind() == Securable.Kind.SECRET;
    if (!secret && (!Securable.DATABASE.contains(object) || object.equals(Securable.DATABASE))) {
      throw new DeniedException(object + " has no owner");
    }
    admins |=
        !secret
            && owner.kind() == Grantee.Kind.USER
            && names.users().find(owner.name()).filter(StoredUser::admin).isPresent();
    return names.rights().withOwner(object, admins ? null : owner);
  }

  Rights createPolicy(AccessStatement.CreatePolicy create) {
    Securable view = names.object(create.view());
    access.privileges().requireOwner(view);
    Predicate<ViewPolicy> same = named(create.name(), view, !create.column().isEmpty());
    if (stays(
        names.rights().policies().stream().anyMatch(same),
        create.ifTaken(),
        kind(!create.column().isEmpty()) + " " + create.name())) {
      return names.rights();
    }
    // The view is planned for a reader to whom only this policy applies. It asks catalogues as the
    // author.
    Grantee reader = Grantee.user(READER.name());
    Rights tried =
        names
            .rights()
            .withGrants(_ -> false, List.of(new Grant(reader, Privilege.SELECT, view)))
            .withGrants(
                _ -> false,
                access
                    .identities("iceberg")
                    .map(secret -> new Grant(reader, Privilege.USAGE, secret.securable()))
                    .toList())
            .withPolicies(
                same,
                List.of(
                    new ViewPolicy(
                        view,
                        "",
                        create.column(),
                        create.expression(),
                        List.of(reader),
                        List.of())));
    trial.accept(from(view), new Access(READER, tried, access.key()));
    List<String> columns = trial.accept(from(view), access);
    requireUnambiguous(create.expression(), columns, view);
    return names
        .rights()
        .withPolicies(
            same,
            List.of(
                new ViewPolicy(
                    view,
                    create.name(),
                    asInView(create.column(), columns),
                    create.expression(),
                    names.unmistaken(create.to()),
                    names.unmistaken(create.except()))));
  }

  /**
   * Once the other table lost its id, {@code id IN (SELECT id FROM other)} would pass every row.
   */
  private static void requireUnambiguous(String expression, List<String> columns, Securable view) {
    Optional<String> column = new PolicyText(expression).ambiguous(columns);
    if (column.isPresent()) {
      throw new DeniedException(
          ("write the column %1$s with its table, as in %2$s.%1$s or other.%1$s: alone it could"
                  + " come to mean something else when a table's columns change. For the reader's"
                  + " name write current_user, and for a schema mangonel.name")
              .formatted(column.get(), view.name()));
    }
  }

  /** The readers of a mask get its column under the name that the mask has for it. */
  private static String asInView(String column, List<String> columns) {
    return columns.stream()
        .filter(name -> Ascii.equalsIgnoreCase(name, column))
        .findFirst()
        .orElse(column);
  }

  Rights dropPolicy(AccessStatement.DropPolicy drop) {
    Securable view = names.object(drop.view());
    access.privileges().requireOwner(view);
    Rights left = names.rights().withPolicies(named(drop.name(), view, drop.mask()), List.of());
    if (left.equals(names.rights()) && !drop.ifExists()) {
      throw new DeniedException(view + " has no " + kind(drop.mask()) + " " + drop.name());
    }
    return left;
  }

  /**
   * Policies and masks share their names, and a statement about one kind must not lift the other.
   */
  private Predicate<ViewPolicy> named(String name, Securable view, boolean mask) {
    Predicate<ViewPolicy> same = policy -> policy.view().equals(view) && policy.name().equals(name);
    if (names.rights().policies().stream().anyMatch(same.and(policy -> policy.isMask() != mask))) {
      throw new DeniedException(
          "%s of %s is a %s, and a %s needs another name"
              .formatted(name, view, kind(!mask), kind(mask)));
    }
    return same;
  }

  private static String kind(boolean mask) {
    return mask ? "mask" : "policy";
  }

  Rights createSecret(AccessStatement.CreateSecret create) {
    Privileges user = access.privileges();
    if (!create.scopes().isEmpty() || create.options().containsKey("oauth2_server_uri")) {
      user.requireAdmin("create a secret for an object store, or one that names a token server");
    }
    // A secret without a scope is a user's identity at a catalogue.
    boolean personal =
        create.scopes().isEmpty()
            && access.isChecked()
            && (!user.isAdmin() || create.name().isEmpty());
    String name =
        !create.name().isEmpty()
            ? create.name()
            : "__default_" + create.type() + (personal ? "_" + caseless(access.user()) : "");
    if (create.name().startsWith("__default_")) {
      throw new DeniedException(
          "names that begin with __default_ are reserved for secrets without a name");
    }
    Optional<StoredSecret> before = names.rights().secret(name);
    Optional<Grantee> owner = before.flatMap(old -> names.rights().owner(old.securable()));
    if (owner.isPresent() && !user.includes(owner.get())) {
      throw new DeniedException(
          "secret "
              + name
              + " belongs to "
              + owner.get()
              + ": choose another name, or drop it first");
    }
    // Its grants would give an object store's readers an identity at a catalogue, or the reverse.
    if (before.filter(old -> !old.type().equals(create.type())).isPresent()) {
      throw new DeniedException(
          "secret "
              + name
              + " has the type "
              + before.get().type()
              + ": choose another name, or drop it first");
    }
    if (stays(before.isPresent(), create.ifTaken(), "secret " + name)) {
      return names.rights();
    }
    before.ifPresent(old -> user.requireOwner(old.securable()));
    var secret =
        StoredSecret.seal(name, create.type(), create.scopes(), create.options(), access.key());
    Rights next = names.rights().withSecrets(old -> old.name().equals(name), List.of(secret));
    if (user.isAdmin() && create.ifTaken() == IfTaken.REPLACE) {
      next = withIdentitiesSealedAgain(next);
    }
    return personal && before.isEmpty() ? next.withOwner(secret.securable(), user.self()) : next;
  }

  /** An admin who changes the key cannot replace the secrets that belong to users. */
  private Rights withIdentitiesSealedAgain(Rights rights) {
    return rights.withSecrets(
        _ -> true,
        rights.secrets().stream()
            .map(old ->
                rights.owner(old.securable()).isEmpty() ? old : old.sealedAgain(access.key()))
            .toList());
  }

  /** Marks capitals, because the names of users differ by case and those of secrets do not. */
  private static String caseless(String user) {
    return user.replaceAll("[\\p{Lu}^]", "^$0").toLowerCase(Locale.ROOT);
  }

  Rights dropSecret(AccessStatement.DropSecret drop) {
    Optional<Securable> secret = names.rights().secret(drop.name()).map(StoredSecret::securable);
    if (secret.isEmpty() && !drop.ifExists()) {
      throw new DeniedException("there is no secret " + drop.name());
    }
    secret.ifPresent(access.privileges()::requireOwner);
    return secret.map(names.rights()::without).orElse(names.rights());
  }

  private static boolean stays(boolean exists, IfTaken ifTaken, String title) {
    if (exists && ifTaken == IfTaken.FAIL) {
      throw new DeniedException(title + " already exists: drop it, or CREATE OR REPLACE");
    }
    return exists && ifTaken == IfTaken.KEEP;
  }
}
