package io.mangonel.cli;

import io.mangonel.cli.settings.Spelling;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Guesses what somebody meant by an argument that a command does not take. */
final class Suggestions {
  /** What other database clients call {@code --url} and {@code -c}. */
  private static final Set<String> ADDRESS_WORDS =
      Set.of("host", "port", "server", "address", "scheduler", "schedulers");

  private static final Set<String> STATEMENT_WORDS = Set.of("e", "q", "execute", "query", "sql");

  private Suggestions() {}

  /** An option or a subcommand of {@code command}. */
  static Optional<String> meant(String argument, CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    if (argument.startsWith("-")) {
      return option(argument.replaceFirst("^-+", "").replaceFirst("(?s)=.*", ""), spec);
    }
    if (!command.getSubcommands().isEmpty()) {
      return Spelling.nearest(argument, command.getSubcommands().keySet());
    }
    if (argument.matches("\\S+:\\d+")) {
      return ifTaken("--url", spec);
    }
    return ifTaken(argument.endsWith(".sql") ? "-f" : "-c", spec);
  }

  private static Optional<String> option(String word, CommandSpec spec) {
    List<String> names =
        spec.options().stream().filter(one -> !one.hidden()).map(OptionSpec::longestName).toList();
    String typed = "--" + word;
    return ifTaken("--url", spec)
        .filter(_ -> ADDRESS_WORDS.contains(word))
        .or(() -> ifTaken("-c", spec).filter(_ -> STATEMENT_WORDS.contains(word)))
        .or(() -> names.stream().filter(name -> name.startsWith(typed)).findFirst())
        .or(() -> Spelling.nearest(typed, names));
  }

  private static Optional<String> ifTaken(String option, CommandSpec spec) {
    return Optional.of(option).filter(spec.optionsMap()::containsKey);
  }
}
