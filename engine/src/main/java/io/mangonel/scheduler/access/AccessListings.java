package io.mangonel.scheduler.access;

import io.mangonel.identity.StoredUser;
import io.mangonel.rights.Asker;
import io.mangonel.rights.Grant;
import io.mangonel.rights.Grantee;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Quota;
import io.mangonel.rights.Rights;
import io.mangonel.rights.Securable;
import io.mangonel.rights.sql.AccessStatement;
import io.mangonel.rights.sql.LimitValues;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rows of SHOW. A user who is no admin sees what concerns them or the objects that they own.
 */
record AccessListings(AccessNames names, Privileges user) {
  static List<String> columns(AccessStatement.Topic topic) {
    return switch (topic) {
      case USERS -> List.of("name", "admin", "has_password", "roles");
      case ROLES -> List.of("name", "members");
      case GRANTS -> List.of("grantee", "privilege", "object", "column");
      case POLICIES -> List.of("view", "name", "masked_column", "to", "except", "expression");
      case LIMITS -> List.of("grantee", "name", "value");
      case SECRETS -> List.of("name", "type", "scope", "owner");
    };
  }

  List<List<String>> rows(AccessStatement.Show show) {
    Rights rights = names.rights();
    Optional<Privileges> of = Optional.ofNullable(show.of()).map(this::privileges);
    Stream<List<String>> rows =
        switch (show.topic()) {
          case USERS ->
              names.users().list().stream()
                  .filter(stored -> concerns(Grantee.user(stored.name())))
                  .map(stored ->
                      row(
                          stored.name(),
                          stored.admin(),
                          stored.verifier() != null,
                          Privileges.of(rights, Grantee.user(stored.name())).roles()));
          case ROLES ->
              rights.roles().stream()
                  .filter(role -> concerns(Grantee.role(role)))
                  .map(role -> row(role, members(role)));
          case GRANTS ->
              of.map(Privileges::grants).orElse(rights.grants()).stream()
                  .filter(grant -> concerns(grant.to()) || user.owns(grant.on()))
                  .map(grant -> row(grant.to(), grant.privilege(), grant.on(), grant.column()));
          case POLICIES ->
              rights.policies().stream()
                  .filter(policy -> user.owns(policy.view()))
                  .map(policy ->
                      row(
                          policy.view(),
                          policy.name(),
                          policy.column(),
                          policy.to(),
                          policy.except(),
                          policy.expression()));
          case LIMITS ->
              (of.isEmpty() && user.isAdmin()
                      ? rights.quotas().stream()
                      : effective(limited(of.orElse(user))))
                  .map(quota ->
                      row(
                          quota.of(),
                          quota.resource().title(),
                          LimitValues.text(quota.resource(), quota.value())));
          case SECRETS ->
              rights.secrets().stream()
                  .filter(secret -> user.sees(secret.securable()))
                  .map(secret ->
                      row(
                          secret.name(),
                          secret.type(),
                          secret.scopes(),
                          rights.owner(secret.securable()).orElse(Grantee.ADMINS)));
        };
    return rows.sorted(Comparator.comparing(row -> String.join("\0", row))).toList();
  }

  private Privileges privileges(AccessStatement.Who who) {
    Grantee grantee = names.grantee(who);
    if (!user.includes(grantee)) {
      user.requireAdmin("list the rights of others");
    }
    return grantee.equals(user.self()) ? user : Privileges.of(names.rights(), grantee);
  }

  /** An admin has only their own limits. */
  private Privileges limited(Privileges of) {
    String name = of.self().name();
    return of.self().kind() == Grantee.Kind.USER
            && names.users().find(name).filter(StoredUser::admin).isPresent()
        ? Privileges.of(names.rights(), new Asker(name, Asker.Standing.ADMIN, List.of()))
        : of;
  }

  private boolean concerns(Grantee grantee) {
    return user.isAdmin() || user.includes(grantee);
  }

  private List<Grantee> members(String role) {
    return names.rights().grants().stream()
        .filter(grant -> grant.on().equals(Securable.of(Securable.Kind.ROLE, role)))
        .map(Grant::to)
        .filter(this::concerns)
        .toList();
  }

  private static Stream<Quota> effective(Privileges of) {
    return Stream.of(Quota.Resource.values())
        .map(resource -> new Quota(of.self(), resource, of.limit(resource)));
  }

  private static List<String> row(Object... values) {
    return Stream.of(values)
        .map(value ->
            value instanceof List<?> list
                ? list.stream().map(String::valueOf).collect(Collectors.joining(", "))
                : value.toString())
        .toList();
  }
}
