package io.mangonel.planner.names;

import io.mangonel.planner.source.FileFormats;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A place in a statement that names input files: {@code FROM 'x.parquet'} or {@code
 * read_csv('x.csv', delim = '|')}. Positions are characters of the statement.
 *
 * @param call whether it is a function call
 * @param function the function called, or the one a plain name stands for
 * @param patterns paths and globs as written, without quotes
 * @param options what follows the paths inside the call, with its leading comma, without comments;
 *     empty for none
 * @param start where the name or the call starts
 * @param end after the name, or after the closing parenthesis
 * @param pathsStart where the paths start
 * @param pathsEnd after the paths
 * @param quoted whether the paths are a quoted identifier rather than strings
 * @param alias whether an alias follows
 * @param argument whether it is a text that names a table to a function: {@code query_table('x')}
 */
public record FileReference(
    boolean call,
    String function,
    List<String> patterns,
    String options,
    int start,
    int end,
    int pathsStart,
    int pathsEnd,
    boolean quoted,
    boolean alias,
    boolean argument,
    HiddenColumns hidden) {
  public FileReference {
    patterns = List.copyOf(patterns);
  }

  FileReference asArgument() {
    return new FileReference(
        call,
        function,
        patterns,
        options,
        start,
        end,
        pathsStart,
        pathsEnd,
        false,
        true,
        true,
        hidden);
  }

  /** Returns the same place with the paths that its expression gives. */
  public FileReference withPatterns(List<String> paths) {
    return new FileReference(
        call,
        function,
        paths,
        options,
        start,
        end,
        pathsStart,
        pathsEnd,
        quoted,
        alias,
        argument,
        hidden);
  }

  public FileReference withOptions(String others) {
    return new FileReference(
        call,
        function,
        patterns,
        others,
        start,
        end,
        pathsStart,
        pathsEnd,
        quoted,
        alias,
        argument,
        hidden);
  }

  FileReference with(HiddenColumns columns) {
    return new FileReference(
        call,
        function,
        patterns,
        options,
        start,
        end,
        pathsStart,
        pathsEnd,
        quoted,
        alias,
        argument,
        columns);
  }

  /**
   * Returns the table of a catalogue in {@code iceberg_snapshots(lake.sales.orders)}, or no parts.
   */
  public List<String> attachedName(Definitions definitions) {
    List<String> parts = List.of(patterns.getFirst().split("\\.", -1));
    return function.toLowerCase(Locale.ROOT).startsWith("iceberg_")
            && parts.size() > 2
            && definitions.attached(parts.getFirst()).isPresent()
        ? TableName.inThreeParts(parts)
        : List.of();
  }

  /** The alias DuckDB gives it when the user gives none. */
  public String defaultAlias() {
    String pattern = patterns.getFirst();
    if (call || FileFormats.isGlob(pattern)) {
      return call ? function : pattern;
    }
    String file = pattern.substring(pattern.lastIndexOf('/') + 1);
    return Stream.of(file.split("\\.", -1))
        .filter(part -> !part.isEmpty())
        .findFirst()
        .orElse(file);
  }
}
