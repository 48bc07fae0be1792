package io.mangonel.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.mangonel.cli.demo.FreePorts;
import io.mangonel.cli.settings.Settings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Flags, environment and configuration file, and {@code config show}. */
class SettingsTest {
  private static final Set<String> WITHOUT_DEFAULT =
      Set.of(
          "attach",
          "pg-port",
          "audit-log",
          "oidc-admin-group",
          "oidc-audience",
          "oidc-issuer",
          "oidc-jwks",
          "secret-key-file",
          "tls-ca",
          "tls-cert",
          "tls-key",
          "state",
          "schedulers",
          "data-dirs",
          "http-port",
          "time-zone",
          "exchange",
          "s3-endpoint",
          "s3-region",
          "s3-path-style",
          "s3-ca",
          "etcd-user",
          "etcd-password-file",
          "etcd-ca",
          "etcd-cert",
          "etcd-key");

  @TempDir Path directory;
  private final Map<String, String> environment = new TreeMap<>();
  private Path file = Path.of("");

  private record Outcome(int exitCode, String out, String err) {}

  @BeforeEach
  void lookHereOnly() throws IOException {
    environment.put("XDG_CONFIG_HOME", directory.toString());
    file = Files.createDirectory(directory.resolve("mangonel")).resolve("mangonel.properties");
    Files.writeString(file, "");
  }

  private Outcome run(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exitCode =
        Main.execute(
            Main.commandLine(arguments).setOut(new PrintWriter(out)).setErr(new PrintWriter(err)),
            environment,
            arguments);
    return new Outcome(exitCode, out.toString(), err.toString());
  }

