package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mangonel.cli.demo.LocalEtcd;
import io.mangonel.house.GeneratedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's table of metrics is what running servers export. */
class MetricsPageTest {
  private static final Pattern METRIC =
      Pattern.compile("# HELP (mangonel_\\w+) (.*)\n# TYPE \\w+ (\\w+)\n\\w+(?:\\{(\\w+)=)?");

  @TempDir Path directory;

  @Test
  void hasEveryMetric() throws IOException {
    assumeTrue(
        LocalEtcd.executable().isPresent()
            || System.getProperty("mangonel.require", "").equals("all"),
        "no etcd on the PATH");
    try (var etcd =
            LocalEtcd.start(
                LocalEtcd.executable().orElseThrow(),
                Files.createDirectory(directory.resolve("etcd")));
        var cluster = new TestCluster(directory, directory, "etcd:" + etcd.endpoint(), 0)) {
      var executor = cluster.addExecutor("only");
      // A metric with labels is exported once it has a value.
      cluster.submit("SELECT error('for the metric of failures') FROM range(1)", Map.of());
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(cluster.queries().metrics())
                  .contains("mangonel_task_failures_total{", "mangonel_store_bytes{"));
      GeneratedTable.check(
          "monitoring.md",
          List.of("metric", "meaning"),
          Stream.concat(
                  rows(cluster.queries().metrics(), ""), rows(executor.metrics(), "Executor: "))
              .toList());
    }
  }

  private static Stream<List<String>> rows(String exported, String server) {
    return METRIC
        .matcher(exported)
        .results()
        .map(metric -> {
          boolean histogram = metric.group(3).equals("histogram");
          String label = histogram || metric.group(4) == null ? "" : "{" + metric.group(4) + "}";
          return List.of(
              "`" + metric.group(1) + label + "`",
              server + metric.group(2) + (histogram ? " (histogram)" : ""));
        });
  }
}
