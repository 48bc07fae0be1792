package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mangonel.cli.options.AttachOptions;
import io.mangonel.planner.database.PlanningConnection;
import io.mangonel.planner.iceberg.IcebergWriter;
import io.mangonel.planner.iceberg.TestCatalog;
import io.mangonel.planner.names.Definition;
import io.mangonel.scheduler.query.Answer;
import io.mangonel.web.WebServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Clients find the tables of a catalogue that a scheduler was configured with. */
@SuppressWarnings("try")
class AttachedMetadataTest {
  @TempDir Path directory;

  @Test
  void tablesAreInEveryListAndInCompletion() throws Exception {
    try (var catalog = new TestCatalog();
        var duckDb = new PlanningConnection(DriverManager.getConnection("jdbc:duckdb:"));
        var cluster = new ClientCluster(directory);
        var client = new FlightConnection(cluster.port());
        var web = WebServer.start("127.0.0.1", 0, cluster.queries(), directory, List.of());
        var http = HttpClient.newHttpClient()) {
      catalog.tokens.add("null");
      Path path = directory.resolve("orders");
      catalog.add(
          new IcebergWriter(path, path.toString(), IcebergWriter.schema("amount long"), 2, duckDb),
          "sales",
          "eu",
          "orders");
      String stale = catalog.attach("lake", ", SECRET gone");
      for (Definition configured :
          CommandLine.populateCommand(
                  new AttachOptions(),
                  "--attach=" + stale + ";" + stale + ";" + catalog.attach("lake", ""))
              .checked()) {
        assertThat(cluster.queries().attach(configured)).isInstanceOf(Answer.Ok.class);
      }
      assertThat(client.rows(client.sql.getCatalogs())).containsExactly("lake", "mangonel");
      assertThat(client.rows(client.sql.getSchemas(null, null)))
          .containsExactly("lake|sales", "lake|sales.eu", "mangonel|main");
      assertThat(client.rows(client.sql.getTables("lake", "s%", null, List.of("TABLE"), false)))
          .containsExactly("lake|sales.eu|orders|TABLE");
      try (var stream =
          client.sql.getStream(
              client
                  .sql
                  .getTables(null, null, null, null, true)
                  .getEndpoints()
                  .getFirst()
                  .getTicket())) {
        assertThat(stream.next()).isTrue();
        assertThat((byte[]) stream.getRoot().getVector("table_schema").getObject(0))
            .asString(StandardCharsets.ISO_8859_1)
            .contains("amount", "BIGINT");
      }
      catalog.lists.set(0);
      for (var typed :
          Map.of(
                  "FROM la",
                  "lake.sales.eu.orders",
                  "FROM lake.sales.eu.",
                  "orders",
                  "FROM lake.sales.eu.orders WHERE am",
                  "amount")
              .entrySet()) {
        var request =
            HttpRequest.newBuilder(
                    URI.create("http://127.0.0.1:" + web.port() + "/api/completions"))
                .header("Content-Type", "application/json")
                .POST(
                    HttpRequest.BodyPublishers.ofString(
                        "{\"sql\":\"%s\",\"cursor\":%s}"
                            .formatted(typed.getKey(), typed.getKey().length())));
        assertThat(http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body())
            .contains('"' + typed.getValue() + '"');
      }
      assertThat(catalog.lists).as("of two namespaces, for three keys").hasValueBetween(2, 4);

      catalog.tokens.clear();
      String why = "the tables of lake are not listed";
      assertThatThrownBy(() -> client.rows(client.sql.getTables("LAKE", null, null, null, false)))
          .hasMessageContaining(why);
      assertThat(client.rows(client.sql.getSchemas(null, null))).containsExactly("mangonel|main");
      for (String route : List.of("tables", "columns?schema=lake.sales.eu&table=orders")) {
        var request =
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + web.port() + "/api/" + route));
        assertThat(http.send(request.build(), HttpResponse.BodyHandlers.ofString()).body())
            .contains(why);
      }
      try (var sql = cluster.connect(directory)) {
        for (int asked = 0; asked < 2; asked++) {
          assertThat(SavedFilesTest.run(sql, "FROM pg_catalog.pg_tables").notices())
              .anyMatch(notice -> notice.contains(why));
        }
      }
    }
  }
}
