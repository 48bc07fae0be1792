package io.mangonel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mangonel.cli.Programs;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.objectstore.TestBucket;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.iceberg.IcebergWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.iceberg.DataFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tables are read through a real Nessie, with the temporary credentials that it gets from MinIO.
 */
class NessieIcebergTest {
  /** Recent releases do not have their runner as a Maven artifact. */
  private static final String RUNNER = "org.projectnessie.nessie:nessie-quarkus:0.99.0:jar:runner";

  private static final Pattern LISTENING =
      Pattern.compile("Listening on: (http://127\\.0\\.0\\.1:\\d+)");

  private static final String SETTINGS =
      """
      quarkus.http.host=127.0.0.1
      quarkus.http.port=0
      quarkus.management.host=127.0.0.1
      quarkus.management.port=0
      quarkus.otel.sdk.disabled=true
      nessie.catalog.default-warehouse=w
      nessie.catalog.warehouses.w.location=%1$s
      S3.endpoint=%2$s
      S3.sts-endpoint=%2$s
      S3.region=%3$s
      S3.path-style-access=true
      S3.access-key=urn:nessie-secret:quarkus:keys
      S3.client-iam.enabled=true
      S3.client-iam.assume-role=arn:aws:iam::123456789012:role/reader
      keys.name=%4$s
      keys.secret=%5$s
      """
          .replace("S3.", "nessie.catalog.service.s3.default-options.");

  @TempDir Path directory;

  @Test
  @Tag("long")
  void aTableWithDeletesAndChangedColumnsHasItsRows() throws Exception {
    Programs.require("Maven", "command -v mvn");
    Programs.run(
        Programs.CHECKOUT,
        "mvn",
        "-q",
        "-N",
        "dependency:copy",
        "-Dartifact=" + RUNNER,
        "-Dmdep.stripVersion",
        "-DoutputDirectory=" + directory,
        "-Dmaven.repo.local=" + Programs.mavenRepository());
    try (var bucket = new TestBucket()) {
      StoreSettings store = bucket.settings();
      Files.writeString(
          Files.createDirectory(directory.resolve("config")).resolve("application.properties"),
          SETTINGS.formatted(
              bucket.url(""),
              store.endpoint(),
              store.region(),
              TestBucket.KEYS.id(),
              TestBucket.KEYS.secret()));
      Path log = directory.resolve("log");
      // The server ends with its input, and so with this JVM at the latest.
      var builder =
          new ProcessBuilder(
              "sh",
              "-c",
              "\"$0\" -XX:TieredStopAtLevel=1 -Xmx1g -jar nessie*.jar & read -r _; kill -9 $!; wait",
              System.getProperty("java.home") + "/bin/java");
      builder.environment().putAll(TestBucket.ENVIRONMENT);
      Process nessie =
          builder
              .directory(directory.toFile())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      try {
        await()
            .atMost(Duration.ofMinutes(3))
            .failFast(() ->
                assertThat(Files.readString(log))
                    .doesNotContainIgnoringCase("failed to start")
                    .doesNotContain("validation failed"))
            .untilAsserted(() -> assertThat(Files.readString(log)).containsPattern(LISTENING));
        read(
            bucket,
            LISTENING.matcher(Files.readString(log)).results().findFirst().orElseThrow().group(1)
                + "/iceberg");
      } finally {
        nessie.getOutputStream().close();
        nessie.waitFor();
      }
    }
  }

  private void read(TestBucket bucket, String endpoint) throws Exception {
    try (var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"));
        var cluster =
            TestCluster.withStores(
                directory,
                Files.createDirectory(directory.resolve("data")),
                1,
                bucket.settings().withKeys(new StoreSettings.AccessKeys("cluster", "wrong")))) {
      var table =
          new IcebergWriter(
              directory.resolve("t"), bucket.url("t"), IcebergWriter.schema("id long"), 2, duckDb);
      DataFile file = table.append("FROM range(10) t(id)");
      table.delete(
          table.keys(null, "SELECT 4::BIGINT AS id", table.current().schema().columns(), 1));
      table.table().updateSchema().renameColumn("id", "n").commit();
      table.delete(table.positions(file, "SELECT 9"));
      bucket.put("t", directory.resolve("t"));
      String namespaces = endpoint + "/v1/main/namespaces";
      post(namespaces, "{'namespace':['sales']}");
      post(namespaces, "{'namespace':['sales','eu']}");
      post(
          namespaces + "/sales%1Feu/register",
          "{'name':'Orders','metadata-location':'" + table.current().metadataFileLocation() + "'}");
      cluster.execute("ATTACH 'w' AS lake (TYPE iceberg, ENDPOINT '" + endpoint + "', READ_ONLY)");
      assertThat(cluster.rows("SELECT sum(n) FROM lake.sales.eu.orders", Map.of()).values())
          .hasToString("[[32]]");
      assertThat(
              cluster
                  .rows("SELECT schema, name, column_names[1] FROM (SHOW ALL TABLES)", Map.of())
                  .values())
          .hasToString("[[sales.eu, Orders, n]]");
    }
  }

  private static void post(String url, String json) throws Exception {
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var response =
          http.send(
              HttpRequest.newBuilder(URI.create(url))
                  .header("Content-Type", "application/json")
                  .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }
  }
}
