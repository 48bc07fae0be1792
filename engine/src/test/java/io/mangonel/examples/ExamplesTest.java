package io.mangonel.examples;

import static io.mangonel.examples.ExampleSite.BOUND;
import static io.mangonel.examples.ExampleSite.address;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.mangonel.cli.MangonelProcess;
import io.mangonel.cli.Programs;
import io.mangonel.cli.demo.FreePorts;
import io.mangonel.client.MangonelClient;
import io.mangonel.clients.PythonEnvironment;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The notebook, the scripts and the dashboard work with real servers. */
class ExamplesTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir private Path directory;

  @Test
  void theScriptsPassShellcheck() throws Exception {
    Programs.require("shellcheck", "command -v shellcheck");
    Programs.run(Programs.CHECKOUT, "sh", "-c", "shellcheck examples/*/*.sh");
  }

  @Test
  @Tag("long")
  void theNotebookRunsInJupyter() throws Exception {
    Path jupyter = PythonEnvironment.program("jupyter-execute");
    try (var site = new ExampleSite(directory)) {
      Path example = site.example("notebook");
      String url = "MANGONEL_URL=" + address(site.serve("standalone"), "grpc");
      Programs.run(
          example, "env", url, "HOME=" + directory, jupyter.toString(), "--inplace", "trips.ipynb");
      long revenue =
          LongStream.range(0, 1_000_000).map(i -> 5 + i % 37).filter(fare -> fare >= 20).sum();
      assertThat(
              JSON.readTree(example.resolve("trips.ipynb").toFile())
                  .findValues("outputs")
                  .toString())
          .contains("revenue: " + revenue + "\\n", "rows: 1000000\\n", "<th>Lisbon</th>");
    }
  }

  @Test
  @Tag("long")
  void theNightlyJobCanRunAgainAndRefusesBadInput() throws Exception {
    try (var site = new ExampleSite(directory)) {
      Path example = site.example("nightly");
      Path report = example.resolve("reports/2025-03-01.csv");
      String expected = "country,orders,revenue\nNO,2,127.25\nCZ,1,42.50\nPT,2,25.00\n";
      Programs.run(example, "./nightly.sh", "2025-03-01");
      assertThat(report).hasContent(expected);

      String url = "MANGONEL_URL=" + address(site.serve("standalone"), "grpc");
      Path late = example.resolve("incoming/2025-03-01/late.csv");
      Files.writeString(late, "id,country,amount\n5,IT,1.00\n");
      var refused = Programs.attempt(example, "env", url, "./nightly.sh", "2025-03-01");
      assertThat(refused.code()).isOne();
      assertThat(refused.errors()).contains("order 5 appears more than once");
      assertThat(report).hasContent(expected);

      Files.writeString(late, "id,country,amount\n6,IT,\n");
      assertThat(Programs.attempt(example, "env", url, "./nightly.sh", "2025-03-01").errors())
          .contains("an order lacks a value");
      Path empty = Files.createDirectory(example.resolve("incoming/2025-03-03"));
      Files.writeString(empty.resolve("none.csv"), "id,country,amount\n");
      assertThat(Programs.attempt(example, "env", url, "./nightly.sh", "2025-03-03").errors())
          .contains("there are no orders");

      Files.writeString(late, "id,country,amount\n6,IT,1.00\n");
      Programs.run(example, "env", url, "./nightly.sh", "2025-03-01");
      assertThat(report).hasContent(expected + "IT,1,1.00\n");
      assertThat(Programs.attempt(example, "env", url, "./nightly.sh", "2025-03-02").code())
          .isOne();
      assertThat(Programs.attempt(example, "./nightly.sh", "o'clock").code()).isEqualTo(2);
    }
  }

  @Test
  @Tag("long")
  void theClusterAnswersAfterItLostAHost() throws Exception {
    Programs.require("root, iproute2 and etcd", "command -v etcd && unshare --net ip link");
    try (var site = new ExampleSite(directory)) {
      String output = Programs.run(site.example("three-hosts"), "./cluster.sh");
      assertThat(output)
          .containsSubsequence(
              "Host 3 is ready",
              "Host 1 is unplugged",
              "1000," + LongStream.range(0, 5_000_000).sum())
          .contains("10.77.0.2:32010", "10.77.0.3:32010")
          .doesNotContain("10.77.0.1:32010");
      assertThat(Programs.run(directory, "ip", "netns", "list")).doesNotContain("mangonel-example");
    }
  }

  @Test
  void prometheusAnswersEveryQueryOfTheDashboardAndAlerts() throws Exception {
    Programs.require("prometheus", "command -v prometheus");
    try (var site = new ExampleSite(directory)) {
      MangonelProcess scheduler = site.serve("scheduler", "--state=memory");
      MangonelProcess executor = site.serve("executor", "--schedulers", address(scheduler, "grpc"));
      String prometheus = startPrometheus(site, scheduler, executor);
      List<String> queries =
          JSON.readTree(site.example("monitoring/dashboard.json").toFile())
              .findValuesAsText("expr");
      assertThat(queries).hasSizeGreaterThan(10);
      var options = MangonelClient.Options.DEFAULTS.withDirectory(directory);
      try (var client = MangonelClient.connect(address(scheduler, "grpc"), options)) {
        for (String query : queries) {
          await(query)
              .atMost(BOUND)
              .ignoreExceptionsInstanceOf(IOException.class)
              .until(() -> {
                // A percentile has a value only if something happens between two scrapes.
                client.execute("COPY (SELECT 1) TO 'one.csv'").readAll();
                return hasValue(prometheus, query.replace("$__rate_interval", "1m"));
              });
        }
      }
      executor.close();
      for (String name : List.of("MangonelProcessDown", "MangonelHasNoExecutors")) {
        String alert = "ALERTS{alertname='" + name + "'}";
        await(alert).atMost(BOUND).until(() -> hasValue(prometheus, alert));
      }
    }
  }

  /** Uses the example's configuration with this test's ports and shorter intervals. */
  private static String startPrometheus(
      ExampleSite site, MangonelProcess scheduler, MangonelProcess executor) throws IOException {
    Path config = site.example("monitoring/prometheus.yml");
    Files.writeString(
        config,
        Files.readString(config)
            .replace("127.0.0.1:8080", address(scheduler, "http"))
            .replace("127.0.0.1:8081", address(executor, "http"))
            .replace("15s", "1s"));
    String address = "127.0.0.1:" + FreePorts.next();
    site.start(
        List.of(
            "prometheus",
            "--config.file=" + config,
            "--storage.tsdb.path=data",
            "--web.listen-address=" + address));
    return address;
  }

  private static boolean hasValue(String prometheus, String query) throws IOException {
    URI uri =
        URI.create(
            "http://"
                + prometheus
                + "/api/v1/query?query="
                + URLEncoder.encode(query, StandardCharsets.UTF_8));
    try (var answer = uri.toURL().openStream()) {
      JsonNode value = JSON.readTree(answer).at("/data/result/0/value/1");
      return value.isTextual() && !value.asText().equals("NaN");
    }
  }
}
