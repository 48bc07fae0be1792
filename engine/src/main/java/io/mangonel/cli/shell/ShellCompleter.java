package io.mangonel.cli.shell;

import io.mangonel.cli.format.Format;
import io.mangonel.cli.sql.ShellCommand;
import io.mangonel.cli.terminal.Printable;
import io.mangonel.planner.completion.Completion;
import io.mangonel.planner.completion.Completions;
import io.mangonel.planner.completion.Place;
import io.mangonel.planner.completion.Vocabulary;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;

/** What the Tab key offers. */
final class ShellCompleter implements Completer {
  private final Completions completions;

  /**
   * @param directory what relative paths are relative to
   */
  ShellCompleter(Vocabulary vocabulary, Path directory) {
    this.completions = new Completions(vocabulary, directory);
  }

  @Override
  public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
    switch (Place.of(line.line().substring(0, line.cursor()))) {
      case Place.CommandName(String word) -> commands(word, candidates);
      case Place.CommandArgument(String command, String word) ->
          add(arguments(command, word), candidates);
      case Place sql -> add(completions.at(sql, line.line()), candidates);
    }
  }

  private static void commands(String word, List<Candidate> candidates) {
    for (ShellCommand command : ShellCommand.values()) {
      if (command.word().startsWith(word)) {
        candidates.add(
            new Candidate(
                command.word(), command.word(), null, command.description(), null, null, true));
      }
    }
  }

  private List<Completion> arguments(String command, String word) {
    return switch (command) {
      case "\\i", "\\o" -> completions.files(word, "");
      case "\\d" -> completions.at(new Place.Table(false, word), "");
      case "\\format" ->
          Completions.fitting(
              Stream.of(Format.values()).map(Format::name).toList(), word, " ", "formats");
      default -> List.of();
    };
  }

  /** A name with control characters is not offered: the terminal would obey them. */
  private static void add(List<Completion> found, List<Candidate> candidates) {
    for (Completion one : found) {
      if (Printable.line(one.label()).equals(one.label())) {
        candidates.add(
            new Candidate(one.text(), one.label(), one.group(), null, null, null, one.spaced()));
      }
    }
  }
}
