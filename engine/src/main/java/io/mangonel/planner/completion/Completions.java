package io.mangonel.planner.completion;

import io.mangonel.files.ShareLooks;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the names, keywords and files that fit the word at the cursor. */
public final class Completions {
  /** A directory with more files is not listed further. */
  private static final int FILES_MAX = 2_000;

  private static final ShareLooks LOOKS = new ShareLooks(4, 3_000);

  private final Vocabulary vocabulary;
  private final Path directory;

  /**
   * @param directory what relative paths are relative to
   */
  public Completions(Vocabulary vocabulary, Path directory) {
    this.vocabulary = vocabulary;
    this.directory = directory;
  }

  /**
   * The completions of SQL. Backslash commands are left to the shell.
   *
   * @param statement the whole text, because the tables are often named after the cursor
   */
  public List<Completion> at(Place place, String statement) {
    return switch (place) {
      case Place.CommandName _, Place.CommandArgument _ -> List.of();
      case Place.Quoted(String setting, String word) ->
          setting.isEmpty() ? files(word, "'") : fitting(valuesOf(setting), word, "'", "values");
      case Place.Setting(String word) ->
          fitting(List.of(SessionSettings.allowedNames().split(", ")), word, " ", "settings");
      case Place.Table(boolean quoted, String word) ->
          fitting(
              vocabulary.tables().stream()
                  .filter(
                      name -> quoted || name.matches("[A-Za-z_]\\w*((?:\\.[A-Za-z_]\\w*+){2,}+)?"))
                  .toList(),
              word,
              quoted ? "\"" : " ",
              "tables");
      case Place.Member(String qualifier, String word) ->
          Stream.concat(
                  fitting(names(below(qualifier), false), word, "", "tables").stream(),
                  fitting(names(columns(statement, qualifier), false), word, "", "columns")
                      .stream())
              .toList();
      case Place.Anything(boolean quoted, String word) -> anything(statement, quoted, word);
    };
  }

  /** Returns the parts that follow a catalogue or a namespace in the names of tables. */
  private List<String> below(String qualifier) {
    return vocabulary.tables().stream()
        .map(name -> name.split("\\.", -1))
        .flatMap(parts ->
            IntStream.range(1, parts.length)
                .filter(i -> parts[i - 1].equalsIgnoreCase(qualifier))
                .mapToObj(i -> parts[i]))
        .distinct()
        .toList();
  }

  private static List<String> valuesOf(String setting) {
    return SessionSettings.canonicalName(setting).map(SessionSettings::valuesOf).orElse(List.of());
  }

  private List<Completion> anything(String statement, boolean quoted, String word) {
    String end = quoted ? "\"" : "";
    List<Completion> found =
        new ArrayList<>(fitting(names(columns(statement, ""), quoted), word, end, "columns"));
    found.addAll(fitting(names(vocabulary.tables(), quoted), word, end, "tables"));
    if (!quoted && !word.isEmpty()) {
      boolean lower = Character.isLowerCase(word.charAt(0));
      for (String one : vocabulary.words()) {
        boolean function = one.endsWith("(");
        String written = lower ? one.toLowerCase(Locale.ROOT) : one;
        String group = function ? "functions" : "keywords";
        found.addAll(fitting(List.of(written), word, function ? "" : " ", group));
      }
    }
    return found;
  }

  /** Names that need quotes are offered once a quote is open. */
  private static List<String> names(List<String> names, boolean quoted) {
    return names.stream().filter(name -> quoted || name.matches("[A-Za-z_][A-Za-z0-9_]*")).toList();
  }

  /**
   * The values that begin with the word, in any case.
   *
   * @param end what follows a value: a closing quote, a space or nothing
   */
  public static List<Completion> fitting(
      List<String> values, String word, String end, String group) {
    String quote = end.strip();
    return values.stream()
        .map(value -> new Completion(escaped(value, quote) + quote, value, group, end.equals(" ")))
        .filter(one -> one.text().regionMatches(true, 0, word, 0, word.length()))
        .toList();
  }

  private static String escaped(String text, String quote) {
    return text.replace(quote, quote + quote);
  }

  /**
   * The files and directories whose path begins with the word.
   *
   * @param quote the quote that is open, or nothing
   */
  public List<Completion> files(String word, String quote) {
    return LOOKS.of(() -> listed(word, quote)).orElse(List.of());
  }

  private List<Completion> listed(String word, String quote) {
    String typed = word.replace(quote + quote, quote);
    String parent = typed.substring(0, typed.lastIndexOf('/') + 1);
    String start = typed.substring(parent.length());
    try {
      Path listed = directory.resolve(parent);
      if (!vocabulary.mayList(listed)) {
        return List.of();
      }
      try (Stream<Path> paths = Files.list(listed)) {
        return paths
            .map(path -> String.valueOf(path.getFileName()))
            .filter(name -> name.startsWith(start) && (!name.startsWith(".") || !start.isEmpty()))
            .limit(FILES_MAX)
            .sorted()
            .map(name -> Files.isDirectory(listed.resolve(name)) ? name + "/" : name)
            .map(name -> file(parent, name, quote))
            .toList();
      }
    } catch (IOException | UncheckedIOException | InvalidPathException e) {
      // What is typed is no place that can be listed: there is nothing to offer.
      return List.of();
    }
  }

  private static Completion file(String parent, String name, String quote) {
    String end = name.endsWith("/") ? "" : quote;
    return new Completion(escaped(parent + name, quote) + end, name, "files", false);
  }

  /**
   * The columns of the tables and files that a statement names; of all tables when it names none.
   *
   * @param qualifier a table's name or alias, which alone counts; empty for all
   */
  private List<String> columns(String statement, String qualifier) {
    TreeSet<String> columns = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    List<Token> tokens = Tokens.of(statement);
    boolean named = false;
    for (int i = 0; i < tokens.size(); i++) {
      Token token = tokens.get(i);
      boolean file = token.kind() == Token.Kind.STRING && i > 0 && isBeforeFile(tokens.get(i - 1));
      List<String> found =
          file ? vocabulary.columnsOfFile(token.value()) : vocabulary.columnsOfTable(token.value());
      if (!found.isEmpty()) {
        named = true;
        if (qualifier.isEmpty() || isCalled(tokens, i, qualifier)) {
          columns.addAll(found);
        }
      }
    }
    if (!named && qualifier.isEmpty()) {
      vocabulary.tables().forEach(table -> columns.addAll(vocabulary.columnsOfTable(table)));
    }
    return new ArrayList<>(columns);
  }

  private static boolean isBeforeFile(Token token) {
    return token.is("FROM") || token.is("JOIN") || token.isSymbol(',') || token.isSymbol('(');
  }

  /** By its own name, or {@code name alias}, or {@code name AS alias}. */
  private static boolean isCalled(List<Token> tokens, int at, String qualifier) {
    if (tokens.get(at).value().equalsIgnoreCase(qualifier)) {
      return true;
    }
    int alias = at + 1 < tokens.size() && tokens.get(at + 1).is("AS") ? at + 2 : at + 1;
    return alias < tokens.size() && tokens.get(alias).value().equalsIgnoreCase(qualifier);
  }
}