  private Map<String, JsonNode> shown(String... command) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("config", "show", "--format", "json"));
    arguments.addAll(List.of(command));
    Outcome outcome = run(arguments.toArray(String[]::new));
    assertThat(outcome.err()).isEmpty();
    assertThat(outcome.exitCode()).isZero();
    Map<String, JsonNode> rows = new TreeMap<>();
    for (JsonNode row : new JsonMapper().readTree(outcome.out())) {
      rows.put(row.path("setting").asText(), row);
    }
    return rows;
  }

  private static String value(JsonNode row) {
    return row.path("value").asText() + " by " + row.path("origin").asText();
  }

  private static JsonNode one(Map<String, JsonNode> all, String name) {
    assertThat(all).containsKey(name);
    return all.getOrDefault(name, MissingNode.getInstance());
  }

  @Test
  void theFlagWinsThenTheEnvironmentThenTheCommandsKeyThenTheGeneralOne() throws IOException {
    Files.writeString(
        file,
        """
        # a comment that ends like a line that goes on \\
        port = 1
        http-port: 2
        scheduler.http-port=3

        bind = \\
          127.0.0.2
        retention = 1h
        """);
    environment.put("MANGONEL_RETENTION", "2h");
    environment.put("MANGONEL_PORT", "4");
    Map<String, JsonNode> rows = shown("scheduler", "--port", "5");
    assertThat(value(one(rows, "port"))).isEqualTo("5 by flag");
    assertThat(value(one(rows, "http-port"))).isEqualTo("3 by " + file + ":4");
    assertThat(value(one(rows, "bind"))).isEqualTo("127.0.0.2 by " + file + ":6");
    assertThat(value(one(rows, "retention"))).isEqualTo("2h by MANGONEL_RETENTION");
    assertThat(value(one(rows, "log-format"))).isEqualTo("text by default");
    assertThat(one(rows, "port").path("default").asText()).isEqualTo("32010");
    assertThat(value(one(shown("standalone"), "http-port"))).isEqualTo("2 by " + file + ":3");
  }

  @Test
  void everySettingOfTheServersHasAValueOrIsOneThatMustBeGiven() throws IOException {
    for (String server : List.of("scheduler", "executor", "standalone")) {
      shown(server)
          .forEach((name, row) -> {
            if (!WITHOUT_DEFAULT.contains(name)) {
              assertThat(row.path("default").asText()).as(server + " " + name).isNotEmpty();
            }
          });
    }
    Map<String, JsonNode> all = shown();
    assertThat(one(all, "executor.agent.outbox-max").path("origin").asText()).isEqualTo("fixed");
    assertThat(one(all, "executor.spill-bytes-max").path("unit").asText()).isEqualTo("bytes");
    assertThat(one(all, "scheduler.core.jobs-max").path("value").asInt()).isPositive();
    assertThat(one(all, "retention").path("commands").toString()).contains("scheduler");
    assertThat(all).doesNotContainKeys("help", "version", "config");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          prot = 1            | there is no setting 'prot', did you mean 'port'?
          scheduler.prot = 1  | there is no setting 'scheduler.prot', did you mean 'scheduler.port'?
          zzzzzzzz = 1        | there is no setting 'zzzzzzzz'; 'mangonel config show' lists them
          port =              | 'port' has no value
          port = \\u12        | Malformed \\uxxxx encoding.
          """)
  void aLineThatSaysNothingIsNamed(String line, String message) throws IOException {
    Files.writeString(file, "bind = 127.0.0.1\n" + line.strip() + "\n");
    Outcome outcome = run("jobs", "list");
    assertThat(outcome.err()).startsWith("error: " + file + ":2: " + message.strip());
    assertThat(outcome.exitCode()).isEqualTo(2);
    assertThat(outcome.out()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          port = many         | --port
          port = 70000        | --port must be from 0 to 65535, it is 70000
          retention = soon    | --retention must be a time
          log-format = xml    | --log-format
          insecure = perhaps  | --insecure
          """)
  void aWrongValueIsNamedWithItsPlace(String line, String message) throws IOException {
    Files.writeString(file, "\n" + line.strip() + "\n");
    isRefused(run("scheduler", "--state", "memory"), message);
    isRefused(run("config", "show", "scheduler"), message);
    Outcome all = run("config", "show");
    isRefused(all, message);
    assertThat(all.err().lines()).hasSize(1);
    assertThat(all.out()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          slots = 0           | --slots must be at least 1, it is 0
          threads = -1        | --threads must be at least 1, it is -1
          executors = 65      | --executors must be from 1 to 64, it is 65
          memory = 1KB        | --memory must be at least 64MiB
          memory = much       | --memory must be a size like
          retry-ms = -1       | --retry-ms must be at least 0, it is -1
          timeout = 0s        | --timeout must be a time
          sql.format = xml    | --format must be one of
          mode = shove        | --mode must be one of push, pull, it is 'shove'
          parts = few         | --parts must be a whole number, it is 'few'
          """)
  void configShowNamesAValueThatNoCommandWouldTake(String line, String message) throws IOException {
    Files.writeString(file, "\n" + line.strip() + "\n");
    isRefused(run("config", "show"), message);
  }

  @Test
  void aWrittenSwitchIsOnAlthoughItIsConfiguredToo() {
    List<String> tried = new ArrayList<>();
    for (List<String> command : commands(Main.commandLine(), List.of())) {
      for (OptionSpec option : spec(Main.commandLine(command.getFirst()), command).options()) {
        if (option.typeInfo().isBoolean() && !option.usageHelp() && !option.versionHelp()) {
          String name = option.longestName();
          List<String> arguments = Stream.concat(command.stream(), Stream.of(name)).toList();
          CommandLine line = Main.commandLine(command.getFirst());
          Main.use(
              new Settings(Map.of(Settings.variable(name), "true"), Optional.empty(), arguments),
              line);
          spec(line, command).parser().collectErrors(true);
          line.parseArgs(arguments.toArray(String[]::new));
          assertThat(spec(line, command).findOption(name).<Boolean>getValue())
              .as("%s", arguments)
              .isTrue();
          tried.add(name);
        }
      }
    }
    assertThat(tried).contains("--insecure", "--revoke", "--s3-path-style");
  }

  private static List<List<String>> commands(CommandLine line, List<String> path) {
    List<List<String>> all = new ArrayList<>();
    line.getSubcommands()
        .forEach((name, below) -> {
          List<String> longer = Stream.concat(path.stream(), Stream.of(name)).toList();
          all.add(longer);
          all.addAll(commands(below, longer));
        });
    return all;
  }

  private static CommandSpec spec(CommandLine root, List<String> command) {
    CommandLine line = root;
    for (String name : command) {
      line = Objects.requireNonNull(line.getSubcommands().get(name));
    }
    return line.getCommandSpec();
  }

  @Test
  void aWrittenStoreIsMeantInPlaceOfAConfiguredScheduler() {
    environment.put("MANGONEL_URL", "127.0.0.1:" + FreePorts.next());
    String state = "rocksdb:" + directory.resolve("state");
    assertThat(run("users", "list", "--state", state).exitCode()).isZero();
    assertThat(run("users", "rotate-keys", "--state", state).err())
        .contains("neither users nor keys");
    assertThat(run("users", "add", "ada", "--no-password", "--state", state).out()).contains(state);
  }

  @Test
  void wordsFromAFileCountAsWritten() throws IOException {
    environment.put("MANGONEL_URL", "127.0.0.1:" + FreePorts.next());
    Path words =
        Files.writeString(directory.resolve("words"), "--state rocksdb:" + directory + "/state");
    assertThat(run("users", "list", "@" + words).exitCode()).isZero();

    Path other = Files.writeString(directory.resolve("other.properties"), "slotz = 1");
    Files.writeString(words, "--config " + other);
    assertThat(run("config", "show", "@" + words).err()).contains("no setting 'slotz'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          user = ada         | --tls-cert=mine --tls-key=key | --tls-cert mine cannot be read
          token-file = other | --tls-cert=mine --tls-key=key | --tls-cert mine cannot be read
          user = ada         | --token-file=mine             | --token-file mine cannot be read
          password-file = pw | --token-file=mine             | --token-file mine cannot be read
          token-file = other | --user=ada --password-file=pw | --password-file pw
          password-file = pw | --user=ada                    | --password-file pw
          """)
  void aWrittenLoginIsMeantInPlaceOfAConfiguredOne(
      String configured, String written, String message) throws IOException {
    Files.writeString(file, configured);
    String command = "jobs list --url=127.0.0.1:" + FreePorts.next() + " " + written;
    assertThat(run(command.split(" ", -1)).err()).contains(message);
  }

  @Test
  void anEmptyEntryIsNotTheCurrentDirectory() {
    assertThat(run("sql", "--data-dirs", "," + directory, "-c", "SELECT 1").err())
        .contains("an empty entry");
  }

  private void isRefused(Outcome outcome, String message) {
    String option = message.split(" ", 2)[0].strip();
    assertThat(outcome.err())
        .contains(message.strip())
        .contains("(" + option + " is set by " + file + ":2)");
    assertThat(outcome.exitCode()).isEqualTo(2);
  }

  @Test
  void aWrongVariableIsNamedAndAWrongFlagIsNotBlamedOnOthers() throws IOException {
    environment.put("MANGONEL_PORT", "70000");
    assertThat(run("scheduler", "--state", "memory").err()).contains("set by MANGONEL_PORT)");
    assertThat(run("scheduler", "--state", "memory", "--port", "-1").err())
        .startsWith("error: --port must be from 0 to 65535, it is -1\n");
    assertThat(run("config", "show", "scheduler", "--port", "x").err()).contains("--port");
  }

  @Test
  void configShowTakesWhatServersTakeAndHasTheirPaths() throws IOException {
    environment.put("MANGONEL_LOG_LEVEL", "DEBUG");
    assertThat(value(one(shown("standalone", "--dir", "/srv/m"), "state")))
        .isEqualTo("rocksdb:/srv/m/state by default");
    environment.put("MANGONEL_DIR", "/srv/n");
    Map<String, JsonNode> executor = shown("executor", "--port", "32011");
    assertThat(value(one(executor, "work-dir"))).isEqualTo("/srv/n/work/executor-32011 by default");
    assertThat(value(one(executor, "log-dir"))).isEqualTo("/srv/n/logs by default");
  }

  @Test
  void aKeyTwiceAndAFileThatIsNotThereAreRefused() throws IOException {
    Files.writeString(file, "port = 1\nport = 2\n");
    assertThat(run("jobs", "list").err())
        .isEqualTo("error: " + file + ":2: 'port' is already set in line 1\n");
    String missing = directory.resolve("missing").toString();
    assertThat(run("jobs", "list", "--config", missing).err())
        .isEqualTo("error: there is no configuration file " + missing + "\n");
    // The broken one does not count when another is named, or none.
    Path other = Files.writeString(directory.resolve("other"), "port = 7\n");
    assertThat(value(one(shown("scheduler", "--config=" + other), "port")))
        .isEqualTo("7 by " + other + ":1");
    assertThat(value(one(shown("scheduler", "--config", "none"), "port")))
        .isEqualTo("32010 by default");
    environment.put("MANGONEL_CONFIG", other.toString());
    assertThat(value(one(shown("scheduler"), "port"))).isEqualTo("7 by " + other + ":1");
  }

  @Test
  void theFileGivesWhatIsRequiredAndPasswordsAreHidden() throws IOException {
    Files.writeString(file, "state = etcd:http://user:s3cret@host:2379\n");
    Outcome outcome = run("config", "show", "scheduler");
    assertThat(outcome.out())
        .contains("etcd:http://(hidden)@host:2379")
        .doesNotContain("s3cret")
        .contains("ORIGIN");
    assertThat(run("scheduler").err())
        .startsWith("error: --state: an endpoint of etcd names no user")
        .doesNotContain("s3cret")
        .contains(file + ":1");
  }
}
