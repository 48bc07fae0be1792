package io.mangonel.scheduler.access;

import io.mangonel.catalog.Catalog;
import io.mangonel.core.Texts;
import io.mangonel.identity.UserStore;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.names.TableName;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.source.FileFormats;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Grant;
import io.mangonel.rights.Grantee;
import io.mangonel.rights.Quota;
import io.mangonel.rights.Rights;
import io.mangonel.rights.Securable;
import io.mangonel.rights.Securable.Kind;
import io.mangonel.rights.StoredSecret;
import io.mangonel.rights.sql.AccessStatement;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the users, roles and objects that a statement names, or throws {@link DeniedException}.
 *
 * @param catalogs holds the attached catalogues, including those of the configuration
 * @param schema the session's
 * @param directory the base of relative paths
 */
record AccessNames(
    Catalog.Known known, Definitions catalogs, UserStore users, String schema, String directory) {
  Rights rights() {
    return known.rights();
  }

  boolean isRole(String name) {
    Grantee role = Grantee.role(name);
    return role.equals(Grantee.PUBLIC) || rights().roles().contains(role.name());
  }

  Securable role(String name) {
    if (!rights().roles().contains(Grantee.role(name).name())) {
      throw new DeniedException(
          "role \""
              + name
              + "\" does not exist"
              + (name.equals("admin") ? ": ALTER USER ... SUPERUSER makes an admin" : ""));
    }
    return Securable.of(Kind.ROLE, name);
  }

  Grantee grantee(AccessStatement.Who who) {
    Grantee.Kind kind = who.kind();
    if (kind == Grantee.Kind.USER || kind == Grantee.Kind.GROUP) {
      return new Grantee(kind, who.name());
    }
    if (isRole(who.name())) {
      return Grantee.role(who.name());
    }
    if (kind == null && users.find(who.name()).isPresent()) {
      return Grantee.user(who.name());
    }
    throw new DeniedException(
        "there is no role or user \""
            + who.name()
            + "\": create it, or write USER or GROUP before a name from your identity provider");
  }

  List<Grantee> grantees(List<AccessStatement.Who> all) {
    return all.stream().map(this::grantee).toList();
  }

  /** Returns those whom a statement restricts. */
  List<Grantee> unmistaken(List<AccessStatement.Who> all) {
    List<Grantee> named = grantees(all);
    named.forEach(this::requireUnmistaken);
    return named;
  }

  /** A restriction would miss a role behind USER or GROUP, or a name that has lost its capitals. */
  void requireUnmistaken(Grantee named) {
    List<Grantee> alike =
        Stream.of(
                Stream.of(Grantee.PUBLIC),
                users.list().stream().map(stored -> Grantee.user(stored.name())),
                rights().roles().stream().map(Grantee::role),
                rights().grants().stream().map(Grant::to),
                rights().quotas().stream().map(Quota::of))
            .flatMap(some -> some)
            .filter(other -> other.kind() != Grantee.Kind.DROPPED_USER)
            .filter(other -> other.name().equalsIgnoreCase(named.name()))
            .toList();
    boolean restricted =
        rights().policies().stream()
            .anyMatch(policy -> policy.to().contains(named) || policy.except().contains(named));
    if (!alike.isEmpty() && !alike.contains(named) && !restricted) {
      throw new DeniedException(
          ("%s is unknown, but there is %s: write that one's kind and quote capitals, or first"
                  + " grant something to the one that you mean")
              .formatted(named, alike.getFirst()));
    }
  }

  Stream<Securable> objects(AccessStatement.Target target) {
    Securable object = object(target);
    if (target.content() && !Securable.DATABASE.contains(object)) {
      throw new DeniedException("for an attached catalogue, grant SELECT ON SCHEMA");
    }
    return target.content()
        ? defined().filter(each -> each.kind() == Kind.VIEW && object.contains(each))
        : Stream.of(object);
  }

  Securable object(AccessStatement.Target target) {
    Kind kind = target.kind();
    if (kind == Kind.PATH) {
      return path(target.name().getFirst());
    }
    if (isTemporary(target)) {
      throw new DeniedException(
          target.name().getFirst()
              + " is temporary, and has no rights: name a shared one with its schema");
    }
    Set<Securable> existing =
        Stream.of(
                defined(),
                rights().secrets().stream().map(StoredSecret::securable),
                Stream.of(Securable.DATABASE, Securable.schema(Definition.MAIN)))
            .flatMap(some -> some)
            .collect(Collectors.toSet());
    String database = Definition.DATABASE;
    if (target.name().size() == 1
        && !List.of(Kind.DATABASE, Kind.SCHEMA, Kind.SECRET).contains(kind)
        && !existing.contains(Securable.schema(schema))) {
      throw new DeniedException(
          "the schema \"" + schema + "\" is gone: USE main, or another schema");
    }
    for (List<String> prefix :
        List.of(
            List.of(database, schema),
            List.of(database, Definition.MAIN),
            List.of(database),
            List.<String>of())) {
      for (Kind tried : kind == Kind.MACRO ? List.of(kind, Kind.TABLE_MACRO) : List.of(kind)) {
        var object =
            new Securable(tried, Stream.concat(prefix.stream(), target.name().stream()).toList());
        if (existing.contains(object)) {
          return object;
        }
      }
    }
    List<String> name = target.name();
    if (catalogs.attached(name.getFirst()).isPresent()) {
      if (kind == Kind.DATABASE && name.size() == 1) {
        return new Securable(kind, name);
      }
      if (kind == Kind.SCHEMA && name.size() > 1) {
        return Securable.of(kind, name.getFirst(), String.join(".", name.subList(1, name.size())));
      }
      if (kind == Kind.VIEW && name.size() > 2) {
        return new Securable(kind, TableName.inThreeParts(name));
      }
    }
    throw new DeniedException("there is no shared " + new Securable(kind, name));
  }

  private boolean isTemporary(AccessStatement.Target target) {
    return target.name().size() == 1
        && catalogs.named(target.name().getFirst()).stream()
            .filter(Definition::temporary)
            .map(each -> Securable.defined(each.kind(), each.schema(), each.name()).kind())
            .anyMatch(kind ->
                kind == target.kind() || (kind == Kind.TABLE_MACRO && target.kind() == Kind.MACRO));
  }

  private Stream<Securable> defined() {
    return known.definitions().stream()
        .filter(each -> !each.isAttached())
        .map(each -> Securable.defined(each.kind(), each.schema(), each.name()));
  }

  private Securable path(String written) {
    String path = DataDirectories.resolved(written, directory);
    if (written.isBlank()
        || FileFormats.isGlob(path)
        || path.contains("\0")
        || path.contains("\\")) {
      throw new DeniedException(
          "a granted path is a directory, a file or a URL prefix, without wildcards");
    }
    if (!path.contains("://")) {
      return Securable.of(Kind.PATH, path);
    }
    if (!ObjectUrl.isUrl(path)) {
      throw new DeniedException("a URL must begin with s3://, s3a://, gs://, http:// or https://");
    }
    ObjectUrl url = ObjectUrl.parse(path);
    if (!url.isSchemeOnly() && url.defect().isPresent()) {
      throw new DeniedException(url.defect().get());
    }
    String text = url.isSchemeOnly() ? url.scheme() + "://" : Texts.withoutLastSlashes(url.text());
    return Securable.of(Kind.PATH, text.replaceFirst("^s3a:", "s3:"));
  }
}
