package io.mangonel.cluster;

import static io.mangonel.cluster.GuardedCluster.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.Hashing;
import io.mangonel.identity.StoredUser;
import io.mangonel.identity.UserStore;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.state.Keyspace;
import io.mangonel.state.StateBackend.Entry;
import io.mangonel.state.StateBackend.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client sends beside a statement: settings, and an idempotency key. */
@SuppressWarnings("NullAway.Init") // Set before all tests.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SentBesideTest {
  @TempDir static Path directory;
  private GuardedCluster cluster;

  @BeforeAll
  void start() throws IOException {
    cluster = new GuardedCluster(directory, StoreSettings.NONE);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private String with(String name, String value, String sql) {
    return cluster.run(ADMIN, cluster.request(ADMIN, sql, null, Map.of(name, value)));
  }

  private String under(String key, String sql) {
    return cluster.run(ADMIN, cluster.request(ADMIN, sql, key, Map.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"schema", "SCHEMA", "search_path"})
  void eachNameOfTheSchemaKeepsAChangeOutOfMain(String name) {
    cluster.admin(
        "CREATE SCHEMA IF NOT EXISTS staging", "CREATE OR REPLACE VIEW orders AS SELECT 'main'");
    assertThat(with(name, "staging", "CREATE OR REPLACE VIEW orders AS SELECT 'staging'"))
        .isEmpty();
    assertThat(with(name, "staging", "FROM orders")).isEqualTo("staging");
    assertThat(with(name, "stagng", "DROP VIEW orders")).contains("stagng", "nothing is dropped");
    assertThat(with(name, "staging", "DROP VIEW orders")).isEmpty();
    assertThat(cluster.run(ADMIN, "FROM orders")).isEqualTo("main");
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "True", "t", "y", "YES", "1"})
  void aViewKeepsItsDivisionHoweverTrueIsSpelt(String yes) {
    cluster.admin("CREATE OR REPLACE VIEW exact AS SELECT range / 2 AS n FROM range(7, 8)");
    String create = "CREATE OR REPLACE VIEW cut AS SELECT 7 / 2";
    assertThat(with("integer_division", yes, create)).isEmpty();
    assertThat(cluster.run(ADMIN, "FROM cut")).isEqualTo("3");
    String whole =
        "WITH RECURSIVE r(n) AS (FROM exact UNION FROM r WHERE false) SELECT n, 7 / 2 FROM r";
    assertThat(with("integer_division", yes, whole)).isEqualTo("3.5,3");
  }

  @Test
  void aSchemaIsFoundInAnyCaseAndAWrongOneGrantsNothing() {
    cluster.admin(
        "CREATE SCHEMA sales",
        "CREATE VIEW sales.items AS SELECT 1",
        "CREATE VIEW items AS SELECT 2",
        "CREATE USER bob");
    assertThat(with("schema", "Sales", "FROM items")).isEqualTo("1");
    assertThat(with("schema", "MAIN", "FROM items")).isEqualTo("2");
    assertThat(with("schema", "sails", "GRANT SELECT ON items TO bob")).contains("is gone");
    assertThat(cluster.run("bob", "FROM items")).startsWith("!");
  }

  @Test
  void aWriteIsFoundUnderALongKeyThatWasStoredWhole() {
    String key = "k".repeat(3_000);
    String append = "COPY (SELECT 1 AS n) TO 'log/' (FORMAT csv, APPEND)";
    assertThat(under(key, append)).isEqualTo("1");
    String hash = Hashing.sha256().hashUnencodedChars(key).toString();
    Entry submit =
        cluster.store.scan(Keyspace.SUBMITS, "", "", 100).stream()
            .filter(entry -> entry.key().endsWith(hash))
            .findFirst()
            .orElseThrow();
    var _ =
        cluster.store.commit(
            List.of(),
            List.of(
                new Operation.Delete(Keyspace.SUBMITS, submit.key()),
                new Operation.Put(
                    Keyspace.SUBMITS, submit.key().replace(hash, key), submit.value())));
    assertThat(under(key, append)).isEqualTo("1");
    assertThat(cluster.run(ADMIN, "SELECT count(*) FROM 'log/*.csv'")).isEqualTo("1");
  }

  @Test
  void anotherPasswordUnderOneKeyIsSetAndTheSameIsARepeat() {
    cluster.admin("CREATE USER ann");
    assertThat(under("rotate", "ALTER USER ann PASSWORD 'first one'")).isEmpty();
    assertThat(under("rotate", "ALTER USER ann PASSWORD 'second one'")).isEmpty();
    assertThat(under("rotate", "ALTER USER ann PASSWORD 'first one'")).isEmpty();
    StoredUser ann = new UserStore(cluster.store).find("ann").orElseThrow();
    assertThat(ann.verifier()).isNotNull().matches(stored -> stored.matches("second one"));
  }
}
