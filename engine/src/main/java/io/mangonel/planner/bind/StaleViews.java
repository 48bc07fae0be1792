package io.mangonel.planner.bind;

import com.google.common.collect.Sets;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.io.File;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Tells which views of a {@link CatalogDatabase} may have other columns than when they were made.
 * It goes by the words of their texts, so it errs towards too many.
 */
final class StaleViews {
  /** A broken view is tried again after this time, because its store may have come back. */
  private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);

  /** SHOW ALL TABLES and its short forms, which show columns. */
  private static final Pattern SHOWS_ALL =
      Pattern.compile("(?i)\\bshow\\s++all\\b|^\\s*+(show|describe|desc)[\\s;]*+$");

  /**
   * @param files the local files that a definition names, and the top directories of its globs
   * @param stamps their sizes and times when they were last looked at
   */
  private record Seen(Set<String> words, List<File> files, List<Long> stamps) {
    static Seen of(String sql) {
      List<Token> tokens = Tokens.of(sql);
      List<File> files =
          tokens.stream()
              .filter(token -> token.isName() && token.value().startsWith("/"))
              .map(token ->
                  new File(token.value().replaceFirst("(?s)(?<![^/])[^/*?\\[{]*+[*?\\[{].*", "")))
              .toList();
      return new Seen(wordsOf(tokens), files, List.of()).again();
    }

    Seen again() {
      return new Seen(
          words,
          files,
          files.stream().map(file -> 31 * file.lastModified() + file.length()).toList());
    }
  }

  private final Map<Definition, Long> brokenAtNs = new HashMap<>();
  private Map<Definition, Seen> known = Map.of();

  void noteBroken(Definition definition) {
    if (definition.kind() == DefinitionKind.VIEW) {
      brokenAtNs.put(definition, System.nanoTime());
    }
  }

  private static Set<String> wordsOf(List<Token> tokens) {
    return tokens.stream()
        .filter(Token::isName)
        .map(token -> folded(token.value()))
        .collect(Collectors.toSet());
  }

  private static String folded(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the views whose files have changed since the last call, those that were broken a while
   * ago, those that a question names or that these read, and those that read one of them or a
   * definition that has changed.
   */
  Set<Definition> among(Collection<Definition> definitions, String question) {
    Set<String> asked = wordsOf(Tokens.of(question));
    Set<String> changed = new HashSet<>();
    Map<Definition, Seen> present = new HashMap<>();
    for (Definition definition : definitions) {
      Seen earlier = known.get(definition);
      Seen seen = earlier == null ? Seen.of(definition.createSql()) : earlier.again();
      present.put(definition, seen);
      if (earlier == null || !seen.stamps.equals(earlier.stamps)) {
        changed.add(name(definition));
      }
    }
    known.keySet().stream()
        .filter(gone -> !present.containsKey(gone))
        .forEach(gone -> changed.add(name(gone)));
    known = present;
    brokenAtNs.keySet().retainAll(present.keySet());
    if (asked.stream().anyMatch(word -> word.contains("column"))
        || SHOWS_ALL.matcher(question).find()) {
      changed.addAll(brokenLongAgo());
    }
    Set<Definition> stale = readers(changed);
    stale.addAll(below(asked));
    stale.removeIf(each -> each.kind() != DefinitionKind.VIEW);
    stale.forEach(brokenAtNs::remove);
    return stale;
  }

  private List<String> brokenLongAgo() {
    long nowNs = System.nanoTime();
    return brokenAtNs.entrySet().stream()
        .filter(broken -> nowNs - broken.getValue() > RETRY_NS)
        .map(broken -> name(broken.getKey()))
        .toList();
  }

  /** Returns the definitions of these names, and all that lead to them. */
  private Set<Definition> readers(Set<String> names) {
    return reached(names, this::ownAndRead, definition -> Set.of(name(definition)));
  }

  /** Returns the definitions of these names, and all that they lead to. */
  private Set<Definition> below(Set<String> names) {
    return reached(names, definition -> Set.of(name(definition)), this::words);
  }

  /**
   * @param reachedBy gives the names of which any reaches a definition
   * @param leadsTo gives the names with which the search goes on from it
   */
  private Set<Definition> reached(
      Set<String> names,
      Function<Definition, Set<String>> reachedBy,
      Function<Definition, Set<String>> leadsTo) {
    Set<Definition> reached = new HashSet<>();
    Set<String> last = names;
    while (!last.isEmpty()) {
      Set<String> next = new HashSet<>();
      for (Definition definition : known.keySet()) {
        if (!Collections.disjoint(last, reachedBy.apply(definition)) && reached.add(definition)) {
          next.addAll(leadsTo.apply(definition));
        }
      }
      last = next;
    }
    return reached;
  }

  private Set<String> ownAndRead(Definition definition) {
    return Sets.union(Set.of(name(definition)), words(definition));
  }

  private Set<String> words(Definition definition) {
    return Objects.requireNonNull(known.get(definition)).words;
  }

  private static String name(Definition definition) {
    return folded(definition.name());
  }
}
