package io.mangonel.cluster;

import static io.mangonel.cluster.GuardedCluster.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.objectstore.StoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A name means the same to a definition, a drop, a variable and a listing as to a query. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MeantNamesTest {
  @TempDir static Path directory;
  private GuardedCluster cluster;

  @BeforeAll
  void start() throws IOException {
    cluster = new GuardedCluster(directory, StoreSettings.NONE);
    cluster.admin("CREATE SCHEMA sales");
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void aViewIsCheckedInItsOwnSchema() {
    cluster.admin(
        "CREATE VIEW sales.orders AS SELECT 7 AS n",
        "CREATE VIEW sales.big AS SELECT n FROM orders");
    assertThat(cluster.run(ADMIN, "FROM sales.big")).isEqualTo("7");
  }

  @Test
  void theNearestMacroOfEitherKindIsDropped() {
    cluster.admin(
        "CREATE MACRO top(x) AS x + 1",
        "CREATE MACRO sales.top(x) AS TABLE SELECT x",
        "CREATE TEMP MACRO top(x) AS TABLE SELECT -x",
        "USE sales",
        "DROP MACRO top");
    assertThat(cluster.run(ADMIN, "FROM top(1)")).isEqualTo("1");
    cluster.admin("DROP MACRO top", "USE main");
    assertThat(cluster.run(ADMIN, "SELECT top(1)")).isEqualTo("2");
  }

  @Test
  void theDependentsOfTheTypeThatChangesAreChecked() {
    cluster.admin(
        "CREATE TYPE mood AS ENUM ('sad')",
        "CREATE TYPE moods AS mood[]",
        "USE sales",
        "CREATE OR REPLACE TYPE mood AS ENUM ('glad')",
        "USE main",
        "CREATE OR REPLACE TEMP TYPE mood AS ENUM ('calm')");
    assertThat(cluster.run(ADMIN, "DROP TYPE main.mood")).contains("drop them first: moods");
  }

  @Test
  void aVariableKnowsItsUser() {
    cluster.admin("CREATE USER ann", "CREATE ROLE seller", "GRANT seller TO ann");
    assertThat(cluster.run("ann", "SET VARIABLE me = current_user")).isEmpty();
    assertThat(cluster.run("ann", "SET VARIABLE sells = has_role('seller')")).isEmpty();
    assertThat(cluster.run("ann", "SELECT getvariable('me'), getvariable('sells')"))
        .isEqualTo("ann,true");
  }

  @Test
  void aVariableThatThePlannerComputesReadsTheClientsDirectory() throws IOException {
    Files.writeString(cluster.data.resolve("near.csv"), "n\n1\n2\n");
    cluster.admin(
        "SET VARIABLE least = 1",
        "SET VARIABLE found = (SELECT count(*) FROM 'near.csv' WHERE n > $least)");
    assertThat(cluster.run(ADMIN, "SELECT getvariable('found')")).isEqualTo("1");
    assertThat(cluster.run(ADMIN, "SET VARIABLE found = (FROM '../near.csv')")).contains("outside");
  }

  @Test
  void aTemporaryViewDoesNotLendItsColumnsToASharedOne() throws IOException {
    Files.writeString(cluster.data.resolve("trips.csv"), "Title\n\nday;fare\n1;1,5\n2;2,5\n");
    cluster.admin(
        "CREATE VIEW trips AS FROM 'trips.csv'",
        "CREATE TEMP VIEW trips AS SELECT fare AS x FROM 'trips.csv'");
    assertThat(
            cluster.run(
                ADMIN,
                "SELECT column_name FROM information_schema.columns"
                    + " WHERE table_catalog = 'mangonel' AND table_name = 'trips' ORDER BY 1"))
        .isEqualTo("day;fare");
  }
}
