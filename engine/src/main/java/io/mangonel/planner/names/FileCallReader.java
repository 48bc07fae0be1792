package io.mangonel.planner.names;

import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.planner.source.FileFormats;
import io.mangonel.planner.stage.InspectingFunction;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Token.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Reads a call of a function that reads files: {@code read_csv('a.csv', delim = '|')}. */
final class FileCallReader {
  private static final Set<String> LEFT_TO_DUCKDB =
      Set.of("sniff_csv", "parquet_full_metadata", "parquet_bloom_probe", "read_json_objects_auto");

  private FileCallReader() {}

  /** Returns whether a function takes local paths, and the planner looks at none of its files. */
  static boolean isLeftToDuckDb(String function) {
    return LEFT_TO_DUCKDB.contains(function.toLowerCase(Locale.ROOT));
  }

  static boolean takesPaths(String function) {
    return FileFormats.canonicalFunction(function).isPresent()
        || InspectingFunction.of(function).isPresent()
        || function.equalsIgnoreCase(FileFormats.GLOB);
  }

  /**
   * Reads the call that begins with token {@code start}. Functions that only tell about files are
   * left to DuckDB, unless their paths are URLs.
   *
   * @param written gets the call if its first argument is strings
   * @param computed gets it if that is any other expression
   * @param local gets it instead if it is left to DuckDB
   */
  static void read(
      String sql,
      List<Token> tokens,
      int start,
      boolean alias,
      Consumer<FileReference> written,
      Consumer<FileReference> computed,
      Consumer<FileReference> local) {
    int first = nameAt(tokens, start);
    if (first + 1 >= tokens.size() || !tokens.get(first + 1).isSymbol('(')) {
      return;
    }
    int at = first + 2;
    int depth = 1;
    int argumentEnd = -1;
    int argumentTokenEnd = at;
    while (at < tokens.size() && depth > 0) {
      Token token = tokens.get(at);
      if (depth == 1 && token.isSymbol(',') && argumentEnd < 0) {
        argumentEnd = tokens.get(at - 1).end();
        argumentTokenEnd = at;
      }
      depth += token.opens() ? 1 : token.closes() ? -1 : 0;
      at++;
    }
    if (depth > 0 || at < first + 4) {
      return;
    }
    int close = at - 1;
    if (argumentEnd < 0) {
      argumentEnd = tokens.get(close - 1).end();
      argumentTokenEnd = close;
    }
    List<Token> argument = tokens.subList(first + 2, argumentTokenEnd);
    List<String> patterns =
        argument.stream().anyMatch(token -> hasEscapes(sql, token))
            ? List.of()
            : patterns(argument);
    if (tokens.get(first).value().toLowerCase(Locale.ROOT).startsWith("iceberg_")
        && TableName.read(argument, 0, false)
            .filter(name -> name.range().end() == argument.getLast().end())
            .isPresent()) {
      patterns = List.of(argument.stream().map(Token::value).collect(Collectors.joining()));
    }
    // DuckDB allows a comma behind the last option, but not two when another is added.
    int optionsEnd = tokens.get(close - 1).isSymbol(',') ? close - 1 : close;
    Token function = tokens.get(first);
    var call =
        new FileReference(
            true,
            function.value(),
            patterns.isEmpty() ? List.of(textOf(sql, argument)) : patterns,
            textOf(sql, tokens.subList(argumentTokenEnd, optionsEnd)),
            tokens.get(start).start(),
            tokens.get(close).end(),
            argument.getFirst().start(),
            argumentEnd,
            false,
            alias,
            false,
            HiddenColumns.NONE);
    if (patterns.isEmpty()) {
      computed.accept(call);
    } else if (FileFormats.canonicalFunction(function.value()).isPresent()
        || patterns.stream().allMatch(ObjectUrl::isUrl)) {
      written.accept(call);
    } else {
      local.accept(call);
    }
  }

  /** Skips {@code LATERAL}, and the schema and database of DuckDB's own functions. */
  private static int nameAt(List<Token> tokens, int start) {
    int at = tokens.get(start).is("LATERAL") ? start + 1 : start;
    while (at + 2 < tokens.size()
        && tokens.get(at + 1).isSymbol('.')
        && tokens.get(at).value().matches("(?i)system|main")) {
      at += 2;
    }
    return at;
  }

  /** The token of a string like {@code E'a\n'} keeps its escapes, so DuckDB has to compute it. */
  private static boolean hasEscapes(String sql, Token token) {
    return token.kind() == Kind.STRING
        && Character.isLetter(sql.charAt(token.start()))
        && token.value().contains("\\");
  }

  /** A string, or a list of strings; empty when it is anything else. */
  private static List<String> patterns(List<Token> written) {
    List<Token> argument = withoutCasts(written);
    if (argument.size() == 1) {
      Token only = argument.getFirst();
      return only.kind() == Kind.STRING ? List.of(only.value()) : List.of();
    }
    boolean list = argument.getFirst().isSymbol('[') && argument.getLast().isSymbol(']');
    var patterns = new ArrayList<String>();
    for (int i = 1; list && i < argument.size() - 1; i++) {
      Token token = argument.get(i);
      list = i % 2 == 1 ? token.kind() == Kind.STRING : token.isSymbol(',');
      if (token.kind() == Kind.STRING) {
        patterns.add(token.value());
      }
    }
    return list ? patterns : List.of();
  }

  /** The tokens as written, without the comments between them. */
  private static String textOf(String sql, List<Token> part) {
    var text = new StringBuilder();
    for (int i = 0; i < part.size(); i++) {
      Token token = part.get(i);
      boolean apart = i > 0 && part.get(i - 1).end() < token.start();
      text.append(apart ? " " : "").append(sql, token.start(), token.end());
    }
    return text.toString();
  }

  /** The values of parameters are texts with a cast: {@code CAST('x.csv' AS VARCHAR)}. */
  static List<Token> withoutCasts(List<Token> argument) {
    var plain = new ArrayList<Token>();
    for (int i = 0; i < argument.size(); i++) {
      boolean cast =
          i + 5 < argument.size()
              && argument.get(i).is("CAST")
              && argument.get(i + 1).isSymbol('(')
              && argument.get(i + 2).kind() == Kind.STRING
              && argument.get(i + 3).is("AS")
              && argument.get(i + 4).is("VARCHAR")
              && argument.get(i + 5).isSymbol(')');
      plain.add(argument.get(cast ? i + 2 : i));
      i += cast ? 5 : 0;
    }
    return plain;
  }
}
