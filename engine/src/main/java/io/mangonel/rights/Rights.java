package io.mangonel.rights;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All rights of a cluster. They are one record of the store, so every change of them is atomic.
 *
 * @param recent digests of the last statements that changed them, by which a repetition is
 *     recognised
 */
public record Rights(
    List<String> roles,
    List<Grant> grants,
    List<ViewPolicy> policies,
    List<Quota> quotas,
    List<StoredSecret> secrets,
    List<String> recent) {
  public static final Rights NONE =
      new Rights(List.of(), List.of(), List.of(), List.of(), List.of(), List.of());

  private static final int RECENT_MAX = 200;

  public Rights {
    roles = List.copyOf(roles);
    grants = List.copyOf(grants);
    policies = List.copyOf(policies);
    quotas = List.copyOf(quotas);
    secrets = List.copyOf(secrets);
    recent = List.copyOf(recent);
  }

  private static <T> List<T> changed(List<T> all, Predicate<T> removed, List<T> added) {
    return Stream.concat(all.stream().filter(removed.negate()), added.stream()).distinct().toList();
  }

  public Rights withRoles(Predicate<String> removed, List<String> added) {
    return new Rights(changed(roles, removed, added), grants, policies, quotas, secrets, recent);
  }

  public Rights withGrants(Predicate<Grant> removed, List<Grant> added) {
    return new Rights(roles, changed(grants, removed, added), policies, quotas, secrets, recent);
  }

  public Rights withPolicies(Predicate<ViewPolicy> removed, List<ViewPolicy> added) {
    return new Rights(roles, grants, changed(policies, removed, added), quotas, secrets, recent);
  }

  public Rights withQuotas(Predicate<Quota> removed, List<Quota> added) {
    return new Rights(roles, grants, policies, changed(quotas, removed, added), secrets, recent);
  }

  public Rights withSecrets(Predicate<StoredSecret> removed, List<StoredSecret> added) {
    return new Rights(roles, grants, policies, quotas, changed(secrets, removed, added), recent);
  }

  public Rights remembering(String digest) {
    return new Rights(
        roles,
        grants,
        policies,
        quotas,
        secrets,
        Stream.concat(Stream.of(digest), recent.stream()).limit(RECENT_MAX).toList());
  }

  /** Returns an object's owner, or empty if it belongs to the admins. */
  public Optional<Grantee> owner(Securable object) {
    return grants.stream().filter(grant -> isOwnership(grant, object)).map(Grant::to).findAny();
  }

  /** Gives an object to an owner, or to the admins if that is null. */
  public Rights withOwner(Securable object, @Nullable Grantee owner) {
    return withGrants(
        grant -> isOwnership(grant, object),
        owner == null ? List.of() : List.of(new Grant(owner, Privilege.OWNER, object)));
  }

  private static boolean isOwnership(Grant grant, Securable object) {
    return grant.privilege() == Privilege.OWNER && grant.on().equals(object);
  }

  public Optional<StoredSecret> secret(String name) {
    return secrets.stream().filter(secret -> secret.name().equalsIgnoreCase(name)).findAny();
  }

  /** Moves the grants and policies of a view to its new name. */
  public Rights moved(Securable from, Securable to) {
    return without(to)
        .withGrants(
            grant -> grant.on().equals(from),
            grants.stream()
                .filter(grant -> grant.on().equals(from))
                .map(grant -> new Grant(grant.to(), grant.privilege(), to, grant.column()))
                .toList())
        .withPolicies(
            policy -> policy.view().equals(from),
            policies.stream()
                .filter(policy -> policy.view().equals(from))
                .map(old ->
                    new ViewPolicy(
                        to, old.name(), old.column(), old.expression(), old.to(), old.except()))
                .toList());
  }

  /**
   * Throws {@link DeniedException} if a policy uses an object, whose name must then not become
   * free.
   */
  public void requireUnused(Securable object) {
    for (ViewPolicy policy : policies) {
      if (new PolicyText(policy.expression()).uses(object, policy.view().parts().get(1))) {
        throw new DeniedException(
            "policy %s on %s uses %s: its owner must drop or replace it first"
                .formatted(policy.name(), policy.view(), object));
      }
    }
  }

  /** Forgets an object and what is in it, so that a later one of its name inherits nothing. */
  public Rights without(Securable object) {
    return withGrants(grant -> object.contains(grant.on()), List.of())
        .withPolicies(policy -> object.contains(policy.view()), List.of())
        .withSecrets(secret -> secret.securable().equals(object), List.of());
  }

  /**
   * Forgets a grantee and their secrets. Their definitions stay, with an owner who has no rights.
   */
  public Rights without(Grantee gone) {
    Rights left = this;
    var dropped = new Grantee(Grantee.Kind.DROPPED_USER, gone.name());
    var ownerships = new ArrayList<Grant>();
    for (Grant grant : grants) {
      if (grant.to().equals(gone) && grant.privilege() == Privilege.OWNER) {
        if (grant.on().kind() == Securable.Kind.SECRET) {
          left = left.without(grant.on());
        } else {
          ownerships.add(new Grant(dropped, Privilege.OWNER, grant.on()));
        }
      }
    }
    return left.withGrants(grant -> grant.to().equals(gone), ownerships)
        .withQuotas(quota -> quota.of().equals(gone), List.of())
        .withPolicies(_ -> true, policies.stream().map(policy -> policy.without(gone)).toList());
  }
}
