package io.mangonel.rights;

import com.google.common.base.Ascii;
import io.mangonel.objectstore.ObjectUrl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What one user or role may do, by its own grants and those of all its roles. */
public final class Privileges {
  private final Rights rights;
  private final Grantee self;
  private final boolean admin;
  private final Set<Grantee> grantees = new HashSet<>();
  private final List<Grant> held;

  /** Whether this is an absent user, who may be in any group. */
  private final boolean groupsUnknown;

  private Privileges(Rights rights, Grantee self, boolean admin, @Nullable List<String> groups) {
    this.groupsUnknown = groups == null && self.kind() == Grantee.Kind.USER;
    this.rights = rights;
    this.self = self;
    this.admin = admin;
    if (self.kind() != Grantee.Kind.DROPPED_USER) {
      grantees.add(self);
      grantees.add(Grantee.PUBLIC);
    }
    Objects.requireNonNullElse(groups, List.<String>of())
        .forEach(group -> grantees.add(new Grantee(Grantee.Kind.GROUP, group)));
    int known = 0;
    while (known < grantees.size()) {
      known = grantees.size();
      for (Grant grant : rights.grants()) {
        if (grant.privilege() == Privilege.MEMBER && grantees.contains(grant.to())) {
          grantees.add(Grantee.role(grant.on().name()));
        }
      }
    }
    this.held = rights.grants().stream().filter(grant -> grantees.contains(grant.to())).toList();
  }

  public static Privileges of(Rights rights, Asker asker) {
    return new Privileges(
        rights,
        Grantee.user(asker.name()),
        asker.standing() != Asker.Standing.RESTRICTED,
        asker.groups());
  }

  /** Returns the privileges of somebody who is not logged in, and so has no groups. */
  public static Privileges of(Rights rights, Grantee grantee) {
    return new Privileges(rights, grantee, false, null);
  }

  /** Returns the privileges with which a definition reads when this user's statement needs it. */
  public Privileges ofOwner(Securable object) {
    return rights
        .owner(object)
        .map(owner -> owner.equals(self) ? this : of(rights, owner))
        .orElseGet(() -> new Privileges(rights, Grantee.ADMINS, true, List.of()));
  }

  public Grantee self() {
    return self;
  }

  public boolean isAdmin() {
    return admin;
  }

  /** Returns whether this is the grantee or one of its members. */
  public boolean includes(Grantee grantee) {
    return grantees.contains(grantee);
  }

  /** Returns the grants of this user or role, with those that it has through others. */
  public List<Grant> grants() {
    return held;
  }

  public List<String> roles() {
    return grantees.stream()
        .filter(each -> each.kind() == Grantee.Kind.ROLE)
        .map(Grantee::name)
        .sorted()
        .toList();
  }

  /** Returns the names of the usable secrets. */
  public List<String> secrets() {
    return rights.secrets().stream()
        .filter(secret -> has(Privilege.USAGE, secret.securable()))
        .map(StoredSecret::name)
        .toList();
  }

  public boolean owns(Securable object) {
    return admin
        || held.stream()
            .anyMatch(grant -> grant.privilege() == Privilege.OWNER && grant.on().equals(object));
  }

  /** Returns whether the privilege is held on the whole object. Paths have {@link #mayUse}. */
  public boolean has(Privilege privilege, Securable object) {
    return owns(object) || held.stream().anyMatch(grant -> gives(grant, privilege, object));
  }

  private static boolean gives(Grant grant, Privilege privilege, Securable object) {
    if (grant.on().equals(object)) {
      return grant.privilege() == privilege && grant.column().isEmpty();
    }
    return grant.privilege() == Privilege.SELECT
        && (privilege == Privilege.SELECT || privilege == Privilege.EXECUTE)
        && grant.on().contains(object);
  }

  /** Returns whether listings show the object: some right is held on it or on something in it. */
  public boolean sees(Securable object) {
    return has(Privilege.SELECT, object)
        || held.stream().anyMatch(grant -> object.contains(grant.on()));
  }

  public void require(Privilege privilege, Securable object) {
    if (!has(privilege, object)) {
      throw lacks(privilege, object);
    }
  }

  public void requireOwner(Securable object) {
    if (!owns(object)) {
      throw DeniedException.because(self + " does not own " + object);
    }
  }

  public void requireAdmin(String action) {
    if (!admin) {
      throw DeniedException.because("only an admin may " + action);
    }
  }

  public DeniedException lacks(Privilege privilege, Securable object) {
    return DeniedException.because(self + " lacks " + privilege + " on " + object);
  }

