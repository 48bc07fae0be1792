package io.mangonel.scheduler.access;

import io.mangonel.catalog.Catalog;
import io.mangonel.identity.ScramVerifier;
import io.mangonel.identity.StoredUser;
import io.mangonel.identity.UserStore;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Grant;
import io.mangonel.rights.Grantee;
import io.mangonel.rights.PolicyText;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Quota;
import io.mangonel.rights.Rights;
import io.mangonel.rights.Securable;
import io.mangonel.rights.ViewPolicy;
import io.mangonel.rights.sql.AccessStatement;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Works out what a statement about users, roles or limits commits. Its refusals are {@link
 * DeniedException}s.
 */
record AccountChanges(AccessNames names, Privileges user) {
  Catalog.Amendment createUser(AccessStatement.CreateUser create) {
    user.requireAdmin("create users");
    if (create.ifTaken() == AccessStatement.IfTaken.KEEP
        && names.users().find(create.name()).isPresent()) {
      return new Catalog.Amendment(names.rights());
    }
    if (names.isRole(create.name())) {
      throw new DeniedException("a role is named \"" + create.name() + "\" already");
    }
    AccessStatement.Account account = create.account();
    List<Grant> memberships =
        account.roles().stream()
            .map(role -> new Grant(Grantee.user(create.name()), Privilege.MEMBER, names.role(role)))
            .toList();
    return with(
        names.rights().withGrants(_ -> false, memberships),
        names
            .users()
            .create(
                StoredUser.of(
                    create.name(), Boolean.TRUE.equals(account.admin()), verifier(account))));
  }

  Catalog.Amendment alterUser(AccessStatement.AlterUser alter) {
    AccessStatement.Account account = alter.account();
    Boolean admin = account.admin();
    if (admin != null || !isSelf(alter.name())) {
      user.requireAdmin("change more than their own password");
    }
    if (Boolean.FALSE.equals(admin) && isSelf(alter.name())) {
      throw new DeniedException("you cannot demote yourself: ask another admin");
    }
    return with(
        names.rights(),
        names
            .users()
            .alter(
                alter.name(),
                stored -> {
                  if (stored.verifier() == null) {
                    // A password would outlast the certificate, or the account at the identity
                    // provider.
                    user.requireAdmin("set a user's first password");
                  }
                  StoredUser changed =
                      account.setsPassword() ? stored.withVerifier(verifier(account)) : stored;
                  return admin == null ? changed : changed.withAdmin(admin);
                }));
  }

  /** A user of an identity provider may have rights without being stored. */
  Catalog.Amendment dropUser(AccessStatement.DropUser drop) {
    user.requireAdmin("drop users");
    if (isSelf(drop.name())) {
      throw new DeniedException("you cannot drop yourself: ask another admin");
    }
    Grantee gone = Grantee.user(drop.name());
    Rights left = names.rights().without(gone);
    if (!isKnown(gone) && names.isRole(drop.name())) {
      throw new DeniedException("\"" + drop.name() + "\" is a role: write DROP ROLE");
    }
    if (names.users().find(drop.name()).map(StoredUser::verifier).isEmpty()) {
      // They may still log in through a provider, and would see more.
      requireNoPolicy(gone, restricting(gone));
    }
    UserStore.Edit edit = names.users().drop(drop.name());
    return edit instanceof UserStore.Edit.Wrong && (drop.ifExists() || !left.equals(names.rights()))
        ? new Catalog.Amendment(left)
        : with(left, edit);
  }

  /** Tells the policies that restrict somebody by name, or through a role. */
  private Predicate<ViewPolicy> restricting(Grantee gone) {
    Privileges with = Privileges.of(names.rights(), gone);
    Privileges without = Privileges.of(names.rights().without(gone), gone);
    Predicate<Grantee> lost =
        who -> who.equals(gone) || (with.includes(who) && !without.includes(who));
    List<String> roles =
        names.rights().roles().stream().filter(role -> lost.test(Grantee.role(role))).toList();
    return policy ->
        (policy.isMask() ? policy.to() : policy.except()).stream().anyMatch(lost)
            || roles.stream().anyMatch(new PolicyText(policy.expression())::hasRole);
  }

  private boolean isSelf(String name) {
    return user.self().equals(Grantee.user(name));
  }

  private static @Nullable ScramVerifier verifier(AccessStatement.Account account) {
    try {
      return account.password() == null ? null : ScramVerifier.of(account.password());
    } catch (IllegalArgumentException unfit) {
      throw new DeniedException(String.valueOf(unfit.getMessage()));
    }
  }

