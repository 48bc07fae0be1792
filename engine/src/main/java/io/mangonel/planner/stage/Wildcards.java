package io.mangonel.planner.stage;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Paths that have the characters which DuckDB takes for wildcards. */
public final class Wildcards {
  private static final Pattern WILDCARD = Pattern.compile("[*?\\[]");
  private static final Pattern ESCAPED = Pattern.compile("\\[([*?\\[])]");

  private Wildcards() {}

  /** Returns the glob that matches only this path. */
  public static String escaped(String path) {
    return WILDCARD.matcher(path).replaceAll("[$0]");
  }

  /** Returns the path that a glob matches, if {@link #escaped} could have made the glob. */
  public static Optional<String> literal(String glob) {
    String path = glob.indexOf('[') < 0 ? glob : ESCAPED.matcher(glob).replaceAll("$1");
    return Optional.of(path).filter(each -> escaped(each).equals(glob));
  }

  /** Returns DuckDB's {@code allowed_directories}. It checks a glob as if that were a path. */
  public static List<String> allowing(List<Path> directories) {
    return directories.stream()
        .map(Path::toString)
        .flatMap(path -> Stream.of(path, escaped(path)))
        .distinct()
        .toList();
  }
}
