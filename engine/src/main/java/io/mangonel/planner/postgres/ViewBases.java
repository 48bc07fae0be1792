package io.mangonel.planner.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import com.google.common.hash.Hashing;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.source.DataDirectories;
import io.mangonel.planner.source.FileFormats;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Grantee;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Rights;
import io.mangonel.rights.Securable;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the {@link ViewBasis} of each view from the words in the definitions. It is thread-safe.
 */
final class ViewBases {
  private static final long PARSED_CHARACTERS_MAX = 8_000_000;

  /** These functions tell the user or the session, or run a text that may. */
  private static final Set<String> PERSONAL =
      PgTokens.words(
          "user current_user session_user current_role has_role pg_has_role getvariable"
              + " current_setting query query_table");

  private record Parsed(
      String body, String hash, Set<String> words, List<Path> paths, boolean remote) {}

  private record Listing(List<Definition> all, Rights rights, Map<Definition, ViewBasis> bases) {}

  private final DataDirectories directories;
  private final Cache<Definition, Parsed> parsed =
      CacheBuilder.newBuilder()
          .maximumWeight(PARSED_CHARACTERS_MAX)
          .<Definition, Parsed>weigher((key, _) -> key.createSql().length() + 500)
          .build();
  private volatile Listing last = new Listing(List.of(), Rights.NONE, Map.of());

  ViewBases(DataDirectories directories) {
    this.directories = directories;
  }

  Map<Definition, ViewBasis> of(Definitions all, Rights rights) {
    Listing listing = last;
    if (!listing.rights.equals(rights) || !listing.all.equals(all)) {
      Map<Securable, Privileges> owners = owners(rights);
      Table<Privileges, Definition, String> grants = HashBasedTable.create();
      var bases = new LinkedHashMap<Definition, ViewBasis>();
      all.stream()
          .filter(each -> each.kind() == DefinitionKind.VIEW)
          .forEach(view -> bases.put(view, basis(view, named(view, all), owners, grants)));
      listing = new Listing(all, rights, bases);
      last = listing;
    }
    return listing.bases;
  }

  /** Returns the query of a view. */
  String body(Definition view) {
    return " " + parse(view).body + ";";
  }

  /** Returns the granted columns in lower case, an empty set for all, or nothing for none. */
  static Optional<SortedSet<String>> granted(Privileges reader, Definition view) {
    try {
      return Optional.of(
          view.temporary() || reader.isAdmin()
              ? Collections.emptySortedSet()
              : reader.restriction(PgContents.securable(view)).columns());
    } catch (DeniedException _) {
      return Optional.empty();
    }
  }

  private static Map<Securable, Privileges> owners(Rights rights) {
    var users = new HashMap<Grantee, Privileges>();
    var owners = new HashMap<Securable, Privileges>();
    rights.grants().stream()
        .filter(grant -> grant.privilege() == Privilege.OWNER)
        .forEach(grant ->
            owners.put(
                grant.on(), users.computeIfAbsent(grant.to(), to -> Privileges.of(rights, to))));
    return owners;
  }

  /**
   * @param grants what is known of each owner's rights on other views; it is added to
   */
  private ViewBasis basis(
      Definition view,
      Set<Definition> named,
      Map<Securable, Privileges> owners,
      Table<Privileges, Definition, String> grants) {
    var facts = new TreeSet<String>();
    var paths = new TreeSet<Path>();
    var readers = new HashSet<Privileges>();
    boolean personal = false;
    boolean remote = false;
    for (Definition each : named) {
      Parsed text = parse(each);
      Privileges owner = owners.get(PgContents.securable(each));
      facts.add(owner == null ? text.hash : text.hash + owner.self());
      if (owner != null) {
        readers.add(owner);
      }
      paths.addAll(text.paths);
      remote |= text.remote;
      personal |=
          each.temporary() || each.isAttached() || !Collections.disjoint(text.words, PERSONAL);
    }
    // A view reads as its owner, who may be granted only some columns of another.
    for (Privileges reader : readers) {
      for (Definition each : named) {
        if (each.kind() == DefinitionKind.VIEW
            && !reader.equals(owners.get(PgContents.securable(each)))) {
          facts.add(
              grants
                  .row(reader)
                  .computeIfAbsent(
                      each, _ -> parse(each).hash + reader.self() + granted(reader, each)));
        }
      }
    }
    return new ViewBasis(
        view,
        hash(parse(view).hash + facts),
        readers.stream().map(Privileges::self).collect(Collectors.toSet()),
        personal,
        List.copyOf(paths),
        remote);
  }

  /** Returns a view with all definitions on which it may depend. */
  private Set<Definition> named(Definition view, Definitions all) {
    var named = new HashSet<Definition>();
    var open = new ArrayDeque<>(List.of(view));
    while (!open.isEmpty()) {
      Definition next = open.pop();
      if (named.add(next)) {
        parse(next).words.forEach(word -> open.addAll(all.named(word)));
      }
    }
    return named;
  }

  private Parsed parse(Definition definition) {
    return parsed.asMap().computeIfAbsent(definition, this::parseNew);
  }

  private Parsed parseNew(Definition definition) {
    String sql = definition.createSql();
    String body =
        StatementHead.of(sql) instanceof StatementHead.CreateView head
            ? sql.substring(head.bodyStart())
            : sql;
    List<String> names = Tokens.of(body).stream().filter(Token::isName).map(Token::value).toList();
    return new Parsed(
        body,
        hash(String.join("\0", String.valueOf(definition.temporary()), definition.schema(), sql)),
        names.stream()
            .map(name -> name.toLowerCase(Locale.ROOT))
            .collect(Collectors.toUnmodifiableSet()),
        names.stream().filter(name -> name.startsWith("/")).flatMap(this::local).toList(),
        body.contains("://"));
  }

  /** Returns the part of a path in front of its wildcards, if that is in a data directory. */
  private Stream<Path> local(String pattern) {
    try {
      Path path = Path.of(pattern).normalize();
      while (path != null && FileFormats.isGlob(path.toString())) {
        path = path.getParent();
      }
      return path != null && directories.all().stream().anyMatch(path::startsWith)
          ? Stream.of(path)
          : Stream.empty();
    } catch (InvalidPathException _) {
      return Stream.empty();
    }
  }

  private static String hash(String text) {
    return Hashing.sha256().hashString(text, UTF_8).toString();
  }
}
