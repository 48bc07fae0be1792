package io.mangonel.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.apache.arrow.flight.CallOption;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** DuckDB's views of the catalogue show the user's definitions, however they are named. */
@SuppressWarnings({"NullAway.Init", "try"}) // Fields are set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CatalogNamesTest {
  @TempDir static Path directory;

  private ClientCluster cluster;
  private FlightConnection client;

  @BeforeAll
  void start() throws Exception {
    cluster = new ClientCluster(directory);
    client = new FlightConnection(cluster.port());
  }

  @AfterAll
  void stop() throws Exception {
    client.close();
    cluster.close();
  }

  @Test
  void everyViewOfDuckDbIsKnownWithoutItsSchema() throws Exception {
    List<String> views =
        client.run(
            "SELECT DISTINCT view_name FROM duckdb_views() WHERE internal"
                + " AND schema_name <> 'information_schema' AND view_name <> 'duckdb_logs'");
    assertThat(views).contains("pg_class", "sqlite_master");
    for (String view : views) {
      assertThatThrownBy(() -> client.run("CREATE VIEW over_it AS FROM " + view), "%s", view)
          .hasMessageContaining("can read the catalogue");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT relname FROM pg_class",
        "SELECT relname FROM system.\"PG_CLASS\"",
        "SELECT viewname FROM pg_views",
        "SELECT relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace",
        "SELECT relname FROM query_table('pg_class')",
        "SELECT table_name FROM query_table('information_schema.tables')",
        "FROM query('SELECT relname FROM pg_class')",
        "SELECT name FROM main.sqlite_master",
        "SELECT view_name FROM system.main.duckdb_views"
      })
  void theViewsOfUsersAreSeen(String query) throws Exception {
    client.run("CREATE OR REPLACE VIEW mine AS SELECT 1");
    assertThat(client.run(query)).contains("mine");
  }

  @Test
  void pgCatalogIsThatOfPostgres() throws Exception {
    client.run("CREATE VIEW typed AS SELECT 1 AS a");
    assertThat(
            client.run(
                "SELECT atttypid, pg_catalog.format_type(atttypid, atttypmod), rolname FROM"
                    + " pg_attribute, pg_roles WHERE attrelid = 'typed'::pg_catalog.regclass"))
        .containsExactly("23|integer|anonymous");
    assertThat(
            client.run(
                "SELECT data_type FROM information_schema.columns WHERE table_name = 'typed'"))
        .containsExactly("INTEGER");
  }

  @Test
  void aQualifiedNameWorksAfterEveryKeyword() throws Exception {
    CallOption token = client.logIn();
    client.run("CREATE VIEW lasting AS SELECT 1 AS a", token);
    client.run("CREATE TEMP VIEW own AS SELECT 1 AS a", token);
    for (String keyword : List.of("DESCRIBE ", "SUMMARIZE ", "TABLE ", "FROM ")) {
      for (String name :
          List.of(
              "mangonel.main.lasting",
              "mangonel.lasting",
              "main.own",
              "temp.own",
              "temp.main.own")) {
        assertThat(client.run(keyword + name, token)).isEqualTo(client.run(keyword + "lasting"));
      }
    }
    assertThat(client.run("TABLE mangonel.lasting UNION ALL FROM mangonel.lasting")).hasSize(2);
  }

  @Test
  void theNamesOfUsersHideThoseOfTheCatalogue() throws Exception {
    CallOption token = client.logIn();
    client.run("COPY (SELECT 7 AS pg_type) TO 'seven.csv'");
    client.run("CREATE TEMP VIEW pg_class AS FROM 'seven.csv'", token);
    client.run("CREATE TEMP MACRO pg_am(x) AS x", token);
    assertThat(client.run("SELECT pg_am(pg_type) FROM pg_class", token)).containsExactly("7");
    assertThat(client.run("WITH pg_views AS (FROM 'seven.csv') FROM pg_views"))
        .containsExactly("7");
    assertThat(client.run("PIVOT 'seven.csv' ON pg_type")).containsExactly("1");
  }
}
