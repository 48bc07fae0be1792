package io.mangonel.workbench.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.mangonel.cli.demo.Server;
import io.mangonel.cli.options.BuildVersion;
import io.mangonel.client.MangonelClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/**
 * The files in {@code deploy/}, and the example that builds on them. No container runs: a plain
 * directory stands in for the root of the file system, and users and mounts are only read.
 */
class DeployTest {
  private static final Path DEPLOY = Path.of("").toAbsolutePath().resolveSibling("deploy");
  private static final Duration BOUND = Duration.ofMinutes(2);

  @TempDir private Path root;
  private final Map<String, String> buildArguments = new HashMap<>();
  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  private static void need(boolean present, String what) {
    assumeTrue(present || "all".equals(System.getProperty("mangonel.require")), "needs " + what);
    assertThat(present).as("needs " + what).isTrue();
  }

  /** Moves the absolute paths of a command below {@link #root}. */
  private String rooted(String command) {
    return command.replaceAll("(?<=[ =:,])/", Matcher.quoteReplacement(root + "/"));
  }

  private Process start(String script, Path output) throws IOException {
    var builder =
        new ProcessBuilder("sh", "-c", script)
            .directory(root.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().putAll(buildArguments);
    builder.environment().put("PATH", root.resolve("usr/local/bin") + ":" + System.getenv("PATH"));
    builder.environment().put("MANGONEL_JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("MANGONEL_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    builder.environment().put("MANGONEL_CONFIG", "none");
    processes.add(builder.start());
    return processes.getLast();
  }

  private String run(String script) throws Exception {
    Path output = root.resolve("command.txt");
    Process process = start(script, output);
    assertThat(process.waitFor(BOUND)).as(script).isTrue();
    assertThat(process.exitValue()).as(script + ": " + Files.readString(output)).isZero();
    return Files.readString(output);
  }

  @ParameterizedTest
  @ValueSource(strings = {"mangonel-scheduler.service", "mangonel-executor@.service"})
  void aUnitIsValidWaitsForItsDataAndMayWriteThere(String name) throws Exception {
    String unit = Files.readString(DEPLOY.resolve("systemd").resolve(name));
    assertThat(unit.lines())
        .contains(
            "RequiresMountsFor=/data",
            "ReadWritePaths=-/data",
            "StartLimitIntervalSec=0",
            "Restart=on-failure")
        .noneMatch(line -> line.startsWith("RestartPreventExitStatus"));
    need(!run("command -v systemd-analyze || true").isEmpty(), "systemd-analyze");
    String launcher = Matcher.quoteReplacement(DEPLOY.resolveSibling("mangonel").toString());
    String instance = name.replace("@", "@32011");
    Files.writeString(root.resolve(instance), unit.replaceFirst("(?<=ExecStart=)\\S+", launcher));
    // A misspelled or misplaced key is only a warning, which names the unit.
    assertThat(run("systemd-analyze verify --man=no ./" + instance)).doesNotContain("mangonel-");
  }

  private static List<String> dockerfile() throws IOException {
    return Files.readString(DEPLOY.resolve("Dockerfile")).replace("\\\n", "").lines().toList();
  }

  private static JsonNode services(Path folder) throws IOException {
    Object file = new Yaml().load(Files.readString(folder.resolve("compose.yaml")));
    JsonNode tree = new JsonMapper().valueToTree(file);
    return tree.path("services");
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }

  @Test
  void theDockerfileNamesTheVersionOfTheBuild() throws IOException {
    assertThat(dockerfile()).contains("ARG VERSION=" + BuildVersion.read().version());
  }

  @Test
  void allServicesShareDataDirectoriesThatTheyMayWriteTo() throws IOException {
    assertThat(services(DEPLOY))
        .hasSize(3)
        .allSatisfy(service -> {
          assertThat(texts(service.path("command"))).contains("--data-dirs=/data,/output");
          assertThat(texts(service.path("volumes"))).contains("./data:/data", "output:/output");
        });
    // A new volume gets the owner that its directory has in the image.
    assertThat(dockerfile())
        .anyMatch(line -> line.matches(".*chown mangonel:mangonel .* /data /output"));
  }

  private void buildImage() throws Exception {
    Files.createDirectories(root.resolve("usr/local/bin"));
    for (String line : dockerfile()) {
      String[] words = rooted(line).split("[ =]", 3);
      switch (words[0]) {
        case "ARG" -> buildArguments.put(words[1], words[2]);
        case "ENV" -> {
          for (String pair : rooted(line).substring("ENV ".length()).split(" ", -1)) {
            String[] parts = pair.split("=", 2);
            buildArguments.put(parts[0], parts[1]);
          }
        }
        case "ADD" ->
            run("for a in %s; do tar xzf $a -C %s || exit; done".formatted(words[1], words[2]));
        case "RUN" -> {
          for (String step : rooted(line).substring("RUN".length()).split("&&", -1)) {
            if (!step.matches(" *(groupadd|useradd|chown) .*")) {
              run(step);
            }
          }
        }
        default -> {}
      }
    }
  }

  /** Runs a service's command on loopback and free ports, and returns its ready line. */
  private String startService(Path folder, String name, String scheduler) throws IOException {
    String arguments =
        String.join(" ", texts(services(folder).path(name).path("command")))
            .replaceAll(" --(bind|port|http-port|dir)=\\S+", "")
            .replace("--pg-port=5432", "--pg-port=0")
            .replace("scheduler:32010", scheduler);
    Path output = root.resolve(name + ".txt");
    start("exec mangonel " + rooted(arguments) + " --port=0 --http-port=0 --dir=" + name, output);
    await()
        .atMost(BOUND)
        .untilAsserted(() -> assertThat(output).content().containsPattern("\nready .*\n"));
    return Files.readString(output).replaceAll("(?s).*\n(ready [^\n]*).*", "$1");
  }

  private void provideArchive() throws IOException {
    Optional<Path> archive = DistributionTest.archive();
    need(archive.isPresent(), "the archive that 'mvn package' makes");
    Path target = Files.createDirectories(root.resolve("engine/target"));
    Files.createSymbolicLink(
        target.resolve(archive.orElseThrow().getFileName()), archive.orElseThrow());
  }

  @Test
  @Tag("long")
  void theMetabaseExampleServesItsViewToMetabasesDriver() throws Exception {
    Path example = DEPLOY.resolveSibling("examples/metabase");
    JsonNode service = services(example).path("mangonel");
    Path context = example.resolve(service.at("/build/context").asText()).normalize();
    assertThat(context).isEqualTo(DEPLOY.getParent());
    assertThat(context.resolve(service.at("/build/dockerfile").asText())).isRegularFile();
    assertThat(texts(service.path("command")))
        .contains("--bind=0.0.0.0", "--insecure", "--pg-port=5432");
    provideArchive();
    buildImage();
    run("cd data && mangonel sql <'" + example.resolveSibling("dbt/sample.sql") + "'");

    String ready = startService(example, "mangonel", "");
    URI postgres = URI.create(Server.part(ready, "postgres="));
    String view =
        Files.readString(example.resolve("README.md"))
            .replaceAll("(?s).*\"(CREATE VIEW .*?)\".*", "$1");
    try (Connection connection = DriverManager.getConnection("jdbc:" + postgres, "any", "");
        Statement statement = connection.createStatement()) {
      statement.execute(view);
      assertThat(connection.getMetaData().getColumns(null, "main", "purchases", "amount").next())
          .isTrue();
      ResultSet sum = statement.executeQuery("SELECT sum(amount) FROM \"main\".\"purchases\"");
      assertThat(sum.next()).isTrue();
      assertThat(sum.getString(1)).isEqualTo("85500.00");
    }
    Files.writeString(
        root.resolve("probe"),
        texts(service.at("/healthcheck/test"))
            .getLast()
            .replace("$$", "$")
            .replace("8080", "" + URI.create(Server.part(ready, "http=")).getPort()));
    await().atMost(BOUND).untilAsserted(() -> run("bash probe"));

    assertThat(
            run(
                "mangonel scheduler --port=0 --http-port=0 --state=memory --dir=second"
                    + " --data-dirs=data --pg-port="
                    + postgres.getPort()
                    + "; echo exit $?"))
        .contains("on port " + postgres.getPort(), "choose another with --pg-port")
        .endsWith("exit 1\n");
  }

  @Test
  void theImageHasOneVersionAndItsServicesCopy() throws Exception {
    provideArchive();
    run("mkdir mangonel-0.0.1 && tar czf engine/target/mangonel-0.0.1.tar.gz mangonel-0.0.1");
    run(
        "cd engine/target && cp mangonel-0.0.1.tar.gz mangonel-%s-linux-x86_64.tar.gz"
            .formatted(BuildVersion.read().version()));
    buildImage();
    assertThat(run("ls opt/mangonel").lines())
        .containsExactly("mangonel-" + BuildVersion.read().version());

    String scheduler = startService(DEPLOY, "scheduler", "").replaceAll(".*grpc://(\\S+) .*", "$1");
    startService(DEPLOY, "executor-1", scheduler);
    try (MangonelClient client = MangonelClient.connect(scheduler)) {
      for (String directory : List.of("data", "output")) {
        Path file = root.resolve(directory).resolve("answer.csv");
        client.execute("COPY (SELECT 42 AS answer) TO '" + file + "'").readAll();
        assertThat(file).hasContent("answer\n42\n");
      }
    }
  }
}