  private static Catalog.Amendment with(Rights rights, UserStore.Edit edit) {
    return switch (edit) {
      case UserStore.Edit.Ready(var guards, var operations) ->
          new Catalog.Amendment(rights, guards, operations);
      case UserStore.Edit.Wrong(String message) -> throw new DeniedException(message);
    };
  }

  Rights createRole(AccessStatement.CreateRole create) {
    user.requireAdmin("create roles");
    String name = Grantee.role(create.name()).name();
    if (name.equals(Grantee.ADMINS.name()) || UserStore.nameProblem(name).isPresent()) {
      throw new DeniedException(
          "a role's name has letters, digits and _ . @ + | -, and is not admin, anonymous, node or public");
    }
    if ((names.isRole(name) && create.ifTaken() == AccessStatement.IfTaken.FAIL)
        || names.users().list().stream().anyMatch(stored -> stored.name().equalsIgnoreCase(name))) {
      throw new DeniedException("a role or user \"" + name + "\" already exists");
    }
    return names.rights().withRoles(_ -> false, List.of(name));
  }

  Rights dropRole(AccessStatement.DropRole drop) {
    user.requireAdmin("drop roles");
    Rights rights = names.rights();
    if (!names.isRole(drop.name()) && names.users().find(drop.name()).isPresent()) {
      throw new DeniedException("\"" + drop.name() + "\" is a user: write DROP USER");
    }
    if (drop.ifExists() && !names.isRole(drop.name())) {
      return rights;
    }
    Securable object = names.role(drop.name());
    Grantee role = Grantee.role(drop.name());
    for (Grant grant : rights.grants()) {
      if (grant.to().equals(role) && grant.privilege() == Privilege.OWNER) {
        throw new DeniedException(role + " owns " + grant.on() + ": drop that, or ALTER its OWNER");
      }
    }
    // Its members could see more without it.
    requireNoPolicy(
        role,
        restricting(role)
            .or(policy -> policy.to().contains(role) || policy.except().contains(role)));
    return rights.without(role).without(object).withRoles(role.name()::equals, List.of());
  }

  private void requireNoPolicy(Grantee named, Predicate<ViewPolicy> naming) {
    for (ViewPolicy policy : names.rights().policies()) {
      if (naming.test(policy)) {
        throw new DeniedException(
            "policy %s on %s names %s or one of %s roles: drop or replace it first, or end that membership"
                .formatted(
                    policy.name(),
                    policy.view(),
                    named,
                    named.kind() == Grantee.Kind.USER ? "their" : "its"));
      }
    }
  }

  Rights grantRoles(AccessStatement.GrantRoles grant) {
    user.requireAdmin("grant and revoke roles");
    Rights rights = names.rights();
    for (String role : grant.roles()) {
      for (Grantee member :
          grant.revoke() ? names.unmistaken(grant.to()) : names.grantees(grant.to())) {
        var membership = new Grant(member, Privilege.MEMBER, names.role(role));
        if (!grant.revoke() && Privileges.of(rights, Grantee.role(role)).includes(member)) {
          throw new DeniedException("role " + role + " is itself a member of " + member);
        }
        if (grant.revoke()
            && !names.rights().grants().contains(membership)
            && Privileges.of(rights, member).includes(Grantee.role(role))) {
          throw new DeniedException(
              member
                  + " is in role "
                  + role
                  + " through another role: find that with SHOW GRANTS FOR, and revoke it");
        }
        rights =
            rights.withGrants(membership::equals, grant.revoke() ? List.of() : List.of(membership));
      }
    }
    return rights;
  }

  /** A limit for a mistyped name would limit nobody. */
  private boolean isKnown(Grantee named) {
    return user.self().equals(named)
        || names.users().find(named.name()).isPresent()
        || names.rights().grants().stream().anyMatch(grant -> grant.to().equals(named));
  }

  Rights setLimit(AccessStatement.SetLimit set) {
    user.requireAdmin("set limits");
    Grantee of = names.grantee(set.of());
    if (of.kind() == Grantee.Kind.USER && names.isRole(of.name())) {
      throw new DeniedException("\"" + of.name() + "\" is a role: write ALTER ROLE");
    }
    Long value = set.value();
    if (value != null && of.kind() == Grantee.Kind.USER && !isKnown(of)) {
      throw new DeniedException(
          "there is no user \""
              + of.name()
              + "\": quote a name with capitals, and first grant something to a user of your"
              + " identity provider");
    }
    names.requireUnmistaken(of);
    return names
        .rights()
        .withQuotas(
            quota -> quota.of().equals(of) && set.resources().contains(quota.resource()),
            value == null ? List.of() : List.of(new Quota(of, set.resources().getFirst(), value)));
  }
}
