package io.mangonel.planner.stage;

import io.mangonel.planner.ir.Sql;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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

  /** Returns the statement that lets DuckDB use these directories. It checks a glob as a path. */
  public static String allowing(List<Path> directories) {
    return directories.stream()
        .map(Path::toString)
        .flatMap(path -> Stream.of(path, escaped(path)))
        .distinct()
        .map(Sql::literal)
        .collect(Collectors.joining(", ", "SET allowed_directories = [", "]"));
  }
}