  /**
   * Returns whether a URL or an absolute path is below a granted prefix. A path must be so both as
   * it is written and with its symbolic links followed.
   */
  public boolean mayUse(Privilege privilege, String path) {
    return admin || prefixes(privilege).cover(path);
  }

  /** Returns the prefixes of paths on which the privilege is held. */
  public PathPrefixes prefixes(Privilege privilege) {
    return new PathPrefixes(
        held.stream()
            .filter(grant -> grant.privilege() == privilege)
            .map(grant -> grant.on().name())
            .toList());
  }

  public void requirePath(Privilege privilege, String path) {
    if (!mayUse(privilege, path)) {
      throw lacks(
          privilege,
          Securable.of(
              Securable.Kind.PATH,
              ObjectUrl.isUrl(path) ? ObjectUrl.parse(path).toString() : path));
    }
  }

  /**
   * Returns the usable secret with the longest scope for a URL, or empty if no secret covers it.
   *
   * @throws DeniedException if secrets cover it and none is usable
   */
  public Optional<StoredSecret> secretFor(String url) {
    List<StoredSecret> covering =
        rights.secrets().stream()
            .filter(secret -> secret.fit(url) > 0)
            .sorted(
                Comparator.comparingInt((StoredSecret secret) -> -secret.fit(url))
                    .thenComparing(StoredSecret::name))
            .toList();
    Optional<StoredSecret> usable =
        covering.stream().filter(secret -> has(Privilege.USAGE, secret.securable())).findFirst();
    if (usable.isEmpty() && !covering.isEmpty()) {
      throw lacks(Privilege.USAGE, covering.getFirst().securable());
    }
    return usable;
  }

  /**
   * Returns what this reader sees of a view.
   *
   * @throws DeniedException if no column of it is granted
   */
  public ViewRestriction restriction(Securable view) {
    if (owns(view)) {
      return ViewRestriction.NONE;
    }
    var columns = new TreeSet<String>();
    if (!has(Privilege.SELECT, view)) {
      held.stream()
          .filter(grant -> grant.on().equals(view))
          .forEach(grant -> columns.add(grant.column()));
      if (columns.isEmpty()) {
        throw lacks(Privilege.SELECT, view);
      }
    }
    List<ViewPolicy> policies =
        rights.policies().stream()
            .filter(policy -> policy.view().equals(view))
            .sorted(Comparator.comparing(ViewPolicy::name))
            .toList();
    var filters = new ArrayList<String>();
    var masks = new TreeMap<String, String>();
    for (ViewPolicy policy : policies) {
      if (applies(policy) && policy.isMask()) {
        if (masks.keySet().stream()
            .noneMatch(name -> Ascii.equalsIgnoreCase(name, policy.column()))) {
          masks.put(policy.column(), policy.expression());
        }
      } else if (applies(policy)) {
        filters.add(policy.expression());
      }
    }
    if (filters.isEmpty() && !policies.stream().allMatch(ViewPolicy::isMask)) {
      filters.add("false");
    }
    return new ViewRestriction(filters, masks, columns);
  }

  /** An unknown group never lets anybody see more. */
  private boolean applies(ViewPolicy policy) {
    return policy.to().stream().anyMatch(policy.isMask() ? this::mayInclude : this::includes)
        && policy.except().stream().noneMatch(policy.isMask() ? this::includes : this::mayInclude);
  }

  private boolean mayInclude(Grantee grantee) {
    return includes(grantee)
        || (groupsUnknown
            && (grantee.kind() == Grantee.Kind.GROUP || inAllGroups().includes(grantee)));
  }

  private Privileges inAllGroups() {
    return new Privileges(
        rights,
        self,
        false,
        rights.grants().stream()
            .map(Grant::to)
            .filter(to -> to.kind() == Grantee.Kind.GROUP)
            .map(Grantee::name)
            .toList());
  }

  /**
   * Returns the user's own limit, else the highest of their roles, else that of PUBLIC. Admins have
   * only their own.
   */
  public long limit(Quota.Resource resource) {
    return rights.quotas().stream()
        .filter(quota ->
            quota.resource() == resource
                && (admin ? quota.of().equals(self) : includes(quota.of())))
        .max(
            Comparator.comparing((Quota quota) -> quota.of().equals(self))
                .thenComparing(quota -> !quota.of().equals(Grantee.PUBLIC))
                .thenComparingLong(Quota::value))
        .map(Quota::value)
        .orElse(Quota.UNLIMITED);
  }
}
