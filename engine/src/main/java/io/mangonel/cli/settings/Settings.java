package io.mangonel.cli.settings;

import io.mangonel.cli.options.CommandFailure;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Values of options that the command line does not give: the environment first ({@code --http-port}
 * is {@code MANGONEL_HTTP_PORT}), then the file, for the command before for all.
 */
public final class Settings implements IDefaultValueProvider {
  /** The options of {@code doctor} that stand for those of servers, with the servers' commands. */
  private static final Map<String, List<String>> CHECKED =
      Map.of(
          "doctor.memory", List.of("executor"),
          "doctor.bind", List.of("scheduler"),
          "doctor.port", List.of("scheduler"),
          "doctor.http-port", List.of("scheduler"),
          "doctor.pg-port", List.of("scheduler"),
          "doctor.state", List.of("scheduler"),
          "doctor.data-dirs", List.of("executor", "scheduler"));

  private final Map<String, String> environment;
  private final @Nullable ConfigFile file;

  private final List<String> arguments;

  public Settings(Map<String, String> environment, Optional<ConfigFile> file) {
    this(environment, file, List.of());
  }

  /**
   * @param arguments of the command line, which has precedence
   */
  public Settings(
      Map<String, String> environment, Optional<ConfigFile> file, List<String> arguments) {
    this.arguments = arguments;
    this.environment = environment;
    this.file = file.orElse(null);
  }

  public static String variable(String option) {
    return "MANGONEL_" + name(option).replace('-', '_').toUpperCase(Locale.ROOT);
  }

  private static String name(String option) {
    return option.replaceFirst("^-+", "");
  }

  /** A written switch becomes the opposite of its default, so it gets none. */
  @Override
  public @Nullable String defaultValue(ArgSpec argument) {
    return argument instanceof OptionSpec option
            && !(option.typeInfo().isBoolean() && isWritten(option.longestName()))
        ? find(option).map(Setting::value).orElse(null)
        : null;
  }

  /**
   * A written store is meant in place of a configured scheduler, and a written way to log in in
   * place of a configured one.
   */
  private boolean isOverruled(OptionSpec option) {
    CommandSpec command = option.command();
    return switch (option.longestName()) {
      case "--url" ->
          command.findOption("--state") != null
              && path(command).startsWith("users.")
              && (isWritten("--state") || isWritten("--dir"));
      case "--user", "--password-file" ->
          !isWritten("--user")
              && !isWritten("--password-file")
              && (isWritten("--token-file") || isWritten("--tls-cert"));
      case "--token-file" -> isWritten("--user") || isWritten("--tls-cert");
      default -> false;
    };
  }

  /** Returns whether the command line itself has an option. */
  public boolean isWritten(String option) {
    return arguments.stream()
        .anyMatch(word -> word.equals(option) || word.startsWith(option + "="));
  }

  /** What the environment or the file says of {@code option}. */
  public Optional<Setting> find(OptionSpec option) {
    if (!isSettable(option) || isOverruled(option)) {
      return Optional.empty();
    }
    String variable = variable(option.longestName());
    String value = environment.getOrDefault(variable, "");
    if (!value.isEmpty()) {
      return Optional.of(new Setting(value, variable));
    }
    if (file == null) {
      return Optional.empty();
    }
    String name = name(option.longestName());
    return file.entry(path(option.command()) + name)
        .or(() -> ofServer(option, file))
        .or(() -> file.entry(name))
        .map(entry -> new Setting(entry.value(), file.path() + ":" + entry.line()));
  }

  private static Optional<ConfigFile.Entry> ofServer(OptionSpec option, ConfigFile file) {
    String name = name(option.longestName());
    return CHECKED.getOrDefault(path(option.command()) + name, List.of()).stream()
        .flatMap(server -> file.entry(server + "." + name).stream())
        .findFirst();
  }

  /** Options that ask for help, and the one that names the file, are only for the command line. */
  static boolean isSettable(OptionSpec option) {
    return !option.usageHelp()
        && !option.versionHelp()
        && !option.longestName().equals(ConfigFile.OPTION);
  }

  /** {@code jobs.list.} for {@code mangonel jobs list}. */
  private static String path(CommandSpec command) {
    String qualified = command.qualifiedName(".");
    int root = qualified.indexOf('.');
    return root < 0 ? "" : qualified.substring(root + 1) + ".";
  }

  /**
   * Refuses a file with a key that no command has.
   *
   * @param asked the commands that were read already
   * @param all every command; they are only read when a key is not of {@code asked}
   */
  public void check(CommandSpec asked, Supplier<CommandSpec> all) {
    if (file == null) {
      return;
    }
    List<String> known = keys(asked).toList();
    List<ConfigFile.Entry> others =
        file.entries().stream().filter(entry -> !known.contains(entry.key())).toList();
    if (others.isEmpty()) {
      return;
    }
    List<String> every = keys(all.get()).distinct().toList();
    for (ConfigFile.Entry entry : others) {
      if (!every.contains(entry.key())) {
        throw CommandFailure.usage(
            file.path()
                + ":"
                + entry.line()
                + ": there is no setting '"
                + entry.key()
                + "'"
                + nearest(entry.key(), every)
                + "; 'mangonel config show' lists them");
      }
    }
  }

  private static Stream<String> keys(CommandSpec command) {
    Stream<String> own =
        command.options().stream()
            .filter(Settings::isSettable)
            .map(option -> name(option.longestName()))
            .flatMap(name -> Stream.of(name, path(command) + name));
    return Stream.concat(
        own, command.subcommands().values().stream().flatMap(sub -> keys(sub.getCommandSpec())));
  }

  private static String nearest(String key, Collection<String> known) {
    return Spelling.nearest(key, known).map(name -> ", did you mean '" + name + "'?").orElse("");
  }

  /**
   * The message of an error, and where the options it names got their values, unless that was the
   * command line.
   */
  public String explain(String message, CommandSpec command, Collection<OptionSpec> given) {
    StringBuilder text = new StringBuilder(message);
    for (OptionSpec option : command.options()) {
      String named = Pattern.quote(option.longestName()) + "(?![\\w-])";
      if (given.contains(option) || !Pattern.compile(named).matcher(message).find()) {
        continue;
      }
      find(option)
          .ifPresent(setting ->
              text.append(" (")
                  .append(option.longestName())
                  .append(" is set by ")
                  .append(setting.origin())
                  .append(')'));
    }
    return text.toString();
  }
}
